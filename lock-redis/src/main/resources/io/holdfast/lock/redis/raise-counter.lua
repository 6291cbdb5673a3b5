-- Raises the fencing counter to a token that a protected resource has stored. A repetition only uses up a token.
--
-- KEYS  the fencing counter; behind a sharding proxy the lock before it, which selects the shard
-- ARGV  1 the token
-- Returns {the counter}

return {nextFencingToken(KEYS[#KEYS], tonumber(ARGV[1]))}
