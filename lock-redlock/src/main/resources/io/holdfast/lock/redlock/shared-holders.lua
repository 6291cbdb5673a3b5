-- What a node of a quorum stores for the holders of a read-write lock or semaphore.
--
-- The key is the sorted set of common/shared.lua, with the values of holder.lua. It has two more kinds of members, so
-- that no request has to read all holders. Being in the same key, they can only be lost together with the holders.
--
--   member                   score
--   "[<slot>,...] <holder>"  2^32 plus 28 bits of the digest of the holder's token. This entry is found by its token
--   "<n>"                    a bit for each of the slots 32n to 32n + 31 that is held, negated
--
-- Only a semaphore has slots: see Slots.java.

-- @include common/shared.lua: MIN_TIME, heldPermits
-- @include holder.lua: attemptOf
-- @include shared-grant.lua: bitOf, entryScore, markSlots

local function tokenOf(holder)
  return string.match(holder, '^%d+ ([^.]*)')
end

-- Returns the vote for an acquisition, or nil.
local function findVote(key, token)
  local score = entryScore(token)
  for _, entry in ipairs(redis.call('ZRANGEBYSCORE', key, score, score)) do
    local slots, holder, permits, value = string.match(entry, '^(%S+) ((%d+) (.*))$')
    local attempt = attemptOf(value, token)
    if attempt then
      return {entry = entry, slots = slots, holder = holder, permits = permits, attempt = attempt}
    end
  end
end

local function isAnySlotHeld(key, slots)
  local words = {}
  for slot in string.gmatch(slots, '%d+') do
    local word, bit = bitOf(slot)
    words[word] = words[word] or -(redis.call('ZSCORE', key, string.format('%d', word)) or 0)
    if math.floor(words[word] / bit) % 2 == 1 then
      return true
    end
  end
end

-- Removes a vote from a lock of which 'held' permits are held. Returns how many remain.
local function removeVote(key, held, vote)
  if held == tonumber(vote.permits) then
    redis.call('DEL', key)
  else
    redis.call('ZREM', key, vote.holder, vote.entry)
    redis.call('ZINCRBY', key, '-' .. vote.permits, '#')
    markSlots(key, vote.slots, false)
  end
  return held - tonumber(vote.permits)
end

-- Removes the expired votes, and returns the number of permits that are still held. Runs before any decision.
local function expireVotes(key, now)
  local held = heldPermits(key)
  for _, holder in ipairs(held > 0 and redis.call('ZRANGEBYSCORE', key, MIN_TIME, now) or {}) do
    held = removeVote(key, held, assert(findVote(key, tokenOf(holder)), 'a client of a single Redis uses this lock'))
  end
  return held
end
