-- Undoes resume.lua for each mutex that this token holds. Reserves the mutex for the rest of the original time, or
-- releases it if that time has passed.
--
-- KEYS  as for reserve.lua
-- ARGV
--   counter, seesSubscribers  see acquire.lua
--   count, token, value       those of resume.lua
-- Returns {the number of locks that the token held}

local counter, seesSubscribers, count, token, value = unpack(ARGV)

-- @include common/clock.lua: serverTime
-- @include common/mutex-release.lua: allowWrites, handOverOrFree, isUnreadable
-- @include common/queue.lua: lockAt
-- @include common/reservation.lua: resumedExpiry
local now = serverTime()

local undone = 0
for i = 1, tonumber(count) do
  local holder = redis.pcall('GET', KEYS[i])
  if isUnreadable(holder) then
    return holder
  end
  local expiry = resumedExpiry(holder, token)
  if expiry then
    local lock, left = lockAt(KEYS[i], counter, seesSubscribers), expiry - math.floor(now / 1000)
    allowWrites(lock)
    if left > 0 then
      redis.call('SET', lock.key, value, 'PX', string.format('%.0f', left))
    else
      handOverOrFree(lock, now, holder)
    end
    undone = undone + 1
  end
end
return {undone}
