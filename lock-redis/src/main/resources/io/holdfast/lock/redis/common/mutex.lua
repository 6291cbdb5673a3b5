-- What a mutex stores. Its key is a string with the value of the holder: "<secret token>@<owner's name>".
-- In all functions for mutexes, 'holder' is the reply to GET for that key.

-- A member of the queue: "<inbox channel> <lease ms> <wait ms> <fencing tokens to reserve> <value>".
local WAITER = '^(%S+) (%d+) (%d+) (%d+) (.+)$'

-- The prefix of the value while the client may retain the lock after its lease. Such a client tracks the queue, so it
-- is notified as soon as a request is queued. It then hands the lock over or removes the prefix: see end-retention.lua.
local RETAINED = '~'

local function isHolder(value, holder)
  return holder == value or holder == RETAINED .. value
end

local function isRetained(holder)
  return type(holder) == 'string' and string.sub(holder, 1, 1) == RETAINED
end
