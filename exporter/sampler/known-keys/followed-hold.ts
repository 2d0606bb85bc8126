import type { FollowedLock, FollowPort } from '../ports.js';
import type { KnownKey, ReadingTime } from './known-key.js';

/** Follows the holds of locks whose every change is read, and reports them. */
export class HoldFollower {
  readonly #port: FollowPort;

  constructor(port: FollowPort) {
    this.#port = port;
  }

  /** The key has just been granted to its current owner. */
  begin(key: KnownKey, { monoMs }: ReadingTime): void {
    key.hold = { state: 'granted', sinceMs: monoMs, extendedMs: monoMs, renewals: 0, peakUse: 0 };
    this.#port.granted(lockOf(key));
  }

  /** @param expiredMs monotonic time at which the lease would have ended without this renewal */
  renew(key: KnownKey, { monoMs }: ReadingTime, expiredMs: number): void {
    const extendedMs = expiredMs - leaseOf(key);
    key.hold ??= { state: 'joined', sinceMs: key.heldSince.monoMs, extendedMs, renewals: 0, peakUse: 0 };
    const { hold } = key;
    const usedMs = monoMs - hold.extendedMs;
    hold.peakUse = Math.max(hold.peakUse, usedMs / leaseOf(key));
    hold.extendedMs = monoMs;
    hold.renewals += 1;
    this.#port.renewed(lockOf(key), Math.max(0, leaseOf(key) - usedMs));
  }

  /** An expired hold is counted up to its expiry, because Redis does not know how long the holder kept working. */
  end(key: KnownKey, how: 'released' | 'expired', { monoMs }: ReadingTime): void {
    const { hold } = key;
    if (hold?.state !== 'granted') return;
    const leaseMs = leaseOf(key);
    // A hold never outlasts its lease, however late the exporter is notified.
    const endMs = Math.min(monoMs, hold.extendedMs + leaseMs);
    const peakUse = Math.max(hold.peakUse, (endMs - hold.extendedMs) / leaseMs);
    const { renewals } = hold;
    const atUs = key.lastSeen.serverUs + Math.round((endMs - key.lastSeen.monoMs) * 1000);
    this.#port.ended({ ...lockOf(key), atUs }, { how, holdMs: endMs - hold.sinceMs, renewals, peakUse });
    key.hold = undefined;
  }

  /** The lock was released, and its key stays until the expiry. */
  linger(key: KnownKey): void {
    const sinceMs = key.heldSince.monoMs;
    key.hold = { state: 'released', sinceMs, extendedMs: sinceMs, renewals: 0, peakUse: 0 };
  }
}

/** A lock without an expiry has an infinite lease, so the used share is always 0. */
function leaseOf({ longestLeftMs }: KnownKey): number {
  return longestLeftMs > 0 ? longestLeftMs : Number.POSITIVE_INFINITY;
}

function lockOf({ name, resource, owner, facts, lastSeen, longestLeftMs }: KnownKey): FollowedLock {
  return {
    key: Buffer.from(name, 'latin1'),
    resource,
    owner,
    library: facts.library,
    reports: facts.reports,
    leaseMs: longestLeftMs,
    atUs: lastSeen.serverUs,
  };
}
