-- Raises the fencing counter to a token that a majority must have, while the vote is in force: as long as the
-- lock is held here, this node cannot have given a smaller token to a later holder.
--
-- KEYS  1 the lock, 2 the fencing counter
-- ARGV  1 the value that holds the lock, or its member among the holders, 2 fencing token
-- Returns {RAISED} if the counter has reached the token, {NOT_HELD} if the vote is no longer in force

local key, counter = KEYS[1], KEYS[2]
local value, fencingToken = ARGV[1], ARGV[2]
local NOT_HELD, RAISED = 0, 1

local isMutex = string.sub(key, -1) == '}'
if isMutex and redis.call('GET', key) ~= value or not isMutex and not redis.call('ZSCORE', key, value) then
  return {NOT_HELD}
end
if (tonumber(redis.call('GET', counter) or '') or 0) < tonumber(fencingToken) then
  redis.call('SET', counter, fencingToken)
end
return {RAISED}
