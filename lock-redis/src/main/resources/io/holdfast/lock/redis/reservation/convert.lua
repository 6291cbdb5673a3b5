-- Replaces the grants of all mutexes by reservations, or changes no lock. The waiters stay in their queues.
--
-- KEYS  as for reserve.lua
-- ARGV  counter and seesSubscribers as for acquire.lua, the time of the reservation in ms, the token and the time of
--       the receipt (reservation.lua), and then for each lock
--   value                      that of its grant: see mutex.lua
--   reservation                its new value: see reservation.lua
--   wantedToRetain, lastToken  see release.lua
-- Returns for each lock RELEASED if it has one of its two values, else NOT_OWNER or GONE

local counter, seesSubscribers, time, token, receiptTime = unpack(ARGV, 1, 5)

-- @include common/clock.lua: serverTime
-- @include common/mutex.lua: isHolder, isRetained
-- @include common/mutex-release.lua: allowWrites, isUnreadable, recordLastToken, refuseRecalls, untrackQueue
-- @include common/queue.lua: lockAt
-- @include common/reservation.lua: leaveReceipt
-- @include common/results.lua: GONE, NOT_OWNER, RELEASED

local holders, results, hasAll = {}, {}, true
for i = 1, (#ARGV - 5) / 4 do
  local value, reservation = unpack(ARGV, 4 * i + 2, 4 * i + 3)
  local holder = redis.pcall('GET', KEYS[i])
  if isUnreadable(holder) then
    return holder
  end
  local isOwn = isHolder(value, holder) or holder == reservation
  holders[i], results[i] = holder, isOwn and RELEASED or holder and NOT_OWNER or GONE
  hasAll = hasAll and isOwn
end
if not hasAll then
  return results
end

for i, holder in ipairs(holders) do
  local reservation, wantedToRetain, lastToken = unpack(ARGV, 4 * i + 3, 4 * i + 5)
  if holder ~= reservation then
    local lock = lockAt(KEYS[i], counter, seesSubscribers)
    allowWrites(lock)
    recordLastToken(lock, lastToken)
    redis.call('SET', lock.key, reservation, 'PX', time)
    if isRetained(holder) then
      refuseRecalls(lock, serverTime())
    end
    if wantedToRetain == '1' then
      untrackQueue(lock)
    end
  end
end
leaveReceipt(KEYS[1], token, receiptTime)
return results
