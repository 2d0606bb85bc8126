import type { LockEvent } from '../../../contract/wire/event.js';
import { MS_PER_SECOND } from '../../model/basics.js';

/** Token bucket that limits how many full events are requested from clients. */
const BUDGET = { perSecond: 200, burst: 5000 };
/**
 * Maximum number of tracked locks whose key is unknown. A few are enough, because a client that is asked sends the keys
 * of all its locks.
 */
const MAX_MISSING = 32;
/** The exporter stops asking for a lock's key this long after the lock was last used. */
const WANTED_MS = 60_000;

/**
 * Decides when to ask a lock client for full events, in order to learn the keys of busy locks. Clients normally pack an
 * acquire and its release into a compact "pair", which has no key. The requests are rate-limited, because full events
 * cost both sides more, and an application that keeps using new keys always has an unknown one.
 */
export class KeyRequests {
  readonly #lacksKey: (lock: string) => boolean;
  /** The locks whose key is unknown: the time of their last use, by lock id. */
  readonly #missing = new Map<string, number>();
  #left = BUDGET.burst;
  #atMs = Number.NEGATIVE_INFINITY;

  constructor(lacksKey: (lock: string) => boolean) {
    this.#lacksKey = lacksKey;
  }

  /**
   * Whether to ask the client that sent this batch for full events. If so, the batch's size is deducted from the
   * budget, as an estimate of the size of the next batch.
   */
  shouldAsk(events: readonly LockEvent[], nowMonoMs: number): boolean {
    const earned = (BUDGET.perSecond * (nowMonoMs - this.#atMs)) / MS_PER_SECOND;
    this.#left = Math.min(BUDGET.burst, this.#left + earned);
    this.#atMs = nowMonoMs;
    if (this.#left <= 0) return false;
    for (const [lock, usedMs] of this.#missing)
      if (nowMonoMs - usedMs > WANTED_MS || !this.#lacksKey(lock)) this.#missing.delete(lock);
    for (const { kind, lock } of events)
      if (kind === 'acquire' && this.#missing.size < MAX_MISSING && this.#lacksKey(lock))
        this.#missing.set(lock, nowMonoMs);
    if (this.#missing.size === 0) return false;
    this.#left -= events.length;
    return true;
  }
}
