-- Functions that the mutex scripts share. Loaded before each of them, after grant.lua and request.lua.
--
-- KEYS  1 the lock; in a cluster followed by all other keys that the script uses
-- ARGV  see request.lua
--
-- Members of the queue: "<inbox> <lease ms> <wait ms> <tokens to reserve> <value>".

-- Returns whether the value holds the lock, whose key has the content 'holder'.
local function isHolder(value, holder)
  return holder == value or holder == RETAINED .. value
end

local function isRetained(holder)
  return type(holder) == 'string' and string.sub(holder, 1, 1) == RETAINED
end

-- Permits all commands although the server's memory is full. Redis then refuses a script those that could
-- need more, unless it has already run another command that writes.
local function allowWrites(lock)
  redis.pcall('ZREM', queueOf(lock), '')
end

-- Records the last fencing token that a client has given to a later lease of a retained lock (0: there was
-- none). Otherwise the next token could be smaller if the server's clock was set back.
local function recordLastToken(lock, token)
  if token > 0 then
    allowWrites(lock)
    nextFencingToken(ARGV[4], token)
  end
end

local function memberOf(request)
  return request.inbox .. ' ' .. request.lease .. ' ' .. request.wait .. ' ' .. request.reservedTokens .. ' '
      .. request.value
end

-- Returns whether a poll gets the result LEFT_QUEUE: see request.lua.
local function hasLeftQueue(lock, holder, request)
  return not isHolder(request.value, holder) and not redis.call('ZSCORE', queueOf(lock), memberOf(request))
end

-- Finds the first live waiter that was queued before the given time, and notifies its client that it has
-- the lock: "<fencing token> <time of the grant, microseconds> <value>". A waiter is removed if its wait
-- time has ended or its client is not subscribed.
-- Returns its value and lease time, for the caller to write; false if there is no such waiter, or the
-- first one is the requester.
local function chooseNextHolder(queue, now, before, requester)
  while true do
    local head = redis.call('ZRANGE', queue, 0, 0, 'WITHSCORES')
    if #head == 0 then
      return false
    end
    local inbox, lease, wait, reservedTokens, value =
        string.match(head[1], '^(%S+) (%d+) (%d+) (%d+) (.+)$')
    local since = tonumber(head[2])
    if value == requester or since >= before then
      return false
    end
    redis.call('ZREM', queue, head[1])
    if since + wait * 1000 > now and listens(inbox) then
      local token = nextFencingToken(ARGV[4], now, reservedTokens)
      redis.call('PUBLISH', inbox, string.format('%.0f %.0f %s', token, now, value))
      return value, lease
    end
  end
end

-- Removes all waiters but the requester, and makes their clients send their requests again: see request.lua.
-- Such a request returns to its place, because it contains the time for which it has waited.
-- Returns the value of the first waiter that was queued before the given time, and for how long to reserve the
-- lock for it; false if there is none.
local function checkWaiters(queue, now, before, requester)
  local first, reservedFor = false, nil
  local waiters = redis.call('ZRANGEBYSCORE', queue, '-inf', string.format('%.0f', now), 'WITHSCORES')
  for i = 1, #waiters, 2 do
    local inbox, lease, wait, value = string.match(waiters[i], '^(%S+) (%d+) (%d+) %d+ (.+)$')
    local since = tonumber(waiters[i + 1])
    if value == requester then
      before = since
    else
      redis.call('ZREM', queue, waiters[i])
      if since + wait * 1000 > now and listens(inbox) then
        askAgain(inbox, now, value)
        if not first and since < before then
          first, reservedFor = value, reservationTime(lease)
        end
      end
    end
  end
  return first, reservedFor
end

-- Hands a lock that 'holder' has over to the first live waiter, or frees it. Returns whether there was a
-- waiter.
local function handOver(lock, holder)
  local queue = queueOf(lock)
  if redis.call('EXISTS', queue) == 1 then
    local nextHolder, lease = chooseNextHolder(queue, microseconds(), math.huge, holder)
    if nextHolder then
      redis.call('SET', lock, nextHolder, 'PX', lease)
      return true
    end
  end
  redis.call('DEL', lock)
  return false
end

-- The server tracks the queue for a client that may retain the lock until the key is written, also after the
-- lock has expired or another client has ended the retention. A queue that exists will be written in any case.
local function untrackQueue(lock)
  if redis.call('SET', queueOf(lock), '', 'NX') then
    redis.call('DEL', queueOf(lock))
  end
end

-- Completes the end of a retention, after the lock was found in use or given to another request. Refuses the
-- queued requests that do not wait: "0 <now> <value>".
local function onRetentionEnd(lock, now)
  local queue = queueOf(lock)
  local ending = redis.call('ZRANGEBYSCORE', queue, string.format('(%.0f', now), '+inf')
  for _, member in ipairs(ending) do
    local inbox, value = string.match(member, '^(%S+) %d+ 0 %d+ (.+)$')
    if inbox then
      redis.call('ZREM', queue, member)
      redis.call('PUBLISH', inbox, string.format('0 %.0f %s', now, value))
    end
  end
end

local function enqueue(queue, now, request, milliseconds)
  local member = memberOf(request)
  local since = waitingSince(now - request.waited, redis.call('ZSCORE', queue, member))
  redis.call('ZADD', queue, string.format('%.0f', since), member)
  if redis.call('PTTL', queue) < milliseconds then
    redis.call('PEXPIRE', queue, string.format('%.0f', milliseconds))
  end
end

-- Requests the lock, whose key has the content 'holder' (false if it is free). If it is free, waiters that
-- the requester may not overtake come first. 'wasReleased' is true if it is free because of a release in this
-- step.
-- Returns what grant returns if the requester has the lock now, else
--         {0, or 2 if the request does not wait but is queued, milliseconds until the current grant ends
--         or a negative number, now, the bytes of the holder's name}
local function requestLock(lock, now, holder, request, reservedTokens, wasReleased)
  local queue = queueOf(lock)
  local retained = isRetained(holder)
  local waiters = not holder and redis.call('EXISTS', queue) == 1
  if waiters then
    local before = now - math.max(request.waited, request.overtakes)
    local choose = wasReleased and chooseNextHolder or checkWaiters
    local nextHolder, lease = choose(queue, now, before, request.value)
    if nextHolder then
      redis.call('SET', lock, nextHolder, 'PX', lease)
      holder = nextHolder
    end
  end
  if not holder or isHolder(request.value, holder) then
    -- A repeated request does not make the lock retainable: the client may already use another reply.
    local mayRetain = ARGV[3] == '1' and (retained or not holder)
    local lease = holder and longerOf(request.lease, redis.call('PTTL', lock)) or request.lease
    local waiter = (waiters or holder) and memberOf(request)
    return grant(lock, now, request.value, lease, reservedTokens, mayRetain, waiter, not holder and not wasReleased)
  end
  local result = 0
  if request.wait ~= '0' then
    enqueue(queue, now, request, tonumber(request.wait))
  elseif retained
      and (redis.call('EXISTS', queue) == 0 or redis.call('ZSCORE', queue, memberOf(request))) then
    -- The client of the lock is notified, and hands the lock over or refuses. If others are queued, they
    -- get the lock first.
    enqueue(queue, now, request, math.ceil(-request.waited / 1000))
    result = 2
  end
  return refusal(result, redis.call('PTTL', lock), now, holder)
end
