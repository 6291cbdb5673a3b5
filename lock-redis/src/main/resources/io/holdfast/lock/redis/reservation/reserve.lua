-- Reserves all mutexes or none. Each must be free without waiters, or be reserved for this id. Queues nothing.
--
-- KEYS  the locks; if the server requires that, followed by all other keys that the script uses; the receipt
-- ARGV
--   count          the number of locks
--   token, id      see reservation.lua
--   time           the time of the reservation in ms. A reservation that has more time left keeps it
--   extendsOthers  1 to extend what another call has reserved for this id, else 0
--   receiptTime    see reservation.lua
--   deadline       the latest time at which the script may run, in microseconds of the server's clock
-- Returns {RESERVED, NOT_EXTENDED, TAKEN or TOO_LATE, now}, or {UNDECIDED, now, the position of the first lock that is
--         retained, free with waiters, or being freed for this id, from 0}. acquire.lua knows the first two cases

local count, token, id, time, extendsOthers, receiptTime, deadline = unpack(ARGV)
local TAKEN, RESERVED, NOT_EXTENDED, UNDECIDED = 0, 1, 2, 3

-- @include common/clock.lua: serverTime
-- @include common/mutex.lua: isRetained
-- @include common/request.lua: longerOf
-- @include common/reservation.lua: TOO_LATE, hasReceipt, isMarked, leaveReceipt, reservationOf
local now = tonumber(serverTime())
if now > tonumber(deadline) then
  return {TOO_LATE, now}
elseif hasReceipt(KEYS[1], token, receiptTime) then
  return {RESERVED, now}
end

local holders, undecided = {}, nil
for i = 1, tonumber(count) do
  local holder = redis.call('GET', KEYS[i])
  if isMarked(holder, id) or isRetained(holder) or not holder and redis.call('EXISTS', KEYS[i] .. ':queue') == 1 then
    undecided = undecided or i - 1
  elseif holder and select(2, reservationOf(holder)) ~= id then
    return {TAKEN, now}
  end
  holders[i] = holder
end
if undecided then
  return {UNDECIDED, now, undecided}
end

-- A server that refuses writes does so for the first one, so it leaves no lock.
local value, result = token .. '@' .. id, RESERVED
for i, holder in ipairs(holders) do
  if not holder then
    redis.call('SET', KEYS[i], value, 'PX', time)
  elseif holder == value or extendsOthers == '1' then
    local extended = holder == value and value or reservationOf(holder) .. '.1@' .. id
    redis.call('SET', KEYS[i], extended, 'PX', longerOf(time, redis.call('PTTL', KEYS[i])))
  else
    result = NOT_EXTENDED
  end
end
if result == RESERVED then
  leaveReceipt(KEYS[1], token, receiptTime)
end
return {result, now}
