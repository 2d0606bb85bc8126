-- Functions that read the TTL, type and content of keys. This file is prepended to step.lua and query.lua.
--
-- The result, called `readings`, is a flat list with three values for each key:
--
--   left     The TTL in milliseconds, or a code: -1 no expiry, -2 no such key, -3 the key's slot is on another node,
--            -4 the ACL user may not read the key.
--   type     true for a string, which most locks are. Otherwise Redis's name of the type, or false if the key is missing
--            or unreadable.
--   content  For a string, its value. For a collection, a flat list: the fields and values of a hash, the members of a
--            set, or the members and scores of a sorted set. It is { part = list } if there may be more items.
--            Otherwise a code: false not read, -1 too large, -2 deferred because this run has used up its byte budget.
--
-- For example, [4200, true, "abc", -2, false, false] is a lock with the value abc and 4.2 s left, and a missing key.
--
-- The list is sent as one JSON string, because an array reply with three elements for each key makes a scan too slow.
-- The scripts declare no KEYS, because Redis Cluster would then demand that all keys are in the same slot.

local call, try, find, type = redis.call, redis.pcall, string.find, type
local MOVED, UNREADABLE = -3, -4
local TOO_LARGE, DEFERRED = -1, -2
local STRING = 'string'

-- Fail if another script has lowered the number precision of cjson, a setting that all scripts on a server share. TTLs
-- would then be rounded. After this error, the exporter reads keys with plain commands instead of scripts.
if cjson.encode(12345678901234) ~= '12345678901234' then
  return redis.error_reply('ERR another script has lowered the number precision of cjson')
end

local function in_range(text, smallest, largest)
  return find(text, '^%d+$') and tonumber(text) >= smallest and tonumber(text) <= largest
end

local function now_us()
  local time = call('TIME')
  return tonumber(time[1]) * 1000000 + tonumber(time[2])
end

-- Converts Redis's error for one key into the code MOVED or UNREADABLE. Returns nil if the error would affect every key:
-- the command is forbidden or unknown, the whole cluster is down, or a script may use only declared keys, as on Dragonfly.
local function left_of_refusal(refusal)
  local function says(text) return find(refusal.err, text, 1, true) end
  -- While a Cluster slot migrates, SCAN can return keys that this node refuses to read.
  if says('non local key') then return MOVED end
  if says('run th') or says('nknown') or says('not allowed') or says('cluster is down') then return nil end
  if says('undeclared key') then return nil end
  return UNREADABLE
end

-- Limits on how much of a hash, set or sorted set is read. collection-limits.ts has the same values, and explains them.
local PART_ITEMS, SMALL_BYTES, MAX_ITEMS, MAX_BYTES, ITEM_BYTES = '64', 512, 1024, 131072, 128
local FIELD_LOCK_KEY, FIELD_LOCK_MARK = '^huey%.results%.', '.lock.'
local COUNTS = { hash = 'HLEN', set = 'SCARD', zset = 'ZCARD' }

-- `skipped` is the set of command groups that this run does not send. If Redis refuses a command, its group is added
-- to `skipped`, and to the list `refused` for the reply.
local skipped, refused = {}, {}
local budget_bytes = MAX_BYTES

-- Marks the space-separated command groups as skipped. Returns false if one of them is unknown.
local function skip(groups)
  for group in string.gmatch(groups, '%S+') do
    if group ~= 'contents' and group ~= 'sizes' and group ~= 'field_ttls' then return false end
    skipped[group] = true
  end
  return true
end

-- Runs a command that the scan can do without. Returns nil if its group is skipped or Redis refuses it.
local function optional(group, ...)
  if skipped[group] then return nil end
  local reply = try(...)
  if type(reply) ~= 'table' or not reply.err then return reply end
  skipped[group], refused[#refused + 1] = true, group
  return nil
end

-- Checks whether a collection can be read without blocking Redis. Returns nil if so, or if its size is unknown, and
-- otherwise TOO_LARGE or DEFERRED.
local function check_size(name, key)
  local bytes = optional('sizes', 'MEMORY', 'USAGE', key, 'SAMPLES', PART_ITEMS)
  if not bytes or bytes <= SMALL_BYTES then return nil end
  local items = optional('sizes', COUNTS[name], key)
  if not items then return nil end
  local is_exact = items <= tonumber(PART_ITEMS)
  if items > MAX_ITEMS or (is_exact and bytes > MAX_BYTES) then return TOO_LARGE end
  if budget_bytes <= 0 then return DEFERRED end
  budget_bytes = budget_bytes - items * ITEM_BYTES
  -- Measure all items (SAMPLES 0), because the first estimate sampled only some, and may have missed a huge one.
  if not is_exact then bytes = optional('sizes', 'MEMORY', 'USAGE', key, 'SAMPLES', '0') or bytes end
  if bytes > MAX_BYTES then return TOO_LARGE end
  budget_bytes = budget_bytes - bytes
  return nil
end

-- Reads about PART_ITEMS items of a collection, enough for the holders of a usual lock. Also returns whether there may
-- be more. In a hash of the task queue huey, which mixes locks with results, it scans all fields for the locks.
local function read_items(name, key)
  if name == 'zset' then
    local items = optional('contents', 'ZRANGE', key, '0', PART_ITEMS - 1, 'WITHSCORES')
    return items, items and #items == 2 * PART_ITEMS
  end
  local scan
  if name == 'hash' and not skipped.sizes and find(key, FIELD_LOCK_KEY) then
    scan = optional('contents', 'HSCAN', key, '0', 'MATCH', '*' .. FIELD_LOCK_MARK .. '*', 'COUNT', 4 * MAX_ITEMS)
  else
    scan = optional('contents', name == 'hash' and 'HSCAN' or 'SSCAN', key, '0', 'COUNT', PART_ITEMS)
  end
  return scan and scan[2], scan and scan[1] ~= '0'
end

-- Computes the TTL of a hash whose fields are locks with their own TTLs, as in the task queue huey. Returns the longest
-- TTL of those fields, or the key's own TTL (`left`) if that is shorter.
local function left_of_fields(key, items, left)
  local fields = {}
  for i = 1, #items, 2 do
    if find(items[i], FIELD_LOCK_MARK, 1, true) then fields[#fields + 1] = items[i] end
  end
  if #fields == 0 or #fields > MAX_ITEMS then return left end
  local ttls = optional('field_ttls', 'HPTTL', key, 'FIELDS', #fields, unpack(fields))
  if not ttls then return left end
  local last = 0
  for i = 1, #ttls do
    if ttls[i] == -1 then return left end
    last = math.max(last, ttls[i])
  end
  return left == -1 and last or math.min(left, last)
end

-- Returns the content of a key that is not a string, and its time left.
local function read_collection(name, key, left, longest)
  if skipped.contents or not COUNTS[name] then return false, left end
  local unread = check_size(name, key)
  if unread then return unread, left end
  local items, has_more = read_items(name, key)
  if not items then return false, left end
  -- Replace long items by empty strings. They are payloads, such as the jobs of a queue, and not a holder's token.
  for i = 1, #items do
    if #items[i] > longest then items[i] = '' end
  end
  if name == 'hash' and find(key, FIELD_LOCK_KEY) then left = left_of_fields(key, items, left) end
  return has_more and { part = items } or items, left
end

-- Returns the readings of all keys in one list, or nil and the refusal that ended the script.
local function read_keys(keys, max_value_bytes)
  local longest = tonumber(max_value_bytes)

  -- Returns type, content, time left and a refusal, if any.
  local function read_by_type(key, left)
    local name = try('TYPE', key)
    if name.err then return false, false, left, name end
    if name.ok ~= STRING then return name.ok, read_collection(name.ok, key, left, longest) end
    local value = try('GETRANGE', key, '0', max_value_bytes)
    return true, type(value) == STRING and (#value <= longest and value or TOO_LARGE), left
  end

  -- If the first key is a string, as most locks are, skip TYPE for the following keys until a GETRANGE fails. That saves
  -- one command for each key, and adds at most one WRONGTYPE error per run to Redis's statistics.
  local is_first, asks_type = true, true
  local readings, count = {}, 0
  for i = 1, #keys do
    local key = keys[i]
    local left, name, content, refusal = try('PTTL', key), false, false, nil
    if type(left) == 'table' then
      refusal = left
    elseif left >= -1 then
      local value = not asks_type and try('GETRANGE', key, '0', max_value_bytes)
      if type(value) == STRING then
        name, content = true, #value <= longest and value or TOO_LARGE
      else
        name, content, left, refusal = read_by_type(key, left)
        is_first, asks_type = false, not is_first or name ~= true
      end
    end
    if refusal then left = left_of_refusal(refusal) end
    if not left then return nil, refusal end
    readings[count + 1], readings[count + 2], readings[count + 3] = left, name, content
    count = count + 3
  end
  return readings
end
