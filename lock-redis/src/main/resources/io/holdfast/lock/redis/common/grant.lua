-- Grants a mutex. Loaded before each mutex script, after fencing.lua.

-- Prefix of the value while the client may retain the lock after its lease. Such a client tracks the queue, so
-- it is notified as soon as a request is queued, and then hands the lock over or removes the prefix: see
-- end-retention.lua.
local RETAINED = '~'

-- Grants the lock to the requester, and removes it from the queue if it may be there as 'waiter'. The
-- client may retain the lock if 'retained' is true and no other client waits. 'isFree' means that its key does not
-- exist; a handover and a repeated request overwrite the key.
-- Returns {1, fencing token, now, 1 if the client may retain the lock, else 0}.
local function grant(lock, now, value, lease, reservedTokens, retained, waiter, isFree)
  local token = nextFencingToken(ARGV[4], now, reservedTokens)
  if waiter then
    redis.call('ZREM', queueOf(lock), waiter)
    retained = retained and redis.call('EXISTS', queueOf(lock)) == 0
  end
  value = retained and RETAINED .. value or value
  if isFree then
    assert(redis.call('SET', lock, value, 'NX', 'PX', lease), 'the key of a free lock exists')
  else
    redis.call('SET', lock, value, 'PX', lease)
  end
  return {1, token, now, retained and 1 or 0}
end

