-- Requests permits once. Repeating the request with the same value has no further effect, but it starts
-- a new lease time, unless more is left.
--
-- KEYS  see shared.lua
-- ARGV  1..5 see shared.lua, 6..13 the request, 14 only for a poll
-- Returns as acquire.lua does; of several holders, it reports the one whose grant ends first

local lock = ARGV[5]
local queue = queueOf(lock)
local request = requestAt(6)
local waiter = waiterOf(request)
local now = microseconds()

removeExpired(lock, now)
local ends = redis.call('ZSCORE', lock, holderOf(request))
if ends then
  request.lease = longerOf(request.lease, (ends - now) / 1000)
  -- A term that others observe keeps its number, even if its request is repeated.
  local token = watchersOf(lock) and lastToken(lock) or nextFencingToken(ARGV[4], now)
  removeHolder(lock, holderOf(request))
  grant(lock, request, now, token)
  redis.call('ZREM', queue, waiter)
  return {1, token, now}
end

local capacity = capacityOf(lock, request.capacity)
local mayFit = tonumber(request.permits) <= capacity
if ARGV[14] and mayFit and not redis.call('ZSCORE', queue, waiter) then
  return refusal(LEFT_QUEUE, 0, now)
end
-- A client sends its requests for a lock one after another, so this one may have waited in the client
-- first. It gets the position that it would have in a single queue of all clients.
local since = now - request.waited
local token = false
if redis.call('EXISTS', queue) == 0 then
  if held(lock) + request.permits <= capacity then
    token = nextFencingToken(ARGV[4], now)
    grant(lock, request, now, token)
  end
else
  local hasExpired = isOverdue(lock)
  since = waitingSince(since, redis.call('ZSCORE', queue, waiter))
  if mayFit then
    -- An unfair request is placed ahead of the waiters that it may overtake, but only in this step.
    redis.call('ZADD', queue, string.format('%.0f', math.min(since, now - request.overtakes)), waiter)
  end
  token = serveWaiters(lock, now, request.value, hasExpired)
  if not token and request.wait == '0' then
    redis.call('ZREM', queue, waiter)
  end
end
if token then
  return {1, token, now}
end
if mayFit and request.wait ~= '0' then
  redis.call('ZADD', queue, string.format('%.0f', since), waiter)
  expireNotBefore(queue, request.wait)
end
local first = redis.call('ZRANGEBYSCORE', lock, TIMES, '+inf', 'WITHSCORES', 'LIMIT', 0, 1)
return refusal(0, first[2] and math.ceil((first[2] - now) / 1000) or -1, now, first[1])
