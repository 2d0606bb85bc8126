import { US_PER_MS } from '../../model/basics.js';
import { expiryUs, isRenewal, type TimeSpan } from '../../model/events.js';
import type { Disturbances } from './disturbances.js';
import type { KnownKey, LockReading, ReadingTime } from './known-key.js';

// Decides whether a lock expired or was released: `whyEnded` after a change notification from Redis, `whyVanished` when
// the periodic SCAN or discovery no longer finds the key.

/**
 * Earliest and latest time at which a lock's key changed, because Redis's change notifications have no timestamp.
 * `monoMs` is when the notification arrived.
 */
export interface ChangeTime extends ReadingTime {
  /** Redis's clock up to which the key is known to have been unchanged. */
  readonly notBeforeUs: number;
  /**
   * Time after `notBeforeUs` during which the exporter deliberately sent no PING to check for pending notifications. It
   * does not count toward `LATE_MS`. Default 0.
   */
  readonly unaskedMs?: number;
  /** Redis's clock at the last change notification before the key was read; at the read itself if there was none. */
  readonly heardUs: number;
  /**
   * Time span that contains the change: from when the key was last known to be unchanged until it was read. Undefined
   * if notifications may have been missed.
   */
  readonly span?: TimeSpan | undefined;
  /** Number of writes to the key that Redis reported since the exporter last read it. */
  readonly writes: number;
  /** The lock had several holders before or after the change. */
  readonly isShared?: boolean;
  /** The writes may have been to a key of the same name in another database. */
  readonly mayBeForeign?: boolean;
  readonly disturbances?: Disturbances | undefined;
}

/** Rounding error of an expiry time, because PTTL returns whole milliseconds. */
const ROUNDING_US = 1000;

/** A key counts as read late if it may have changed more than this long before, as when the exporter pauses or lags. */
export const LATE_MS = 500;

/**
 * A deleted lock counts as expired if it was unchanged until this close to its expiry: the smaller of `ms` and
 * `leaseShare` of its lease. Without a margin, any short pause of the exporter would hide an expiry.
 */
const EXPIRY_MARGIN = { ms: 250, leaseShare: 0.1 };

/**
 * A key that is gone after its expiry counts as expired if it was last seen with at most this share of its lease
 * left.
 */
const EXPIRED_SHARE = 0.1;

/** A lock is assumed not to have expired if it was held for less than this share of its resource's shortest lease. */
const BRIEF_SHARE = 0.5;

/**
 * Some libraries release a lock by rewriting its key with the remaining TTL. A write counts as such a release if it
 * delays the expiry by less than this share of the lease; a renewal delays it more.
 */
export const KEPT_EXPIRY_SHARE = 0.1;

/**
 * How a hold ended, given that after a change notification its key is gone or has another owner. Undefined if it may
 * have been released or expired.
 */
export function whyEnded(key: KnownKey, time: ChangeTime): 'released' | 'expired' | undefined {
  const expiresUs = expiryUs(key) ?? Number.POSITIVE_INFINITY;
  // If the key was read long after the notification, use the time of the read: the notification may have been for a
  // renewal, and the lock may have ended later.
  const goneUs = isLate(time) ? time.serverUs : time.heardUs;
  if (goneUs < expiresUs - ROUNDING_US) return 'released';
  const marginMs = Math.min(EXPIRY_MARGIN.ms, EXPIRY_MARGIN.leaseShare * key.longestLeftMs);
  return time.notBeforeUs >= expiresUs - marginMs * US_PER_MS ? 'expired' : undefined;
}

/**
 * Why a key was gone by `goneUs` on Redis's clock; undefined if it may have been released or expired.
 *
 * A key is gone when a full SCAN of its node, or a query by name, did not find it. Callers must rule out other causes.
 * They must not call this function if, since the last full SCAN,
 *
 * - the server restarted, did not answer, or had its data replaced (checked by `NodeSweeper`), or
 * - any node failed, slots moved, or more keys became unreadable (checked by `KeyspaceSource` and `HeldSource`).
 *
 * A key that is gone before its expiry was released. A key that is gone after its expiry has expired if it was last
 * seen shortly before. If it was last seen long before, the end is unknown.
 */
export function whyVanished(
  key: Pick<KnownKey, 'leftMs' | 'longestLeftMs'> & { readonly lastSeen: Pick<ReadingTime, 'serverUs'> },
  goneUs: number,
  leastMarginMs = 0,
): 'released' | 'expired' | undefined {
  const expiresUs = expiryUs(key);
  if (expiresUs === null || goneUs < expiresUs) return 'released';
  return (key.leftMs ?? 0) <= Math.max(leastMarginMs, EXPIRED_SHARE * key.longestLeftMs)
    ? 'expired'
    : undefined;
}

export function isLate({ serverUs, notBeforeUs, unaskedMs = 0 }: ChangeTime): boolean {
  return serverUs - notBeforeUs > (LATE_MS + unaskedMs) * US_PER_MS;
}

/**
 * Whether a lock that was set and deleted before the exporter could read it was held too briefly to have expired. If
 * the exporter read the key late, its delay must be well below the resource's shortest lease.
 */
export function wasBrief(time: ChangeTime, shortestLeaseMs = 0): boolean {
  return !isLate(time) || time.serverUs - time.notBeforeUs < BRIEF_SHARE * shortestLeaseMs * US_PER_MS;
}

/**
 * Whether the lock had certainly expired before its key changed, so that a write with the same token is a new grant.
 */
export function hadExpired(key: KnownKey, { notBeforeUs }: ChangeTime): boolean {
  return notBeforeUs > (expiryUs(key) ?? Number.POSITIVE_INFINITY) + ROUNDING_US;
}

/**
 * Whether a write is a release. Some libraries release a lock by rewriting it with a remaining TTL instead of
 * deleting it.
 */
export function isRewritten(key: KnownKey, { owner, leftMs }: LockReading, time: ChangeTime): boolean {
  if (!key.facts.staysAfterRelease || time.writes === 0) return false;
  const [beforeUs, afterUs] = [expiryUs(key), expiryUs({ leftMs, lastSeen: time })];
  // Older ShedLock versions release with a new value, in one write. Several writes with a new value are a deletion
  // and the next grant.
  if (beforeUs === null || afterUs === null || (owner !== key.owner && time.writes > 1)) return false;
  // Here only a shortened TTL proves a release. An unchanged TTL may mean that the notified write was the grant, which
  // the periodic SCAN read first, or went to a key of the same name in another database.
  if (key.hold === undefined || (time.mayBeForeign && owner === key.owner))
    return isRenewal(afterUs, beforeUs);
  return afterUs - beforeUs < KEPT_EXPIRY_SHARE * key.longestLeftMs * US_PER_MS;
}

/**
 * Whether a key that expired may have been released before, because its library releases by rewriting the key and lets
 * it expire. That is ruled out only if change notifications showed the grant and no later write.
 */
export function mayBeRelease({ facts, hold }: KnownKey): boolean {
  return facts.staysAfterRelease && (hold?.state !== 'granted' || hold.renewals > 0);
}

/**
 * Whether the key may remain from a release by our lock client with `holdAtLeastMs`. Such a release shortens the TTL
 * instead of deleting the key, so this is true if the last write shortened the TTL.
 */
export function mayBeKept({ facts, hold }: KnownKey): boolean {
  return isOfOurClient(facts) && hold?.shortenedToMs !== undefined;
}

/**
 * Whether a lock with `holdAtLeastMs` may have been released although its key is there. Such a release need not change the
 * expiry, and may come before the key is first read.
 */
export function mayBeMinimumHold({ facts, hold }: KnownKey): boolean {
  return facts.hasMinimumHold === true && !hold?.isLeaseCertain;
}

/**
 * Whether the work under a lock with `holdAtLeastMs` may have ended, so that the key's age is not that of a hold. A
 * minimum hold is at most one lease, so a key that was seen for longer than its longest TTL is still held.
 */
export function mayOutlastWork(key: KnownKey): boolean {
  if (key.hold?.isRewritten) return true;
  const seenMs = key.lastSeen.monoMs - key.heldSince.monoMs;
  return mayBeMinimumHold(key) && seenMs <= key.longestLeftMs + LATE_MS;
}

/**
 * Whether the token shows that our lock client wrote it: it is tagged as reporting events, or as using `holdAtLeastMs`.
 */
export function isOfOurClient(facts: KnownKey['facts']): boolean {
  return facts.reports === 'yes' || facts.hasMinimumHold === true;
}
