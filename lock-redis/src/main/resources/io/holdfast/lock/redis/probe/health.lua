-- Fails if the server would refuse a lock, for example with OOM, NOREPLICAS, READONLY, MISCONF or NOPERM.
-- Changes nothing: the server makes these checks before SET finds that the key is missing.
--
-- KEYS  1 a key that never exists
-- Returns {1}

redis.call('TIME') -- As a lock does. With restricted.lua, full memory then stops neither of them.
redis.call('SET', KEYS[1], '', 'XX')
return {1}
