-- Returns three digits that depend on who holds a lock of any type, to tell apart the locks of the same name in
-- several databases, which share their channels. Loaded after check-number.lua and score.lua.
local function stateNumber(lock)
  local holder = redis.pcall('GET', lock)
  if type(holder) == 'table' then
    holder = scoreAsText(redis.call('ZSCORE', lock, '!')) -- The last fencing token: see shared.lua.
  end
  return checkNumber(holder or '')
end

