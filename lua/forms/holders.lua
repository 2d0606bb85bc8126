-- Reads and writes the holders and the fencing token of a reentrant, fair, read/write or Redlock lock. The code calls
-- these lock types forms. This file is the first part of one script, which ends with operations.lua.
--
-- A lock with one holder is a string, as a plain lock is. A read or reentrant lock is a sorted set with one token for
-- each acquire, scored by the end of its lease. Unlike a counter, a set stays right when a command arrives twice or a
-- holder dies.
--
-- KEYS[1] lock
-- KEYS[2] fence: "<fence> <grantUs>", as acquire.lua writes it
-- KEYS[3] sharers: says who may share the latest fencing token of a read or reentrant lock: "<fence>.<form>[.<owner>]"
-- ARGV[2] token: "<random>.<form>[.<owner>]"
-- ARGV[3] leaseMs
-- ARGV[4] fenceTtlMs: 0 for a lock without fencing tokens

local call = redis.call
local lock, fence_key, sharers_key = KEYS[1], KEYS[2], KEYS[3]
local token, lease_ms, fence_ttl_ms = ARGV[2], tonumber(ARGV[3]), tonumber(ARGV[4])

local LARGEST_INTEGER = 9007199254740991
local SHARED = { read = true, reentrant = true }

local time = redis.pcall('TIME')
if time.err then return { err = time.err .. ' (TIME in a script)' } end
local now_us = time[1] * 1000000 + time[2]
local now_ms = math.floor(now_us / 1000)

local function form_of(a_token) return string.match(a_token, '^[%w_~-]+%.(%l+)') end
local function suffix_of(a_token) return string.match(a_token, '%..*') end
local form = form_of(token)

-- Formats an integer in full, or as '-' if it is nil. tostring() would round a number with 16 digits.
local function digits(number) return number and string.format('%.0f', number) or '-' end

local function member_at(key, rank)
  local found = call('ZRANGE', key, rank, rank, 'WITHSCORES')
  return found[1], tonumber(found[2])
end

-- Lets a key live for at least this time.
local function keep(key, ms)
  if call('PTTL', key) < ms then call('PEXPIRE', key, digits(ms)) end
end

-- `holder` is the token of one of the holders, nil when the lock is free.
local lock_type, holder = call('TYPE', lock).ok, nil
if lock_type == 'string' then
  holder = call('GET', lock)
elseif lock_type == 'zset' and SHARED[form_of(member_at(lock, 0)) or ''] then
  call('ZREMRANGEBYSCORE', lock, '-inf', '(' .. digits(now_ms))
  holder = member_at(lock, 0)
elseif lock_type ~= 'none' then
  return 'wrong_type lock'
end
local own_end_ms = lock_type == 'zset' and tonumber(call('ZSCORE', lock, token))
local is_own = holder == token or own_end_ms

-- Returns the ms left of the caller's lease, or of the lock key if the caller does not hold it. Nil without an expiry.
local function left_ms()
  if own_end_ms then return own_end_ms - now_ms end
  local left = call('PTTL', lock)
  return left ~= -1 and math.max(left, 0) or nil
end

local function expire_with_last_holder()
  local _, end_ms = member_at(lock, -1)
  if end_ms then call('PEXPIREAT', lock, digits(end_ms + 1)) end
end

local function set_lease()
  if SHARED[form] then
    call('ZADD', lock, digits(now_ms + lease_ms), token)
    expire_with_last_holder()
  elseif is_own then
    call('PEXPIRE', lock, digits(lease_ms))
  else
    call('SET', lock, token, 'PX', digits(lease_ms))
  end
end

-- Extends the TTLs of a shared lock's fence and sharers keys, because holders who join later get the same fencing
-- token.
local function keep_shared_fence()
  if not SHARED[form] then return end
  keep(fence_key, lease_ms + fence_ttl_ms)
  keep(sharers_key, lease_ms + fence_ttl_ms)
end

-- Reads the lock's latest grant. A value that no grant can have written counts as absent.
local latest_fence, latest_grant_us
local fence_type = fence_ttl_ms > 0 and call('TYPE', fence_key).ok or 'none'
if fence_type == 'string' then
  local fence, grant_us = string.match(call('GET', fence_key), '^(%d+) (%d+)$')
  fence, grant_us = tonumber(fence), tonumber(grant_us)
  if fence and fence > 0 and math.max(fence, grant_us) < LARGEST_INTEGER then
    latest_fence, latest_grant_us = fence, grant_us
  end
end

local function next_fence() return math.max(now_us, (latest_fence or 0) + 1) end

local function store_fence(fence)
  -- If the fencing token is ahead of Redis's clock, keep its key until the clock has caught up. Without the key, the
  -- next token would come from the clock, and be lower.
  local life_ms = digits(fence_ttl_ms + math.max(0, math.ceil((fence - now_us) / 1000)))
  call('SET', fence_key, string.format('%016.0f %016.0f', fence, now_us), 'PX', life_ms)
  if SHARED[form] then call('SET', sharers_key, digits(fence) .. suffix_of(token), 'PX', life_ms) end
end

-- Returns the fencing token for a new grant. Holders that may work together share one: all readers between two writers,
-- or the nested entries of one owner. So a holder that joins others does not make their token outdated.
local function grant_fence()
  if fence_ttl_ms == 0 then return nil end
  -- A Redlock master only proposes a token. The client stores it with `confirm` once a majority has granted the lock.
  if form == 'redlock' then return next_fence() end
  local may_join = holder or form == 'read'
  if may_join and call('GET', sharers_key) == digits(latest_fence) .. suffix_of(token) then return latest_fence end
  store_fence(next_fence())
  return next_fence()
end

