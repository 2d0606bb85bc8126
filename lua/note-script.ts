// A lock client records each lost lock as an entry, called a note, in a capped Redis stream that the exporter reads.

import { END_DELAY_MS, MAX_NOTES, NOTE_FIELD, NOTES_KEY, NOTES_TTL_MS } from '../contract/loss-notes.js';
import { FENCE_MARKER } from './fence-key.js';

/**
 * The budget of a resource, which keeps its storm from evicting the notes of the others. All clients together may note
 * this many of its losses at once, and then one every `REFILL_MS`. With their ends and answers, that fills 60 % of the
 * stream in 15 minutes.
 */
export const LOSSES_AT_ONCE = 500;
export const REFILL_MS = 3000;
export const BUDGET_MS = LOSSES_AT_ONCE * REFILL_MS;

/**
 * Names the empty key whose time to live is the used part of a budget. It is in the stream's Cluster slot, and begins
 * like a fence key, so the client's ACL covers it and no exporter takes it for a lock.
 * @param group a digest that identifies the resource
 */
export function budgetKey(group: string): string {
  return `${FENCE_MARKER}budget:{${NOTES_KEY}}:${group}`;
}

/** Share of `maxmemory` that the streams of all databases may take together. */
export const MEMORY_SHARE = 0.02;
/** Size limit of the stream if the script cannot read INFO. It fits 500 notes with usual names. */
export const FALLBACK_BYTES = 768 * 1024;
/** Memory that the stream may take in a nearly full Redis, so that a loss still pages. */
const MIN_BYTES = 32 * 1024;
/** Part of its memory at which the stream is crowded. The rest is reserved for resources without a recent note. */
const CROWDED = 0.8;
/** Part of the stream's memory in which ends and answers are always accepted. */
const ENDS_PART = 0.2;
/** A crowded stream takes one note of each resource in this time, as far as its last `RECENT_ENTRIES` show. */
const CROWDED_PAUSE_MS = 60_000;
const RECENT_ENTRIES = 100;
/**
 * Age at which a crowded stream removes a note. A running exporter has long read it. One that is down would still page
 * for it when it is back, but a new loss must not be refused for that.
 */
const KEEP_MS = 900_000;
/** MAXLEN removes entries that the tally still includes. The stream is counted again after this many. */
const MAX_TALLY_DRIFT = 200;
/** Identifies an end or an answer, because the client writes `delayMs` last. */
const END_SUFFIX = `:${END_DELAY_MS}}`;

/**
 * Sets `share`, the most bytes that this database's stream may take, and `free`, the bytes that Redis can spare. `share`
 * is nil without `maxmemory`. A cache that evicts its oldest data is always full, so its free memory does not count.
 * The permission is checked first where Redis can do that, because a refused command adds to ACL LOG.
 */
const READ_MEMORY = `local share, free = ${FALLBACK_BYTES}, math.huge
local is_checked, is_allowed = pcall(function() return redis.acl_check_cmd('INFO', 'memory') end)
local info = (is_allowed or not is_checked) and redis.pcall('INFO', 'memory')
local function info_number(name) return tonumber(string.match(info, '%c' .. name .. ':(%d+)')) end
local max = type(info) == 'string' and info_number('maxmemory')
if max == 0 then
  share = nil
elseif max then
  local _, databases = string.gsub(tostring(redis.pcall('INFO', 'keyspace')), '%cdb%d+:', '')
  share = max * ${MEMORY_SHARE} / math.max(1, databases)
  if not string.find(info, 'maxmemory_policy:allkeys-lr', 1, true) then
    free = max - (info_number('used_memory') or 0) + (info_number('mem_not_counted_for_evict') or 0)
  end
end`;

/**
 * Defines `add_within_share`, which adds an entry if the stream's memory allows it, and returns whether it did and
 * whether the stream is crowded.
 *
 * The client's ACL has no command that measures a stream, and reading the whole stream at each call would be slow. So
 * each entry gets a field `tally`, with the stream's length and size so far, and the entry's resource. The stream is
 * read only if no recent entry has a tally, or to trim it. The tally is stored with an entry, so the entry that caused
 * such a read is always added. `size_of` includes the rounding of Redis's allocator.
 *
 * `room` is a quarter of the free memory, or the share if that is less. A storm is refused before it fills the room,
 * so that it evicts no note younger than `KEEP_MS`. Ends and answers are refused first, to leave room for a budget of
 * notes. Only the first notes of very many resources reach `limit`, and then evict the oldest entries.
 */
const ADD_WITHIN_SHARE = `local count, bytes, room, limit, now_ms, has_old, noted
local function size_of(note) return math.ceil(#(note or '') * 1.25) + 100 end
local function age_of(entry) return now_ms - tonumber(string.match(entry[1], '%d+')) end
local function tally_of(entry) return string.match(entry[2][4] or '', '^(%d+) (%d+) (.*)') end
local function recount(max_bytes, max_age_ms)
  count, bytes = 0, 0
  for _, entry in ipairs(redis.call('XREVRANGE', KEYS[1], '+', '-', 'COUNT', ${MAX_NOTES})) do
    local size = size_of(entry[2][2])
    if bytes + size > max_bytes or age_of(entry) > max_age_ms then break end
    count, bytes = count + 1, bytes + size
  end
end
local function measure()
  now_ms, count, bytes = time[1] * 1000 + math.floor(time[2] / 1000), 0, 0
  local has_tally = #latest == 0
  for _, entry in ipairs(latest) do
    local earlier_count, earlier_bytes = tally_of(entry)
    count, bytes = count + (earlier_count or 1), bytes + (earlier_bytes or size_of(entry[2][2]))
    if earlier_count then has_tally = true break end
  end
  local is_recounted = not has_tally or count > ${MAX_NOTES + MAX_TALLY_DRIFT}
  if is_recounted then recount(math.huge, math.huge) end
  room = math.min(share, math.max(${MIN_BYTES}, (free + bytes) / 4))
  limit = math.min(share, 2 * room)
  local old_id = string.format('%.0f', now_ms - ${KEEP_MS + CROWDED_PAUSE_MS})
  has_old = #latest > 0 and #redis.call('XREVRANGE', KEYS[1], old_id, '-', 'COUNT', 1) > 0
  return is_recounted
end
local function has_recent_note(group)
  if not noted then
    noted = {}
    for _, entry in ipairs(redis.call('XREVRANGE', KEYS[1], '+', '-', 'COUNT', ${RECENT_ENTRIES})) do
      local _, _, its_group = tally_of(entry)
      if its_group and math.abs(age_of(entry)) < ${CROWDED_PAUSE_MS} then noted[its_group] = true end
    end
  end
  return noted[group]
end
local function add_within_share(note, budget)
  local is_recounted = not count and measure()
  local size, is_end = size_of(note), string.sub(note, -${END_SUFFIX.length}) == '${END_SUFFIX}'
  local group, crowded_at = is_end and '' or string.sub(budget, -8), room * ${CROWDED}
  if is_end then crowded_at = math.max(room * ${ENDS_PART}, crowded_at - ${LOSSES_AT_ONCE} * size) end
  if has_old and bytes + size > crowded_at then
    recount(math.huge, ${KEEP_MS})
    has_old, is_recounted = false, true
  end
  local is_crowded = bytes + size > crowded_at
  if is_crowded and not is_recounted and (is_end or has_recent_note(group)) then return false end
  if bytes + size > limit then recount(limit * ${CROWDED} - size, math.huge) end
  count, bytes = count + 1, bytes + size
  local tally = count .. ' ' .. bytes .. ' ' .. group
  redis.call('XADD', KEYS[1], 'MAXLEN', math.min(count, ${MAX_NOTES}), '*', '${NOTE_FIELD}', note, 'tally', tally)
  if noted then noted[group] = true end
  return true, is_crowded
end`;

/**
 * Adds entries to the stream KEYS[1]. ARGV has three values for each: its budget's key or '' for none, its cost in
 * milliseconds, and its text. An entry that costs 0 still needs a budget that is not used up. Returns a list with 1 for
 * each entry that is now in the stream, and 0 for each that its budget or the stream's memory limit refused.
 *
 * - The caller may leave the budgets' keys out of KEYS. A budget that Redis refuses to read or write limits nothing.
 * - A time to live beyond the whole budget is ignored, because only a step of the clock can cause it.
 * - A crowded stream charges no budget, because the keys of many budgets would take memory too.
 * - If the stream or the time cannot be read, the length is limited as if all entries were as large as the new one.
 * - A text among the latest entries is not added again, because an exiting process repeats its notes.
 * - A call that adds nothing leaves the stream's expiry alone, because exporters would read the whole stream again.
 */
export const NOTE_SCRIPT = `local known, used, spent, taken, added = {}, {}, {}, {}, false
local latest = redis.pcall('XREVRANGE', KEYS[1], '+', '-', 'COUNT', #ARGV / 3 * 2 + 10)
for _, entry in ipairs(latest) do known[entry[2][2]] = true end
${READ_MEMORY}
local time = share and redis.pcall('TIME')
${ADD_WITHIN_SHARE}
local function add(note, budget)
  if not share then return redis.call('XADD', KEYS[1], 'MAXLEN', ${MAX_NOTES}, '*', '${NOTE_FIELD}', note) end
  if not (latest.err or time.err) then return add_within_share(note, budget) end
  local most = math.min(${MAX_NOTES}, math.ceil(share / size_of(note) * ${CROWDED}))
  return redis.call('XADD', KEYS[1], 'MAXLEN', most, '*', '${NOTE_FIELD}', note)
end
for at = 1, #ARGV, 3 do
  local budget, cost_ms, note = ARGV[at], tonumber(ARGV[at + 1]), ARGV[at + 2]
  if not used[budget] then
    local left_ms = budget ~= '' and tonumber(redis.pcall('PTTL', budget)) or 0
    used[budget] = left_ms > 0 and left_ms <= ${BUDGET_MS} and left_ms or 0
  end
  if not known[note] and used[budget] <= ${BUDGET_MS - REFILL_MS} then
    local is_added, is_crowded = add(note, budget)
    if is_added then known[note], added = true, true end
    if is_added and not is_crowded and cost_ms > 0 then
      used[budget] = used[budget] + cost_ms
      spent[budget] = used[budget]
    end
  end
  taken[#taken + 1] = known[note] and 1 or 0
end
if added then redis.call('PEXPIRE', KEYS[1], ${NOTES_TTL_MS}) end
for budget, used_ms in pairs(spent) do redis.pcall('SET', budget, '', 'PX', used_ms) end
return taken
`;
