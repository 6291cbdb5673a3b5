-- Releases a mutex, and requests it for the next acquisition of the same client in the same step. This file is also
-- named release.lua, because a RedisNode may recognize releases by that name.
--
-- KEYS  as for acquire.lua
-- ARGV
--   counter, seesSubscribers                  see acquire.lua
--   value, waiter, wantedToRetain, lastToken  the release: see release-many.lua
--   nextValue to reservedTokens               the request: see mutex-request.lua. wantsToRetain is 1 or 0
--   isPoll                                    see acquire.lua
-- Returns {the result of mutex/release.lua, and then the values that acquire.lua returns}

local key = KEYS[1]
local counter, seesSubscribers,
    value, waiter, wantedToRetain, lastToken,
    nextValue, nextWaiter, wantsToRetain, lease, wait, waited, overtakes, recallTimeout, reservedTokens,
    isPoll = unpack(ARGV)

-- @include common/clock.lua: fencingTokenAt, serverTime
-- @include common/results.lua: GRANTED, LEFT_QUEUE, RELEASED
local now = serverTime()
local holder = redis.pcall('GET', key)

-- Case 1: this value holds the lock, and no other client waits.
local involvesRetention = wantedToRetain == '1' or wantsToRetain == '1'
if holder == value and not involvesRetention and not isPoll and redis.call('EXISTS', key .. ':queue') == 0 then
  local token = fencingTokenAt(counter, now, reservedTokens)
  redis.call('SET', key, nextValue, 'PX', lease)
  return {RELEASED, GRANTED, tonumber(token), tonumber(now), 0}
end

-- @include common/mutex.lua: isHolder, isRetained
-- @include common/mutex-release.lua: cancel, handOver, handOverOrFree, isUnreadable
-- @include common/mutex-release.lua: recordLastToken, refuseRecalls, untrackQueue
-- @include common/mutex-request.lua: grant, grantAgain, grantOrReserve, hasLeftQueue, positionOf, refuse
-- @include common/queue.lua: lockAt
-- @include common/request.lua: refusal
if isUnreadable(holder) then
  return holder
end
local lock = lockAt(key, counter, seesSubscribers)
local request = {
  value = nextValue, waiter = nextWaiter, wantsToRetain = wantsToRetain == '1', reservedTokens = reservedTokens,
  lease = lease, wait = wait, waited = waited, overtakes = overtakes, recallTimeout = recallTimeout
}
local result, reply

if isHolder(value, holder) then
  -- Case 2: this value holds the lock. The first waiter or the request gets it, whichever comes first.
  result = RELEASED
  recordLastToken(lock, lastToken)
  if isPoll and hasLeftQueue(lock, request) then
    handOverOrFree(lock, now, value)
    reply = refusal(LEFT_QUEUE, 0, now)
  else
    local successor = handOver(lock, now, positionOf(request, now), nextValue)
    reply = successor and refuse(lock, request, now, successor) or grant(lock, request, now, holder)
  end
  if isRetained(holder) then
    refuseRecalls(lock, now)
  end
else
  -- Case 3: this value has lost the lock. The request has the same cases as in acquire.lua.
  result = cancel(lock, waiter, holder)
  if isPoll and hasLeftQueue(lock, request, holder) then
    reply = refusal(LEFT_QUEUE, 0, now, holder)
  elseif isHolder(nextValue, holder) then
    reply = grantAgain(lock, request, now, holder)
  elseif holder then
    reply = refuse(lock, request, now, holder)
  else
    reply = grantOrReserve(lock, request, now)
  end
end

if wantedToRetain == '1' then
  untrackQueue(lock)
end
return {result, unpack(reply)}
