-- Force-releases a read-write lock, semaphore or election for an operator, as force-release.lua does for a mutex.
--
-- KEYS  see shared.lua
-- ARGV  1..5 see shared.lua, 6 the channel of all clients, 7 the lock's name, 8 releases only what this owner holds ('':
--       what all hold)
-- Returns {the owner of the first holder that was removed, or '', the fencing token, '1' if a waiter was served}; all
--         strings

local lock = ARGV[5]
local now = microseconds()

redis.pcall('ZREM', queueOf(lock), '') -- After a write, Redis permits all commands although its memory is full.
removeExpired(lock, now)
local removed = {}
for _, member in ipairs(redis.call('ZRANGEBYSCORE', lock, TIMES, '+inf')) do
  local value = string.match(member, '^%d+ (.*)$')
  local owner = ownerOf(value)
  if ARGV[8] == '' or owner == ARGV[8] then
    removed[#removed + 1] = {member = member, value = value, owner = owner}
  end
end
if #removed == 0 then
  return {'', '0', '0'}
end
local fence = nextFencingToken(ARGV[4], now)
for _, holder in ipairs(removed) do
  removeHolder(lock, holder.member)
  if not isForeign(holder.value) then
    redis.call('PUBLISH', ARGV[6], 'taken away ' .. string.match(holder.value, '^[^@]*') .. ' ' .. ARGV[7])
  end
end
local waiting = redis.call('ZCARD', queueOf(lock))
serveWaiters(lock, now)
local served = redis.call('ZCARD', queueOf(lock)) < waiting
return {removed[1].owner, string.format('%.0f', fence), served and '1' or '0'}
