// Waits for the holders of expired locks. A holder that still sends its token afterwards has lost its lock. Terms:
// - hold: one ownership of a lock, from grant to end. It lapses if it ends without a release, as by expiry.
// - stream: the output of one MONITOR connection. A window is a stream that is open only while holders are awaited.
// - tracer: the rules that turn a stream into events.
// - watch: the source that observes locks through Redis's change notifications.
// - reading: the result of querying a key for its current holders.
// - store: the part of the exporter that receives the events and turns them into metrics.

import type { Clock } from '../../../contract/clock.js';
import { type ExpiredEvent, isSameExpiry, type ObservedEvent } from '../../model/events.js';
import { FIRST_WAIT_MS, type WindowNeed } from './budget.js';
import type { Conclusion, KnownHold, Lapse, TracedHold, UnfollowedReason, WindowClaim } from './events.js';
import type { KeyHolders } from './seeding.js';

const MAX_HOLDS = 10_000;
const MAX_WITHHELD_EACH = 8;
/**
 * Longest expected delay between the watch's and the stream's report that a hold has ended. Also the time that a new
 * stream gets to open.
 */
const LAG_MS = 5000;
/**
 * How long the wait survives without a stream after a lost connection. A failover takes at most this long with
 * Sentinel's defaults, and while there is no master, holders cannot send commands either.
 */
const FAILOVER_MS = 45_000;
/**
 * How long MONITOR stays on after the holder of an expired lock has tried to renew or check it. That holder's release
 * often follows, and should be seen too.
 */
const RELEASE_WAIT_MS = 5000;
/** Reasons for a missing stream that mean only that it is being opened or reopened, and not that tracing is off. */
const RECONNECTING: readonly UnfollowedReason[] = ['connection', 'starting', 'internal_error'];

/** {@link AwaitedHolds} explains the states. Times are monotonic. */
interface Awaited {
  readonly hold: KnownHold;
  readonly claim: WindowClaim;
  readonly sinceMs: number;
  certainty: 'expected' | 'suspected' | 'confirmed' | 'expired';
  progress: 'unread' | 'following' | 'lapsed' | 'ended' | 'given_up';
  unreadSinceMs: number;
  /** How and when the hold lapsed. Undefined until a stream has shown the lapse. */
  lapse: Lapse | undefined;
  /** Events that are held back until the hold is confirmed. */
  readonly withheld: Conclusion[];
  /**
   * Events already sent to the store. Each new stream produces them again, and they must not be sent twice. `last` is
   * whichever event ended the wait.
   */
  readonly sent: Set<'lapsed' | 'lost' | 'last'>;
  /** Why no stream covered a part of the wait, in which the holder may have come back unseen. */
  gap: UnfollowedReason | undefined;
  /**
   * True if the only gaps came from a reconnection or a change of master, and lasted no longer than those normally do.
   */
  isGapBrief?: boolean;
  /** For a part of the wait no stream was allowed, as on a Redis that is too busy. */
  wasTraceOff?: boolean;
  /** The lock may not have expired while somebody held it, so a gap in the wait is not reported to `onUnfollowed`. */
  isOptional?: boolean;
  /** Redis has evicted the key, or may have. It is remembered here, because a later stream would report an expiry. */
  isEvicted?: boolean;
  /** The hold ended in a failover. The short time until MONITOR runs on the new master does not count as a gap. */
  awaitsNewMaster?: boolean;
  /**
   * After a failover, only the old master has the lock, and the holder may still release it there. The store expects no
   * final event, and gets only the events in which the holder has sent its token.
   */
  isStranded?: boolean;
  /** The `unfollowed` event from the end of the previous stream. It is sent if no later stream finishes the wait. */
  cutShort: Conclusion | undefined;
  /** The next holder of the lock, if a reading has found one. */
  next: TracedHold | undefined;
  /** The hold needs a window until then, unless it is only suspected, has no claim or is done. */
  openUntilMs: number;
  keepUntilMs: number;
}

/** The stream from which an event comes. */
export interface StreamFacts {
  readonly sinceUs: number;
  /** Why the stream stops tracking the hold, such as a lost connection; undefined if tracking goes on. */
  readonly endsBy: UnfollowedReason | undefined;
}

export interface AwaitedHoldsOptions {
  readonly clock: Clock;
  /** How long a holder is awaited before it is reported as not seen. */
  readonly windowMs: number;
  /** How long a command with the holder's token still proves that it lost the lock. At least `windowMs`. */
  readonly waitForTokenMs: number;
  readonly emit: (event: Conclusion) => void;
  readonly onUnfollowed: (reason: UnfollowedReason, resource: string) => void;
  readonly onEvicted: () => void;
}

/**
 * Table of the holds on one server whose leases are ending or have ended, and whose holders are awaited. It picks their
 * events out of the tracer's output, which may be wrong about other holds if the stream began in the middle of them. An
 * expired hold stays in the table when its stream ends, so that the next stream looks for its token too, even on
 * another master.
 *
 * `certainty` says how sure it is that the hold existed, and was not released or renewed before the stream began. Its
 * events are withheld in the first two states:
 * - `expected`: the watch knows the hold, and its lease is about to end.
 * - `suspected`: only a window has shown its lapse. It keeps no window open.
 * - `confirmed`: a reading during the stream has found the hold, or the stream has certainly seen its grant. A
 *   suspected hold is also confirmed when the watch reports that it ended in an unknown way.
 * - `expired`: the watch has reported the expiry, which can happen in any state. The store expects a final event.
 *
 * `progress` says how far the current stream has shown the hold. In the last two states the hold is done, and is kept
 * only until the watch has caught up:
 * - `unread`: its key has yet to be read while a stream is open.
 * - `following`: the key was read, and the tracer tracks the hold.
 * - `lapsed`: the stream has shown the lapse, which can happen in both earlier states.
 * - `ended`: its holder has released it, or cannot be recognised any more.
 * - `given_up`: the stream will show no lapse, because it has shown a renewal or a release.
 */
export class AwaitedHolds {
  readonly #options: AwaitedHoldsOptions;
  readonly #all = new Set<Awaited>();
  readonly #byKey = new Map<string, Awaited[]>();

  constructor(options: AwaitedHoldsOptions) {
    this.#options = options;
  }

  /** The most urgent reason to have a window open; undefined if no holder needs one. */
  get need(): WindowNeed | undefined {
    const nowMs = this.#options.clock.monoMs();
    let need: WindowNeed | undefined;
    for (const awaited of this.#all) {
      if (!isWaiting(awaited, nowMs)) continue;
      if (awaited.claim === 'guess') need ??= 'guess';
      else if (nowMs < awaited.sinceMs + FIRST_WAIT_MS) return 'first';
      else need = 'longer';
    }
    return need;
  }

  /** Whether a window is needed for the holder of an evicted lock. */
  get awaitsEvicted(): boolean {
    const nowMs = this.#options.clock.monoMs();
    return [...this.#all].some((awaited) => awaited.isEvicted && isWaiting(awaited, nowMs));
  }

  /**
   * Returns the keys that a new stream must read. `urgent` keys have a holder that needs a window now. `later` keys,
   * such as those of older expiries, can be read gradually.
   */
  unreadKeys(): { readonly urgent: string[]; readonly later: string[] } {
    const nowMs = this.#options.clock.monoMs();
    const keys = { urgent: [] as string[], later: [] as string[] };
    for (const awaited of this.#all)
      if (awaited.progress === 'unread')
        keys[isWaiting(awaited, nowMs) ? 'urgent' : 'later'].push(awaited.hold.key);
    return keys;
  }

  /** Adds a hold whose lease is about to end, unless it is in the table already. */
  expect(hold: KnownHold, claim: WindowClaim): void {
    if (this.#ofExpiry(hold.key, hold.owner, hold.expiresUs) === undefined) this.#add(hold, claim);
  }

  /** The watch has reported an expiry. Returns false if the hold is not in the table. */
  expired({ key, owner, serverUs, isUnseen = false, isEvicted = false, disturbedBy }: ExpiredEvent): boolean {
    const awaited = this.#ofExpiry(key, owner, serverUs);
    if (awaited === undefined) return false;
    this.#confirm(awaited);
    awaited.certainty = 'expired';
    awaited.isEvicted ||= isEvicted;
    awaited.isOptional = isUnseen || disturbedBy !== undefined;
    awaited.awaitsNewMaster = isUnseen && disturbedBy === 'failover' && awaited.progress === 'unread';
    return true;
  }

  /**
   * Adds a hold that only the old master has after a failover. Its holder is awaited as if the lock had expired, until
   * {@link takeStranded} is called.
   */
  stranded(hold: KnownHold, claim: WindowClaim): void {
    if (this.#ofOwner(hold.key, hold.owner).some(({ isStranded }) => isStranded)) return;
    const awaited = this.#add(hold, claim);
    if (awaited === undefined) return;
    this.#confirm(awaited);
    Object.assign(awaited, { certainty: 'expired', isStranded: true });
  }

  /** Adds a hold that Redis may have evicted at `expiresUs`. No stream has shown whether it was released instead. */
  evicted(hold: KnownHold, claim: WindowClaim): void {
    // The hold is already awaited if Redis has reported the eviction of this key.
    if (this.#ofOwner(hold.key, hold.owner).some((one) => one.isEvicted && !isDone(one))) return;
    const awaited = this.#add(hold, claim);
    if (awaited === undefined) return;
    this.#confirm(awaited);
    Object.assign(awaited, { certainty: 'expired', isEvicted: true, isOptional: true });
  }

  /** Removes a stranded hold that has ended, and returns it. */
  takeStranded(key: string, owner: string | undefined): KnownHold | undefined {
    const awaited = this.#byKey.get(key)?.find((one) => one.isStranded && one.hold.owner === owner);
    if (awaited) this.#remove(awaited);
    return awaited?.hold;
  }

  follows({ key, owner, serverUs }: ExpiredEvent): boolean {
    const awaited = this.#ofExpiry(key, owner, serverUs);
    return awaited !== undefined && awaited.progress !== 'given_up';
  }

  /** The watch has reported a release, a renewal, or an end of unknown kind. */
  observed({ kind, key, owner, serverUs }: ObservedEvent): void {
    const isUnknown = kind === 'unwatched' || kind === 'dropped';
    for (const awaited of this.#ofOwner(key, owner)) {
      // The watch knew this holder too, which confirms a hold that the stream only suspected. An `expected` hold is not
      // confirmed like this, because what the watch last read of it may be outdated.
      if (isUnknown && awaited.certainty === 'suspected') this.#confirm(awaited);
      else if (!isUnknown && !isReported(awaited)) this.#remove(awaited);
      // The same token has held the lock again while no stream was open. Its later commands refer to that newer hold,
      // so stop waiting for the old one.
      else if (!isUnknown && awaited.progress === 'unread' && serverUs > (awaited.hold.expiresUs ?? 0))
        this.#giveUp(awaited);
    }
  }

  /**
   * Applies a reading that was taken while the stream is open. Returns the awaited holds that the key no longer has.
   */
  read(key: string, reading: KeyHolders | undefined): KnownHold[] {
    const over: KnownHold[] = [];
    for (const awaited of this.#byKey.get(key) ?? []) {
      if (awaited.progress !== 'unread') continue;
      awaited.progress = 'following';
      awaited.awaitsNewMaster = false;
      const { hold } = awaited;
      const [first] = reading?.holds ?? [];
      const same = reading?.holds.find(({ owner }) => owner === hold.owner);
      if (same === undefined) {
        awaited.next ??= first && tracedOf(first);
        over.push(hold);
      } else if (isSameExpiry(same.expiresUs, hold.expiresUs)) this.#confirm(awaited);
      else this.#giveUp(awaited);
    }
    return over;
  }

  /**
   * Returns the holds that had certainly expired by the time of this reading, but whose lapse the stream has not shown.
   */
  expiredAt({ key, atUs }: KeyHolders): KnownHold[] {
    return (this.#byKey.get(key) ?? [])
      .filter((awaited) => awaited.progress === 'following' && hasExpired(awaited))
      .map(({ hold }) => hold)
      .filter(({ expiresUs = Infinity }) => expiresUs < atUs);
  }

  /** Takes an event of the tracer. Returns false if it concerns no hold of the table. */
  take(event: Conclusion, stream: StreamFacts): boolean {
    if (!('hold' in event) || event.kind === 'granted') return false;
    const { key, owner } = event.hold;
    const lapse = 'lapse' in event ? event.lapse : undefined;
    const open = this.#ofOwner(key, owner).filter((awaited) => !isDone(awaited));
    const isCutShort = event.kind === 'unfollowed' && stream.endsBy !== undefined;
    if (lapse === undefined) {
      for (const awaited of open) if (awaited.progress === 'following' && !isCutShort) this.#giveUp(awaited);
      return false;
    }
    const awaited =
      open.find((one) => isSameExpiry(one.lapse?.atUs ?? one.hold.expiresUs, lapse.atUs)) ??
      open.findLast((one) => lapse.by !== 'expired' && one.lapse === undefined && !one.sent.has('last'));
    if (awaited === undefined) return false;
    awaited.lapse = lapse;
    if (isCutShort) awaited.cutShort = event;
    else this.#advance(awaited, event, stream);
    return true;
  }

  /**
   * Adds a hold whose lapse the stream has shown, but the watch has not reported. Returns false if the table is too
   * full.
   * @param certainty with `suspected`, the events are withheld until a later report of the watch confirms the hold
   */
  lapsed(
    event: Conclusion & { readonly kind: 'lapsed' },
    certainty: 'suspected' | 'confirmed',
    claim: WindowClaim,
    stream: StreamFacts,
  ): boolean {
    if (this.#all.size >= MAX_HOLDS / 2 && !this.#evictOverdue()) return false;
    const awaited = this.#add({ ...event.hold, token: undefined, expiresUs: event.lapse.atUs }, claim);
    if (awaited === undefined) return false;
    Object.assign(awaited, { certainty: 'suspected', lapse: event.lapse });
    if (certainty === 'confirmed') this.#confirm(awaited);
    this.#advance(awaited, event, stream);
    return true;
  }

  /** @param whyNoStream undefined if a stream is open, or can open now */
  tick(whyNoStream: UnfollowedReason | undefined): void {
    const { clock, windowMs } = this.#options;
    const nowMs = clock.monoMs();
    const isTraceOff = whyNoStream !== undefined && !RECONNECTING.includes(whyNoStream);
    for (const awaited of this.#all) {
      const isUnread = awaited.progress === 'unread';
      awaited.wasTraceOff ||= isTraceOff;
      const isCutOff = awaited.gap === 'connection' && whyNoStream !== 'refused';
      const mayBeFailover = awaited.isGapBrief && isCutOff && !awaited.awaitsNewMaster;
      const isLongUnread =
        isUnread && nowMs >= awaited.unreadSinceMs + (mayBeFailover ? FAILOVER_MS : LAG_MS);
      if (isLongUnread) awaited.isGapBrief = false;
      if (isLongUnread || (isUnread && !awaited.awaitsNewMaster))
        awaited.gap ??= whyNoStream ?? (isLongUnread ? 'starting' : undefined);
      // This timeout is a fallback. Normally the tracer ends the wait earlier, with a `silent` event.
      if (isLongUnread || nowMs >= awaited.sinceMs + windowMs + LAG_MS)
        this.#endWait(awaited, { isUntraced: awaited.awaitsNewMaster === true });
      if (nowMs >= awaited.keepUntilMs) this.#drop(awaited);
    }
  }

  /**
   * Records that the stream has ended or, if `key` is given, no longer covers that key. Expired holds wait for the next
   * stream, and other unfinished holds are dropped.
   */
  interrupt(reason: UnfollowedReason, key?: string): void {
    for (const awaited of key === undefined ? this.#all : (this.#byKey.get(key) ?? [])) {
      if (isDone(awaited)) continue;
      const isChange = (reason === 'connection' || reason === 'moved') && hasExpired(awaited);
      awaited.isGapBrief = isChange && (awaited.isGapBrief ?? awaited.gap === undefined);
      if (!awaited.awaitsNewMaster) awaited.gap ??= reason;
      if (!hasExpired(awaited)) this.#drop(awaited);
      else if (awaited.progress !== 'unread')
        Object.assign(awaited, { progress: 'unread', unreadSinceMs: this.#options.clock.monoMs() });
    }
  }

  keys(): string[] {
    return [...this.#byKey.keys()];
  }

  /** Passes the holds of a key to the table of its new master. */
  moveTo(other: AwaitedHolds, key: string): void {
    this.interrupt('moved', key);
    for (const awaited of this.#byKey.get(key) ?? []) {
      const { owner, expiresUs } = awaited.hold;
      this.#remove(awaited);
      if (other.#ofExpiry(key, owner, expiresUs) === undefined) other.#keep(awaited);
    }
  }

  /** Ends all waits and empties the table. Call it when no further stream will open. */
  end(): void {
    for (const awaited of this.#all) this.#drop(awaited);
  }

  #add(hold: KnownHold, claim: WindowClaim): Awaited | undefined {
    if (this.#all.size >= MAX_HOLDS && !this.#evictOverdue()) return void this.#options.onEvicted();
    const sinceMs = this.#options.clock.monoMs();
    return this.#keep({
      hold,
      claim,
      sinceMs,
      certainty: 'expected',
      progress: 'unread',
      unreadSinceMs: sinceMs,
      lapse: undefined,
      gap: undefined,
      cutShort: undefined,
      next: undefined,
      withheld: [],
      sent: new Set(),
      openUntilMs: sinceMs + LAG_MS,
      keepUntilMs: sinceMs + LAG_MS,
    });
  }

  #keep(awaited: Awaited): Awaited {
    const { key } = awaited.hold;
    this.#all.add(awaited);
    this.#byKey.set(key, [...(this.#byKey.get(key) ?? []), awaited]);
    return awaited;
  }

  /** Removes the oldest hold, if its wait is over. */
  #evictOverdue(): boolean {
    const [oldest] = this.#all;
    if (!oldest?.sent.has('last')) return false;
    this.#remove(oldest);
    return true;
  }

  #confirm(awaited: Awaited): void {
    if (isConfirmed(awaited)) return;
    const { windowMs, waitForTokenMs } = this.#options;
    awaited.certainty = 'confirmed';
    if (!isDone(awaited)) {
      awaited.openUntilMs = awaited.sinceMs + windowMs + LAG_MS;
      awaited.keepUntilMs = awaited.sinceMs + (awaited.claim === 'none' ? windowMs : waitForTokenMs) + LAG_MS;
    }
    for (const event of awaited.withheld.splice(0)) this.#pass(awaited, event);
  }

  #advance(awaited: Awaited, event: Conclusion, { sinceUs }: StreamFacts): void {
    awaited.isEvicted ||= awaited.lapse?.by === 'evicted';
    // Confirm the hold without the watch, which may lag, if the key was evicted or the stream has certainly seen the
    // grant.
    if (event.kind === 'lapsed' && (awaited.isEvicted || isGrantSure(event.hold, sinceUs)))
      this.#confirm(awaited);
    awaited.progress = 'lapsed';
    const isLast = event.kind === 'late_release' || event.kind === 'unfollowed';
    if (isLast || (event.kind === 'silent' && !hasExpired(awaited))) this.#finish(awaited);
    if (isConfirmed(awaited)) this.#pass(awaited, event);
    else if (isDone(awaited) || awaited.withheld.length < MAX_WITHHELD_EACH) awaited.withheld.push(event);
  }

  #pass(awaited: Awaited, shown: Conclusion): void {
    const event = awaited.isEvicted ? asEviction(shown) : shown;
    const { clock, emit, onUnfollowed } = this.#options;
    const { sent, gap, hold, isStranded, wasTraceOff } = awaited;
    if (event.kind === 'silent') awaited.openUntilMs = Number.NEGATIVE_INFINITY;
    if (isStranded && !('proof' in event && event.proof === 'token')) return;
    if (event.kind === 'silent' || event.kind === 'unfollowed') {
      if (sent.has('last')) return;
      sent.add('last');
      // A brief gap is not counted. If the key has moved, that applies only once it was read on its new master.
      const isExcused =
        awaited.isOptional || (awaited.isGapBrief && (gap !== 'moved' || awaited.progress !== 'unread'));
      if (gap && !sent.has('lost') && !isExcused) onUnfollowed(gap, hold.resource);
      emit(gap ? { ...event, kind: 'unfollowed', ...(wasTraceOff && { wasTraceOff }) } : event);
      return;
    }
    if (event.kind === 'lapsed' || event.kind === 'lost') {
      if (sent.has(event.kind)) return;
      sent.add(event.kind);
    }
    if (event.kind === 'late_release') sent.add('last');
    if (event.kind === 'lost')
      awaited.openUntilMs = Math.min(awaited.openUntilMs, clock.monoMs() + RELEASE_WAIT_MS);
    emit(
      'proof' in event
        ? { ...event, next: nextHolderOf(awaited.next, event.next), ...(isStranded && { isStranded }) }
        : event,
    );
  }

  /** Sends the store the final event that it expects. If the holder sends its token later, that is still reported. */
  #endWait(awaited: Awaited, { isUntraced = false } = {}): void {
    if (isDone(awaited) || !isReported(awaited) || awaited.sent.has('last')) return;
    const { hold, cutShort, lapse = { by: 'expired', atUs: hold.expiresUs ?? 0 } } = awaited;
    const last = { kind: 'unfollowed', atUs: lapse.atUs, hold: tracedOf(hold), lapse } as const;
    this.#pass(awaited, cutShort ?? { ...last, ...(isUntraced && { isUntraced }) });
  }

  #finish(awaited: Awaited): void {
    awaited.progress = awaited.lapse ? 'ended' : 'given_up';
    awaited.keepUntilMs = this.#options.clock.monoMs() + LAG_MS;
  }

  /** Ends the wait for a hold for which the stream will produce no final event. */
  #giveUp(awaited: Awaited): void {
    this.#endWait(awaited);
    this.#finish(awaited);
  }

  #drop(awaited: Awaited): void {
    this.#endWait(awaited);
    this.#remove(awaited);
  }

  #remove(awaited: Awaited): void {
    const { key } = awaited.hold;
    const others = this.#byKey.get(key)?.filter((other) => other !== awaited) ?? [];
    if (others.length > 0) this.#byKey.set(key, others);
    else this.#byKey.delete(key);
    this.#all.delete(awaited);
  }

  #ofOwner(key: string, owner: string | undefined): Awaited[] {
    return this.#byKey.get(key)?.filter(({ hold }) => hold.owner === owner) ?? [];
  }

  #ofExpiry(key: string, owner: string | undefined, expiresUs: number | undefined): Awaited | undefined {
    return this.#ofOwner(key, owner).find(({ hold }) => isSameExpiry(hold.expiresUs, expiresUs));
  }
}

function isWaiting(awaited: Awaited, nowMs: number): boolean {
  const { openUntilMs, certainty, claim } = awaited;
  return nowMs < openUntilMs && !isDone(awaited) && certainty !== 'suspected' && claim !== 'none';
}

function isConfirmed({ certainty }: Awaited): boolean {
  return certainty === 'confirmed' || certainty === 'expired';
}

function isDone({ progress }: Awaited): boolean {
  return progress === 'ended' || progress === 'given_up';
}

/** Whether the store knows of the hold's end, from the watch or from the stream. */
function isReported(awaited: Awaited): boolean {
  return awaited.certainty === 'expired' || (awaited.lapse !== undefined && isConfirmed(awaited));
}

/**
 * Whether the hold was reported as expired or evicted. Other lapses are too uncertain to carry into the next stream.
 */
function hasExpired(awaited: Awaited): boolean {
  return isReported(awaited) && (awaited.isEvicted || (awaited.lapse?.by ?? 'expired') === 'expired');
}

function asEviction(event: Conclusion): Conclusion {
  return 'lapse' in event && event.lapse ? { ...event, lapse: { ...event.lapse, by: 'evicted' } } : event;
}

/**
 * Whether the stream had been open for a whole lease at the time of the grant. Before that, a holder from before the
 * stream may still have the lock, and a refused attempt looks like a grant, because MONITOR shows no replies.
 */
function isGrantSure({ grantedUs = 0, leaseMs = Infinity }: TracedHold, streamSinceUs: number): boolean {
  return grantedUs - streamSinceUs >= leaseMs * 1000;
}

/**
 * Chooses the next holder of a lock. The reading wins if the two sources differ, because it may have found an earlier
 * holder. If they agree, the stream wins, because only it has the grant time and the client's address.
 */
function nextHolderOf(
  read: TracedHold | undefined,
  streamed: TracedHold | undefined,
): TracedHold | undefined {
  return streamed && streamed.owner === read?.owner ? streamed : (read ?? streamed);
}

function tracedOf({ token: _token, expiresUs: _expiresUs, ...hold }: KnownHold): TracedHold {
  return { ...hold, client: undefined, peakUse: undefined };
}
