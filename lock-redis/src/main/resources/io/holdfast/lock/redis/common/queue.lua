-- The queue of a lock is a sorted set with a key of its own. Score: when the waiter started to wait, by the
-- server's clock in microseconds; for a request that does not wait, when it ends. A member does not change
-- while its request waits, so adding or removing it twice has no further effect.
local function queueOf(lock)
  return lock .. ':queue'
end

