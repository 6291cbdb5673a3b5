-- Reads the holders of a read-write lock or semaphore on one node for an operator. Changes nothing.
--
-- KEYS  1 the lock, 2 the fencing counter
-- ARGV  1 reads only what this owner holds; empty for any owner
-- Returns {the fencing counter, server time in microseconds, the digest of each holder}

-- @include common/clock.lua: serverTime
-- @include holder.lua: digestOf
local now = serverTime()
local reply = {tonumber(redis.call('GET', KEYS[2]) or '0'), tonumber(now)}
-- A key of another type has no holders here. read-locks.lua reports it.
for _, holder in ipairs(redis.pcall('ZRANGEBYSCORE', KEYS[1], '(' .. now, '+inf')) do
  if ARGV[1] == '' or string.match(holder, '@(.*)') == ARGV[1] then
    reply[#reply + 1] = digestOf(holder)
  end
end
return reply
