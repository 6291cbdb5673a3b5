-- Replaces the permits of one holder by others in one step, and grants permits to the waiters that then fit.
-- Repeating the request has no further effect, but it starts a new lease time, unless more is left.
--
-- KEYS  see shared.lua
-- ARGV  1..5 see shared.lua, 6..13 the request, 14 "<permits> <value>" of the holder that is replaced
-- Returns {1, fencing token, server time}, or {0, -1, server time} if neither is held

local lock = ARGV[5]
local request = requestAt(6)
local now = microseconds()

removeExpired(lock, now)
local ends = redis.call('ZSCORE', lock, holderOf(request))
if ends then
  request.lease = longerOf(request.lease, (ends - now) / 1000)
elseif not redis.call('ZSCORE', lock, ARGV[14]) then
  return {0, -1, now}
end
local token = nextFencingToken(ARGV[4], now)
removeHolder(lock, ARGV[14])
removeHolder(lock, holderOf(request))
grant(lock, request, now, token)
serveWaiters(lock, now)
return {1, token, now}
