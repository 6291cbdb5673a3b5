-- Lists the channels with which clients announce their quorum.
--
-- ARGV  1 the prefix of their names
-- Returns the bytes of each name after the prefix, followed by a space; none if the server refuses PUBSUB.
--         Any program can subscribe, so number and length have limits

local prefix = ARGV[1]
local MAX_CHANNELS, MAX_LENGTH = 32, 4096

local bytes = {}
local channels = redis.pcall('PUBSUB', 'CHANNELS', prefix .. '*')
for i = 1, math.min(#channels, MAX_CHANNELS) do
  for at = #prefix + 1, math.min(#channels[i], MAX_LENGTH) do
    bytes[#bytes + 1] = string.byte(channels[i], at)
  end
  bytes[#bytes + 1] = string.byte(' ')
end
return bytes
