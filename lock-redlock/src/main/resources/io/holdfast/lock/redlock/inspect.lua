-- Reads the state of a lock on one node without changing it.
--
-- KEYS  1 the lock, 2 the fencing counter
-- Returns {the fencing counter, the remaining time of the lock in ms, the digest of its value, server time in
--         microseconds, the bytes of the holder's name}, or only the first if the lock is free on this node

-- @include common/fencing.lua: microseconds
-- @include holder.lua: digestOf, isReservation
local key, counterKey = KEYS[1], KEYS[2]

local counter = tonumber(redis.call('GET', counterKey) or '0')
local holder = redis.pcall('GET', key)
if type(holder) == 'table' then
  if not string.find(holder.err, 'WRONGTYPE', 1, true) then
    return holder
  end
  holder = '' -- A key of another type blocks the lock as a foreign value does.
end
if not holder or isReservation(holder) then
  return {counter}
end
local owner = string.match(holder, '@(.+)$') or 'another kind of client'
return {counter, redis.call('PTTL', key), digestOf(holder), microseconds(), string.byte(owner, 1, 128)}
