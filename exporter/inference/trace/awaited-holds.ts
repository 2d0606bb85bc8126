import type { Clock } from '../../../contract/clock.js';
import { type ExpiredEvent, isSameExpiry, type ObservedEvent } from '../../model/events.js';
import { FIRST_WAIT_MS, type WindowNeed } from './budget.js';
import type { Conclusion, KnownHold, Lapse, TracedHold, UnfollowedReason, WindowClaim } from './events.js';
import type { KeyHolders } from './seeding.js';

const MAX_HOLDS = 10_000;
const MAX_WITHHELD_EACH = 8;
/** The watch and the stream report the same end within this time of each other. A new stream gets as long to open. */
const LAG_MS = 5000;
/** A failover takes at most this long with Sentinel's defaults. Without a master, no holder can come back either. */
const FAILOVER_MS = 45_000;
/** A holder that has shown up without a release keeps the window open for this long, because a release often follows. */
const RELEASE_WAIT_MS = 5000;
/** A stream is missing for these reasons, although one is allowed. */
const RECONNECTING: readonly UnfollowedReason[] = ['connection', 'starting', 'internal_error'];

/** {@link AwaitedHolds} explains the states. Times are monotonic. */
interface Awaited {
  readonly hold: KnownHold;
  readonly claim: WindowClaim;
  readonly sinceMs: number;
  certainty: 'expected' | 'suspected' | 'confirmed' | 'expired';
  progress: 'unread' | 'following' | 'lapsed' | 'ended' | 'given_up';
  unreadSinceMs: number;
  /** Undefined until a stream has shown it. */
  lapse: Lapse | undefined;
  /** The events of a hold that is not confirmed yet. */
  readonly withheld: Conclusion[];
  /** The events that the store has had, because each new stream repeats them. `last` is the end of the wait. */
  readonly sent: Set<'lapsed' | 'lost' | 'last'>;
  /** Why no stream covered a part of the wait, in which the holder may have come back unseen. */
  gap: UnfollowedReason | undefined;
  /** Its only gaps were changes of the connection or the master, and no longer than such a change takes. */
  isGapBrief?: boolean;
  /** For a part of the wait no stream was allowed, as on a Redis that is too busy. */
  wasTraceOff?: boolean;
  /** It is not known to have expired under a holder, so its gap is not counted. */
  isOptional?: boolean;
  /** Redis has evicted it, or may have. A later stream takes that for an expiry. */
  isEvicted?: boolean;
  /** It ended in a failover, so the short time until the new master is traced is no gap. */
  awaitsNewMaster?: boolean;
  /** A deposed master still has it, and may get its release. The store waits for no event, and gets only a token. */
  isStranded?: boolean;
  /** The event with which the last stream gave it up. */
  cutShort: Conclusion | undefined;
  /** A holder that a reading found in its place. */
  next: TracedHold | undefined;
  /** The hold needs a window until then, unless it is only suspected, has no claim or is done. */
  openUntilMs: number;
  keepUntilMs: number;
}

/** The stream from which an event comes. */
export interface StreamFacts {
  readonly sinceUs: number;
  /** Why it follows the hold no further; undefined if it goes on. */
  readonly endsBy: UnfollowedReason | undefined;
}

export interface AwaitedHoldsOptions {
  readonly clock: Clock;
  /** After this time a holder counts as not seen. */
  readonly windowMs: number;
  /** For this time, which is at least `windowMs`, its token still proves a loss. */
  readonly waitForTokenMs: number;
  readonly emit: (event: Conclusion) => void;
  readonly onUnfollowed: (reason: UnfollowedReason, resource: string) => void;
  readonly onEvicted: () => void;
}

/**
 * The holds of one server whose leases end, and whose holders are looked for. It picks their events from a stream that
 * may have begun in the middle of other holds, and so may be wrong about those. A hold that has expired outlives its
 * stream: the next one looks for its token too, also on another master.
 *
 * `certainty` says whether the hold was real, and was not released or renewed before the stream. Its events are withheld
 * in the first two states:
 * - `expected`: the watch knows the hold, and its lease is about to end.
 * - `suspected`: only a window has shown its lapse. It keeps no window open.
 * - `confirmed`: by a reading within the stream, by a grant that the stream has seen for sure, or, if it was suspected,
 *   by the watch's report of an unknown end.
 * - `expired`: the watch has reported the expiry, from any other state. The store waits for a last event.
 *
 * `progress` says how far the present stream has shown the hold. In the last two states the hold is done, and is kept only
 * until the watch has caught up:
 * - `unread`: its key has yet to be read within a stream.
 * - `following`: the tracer has the hold from that reading.
 * - `lapsed`: the stream has shown the lapse, from either state before.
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

  /** Undefined if no holder needs a window. */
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

  /** The keys that a new stream must read: at once for holders that are awaited, and in time for older expiries. */
  unreadKeys(): { readonly urgent: string[]; readonly later: string[] } {
    const nowMs = this.#options.clock.monoMs();
    const keys = { urgent: [] as string[], later: [] as string[] };
    for (const awaited of this.#all)
      if (awaited.progress === 'unread')
        keys[isWaiting(awaited, nowMs) ? 'urgent' : 'later'].push(awaited.hold.key);
    return keys;
  }

  /** A lease is about to end. */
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

  /** Only a deposed master has the hold. It is awaited like an expired one, until {@link takeStranded}. */
  stranded(hold: KnownHold, claim: WindowClaim): void {
    if (this.#ofOwner(hold.key, hold.owner).some(({ isStranded }) => isStranded)) return;
    const awaited = this.#add(hold, claim);
    if (awaited === undefined) return;
    this.#confirm(awaited);
    Object.assign(awaited, { certainty: 'expired', isStranded: true });
  }

  /** Redis may have evicted the hold at its `expiresUs`, and no stream has shown whether it was released. */
  evicted(hold: KnownHold, claim: WindowClaim): void {
    // Redis may have named the key.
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
      // The watch knew this holder, so it is no guess of the stream. Only a seed could be outdated.
      if (isUnknown && awaited.certainty === 'suspected') this.#confirm(awaited);
      else if (!isUnknown && !isReported(awaited)) this.#remove(awaited);
      // The token has had the lock again between two streams, so its later commands refer to that hold.
      else if (!isUnknown && awaited.progress === 'unread' && serverUs > (awaited.hold.expiresUs ?? 0))
        this.#giveUp(awaited);
    }
  }

  /** Takes a reading from within the stream. Returns the awaited holds that it does not show. */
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

  /** The holds that had certainly expired at this reading, and of which the stream has shown nothing so far. */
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
   * Takes a lapse that the watch has not reported so far. Returns false if the table is too full.
   * @param certainty `suspected` keeps its events back, in case the watch reports it late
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
      // The tracer normally ends the wait earlier, with `silent`.
      if (isLongUnread || nowMs >= awaited.sinceMs + windowMs + LAG_MS)
        this.#endWait(awaited, { isUntraced: awaited.awaitsNewMaster === true });
      if (nowMs >= awaited.keepUntilMs) this.#drop(awaited);
    }
  }

  /** The stream has ended, or shows this key no more. Holds that have expired wait for the next one. */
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

  /** No stream will follow. */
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
    // A watch that lags cannot confirm anything, but the stream alone is enough for a grant that it has seen for sure.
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
      // A key that has moved must have been found on its new master.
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

  /** Gives the store the last event that it waits for. A token that comes back later is still passed on. */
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

  /** The stream will not show a last event for this hold. */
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

/** Only an expiry or an eviction is certain enough to be carried into another stream. */
function hasExpired(awaited: Awaited): boolean {
  return isReported(awaited) && (awaited.isEvicted || (awaited.lapse?.by ?? 'expired') === 'expired');
}

function asEviction(event: Conclusion): Conclusion {
  return 'lapse' in event && event.lapse ? { ...event, lapse: { ...event.lapse, by: 'evicted' } } : event;
}

/** Early in a stream, an attempt that was refused for an unseen holder looks like a grant. */
function isGrantSure({ grantedUs = 0, leaseMs = Infinity }: TracedHold, streamSinceUs: number): boolean {
  return grantedUs - streamSinceUs >= leaseMs * 1000;
}

/** A reading may have found an earlier holder than the stream. Of the same one, only the stream has time and address. */
function nextHolderOf(
  read: TracedHold | undefined,
  streamed: TracedHold | undefined,
): TracedHold | undefined {
  return streamed && streamed.owner === read?.owner ? streamed : (read ?? streamed);
}

function tracedOf({ token: _token, expiresUs: _expiresUs, ...hold }: KnownHold): TracedHold {
  return { ...hold, client: undefined, peakUse: undefined };
}
