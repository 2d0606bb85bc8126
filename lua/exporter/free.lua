-- Frees a lock for an operator who runs the `release` command. It is a compare-and-set: the script repeats the reads
-- that identified the holder, and runs the writes of the library's unlock only if all replies are still the same.
--
-- ARGV[1] reads: JSON list of { command, reply }, where reply is the expected reply as a list of strings. A TTL is given
--   as the Unix time of the expiry in ms, because that does not change while the TTL runs down
-- ARGV[2] writes: JSON list of { command, isOptional }. If Redis refuses an optional write, the script continues
-- REPLY read <reply>: one of the reads returned <reply>, but something else or nothing was expected; nothing was written
-- REPLY refused <index>: the ACL user may not run this write, counted from 0; nothing was written
-- REPLY done: all writes have run
-- REPLY bad_argument <name>: the list of reads is empty, so the writes would free the lock whoever holds it
-- WRITES yes
--
-- KEYS lists every key of these commands, so that Redis checks Cluster slots and ACL permissions before the script starts.

local reads, writes = cjson.decode(ARGV[1]), cjson.decode(ARGV[2])
if #reads == 0 then return 'bad_argument reads' end

local TIME_LEFT = { PTTL = true, HPTTL = true }
-- Two expiry times count as equal within this tolerance. Each is computed as TIME + PTTL, and the delay between those
-- two calls varies.
local TOLERANCE_MS = 20

local time = redis.call('TIME')
local now_ms = time[1] * 1000 + math.floor(time[2] / 1000)

local function read(command)
  local reply = redis.call(unpack(command))
  if type(reply) ~= 'table' then reply = { reply or nil } elseif reply.ok then reply = { reply.ok } end
  for at, item in ipairs(reply) do
    if TIME_LEFT[command[1]] and item >= 0 then item = now_ms + item end
    reply[at] = type(item) == 'number' and string.format('%.0f', item) or item
  end
  return reply
end

local function is_same(name, before, now)
  if not before or #before ~= #now then return false end
  for at, item in ipairs(now) do
    local is_near = TIME_LEFT[name] and tonumber(item) > 0 and math.abs(item - before[at]) <= TOLERANCE_MS
    if item ~= before[at] and not is_near then return false end
  end
  return true
end

for _, one in ipairs(reads) do
  local now = read(one.command)
  if not is_same(one.command[1], one.reply, now) then return 'read ' .. (#now > 0 and cjson.encode(now) or '[]') end
end

-- Check the ACL permissions of all writes first, because Redis does not roll back a script that fails halfway. Redis 6
-- has no acl_check_cmd, so the check is skipped there.
for at, one in ipairs(writes) do
  if redis.acl_check_cmd and not one.isOptional and not redis.acl_check_cmd(unpack(one.command)) then
    return 'refused ' .. (at - 1)
  end
end

for _, one in ipairs(writes) do
  if one.isOptional then redis.pcall(unpack(one.command)) else redis.call(unpack(one.command)) end
end
return 'done'
