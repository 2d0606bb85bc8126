-- Life of a fence key whose client has no fenceTtlMs. Stands before renew.lua, release.lua and forms/fence-life.lua.
--
-- A late holder needs the key to prove its overlap, so the key stays for LONG_MS after a lease that was not released.
-- Otherwise it stays for SHORT_MS. Clients of all versions read its value, so the state is in its time to live:
--   while the lock is held:  rest of the lease + LONG_MS + inherited life
--   after the release:       inherited life less the time of the hold, and at least SHORT_MS
-- The inherited life is the key's time to live just before the grant: at most LONG_MS, and 0 if it was short.

local LONG_MS, SHORT_MS = 3600000, 20000

local function life_after_release(key, inherited_ms, now_us)
  local stored = redis.pcall('GET', key)
  local number, grant_us = string.match(type(stored) == 'string' and stored or '', '^(%d+) (%d+)$')
  if not number or #stored ~= 33 then return SHORT_MS end
  local held_ms = math.max(0, now_us - grant_us) / 1000
  -- A fence ahead of the clock must outlive the time in which the clock could grant a lower one.
  local ahead_ms = math.max(0, number - now_us) / 1000
  return math.max(math.min(inherited_ms - held_ms, LONG_MS), SHORT_MS + ahead_ms)
end

