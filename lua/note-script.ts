import { MAX_NOTES, NOTE_FIELD, NOTES_TTL_MS } from '../contract/loss-notes.js';

/** A resource with this many of the latest `RECENT_NOTES` adds only one note in `CROWDED_PAUSE_MS`, over all clients. */
export const MAX_RECENT_OF_RESOURCE = 50;
const RECENT_NOTES = 100;
const CROWDED_PAUSE_MS = 10_000;

/**
 * Adds the note ARGV[2] of the resource ARGV[1] to the stream KEYS[1]. Answers 1, or 0 if that resource has too many.
 * Without the right to read the stream, only each client's own limit applies.
 */
export const NOTE_SCRIPT = `local own, latest_id = 0, nil
for _, entry in ipairs(redis.pcall('XREVRANGE', KEYS[1], '+', '-', 'COUNT', ${RECENT_NOTES})) do
  if entry[2][4] == ARGV[1] then own, latest_id = own + 1, latest_id or entry[1] end
end
if own >= ${MAX_RECENT_OF_RESOURCE} then
  local age_ms = redis.call('TIME')[1] * 1000 - string.match(latest_id, '%d+')
  if math.abs(age_ms) < ${CROWDED_PAUSE_MS} then return 0 end
end
redis.call('XADD', KEYS[1], 'MAXLEN', ${MAX_NOTES}, '*', '${NOTE_FIELD}', ARGV[2], 'group', ARGV[1])
redis.call('PEXPIRE', KEYS[1], ${NOTES_TTL_MS})
return 1
`;
