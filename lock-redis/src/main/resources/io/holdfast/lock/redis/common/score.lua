-- Returns a score as text, and any other reply unchanged. Redis gives scripts a score as text, and Dragonfly as a number.
local function scoreAsText(reply)
  return type(reply) == 'number' and string.format('%.0f', reply) or reply
end

