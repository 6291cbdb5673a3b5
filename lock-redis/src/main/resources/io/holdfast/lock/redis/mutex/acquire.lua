-- Requests a lock once. Repeating the request with the same value has no further effect, but it starts a
-- new lease time: if a reply is lost, the client cannot know whether the request ran. It never shortens the
-- lease, because it may arrive after a renewal for a longer time.
-- uncontended-acquire.lua runs first, and tries SET NX PX. It sets 'now' and 'isAcquired', and restores these arguments.
--
-- KEYS  1 the lock: see mutex.lua
-- ARGV  1..4 see request.lua, 5..10 the request, 11 only for a poll
-- Returns {1, fencing token, server time, 1 if the client may retain the lock} if the lock is held by this
--         value now, else {0, milliseconds until the current grant ends or a negative number, server
--         time, the bytes of the holder's name if it has one}. Instead of 0 it returns 2 if the request does
--         not wait but is queued, because another client retains the lock, and 3 for a poll that has left
--         the queue. Server times are in microseconds

local lock = KEYS[1]
now = tonumber(now)
if isAcquired then -- Only its fencing token is missing.
  local hasToken, token = pcall(nextFencingToken, ARGV[4], now)
  if hasToken then
    return {1, token, now, tonumber(ARGV[3])}
  end
  redis.call('DEL', lock) -- So that nothing has changed when requestLock meets the same error.
end
local holder, request = redis.call('GET', lock), requestAt(5)
if ARGV[11] and hasLeftQueue(lock, holder, request) then
  return refusal(LEFT_QUEUE, 0, now, holder)
end
return requestLock(lock, now, holder, request, 0)
