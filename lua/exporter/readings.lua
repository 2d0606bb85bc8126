-- Reads how long keys still live, and whose they are. Stands before step.lua and query.lua in one script.
--
-- A key has three readings in the reply:
--   left: PTTL in milliseconds; -1 no expiry; -2 no such key; -3 another node has its slot; -4 the user may not read it
--   type: true for a string, which most locks are; else Redis's name of the type; false without a life left
--   content: the value of a string; fields and values, members, or members and scores of a hash, set or sorted set, as one list;
--   false when it is too long, or may not be read. Of large ones it has a part.
--
-- The readings are sent as JSON, because an array reply with several elements for each key makes a sweep miss its bar.
-- KEYS stays empty, so that a script runs on any node of a cluster, for keys of many slots.

local call, try, find, type = redis.call, redis.pcall, string.find, type
local MOVED, UNREADABLE = -3, -4
local STRING = 'string'

-- All scripts of a server share the settings of cjson. With fewer digits, expiries would be rounded; the error makes the
-- exporter use plain commands.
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

-- Turns the refusal of a command into a value of `left`; nil when it does not concern the key: the command is not allowed
-- or unknown, or the whole cluster is down.
local function left_of_refusal(refusal)
  local function says(text) return find(refusal.err, text, 1, true) end
  -- A node lists the keys of a slot that moves, but may not answer for them.
  if says('non local key') then return MOVED end
  if says('run th') or says('nknown') or says('not allowed') or says('cluster is down') then return nil end
  return UNREADABLE
end

-- Commands that read a part of each type: enough for every holder of a lock.
local MOST_ITEMS = '64'
local PARTS = {
  hash = { 'HSCAN', '0', 'COUNT', MOST_ITEMS },
  set = { 'SSCAN', '0', 'COUNT', MOST_ITEMS },
  zset = { 'ZRANGE', '0', MOST_ITEMS - 1, 'WITHSCORES' },
}

-- Returns the readings of all keys in one list, or nil and the refusal that ended the script; then how many contents other
-- than strings were refused.
local function read_keys(keys, contents, max_value_bytes)
  local longest, refusals = tonumber(max_value_bytes), 0

  local function short(value)
    return type(value) == STRING and #value <= longest and value
  end

  -- A long value is left out, because it names no holder. Jobs of a queue have long values.
  local function part_of(name, key)
    local part = PARTS[name]
    if contents ~= 'all' or not part then return false end
    local items = try(part[1], key, part[2], part[3], part[4])
    if items.err then
      refusals = refusals + 1
      return false
    end
    if name ~= 'zset' then items = items[2] end
    for i = 1, #items do items[i] = short(items[i]) or '' end
    return items
  end

  -- Returns type, content and a refusal, if any.
  local function read_by_type(key)
    local name = try('TYPE', key)
    if name.err then return false, false, name end
    if name.ok ~= STRING then return name.ok, part_of(name.ok, key) end
    return true, short(try('GETRANGE', key, '0', max_value_bytes))
  end

  -- GETRANGE reads a string without a TYPE before it, but each miss counts as an error in the server's statistics.
  -- So TYPE is sent for the first key, and for every key after one that is no string: at most one such error in a script.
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
        name, content = true, #value <= longest and value
      else
        name, content, refusal = read_by_type(key)
        is_first, asks_type = false, not is_first or name ~= true
      end
    end
    if refusal then left = left_of_refusal(refusal) end
    if not left then return nil, refusal end
    readings[count + 1], readings[count + 2], readings[count + 3] = left, name, content
    count = count + 3
  end
  return readings, refusals
end
