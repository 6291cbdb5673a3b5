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

