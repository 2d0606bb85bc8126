import { NEARLY_FULL } from '../../exporter/model/hot-advice.js';
import { TROUBLE_LIMITS } from '../../exporter/model/verdict.js';
import type { Meaning, Steps } from './meaning.js';

/**
 * Colour threshold for events that should never happen. It is 0.5 instead of 1, because `increase()` extrapolates and
 * rarely gives whole numbers.
 */
export const ANY = (meaning: Meaning): Steps => [[0.5, meaning]];

/** The share from which a hold is near its lease, as the descriptions of panels write it. */
export const NEAR_LEASE_TEXT = `${Number((100 * TROUBLE_LIMITS.nearLease).toFixed(1))} %`;

/**
 * Colour thresholds for hold time divided by lease. Amber begins where the alerts do. Red begins just above 1, because
 * an expired lock is measured as exactly 1, and a quantile of expired locks can be slightly higher.
 */
export const LEASE_USE: Steps = [
  [TROUBLE_LIMITS.nearLease, 'warn'],
  [1.001, 'bad'],
];

/** Share of acquires that fail. Alerts begin at 20 %, and page at 50 %. */
export const FAILURES: Steps = [
  [0.2, 'warn'],
  [0.5, 'bad'],
];

/** Share of its time that a lock is held. Above 0.8 the wait is five times the hold and rises steeply. */
export const BUSY: Steps = [
  [NEARLY_FULL, 'warn'],
  [0.8, 'bad'],
];
