-- Loaded before a script that renews one lease. Refuses a request that arrives too late.
--
-- ARGV  after those of that script: the latest time at which it may run, in microseconds of the server's clock
-- Returns {4} after that time, as for a lock that could not be read

if microseconds() > tonumber(table.remove(ARGV)) then
  return {4}
end

