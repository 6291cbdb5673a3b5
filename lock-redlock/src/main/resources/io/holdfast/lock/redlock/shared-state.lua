-- Reads how much of a read-write lock or semaphore is held on one node.
--
-- KEYS  1 the lock
-- Returns {the permits that are held, then for each word with held slots its number and its bits}: see
--         shared-holders.lua

if redis.call('EXISTS', KEYS[1]) == 0 then
  return {0}
end

-- @include common/clock.lua: serverTime
-- @include shared-holders.lua: expireVotes
local reply = {expireVotes(KEYS[1], serverTime())}
for i, number in ipairs(redis.call('ZRANGEBYSCORE', KEYS[1], '-4294967295', '-1', 'WITHSCORES')) do
  reply[i + 1] = math.floor(math.abs(number))
end
return reply
