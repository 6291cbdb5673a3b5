-- Returns the capacity of a semaphore and the number of permits that are held. Can change the capacity first,
-- and then grants permits to the waiters that fit.
--
-- KEYS  see shared.lua
-- ARGV  1..5 see shared.lua, 6 the capacity, 7 '1' to set it for all clients; otherwise it is used only
--       if none was set
-- Returns {capacity, held}

local lock = ARGV[5]
local now = microseconds()

removeExpired(lock, now)
if ARGV[7] == '1' then
  redis.call('SET', lock .. ':capacity', ARGV[6])
  serveWaiters(lock, now)
end
return {capacityOf(lock, ARGV[6]), held(lock)}
