-- Force-releases a lock for an operator: notifies all clients, uses up a fencing
-- token, and hands the lock over to the first live waiter, or frees it.
--
-- KEYS  1 the lock: see mutex.lua
-- ARGV  1..4 see request.lua, 5 the channel of all clients, 6 the lock's name, 7 releases it only if this owner holds it
--       ('': whoever holds it)
-- Returns {the owner that held it, or '', the fencing token, '1' if it was handed over}; all strings

local lock = KEYS[1]
local holder = redis.call('GET', lock)
if not holder or (ARGV[7] or '') ~= '' and ownerOf(holder) ~= ARGV[7] then
  return {'', '0', '0'}
end
allowWrites(lock)
local fence = nextFencingToken(ARGV[4], microseconds())
local handed = handOver(lock, holder)
if isRetained(holder) then
  onRetentionEnd(lock, microseconds())
  untrackQueue(lock)
end
if not isForeign(holder) then
  redis.call('PUBLISH', ARGV[5], 'taken away ' .. string.match(holder, '^[^@]*') .. ' ' .. ARGV[6])
end
return {ownerOf(holder), string.format('%.0f', fence), handed and '1' or '0'}
