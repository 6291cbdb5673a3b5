-- Returns which grants still exist, and writes a key. WAIT covers only the writes of its own connection, so
-- a WAIT after this script covers the grants as well.
--
-- KEYS  1 a key that only this script writes, 2.. the lock of each grant; in a cluster all in one slot
-- ARGV  for each grant the value of a mutex, or the member among the holders of another lock
-- Returns for each grant 1 if it exists, else 0
-- Source: WAIT, https://redis.io/docs/latest/commands/wait/ "Consistency and WAIT"

local results = {}
for i = 1, #ARGV do
  local holder = redis.pcall('GET', KEYS[i + 1])
  if type(holder) == 'table' then
    holder = redis.pcall('ZSCORE', KEYS[i + 1], ARGV[i])
    results[i] = holder and type(holder) ~= 'table' and 1 or 0
  else
    results[i] = holder == ARGV[i] and 1 or 0
  end
end
redis.call('SET', KEYS[1], '', 'PX', 1000)
return results
