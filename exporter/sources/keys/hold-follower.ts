import {
  type Disturbance,
  type DroppedEvent,
  expiryUs,
  type Observation,
  type ObservedEnd,
  type ObservedEvent,
  type TimeSpan,
} from '../../model/events.js';
import { disturbedBy } from './disturbances.js';
import {
  type ChangeTime,
  isLate,
  isOfOurClient,
  mayBeKept,
  mayBeMinimumHold,
  mayBeRelease,
} from './expired-or-released.js';
import { expiryMonoMs, type KnownKey, type ReadingTime } from './known-key.js';

/** Receives each lock event that the exporter derives from the periodic SCAN or from change notifications. */
export type EmitEvent = (event: ObservedEvent) => void;

/** The reason, such as a restart or failover, why Redis itself lost a lock that was still held. */
export type DropCause = Pick<DroppedEvent, 'cause' | 'failover' | 'outageMs' | 'mayBeOrphan'>;

type HoldEnd = 'released' | 'expired';

/**
 * A write is certainly a renewal only if it extends the expiry by more than this share of the lease. A release with
 * `holdAtLeastMs` sets a TTL too, and can extend the expiry slightly if it reaches Redis late.
 */
const MIN_RENEWED_SHARE = 0.1;

/**
 * Maximum number of free locks whose last owner is remembered. At the limit all are forgotten; busy locks are soon
 * added again.
 */
const MAX_LAST_OWNERS = 10_000;

/**
 * If Redis loses a lock that has no TTL and was held longer than this, the lock may have been an orphan, because
 * nothing shows that its holder was still alive.
 */
const ORPHAN_MS = 300_000;

/**
 * Turns changes of lock keys into acquire, renew, release and expiry events. Measures a hold's duration and lease use
 * if Redis's change notifications reported its grant.
 */
export class HoldFollower {
  readonly #emit: EmitEvent;
  /**
   * Last owner of each free lock. Release and next grant arrive as separate change notifications, so this is needed to
   * report that the lock passed to another owner.
   */
  readonly #lastOwners = new Map<string, string>();

  constructor(emit: EmitEvent) {
    this.#emit = emit;
  }

  /** Reports a lock that the periodic SCAN found for the first time, or with a new owner. */
  found(key: KnownKey, { isHandover }: { readonly isHandover: boolean }): void {
    // This call counts the change of owner. A change notification for the same grant may follow, and would count a
    // second one if it still found the previous owner here.
    if (isHandover) this.#lastOwners.delete(key.name);
    this.#emit({ kind: 'acquire', outcome: 'acquired', isHandover, ...observe(key, 'sweep') });
  }

  /** Reports a grant seen through a change notification, and starts to record the hold's times and renewals. */
  granted(key: KnownKey, time: ChangeTime): void {
    const { monoMs, offset } = time;
    // `joined` means that the hold's duration is unknown: the key was read late, or a second write may already have
    // released the lock by rewriting the key.
    const state = isLate(time) || (key.facts.staysAfterRelease && time.writes > 1) ? 'joined' : 'granted';
    const lastWrite = writeSpanOf(time);
    key.hold = { state, sinceMs: monoMs, extendedMs: monoMs, lastWrite, offset, renewals: 0, peakUse: 0 };
    if (isOfOurClient(key.facts)) key.hold.isLeaseCertain = time.writes === 1 && !isLate(time);
    if (key.facts.hasMinimumHold) key.hold.isRewritten = time.writes > 1;
    const last = this.#lastOwners.get(key.name);
    this.#lastOwners.delete(key.name);
    const isHandover = last !== undefined && last !== key.owner;
    this.#emit({
      kind: 'acquire',
      outcome: 'acquired',
      isHandover,
      ...(offset !== undefined && { hasReplicas: true }),
      ...(time.writes === 0 && { isWriteUnseen: true }),
      ...observe(key, 'watch'),
      ...originOf(time),
    });
  }

  /** Reports a renewal that the periodic SCAN inferred, because the key now expires later than before. */
  foundRenewed(key: KnownKey): void {
    this.#emit({ kind: 'renew', outcome: 'renewed', leftMs: undefined, ...observe(key, 'sweep') });
  }

  /**
   * Reports a renewal seen through a change notification.
   * @param expiredMs monotonic time at which the lease would have ended without this renewal
   */
  renewed(key: KnownKey, time: ChangeTime, expiredMs: number): void {
    const { monoMs } = time;
    const leaseMs = key.longestLeftMs;
    const extendedMs = expiredMs - leaseMs;
    const sinceMs = key.heldSince.monoMs;
    key.hold ??= { state: 'joined', sinceMs, extendedMs, lastWrite: undefined, renewals: 0, peakUse: 0 };
    const { hold } = key;
    if (isLate(time) && hold.state === 'granted') hold.state = 'joined';
    const usedMs = Math.min(leaseMs, monoMs - hold.extendedMs);
    hold.peakUse = Math.max(hold.peakUse, usedMs / leaseMs);
    hold.extendedMs = monoMs;
    hold.lastWrite = writeSpanOf(time);
    hold.offset = time.offset;
    hold.renewals += 1;
    if (isOfOurClient(key.facts)) hold.isLeaseCertain = isCertainRenewal(key, expiredMs);
    if (key.facts.hasMinimumHold) hold.isRewritten = !hold.isLeaseCertain;
    if (hold.shortenedToMs !== undefined) hold.shortenedToMs = undefined;
    this.#emit({
      kind: 'renew',
      outcome: 'renewed',
      leftMs: isLate(time) ? undefined : leaseMs - usedMs,
      ...observe(key, 'watch'),
      ...originOf(time),
    });
  }

  /** Records that a write has shortened the TTL. */
  shortened(key: KnownKey): void {
    const { hold, leftMs } = key;
    if (hold) hold.shortenedToMs = leftMs ?? undefined;
    markRewritten(key);
  }

  /**
   * Reports that the periodic SCAN found a lock gone or with another owner, at `goneUs` on Redis's clock.
   * @param how undefined if the lock may have been released or expired
   */
  foundEnded(key: KnownKey, how: HoldEnd | undefined, goneUs: number): void {
    if (how === undefined) this.vanished(key);
    else this.#emitEnd(key, how, unmeasuredEnd(key, 'sweep', goneUs));
  }

  /** Reports a release or expiry seen through a change notification. */
  ended(key: KnownKey, how: HoldEnd, time: ChangeTime): void {
    const disturbance = how === 'expired' ? disturbedBy(key, time.disturbances) : undefined;
    // The expiry itself counts as one write. With `holdAtLeastMs`, a second write may have been a release just before
    // it.
    if (key.facts.hasMinimumHold && time.writes > 1) this.mayBeRewritten(key);
    this.#emitEnd(key, how, watchedEnd(key, how, time), disturbance);
    key.hold = undefined;
    if (this.#lastOwners.size >= MAX_LAST_OWNERS) this.#lastOwners.clear();
    if (key.owner !== null) this.#lastOwners.set(key.name, key.owner);
  }

  /**
   * Marks a hold's duration as unknown after Redis reported a write that left owner and TTL unchanged. The write either
   * went to a key of the same name in another database, or was a release that keeps the key and its TTL.
   */
  mayBeRewritten(key: KnownKey): void {
    const { facts, hold } = key;
    if (facts.staysAfterRelease && hold?.state === 'granted') hold.state = 'joined';
    if (hold?.isLeaseCertain) hold.isLeaseCertain = false;
    markRewritten(key);
  }

  /** Marks a lock as released while its key stays in Redis until it expires. */
  lingers(key: KnownKey): void {
    const sinceMs = key.heldSince.monoMs;
    key.hold = {
      state: 'released',
      sinceMs,
      extendedMs: sinceMs,
      lastWrite: undefined,
      renewals: 0,
      peakUse: 0,
    };
  }

  /**
   * Reports that the end of a hold may go unseen, because change notifications for its key may be missed from now on.
   * Does nothing if the release was already reported.
   */
  unwatched(key: KnownKey): void {
    if (key.hold === undefined || key.hold.state === 'released') return;
    this.#emit({ kind: 'unwatched', hasEnded: false, ...observe(key, 'watch') });
    key.hold = undefined;
  }

  /** Reports that a hold ended in an unknown way: it is over, or the exporter can no longer see its key. */
  vanished(key: KnownKey): void {
    if (key.hold?.state !== 'released')
      this.#emit({ kind: 'unwatched', hasEnded: true, ...observe(key, key.hold ? 'watch' : 'sweep') });
    key.hold = undefined;
  }

  /**
   * Reports a lock that vanished before its expiry while Redis was evicting keys, so it was either released or evicted.
   */
  mayBeEvicted(key: KnownKey, time: ChangeTime): void {
    const release = { kind: 'release', outcome: 'released', ...watchedEnd(key, 'released', time) } as const;
    const early = { release, goneUs: time.isShared ? undefined : time.serverUs };
    if (key.hold?.state !== 'released')
      this.#emit({ kind: 'unwatched', hasEnded: true, early, ...observe(key, key.hold ? 'watch' : 'sweep') });
    key.hold = undefined;
  }

  /**
   * Reports that a lock may have expired while no change notifications arrived: it was still held at the monotonic time
   * `openMs`, and was found gone after its lease had ended.
   */
  mayHaveExpired(key: KnownKey, openMs: number, disturbedBy?: Disturbance): void {
    const expiresMs = expiryMonoMs(key);
    if (
      expiresMs === null ||
      key.facts.staysAfterRelease ||
      key.facts.holders > 1 ||
      mayBeKept(key) ||
      mayBeMinimumHold(key)
    ) {
      this.vanished(key);
      return;
    }
    const end = unmeasuredEnd(key, 'watch', Number.POSITIVE_INFINITY);
    const expiry = { kind: 'expired', mayBeRelease: false, isUnseen: true, disturbedBy, ...end } as const;
    const lapse = { expiry, openMs: Math.min(openMs, expiresMs) - key.heldSince.monoMs };
    this.#emit({ kind: 'unwatched', hasEnded: true, lapse, ...observe(key, 'watch') });
    key.hold = undefined;
  }

  /**
   * Reports a lock that Redis itself lost, as in a restart.
   * @param openMs monotonic time at which the lock was last known to be held
   */
  dropped(key: KnownKey, why: DropCause, openMs: number): void {
    // Some libraries leave the key in Redis after a release. Then the lost key may have had no holder, so report an
    // unknown end instead of a loss.
    if (key.hold?.state === 'released' || mayBeRelease(key) || mayBeKept(key) || mayBeMinimumHold(key)) {
      this.vanished(key);
      return;
    }
    const time = { ...key.lastSeen, monoMs: Math.max(openMs, key.lastSeen.monoMs) };
    const openUs = time.serverUs + Math.round((time.monoMs - key.lastSeen.monoMs) * 1000);
    const end = measuredEnd(key, 'released', time) ?? unmeasuredEnd(key, 'watch', openUs);
    const mayBeOrphan = key.leftMs === null && (end.holdMs ?? Infinity) > ORPHAN_MS;
    this.#emit({ kind: 'dropped', mayBeOrphan, ...why, ...end });
    key.hold = undefined;
  }

  #emitEnd(key: KnownKey, how: HoldEnd, end: ObservedEnd, disturbedBy?: Disturbance): void {
    if (key.hold?.state === 'released') return;
    if (how === 'released') this.#emit({ kind: 'release', outcome: 'released', ...end });
    else
      this.#emit({
        kind: 'expired',
        mayBeRelease: mayBeRelease(key) || mayBeKept(key),
        lastWrite: key.hold?.lastWrite,
        ...(key.hold?.isLeaseCertain && { isLeaseCertain: true }),
        ...(mayBeMinimumHold(key) && { mayBeMinimumHold: true }),
        ...(key.hold?.isRewritten && { endsMinimumHold: true, workMs: workMsOf(key.hold) }),
        ...(key.hold?.shortenedToMs !== undefined && { shortenedToMs: key.hold.shortenedToMs }),
        disturbedBy,
        ...end,
      });
  }
}

function markRewritten({ facts, hold, lastSeen }: KnownKey): void {
  if (!hold || !facts.hasMinimumHold) return;
  hold.isRewritten = true;
  hold.writtenMs = lastSeen.monoMs;
}

/** Time from the grant to the last write, which was the release of a lock with a minimum hold. */
function workMsOf({ sinceMs, extendedMs, writtenMs = extendedMs }: NonNullable<KnownKey['hold']>): number {
  return Math.max(writtenMs, extendedMs) - sinceMs;
}

/**
 * Whether the write that extended the expiry from `expiredMs` was certainly a renewal. The alternative is a release
 * with `holdAtLeastMs`, which sets a TTL instead of deleting the key.
 */
function isCertainRenewal(key: KnownKey, expiredMs: number): boolean {
  const marginMs = MIN_RENEWED_SHARE * key.longestLeftMs;
  // A busy process may send its release so late that the expiry moves by more than the margin. But a release sets only
  // the rest of the minimum hold time, so also require a TTL close to the full lease.
  if (key.facts.hasMinimumHold && (key.leftMs ?? 0) < key.longestLeftMs - marginMs) return false;
  return (expiryMonoMs(key) ?? 0) - expiredMs > marginMs;
}

function watchedEnd(key: KnownKey, how: HoldEnd, time: ChangeTime): ObservedEnd {
  const isMeasurable = how === 'expired' ? !mayBeRelease(key) : !isLate(time);
  const end = (isMeasurable && measuredEnd(key, how, time)) || unmeasuredEnd(key, 'watch', time.serverUs);
  // The hold ended no later than this read of the key, which may already show the next holder's grant.
  return { ...end, serverUs: Math.min(end.serverUs, time.serverUs), ...originOf(time) };
}

/**
 * The server on which a key changed, and the earliest possible time of the change. A lock with several holders gets no
 * time, because another holder may have made the change.
 */
function originOf({
  serverId,
  notBeforeUs,
  isShared,
}: ChangeTime): Pick<Observation, 'serverId' | 'notBeforeUs'> {
  return { serverId, notBeforeUs: isShared ? undefined : notBeforeUs };
}

function writeSpanOf({ span, isShared }: ChangeTime): TimeSpan | undefined {
  return isShared ? undefined : span;
}

/**
 * The end of a hold, with its duration and the largest share of the lease that it used. Undefined unless a change
 * notification reported the grant in time.
 */
function measuredEnd(key: KnownKey, how: HoldEnd, { monoMs }: ReadingTime): ObservedEnd | undefined {
  const { hold, lastSeen, heldSince } = key;
  if (hold?.state !== 'granted') return undefined;
  const leaseMs = leaseOf(key);
  // Cap the end at the end of the lease, in case the exporter was notified late.
  const endMs = Math.min(monoMs, hold.extendedMs + (leaseMs ?? Number.POSITIVE_INFINITY));
  const heardUs = lastSeen.serverUs + Math.round((endMs - lastSeen.monoMs) * 1000);
  return {
    sinceUs: heldSince.serverUs,
    holdMs: endMs - hold.sinceMs,
    renewals: hold.renewals,
    peakUse: leaseMs && Math.max(hold.peakUse, (endMs - hold.extendedMs) / leaseMs),
    ...observe(key, 'watch', how === 'expired' ? (expiryUs(key) ?? heardUs) : heardUs),
  };
}

function unmeasuredEnd(key: KnownKey, source: Observation['source'], goneUs: number): ObservedEnd {
  return {
    sinceUs: key.heldSince.serverUs,
    holdMs: undefined,
    renewals: key.hold?.renewals,
    peakUse: undefined,
    ...observe(key, source, Math.min(goneUs, expiryUs(key) ?? goneUs)),
  };
}

/**
 * The lease, if a change notification reported the hold's grant or a renewal. Otherwise undefined, because the TTL
 * equals the lease only right after such a write.
 */
function leaseOf({ hold, longestLeftMs }: KnownKey): number | undefined {
  return hold && longestLeftMs > 0 ? longestLeftMs : undefined;
}

function observe(
  key: KnownKey,
  source: Observation['source'],
  serverUs = key.lastSeen.serverUs,
): Observation {
  const { name, resource, owner, facts, lastSeen } = key;
  return {
    source,
    resource,
    key: name,
    owner: owner ?? undefined,
    ownerInfo: facts.owner,
    library: facts.library,
    reports: facts.reports,
    isFiniteWork: facts.isFiniteWork,
    serverUs,
    serverId: lastSeen.serverId,
    leaseMs: leaseOf(key),
  };
}
