-- Releases permits if this value holds them, else removes the value from the queue. In the same step, grants
-- permits to the waiters that then fit.
--
-- KEYS  as for shared-acquire.lua
-- ARGV
--   key, counter, seesSubscribers  see shared-acquire.lua
--   holder                         the acquisition's member among the holders: see shared.lua
--   waiter                         its member in the queue: see shared-queue.lua
-- Returns RELEASED, NOT_OWNER or GONE

local key, counter, seesSubscribers, holder, waiter = unpack(ARGV)

-- @include common/clock.lua: serverTime
-- @include common/results.lua: GONE, NOT_OWNER, RELEASED
-- @include common/shared.lua: heldPermits, removeExpired, removeHolder
local now = serverTime()
removeExpired(key, now)
local wasHeld = removeHolder(key, holder)

-- Case 1: this value held the permits, and nobody waits.
if wasHeld and redis.call('EXISTS', key .. ':queue') == 0 then
  return RELEASED
end

-- @include common/queue.lua: lockAt
-- @include common/shared-queue.lua: WAITER, isOverdue, serveWaiters
local lock = lockAt(key, counter, seesSubscribers)
local held = heldPermits(key)

-- Case 2: this value held the permits, and others wait.
if wasHeld then
  serveWaiters(lock, held, now)
  return RELEASED
end

-- Case 3: this value has stopped waiting, or has lost its permits. It may have blocked the waiters behind it.
local _, _, wait, permits, capacity = string.match(waiter, WAITER)
-- A waiter can be the first to find a lease expired. A holder that releases too late shows that it has not vanished.
local hasExpired = isOverdue(lock, held) and redis.call('ZSCORE', lock.queue, waiter)
if wait ~= '0' then
  redis.call('ZREM', lock.queue, waiter)
end
serveWaiters(lock, held, now, nil, hasExpired)
return held + permits > tonumber(capacity) and NOT_OWNER or GONE
