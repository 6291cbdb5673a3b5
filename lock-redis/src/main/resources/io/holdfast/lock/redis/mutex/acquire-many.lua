-- Takes mutexes in their order, and stops at the first one that is busy: held, retained, or with waiters. Queues
-- nothing. The client requests a busy mutex with acquire.lua, which knows all other cases.
--
-- KEYS  the locks; if the server requires that, followed by all other keys that the script uses
-- ARGV
--   content, lease, counter  see acquire.lua
--   count                    the number of locks
--   isAllOrNone              1 to take no lock if one is busy, else 0
--   previous                 absent, or the last lock of the script that was sent before. This script takes nothing
--                            unless that one has taken all its locks
-- Returns {the number of locks before the first busy one, their fencing token or 0 if none was taken, now}

local keys, call = KEYS, redis.call
local content, lease, counter, count, isAllOrNone, previous = unpack(ARGV)
count = tonumber(count)

-- @include common/clock.lua: fencingTokenAt, serverTime
local now = serverTime()

if previous and redis.pcall('GET', previous) ~= content then
  return {0, 0, tonumber(now)}
end

local queues = {}
for i = 1, count do
  queues[i] = keys[i] .. ':queue'
end

-- Usually two commands show that all locks are free. A lock that has this content already counts as free, also if it
-- has waiters: the reply to an earlier request was lost.
local free, isOwn = count, {}
local hasWaiters = call('EXISTS', unpack(queues)) > 0
if hasWaiters or call('EXISTS', unpack(keys, 1, count)) > 0 then
  for i = 1, count do
    local holder = redis.pcall('GET', keys[i])
    isOwn[i] = holder == content
    if not isOwn[i] and (holder or hasWaiters and call('EXISTS', queues[i]) == 1) then
      free = i - 1
      break
    end
  end
end
if free == 0 or free < count and isAllOrNone == '1' then
  return {free, 0, tonumber(now)}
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
return {free, tonumber(token), tonumber(now)}
