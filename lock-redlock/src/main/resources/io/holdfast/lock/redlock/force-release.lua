-- Force-releases a lock on one node for an operator: notifies all clients, uses up a fencing token, and notifies the
-- first waiter that it can retry.
--
-- KEYS  1 the lock, 2 its waiters, 3 the fencing counter
-- ARGV  1 the channel of all clients, 2 the lock's name, 3 releases it only if its value has this digest,
--       4 the fencing token
-- Returns {RELEASED, 1 if there was a waiter, else 0}, or {UNCHANGED}

local key, waiters, counter = unpack(KEYS)
local channel, name, digest, fencingToken = unpack(ARGV)
local UNCHANGED, RELEASED = 0, 1

-- @include common/fencing.lua: nextFencingToken
-- @include holder.lua: digestOf
local holder = redis.call('GET', key)
if not holder or digestOf(holder) ~= tonumber(digest) then
  -- The next holder may need no vote of a node that had the lock. A node with full memory refuses this.
  pcall(nextFencingToken, counter, tonumber(fencingToken))
  return {UNCHANGED}
end
redis.call('DEL', key) -- After a write, Redis permits all commands although its memory is full.
nextFencingToken(counter, tonumber(fencingToken))
local token = string.match(holder, '^([%w_-]+)%.%d+@')
if token then -- Other programs may store anything.
  redis.call('PUBLISH', channel, 'taken away ' .. token .. ' ' .. name)
end
local first = redis.call('ZRANGE', waiters, 0, 0)[1]
if first then
  local inbox, waiter = string.match(first, '^(%S+) %d+ (.+)$')
  redis.call('PUBLISH', inbox, waiter)
end
return {RELEASED, first and 1 or 0}
