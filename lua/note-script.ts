// A lock client records each lost lock as an entry, called a note, in a capped Redis stream that the exporter reads.

import { MAX_NOTES, NOTE_FIELD, NOTES_KEY, NOTES_TTL_MS } from '../contract/loss-notes.js';
import { FENCE_MARKER } from './fence-key.js';

/**
 * The budget of a resource, which keeps its storm from evicting the notes of the others. All clients together may note
 * this many of its losses at once, and then one every `REFILL_MS`. With their ends and answers, that fills 60 % of the
 * stream in the 15 minutes in which a loss can page.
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

/**
 * Adds entries to the stream KEYS[1]. ARGV has three values for each: its budget's key or '' for none, its cost in
 * milliseconds, and its text. An entry that costs 0 still needs a budget that is not used up. Returns a list with 1 for
 * each entry that is now in the stream, and 0 for each that its budget refused.
 *
 * - The caller may leave the budgets' keys out of KEYS. A budget that Redis refuses to read or write limits nothing.
 * - A time to live beyond the whole budget is ignored, because only a step of the clock can cause it.
 * - A text among the latest entries is not added again, because an exiting process repeats its notes.
 * - A call that adds nothing leaves the stream's expiry alone, because exporters would read the whole stream again.
 */
export const NOTE_SCRIPT = `local known, used, spent, taken, added = {}, {}, {}, {}, false
for _, entry in ipairs(redis.pcall('XREVRANGE', KEYS[1], '+', '-', 'COUNT', #ARGV / 3 * 2 + 10)) do
  known[entry[2][2]] = true
end
for at = 1, #ARGV, 3 do
  local budget, cost_ms, note = ARGV[at], tonumber(ARGV[at + 1]), ARGV[at + 2]
  if not used[budget] then
    local left_ms = budget ~= '' and tonumber(redis.pcall('PTTL', budget)) or 0
    used[budget] = left_ms > 0 and left_ms <= ${BUDGET_MS} and left_ms or 0
  end
  if not known[note] and used[budget] <= ${BUDGET_MS - REFILL_MS} then
    redis.call('XADD', KEYS[1], 'MAXLEN', ${MAX_NOTES}, '*', '${NOTE_FIELD}', note)
    known[note], added, used[budget] = true, true, used[budget] + cost_ms
    if cost_ms > 0 then spent[budget] = used[budget] end
  end
  taken[#taken + 1] = known[note] and 1 or 0
end
if added then redis.call('PEXPIRE', KEYS[1], ${NOTES_TTL_MS}) end
for budget, used_ms in pairs(spent) do redis.pcall('SET', budget, '', 'PX', used_ms) end
return taken
`;
