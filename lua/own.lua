-- Checks that the caller still holds the lock, and ends the script with a reply if it does not. This file is prepended
-- to check.lua, renew.lua and release.lua, so their code runs only for the lock's holder.
--
-- KEYS[1] lock: the lock key
-- KEYS[2] fence: the fence key, in the same Cluster slot (optional)
-- ARGV[1] token: the caller's owner token, secret, not empty
-- REPLY expired <serverUs> <latestFence|-> <latestGrantUs|->: the lock key no longer exists
-- REPLY stolen <serverUs> <latestFence|-> <latestGrantUs|->: the lock key holds somebody else's token
-- REPLY wrong_type <lock>: the lock key is neither a string nor a read or reentrant lock
-- REPLY bad_argument <name>: the named argument is out of range
--
-- serverUs is Redis's time in microseconds. latestFence and latestGrantUs are the fencing token and the time of the
-- lock's latest grant, whoever got it. They show the caller whether somebody else took the lock after it. Both are - if
-- the fence key is missing or unreadable. All three have 16 digits with leading zeros, so they compare as strings.

local lock, fence = KEYS[1], KEYS[2]
local token = ARGV[1]

local SMALLEST_FENCE = '0000000000000001'
local LARGEST_INTEGER = '9007199254740991'

if token == '' then return 'bad_argument token' end

local time = redis.pcall('TIME')
if time.err then return { err = time.err .. ' (TIME in a script)' } end
-- Convert the microseconds to a string, because Dragonfly's TIME returns integers where Redis returns strings.
local micros = time[2] .. ''
local server_us = time[1] .. string.sub('000000', #micros + 1) .. micros
-- Pad the seconds too if they have fewer than ten digits, which happens if the clock is set to before 2001.
if #server_us ~= 16 then server_us = string.format('%010d%06d', time[1], time[2]) end

local holder = redis.pcall('GET', lock)
if holder ~= token then
  if type(holder) == 'table' then
    if not string.find(holder.err, 'WRONGTYPE', 1, true) then return holder end
    -- A read lock or a reentrant lock is stored as a sorted set. Report such a key as stolen, not as the wrong type.
    local form = string.match(redis.pcall('ZRANGE', lock, 0, 0)[1] or '', '^[%w_~-]+%.(%l+)')
    if form ~= 'read' and form ~= 'reentrant' then return 'wrong_type lock' end
  end
  -- Read the latest grant, and check that it has the format "<fence> <grantUs>" that acquire.lua writes.
  local latest = fence and redis.pcall('GET', fence)
  local readable = type(latest) == 'string' and #latest == 33 and string.find(latest, '^%d+ %d+$')
  readable = readable and string.sub(latest, 17, 17) == ' ' and latest >= SMALLEST_FENCE
  readable = readable and string.sub(latest, 1, 16) <= LARGEST_INTEGER and string.sub(latest, 18) <= LARGEST_INTEGER
  if not readable then latest = '- -' end
  if holder then return 'stolen ' .. server_us .. ' ' .. latest end
  return 'expired ' .. server_us .. ' ' .. latest
end

