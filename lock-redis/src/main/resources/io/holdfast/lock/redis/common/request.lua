-- Parses the requests in ARGV. Loaded before each script that takes one.
--
-- ARGV  1 inbox channel of the client, 2 '1' if PUBLISH counts every subscriber, 3 '1' if the client wants to
--       retain the lock, 4 the fencing counter, then requests and the arguments of the script
--
-- A request takes six values, or eight if several clients can hold the lock:
--   1 value, 2 lease time in ms, 3 wait time in ms (0: it does not wait)
--   4 how long it has waited, in microseconds. If it does not wait, a negative number: the timeout for the
--     reply of a client that retains the lock. If it is released, the last fencing token of a retained lock
--     (see recordLastToken); without one -1 if the client wanted to retain the lock, else 0
--   5 overtakes waiters that have waited less than this time in microseconds
--   6 number of further fencing tokens to reserve, 7 permits, 8 capacity
--
-- One more value after the last request marks a poll: the repetition of a request that was queued. Its client accepts
-- a handover by message, so a poll can arrive after its own lease has begun. If that lease has lost its key, and
-- another client has had the lock since, a new grant of the same value would hide the loss. So a poll that neither
-- holds the lock nor is queued changes nothing, and gets this result. A client that still waits sends a new request.
local LEFT_QUEUE = 3

local function requestAt(first)
  return {
    value = ARGV[first],
    lease = ARGV[first + 1],
    wait = ARGV[first + 2],
    waited = tonumber(ARGV[first + 3]),
    overtakes = tonumber(ARGV[first + 4]),
    reservedTokens = ARGV[first + 5],
    permits = ARGV[first + 6],
    capacity = ARGV[first + 7],
    inbox = ARGV[1]
  }
end

-- Returns the reply to a refused request, with the name of the holder: the bytes after the "@" of its value,
-- because every script returns integers. The value before the "@" is a secret. Other programs may store
-- anything, so the name has a limit.
local function refusal(result, milliseconds, now, holder)
  local at = type(holder) == 'string' and string.find(holder, '@', 1, true)
  if not at then
    return {result, milliseconds, now}
  end
  return {result, milliseconds, now, string.byte(holder, at + 1, at + 128)}
end

-- Returns since when a request waits that may be queued with the score 'queued' already. If that request was
-- delayed on its way, its score is too late. Differences of less than 10 ms are those of the network: they must
-- not change the order of requests that a client has sent one after another.
local function waitingSince(since, queued)
  return queued and since > queued - 10000 and tonumber(queued) or since
end

-- Returns whether a client is subscribed to its inbox. Checked before a grant is published, because
-- replicas forward messages to their own subscribers: a client could receive a grant for which PUBLISH
-- counted no receiver. A cluster node counts only its own subscribers (ARGV[2] is not '1'), and Kvrocks permits
-- no PUBSUB in scripts: there every client counts as subscribed.
local function listens(inbox)
  local count = ARGV[2] == '1' and redis.pcall('PUBSUB', 'NUMSUB', inbox)
  return not count or count.err ~= nil or count[2] > 0
end

-- If a lock is free although it has waiters, the last lease has expired without a release. Its host may have
-- vanished, and some of the waiters with it: for minutes, Redis takes their connections for alive. So every
-- waiter then has to send its request again, and those that no longer exist delay the others only once.
--
-- The lock is reserved for the first waiter for this time, in milliseconds, by a grant that its client does
-- not know of until it has sent the request. That request cannot shorten the grant, so it is at most the lease time.
local function reservationTime(lease)
  return tonumber(lease) < 500 and lease or '500'
end

-- Returns the lease time for a repeated request whose grant has the given time left, both in milliseconds.
local function longerOf(lease, left)
  return string.format('%.0f', math.max(tonumber(lease), math.ceil(left)))
end

-- Makes the client of a waiter send its request again. The message is a grant at a time that has not come yet.
-- Clients of all versions do not trust such a time, and use only the reply to their request.
local function askAgain(inbox, now, value)
  redis.call('PUBLISH', inbox, string.format('1 %.0f %s', now + 3600000000, value))
end

