import { checkMs, invalidOption, show } from '../options/option-checks.js';

/** Limits of the queue of each fair or read/write lock. */
export interface QueueOptions {
  /**
   * Maximum callers that wait for one lock, across all processes: 1 to 10,000. Default 1000. Further callers are
   * refused at once (`contended`).
   */
  maxWaiters?: number;
  /**
   * A waiter that has not polled Redis for this time loses its position: 100 to 600,000 ms. Default 3000. With a higher
   * value, a dead waiter blocks the queue for longer. With a lower value, a stalled waiter has to queue again sooner.
   */
  waiterTimeoutMs?: number;
}

const DEFAULT_MAX_WAITERS = 1000;
const MAX_WAITERS_LIMIT = 10_000;
const DEFAULT_WAITER_TIMEOUT_MS = 3000;
const PAUSE_PER_POSITION_MS = 50;
const ATTEMPTS_PER_TIMEOUT = 3;

/** @throws RedisLockError `invalid_option` */
export function checkQueueOptions(options: QueueOptions = {}): Required<QueueOptions> {
  if (typeof options !== 'object' || options === null)
    throw invalidOption(`queue must be an object such as { maxWaiters: 100 }, not ${show(options)}`);
  const { maxWaiters = DEFAULT_MAX_WAITERS, waiterTimeoutMs = DEFAULT_WAITER_TIMEOUT_MS } = options;
  if (!Number.isInteger(maxWaiters) || maxWaiters < 1 || maxWaiters > MAX_WAITERS_LIMIT)
    throw invalidOption(
      `queue.maxWaiters must be an integer from 1 to ${MAX_WAITERS_LIMIT}, not ${show(maxWaiters)}`,
    );
  return { maxWaiters, waiterTimeoutMs: checkMs('queue.waiterTimeoutMs', waiterTimeoutMs, 100, 600_000) };
}

/** Longest pause of a waiter. Waiters in front ask more often, because a free lock stays unused until the first one asks. */
export function queuedPauseCapMs(position: number, { waiterTimeoutMs }: Required<QueueOptions>): number {
  return Math.min(position * PAUSE_PER_POSITION_MS, waiterTimeoutMs / ATTEMPTS_PER_TIMEOUT);
}
