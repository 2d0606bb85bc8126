-- Reads the TTL, type and content of the given keys atomically. The keys are the arguments after the first two.
--
-- ARGV[1] without: groups of commands to skip, separated by spaces: contents, sizes, field_ttls
-- ARGV[2] maxValueBytes: longest value to read in bytes, integer, 0 to 1048576
-- REPLY queried <serverUs> <refused> <readings>: an array; readings is a JSON list, in the order of the keys
-- REPLY bad_argument <name>: the named argument is out of range
-- WRITES no
--
-- serverUs is Redis's time in microseconds. `refused` lists the groups of commands that Redis refused, in the format of
-- `without`. readings.lua is prepended to this file, and describes `readings`.

local without, max_value_bytes = ARGV[1], ARGV[2]
if not skip(without) then return 'bad_argument without' end
if not in_range(max_value_bytes, 0, 1048576) then return 'bad_argument maxValueBytes' end

local server_us = now_us()
local keys = {}
for i = 3, #ARGV do keys[i - 2] = ARGV[i] end

local readings, refusal = read_keys(keys, max_value_bytes)
if not readings then return refusal end
return { 'queried', server_us, table.concat(refused, ' '), cjson.encode(readings) }
