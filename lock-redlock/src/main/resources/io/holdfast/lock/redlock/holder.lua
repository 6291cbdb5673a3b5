-- What a node of a quorum stores for a lock.
--
-- The value of a lock is "<token>.<attempt>@<owner>". An acquisition retries under one token, each time with
-- the next attempt, so that undoing an earlier attempt never removes the lock of a later one.

-- Returns the attempt if the value has this token, else nil. Accepts values of any type.
local function attemptOf(value, token)
  if type(value) ~= 'string' then
    return nil
  end
  local holder, attempt = string.match(value, '^([^.@]+)%.(%d+)@')
  return holder == token and tonumber(attempt) or nil
end

-- Returns a number that is the same for the same value on every node: 48 bits of a digest, because only its owner
-- may know the token.
local function digestOf(value)
  return tonumber(string.sub(redis.sha1hex(value), 1, 12), 16)
end

-- A free lock can be reserved for a waiter, because a client that is closer to the nodes would always be faster.
-- Its value is then attempt 0 of the waiter, which never counts as a vote, and which the next attempt replaces.
local function reservation(token)
  return token .. '.0@'
end

local function isReservation(value)
  return string.find(value, '^[^.@]+%.0@$') ~= nil
end

-- The waiters are in a sorted set. Score: when the waiter arrived, by the server's clock in microseconds.
-- Member: "<inbox> <wait ms> <token>", which does not change during an acquisition.
local function member(inbox, wait, token)
  return inbox .. ' ' .. wait .. ' ' .. token
end
