-- Runs one step of the probe that finds out which keys a script may use.
--
-- KEYS  the last one is the marker; a key before it only selects the shard
-- ARGV  1 the step: 'write', 'read' or 'delete' the marker, or use 'undeclared' keys, 2 an undeclared key to read
-- Returns {'1' if the marker exists, or for 'delete' has existed, else '0'}, or {the error} if the server refuses to
--         write even a declared key

local marker, step = KEYS[#KEYS], ARGV[1]
if step == 'read' then
  return {redis.call('EXISTS', marker) == 1 and '1' or '0'}
end

-- Shows that a marker can be deleted. After a write, Redis permits SET although its memory is full.
local deleted = redis.pcall('DEL', marker)
if type(deleted) == 'table' then
  return {deleted.err}
end
if step == 'write' then
  return {redis.pcall('SET', marker, '', 'PX', '60000').err or '1'}
elseif step == 'undeclared' then
  redis.call('EXISTS', ARGV[2])
  redis.call('DEL', marker .. ':queue') -- It does not exist. Kvrocks can refuse only the writes to undeclared keys.
end
return {deleted == 1 and '1' or '0'}
