-- Replaces the reservations of all mutexes by a grant, or changes no lock. The waiters stay in their queues.
--
-- KEYS  as for reserve.lua
-- ARGV
--   count, token, id  see reserve.lua
--   client            the client's name
--   lease, counter    see acquire.lua
--   receiptTime       see reservation.lua
--   deadline          see reserve.lua. A later request could find the owner's next reservation
-- Returns {GRANTED, now, fencing token, the expiry in the new value (reservation.lua)}, or {REFUSED or TOO_LATE, now}

local count, token, id, client, lease, counter, receiptTime, deadline = unpack(ARGV)

-- @include common/clock.lua: fencingTokenAt, serverTime
-- @include common/request.lua: longerOf
-- @include common/reservation.lua: TOO_LATE, hasReceipt, leaveReceipt, reservationOf, resumedExpiry
-- @include common/results.lua: GRANTED, REFUSED
local time = serverTime()
local now = tonumber(time)
if now > tonumber(deadline) then
  return {TOO_LATE, now}
end

-- The first write, so that a server that has become a replica does not report that a reservation has ended.
local fencingToken = fencingTokenAt(counter, time)

local isRepeated = hasReceipt(KEYS[1], token, receiptTime)
local expiry, leases = math.huge, {}
for i = 1, tonumber(count) do
  local holder, left = redis.call('GET', KEYS[i]), redis.call('PTTL', KEYS[i])
  local reservedBy, reservedFor = reservationOf(holder)
  local resumed = resumedExpiry(holder, token)
  if reservedFor == id and reservedBy ~= token and not isRepeated then
    -- Case 1: the lock is reserved, and not because this token has put it back or converted its lease.
    expiry, leases[i] = math.min(expiry, math.floor(now / 1000) + left), lease
  elseif resumed then
    -- Case 2: the request is repeated. It may arrive after a renewal for a longer time.
    expiry, leases[i] = math.min(expiry, resumed), longerOf(lease, left)
  else
    return {REFUSED, now}
  end
end

local value = token .. string.format('.%.0f@', expiry) .. client
for i, millis in ipairs(leases) do
  redis.call('SET', KEYS[i], value, 'PX', millis)
end
leaveReceipt(KEYS[1], token, receiptTime)
return {GRANTED, now, tonumber(fencingToken), expiry}
