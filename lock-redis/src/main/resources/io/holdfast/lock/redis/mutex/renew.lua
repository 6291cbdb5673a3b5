-- Renews many leases, each only if its value still holds the lock.
--
-- KEYS  n locks, in a cluster all in one slot
-- ARGV  the value of each lock, then the new lease time of all in ms from now (0: unchanged);
--       or the same with all values in one argument, a line for each, which is the fastest;
--       or for each lock its value and its new lease time. A value has the prefix "~" if its client may retain the lock.
--       A lease time with the prefix ">" never shortens a lease: the request may arrive after one for a longer time
-- Returns {1} if all were renewed for the same time, else for each lock 1 renewed, 2 another client holds
--         it, 3 it does not exist, 4 it could not be read, 5 renewed, but another client has ended its retention
-- Source: compare and expire, https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
--         "Making the algorithm more reliable: Extending the lock"

local call = redis.call
local shared = (#ARGV == 2 or #ARGV == #KEYS + 1) and ARGV[#ARGV]

-- Redis replicates the time at which a key expires. It is faster to calculate that once than to let Redis
-- do it for each lock. The user may lack the permission. That check and the option GT exist from Redis 7.0 on.
local extend, time = false, shared and string.match(shared, '^>(.*)$')
if time and redis.acl_check_cmd then
  extend = 'PEXPIRE'
  if redis.acl_check_cmd('PEXPIREAT', KEYS[1], '1') then
    local now = call('TIME')
    extend, time = 'PEXPIREAT', string.format('%.0f', now[1] * 1000 + math.floor(now[2] / 1000) + time)
  end
end

-- Always writes, so that a server that has become a replica confirms nothing.
local function expire(key, lease)
  if extend and call(extend, key, time, 'GT') == 1 then
    return
  end
  local least = string.match(lease, '^>(.*)$')
  call('PEXPIRE', key, least and string.format('%.0f', math.max(tonumber(least), call('PTTL', key))) or lease)
end

local holders = redis.pcall('MGET', unpack(KEYS)) -- Faster than one command for each.
local ARGV = ARGV
if #ARGV == 2 and #KEYS > 1 then
  local exist, values = pcall(table.concat, holders, '\n')
  if exist and values == ARGV[1] then
    local keys = KEYS
    for i = 1, shared ~= '0' and #keys or 0 do
      expire(keys[i], shared)
    end
    return {1}
  end
  local lines = {}
  for value in string.gmatch(ARGV[1], '[^\n]+') do
    lines[#lines + 1] = value
  end
  ARGV = lines
end

local codes = {} -- Only codes other than 1, until all are returned.
local complete = shared
for i, key in ipairs(KEYS) do
  -- No value: the key does not exist, is not a string, or the user has no permission for MGET.
  local holder = holders[i] or redis.pcall('GET', key)
  local value = shared and ARGV[i] or ARGV[2 * i - 1]
  -- The value of a lock that its client may retain has the prefix "~": see grant.lua.
  local isHeld = holder == value or holder and holder == '~' .. value
  if not isHeld and type(holder) == 'string' and '~' .. holder == value then
    isHeld, complete, codes[i] = true, false, 5
  end
  if isHeld then
    if (shared or ARGV[2 * i]) ~= '0' then
      expire(key, shared or ARGV[2 * i])
    end
  else
    complete = false
    if type(holder) == 'table' and not string.find(holder.err, 'WRONGTYPE', 1, true) then
      codes[i] = 4
    else
      -- A quorum reserves free locks for waiters: see holder.lua of lock-redlock.
      local reserved = type(holder) == 'string' and string.find(holder, '^[^.@]+%.0@$')
      codes[i] = holder and not reserved and 2 or 3
    end
  end
end
if complete then
  return {1}
end
for i = 1, #KEYS do
  codes[i] = codes[i] or 1
end
return codes
