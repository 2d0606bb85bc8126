-- Sets the TTL of the fence key of a fair or reentrant lock. That key stores the lock's latest fencing token. As
-- ../fence-life.lua explains, it stays for an hour after a lease expires, but only 20 s if every holder has released.
--
-- A reentrant lock is a sorted set with one entry for each acquire. Any caller removes expired entries, so an empty set
-- does not prove that all were released. The script therefore counts the unreleased entries. It encodes the count in
-- the TTL of the sharers key (whose value says who shares the fencing token), as 1 s (ENTRY_MS) for each entry:
--
--   unreleased entries = (sharers TTL - fence TTL) / 1 s, rounded
--
-- In this example, A and B are two nested acquires by one owner, each with a lease of 5 s. Times are seconds, and the
-- TTLs are those after the step:
--
--   time  step               lock TTL  fence TTL  sharers TTL  unreleased
--      0  A acquires                5       3605         3606           1
--      2  B acquires                5       3605         3607           2
--   If both release:
--      4  A releases                3       3603         3604           1
--      6  B releases                -         20           20           0
--   If A hangs instead:
--      5  A's lease expires         2       3602         3604           2
--      6  B releases                -       3600         3601           1
--
-- In both cases B removes the last entry of the set. Only the count shows that A may still be working and need the key.
-- Always set both TTLs together, as `expire_fence` does, because changing one alone changes the count.
--
-- ARGV[8] fenceLife: as for renew.lua

local fence_life = ARGV[8]
local ENTRY_MS = 1000

local function lock_left_ms() return math.max(0, call('PTTL', lock)) end

-- Decodes the number of unreleased entries and the inherited time from the TTLs, so call it before the lease changes.
-- Returns nil if this client uses a fixed TTL for the fence key, or another holder has set one with over an hour left.
local function read_fence_life()
  if fence_life ~= 'auto' and fence_life ~= 'last' then return nil end
  local left = call('PTTL', fence_key)
  if holder and left > LONG_MS then
    local unreleased = SHARED[form] and math.floor((call('PTTL', sharers_key) - left) / ENTRY_MS + 0.5) or 1
    if unreleased < 1 then return nil end
    return { unreleased = unreleased, inherited_ms = math.max(0, left - LONG_MS - lock_left_ms()) }
  end
  -- The release subtracts the time since the first holder's grant from inherited_ms. A caller that joins later therefore
  -- adds the time that has already passed.
  local held_ms = holder and math.max(0, now_us - (latest_grant_us or now_us)) / 1000 or 0
  return { unreleased = 0, inherited_ms = left > SHORT_MS and math.min(left, LONG_MS) + held_ms or 0 }
end

local function expire_fence(life_ms, unreleased)
  call('PEXPIRE', fence_key, digits(life_ms))
  if SHARED[form] then call('PEXPIRE', sharers_key, digits(life_ms + unreleased * ENTRY_MS)) end
end

local function hold_fence(life, unreleased)
  local ahead_ms = (next_fence() - now_us) / 1000
  expire_fence(lock_left_ms() + LONG_MS + math.max(life.inherited_ms, ahead_ms), unreleased)
end

local function release_fence(life)
  -- Do nothing if all entries are released already. With holdAtLeastMs the lock key outlives its release, so a repeated
  -- release can get here.
  if life.unreleased == 0 then return end
  if life.unreleased > 1 then return hold_fence(life, life.unreleased - 1) end
  local life_ms = life_after_release(fence_key, life.inherited_ms, now_us)
  -- If the set still has entries that the count does not include, keep the fence key until after their leases end.
  local has_others = SHARED[form] and call('ZCARD', lock) > (fence_life == 'last' and 1 or 0)
  expire_fence(has_others and math.max(life_ms, lock_left_ms() + SHORT_MS) or life_ms, 0)
end

