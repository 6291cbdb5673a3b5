-- Stores a vote in the format of shared-holders.lua. A request for a free lock includes only this part, because
-- creating a function costs the server CPU in every request.

local function entryScore(token)
  return string.format('%.0f', 2 ^ 32 + tonumber(string.sub(redis.sha1hex(token), 1, 7), 16))
end

-- Returns the word that has the bit of a slot, and the value of that bit.
local function bitOf(slot)
  return math.floor(slot / 32), 2 ^ (slot % 32)
end

local function markSlots(key, slots, isHeld)
  local words = {}
  for slot in string.gmatch(slots, '%d+') do
    local word, bit = bitOf(slot)
    words[word] = (words[word] or 0) + bit
  end
  for word, bits in pairs(words) do
    redis.call('ZINCRBY', key, string.format('%.0f', isHeld and -bits or bits), string.format('%d', word))
  end
end

-- Adds a vote to a lock of which others hold 'held' permits.
local function addVote(key, held, vote, now, fencingToken)
  redis.call('ZADD', key, '-' .. fencingToken, '!',
      held == 0 and vote.permits or string.format('%.0f', held + vote.permits), '#',
      entryScore(vote.token), vote.slots .. ' ' .. vote.holder,
      string.format('%.0f', now + vote.lease * 1000), vote.holder)
  if held == 0 or redis.call('PTTL', key) < tonumber(vote.lease) then
    redis.call('PEXPIRE', key, vote.lease)
  end
  if vote.slots ~= '[]' then
    markSlots(key, vote.slots, true)
  end
end
