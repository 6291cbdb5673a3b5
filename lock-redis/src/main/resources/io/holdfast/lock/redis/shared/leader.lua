-- Returns the leader of an election.
--
-- KEYS  see shared.lua
-- ARGV  1..5 see shared.lua, 6 for how long to notify this client of changes in ms ('0': not at all)
-- Returns {} if there is no leader, else {term, then the bytes of the leader's owner}, because every script
--         returns integers

local lock = ARGV[5]
local now = microseconds()

removeExpired(lock, now)
serveWaiters(lock, now, nil, isOverdue(lock))
if ARGV[6] ~= '0' then
  watch(watchersOf(lock), ARGV[1], now, ARGV[6])
end
local holder = redis.call('ZRANGEBYSCORE', lock, TIMES, '+inf', 'LIMIT', 0, 1)[1]
if not holder then
  return {}
end
local owner = string.match(holder, '^[^@]*@(.*)$')
return {lastToken(lock), string.byte(owner, 1, -1)}
