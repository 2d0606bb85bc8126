import { isShared } from '../../contract/forms.js';
import type { AcquireEvent, LockEvent, ReleaseEvent, RenewEvent } from '../../contract/wire/event.js';
import type { ObservedEvent } from '../model/events.js';
import type { HotLock } from '../model/figures.js';
import type { HeldKeyReading } from '../sources/client/held-keys.js';
import { type KeyCount, SpaceSaving } from './space-saving.js';

/** The hot locks of a window. */
export interface HotReport {
  readonly windowMs: number;
  /** Monotonic time of its end; undefined before the first window is over. */
  readonly endedMonoMs: number | undefined;
  /** Attempts on all locks; `null` when all locks in use are only watched. */
  readonly attempts: number | null;
  /** No count is more than this above the true one, and every lock with more attempts is among those counted. */
  readonly errorBound: number;
  readonly locks: readonly HotLock[];
}

export interface HotKeysOptions {
  /** Length of a window. */
  readonly windowMs: number;
  /** Locks counted at a time; the error is at most the attempts of a window divided by it. */
  readonly capacity: number;
  /** Locks that get series of their own. */
  readonly shown: number;
}

export const DEFAULT_HOT_KEYS: HotKeysOptions = {
  windowMs: 60_000,
  capacity: 1024,
  shown: 10,
};

/**
 * Finds the locks with the most attempts or watched grants, in fixed windows and bounded memory, and says how busy each was. Times are those
 * of receipt, by this process's clock: a batch that comes late shifts its events by its delay.
 */
export class HotKeys {
  readonly #options: HotKeysOptions;
  #window: HotWindow;
  /** When the last sample of the held keys ended. */
  #lastSampleMs = Number.NEGATIVE_INFINITY;
  #report: HotReport;

  constructor(nowMonoMs: number, options: HotKeysOptions = DEFAULT_HOT_KEYS) {
    this.#options = options;
    this.#window = new HotWindow(nowMonoMs, options.capacity);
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

  applyWatched(event: ObservedEvent, lock: string, nowMonoMs: number): void {
    this.tick(nowMonoMs);
    this.#window.applyWatched(event, lock, nowMonoMs);
  }

  /** Applies a part of a sample. A hold whose key is gone stops counting as busy time. */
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

  /** Closes the window when it is over. Call it now and then. Returns whether it did. */
  tick(nowMonoMs: number): boolean {
    const { windowMs } = this.#options;
    const endMs = this.endsMonoMs;
    if (nowMonoMs < endMs) return false;
    this.#report = this.#describe(endMs);
    // After a silence of several windows the present one begins where it would have.
    this.#window = this.#window.next(endMs + Math.floor((nowMonoMs - endMs) / windowMs) * windowMs);
    return true;
  }

  /** Monotonic time at which the present window ends. */
  get endsMonoMs(): number {
    return this.#window.startMs + this.#options.windowMs;
  }

  /** The locks of the last full window, the hottest first. */
  report(): HotReport {
    return this.#report;
  }

  /** The locks that get their own series. */
  hottest(): readonly HotLock[] {
    return this.#report.locks.slice(0, this.#options.shown);
  }

  #describe(endMs: number): HotReport {
    const { windowMs } = this.#options;
    const locks = this.#window.list(endMs).map((one) => describeLock(one, windowMs));
    const { attempts, errorBound } = this.#window;
    return { windowMs, endedMonoMs: endMs, attempts, errorBound, locks };
  }
}

function describeLock({ key: lock, count, error, facts, heldMs }: CountedLock, windowMs: number): HotLock {
  const { resource, isReported, attempts, contended, holds, workMs } = facts;
  const busyRatio = Math.min(1, heldMs / windowMs);
  return {
    lock,
    resource,
    attempts: isReported ? Math.floor(count) : null,
    attemptsError: isReported ? Math.floor(error) : null,
    contendedRatio: isReported ? contended / Math.max(1, attempts) : null,
    holds,
    busyRatio,
    headroomRatio: 1 - busyRatio,
    meanHoldMs: holds === 0 ? null : workMs / holds,
  };
}

/** The counts of one lock over a window. They may change with the next event. */
interface CountedLock extends KeyCount<Readonly<LockCounts>> {
  /** For how long it was held in the window. */
  readonly heldMs: number;
}

/** Weight of a lock that is counted only because it is held: it is removed first. */
const NO_ATTEMPT = Number.MIN_VALUE;

interface RunningHold {
  readonly owner: string;
  readonly isShared: boolean;
  sinceMs: number;
  /** When its lease is over at the latest, counted from the receipt. Beyond it nobody holds the lock, dead or alive. */
  untilMs: number;
}

/** The counts of one lock since it is among the counted ones. */
class LockCounts {
  resource = '';
  /** A client reports its attempts. */
  isReported = false;
  attempts = 0;
  contended = 0;
  holds = 0;
  workMs = 0;
  /** Sum over the holds that have ended. */
  heldMs = 0;
  running: RunningHold | undefined = undefined;
}

/** Counts one window's attempts and holds of the most used locks. A watched grant weighs as much as one attempt. */
class HotWindow {
  readonly startMs: number;
  readonly #capacity: number;
  readonly #heaviest: SpaceSaving<LockCounts>;
  #attempts = 0;

  /** @param capacity locks counted at a time */
  constructor(startMs: number, capacity: number) {
    this.startMs = startMs;
    this.#capacity = capacity;
    this.#heaviest = new SpaceSaving(capacity, () => new LockCounts());
  }

  /** `null`: locks were in use, but no client reported an attempt. */
  get attempts(): number | null {
    return this.#attempts === 0 && this.#heaviest.total > 0 && !this.#hasReported() ? null : this.#attempts;
  }

  /** No count is more than this above the true one. */
  get errorBound(): number {
    return this.#heaviest.errorBound;
  }

  applyEvent(event: LockEvent, nowMs: number): void {
    if (event.kind === 'acquire') this.#tried(event, nowMs);
    else if (event.kind === 'release') this.#released(event, nowMs);
    else if (event.kind === 'renew') this.#renewed(event, nowMs);
    else if (event.kind === 'lost') this.#lost(event.lock, event.owner, nowMs);
  }

  /** Applies a change of a watched lock, of which the attempts are not known. */
  applyWatched(event: ObservedEvent, lock: string, nowMs: number): void {
    const { kind, resource, owner = '', leaseMs = Number.POSITIVE_INFINITY } = event;
    if (kind === 'acquire' || kind === 'renew') {
      const counts = this.#heaviest.add(lock, kind === 'acquire' ? 1 : NO_ATTEMPT).facts;
      counts.resource = resource;
      this.#stop(counts, nowMs);
      counts.running = { owner, isShared: false, sinceMs: nowMs, untilMs: nowMs + leaseMs };
      return;
    }
    const counts = this.#find(lock);
    if (!counts) return;
    // The length of a hold without a release may be that of a killed holder's lease.
    const holdMs = kind === 'release' ? event.holdMs : undefined;
    if (holdMs !== undefined) {
      counts.holds += 1;
      counts.workMs += holdMs;
    }
    if (counts.running?.owner === owner) this.#stop(counts, nowMs);
  }

  /**
   * Applies the owner that a sample found at a lock; undefined: nobody. A hold that was reported since the last sample
   * ended may be younger than the reading, and stays.
   */
  keyRead(lock: string, owner: string | undefined, lastSampleMs: number, nowMs: number): void {
    const counts = this.#find(lock);
    if (!counts?.running || counts.running.sinceMs >= lastSampleMs) return;
    if (counts.running.owner !== owner) this.#stop(counts, nowMs);
  }

  /** The counted locks, the most attempts first. @param endMs until when a running hold counts */
  list(endMs: number): CountedLock[] {
    return this.#heaviest
      .top(this.#capacity)
      .map((one) => ({ ...one, heldMs: one.facts.heldMs + this.#runningMs(one.facts, endMs) }));
  }

  /** The next window. A running hold goes on in it, and a lock that is held is worth counting though nobody tries to get it. */
  next(startMs: number): HotWindow {
    const next = new HotWindow(startMs, this.#capacity);
    for (const { key, facts } of this.#heaviest.top(this.#capacity)) {
      const { resource, running, isReported } = facts;
      if (running && running.untilMs > startMs)
        Object.assign(next.#heaviest.add(key, NO_ATTEMPT).facts, { resource, running, isReported });
    }
    return next;
  }

  #hasReported(): boolean {
    return this.#heaviest.top(this.#capacity).some(({ facts }) => facts.isReported);
  }

  #tried(event: AcquireEvent, nowMs: number): void {
    const { attempts, outcome, resource } = event;
    if (attempts === 0) return;
    const counts = this.#heaviest.add(event.lock, attempts).facts;
    counts.resource = resource;
    counts.isReported = true;
    counts.attempts += attempts;
    this.#attempts += attempts;
    if (outcome === 'contended' || outcome === 'timeout') counts.contended += attempts;
    if (outcome !== 'acquired') return;
    counts.contended += attempts - 1;
    // Only the first of several shared holds is measured, so that no time counts twice.
    if (isShared(event.form) && counts.running?.isShared && counts.running.untilMs > nowMs) return;
    this.#stop(counts, nowMs);
    counts.running = {
      owner: event.owner,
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

  #released({ lock, owner, holdMs }: ReleaseEvent, nowMs: number): void {
    const counts = this.#find(lock);
    if (!counts) return;
    counts.holds += 1;
    counts.workMs += holdMs;
    if (counts.running?.owner !== owner) return;
    // Receipt times only show the gap between batches, so the client's own measurement is used.
    counts.running.sinceMs = nowMs - holdMs;
    this.#stop(counts, nowMs);
  }

  /** The running hold, if there is one, has ended. */
  #stop(counts: LockCounts, nowMs: number): void {
    counts.heldMs += this.#runningMs(counts, nowMs);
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
