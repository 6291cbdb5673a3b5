-- Runs one step of the probe that finds out which keys a script may use.
--
-- KEYS  the last one is the marker; a key before it only selects the shard
-- ARGV  1 the step: 'write', 'read' or 'delete' the marker, or read an 'undeclared' key, 2 that key
-- Returns {1 if the marker exists, or for 'delete' has existed, else 0}

local marker, step = KEYS[#KEYS], ARGV[1]
if step == 'undeclared' then
  redis.call('EXISTS', ARGV[2])
elseif step == 'delete' then
  return {redis.pcall('DEL', marker) == 1 and 1 or 0}
elseif step == 'write' and redis.pcall('DEL', marker) == 0 then
  -- DEL has shown that the marker can be deleted. After a write, Redis permits SET although its memory is full.
  redis.pcall('SET', marker, '', 'PX', 60000)
end
return {redis.call('EXISTS', marker)}
