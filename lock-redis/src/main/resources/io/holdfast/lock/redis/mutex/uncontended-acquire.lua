-- Acquires a free mutex with SET NX PX.
--
-- The common case of acquire.lua: the lock is free and has no waiters, and the fencing counter is behind the
-- clock. A script costs the server CPU for each value, call and function that it creates. So this part runs
-- first, returns one integer, and gets all that it does not need in one string.
--
-- ARGV  1 value, after "~" if the client wants to retain the lock, 2 lease time in ms, 3 the fencing counter,
--       4 "<inbox> <1 if PUBLISH counts every subscriber> <wait time> <how long it has waited> <overtakes>
--       <tokens to reserve>", see request.lua, 5 only for a poll
-- Returns the server time in microseconds, which is also the fencing token
-- Source: https://redis.io/docs/latest/commands/set/ "Patterns"

-- A string of 16 digits, which sorts like its number. Converting it would take longer than the command. Dragonfly
-- returns the parts as numbers.
local time = redis.call('TIME')
local now = type(time[2]) == 'string' and #time[2] == 6 and time[1] .. time[2]
    or string.format('%d%06d', time[1], time[2])

local isAcquired = false
if not ARGV[5] and redis.call('EXISTS', KEYS[1] .. ':queue') == 0 then
  -- If the server refuses writes, acquire.lua still reports who holds the lock.
  local reply = redis.pcall('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2])
  isAcquired = reply and not reply.err
end
if isAcquired then
  -- Redis 6.0 does not know this option, and changes nothing.
  local last = redis.pcall('SET', ARGV[3], now, 'GET')
  if not last or #last == 16 and last < now then
    return tonumber(now)
  elseif not last.err then
    redis.call('SET', ARGV[3], last)
  end
end

-- The other cases read ARGV as request.lua describes it.
local request = ARGV
local inbox, countsAll, wait, waited, overtakes, reservedTokens =
    string.match(request[4], '^(%S+) (%S+) (%S+) (%S+) (%S+) (%S+)$')
local retains, value = string.match(request[1], '^(~?)(.*)$')
local ARGV = {inbox, countsAll, retains == '~' and '1' or '0', request[3], value, request[2], wait, waited,
    overtakes, reservedTokens, request[5]}

