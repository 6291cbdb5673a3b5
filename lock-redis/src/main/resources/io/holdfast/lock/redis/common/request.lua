-- Refuses, queues and repeats requests for all kinds of locks.

-- Returns the reply to a refused request. It ends with the holder's name: the bytes after the "@" of its value, because
-- every script returns integers. The text before the "@" is a secret. Other programs may store anything, so the length
-- of the name is limited.
local function refusal(result, remainingMillis, now, holder)
  local at = type(holder) == 'string' and string.find(holder, '@', 1, true)
  if not at then
    return {result, remainingMillis, tonumber(now)}
  end
  return {result, remainingMillis, tonumber(now), string.byte(holder, at + 1, at + 128)}
end

-- Returns the score for a waiter that may be queued already. If its earlier request was delayed, the stored score is
-- too late. Differences of less than 10 ms are network jitter: they must not change the order of requests that a client
-- has sent one after another.
local function queueScore(queue, waiter, score)
  local stored = redis.call('ZSCORE', queue, waiter)
  return stored and score > stored - 10000 and tonumber(stored) or score
end

-- Adds a waiter to the queue, and keeps the queue for at least the given time. See queue.lua.
local function enqueue(queue, waiter, score, millis)
  redis.call('ZADD', queue, string.format('%.0f', score), waiter)
  if redis.call('PTTL', queue) < tonumber(millis) then
    redis.call('PEXPIRE', queue, millis)
  end
end

-- Returns the lease time for a repeated request whose grant has the given time left, both in milliseconds.
local function longerOf(lease, left)
  return string.format('%.0f', math.max(tonumber(lease), math.ceil(left)))
end
