-- Reads mutexes for the owner of reservations. Changes nothing. Most locks of a large request are not the owner's, so
-- the script does little for those, and the client compares their ids.
--
-- KEYS  the locks
-- ARGV
--   value        see reserve.lua
--   singleId...  see reserve.lua. Without these, the script finds only the reservations that have the owner's tag
-- Returns for each lock one of
--   FREE
--   the last six bytes of its value as one number, if it is not the owner's
--   OWNED, the ms left, the length of its value, and each byte of that value
--   OWNED_ALIKE and the ms left, if it has the same value as the owner's previous lock

local value, singleIds = ARGV[1], {unpack(ARGV, 2)}
local FREE, OWNED, OWNED_ALIKE = -1, -2, -3

-- @include common/reservation.lua: isOwned, reservationOf, tagOf

-- Returns the value of each lock. Returns nothing if the user has no permission for MGET, or if a key has another type.
local function readTogether()
  local holders, missing = redis.pcall('MGET', unpack(KEYS)), {}
  if not holders.err then
    for i = 1, #KEYS do
      if not holders[i] then
        missing[#missing + 1] = KEYS[i]
      end
    end
    return (#missing == 0 or redis.call('EXISTS', unpack(missing)) == 0) and holders
  end
end

-- A key of another type blocks the lock, like a value of another program.
local function readOneByOne()
  local holders = {}
  for i, key in ipairs(KEYS) do
    local holder = redis.pcall('GET', key)
    if type(holder) == 'table' then
      holder = string.find(holder.err, 'WRONGTYPE', 1, true) and '' or redis.call('GET', key)
    end
    holders[i] = holder
  end
  return holders
end

local holders = #KEYS > 1 and readTogether() or readOneByOne()
local ownToken, id = reservationOf(value)
local tag, hasIds, find, byte = tagOf(ownToken), #singleIds > 0, string.find, string.byte
local reply, size, previous, lastOther, lastEnd = {}, 0, nil, nil, nil
for i = 1, #KEYS do
  local holder = holders[i]
  if not holder then
    reply[size + 1], size = FREE, size + 1
  elseif holder == previous then
    reply[size + 1], reply[size + 2], size = OWNED_ALIKE, redis.call('PTTL', KEYS[i]), size + 2
  elseif holder == lastOther and not hasIds then
    reply[size + 1], size = lastEnd, size + 1
  elseif (hasIds or find(holder, tag, 1, true)) and isOwned(holder, tag, id, singleIds[i]) then
    for _, number in ipairs({OWNED, redis.call('PTTL', KEYS[i]), #holder, string.byte(holder, 1, -1)}) do
      reply[size + 1], size = number, size + 1
    end
    previous = holder
  else
    local a, b, c, d, e, f = byte(holder, -6, -1) -- A substring would cost an allocation.
    lastOther, lastEnd = holder, f and ((((a * 256 + b) * 256 + c) * 256 + d) * 256 + e) * 256 + f or 0
    reply[size + 1], size = lastEnd, size + 1
  end
end
return reply
