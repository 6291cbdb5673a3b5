-- Reserves all mutexes or none. Each must be free without waiters, or be reserved for this owner. Queues nothing.
--
-- KEYS  the locks; if the server requires that, followed by all other keys that the script uses; the receipt
-- ARGV
--   count        the number of locks
--   token        that of the call, for its receipt
--   value        what the call stores in a free lock: see reservation.lua
--   time         the time of the reservation in ms. A reservation that has more time left keeps it
--   mode         CREATE leaves what another call has reserved for this owner, and CREATE_OR_EXTEND extends it. EXTEND
--                also extends it, and refuses a free lock
--   receiptTime  see reservation.lua
--   singleId...  for each lock: see isOwned
--   deadline     the latest time at which the script may run, in microseconds of the server's clock
-- Returns {RESERVED, NOT_EXTENDED, TAKEN or TOO_LATE, now}, or {UNDECIDED, now, the position of the first lock that is
--         retained, free with waiters, or being freed for this owner, from 0}. acquire.lua knows the first two cases

local count, token, value, time, mode, receiptTime = unpack(ARGV, 1, 6)
local singleIds, deadline = {unpack(ARGV, 7, #ARGV - 1)}, ARGV[#ARGV]
local TAKEN, RESERVED, NOT_EXTENDED, UNDECIDED = 0, 1, 2, 3

-- @include common/clock.lua: serverTime
-- @include common/mutex.lua: isRetained
-- @include common/request.lua: longerOf
-- @include common/reservation.lua: TOO_LATE, hasReceipt, isMarked, isOwned, leaveReceipt, reservationOf, tagOf
local now = tonumber(serverTime())
if now > tonumber(deadline) then
  return {TOO_LATE, now}
elseif hasReceipt(KEYS[1], token, receiptTime) then
  return {RESERVED, now}
end

local ownToken, id = reservationOf(value)
local tag, holders, undecided = tagOf(ownToken), {}, nil
for i = 1, tonumber(count) do
  local holder = redis.call('GET', KEYS[i])
  holders[i] = holder
  if not (holder and isOwned(holder, tag, id, singleIds[i])) then
    if mode == 'EXTEND' then
      -- A write without effect, so that a server that has become a replica does not report a reservation as ended.
      redis.call('ZREM', KEYS[i] .. ':queue', '')
      return {TAKEN, now}
    elseif isMarked(holder, singleIds[i]) or isRetained(holder)
        or not holder and redis.call('EXISTS', KEYS[i] .. ':queue') == 1 then
      undecided = undecided or i - 1
    elseif holder then
      return {TAKEN, now}
    end
  end
end
if undecided then
  return {UNDECIDED, now, undecided}
end

-- A server that refuses writes does so for the first one, so it leaves no lock.
local extended, result = ownToken .. '.1@' .. id, RESERVED
for i, holder in ipairs(holders) do
  if not holder then
    redis.call('SET', KEYS[i], value, 'PX', time)
  elseif holder == value or mode ~= 'CREATE' then
    redis.call('SET', KEYS[i], holder == value and value or extended, 'PX', longerOf(time, redis.call('PTTL', KEYS[i])))
  else
    result = NOT_EXTENDED
  end
end
if result == RESERVED then
  leaveReceipt(KEYS[1], token, receiptTime)
end
return {result, now}
