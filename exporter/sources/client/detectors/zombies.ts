import { isShared } from '../../../../contract/forms.js';
import type { PlainFinding } from '../../../findings/finding.js';
import { US_PER_MS } from '../../../model/basics.js';
import type { SeenKey } from '../held-keys.js';
import { type Hold, partyOf } from '../hold.js';
import type { HoldTable } from '../hold-table.js';

/**
 * Maximum number of keys tracked at a time, at 200 bytes each. Keys are added only after a failed release, or a
 * shutdown without one.
 */
const MAX_WATCHED = 10_000;
/**
 * An expiry must move by more than this to count as a renewal. A delay in Redis or in the exporter can explain less.
 */
const LEAST_RISE_MS = 50;
/**
 * The expiry must also move by more than this share of the lease. Most watchdogs move it by a third with each renewal.
 */
const LEAST_RISE_SHARE = 1 / 20;
/**
 * Minimum interval between searches of a full table for expired keys, so that not every rejected key causes a search.
 */
const CLEAN_EVERY_MS = 1000;

/**
 * Renewals are ignored for this long after a release, because a sample that arrives so soon may have been read before
 * it.
 */
const SETTLE_MS = 3000;

/** When a key expires, by two clocks. */
interface KeyExpiry {
  /** By Redis's clock. */
  expiresUs: number;
  /** By the exporter's monotonic clock. */
  expiresMs: number;
}

/** State of a key that still exists although its owner has sent a release or shut down. */
interface Watched extends KeyExpiry {
  /** A read of the key from this time on (see `Moment.awakeMs`) is certainly later than the release. */
  readonly fromMs: number;
  /** The key was read at or after `fromMs`, so from now on each extension of its expiry counts. */
  isSettled: boolean;
  rises: number;
}

/** One moment by two clocks of this process. */
export interface Moment {
  readonly monoMs: number;
  /** Monotonic time, not counting pauses of the exporter's process. */
  readonly awakeMs: number;
}

/**
 * Finds zombie renewals: a key is still being renewed after its owner sent a release or shut down, because a watchdog
 * kept running. Reports each further extension of the key's expiry.
 *
 * An extension counts only if both Redis's clock and the exporter's monotonic clock show it. That rules out a change of
 * Redis's clock, a new master with another time, and a late reply. It also rules out a jump of the local wall clock,
 * which timestamps the samples if the ACL forbids TIME.
 *
 * It misses:
 * - extensions in the first three seconds after the release is reported, when a sample may predate the release
 * - the first extension after that, which may be a renewal that was already in flight
 * - renewals by an owner that was never reported to this exporter
 * - the second of two renewals between two samples
 * - extensions by less than a twentieth of the lease
 * - all renewals if the periodic SCAN is off, unless the client shut down without a release
 * - keys beyond the 10,000 that are tracked at a time
 */
export class Zombies {
  readonly #table: HoldTable;
  readonly #watched = new Map<string, Watched>();
  #cleanedMs = Number.NEGATIVE_INFINITY;

  constructor(table: HoldTable) {
    this.#table = table;
  }

  /** Applies a reading of a key. @param now the moment that `leftMs` counts from */
  see(key: SeenKey, now: Moment): PlainFinding | undefined {
    const { owner, leftMs, expiresUs, seenUs } = key;
    const hold = owner === null ? undefined : this.#table.find(owner);
    if (owner === null || leftMs === null || expiresUs === null || !hold || !isGivenUp(hold, key))
      return undefined;
    // Skip shared locks, because their other holders legitimately renew the same key.
    if (isShared(hold.form)) return undefined;
    const seen = { expiresUs, expiresMs: now.monoMs + leftMs };
    const before = this.#watched.get(owner);
    if (before === undefined) {
      this.#watch(hold, seen, now);
      return undefined;
    }
    const isHigher = this.#rises(before, seen, hold.leaseMs);
    if (!before.isSettled) {
      const ageMs = (expiresUs - seenUs) / US_PER_MS - leftMs;
      before.isSettled = now.awakeMs - ageMs >= before.fromMs;
      return undefined;
    }
    if (!isHigher) return undefined;
    before.rises += 1;
    return this.#report(hold, before);
  }

  #rises(before: Watched, seen: KeyExpiry, leaseMs: number): boolean {
    const leastMs = Math.max(LEAST_RISE_MS, leaseMs * LEAST_RISE_SHARE);
    const isHigherThere = seen.expiresUs - before.expiresUs > leastMs * US_PER_MS;
    // The expiry is unchanged on Redis's clock. Keep the earlier local estimate, which came from the less delayed
    // reply.
    if (!isHigherThere) before.expiresMs = Math.min(before.expiresMs, seen.expiresMs);
    if (!isHigherThere || seen.expiresMs - before.expiresMs <= leastMs) return false;
    Object.assign(before, seen);
    return true;
  }

  /**
   * Reports a zombie renewal from the second extension on, because the first may have been in flight at the release.
   */
  #report(hold: Hold, { rises }: Watched): PlainFinding | undefined {
    if (rises < 2) return undefined;
    const { lock, resource } = hold;
    return { kind: 'zombie_renewal', resource, lock, holder: partyOf(hold) };
  }

  /** Starts tracking a key. A full table first drops expired keys. If it is still full, the key is not tracked. */
  #watch(hold: Hold, seen: KeyExpiry, now: Moment): void {
    if (this.#watched.size >= MAX_WATCHED) this.#clean(now.monoMs);
    if (this.#watched.size >= MAX_WATCHED) return;
    this.#watched.set(hold.owner, { ...seen, fromMs: now.awakeMs + SETTLE_MS, isSettled: false, rises: 0 });
  }

  #clean(nowMonoMs: number): void {
    if (nowMonoMs - this.#cleanedMs < CLEAN_EVERY_MS) return;
    this.#cleanedMs = nowMonoMs;
    for (const [owner, { expiresMs }] of this.#watched)
      if (expiresMs < nowMonoMs) this.#watched.delete(owner);
  }
}

/** Whether the owner had given the lock up at the time of the reading. */
function isGivenUp(hold: Hold, { seenUs }: SeenKey): boolean {
  if (!hold.is('givenUp') && !hold.producer.closed) return false;
  return hold.releasedUs === undefined || seenUs > hold.releasedUs;
}
