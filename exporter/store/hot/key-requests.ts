import type { LockEvent } from '../../../contract/wire/event.js';
import { MS_PER_SECOND } from '../../model/basics.js';

/** Whole events that may be asked for: on average, and at once. */
const BUDGET = { perSecond: 200, burst: 5000 };
/** Missing keys that are tracked. Whole events bring the keys of all other locks too. */
const MAX_MISSING = 32;
/** A missing key is given up this long after its lock's last use. */
const WANTED_MS = 60_000;

/**
 * Decides when to ask a client for whole events in place of pairs, which have no keys. It has a budget, because whole
 * events cost both sides more, and among ever new keys one is always missing.
 */
export class KeyRequests {
  readonly #lacksKey: (lock: string) => boolean;
  /** Time of the last use, by lock id. */
  readonly #missing = new Map<string, number>();
  #left = BUDGET.burst;
  #atMs = Number.NEGATIVE_INFINITY;

  constructor(lacksKey: (lock: string) => boolean) {
    this.#lacksKey = lacksKey;
  }

  /** Whether to ask the client that sent these events. Their number is charged as an estimate of its next batch. */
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
