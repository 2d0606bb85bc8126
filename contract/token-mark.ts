/**
 * Prefix of the owner token of every lock whose client reports events. It lets any exporter, even one that the client does
 * not post to, distinguish these locks from those of other libraries.
 */
export const REPORTING_MARK = 'rle~';

/** Tokens of client versions without the mark, whether they report events or not. */
const UNMARKED = /^[A-Za-z0-9_-]{24}$/;

/** Whether events are reported about a lock with this value: `unknown` where an older client may have written it. */
export function reportsEvents(value: string): 'yes' | 'no' | 'unknown' {
  if (value.startsWith(REPORTING_MARK)) return 'yes';
  return UNMARKED.test(value) ? 'unknown' : 'no';
}

/**
 * First characters of the 24 in the token of a lock with `holdAtLeastMs`. They replace random ones, because older
 * exporters recognise a token by its length.
 */
export const MINIMUM_HOLD_MARK = 'min-';

const WITH_MINIMUM_HOLD = new RegExp(`^(?:${REPORTING_MARK})?${MINIMUM_HOLD_MARK}[\\w-]{20}(?:$|\\.)`);

/** Whether the holder of this token may release its lock by setting an expiry. */
export function hasMinimumHold(token: string): boolean {
  return WITH_MINIMUM_HOLD.test(token);
}
