-- Returns three digits that depend on the value of a lock, to tell apart the locks of the same name in several
-- databases, which share their channels. They do not change when the lock is no longer retained.
local function checkNumber(value)
  local digest = redis.sha1hex(string.match(value, '^~?(.*)$'))
  return string.format('%03d', tonumber(string.sub(digest, 1, 8), 16) % 1000)
end

