-- Sends a request for their locks to all clients.
--
-- KEYS  1 a marker for the time of the request: clients of other databases share the channel, and do not find it
-- ARGV  1 the channel of all clients, 2 the request, 3 how long to wait for answers in ms
-- Returns {number of receivers}, in a cluster only those of this node

redis.call('DEL', KEYS[1]) -- After a write, Redis permits all commands although its memory is full.
redis.call('SET', KEYS[1], '', 'PX', ARGV[3])
return {redis.call('PUBLISH', ARGV[1], ARGV[2])}
