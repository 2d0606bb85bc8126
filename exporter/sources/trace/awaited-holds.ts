import type { Clock } from '../../../contract/clock.js';
import { type ExpiredEvent, isSameExpiry, type ObservedEvent } from '../../model/events.js';
import type { KnownHold, TracedHold, TraceEvent } from './events.js';
import type { KeyHolders } from './seeding.js';

const MAX_HOLDS = 10_000;
const MAX_WITHHELD_EACH = 8;
/** The watch and the stream report the same end within this time of each other. */
const LAG_MS = 5000;
/** A holder that has shown up without a release keeps the window open for this long, because a release often follows. */
const RELEASE_WAIT_MS = 5000;

/** {@link AwaitedHolds} explains the states. Times are monotonic. */
interface Awaited {
  readonly hold: KnownHold;
  readonly sinceMs: number;
  certainty: 'expected' | 'suspected' | 'confirmed' | 'expired';
  progress: 'unread' | 'following' | 'lapsed' | 'ended' | 'given_up';
  /** The events of a hold that is not confirmed yet. */
  readonly withheld: TraceEvent[];
  /** A holder that a reading found in its place. */
  next: TracedHold | undefined;
  /** The hold needs a window until then, unless it is only suspected or is done. */
  openUntilMs: number;
  keepUntilMs: number;
}

export interface AwaitedHoldsOptions {
  readonly clock: Clock;
  readonly windowMs: number;
  /** How long the next holder keeps a window open. It is followed for `windowMs` while others do. */
  readonly waitMs: () => number;
  readonly emit: (event: TraceEvent) => void;
  readonly onEvicted: () => void;
}

/**
 * The holds of one server whose leases end, and whose holders are looked for. It picks their events from a stream that
 * may have begun in the middle of other holds, and so may be wrong about those.
 *
 * `certainty` says whether the hold was real, and was not released or renewed before the stream. Its events are withheld
 * in the first two states:
 * - `expected`: the watch knows the hold, and its lease is about to end.
 * - `suspected`: only the stream has shown its lapse. It keeps no window open.
 * - `confirmed`: by a reading within the stream, by a grant that the stream has seen for sure, or, if it was suspected,
 *   by the watch's report of an unknown end.
 * - `expired`: the watch has reported the expiry, from any other state. The store waits for a last event.
 *
 * `progress` says how far the stream has shown the hold. In the last two states the hold is done, and is kept only until
 * the watch has caught up:
 * - `unread`: its key has yet to be read within the stream.
 * - `following`: the tracer has the hold from that reading.
 * - `lapsed`: the stream has shown the lapse, from either state before.
 * - `ended`: the wait for the holder is over, after the lapse.
 * - `given_up`: the stream will show no lapse, because it has ended or has shown a renewal or a release.
 */
export class AwaitedHolds {
  readonly #options: AwaitedHoldsOptions;
  readonly #all = new Set<Awaited>();
  readonly #byKey = new Map<string, Awaited[]>();

  constructor(options: AwaitedHoldsOptions) {
    this.#options = options;
  }

  get needsWindow(): boolean {
    for (const awaited of this.#all) if (this.#isWaiting(awaited)) return true;
    return false;
  }

  keysToSeed(): string[] {
    return [...this.#all].filter(({ progress }) => progress === 'unread').map(({ hold }) => hold.key);
  }

  /** A lease is about to end. */
  expect(hold: KnownHold): void {
    if (this.#ofExpiry(hold.key, hold.owner, hold.expiresUs) === undefined) this.#add(hold);
  }

  /** The watch has reported an expiry. Returns false if the hold is not in the table. */
  expired({ key, owner, serverUs }: ExpiredEvent): boolean {
    const awaited = this.#ofExpiry(key, owner, serverUs);
    if (awaited === undefined) return false;
    this.#confirm(awaited);
    awaited.certainty = 'expired';
    return true;
  }

  follows({ key, owner, serverUs }: ExpiredEvent): boolean {
    const awaited = this.#ofExpiry(key, owner, serverUs);
    return awaited !== undefined && awaited.progress !== 'given_up';
  }

  /** The watch has reported a release, a renewal, or an end of unknown kind. */
  observed({ kind, key, owner }: ObservedEvent): void {
    const isUnknown = kind === 'unwatched' || kind === 'dropped';
    for (const awaited of this.#ofOwner(key, owner)) {
      // The watch knew this holder, so it is no guess of the stream. Only a seed could be outdated.
      if (isUnknown && awaited.certainty === 'suspected') this.#confirm(awaited);
      else if (!isUnknown && !isReported(awaited)) this.#remove(awaited);
    }
  }

  /** Takes a reading from within the stream. Returns the awaited holds that it does not show. */
  read(key: string, reading: KeyHolders | undefined): KnownHold[] {
    const over: KnownHold[] = [];
    for (const awaited of this.#byKey.get(key) ?? []) {
      if (awaited.progress !== 'unread') continue;
      awaited.progress = 'following';
      const { hold } = awaited;
      const [first] = reading?.holds ?? [];
      const same = reading?.holds.find(({ owner }) => owner === hold.owner);
      if (same === undefined) {
        awaited.next = first && tracedOf(first);
        over.push(hold);
      } else if (isSameExpiry(same.expiresUs, hold.expiresUs)) this.#confirm(awaited);
      else this.#giveUp(awaited);
    }
    return over;
  }

  /** Takes an event of the tracer. Returns false if it concerns no hold of the table. */
  take(event: TraceEvent, streamSinceUs: number): boolean {
    if (!('hold' in event) || event.kind === 'granted') return false;
    const { key, owner } = event.hold;
    const lapse = 'lapse' in event ? event.lapse : undefined;
    const open = this.#ofOwner(key, owner).filter((awaited) => !isDone(awaited));
    if (lapse === undefined) {
      for (const awaited of open) if (awaited.progress === 'following') this.#giveUp(awaited);
      return false;
    }
    const awaited =
      open.find(({ hold }) => isSameExpiry(hold.expiresUs, lapse.atUs)) ??
      open.findLast(() => lapse.by !== 'expired');
    if (awaited === undefined) return false;
    this.#advance(awaited, event, streamSinceUs);
    return true;
  }

  /** Keeps the events of a lapse that only the stream has shown so far, in case the watch reports it late. */
  suspect(event: TraceEvent, streamSinceUs: number): void {
    if (event.kind !== 'lapsed' || this.#all.size >= MAX_HOLDS / 2) return;
    const awaited = this.#add({ ...event.hold, token: undefined, expiresUs: event.lapse.atUs });
    if (awaited === undefined) return;
    awaited.certainty = 'suspected';
    this.#advance(awaited, event, streamSinceUs);
  }

  tick(): void {
    const nowMs = this.#options.clock.monoMs();
    for (const awaited of this.#all) if (nowMs >= awaited.keepUntilMs) this.#drop(awaited);
  }

  /** There is no stream any more. */
  interrupt(): void {
    for (const awaited of this.#all) if (!isDone(awaited)) this.#drop(awaited);
  }

  #add(hold: KnownHold): Awaited | undefined {
    if (this.#all.size >= MAX_HOLDS) return void this.#options.onEvicted();
    const sinceMs = this.#options.clock.monoMs();
    const awaited: Awaited = {
      hold,
      sinceMs,
      certainty: 'expected',
      progress: 'unread',
      withheld: [],
      next: undefined,
      openUntilMs: sinceMs + LAG_MS,
      keepUntilMs: sinceMs + LAG_MS,
    };
    this.#all.add(awaited);
    this.#byKey.set(hold.key, [...(this.#byKey.get(hold.key) ?? []), awaited]);
    return awaited;
  }

  #confirm(awaited: Awaited): void {
    if (isConfirmed(awaited)) return;
    awaited.certainty = 'confirmed';
    // The tracer normally ends the wait earlier, with `silent`.
    if (!isDone(awaited)) {
      awaited.keepUntilMs = awaited.sinceMs + this.#options.windowMs + LAG_MS;
      const waitMs = this.#options.waitMs();
      awaited.openUntilMs = waitMs < this.#options.windowMs ? awaited.sinceMs + waitMs : awaited.keepUntilMs;
    }
    for (const event of awaited.withheld.splice(0)) this.#pass(awaited, event);
  }

  #advance(awaited: Awaited, event: TraceEvent, streamSinceUs: number): void {
    // A watch that lags cannot confirm anything, but the stream alone is enough for a grant that it has seen for sure.
    if (event.kind === 'lapsed' && isGrantSure(event.hold, streamSinceUs)) this.#confirm(awaited);
    awaited.progress = 'lapsed';
    if (event.kind === 'late_release' || event.kind === 'silent' || event.kind === 'unfollowed')
      this.#finish(awaited);
    if (isConfirmed(awaited)) this.#pass(awaited, event);
    else if (isDone(awaited) || awaited.withheld.length < MAX_WITHHELD_EACH) awaited.withheld.push(event);
  }

  #pass(awaited: Awaited, event: TraceEvent): void {
    const { clock, emit } = this.#options;
    if (event.kind === 'lost')
      awaited.openUntilMs = Math.min(awaited.openUntilMs, clock.monoMs() + RELEASE_WAIT_MS);
    emit('next' in event ? { ...event, next: awaited.next ?? event.next } : event);
  }

  #finish(awaited: Awaited): void {
    awaited.progress = hasLapsed(awaited) ? 'ended' : 'given_up';
    awaited.keepUntilMs = this.#options.clock.monoMs() + LAG_MS;
  }

  /** The stream will not show a last event for this hold. */
  #giveUp(awaited: Awaited): void {
    const { hold } = awaited;
    const atUs = hold.expiresUs ?? 0;
    if (!isDone(awaited) && isReported(awaited))
      this.#options.emit({ kind: 'unfollowed', atUs, hold: tracedOf(hold), lapse: { by: 'expired', atUs } });
    this.#finish(awaited);
  }

  #drop(awaited: Awaited): void {
    this.#giveUp(awaited);
    this.#remove(awaited);
  }

  #remove(awaited: Awaited): void {
    const { key } = awaited.hold;
    const others = this.#byKey.get(key)?.filter((other) => other !== awaited) ?? [];
    if (others.length > 0) this.#byKey.set(key, others);
    else this.#byKey.delete(key);
    this.#all.delete(awaited);
  }

  #isWaiting(awaited: Awaited): boolean {
    if (isDone(awaited) || awaited.certainty === 'suspected') return false;
    return this.#options.clock.monoMs() < awaited.openUntilMs;
  }

  #ofOwner(key: string, owner: string | undefined): Awaited[] {
    return this.#byKey.get(key)?.filter(({ hold }) => hold.owner === owner) ?? [];
  }

  #ofExpiry(key: string, owner: string | undefined, expiresUs: number | undefined): Awaited | undefined {
    return this.#ofOwner(key, owner).find(({ hold }) => isSameExpiry(hold.expiresUs, expiresUs));
  }
}

function isConfirmed({ certainty }: Awaited): boolean {
  return certainty === 'confirmed' || certainty === 'expired';
}

function hasLapsed({ progress }: Awaited): boolean {
  return progress === 'lapsed' || progress === 'ended';
}

function isDone({ progress }: Awaited): boolean {
  return progress === 'ended' || progress === 'given_up';
}

/** Whether the store knows of the hold's end, from the watch or from the stream. */
function isReported(awaited: Awaited): boolean {
  return awaited.certainty === 'expired' || (hasLapsed(awaited) && isConfirmed(awaited));
}

/** Early in a stream, an attempt that was refused for an unseen holder looks like a grant. */
function isGrantSure({ grantedUs = 0, leaseMs = Infinity }: TracedHold, streamSinceUs: number): boolean {
  return grantedUs - streamSinceUs >= leaseMs * 1000;
}

function tracedOf({ token: _token, expiresUs: _expiresUs, ...hold }: KnownHold): TracedHold {
  return { ...hold, client: undefined, peakUse: undefined };
}
