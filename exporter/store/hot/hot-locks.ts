import { isShared } from '../../../contract/forms.js';
import type { AcquireEvent, LockEvent, ReleaseEvent, RenewEvent } from '../../../contract/wire/event.js';
import type { ObservedEvent } from '../../model/events.js';
import type { HotLock } from '../../model/figures.js';
import { SATURATED_BUSY } from '../../model/hot-choice.js';
import type { HeldKeyReading } from '../../sources/client/held-keys.js';
import { type Candidate, SeriesChoice } from './series-choice.js';
import { type KeyCount, SpaceSaving } from './space-saving.js';

/** The busiest locks of one time window. */
export interface HotReport {
  readonly windowMs: number;
  /** Monotonic time at which the window ended; undefined before the first window is over. */
  readonly endedMonoMs: number | undefined;
  /** Acquire attempts on all locks; `null` if locks were in use but no client reported attempts. */
  readonly attempts: number | null;
  /** Largest overcount of any lock. Every lock with more attempts than this is in the report. */
  readonly errorBound: number;
  readonly locks: readonly HotLock[];
}

export interface HotKeysOptions {
  /** Length of a window. */
  readonly windowMs: number;
  /** Number of locks tracked at a time. A count's error is at most the window's attempts divided by this. */
  readonly capacity: number;
  /** Number of locks that get their own metric series. */
  readonly shown: number;
}

/** A lock that is held now. */
export interface CurrentHold {
  readonly lock: string;
  readonly key: string;
  readonly resource: string;
  readonly owner: string;
  readonly heldMs: number;
  readonly leftMs: number;
}

/** Facts that the hot-lock report needs and cannot get from lock events. */
export interface HotContext {
  /**
   * The locks that have been held the longest and are still held. Without this list, a lock that is neither acquired
   * nor renewed during a time window would be missing from that window's report.
   */
  readonly longestHeld: () => readonly CurrentHold[];
  readonly isHeldByDesign: (resource: string, lock: string) => boolean;
  /** Whether MONITOR shows the failed attempts to acquire this resource's locks. */
  readonly knowsAttempts: (resource: string) => boolean;
  /** Whether callers of this resource are meant to skip their work if the lock is held. Default: no. */
  readonly isSkippingMeant?: (resource: string) => boolean;
}

const NO_CONTEXT: HotContext = {
  longestHeld: () => [],
  isHeldByDesign: () => false,
  knowsAttempts: () => true,
};

export const DEFAULT_HOT_KEYS: HotKeysOptions = {
  windowMs: 60_000,
  capacity: 1024,
  shown: 10,
};

/**
 * Finds the locks with the most acquire attempts or the most held time, in fixed time windows and bounded memory. Where
 * attempts are unknown, successful acquisitions count instead. Events are timed when the exporter receives them, so the
 * events of a delayed batch may fall in a later window.
 */
export class HotKeys {
  readonly #options: HotKeysOptions;
  readonly #context: HotContext;
  #window: HotWindow;
  /** When the exporter last finished reading the keys that lock clients report as held. */
  #lastSampleMs = Number.NEGATIVE_INFINITY;
  #report: HotReport;
  #longestHeld: readonly CurrentHold[] = [];
  readonly #series: SeriesChoice;
  /** The locks of the last full window, with their keys in base64 where clients reported them. */
  #lastKeys = new Map<string, string | undefined>();

  /** @param startMonoMs the beginning of the first window, which may lie in the past */
  constructor(startMonoMs: number, options: HotKeysOptions = DEFAULT_HOT_KEYS, context = NO_CONTEXT) {
    this.#options = options;
    this.#context = context;
    this.#series = new SeriesChoice(2 * options.capacity);
    this.#window = new HotWindow(startMonoMs, options.capacity);
    this.#report = {
      windowMs: options.windowMs,
      endedMonoMs: undefined,
      attempts: 0,
      errorBound: 0,
      locks: [],
    };
  }

  applyEvent(event: LockEvent, nowMonoMs: number): void {
    if (nowMonoMs >= this.endsMonoMs) this.tick(nowMonoMs);
    this.#window.applyEvent(event, nowMonoMs);
  }

  /** Stores the key of a lock, if the current window tracks that lock. */
  applyKey(lock: string, keyBase64: string): void {
    this.#window.applyKey(lock, keyBase64);
  }

  applyWatched(event: ObservedEvent, lock: string, nowMonoMs: number): void {
    this.tick(nowMonoMs);
    this.#window.applyWatched(event, lock, nowMonoMs);
  }

  /** Counts a failed acquire attempt seen in MONITOR. Successful attempts arrive through {@link applyWatched}. */
  applyRefused(lock: string, resource: string, nowMonoMs: number): void {
    this.tick(nowMonoMs);
    this.#window.applyRefused(lock, resource, nowMonoMs);
  }

  /** Records that callers were seen waiting for this lock in the current window. */
  waitedFor(lock: string): void {
    this.#window.waitedFor(lock);
  }

  /**
   * Applies what Redis has in the keys that lock clients report as held. If a key is gone or has another owner, its
   * hold stops counting as busy time.
   */
  heldKeysRead(readings: readonly HeldKeyReading[], nowMonoMs: number): void {
    this.tick(nowMonoMs);
    for (const reading of readings) {
      const owner = reading.state === 'there' ? reading.owner : undefined;
      if (owner !== null) this.#window.keyRead(reading.lock, owner, this.#lastSampleMs, nowMonoMs);
    }
  }

  heldSampleEnded(nowMonoMs: number): void {
    this.#lastSampleMs = nowMonoMs;
  }

  /** Closes the window if it is over, and returns whether it did. Call it regularly. */
  tick(nowMonoMs: number): boolean {
    const { windowMs } = this.#options;
    const endMs = this.endsMonoMs;
    if (nowMonoMs < endMs) return false;
    this.#longestHeld = this.#context.longestHeld();
    for (const held of this.#longestHeld) this.#window.applyHeld(held, nowMonoMs);
    this.#report = this.#close(endMs);
    // Keep the windows aligned, even if several have passed since the last call.
    this.#window = this.#window.next(endMs + Math.floor((nowMonoMs - endMs) / windowMs) * windowMs);
    return true;
  }

  /** Monotonic time at which the current window ends. */
  get endsMonoMs(): number {
    return this.#window.startMs + this.#options.windowMs;
  }

  /** The locks of the last full window, the most used first. */
  report(): HotReport {
    return this.#report;
  }

  /**
   * The key name for a lock id, if the lock was among the longest held in the last window. Key names normally come from
   * a lock's recent events, which such a lock may not have.
   */
  keyOf(lock: string): string | undefined {
    return this.#longestHeld.find((held) => held.lock === lock)?.key;
  }

  /**
   * The key that a client has reported for a lock of this window or the last, in base64. It is not verified against the
   * lock id.
   */
  reportedKeyOf(lock: string): string | undefined {
    return this.#window.countsOf(lock)?.keyBase64 ?? this.#lastKeys.get(lock);
  }

  /**
   * Whether a lock's key is worth asking clients for: none has reported it, and the lock had several attempts in this
   * window or was also used in the last.
   */
  lacksKeyOf(lock: string): boolean {
    if (this.reportedKeyOf(lock) !== undefined) return false;
    return this.#lastKeys.has(lock) || (this.#window.countsOf(lock)?.attempts ?? 0) > 1;
  }

  /** The locks that get their own series. */
  hottest(mayHaveSeries: (lock: HotLock) => boolean = () => true): readonly HotLock[] {
    return this.#series.choose(this.#options.shown, mayHaveSeries);
  }

  #close(endMs: number): HotReport {
    const { windowMs } = this.#options;
    const candidates = this.#window
      .list(endMs)
      .map((one) => candidateOf(one, describeLock(one, windowMs, this.#context), endMs));
    const locks = candidates.map(({ hot }) => hot);
    this.#series.windowEnded(candidates);
    this.#lastKeys = new Map(locks.map(({ lock }) => [lock, this.reportedKeyOf(lock)]));
    const { attempts, errorBound } = this.#window;
    return { windowMs, endedMonoMs: endMs, attempts, errorBound, locks };
  }
}

function candidateOf({ facts, heldMs }: CountedLock, hot: HotLock, endMs: number): Candidate {
  const { grants, holds, carriedMs, running, contended, hadWaiters, gaveUp } = facts;
  const runningMs = running && running.untilMs >= endMs ? endMs - running.sinceMs : 0;
  return {
    hot,
    holds: Math.max(holds, grants + Number(carriedMs > 0)),
    heldMs,
    lastingMs: Math.max(carriedMs, runningMs),
    hadWaiters: hadWaiters || contended + gaveUp > 0,
  };
}

function describeLock(
  { key: lock, count, error, facts, heldMs, longestMs }: CountedLock,
  windowMs: number,
  context: HotContext,
): HotLock {
  const { resource, isReported, attempts, contended, holds, workMs, hadWaiters } = facts;
  const knowsAttempts = isReported || (attempts > 0 && context.knowsAttempts(resource));
  const isHeldByDesign = context.isHeldByDesign(resource, lock);
  const busyRatio = Math.min(1, heldMs / windowMs);
  return {
    lock,
    resource,
    attempts: isReported ? Math.floor(count) : null,
    attemptsError: isReported ? Math.floor(error) : null,
    contendedRatio: knowsAttempts ? contended / Math.max(1, attempts) : null,
    refusedAttempts: knowsAttempts ? contended : null,
    isSaturated: !isHeldByDesign && busyRatio >= SATURATED_BUSY && (contended > 0 || hadWaiters),
    isHeldByDesign,
    holds,
    busyRatio,
    headroomRatio: 1 - busyRatio,
    meanHoldMs: holds === 0 ? null : workMs / holds,
    ...(isReported && {
      gaveUpCalls: context.isSkippingMeant?.(resource) ? 0 : facts.gaveUp,
      longestHoldMs: longestMs,
    }),
  };
}

/** The counts of one lock over a window. They may change with the next event. */
interface CountedLock extends KeyCount<Readonly<LockCounts>> {
  /** Time for which the lock was held within the window. */
  readonly heldMs: number;
  /** The longest hold, including the one that still runs. */
  readonly longestMs: number;
}

/** Whether a call ended without the lock because somebody else held it, and not because of Redis or its own options. */
function hasGivenUp(event: AcquireEvent): boolean {
  if (!('reason' in event)) return event.outcome === 'contended';
  if (event.reason === 'deadline') return event.attempts > 0;
  // A caller's signal may be its time limit. The call was waiting for the lock if it had already tried again.
  return event.reason === 'wait_limit' || (event.reason === 'signal' && event.attempts > 1);
}

/** A hold without a release is timed by the arrival of its events, which is too inexact below this length. */
const MIN_ESTIMATED_MS = 5000;

/** The time from a hold's grant until now, or until the end of its lease. 0 if that is too short to estimate. */
function ageOf(hold: RunningHold | undefined, nowMs: number): number {
  const ageMs = hold ? Math.min(nowMs, hold.untilMs) - hold.sinceMs : 0;
  return ageMs < MIN_ESTIMATED_MS ? 0 : ageMs;
}

/** When a hold of at least this length ends, its lock is added to the window's counters if it is not in them. */
const LONG_HOLD_MS = 500;

/**
 * Count given to a lock that is held but had no acquire attempt in the window. It is the smallest positive number, so
 * such a lock is evicted first.
 */
const NO_ATTEMPT = Number.MIN_VALUE;

/** Maximum size of one lock's `estimatedMs` map, which normally has about one entry for each client. */
const MAX_ESTIMATED = 256;

interface RunningHold {
  readonly owner: string;
  readonly isShared: boolean;
  /** Redis's clock at the grant, if a lock client has reported it. */
  readonly grantUs?: number | undefined;
  sinceMs: number;
  /**
   * Latest possible end of the lease: when the exporter received the acquisition or renewal, plus the lease. The lock
   * stops counting as busy then, even without a release.
   */
  untilMs: number;
}

/** Counts of one lock since the window began to track it. */
class LockCounts {
  resource = '';
  /** A lock client reports this lock's attempts. */
  isReported = false;
  attempts = 0;
  contended = 0;
  gaveUp = 0;
  /** The longest of the holds that have ended. */
  longestMs = 0;
  hadWaiters = false;
  grants = 0;
  /** If the lock was already held when the window began: the age of that hold at that time. */
  carriedMs = 0;
  keyBase64: string | undefined = undefined;
  holds = 0;
  workMs = 0;
  /** Total duration of the holds that have ended. */
  heldMs = 0;
  running: RunningHold | undefined = undefined;
  /**
   * By owner: the estimated duration that was added to `heldMs` for a hold whose release was not reported yet. The true
   * duration replaces it when the report arrives.
   */
  estimatedMs: Map<string, number> | undefined = undefined;
}

/**
 * Counts the acquire attempts and holds of the busiest locks in one time window. An acquisition read from Redis ranks
 * like one attempt reported by a lock client.
 *
 * Readers count neither as busy time nor as holds, because any number of them can share a lock, and their holds would
 * dilute the share of writers that gave up.
 */
class HotWindow {
  readonly startMs: number;
  readonly #capacity: number;
  readonly #heaviest: SpaceSaving<LockCounts>;
  #attempts = 0;
  /** Time of the last event. */
  #nowMs: number;

  /** @param capacity locks counted at a time */
  constructor(startMs: number, capacity: number) {
    this.startMs = startMs;
    this.#capacity = capacity;
    this.#heaviest = new SpaceSaving(
      capacity,
      () => new LockCounts(),
      (counts) => counts.heldMs + this.#runningMs(counts, this.#nowMs),
    );
    this.#nowMs = startMs;
  }

  /** Attempts on all locks; `null` if locks were in use but no client reported an attempt. */
  get attempts(): number | null {
    return this.#attempts === 0 && this.#heaviest.total > 0 && !this.#hasReported() ? null : this.#attempts;
  }

  /** Largest overcount of any lock. */
  get errorBound(): number {
    return this.#heaviest.errorBound;
  }

  applyEvent(event: LockEvent, nowMs: number): void {
    this.#nowMs = nowMs;
    if (event.kind === 'acquire') this.#tried(event, nowMs);
    else if (event.kind === 'release' && event.form !== 'read') this.#released(event, nowMs);
    else if (event.kind === 'renew') this.#renewed(event, nowMs);
    else if (event.kind === 'lost') this.#lost(event.lock, event.owner, nowMs);
  }

  /** Applies a change of a lock that was read from Redis. Such events do not show failed acquire attempts. */
  applyWatched(event: ObservedEvent, lock: string, nowMs: number): void {
    const { kind, resource, owner = '', leaseMs = Number.POSITIVE_INFINITY } = event;
    if (event.library === 'rle-read') return;
    this.#nowMs = nowMs;
    if (kind === 'acquire' || kind === 'renew') {
      const counts = this.#heaviest.add(lock, kind === 'acquire' ? 1 : NO_ATTEMPT).facts;
      counts.resource = resource;
      if (kind === 'acquire') counts.grants += 1;
      if (kind === 'acquire' && event.source === 'trace') counts.attempts += 1;
      const { running } = counts;
      if (kind === 'renew' && running?.owner === owner && running.untilMs >= nowMs) {
        running.untilMs = nowMs + leaseMs;
        return;
      }
      this.#stop(counts, nowMs);
      counts.running = { owner, isShared: false, sinceMs: nowMs, untilMs: nowMs + leaseMs };
      return;
    }
    const counts =
      this.#find(lock) ??
      this.#readmit(lock, { resource, owner, holdMs: 'holdMs' in event ? event.holdMs : 0 });
    if (!counts) return;
    // Only released holds count as work time, because an expired hold lasts its whole lease even if the holder was
    // killed.
    const holdMs = kind === 'release' ? event.holdMs : undefined;
    if (holdMs !== undefined) {
      counts.holds += 1;
      counts.workMs += holdMs;
    }
    if (counts.running?.owner === owner) this.#stop(counts, nowMs);
  }

  applyRefused(lock: string, resource: string, nowMs: number): void {
    this.#nowMs = nowMs;
    const counts = this.#heaviest.add(lock, 1).facts;
    counts.resource = resource;
    counts.attempts += 1;
    counts.contended += 1;
  }

  /** Counts a lock that is still held as busy since its hold began, if the window's events account for less time. */
  applyHeld({ lock, resource, owner, heldMs, leftMs }: CurrentHold, nowMs: number): void {
    const known = this.#find(lock);
    if (known?.isReported) return;
    const counts = known ?? this.#heaviest.add(lock, NO_ATTEMPT).facts;
    const sinceMs = nowMs - heldMs;
    const countedMs = counts.heldMs + this.#runningMs(counts, nowMs);
    if (countedMs >= nowMs - Math.max(sinceMs, this.startMs)) return;
    const running = { owner, isShared: false, sinceMs, untilMs: nowMs + leftMs };
    Object.assign(counts, { resource, heldMs: 0, running });
  }

  applyKey(lock: string, keyBase64: string): void {
    const counts = this.#find(lock);
    if (counts) counts.keyBase64 = keyBase64;
  }

  countsOf(lock: string): Readonly<LockCounts> | undefined {
    return this.#find(lock);
  }

  waitedFor(lock: string): void {
    const counts = this.#find(lock);
    if (counts) counts.hadWaiters = true;
  }

  /**
   * Ends the running hold if the key in Redis has another owner, or is gone (`owner` is undefined). A hold that began
   * after the previous round of reads (`lastSampleMs`) is kept, because it may be newer than this read.
   */
  keyRead(lock: string, owner: string | undefined, lastSampleMs: number, nowMs: number): void {
    const counts = this.#find(lock);
    if (!counts?.running || counts.running.sinceMs >= lastSampleMs) return;
    if (counts.running.owner !== owner) this.#stopUnreleased(counts, nowMs);
  }

  /**
   * The tracked locks, the most attempts first.
   * @param endMs running holds count up to this time
   */
  list(endMs: number): CountedLock[] {
    return this.#heaviest.top(Infinity).map((one) => ({
      ...one,
      heldMs: one.facts.heldMs + this.#runningMs(one.facts, endMs),
      longestMs: Math.max(one.facts.longestMs, ageOf(one.facts.running, endMs)),
    }));
  }

  /** Creates the next window. Running holds carry over, so that a held lock is tracked even without new attempts. */
  next(startMs: number): HotWindow {
    const next = new HotWindow(startMs, this.#capacity);
    for (const { key, facts } of this.#heaviest.top(Infinity)) {
      const { resource, running, isReported } = facts;
      if (!running || running.untilMs <= startMs) continue;
      const carriedMs = startMs - running.sinceMs;
      Object.assign(next.#heaviest.add(key, NO_ATTEMPT).facts, { resource, running, isReported, carriedMs });
    }
    return next;
  }

  #hasReported(): boolean {
    return this.#heaviest.top(this.#capacity).some(({ facts }) => facts.isReported);
  }

  #tried(event: AcquireEvent, nowMs: number): void {
    const { attempts, outcome, resource } = event;
    const mayBeRefused = !('isNeverRefused' in event && event.isNeverRefused);
    const gaveUp = mayBeRefused && hasGivenUp(event);
    if (attempts === 0 && !gaveUp) return;
    const counts = this.#heaviest.add(event.lock, attempts || NO_ATTEMPT).facts;
    if (gaveUp) counts.gaveUp += 1;
    counts.resource = resource;
    counts.isReported = true;
    counts.attempts += attempts;
    this.#attempts += attempts;
    if (outcome === 'contended' || (outcome === 'timeout' && mayBeRefused)) counts.contended += attempts;
    if (outcome !== 'acquired') return;
    counts.contended += attempts - 1;
    counts.grants += 1;
    counts.keyBase64 = event.keyBase64 ?? counts.keyBase64;
    if (event.form === 'read') return;
    // Only the first of several shared holds is measured, so that no time counts twice.
    if (isShared(event.form) && counts.running?.isShared && counts.running.untilMs > nowMs) return;
    // Batches of different clients arrive out of order. If this acquisition is older than the running hold, keep the
    // running hold. The older hold's time is added when its release arrives.
    const { grantUs = 0, untilMs = 0 } = counts.running ?? {};
    if (untilMs > nowMs && (event.serverUs ?? Infinity) < grantUs) return;
    this.#stopUnreleased(counts, nowMs);
    counts.running = {
      owner: event.owner,
      grantUs: event.serverUs,
      isShared: isShared(event.form),
      sinceMs: nowMs,
      untilMs: nowMs + event.leaseMs,
    };
  }

  #renewed({ lock, owner, outcome, leaseMs }: RenewEvent, nowMs: number): void {
    const running = this.#find(lock)?.running;
    if (outcome === 'renewed' && running?.owner === owner) running.untilMs = nowMs + leaseMs;
  }

  #lost(lock: string, owner: string, nowMs: number): void {
    const counts = this.#find(lock);
    if (counts?.running?.owner === owner) this.#stop(counts, nowMs);
  }

  #released(event: ReleaseEvent, nowMs: number): void {
    const { lock, owner, holdMs } = event;
    const counts = this.#find(lock) ?? (event.lost ? undefined : this.#readmit(lock, event));
    if (!counts) return;
    counts.isReported = true;
    counts.holds += 1;
    counts.workMs += holdMs;
    if (!event.lost) counts.longestMs = Math.max(counts.longestMs, holdMs);
    // Use the duration that the lock client measured, because events arrive in batches, so their arrival times do not
    // show how long the hold took.
    if (counts.running?.owner === owner) {
      counts.running.sinceMs = nowMs - holdMs;
      this.#stop(counts, nowMs);
    } else if (!event.lost && !isShared(event.form)) {
      counts.heldMs += Math.min(holdMs, nowMs - this.startMs) - (counts.estimatedMs?.get(owner) ?? 0);
    }
    counts.estimatedMs?.delete(owner);
  }

  /**
   * Adds a lock to this window's counters when a long hold of it ends. The lock can be missing because it was acquired
   * in an earlier window, or because its counter was evicted.
   */
  #readmit(
    lock: string,
    { resource, owner, holdMs = 0 }: { resource: string; owner: string; holdMs?: number | undefined },
  ): LockCounts | undefined {
    if (holdMs < LONG_HOLD_MS) return undefined;
    const running = { owner, isShared: false, sinceMs: this.#nowMs - holdMs, untilMs: this.#nowMs };
    return Object.assign(this.#heaviest.add(lock, NO_ATTEMPT).facts, { resource, running });
  }

  /**
   * Ends the running hold like `#stop`, and remembers the time counted for it, so that a later report of its release
   * can correct that time.
   */
  #stopUnreleased(counts: LockCounts, nowMs: number): void {
    if (counts.running === undefined) return;
    counts.estimatedMs ??= new Map();
    if (counts.estimatedMs.size >= MAX_ESTIMATED) counts.running = undefined;
    else counts.estimatedMs.set(counts.running.owner, this.#runningMs(counts, nowMs));
    this.#stop(counts, nowMs);
  }

  /** Ends the running hold, if any, and adds its duration. */
  #stop(counts: LockCounts, nowMs: number): void {
    counts.heldMs += this.#runningMs(counts, nowMs);
    counts.longestMs = Math.max(counts.longestMs, ageOf(counts.running, nowMs));
    counts.running = undefined;
  }

  /** Duration of the running hold within this window. */
  #runningMs({ running }: LockCounts, nowMs: number): number {
    if (!running) return 0;
    return Math.max(0, Math.min(nowMs, running.untilMs) - Math.max(this.startMs, running.sinceMs));
  }

  #find(lock: string): LockCounts | undefined {
    return this.#heaviest.find(lock)?.facts;
  }
}
