import type { SendTime } from '../redis/command.js';

/**
 * Drift between the wall clock and the monotonic clock that is ignored, in ms. The clocks are read one after the other, and
 * the wall clock is adjusted all the time.
 */
export const CLOCK_TOLERANCE_MS = 50;

/**
 * The times of one hold, on the monotonic clock: when its lease ends, how often it was extended, and how much of a
 * lease was used at most. Pure arithmetic; the hold acts on it.
 * All times are changed by the methods only.
 */
export class LeaseTerm {
  /** The lease last asked for and confirmed. */
  leaseMs: number;
  /** Longest lease requested, confirmed or not. If the release never reaches Redis, the key may stay for this long. */
  longestLeaseMs: number;
  /** Send time of the last confirmed grant or extension. */
  confirmedMs: number;
  /** End of the lease. */
  leaseEndMs: number;
  /** Confirmed extensions. */
  renewals = 0;
  /** Largest share of a lease that was used before its extension was confirmed, or before the work finished. */
  peakUse = 0;
  /** Time at which the hold reaches `maxHoldMs`. */
  maxHoldEndMs: number;
  /** How far the wall clock was ahead of the monotonic one when the lease was last confirmed. */
  #offsetMs: number;

  /** @param sent send time of the granting command. The lease counts from then, so it ends no later than in Redis */
  constructor({ sentMs, offsetMs }: SendTime, leaseMs: number, maxHoldMs: number) {
    this.leaseMs = leaseMs;
    this.longestLeaseMs = leaseMs;
    this.confirmedMs = sentMs;
    this.leaseEndMs = sentMs + leaseMs;
    this.maxHoldEndMs = sentMs + maxHoldMs;
    this.#offsetMs = offsetMs;
  }

  /** The hold's deadline: the end of the lease or of `maxHoldMs`, whichever is earlier. */
  get endMs(): number {
    return Math.min(this.leaseEndMs, this.maxHoldEndMs);
  }

  /** Whether the hold reaches `maxHoldMs` no later than the end of its lease. */
  get endsByMaxHold(): boolean {
    return this.maxHoldEndMs <= this.leaseEndMs;
  }

  /**
   * Returns how long the machine may have been suspended since the lease was last confirmed, in ms, or 0 if that was
   * too short to end the lease. A suspend stops the monotonic clock but not the wall clock, so their offset grows.
   * Setting the wall clock forward has the same effect.
   */
  sleptThroughMs(nowMs: number, offsetMs: number): number {
    const sleptMs = offsetMs - this.#offsetMs;
    return sleptMs > CLOCK_TOLERANCE_MS && nowMs + sleptMs >= this.leaseEndMs ? sleptMs : 0;
  }

  /** Records the lease of a renewal that is about to be sent. */
  ask(leaseMs: number): void {
    this.longestLeaseMs = Math.max(this.longestLeaseMs, leaseMs);
  }

  /** Applies a check which confirmed that `leftMs` of the lease remain; `null` for a key without expiry. */
  confirm(leftMs: number | null, { sentMs, offsetMs }: SendTime): void {
    this.#offsetMs = offsetMs;
    if (leftMs !== null) this.mayEndAt(sentMs + leftMs);
  }

  /** Redis confirmed an extension at `receivedMs`. */
  extend(leaseMs: number, { sentMs, offsetMs }: SendTime, receivedMs: number): void {
    this.#offsetMs = offsetMs;
    // Count at most one whole lease as used. The reply may be read late, but it proves that the lease had not ended.
    this.recordUse(Math.min(receivedMs, this.confirmedMs + this.leaseMs));
    this.renewals += 1;
    this.leaseMs = leaseMs;
    this.confirmedMs = sentMs;
    this.leaseEndMs = sentMs + leaseMs;
  }

  /** Records a renewal whose reply came after `maxHoldMs`. It prolongs the key, but not the hold. */
  keyLastsUntil(endMs: number): void {
    this.leaseEndMs = endMs;
  }

  /** Moves the `maxHoldMs` limit to `endMs`, if that is later. */
  allowUntil(endMs: number): void {
    this.maxHoldEndMs = Math.max(this.maxHoldEndMs, endMs);
  }

  /** Records that Redis may end the lease as early as `endMs`. @returns whether this shortened the lease */
  mayEndAt(endMs: number): boolean {
    if (endMs >= this.leaseEndMs) return false;
    this.leaseEndMs = endMs;
    return true;
  }

  /** Records that the current lease was used until `untilMs`. */
  recordUse(untilMs: number): void {
    this.peakUse = Math.max(this.peakUse, (untilMs - this.confirmedMs) / this.leaseMs);
  }
}
