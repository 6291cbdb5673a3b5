-- Serves the queue of a read-write lock, semaphore or election. 'held' is the number of permits that are held.

-- @include common/clock.lua: fencingTokenAt
-- @include common/queue.lua: isSubscribed, notifyWaiter, requireRetry, reservationTime
-- @include common/shared.lua: addHolder, capacityOf

-- A member of the queue: "<inbox channel> <lease ms> <wait ms> <permits> <capacity> <value>".
local WAITER = '^(%S+) (%d+) (%d+) (%d+) (%d+) (.+)$'

-- Returns whether the first waiter fits, although no release has served it: a lease has expired.
local function isOverdue(lock, held)
  local first = redis.call('ZRANGE', lock.queue, '0', '0')[1]
  if not first then
    return false
  end
  local _, _, _, permits, capacity = string.match(first, WAITER)
  return held + permits <= capacityOf(lock.key, capacity)
end

-- Removes all waiters but the requester, and makes their clients repeat their requests.
local function resetQueue(lock, now, requester)
  for _, member in ipairs(redis.call('ZRANGE', lock.queue, '0', '-1')) do
    local inbox, _, _, _, _, value = string.match(member, WAITER)
    if value ~= requester then
      redis.call('ZREM', lock.queue, member)
      requireRetry(inbox, now, value)
    end
  end
end

-- Grants permits to the first waiters, as long as they fit, and notifies each. If a lease has expired, the permits are
-- only reserved, and each waiter has to repeat its request: see requireRetry.
-- The waiter with the value 'requester' gets no message. Returns its fencing token if it was served.
local function serveWaiters(lock, held, now, requester, hasExpired)
  local requesterToken
  while true do
    local first, since = unpack(redis.call('ZRANGE', lock.queue, '0', '0', 'WITHSCORES'))
    if not first then
      return requesterToken
    end
    local inbox, lease, wait, permits, requestedCapacity, value = string.match(first, WAITER)
    local capacity = capacityOf(lock.key, requestedCapacity)
    local isAlive = value == requester or now - since < wait * 1000 and isSubscribed(lock, inbox)
    if not isAlive or tonumber(permits) > capacity then
      redis.call('ZREM', lock.queue, first)
    elseif held + permits > capacity then
      -- The waiter does not fit yet, and no later waiter may overtake it.
      if hasExpired then
        resetQueue(lock, now, requester)
      end
      return requesterToken
    else
      local token = fencingTokenAt(lock.counter, now)
      redis.call('ZREM', lock.queue, first)
      if value == requester then
        requesterToken = token
      elseif hasExpired then
        requireRetry(inbox, now, value)
        lease = reservationTime(lease)
      else
        notifyWaiter(inbox, token, now, value)
      end
      addHolder(lock.key, held, permits .. ' ' .. value, lease, now, token)
      held = held + permits
    end
  end
end
