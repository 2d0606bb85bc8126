-- Runs one SCAN step, and reads the TTL, type and content of each lock key that it finds.
--
-- ARGV[1] cursor: the SCAN cursor from the previous step, or 0 to start
-- ARGV[2] pattern: the pattern for SCAN MATCH
-- ARGV[3] count: SCAN COUNT, integer, 1 to 1000000
-- ARGV[4] without: groups of commands to skip, separated by spaces: contents, sizes, field_ttls
-- ARGV[5] maxValueBytes: longest value to read in bytes, integer, 0 to 1048576
-- REPLY stepped <cursor> <serverUs> <refused> <keys> <readings>: an array; keys and readings are JSON lists
-- REPLY bad_argument <name>: the named argument is out of range
-- WRITES no
--
-- Any further arguments are Lua patterns, and a key must then also match one of them. They let one scan look for several
-- kinds of lock, although SCAN takes only one pattern.
--
-- serverUs is Redis's time in microseconds. `refused` lists the groups of commands that Redis refused, in the format of
-- `without`. readings.lua is prepended to this file, and describes `readings`.

local cursor, pattern, count, without, max_value_bytes = ARGV[1], ARGV[2], ARGV[3], ARGV[4], ARGV[5]

if not find(cursor, '^%d+$') then return 'bad_argument cursor' end
if not in_range(count, 1, 1000000) then return 'bad_argument count' end
if not skip(without) then return 'bad_argument without' end
if not in_range(max_value_bytes, 0, 1048576) then return 'bad_argument maxValueBytes' end

local function is_lock(key)
  for i = 6, #ARGV do
    if find(key, ARGV[i]) then return true end
  end
  return false
end

local server_us = now_us()
local step = call('SCAN', cursor, 'MATCH', pattern, 'COUNT', count)
local keys = step[2]
if #ARGV > 5 then
  -- Drop the keys that are not locks before reading any, because the ACL user may have no permission for them.
  local found = keys
  keys = {}
  for i = 1, #found do
    if is_lock(found[i]) then keys[#keys + 1] = found[i] end
  end
end

local readings, refusal = read_keys(keys, max_value_bytes)
if not readings then return refusal end
return { 'stepped', step[1], server_us, table.concat(refused, ' '), cjson.encode(keys), cjson.encode(readings) }
