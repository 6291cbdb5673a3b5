-- Describes a lock and its holder to other clients, without revealing the holder's secret token.

-- Returns the name of the owner in the value of a lock, for operators. The text before the "@" is a secret. Other
-- programs may store anything, so the name is limited to what that of a Holdfast client can be.
local function ownerOf(value)
  local at = string.find(value, '@', 1, true)
  if not at or at == #value then
    return 'another kind of client'
  end
  return (string.gsub(string.sub(value, at + 1, at + 128), '[^ -~]', '?'))
end

-- Returns whether the value is not from a Holdfast client. That has a token of 22 characters, a "~" before it if the
-- lock may be retained, and on a quorum the number of the attempt after it.
local function isForeign(value)
  local token = #value < 200 and string.match(value, '^~?([%w_-]+)%.?%d*@[ -~]+$')
  return not token or #token ~= 22
end

-- Returns a score as text, and any other reply unchanged. Redis gives scripts a score as text, Dragonfly as a number.
local function scoreAsText(reply)
  return type(reply) == 'number' and string.format('%.0f', reply) or reply
end

-- Returns three digits that depend on the value of a lock, to tell apart the locks of the same name in several
-- databases, which share their channels. They do not change when the lock is no longer retained.
local function checkNumber(value)
  local digest = redis.sha1hex(string.match(value, '^~?(.*)$'))
  return string.format('%03d', tonumber(string.sub(digest, 1, 8), 16) % 1000)
end

-- Returns three digits that depend on who holds a lock of any type, to tell apart the locks of the same name in
-- several databases, which share their channels.
local function stateNumber(lock)
  local holder = redis.pcall('GET', lock)
  if type(holder) == 'table' then
    holder = scoreAsText(redis.call('ZSCORE', lock, '!')) -- The last fencing token: see shared.lua.
  end
  return checkNumber(holder or '')
end
