-- Renews many leases of permits, each only if its value still holds them.
--
-- KEYS  in a cluster all locks, all in one slot; elsewhere none
-- ARGV  for each lock: the key of its holders, "<permits> <value>", capacity, new lease time in ms from now
--       (0: unchanged; after ">": at least that, see renew.lua)
-- Returns for each 1 renewed, 2 others have taken the permits, 3 there is no such holder, 4 the lock
--         could not be read; an error if the server refuses writes

-- Shows whether the server refuses writes, for example because it is a replica now. With full memory, Redis
-- permits a script commands that could need more only after another write.
local written = redis.pcall('ZREM', ARGV[1], '')
if type(written) == 'table' and type(redis.pcall('ZSCORE', ARGV[1], '')) ~= 'table' then
  return written
end

local now = microseconds()
local results = {}
for i = 1, #ARGV / 4 do
  local lock, member, capacity, lease = unpack(ARGV, 4 * i - 3, 4 * i)
  local ends = redis.pcall('ZSCORE', lock, member)
  if type(ends) == 'table' then
    results[i] = string.find(ends.err, 'WRONGTYPE', 1, true) and 2 or 4
  elseif ends and tonumber(ends) > now then
    if lease ~= '0' then
      local atLeast, millis = string.match(lease, '^(>?)(.*)$')
      local newEnd = math.max(now + millis * 1000, atLeast == '>' and tonumber(ends) or 0)
      redis.call('ZADD', lock, string.format('%.0f', newEnd), member)
      expireNotBefore(lock, millis)
    end
    results[i] = 1
  else
    results[i] = missing(lock, string.match(member, '^%d+'), capacity)
  end
end
return results
