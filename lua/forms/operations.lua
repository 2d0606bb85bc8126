-- Operations on a reentrant, fair, read/write or Redlock lock. They share one script, because otherwise a call that is
-- retried after NOSCRIPT could be overtaken by a later call whose script Redis already knows.
--
-- ARGV[1] operation: acquire, renew, release, check, or confirm (stores the fencing token that a majority of masters agreed on)
-- ARGV[7] fence: the fencing token that confirm stores
-- ARGV[9] joinedToken: for a nested acquire, the token of the outer hold. The acquire is refused if that hold has ended (optional)
-- ARGV[10] 'pass': this nested read passes the queue, because a writer in it waits for the outer read anyway (optional)
-- The replies are those of acquire.lua, own.lua, renew.lua, release.lua and check.lua. `granted` and `own` end with the number
-- of holders. This script can also reply:
-- REPLY queued <serverUs> <leftMs|-> <position|-> <ticket|-> <firstTicket|->: not the caller's turn; the last three are -
-- when the queue is full

local operation = ARGV[1]

local function reply(word, ...)
  local fields = { word, digits(now_us) }
  for at = 1, select('#', ...) do fields[at + 2] = digits((select(at, ...))) end
  return table.concat(fields, ' ')
end

local function holders() return SHARED[form] and call('ZCARD', lock) or 1 end

-- Builds the reply to a retried acquire whose first attempt was granted, although the client never got that reply.
local function granted_before()
  if form == 'redlock' then return reply('granted', grant_fence(), 1) end
  -- Derive the grant time of a shared holder from its own lease, because the fence key has only the first holder's.
  local grant_us = own_end_ms and math.max((own_end_ms - lease_ms) * 1000, latest_grant_us or 0) or latest_grant_us
  return reply('own', latest_fence, grant_us, left_ms(), holders())
end

local function acquire()
  if is_own then return granted_before() end
  if fence_type ~= 'none' and fence_type ~= 'string' then return 'wrong_type fence' end
  if ARGV[9] and not (lock_type == 'zset' and call('ZSCORE', lock, ARGV[9])) then return reply('held', left_ms()) end
  if is_queued then remove_dead_waiters() end
  local is_open = not holder or (lock_type == 'zset' and suffix_of(holder) == suffix_of(token))
  if not is_open or (is_queued and ARGV[10] ~= 'pass' and not is_next()) then
    if waiter_timeout_ms == 0 then return reply('held', left_ms()) end
    return reply('queued', left_ms(), wait_in_queue())
  end
  local life = read_fence_life()
  local fence = grant_fence()
  set_lease()
  if life then hold_fence(life, life.unreleased + 1) else keep_shared_fence() end
  if is_queued then leave_queue(token) end
  return reply('granted', fence, holders())
end

local function renew()
  local life = read_fence_life()
  set_lease()
  if not life then
    keep_shared_fence()
  elseif fence_life == 'last' then
    release_fence(life)
  else
    hold_fence(life, math.max(1, life.unreleased))
  end
  return reply('renewed')
end

local function release()
  local life = read_fence_life()
  if own_end_ms then
    call('ZREM', lock, token)
    expire_with_last_holder()
  else
    call('DEL', lock)
  end
  if life then release_fence(life) end
  return reply('released')
end

if operation == 'acquire' then return acquire() end
if not is_own then
  -- A caller who gives up waiting sends a release.
  if operation == 'release' and is_queued then leave_queue(token) end
  local is_stolen = holder and not (SHARED[form] and suffix_of(holder) == suffix_of(token))
  return reply(is_stolen and 'stolen' or 'expired', latest_fence, latest_grant_us)
end
if operation == 'release' then return release() end
if operation == 'renew' then return renew() end
if operation == 'confirm' then store_fence(tonumber(ARGV[7])) end
return reply('held', left_ms())
