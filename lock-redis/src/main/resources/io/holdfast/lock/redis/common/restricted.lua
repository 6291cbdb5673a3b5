-- Loaded before each script on a server whose scripts cannot run TIME or PUBLISH. Replaces redis.call for the rest
-- of the script.
--
-- KEYS  those of the script, and then a key that does not exist
--
-- A refused PUBLISH counts no receiver. Waiters then learn of their grants from poll.lua.
--
-- Without TIME, the server's clock is the time at which a key expires, minus the time that the key has left. That
-- clock has only whole milliseconds, which the drift of a lease allows for. Within a millisecond, the counter keeps
-- fencing tokens rising. PEXPIRETIME would need no write, but the documented user has no permission for it.
-- Source: SET with PXAT, from Redis 6.2 on, https://redis.io/docs/latest/commands/set/

local redis, KEYS = redis, KEYS
do
  local YEAR_2255 = '9000000000000' -- In milliseconds. Fencing tokens end at about that time.
  local server, clockKey, time = redis, KEYS[#KEYS], nil

  local function readClock()
    local reply = server.pcall('TIME')
    if not reply.err then
      return reply
    end
    server.call('DEL', clockKey) -- After a write, Redis permits all commands although its memory is full.
    server.call('PTTL', clockKey) -- Fails before the key exists if the user has no permission.
    server.call('SET', clockKey, '', 'PXAT', YEAR_2255)
    local now = YEAR_2255 - server.call('PTTL', clockKey)
    server.call('DEL', clockKey)
    return {string.format('%.0f', math.floor(now / 1000)), string.format('%.0f', now % 1000 * 1000)}
  end

  local function call(command, ...)
    if command == 'TIME' then
      time = time or readClock()
      return time
    elseif command == 'PUBLISH' then
      local receivers = server.pcall(command, ...)
      return type(receivers) == 'number' and receivers or 0
    end
    return server.call(command, ...)
  end

  KEYS = {unpack(KEYS, 1, #KEYS - 1)}
  redis = setmetatable({call = call}, {__index = server})
end

