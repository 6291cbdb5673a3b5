-- The holders of a read-write lock, semaphore or election.
--
-- The lock's key is a sorted set. Member: "<permits> <value>". Score: when the grant ends, by the server's clock in
-- microseconds. Two more members store numbers in their scores, so that no script has to compute them: "#" the number
-- of permits that are held, and "!" the last fencing token, negated. The key is deleted with its last holder.

-- The lower bound of a range of scores that contains all holders, but neither "#" nor "!".
local MIN_TIME = '(1000000000000'

-- In Lua 5.4, a score can be a float, which math.floor converts to the integer that a reply needs.
local function heldPermits(key)
  return math.floor(redis.call('ZSCORE', key, '#') or 0)
end

local function lastToken(key)
  return -math.floor(redis.call('ZSCORE', key, '!'))
end

-- Returns the capacity: the number in the request, unless the capacity of the semaphore was changed for all clients.
local function capacityOf(key, requested)
  local isSemaphore = string.sub(key, -9) == '}:permits'
  return tonumber(isSemaphore and redis.call('GET', key .. ':capacity') or requested)
end

local function isElection(key)
  return string.sub(key, -8) == '}:leader'
end

-- Clients can observe elections, but no other locks.
local function onHoldersChanged(key)
  if isElection(key) then
    -- @include common/watchers.lua: notifyWatchers
    notifyWatchers(key .. ':watchers')
  end
end

-- Adds a holder to a lock of which others hold 'held' permits.
local function addHolder(key, held, holder, lease, now, token)
  local permits = string.match(holder, '^%d+')
  local total = held == 0 and permits or string.format('%d', held + permits)
  local endsLast = held == 0 or redis.call('PTTL', key) < tonumber(lease)
  redis.call('ZADD', key, string.format('%.0f', now + lease * 1000), holder, total, '#', '-' .. token, '!')
  if endsLast then
    redis.call('PEXPIRE', key, lease)
  end
  onHoldersChanged(key)
end

-- Removes a holder, and returns whether it existed.
local function removeHolder(key, holder)
  if redis.call('ZREM', key, holder) == 0 then
    return false
  end
  local hasOtherHolders = redis.call('ZCARD', key) > 2 -- Besides "#" and "!".
  if hasOtherHolders then
    redis.call('ZINCRBY', key, '-' .. string.match(holder, '^%d+'), '#')
  else
    redis.call('DEL', key)
  end
  onHoldersChanged(key)
  return true
end

-- Removes the holders whose lease has expired, and returns whether there were any. Runs before any decision.
local function removeExpired(key, now)
  local expired = redis.call('ZRANGEBYSCORE', key, MIN_TIME, now)
  for i = 1, #expired do
    removeHolder(key, expired[i])
  end
  return #expired > 0
end
