-- Reads how much of a read-write lock or semaphore is held on one node.
--
-- KEYS  the lock
-- Returns {the permits that are held, then for each word with held slots its number and its bits}: see
--         shared-holders.lua

local key = KEYS[1]
local NO_PERMITS = 0
local FULL_WORD, LOWEST_BIT = '-4294967295', '-1' -- The scores of the words with held slots.

if redis.call('EXISTS', key) == 0 then
  return {NO_PERMITS}
end

-- @include common/clock.lua: serverTime
-- @include shared-holders.lua: expireVotes
local reply = {expireVotes(key, serverTime())}
for i, number in ipairs(redis.call('ZRANGEBYSCORE', key, FULL_WORD, LOWEST_BIT, 'WITHSCORES')) do
  reply[i + 1] = math.floor(math.abs(number))
end
return reply
