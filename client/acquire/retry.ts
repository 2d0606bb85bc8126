import type { Random } from '../../contract/clock.js';

/** How the pauses between attempts grow. */
export interface RetryOptions {
  /** Longest first pause, 1 to 60,000 ms. Default 20. Smaller: quicker after a release, and more load while others hold the lock. */
  baseMs?: number;
  /** Longest pause, `baseMs` to 60,000 ms: for this time a waiter may not notice a free lock. Default 500. */
  capMs?: number;
}

export const DEFAULT_RETRY_BASE_MS = 20;
export const DEFAULT_RETRY_CAP_MS = 500;

/** Beyond this exponent every pause is at its cap; it keeps 2 ** n finite. */
const MAX_EXPONENT = 30;

/** A number from 0 to 1, even if the application's `random` is faulty, because a pause of NaN ms would never end. */
function safeRandom(random: Random): number {
  const share = random();
  return share >= 0 && share <= 1 ? share : Math.random();
}

/**
 * The pause before the next attempt: uniform between 0 and min(cap, base × 2^(attempt - 1)) ("full jitter"), so
 * that waiters who failed together do not retry together.
 * @param attempt number of attempts made so far, from 1
 */
export function fullJitterMs(attempt: number, baseMs: number, capMs: number, random: Random): number {
  const exponent = Math.min(Math.max(attempt - 1, 0), MAX_EXPONENT);
  return safeRandom(random) * Math.min(capMs, baseMs * 2 ** exponent);
}
