-- Requests a lock once. Repeating the request with the same value has no further effect, but it starts a
-- new lease time: if a reply is lost, the client cannot know whether the request ran. It never shortens the
-- lease, because it may arrive after a renewal for a longer time.
-- The common case is in uncontended-acquire.lua, which runs first and restores these arguments.
--
-- KEYS  1 the lock: see mutex.lua
-- ARGV  1..4 see request.lua, 5.. the request
-- Returns {1, fencing token, server time, 1 if the client may retain the lock} if the lock is held by this
--         value now, else {0, milliseconds until the current grant ends or a negative number, server
--         time, the bytes of the holder's name if it has one}. Instead of 0 it returns 2 if the request does
--         not wait but is queued, because another client retains the lock. Server times are in microseconds
-- Source: SET with NX and PX, https://redis.io/docs/latest/commands/set/ "Patterns"

local lock = KEYS[1]
return requestLock(lock, microseconds(), redis.call('GET', lock), requestAt(5), 0)
