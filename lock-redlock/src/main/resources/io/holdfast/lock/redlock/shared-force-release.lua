-- Force-releases holders of a read-write lock or semaphore on one node, as force-release.lua does for a mutex.
--
-- KEYS  as for force-release.lua
-- ARGV
--   channel, name, fencingToken  see force-release.lua
--   digests                      a list of the digests of the holders to release
-- Returns {RELEASED, 1 if there was a waiter, else 0, the bytes of a holder's name}, or {UNCHANGED}

local key, waiters, counter = unpack(KEYS)
local channel, name, digests, fencingToken = unpack(ARGV)
local UNCHANGED, RELEASED = 0, 1
local MAX_NAME_BYTES = 128

-- @include common/clock.lua: serverTime
-- @include common/fencing.lua: nextFencingToken
-- @include holder.lua: digestOf
-- @include shared-holders.lua: expireVotes, findVote, removeVote, tokenOf
-- @include shared-waiters.lua: serve
redis.call('ZREM', waiters, '') -- After a write, Redis permits all commands although its memory is full.
nextFencingToken(counter, tonumber(fencingToken))

local isChosen = {}
for digest in string.gmatch(digests, '%d+') do
  isChosen[tonumber(digest)] = true
end
local now = serverTime()
local held, owner = expireVotes(key, now), nil
for _, holder in ipairs(redis.call('ZRANGEBYSCORE', key, '(' .. now, '+inf')) do
  if isChosen[digestOf(holder)] then
    held, owner = removeVote(key, held, findVote(key, tokenOf(holder))), owner or string.match(holder, '@(.*)')
    redis.call('PUBLISH', channel, 'taken away ' .. tokenOf(holder) .. ' ' .. name)
  end
end
serve(waiters, held, now)
if not owner then
  return {UNCHANGED}
end
local hasWaiters = redis.call('EXISTS', waiters)
return {RELEASED, hasWaiters, string.byte(owner, 1, MAX_NAME_BYTES)}
