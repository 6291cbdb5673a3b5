-- Grants or refuses a request for a mutex. The replies are those of acquire.lua.
--
-- A request is a table. acquire.lua describes its fields lease, wait, waited, overtakes and recallTimeout. The others:
--   value           identifies the acquisition: see mutex.lua
--   waiter          its member in the queue
--   wantsToRetain   whether the client wants to retain the lock
--   reservedTokens  how many further fencing tokens a grant reserves, if any

-- @include common/clock.lua: fencingTokenAt
-- @include common/mutex.lua: RETAINED, WAITER, isHolder, isRetained
-- @include common/queue.lua: isSubscribed, requireRetry, reservationTime
-- @include common/request.lua: enqueue, longerOf, queueScore, refusal
-- @include common/results.lua: GRANTED, RECALLING, REFUSED

-- Returns whether a poll gets the result LEFT_QUEUE.
local function hasLeftQueue(lock, request, holder)
  return not isHolder(request.value, holder) and not redis.call('ZSCORE', lock.queue, request.waiter)
end

-- Returns the request's position among the waiters: those with a lower score come first.
local function positionOf(request, now)
  return now - math.max(tonumber(request.waited), tonumber(request.overtakes))
end

-- Refuses a request because another value holds the lock, and queues the request if it waits.
local function refuse(lock, request, now, holder)
  local queue, waiter, result = lock.queue, request.waiter, REFUSED
  if request.wait ~= '0' then
    enqueue(queue, waiter, queueScore(queue, waiter, now - request.waited), request.wait)
  elseif isRetained(holder) and (redis.call('EXISTS', queue) == 0 or redis.call('ZSCORE', queue, waiter)) then
    -- A retained lock may be unused. Its client notices the new waiter, and hands the lock over or refuses. If others
    -- were queued already, they would get the lock first.
    local timeoutMillis = string.format('%.0f', math.ceil(request.recallTimeout / 1000))
    enqueue(queue, waiter, queueScore(queue, waiter, now + request.recallTimeout), timeoutMillis)
    result = RECALLING
  end
  return refusal(result, redis.call('PTTL', lock.key), now, holder)
end

-- Grants the lock, replacing the holder if there is one. The client may retain the lock only if no other client waits.
local function grant(lock, request, now, holder)
  local token = fencingTokenAt(lock.counter, now, request.reservedTokens)
  redis.call('ZREM', lock.queue, request.waiter)
  local mayRetain = request.wantsToRetain and redis.call('EXISTS', lock.queue) == 0
  local content = mayRetain and RETAINED .. request.value or request.value
  if holder then
    redis.call('SET', lock.key, content, 'PX', request.lease)
  else
    assert(redis.call('SET', lock.key, content, 'NX', 'PX', request.lease), 'the key of a free lock exists')
  end
  return {GRANTED, tonumber(token), tonumber(now), mayRetain and 1 or 0}
end

-- Grants the lock to its holder again. That does not make the lock retainable: the client may use an earlier reply.
local function grantAgain(lock, request, now, holder)
  request.wantsToRetain = request.wantsToRetain and isRetained(holder)
  request.lease = longerOf(request.lease, redis.call('PTTL', lock.key))
  return grant(lock, request, now, holder)
end

-- Grants a lock whose lease has expired, or reserves it for the first live waiter that comes before the request.
-- Removes all other waiters: see requireRetry. They regain their positions through the argument 'waited'.
local function grantOrReserve(lock, request, now)
  local position = positionOf(request, now)
  local first, reservedMillis
  local waiters = redis.call('ZRANGEBYSCORE', lock.queue, '-inf', now, 'WITHSCORES')
  for i = 1, #waiters, 2 do
    local waiter, since = waiters[i], tonumber(waiters[i + 1])
    local inbox, lease, wait, _, value = string.match(waiter, WAITER)
    if value == request.value then
      position = since
    else
      redis.call('ZREM', lock.queue, waiter)
      if now - since < wait * 1000 and isSubscribed(lock, inbox) then
        requireRetry(inbox, now, value)
        if not first and since < position then
          first, reservedMillis = value, reservationTime(lease)
        end
      end
    end
  end
  if not first then
    return grant(lock, request, now)
  end
  redis.call('SET', lock.key, first, 'PX', reservedMillis)
  return refuse(lock, request, now, first)
end
