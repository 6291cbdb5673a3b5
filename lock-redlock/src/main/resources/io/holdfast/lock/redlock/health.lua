-- Fails if the server would refuse a vote, for example with OOM, NOREPLICAS, READONLY, MISCONF or NOPERM.
-- Changes nothing: the server makes these checks before SET finds that the key is missing.
--
-- KEYS  1 a key that never exists
-- Returns {1}

local missingKey = KEYS[1]

redis.call('TIME')
redis.call('SET', missingKey, '', 'XX')
return {1}
