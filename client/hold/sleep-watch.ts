import type { Clock } from '../../contract/clock.js';
import { forEachLimited } from '../scheduling/for-each-limited.js';
import type { HoldRegistry } from './hold-registry.js';
import { CLOCK_TOLERANCE_MS } from './lease-term.js';

/** Maximum concurrent checks. */
const AT_ONCE = 500;

/**
 * Detects that the machine slept. Monotonic time and all timers stop during sleep, but leases keep running in Redis.
 * A wall clock that was set forward looks the same, so Redis decides about each hold whose lease may be over.
 */
export class SleepWatch {
  readonly #clock: Clock;
  readonly #holds: HoldRegistry;
  /** How far the wall clock is ahead of the monotonic one. */
  #offsetMs: number;

  constructor(clock: Clock, holds: HoldRegistry) {
    this.#clock = clock;
    this.#holds = holds;
    this.#offsetMs = clock.wallMs() - clock.monoMs();
  }

  /**
   * Checks the holds in Redis if the wall clock has jumped ahead since the last call. Call it often while locks are
   * held.
   */
  check(): void {
    const offsetMs = this.#clock.wallMs() - this.#clock.monoMs();
    const hasJumped = offsetMs - this.#offsetMs > CLOCK_TOLERANCE_MS;
    this.#offsetMs = offsetMs;
    if (hasJumped) void forEachLimited(this.#holds.list(), AT_ONCE, (hold) => hold.resolveDoubt());
  }
}
