import type { Clock, Timer } from '../../../contract/clock.js';
import { BEATS_PER_LEASE, MIN_HEARTBEAT_MS } from '../../../contract/wire/constants.js';
import type { EmitterSource } from '../emitter.js';

/**
 * Longest time between two heartbeats. The protocol allows more for long leases. But the exporter needs a heartbeat to
 * detect a client that believes it holds a lock which Redis no longer has, so one should arrive by its next sample of
 * the held keys.
 */
const MAX_HEARTBEAT_MS = 5000;

/** Time between two batches while leases of `shortestLeaseMs` and longer are held. */
export function heartbeatMs(shortestLeaseMs: number | undefined): number {
  const fifthMs = (shortestLeaseMs ?? 0) / BEATS_PER_LEASE;
  return Math.min(MAX_HEARTBEAT_MS, Math.max(MIN_HEARTBEAT_MS, fifthMs));
}

/**
 * Calls `beat` when locks are held and no batch was sent for one heartbeat interval. When nothing is held, the timer fires
 * once more without a beat and then stops.
 */
export class Heartbeat {
  readonly #clock: Clock;
  readonly #source: EmitterSource;
  readonly #beat: () => void;
  #timer: Timer | undefined;
  #intervalMs = 0;
  #isHurried = false;
  #lastSentMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock, source: EmitterSource, beat: () => void) {
    this.#clock = clock;
    this.#source = source;
    this.#beat = beat;
  }

  /**
   * Starts the timer, or shortens its interval for a shorter lease. It returns early if the interval is already the
   * shortest, because a client that takes one lock at a time calls this on every grant.
   */
  holdsChanged(): void {
    if (this.#timer !== undefined && this.#intervalMs <= MIN_HEARTBEAT_MS) return;
    if (this.#source.holdCount() === 0) return;
    const intervalMs = heartbeatMs(this.#source.shortestLeaseMs());
    if (this.#timer !== undefined && intervalMs >= this.#intervalMs) return;
    this.#arm(intervalMs, intervalMs);
  }

  /** Schedules the next heartbeat after the shortest interval, because the exporter is waiting for it. */
  hurry(): void {
    if (this.#source.holdCount() === 0) return;
    this.#isHurried = true;
    this.#arm(MIN_HEARTBEAT_MS, MIN_HEARTBEAT_MS);
  }

  /** A batch was sent just now; it counts as a heartbeat. */
  sent(): void {
    this.#isHurried = false;
    this.#lastSentMs = this.#clock.monoMs();
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #arm(intervalMs: number, delayMs: number): void {
    this.#timer?.cancel();
    this.#intervalMs = intervalMs;
    this.#timer = this.#clock.setTimer(() => this.#onTimer(), delayMs);
  }

  #onTimer(): void {
    this.#timer = undefined;
    if (this.#source.holdCount() === 0) return;
    const intervalMs = this.#isHurried ? MIN_HEARTBEAT_MS : heartbeatMs(this.#source.shortestLeaseMs());
    const leftMs = this.#lastSentMs + intervalMs - this.#clock.monoMs();
    this.#arm(intervalMs, leftMs > 0 ? leftMs : intervalMs);
    if (leftMs <= 0) this.#beat();
  }
}
