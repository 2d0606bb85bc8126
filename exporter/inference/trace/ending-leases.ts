import type { Clock, Timer } from '../../../contract/clock.js';
import { ExpiryQueue } from '../../sources/expiry-queue.js';
import { mayBeRelease } from '../../sources/keys/expired-or-released.js';
import type { KeyspaceView } from '../../sources/keys/keyspace.js';
import { expiryMonoMs, hasCompanionExpiry, type KnownKey } from '../../sources/keys/known-key.js';
import { SLOW_TICK_MS } from '../../sources/schedule.js';

/** A lease is near its end when the smaller of these is left. Libraries renew at 80 % of a lease or earlier. */
const LEAD = { ms: 500, leaseShare: 0.1 };
/** The queue is too coarse for short leases, so a key gets a timer of its own this long before it is due. */
const TIMER_MS = SLOW_TICK_MS + 150;
const MAX_KEYS = 250_000;

/** Calls `onEnding` shortly before the lease of a lock runs out. */
export class EndingLeases {
  readonly #view: Pick<KeyspaceView, 'find'>;
  readonly #clock: Clock;
  readonly #onEnding: (key: KnownKey) => void;
  readonly #queue: ExpiryQueue;
  readonly #timers = new Map<string, Timer>();

  constructor(view: Pick<KeyspaceView, 'find'>, clock: Clock, onEnding: (key: KnownKey) => void) {
    this.#view = view;
    this.#clock = clock;
    this.#onEnding = onEnding;
    this.#queue = new ExpiryQueue(clock.monoMs());
  }

  /** Schedules the callback for the key's current lease. Returns false if too many keys are scheduled already. */
  update(name: string): boolean {
    this.delete(name);
    const leftMs = this.#msUntilDue(name);
    if (leftMs === undefined) return true;
    if (this.#queue.size + this.#timers.size >= MAX_KEYS) return false;
    if (leftMs > TIMER_MS) this.#queue.set(name, this.#clock.monoMs() + leftMs - TIMER_MS);
    else
      this.#timers.set(
        name,
        this.#clock.setTimer(() => this.#fire(name), leftMs),
      );
    return true;
  }

  delete(name: string): void {
    this.#queue.delete(name);
    this.#timers.get(name)?.cancel();
    this.#timers.delete(name);
  }

  /** Gives the keys that are nearly due their own timers. Call it at least every `SLOW_TICK_MS`. */
  tick(): void {
    for (const name of this.#queue.take(this.#clock.monoMs())) this.update(name);
  }

  stop(): void {
    for (const timer of this.#timers.values()) timer.cancel();
    this.#timers.clear();
  }

  #fire(name: string): void {
    this.#timers.delete(name);
    const key = this.#view.find(name);
    const leftMs = this.#msUntilDue(name);
    if (key === undefined || leftMs === undefined) return;
    if (leftMs > 0) this.update(name);
    else this.#onEnding(key);
  }

  /** Returns the time until `onEnding` is due; undefined if the key cannot expire while somebody holds it. */
  #msUntilDue(name: string): number | undefined {
    const key = this.#view.find(name);
    if (!key || key.hold?.state === 'released' || mayBeRelease(key) || hasCompanionExpiry(key))
      return undefined;
    const expiresMs = expiryMonoMs(key);
    if (expiresMs === null) return undefined;
    return expiresMs - Math.min(LEAD.ms, LEAD.leaseShare * key.longestLeftMs) - this.#clock.monoMs();
  }
}
