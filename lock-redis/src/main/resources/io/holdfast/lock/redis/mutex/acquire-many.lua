-- Takes mutexes in their order, and stops at the first one that is busy: held, retained, or with waiters. Queues
-- nothing. The client requests a busy mutex with acquire.lua, which knows all other cases.
--
-- KEYS  the locks; if the server requires that, followed by all other keys that the script uses
-- ARGV
--   content, lease, counter  see acquire.lua
--   count                    the number of locks
--   isAllOrNone              1 to take no lock if one is busy, else 0. A retained lock may be unused, so the locks
--                            before it are still taken. Otherwise two calls could each get a part, and both fail
--   previous                 absent, or the last lock of the script that was sent before. This script takes nothing
--                            unless that one has taken all its locks
-- Returns {the number of locks before the first busy one, their fencing token or 0 if none was taken, now,
--          1 if the busy lock is retained or else 0}

local keys, call = KEYS, redis.call
local content, lease, counter, count, isAllOrNone, previous = unpack(ARGV)
count = tonumber(count)

-- @include common/clock.lua: fencingTokenAt, serverTime
local now = serverTime()

if previous and redis.pcall('GET', previous) ~= content then
  return {0, 0, tonumber(now), 0}
end

local queues = {}
for i = 1, count do
  queues[i] = keys[i] .. ':queue'
end

-- Usually two commands show that all locks are free. A lock that has this content already counts as free, also if it
-- has waiters: the reply to an earlier request was lost.
local free, isOwn, retained = count, {}, 0
local hasWaiters = call('EXISTS', unpack(queues)) > 0
if hasWaiters or call('EXISTS', unpack(keys, 1, count)) > 0 then
  for i = 1, count do
    local holder = redis.pcall('GET', keys[i])
    isOwn[i] = holder == content
    if not isOwn[i] and (holder or hasWaiters and call('EXISTS', queues[i]) == 1) then
      -- @include common/mutex.lua: isRetained
      free, retained = i - 1, isRetained(holder) and 1 or 0
      break
    end
  end
end
if free == 0 or free < count and isAllOrNone == '1' and retained == 0 then
  return {free, 0, tonumber(now), retained}
end

-- The first write, so that a server that refuses writes leaves no lock. Tokens are compared only within one lock, so
-- all locks get the same one.
local token = fencingTokenAt(counter, now)
for i = 1, free do
  if isOwn[i] then
    -- @include common/request.lua: longerOf
    call('PEXPIRE', keys[i], longerOf(lease, call('PTTL', keys[i])))
  else
    call('SET', keys[i], content, 'PX', lease)
  end
end
return {free, tonumber(token), tonumber(now), retained}
