-- Renews many leases, each only if its value still holds the lock.
--
-- KEYS  the locks, in a cluster all in one slot
-- ARGV  in one of three forms:
--   valueLines, commonLease          all values in one argument, a line for each, which is the fastest form
--   value, value, ..., commonLease
--   value, lease, value, lease, ...
--   A value has the prefix "~" if its client may retain the lock. A lease time is in ms from now, and 0 changes
--   nothing. With the prefix ">" it never shortens a lease: the request may arrive after one for a longer time.
-- Returns {RENEWED} if all were renewed for a common lease time, else for each lock RENEWED, NOT_OWNER, GONE, FAILED or
--         RETENTION_ENDED: see results.lua
-- Source: compare and expire, https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/
--         "Making the algorithm more reliable: Extending the lock"

local keys = KEYS
local valueLines = #ARGV == 2 and #keys > 1 and ARGV[1]
local commonLease = (#ARGV == 2 or #ARGV == #keys + 1) and ARGV[#ARGV]

-- @include common/results.lua: FAILED, GONE, NOT_OWNER, RENEWED, RETENTION_ENDED
local call = redis.call -- Saves two lookups for each lock.

-- From Redis 7.0 on, which also added acl_check_cmd, one command with the option GT extends a lease. Redis replicates
-- the time at which a key expires. Calculating that time once is faster than letting Redis do so for each lock, but the
-- user may lack the permission for PEXPIREAT.
local extendCommand, extendTime
local commonMinimum = commonLease and string.match(commonLease, '^>(.*)$')
if commonMinimum and redis.acl_check_cmd then
  extendCommand, extendTime = 'PEXPIRE', commonMinimum
  if redis.acl_check_cmd('PEXPIREAT', keys[1], '1') then
    local time = call('TIME')
    local nowMillis = time[1] * 1000 + math.floor(time[2] / 1000)
    extendCommand, extendTime = 'PEXPIREAT', string.format('%.0f', nowMillis + commonMinimum)
  end
end

-- Writes even if the lease is long enough, so that a server that has become a replica confirms no renewal.
local function renew(key, lease)
  if lease == '0' or extendCommand and call(extendCommand, key, extendTime, 'GT') == 1 then
    return
  end
  local minimum = string.match(lease, '^>(.*)$')
  call('PEXPIRE', key, minimum and string.format('%.0f', math.max(tonumber(minimum), call('PTTL', key))) or lease)
end

local holders = redis.pcall('MGET', unpack(keys))

-- Case 1: one comparison shows that all values hold their locks.
if valueLines then
  local allExist, holderLines = pcall(table.concat, holders, '\n')
  if allExist and holderLines == valueLines then
    for i = 1, #keys do
      renew(keys[i], commonLease)
    end
    return {RENEWED}
  end
end

-- Case 2: each lock is compared separately.
local RETAINED = '~' -- See mutex.lua.
local RESERVATION = '^[^.@]+%.0@$' -- A quorum reserves free locks for waiters: see holder.lua of lock-redlock.
local nextLine = valueLines and string.gmatch(valueLines, '[^\n]+')
local results, allRenewed = {}, true
for i = 1, #keys do
  local key = keys[i]
  local value = valueLines and nextLine() or commonLease and ARGV[i] or ARGV[2 * i - 1]
  local lease = commonLease or ARGV[2 * i]
  -- MGET has no value if the key does not exist, is not a string, or the user has no permission for MGET.
  local holder = holders[i] or redis.pcall('GET', key)
  if holder == value or holder == RETAINED .. value then
    renew(key, lease)
    results[i] = RENEWED
  elseif type(holder) == 'table' then
    results[i] = string.find(holder.err, 'WRONGTYPE', 1, true) and NOT_OWNER or FAILED
  elseif holder and RETAINED .. holder == value then
    renew(key, lease)
    results[i] = RETENTION_ENDED
  elseif holder and not string.find(holder, RESERVATION) then
    results[i] = NOT_OWNER
  else
    results[i] = GONE
  end
  allRenewed = allRenewed and results[i] == RENEWED
end
return allRenewed and commonLease and #keys > 1 and {RENEWED} or results
