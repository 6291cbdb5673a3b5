-- Reads the holders of a read-write lock or semaphore on one node for an operator. Changes nothing.
--
-- KEYS  the lock, the fencing counter
-- ARGV
--   onlyOwner  reads only what this owner holds; empty for any owner
-- Returns {the fencing counter, server time in microseconds, the digest of each holder}

local key, counter = unpack(KEYS)
local onlyOwner = unpack(ARGV)

-- @include common/clock.lua: serverTime
-- @include holder.lua: digestOf
local now = serverTime()
local reply = {tonumber(redis.call('GET', counter) or '0'), tonumber(now)}
-- A key of another type has no holders here. read-locks.lua reports it.
for _, holder in ipairs(redis.pcall('ZRANGEBYSCORE', key, '(' .. now, '+inf')) do
  if onlyOwner == '' or string.match(holder, '@(.*)') == onlyOwner then
    reply[#reply + 1] = digestOf(holder)
  end
end
return reply
