-- Requests the vote of one node of a quorum.
--
-- KEYS  the lock, its waiters, the fencing counter
-- ARGV
--   token, attempt, owner  the parts of the lock's value: see holder.lua
--   lease                  the lease time in ms
--   wait                   the wait time in ms, or 0 if the request does not wait
--   inbox                  the channel of this client
--   minFencingToken        the lowest fencing token to return, or 0 for any; empty without fencing
-- Returns {GRANTED, fencing token or 0, now}, or
--         {REFUSED, ms until the current lock expires or a negative number, now, a number that is the same for the same
--         holder on every node, the bytes of the holder's name}. 'now' is the server's time in microseconds
-- Source: SET with NX and PX, https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
--         "The Redlock algorithm"

local key, waiters, counter = KEYS[1], KEYS[2], KEYS[3]
local token, attempt, owner, lease, wait, inbox, minFencingToken = unpack(ARGV)
local REFUSED, GRANTED = 0, 1
local MAX_FENCING_TOKEN = 9007199254740991 -- See fencing.lua.

local time = redis.call('TIME')
local now = time[1] * 1000000 + time[2]
local value = token .. '.' .. attempt .. '@' .. owner
local requested = minFencingToken ~= '' and minFencingToken + 0 -- Half the cost of tonumber.

-- Case 1: the lock is free, and the requested fencing token is ahead of the clock and the counter. This case includes
-- no function, because creating one costs the server CPU in every vote.
local reply = requested and requested > 0 and redis.pcall('SET', key, value, 'NX', 'PX', lease)
if reply and reply.ok then
  if requested >= now and requested <= MAX_FENCING_TOKEN then
    -- One command both sets and checks the counter, as fencingTokenAt in clock.lua explains.
    local last = redis.pcall('SET', counter, minFencingToken, 'GET')
    if not last or #last == #minFencingToken and last < minFencingToken then
      return {GRANTED, requested, now}
    elseif not last.err then
      redis.call('SET', counter, last)
    end
  end
  redis.call('DEL', key) -- The last case may fail, and must then leave no lock.
end

-- Case 2: another acquisition has the lock, or a later attempt of this acquisition has.
local holder = redis.call('GET', key)
if holder and holder ~= value then
  -- @include holder.lua: attemptOf, digestOf, isReservation, member
  local heldAttempt = attemptOf(holder, token)
  local replacesAttempt = heldAttempt and heldAttempt <= tonumber(attempt)
  local takesReservation = wait == '0' and isReservation(holder) -- Only a request that does not wait may do so.
  if not replacesAttempt and not takesReservation then
    if wait ~= '0' then
      redis.call('ZADD', waiters, 'NX', string.format('%.0f', now), member(inbox, wait, token))
      if redis.call('PTTL', waiters) < tonumber(wait) then
        redis.call('PEXPIRE', waiters, wait)
      end
    end
    local at = string.find(holder, '@', 1, true) or #holder
    return {REFUSED, redis.call('PTTL', key), now, digestOf(holder), string.byte(holder, at + 1, at + 128)}
  end
end

-- Case 3: the lock is free, its value may be replaced, or this attempt has it already. A repeated attempt starts a new
-- lease time, unless more is left: the request may arrive after a renewal for a longer time.
local fencingToken = 0
if requested then
  -- @include common/fencing.lua: nextFencingToken
  fencingToken = nextFencingToken(counter, math.max(now, requested))
end
if holder ~= value or redis.call('PTTL', key) < tonumber(lease) then
  redis.call('SET', key, value, 'PX', lease)
end
return {GRANTED, fencingToken, now}
