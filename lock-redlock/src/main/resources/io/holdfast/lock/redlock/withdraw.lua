-- Withdraws a vote if this acquisition has the lock. Then notifies the first live waiter that it can retry, and
-- reserves the lock for it. Does not hand the lock over: a single node cannot know who gets a majority.
--
-- KEYS  for each lock its key, and the key of its waiters
-- ARGV  for each lock
--   token        identifies the acquisition: see holder.lua
--   lastAttempt  the latest attempt to withdraw
--   wait, inbox  see vote.lua
--   willRetry    1 if the acquisition makes another attempt: it keeps its place, and no waiter is notified; else 0
-- Returns for each lock RELEASED, NOT_OWNER or GONE
-- Source: compare and delete, https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/

-- @include common/results.lua: GONE, NOT_OWNER, RELEASED
local ALL_ATTEMPTS = '2147483647'

-- Case 1: the holder releases a single lock, and nobody waits.
if #KEYS == 2 then
  local key, waiters, token, lastAttempt = KEYS[1], KEYS[2], ARGV[1], ARGV[2]
  local holder = lastAttempt == ALL_ATTEMPTS and redis.pcall('GET', key)
  local isHeld = type(holder) == 'string' and string.sub(holder, 1, #token + 1) == token .. '.'
  if isHeld and redis.call('EXISTS', waiters) == 0 then
    redis.call('DEL', key)
    return {RELEASED}
  end
end

-- Case 2: all other withdrawals.
-- @include common/fencing.lua: microseconds
-- @include holder.lua: attemptOf, member, reservation

local function reserveForFirstWaiter(key, waiters, now)
  local RESERVATION_MILLIS = '100' -- Enough for the notification and the request that follows it.
  while true do
    local first, since = unpack(redis.call('ZRANGE', waiters, '0', '0', 'WITHSCORES'))
    if not first then
      return
    end
    -- Removed, so that a waiter that has stopped responding delays the others only once. A waiter that is not served
    -- is queued again by its next request.
    redis.call('ZREM', waiters, first)
    local inbox, wait, token = string.match(first, '^(%S+) (%d+) (.+)$')
    if now - since < wait * 1000 and redis.call('PUBLISH', inbox, token) > 0 then
      redis.call('SET', key, reservation(token), 'PX', RESERVATION_MILLIS)
      return
    end
  end
end

local results = {}
for i = 1, #KEYS / 2 do
  local key, waiters = KEYS[2 * i - 1], KEYS[2 * i]
  local token, lastAttempt, wait, inbox, willRetry = unpack(ARGV, 5 * i - 4, 5 * i)
  local holder = redis.pcall('GET', key)
  if type(holder) == 'table' and not string.find(holder.err, 'WRONGTYPE', 1, true) then
    return holder
  end

  local attempt = attemptOf(holder, token)
  if attempt and attempt <= tonumber(lastAttempt) then
    redis.call('DEL', key)
    results[i] = RELEASED
  else
    results[i] = holder and NOT_OWNER or GONE
  end

  if willRetry ~= '1' then
    if wait ~= '0' then
      redis.call('ZREM', waiters, member(inbox, wait, token))
    end
    if results[i] ~= NOT_OWNER and redis.call('EXISTS', waiters) == 1 then
      reserveForFirstWaiter(key, waiters, microseconds())
    end
  end
end
return results
