-- Releases permits if this value holds them, else removes the value from the queue. In the same step, grants
-- permits to the waiters that then fit.
--
-- KEYS  see shared.lua
-- ARGV  1..5 see shared.lua, 6..13 the request that is released
-- Returns {1} released, {2} others have taken the permits, {3} there is no such holder

local lock = ARGV[5]
local request = requestAt(6)
local now = microseconds()

removeExpired(lock, now)
local wasHeld = removeHolder(lock, holderOf(request))
if not wasHeld and request.wait ~= '0' then
  redis.call('ZREM', queueOf(lock), waiterOf(request))
end
local result = wasHeld and 1 or missing(lock, request.permits, request.capacity)
serveWaiters(lock, now)
return {result}
