-- What a reserved mutex stores. The values have the form of mutex.lua, so all other scripts see an ordinary holder.
--
--   <token>@<id>               reserved. The token has 10 random characters of the call that has written the value, and
--                              the tag, which is a digest of the owner. The id is "reservation:" and a digest of the
--                              owner and of all names of that call. Commit 1bd4b96a1 writes no tag, and compares the id
--   <token>.1@<id>             extended. No earlier value and no undo of the extending call releases the mutex
--   <token>.<expiry>@<client>  resumed. The expiry is that of the reservation, in ms of the server's clock. It is
--                              stored for put-back.lua, because the client does not know it if the reply was lost
--   <token>.<mark>@<client>    acquired for a moment by a call that frees the mutex for an owner: see isMarked
--
-- A request that succeeds can also leave a receipt, which is the key "<first lock>:receipt:<token>" with the value 1.
-- The receipt shows that the request has run, although another call may have resumed and released the locks since.

-- The result of a request that has arrived after its deadline, and has changed nothing.
local TOO_LATE = 4

-- Returns the token and the id in the value of a reservation, or nil for any other reply to GET.
local function reservationOf(holder)
  return string.match(type(holder) == 'string' and holder or '', '^([^.@]+)%.?1?@(reservation:%x+)$')
end

-- Returns the tag in the token of a reservation.
local function tagOf(token)
  return string.sub(token, 11)
end

-- Returns whether a mutex is reserved for the owner of a call. 'tag' and 'id' are those of the call, and 'singleId' is
-- the id of a call for only this mutex. The ids find a reservation that has no tag.
local function isOwned(holder, tag, id, singleId)
  local token, stored = reservationOf(holder)
  return token and (tagOf(token) == tag or stored == id or stored == singleId)
end

-- Returns the expiry in the value of a mutex that was resumed with this token, or nil for any other reply to GET.
local function resumedExpiry(holder, token)
  local stored, expiry = string.match(type(holder) == 'string' and holder or '', '^([^.@]+)%.(%d+)@')
  return stored == token and not reservationOf(holder) and tonumber(expiry) or nil
end

-- Returns whether a call has acquired the mutex only to free it for an owner. See ReservationId.marked.
local function isMarked(holder, singleId)
  return holder and string.find(holder, string.format('.0%.0f@', tonumber(string.sub(singleId, -12), 16)), 1, true)
end

-- Returns whether a request with this token has succeeded. 'time' is that of its receipt in ms, or 0 if it leaves none.
local function hasReceipt(lock, token, time)
  return time ~= '0' and redis.call('EXISTS', lock .. ':receipt:' .. token) == 1
end

local function leaveReceipt(lock, token, time)
  if time ~= '0' then
    redis.call('SET', lock .. ':receipt:' .. token, '1', 'PX', time)
  end
end
