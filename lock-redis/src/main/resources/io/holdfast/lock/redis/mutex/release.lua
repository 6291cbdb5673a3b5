-- Releases the lock if this value holds it. In the same step, requests it for another acquisition of the
-- same client, or hands it over to the first live waiter. If this value does not hold the lock, removes
-- it from the wait queue. Publishes nothing if there are no waiters.
-- If no request follows, uncontended-release.lua runs first and restores these arguments.
--
-- KEYS  1 the lock: see mutex.lua
-- ARGV  1..4 see request.lua, 5..10 the request that is released, 11..16 the next request, if any,
--       17 only if that is a poll
-- Returns {1} released, {2} another client holds it, {3} it does not exist; with a next request followed by
--         what acquire.lua returns for it
-- Source: compare and delete, https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/

local lock = KEYS[1]
local holder = redis.pcall('GET', lock)
if type(holder) == 'table' and not string.find(holder.err, 'WRONGTYPE', 1, true) then
  return holder
end

local released
local wasRetained = false
-- An error reply here means a key of another type, which this value does not hold.
if isHolder(ARGV[5], holder) then
  recordLastToken(lock, tonumber(ARGV[8]))
  wasRetained = isRetained(holder)
  released = 1
  holder = false
else
  redis.call('ZREM', queueOf(lock), memberOf(requestAt(5)))
  if ARGV[7] == '0' and isRetained(holder) then
    -- The client that retains the lock did not reply in time. Later requests do not wait for it. If it is
    -- still there, it is notified of this change and releases the lock.
    redis.call('SET', lock, string.sub(holder, 2), 'KEEPTTL')
  end
  released = holder and 2 or 3
end

local result = {released}
if ARGV[17] and hasLeftQueue(lock, holder, requestAt(11)) then
  result = {released, unpack(refusal(LEFT_QUEUE, 0, microseconds(), holder))}
  if released == 1 then
    handOver(lock, ARGV[5])
  end
elseif ARGV[11] then
  -- No DEL is needed: the next holder overwrites the key.
  local nextRequest = requestAt(11)
  local reply =
      requestLock(lock, microseconds(), holder, nextRequest, nextRequest.reservedTokens, released == 1)
  result = {released, unpack(reply)}
elseif released == 1 then
  handOver(lock, ARGV[5])
end
if wasRetained then
  onRetentionEnd(lock, microseconds())
end
if ARGV[8] ~= '0' then
  untrackQueue(lock)
end
return result
