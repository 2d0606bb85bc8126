/**
 * Libraries that by default renew near the end of the lease. The value is the share of a lease that may pass before a
 * renewal counts as late. redis-semaphore renews at 80 %, and redlock half a second before the end.
 */
export const PUNCTUAL_USE: ReadonlyMap<string | undefined, number> = new Map([
  ['redlock', 1],
  ['redis-semaphore', 0.9],
]);

/** A regular expression for PromQL that matches the libraries in {@link PUNCTUAL_USE}. */
export const RENEW_LATE = [...PUNCTUAL_USE.keys()].join('|');
