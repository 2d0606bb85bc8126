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
