-- Sends the answer to a request of ask-clients.lua.
--
-- KEYS  1 the marker of the request
-- ARGV  1 the inbox of the client that asked, 2 the answer, 3 the answer if it uses another database
-- Returns {number of receivers}

return {redis.call('PUBLISH', ARGV[1], redis.call('EXISTS', KEYS[1]) == 1 and ARGV[2] or ARGV[3])}
