-- The steps that release a mutex, and those that end its retention.

-- @include common/clock.lua: fencingTokenAt
-- @include common/mutex.lua: WAITER, isRetained
-- @include common/queue.lua: isSubscribed, notifyWaiter
-- @include common/results.lua: GONE, NOT_OWNER

-- Returns whether reading the key has failed. A key of another type is no failure: it counts as another client's lock.
local function isUnreadable(holder)
  return type(holder) == 'table' and not string.find(holder.err, 'WRONGTYPE', 1, true)
end

-- Grants the lock to the first live waiter, and returns that waiter's value. Returns nil if no live waiter comes before
-- both the position and the requester's value. Removes waiters whose wait time has ended or whose client is gone.
local function handOver(lock, now, position, requester)
  while true do
    local first, score = unpack(redis.call('ZRANGE', lock.queue, '0', '0', 'WITHSCORES'))
    if not first then
      return nil
    end
    local inbox, lease, wait, reservedTokens, value = string.match(first, WAITER)
    local since = tonumber(score)
    if value == requester or since >= position then
      return nil
    end
    redis.call('ZREM', lock.queue, first)
    if now - since < wait * 1000 and isSubscribed(lock, inbox) then
      notifyWaiter(inbox, fencingTokenAt(lock.counter, now, reservedTokens), now, value)
      redis.call('SET', lock.key, value, 'PX', lease)
      return value
    end
  end
end

-- Takes the lock from the value that holds it. Returns the next holder, or nil if the lock is free now.
local function handOverOrFree(lock, now, value)
  local successor = handOver(lock, now, math.huge, value)
  if not successor then
    redis.call('DEL', lock.key)
  end
  return successor
end

-- Cancels a request that does not hold the lock, and returns the result of its release.
local function cancel(lock, waiter, holder)
  redis.call('ZREM', lock.queue, waiter)
  local _, _, wait = string.match(waiter, WAITER)
  if wait == '0' and isRetained(holder) then
    -- The client that retains the lock did not reply in time. Without the prefix, later requests do not wait for that
    -- client. If it is still running, it is notified of this change and releases the lock.
    redis.call('SET', lock.key, string.sub(holder, 2), 'KEEPTTL')
  end
  return holder and NOT_OWNER or GONE
end

-- Permits all commands although the server's memory is full. Redis then refuses commands that could need more memory,
-- unless the script has already run another command that writes.
local function allowWrites(lock)
  redis.pcall('ZREM', lock.queue, '')
end

-- Records the last fencing token that a client has given to a later lease of a retained lock, if there was one.
-- Otherwise the next token could be smaller if the server's clock was set back.
local function recordLastToken(lock, token)
  if token and token ~= '0' then
    -- @include common/fencing.lua: nextFencingToken
    allowWrites(lock)
    nextFencingToken(lock.counter, tonumber(token))
  end
end

-- Refuses the queued requests without a wait time, after a retained lock was found in use or given to another request.
local function refuseRecalls(lock, now)
  for _, recall in ipairs(redis.call('ZRANGEBYSCORE', lock.queue, '(' .. now, '+inf')) do
    local inbox, _, wait, _, value = string.match(recall, WAITER)
    if wait == '0' then
      redis.call('ZREM', lock.queue, recall)
      notifyWaiter(inbox, '0', now, value)
    end
  end
end

-- Ends the client tracking of the queue. The server tracks a key until it is written, also after the lock has expired
-- or another client has ended the retention. A queue that exists will be written in any case.
local function untrackQueue(lock)
  if redis.call('SET', lock.queue, '', 'NX') then
    redis.call('DEL', lock.queue)
  end
end
