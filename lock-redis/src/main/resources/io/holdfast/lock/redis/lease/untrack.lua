-- Ends the client tracking of keys that do not exist. The server tracks a key until it is written, even if the
-- client that has read it is gone.
--
-- KEYS  in a cluster all in one slot
-- Returns for each key 1 if it does not exist, else 0

local missing = {}
for i, key in ipairs(KEYS) do
  missing[i] = 1 - redis.call('EXISTS', key)
  if missing[i] == 1 then
    -- With full memory, Redis permits a script commands that could need more only after another write.
    redis.call('DEL', key)
    redis.call('SET', key, '')
    redis.call('DEL', key)
  end
end
return missing
