// A lock client records each lost lock as an entry, called a note, in a capped Redis stream that the exporter reads.

import { MAX_NOTES, NOTE_FIELD, NOTES_TTL_MS } from '../contract/loss-notes.js';

/**
 * Keeps one resource from filling the stream. Once this many of the latest `RECENT_NOTES` notes belong to a resource,
 * all clients together may add only one note for it every `CROWDED_PAUSE_MS`.
 */
export const MAX_RECENT_OF_RESOURCE = 50;
const RECENT_NOTES = 100;
const CROWDED_PAUSE_MS = 10_000;

/** Begins the group of an "end": an entry that only says how the work of a noted loss ended. */
export const END_PREFIX = 'end:';
/** Begins the group of an "answer": an end that adds what the reply to the release has shown. The owner's digest follows. */
export const ANSWER_PREFIX = { other: 'answer:other:', rest: 'answer:rest:' } as const;
/**
 * Keeps ends from evicting notes that can still page. Within `END_WINDOW_MS`, the stream takes this many ends, half as
 * many for one resource, and none after `RECENT_NOTES` notes and ends. It takes the answer of each of those ends.
 */
export const MAX_RECENT_ENDS = 40;
/** An answer that names a second holder needs no end, while fewer than this many are among the latest entries. */
export const MAX_RECENT_OTHERS = 10;
const RECENT_ENTRIES = RECENT_NOTES + MAX_RECENT_ENDS + MAX_RECENT_OTHERS;
const END_WINDOW_MS = 900_000;

/**
 * Adds notes to the stream KEYS[1]. ARGV is a list of pairs: resource, note. Returns how many of these notes are now in
 * the stream; the others were refused by the limit above. A note that is already there is not added twice, because an
 * exiting process resends its notes on another connection. Without the ACL permission to read the stream, every note is
 * added. Ends and answers must come last in ARGV, and are not included in the result.
 */
export const NOTE_SCRIPT = `local counts, latest_ids, known, taken = {}, {}, {}, 0
local function read(count) return redis.pcall('XREVRANGE', KEYS[1], '+', '-', 'COUNT', count) end
local function add(group, note)
  return redis.call('XADD', KEYS[1], 'MAXLEN', ${MAX_NOTES}, '*', '${NOTE_FIELD}', note, 'group', group)
end
local function begins(group, prefix) return string.find(group or '', '^' .. prefix) end
local function has_room(group)
  local entries, since_ms = read(${RECENT_ENTRIES}), redis.call('TIME')[1] * 1000 - ${END_WINDOW_MS}
  local owner, recent, answers, ends, own, others = string.match(group, '^answer:%a+:(.+)'), 0, 0, 0, 0, 0
  for at, entry in ipairs(entries) do
    if tonumber(string.match(entry[1], '%d+')) < since_ms then break end
    local of = entry[2][4]
    if begins(of, '${END_PREFIX}') then
      if owner and string.find(entry[2][2], owner, 1, true) then return true end
      ends = ends + 1
    end
    if begins(of, 'answer:') then answers = answers + 1 end
    if begins(of, '${ANSWER_PREFIX.other}') then others = others + 1 end
    if of == group then own = own + 1 end
    recent = at
  end
  if entries.err then return false end
  if owner then return begins(group, '${ANSWER_PREFIX.other}') and others < ${MAX_RECENT_OTHERS} end
  local is_calm = recent < ${RECENT_ENTRIES} and recent - answers < ${RECENT_NOTES}
  return is_calm and ends < ${MAX_RECENT_ENDS} and own < ${MAX_RECENT_ENDS / 2}
end
for at, entry in ipairs(read(#ARGV > 2 and ${MAX_NOTES} or ${RECENT_NOTES})) do
  local group = entry[2][4]
  known[entry[2][2]] = true
  if group and at <= ${RECENT_NOTES} then
    counts[group], latest_ids[group] = (counts[group] or 0) + 1, latest_ids[group] or entry[1]
  end
end
for at = 1, #ARGV, 2 do
  local group, note = ARGV[at], ARGV[at + 1]
  local is_crowded = (counts[group] or 0) >= ${MAX_RECENT_OF_RESOURCE}
    and math.abs(redis.call('TIME')[1] * 1000 - string.match(latest_ids[group], '%d+')) < ${CROWDED_PAUSE_MS}
  if begins(group, '${END_PREFIX}') or begins(group, 'answer:') then
    if not known[note] and has_room(group) then
      add(group, note)
      redis.call('PEXPIRE', KEYS[1], ${NOTES_TTL_MS})
    end
  elseif known[note] then
    taken = taken + 1
  elseif not is_crowded then
    latest_ids[group] = add(group, note)
    counts[group], taken = (counts[group] or 0) + 1, taken + 1
  end
end
if taken > 0 then redis.call('PEXPIRE', KEYS[1], ${NOTES_TTL_MS}) end
return taken
`;
