/**
 * The libraries whose default renewal comes near the end of the lease, each with the share of a lease up to which it is
 * punctual. redis-semaphore renews at 80 %, and redlock half a second before the end.
 */
export const PUNCTUAL_USE: ReadonlyMap<string | undefined, number> = new Map([
  ['redlock', 1],
  ['redis-semaphore', 0.9],
]);

/** Matches their ids in PromQL. */
export const RENEW_LATE = [...PUNCTUAL_USE.keys()].join('|');
