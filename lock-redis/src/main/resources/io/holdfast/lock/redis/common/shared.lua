-- Functions that the scripts of read-write locks, semaphores and elections share. Loaded before each of
-- them, after fencing.lua, request.lua and watchers.lua.
--
-- KEYS  in a cluster all keys that are used, elsewhere none
-- ARGV  1..4 see request.lua, 5 the lock: the key of its holders
--
-- The holders are a sorted set. Member: "<permits> <value>". Score: when the grant ends, by the
-- server's clock in microseconds. Two more members store numbers in their scores, so
-- that no script has to compute them: "#" the number of permits that are held, "!" the last fencing token,
-- negated. Neither can be mistaken for a time: all times are greater than TIMES.
--
-- Members of the queue: "<inbox> <lease ms> <wait ms> <permits> <capacity> <value>".

local TIMES = '(1000000000000'

local function holderOf(request)
  return request.permits .. ' ' .. request.value
end

local function waiterOf(request)
  return table.concat({request.inbox, request.lease, request.wait, request.permits, request.capacity,
      request.value}, ' ')
end

-- Clients observe elections and nothing else. Returns nil for the other locks.
local function watchersOf(lock)
  return string.sub(lock, -8) == '}:leader' and lock .. ':watchers' or nil
end

-- In Lua 5.4, a score can be a float, which math.floor converts to the integer that a reply needs.
local function held(lock)
  return math.floor(redis.call('ZSCORE', lock, '#') or 0)
end

local function lastToken(lock)
  return -math.floor(redis.call('ZSCORE', lock, '!'))
end

-- Returns the capacity: the number in the request, unless the capacity of the semaphore was changed for all
-- clients.
local function capacityOf(lock, requested)
  local isSemaphore = string.sub(lock, -9) == '}:permits'
  return tonumber(isSemaphore and redis.call('GET', lock .. ':capacity') or requested)
end

-- Returns whether the member was a holder.
local function removeHolder(lock, member)
  if redis.call('ZREM', lock, member) == 0 then
    return false
  end
  if redis.call('ZCARD', lock) > 2 then
    redis.call('ZINCRBY', lock, '-' .. string.match(member, '^%d+'), '#')
  else
    redis.call('DEL', lock)
  end
  notifyWatchers(watchersOf(lock))
  return true
end

-- Removes holders whose lease has expired. Runs before any decision.
local function removeExpired(lock, now)
  for _, member in ipairs(redis.call('ZRANGEBYSCORE', lock, TIMES, string.format('%.0f', now))) do
    removeHolder(lock, member)
  end
end

local function expireNotBefore(key, milliseconds)
  if redis.call('PTTL', key) < tonumber(milliseconds) then
    redis.call('PEXPIRE', key, milliseconds)
  end
end

local function grant(lock, request, now, token)
  local permits, remaining = held(lock) + request.permits, redis.call('PTTL', lock)
  redis.call('ZADD', lock,
      string.format('%.0f', now + request.lease * 1000), holderOf(request),
      string.format('%.0f', permits), '#',
      string.format('%.0f', -token), '!')
  if remaining < tonumber(request.lease) then
    redis.call('PEXPIRE', lock, request.lease)
  end
  notifyWatchers(watchersOf(lock))
end

-- Returns the result for a value that holds nothing: 2 if other holders leave too few permits, as for a
-- mutex that another client holds, or 3 if enough are free.
local function missing(lock, permits, capacity)
  return held(lock) + permits > tonumber(capacity) and 2 or 3
end

-- Returns whether the first waiter fits, although no release has served it: a lease has expired.
local function isOverdue(lock)
  local first = redis.call('ZRANGE', queueOf(lock), 0, 0)[1]
  local permits, capacity = string.match(first or '', '^%S+ %d+ %d+ (%d+) (%d+) ')
  return first ~= nil and held(lock) + permits <= capacityOf(lock, capacity)
end

-- Removes all waiters but the requester, and makes their clients send their requests again: see request.lua.
local function checkWaiters(queue, now, requester)
  for _, waiter in ipairs(redis.call('ZRANGE', queue, 0, -1)) do
    local inbox, value = string.match(waiter, '^(%S+) %d+ %d+ %d+ %d+ (.+)$')
    if value ~= requester then
      redis.call('ZREM', queue, waiter)
      askAgain(inbox, now, value)
    end
  end
end

-- Grants permits to the first waiters, as long as they fit, and notifies each by a message as in
-- mutex.lua. A waiter that does not fit yet stays first, and no later waiter overtakes it. It is removed
-- if its wait time has ended, its client is not subscribed, or it requests more permits than the capacity.
-- The waiter with the value 'requester' gets the reply of this script and no message.
-- If a lease has expired, permits are only reserved, and each waiter has to send its request again.
-- Returns the fencing token of the requester if permits were granted to it, else false.
local function serveWaiters(lock, now, requester, hasExpired)
  local queue = queueOf(lock)
  local served = false
  while true do
    local head = redis.call('ZRANGE', queue, 0, 0, 'WITHSCORES')
    if #head == 0 then
      return served
    end
    local inbox, lease, wait, permits, requestedCapacity, value =
        string.match(head[1], '^(%S+) (%d+) (%d+) (%d+) (%d+) (.+)$')
    local isRequester = value == requester
    local capacity = capacityOf(lock, requestedCapacity)
    local inTime = isRequester or tonumber(head[2]) + wait * 1000 > now
    local fits = held(lock) + permits <= capacity
    if inTime and not fits and tonumber(permits) <= capacity and (isRequester or listens(inbox)) then
      if hasExpired then
        checkWaiters(queue, now, requester)
      end
      return served
    end
    local token = inTime and fits and (isRequester or listens(inbox)) and nextFencingToken(ARGV[4], now)
    redis.call('ZREM', queue, head[1])
    if token then
      if isRequester then
        served = token
      elseif hasExpired then
        askAgain(inbox, now, value)
        lease = reservationTime(lease)
      else
        redis.call('PUBLISH', inbox, string.format('%.0f %.0f %s', token, now, value))
      end
      grant(lock, {value = value, lease = lease, permits = permits}, now, token)
    end
  end
end
