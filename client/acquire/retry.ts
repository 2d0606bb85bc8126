import type { Random } from '../../contract/clock.js';

/** How the pauses between attempts grow. */
export interface RetryOptions {
  /**
   * Longest first pause, 1 to 60,000 ms. Default 20. A lower value finds a released lock sooner, but puts more load on
   * Redis.
   */
  baseMs?: number | undefined;
  /** Longest pause, `baseMs` to 60,000 ms. A waiter may take this long to notice a free lock. Default 500. */
  capMs?: number | undefined;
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
  return safeRandom(random) * longestPauseMs(attempt, baseMs, capMs);
}

/** Like {@link fullJitterMs}, but only in the upper half of its range ("equal jitter"), which saves a third of the attempts. */
export function equalJitterMs(attempt: number, baseMs: number, capMs: number, random: Random): number {
  return ((1 + safeRandom(random)) / 2) * longestPauseMs(attempt, baseMs, capMs);
}

function longestPauseMs(attempt: number, baseMs: number, capMs: number): number {
  const exponent = Math.min(Math.max(attempt - 1, 0), MAX_EXPONENT);
  return Math.min(capMs, baseMs * 2 ** exponent);
}

const PAUSES_PER_HOLD = 5;
/**
 * Fraction of `capMs` that limits the first waiter's pause when holds are short. By default that is 50 ms, the time for
 * which a busy client leaves a lock free (`COOLDOWN_MS` in turns.ts), so the waiter polls at least once in that gap.
 */
const SHORT_HOLD_CAP_SHARE = 0.1;
const SPEED_UP_AT_WAIT_END = 4;

/**
 * Longest pause of the call that has waited longest in this client, while other processes take the lock in turn. The
 * pause shrinks during the wait, because with backoff alone the newest waiters poll most often and would win.
 * @param waitedShare the part of `waitMs` that has passed, from 0 to 1
 */
export function firstWaiterCapMs(holdMs: number, waitedShare: number, baseMs: number, capMs: number): number {
  const atStartMs = Math.max(holdMs / PAUSES_PER_HOLD, capMs * SHORT_HOLD_CAP_SHARE);
  const speedUp = 1 + (SPEED_UP_AT_WAIT_END - 1) * waitedShare;
  return Math.min(capMs, Math.max(baseMs, atStartMs / speedUp));
}
