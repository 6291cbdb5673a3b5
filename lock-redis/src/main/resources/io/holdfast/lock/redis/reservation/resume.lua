-- Replaces the reservations of all mutexes by a grant, or changes no lock. The waiters stay in their queues.
--
-- KEYS  as for reserve.lua
-- ARGV
--   count, token, value    see reserve.lua
--   client                 the client's name
--   lease, counter         see acquire.lua
--   receiptTime            see reservation.lua
--   singleId..., deadline  see reserve.lua. A later request could find the owner's next reservation
-- Returns {GRANTED, now, fencing token, for each lock the expiry in its new value (reservation.lua)},
--         or {REFUSED or TOO_LATE, now}

local count, token, value, client, lease, counter, receiptTime = unpack(ARGV, 1, 7)
local singleIds, deadline = {unpack(ARGV, 8, #ARGV - 1)}, ARGV[#ARGV]

-- @include common/clock.lua: fencingTokenAt, serverTime
-- @include common/request.lua: longerOf
-- @include common/reservation.lua: TOO_LATE, hasReceipt, isOwned, leaveReceipt, reservationOf, resumedExpiry, tagOf
-- @include common/results.lua: GRANTED, REFUSED
local time = serverTime()
local now = tonumber(time)
if now > tonumber(deadline) then
  return {TOO_LATE, now}
end

-- The first write, so that a server that has become a replica does not report that a reservation has ended.
local fencingToken = fencingTokenAt(counter, time)

local isRepeated = hasReceipt(KEYS[1], token, receiptTime)
local ownToken, id = reservationOf(value)
local tag, expiries, leases = tagOf(ownToken), {}, {}
for i = 1, tonumber(count) do
  local holder, left = redis.call('GET', KEYS[i]), redis.call('PTTL', KEYS[i])
  if holder ~= value and not isRepeated and isOwned(holder, tag, id, singleIds[i]) then
    -- Case 1: the lock is reserved, and not because this token has put it back or converted its lease.
    expiries[i], leases[i] = math.floor(now / 1000) + left, lease
  else
    -- Case 2: the request is repeated, or refused. A repeated one may arrive after a renewal for a longer time.
    expiries[i], leases[i] = resumedExpiry(holder, token), longerOf(lease, left)
    if not expiries[i] then
      return {REFUSED, now}
    end
  end
end

for i, millis in ipairs(leases) do
  redis.call('SET', KEYS[i], token .. string.format('.%.0f@', expiries[i]) .. client, 'PX', millis)
end
leaveReceipt(KEYS[1], token, receiptTime)
return {GRANTED, now, tonumber(fencingToken), unpack(expiries)}
