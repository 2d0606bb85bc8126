import type { Meaning, Steps } from './meaning.js';

/** An event that should not happen. Between 0 and 1, because increase() extrapolates and rarely gives whole numbers. */
export const ANY = (meaning: Meaning): Steps => [[0.5, meaning]];

/**
 * Hold time against the lease: a fifth of the lease is the margin for one pause or slow call. Not 1, which is where a
 * lock ends that expired: a quantile of those may come out slightly above.
 */
export const LEASE_USE: Steps = [
  [0.8, 'warn'],
  [1.001, 'bad'],
];

/** Share of acquires that fail. Alerts begin at 20 %, and page at 50 %. */
export const FAILURES: Steps = [
  [0.2, 'warn'],
  [0.5, 'bad'],
];

/** The busy share from which a key needs attention. */
export const NEARLY_FULL = 0.7;

/** Share of its time that a lock is held. Above 0.8 the wait is five times the hold and rises steeply. */
export const BUSY: Steps = [
  [NEARLY_FULL, 'warn'],
  [0.8, 'bad'],
];
