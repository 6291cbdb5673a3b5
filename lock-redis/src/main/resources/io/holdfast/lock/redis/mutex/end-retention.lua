-- Ends the retention of a lock that is in use, because another client has requested it. Refuses the queued
-- requests that do not wait; later ones are refused by their own script. Changes nothing if this value does
-- not hold the lock, or if its retention has ended: a request that gets no answer within its timeout ends it
-- too, see release.lua.
--
-- KEYS  1 the lock: see mutex.lua
-- ARGV  1..4 see request.lua, 5 the value, 6 the fencing token of the lease, see recordLastToken
-- Returns {1 if the retention was ended, else 0}

local lock = KEYS[1]
local holder = redis.call('GET', lock)
if isHolder(ARGV[5], holder) then
  recordLastToken(lock, tonumber(ARGV[6]))
end
allowWrites(lock)
untrackQueue(lock)
if holder ~= RETAINED .. ARGV[5] then
  return {0}
end
redis.call('SET', lock, ARGV[5], 'KEEPTTL')
onRetentionEnd(lock, microseconds())
return {1}
