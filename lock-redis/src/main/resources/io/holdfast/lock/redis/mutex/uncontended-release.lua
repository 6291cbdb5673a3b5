-- The common case of release.lua: this value holds the lock, there are no waiters, and no request follows. It
-- runs first, as that of acquire.lua does.
--
-- ARGV  1 value, 2 "<inbox> <1 if PUBLISH counts every subscriber> <lease time> <wait time> <overtakes>
--       <tokens to reserve> <the fencing counter>", see request.lua
-- Returns 1

if redis.pcall('GET', KEYS[1]) == ARGV[1] and redis.call('EXISTS', KEYS[1] .. ':queue') == 0 then
  redis.call('DEL', KEYS[1])
  return 1
end

-- The other cases read ARGV as request.lua describes it.
local request = ARGV
local inbox, countsAll, lease, wait, overtakes, reservedTokens, counter =
    string.match(request[2], '^(%S+) (%S+) (%S+) (%S+) (%S+) (%S+) (.+)$')
local ARGV = {inbox, countsAll, '0', counter, request[1], lease, wait, '0', overtakes, reservedTokens}

