-- Computes the time to live (TTL) of a lock's fence key. This file is prepended to renew.lua, release.lua and
-- forms/fence-life.lua. acquire.lua follows the same rule, with its own copy of the two constants.
--
-- The fence key stores the fencing token and the time of a lock's latest grant. A holder whose lease has expired may
-- still be working, and its late release reads this key to find out whether somebody else got the lock meanwhile. So
-- the key stays for at least an hour (LONG_MS) after a lease expires, even if later holders release normally. If every
-- holder has released, it stays for only 20 s (SHORT_MS), to save memory. A client that sets `fenceTtlMs` gets that
-- fixed TTL instead.
--
-- A new holder may get the lock during that hour. The rest of the hour is then its inherited time, which its release
-- must preserve. That time cannot be stored in the key's value, whose format clients of all versions parse. It is
-- encoded in the difference between the TTLs of the fence key and the lock key, which stays constant while both run down:
--
--   acquire:  inherited = fence TTL before the grant, at most 1 h, and 0 if it is 20 s or less
--             fence TTL = lease + 1 h + inherited
--   renew:    inherited = fence TTL - 1 h - lock TTL
--             fence TTL = new lease + 1 h + inherited
--   release:  inherited = fence TTL - 1 h - lock TTL
--             fence TTL = inherited - time since the grant, at least 20 s
--
-- Example with a lease of 5 s. All numbers are seconds, and the TTLs are those after the step:
--
--   time  step               lock TTL  fence TTL
--      0  A acquires                5       3605  5 + 3600 + 0
--      1  A releases                -         20  nothing was inherited
--      2  B acquires                5       3605  the 19 that were left count as 0
--      5  B renews                  5       3605
--     10  B's lease expires         -       3600  no script runs; the key must stay until time 3610
--     14  C acquires                5       7201  5 + 3600 + 3596 inherited
--     16  C is still working        3       7199  7199 - 3600 - 3 gives the 3596 back
--     16  C releases                -       3594  3596 - 2 held, so the key still expires at time 3610
--
-- A script that changes the lock's TTL must read both TTLs first and then set both, or the inherited time is wrong.
--
-- Fencing tokens are Redis's clock in µs, or the previous token + 1 if that is higher. If a token is ahead of the
-- clock, the key also stays until the clock has caught up, because without the key the next token would be lower.

local LONG_MS, SHORT_MS = 3600000, 20000

-- Returns the TTL in ms that the fence key gets when its lock is released.
local function life_after_release(key, inherited_ms, now_us)
  local stored = redis.pcall('GET', key)
  local number, grant_us = string.match(type(stored) == 'string' and stored or '', '^(%d+) (%d+)$')
  if not number or #stored ~= 33 then return SHORT_MS end
  local held_ms = math.max(0, now_us - grant_us) / 1000
  -- If the fencing token is ahead of Redis's clock, keep the key until the clock has caught up.
  local ahead_ms = math.max(0, number - now_us) / 1000
  return math.max(math.min(inherited_ms - held_ms, LONG_MS), SHORT_MS + ahead_ms)
end

