-- Releases many locks, each as release.lua does: if its value holds it, it is handed over to its first
-- live waiter or freed, else the value is removed from the queue.
--
-- KEYS  in a cluster all keys that are used, elsewhere none: see shared.lua
-- ARGV  1..4 see request.lua, then for each lock its key and the request that is released
-- Returns for each lock 1 released, 2 another client holds it, 3 it does not exist, 4 it could not be read

local results = {}
for i = 1, (#ARGV - 4) / 7 do
  local lock = ARGV[7 * i - 2]
  local request = requestAt(7 * i - 1)
  local holder = redis.pcall('GET', lock)
  if type(holder) == 'table' and not string.find(holder.err, 'WRONGTYPE', 1, true) then
    results[i] = 4
  elseif isHolder(request.value, holder) then
    recordLastToken(lock, request.waited)
    handOver(lock, request.value)
    if isRetained(holder) then
      onRetentionEnd(lock, microseconds())
    end
    results[i] = 1
  else
    redis.call('ZREM', queueOf(lock), memberOf(request))
    results[i] = holder and 2 or 3
  end
  if results[i] ~= 4 and request.waited ~= 0 then
    untrackQueue(lock)
  end
end
return results
