import type { Clock } from '../../../contract/clock.js';
import { saysLock } from '../../libraries/key-shape.js';
import { ALL_KEYS } from '../../libraries/patterns.js';
import { sumBy } from '../../model/basics.js';
import { rethrowBug } from '../../model/internal-errors.js';
import { sleep } from '../../model/sleep.js';
import type { SampledNode } from '../../redis/deployment.js';
import { COMMAND_DUTY_SHARE, DutyBudget } from '../../redis/duty-budget.js';
import { ignoreFailure } from '../../redis/errors.js';
import { KEYS_PER_QUERY } from '../../redis/queries.js';
import { Scan } from '../../redis/scan.js';
import { channelsOf, type Subscription, subscribe, unsubscribe } from '../../redis/subscription.js';
import { FAST_TICK_MS, msToMultiple, SLOW_TICK_MS } from '../../sources/schedule.js';
import type { Novelty } from './novelty.js';
import type { ReadPace } from './read-pace.js';
import type { SeenKeys } from './seen-keys.js';
import type { TimeBudget } from './time-budget.js';
import { readsUnnoticed, ValueChoice } from './value-choice.js';

/**
 * Pause between two full SCANs: while change notifications arrive (`tracked`), while they are unavailable
 * (`untracked`), and while discovery has switched them off (`resting`). `refused` is added after a permission error.
 */
const PAUSE_MS = { tracked: 1000, untracked: 100, resting: 2000, refused: 30_000 } as const;
const IDLE_MS = 50;
/**
 * Estimated time that Redis needs to send one change notification, and to receive one request. A client can measure
 * neither.
 */
const MESSAGE_US = 5;
const REQUEST_US = 100;
/** Discovery unsubscribes from change notifications above this rate, because sending them costs Redis too much. */
const MAX_CHANGES_PER_SECOND = 20_000;
/**
 * Maximum number of keys that Redis has reported as changed and discovery has not read yet. Further keys would be read
 * too late to be useful, and are left to the full SCANs.
 */
const MAX_UNREAD_CHANGES = 500;

/** Limits on the load that continuous discovery puts on one server. */
export interface ScanLimits {
  readonly budget: TimeBudget;
  readonly pace: ReadPace;
}

/**
 * Samples the databases of one server. It repeats full scans, and in between reads each key that the server reports
 * as changed, which finds short locks. Only one request is in flight, so readings are in order.
 */
export class ServerWatch {
  /** One reader for each database, starting with the database in the Redis URL. Others may be appended at any time. */
  readonly readers: DatabaseReader[];
  /** `on` if the latest subscription to change notifications worked; otherwise why it did not. */
  tracking: 'on' | 'refused' | 'too_busy' | 'lost' = 'refused';
  hasFailed = false;
  readonly #home: DatabaseReader;
  readonly #clock: Clock;
  readonly #duty = new DutyBudget(COMMAND_DUTY_SHARE);
  readonly #budget: TimeBudget | undefined;
  readonly #pace: ReadPace | undefined;
  readonly #changed = new Set<string>();
  #subscription: Subscription | undefined;
  #isResting = false;
  #second = { startMs: 0, changes: 0 };
  #wake = () => {};

  /** @param limits undefined for the `discover` command, which scans faster because its user is waiting */
  constructor(home: DatabaseReader, clock: Clock, limits?: ScanLimits) {
    this.readers = [home];
    this.#home = home;
    this.#clock = clock;
    this.#budget = limits?.budget;
    this.#pace = limits?.pace;
  }

  /**
   * Subscribes to all key changes, until {@link rest}.
   * @throws StepFailure when the server cannot be read
   */
  async track(): Promise<void> {
    const { node } = this.#home;
    this.#isResting = false;
    await this.#home.advance(this.#clock.monoMs(), 0);
    const options = { prefixes: [''], channels: channelsOf(node.db, ['']), areNotificationsOn: false };
    this.#subscription = await subscribe(node, options, {
      onNames: (names) => this.#onChanged(names ?? []),
      onEvent: (name) => this.#onChanged([name]),
      onLost: (listener) => listener === this.#subscription?.listener && this.#stopTracking('lost'),
    }).catch(rethrowBug);
    this.tracking = this.#subscription ? 'on' : 'refused';
  }

  /** Reads keys until `isOver` returns true. A failed request is retried. */
  async run(isOver: () => boolean): Promise<void> {
    while (!isOver()) {
      if (this.#budget?.isSpent || this.#pace?.isSpent) {
        await sleep(this.#clock, IDLE_MS);
        continue;
      }
      const startMs = this.#clock.monoMs();
      const readings = this.#readings();
      const costUs = await this.#round(startMs).catch(ignoreFailure);
      this.#pace?.spend(this.#readings() - readings);
      this.hasFailed ||= costUs === undefined;
      this.#duty.spend(startMs, costUs ?? IDLE_MS * 1000);
      if (costUs) this.#budget?.spend(costUs + REQUEST_US);
      const waitMs = this.#duty.waitMs(this.#clock.monoMs());
      if (waitMs > 0) await sleep(this.#clock, waitMs);
      const nowMs = this.#clock.monoMs();
      const isDue = this.#mayScanAll() && this.readers.some((reader) => reader.isDue(nowMs));
      if (this.#changed.size === 0 && !isDue) await this.#idle();
    }
  }

  /** Unsubscribes from key changes. Safe to repeat. */
  rest(): void {
    this.#isResting = true;
    this.#changed.clear();
    this.#unsubscribe();
  }

  #mayScanAll(): boolean {
    return (this.#budget?.hasSpare ?? true) && (this.#pace?.hasSpare ?? true);
  }

  #readings(): number {
    return sumBy(this.readers, ({ readings }) => readings);
  }

  async #round(nowMs: number): Promise<number> {
    let costUs = await this.#readChanged(nowMs);
    const tracked = this.tracking === 'on' ? 'tracked' : 'untracked';
    const pauseMs = PAUSE_MS[this.#isResting ? 'resting' : tracked];
    for (const reader of this.#mayScanAll() ? this.readers : [])
      costUs += await reader.advance(nowMs, pauseMs);
    return costUs;
  }

  /**
   * Reads the changed keys in every database, because a CLIENT TRACKING notification does not name the database.
   * Returns the time that Redis spent, in µs.
   */
  async #readChanged(nowMs: number): Promise<number> {
    const changed = [...this.#changed].slice(0, KEYS_PER_QUERY);
    for (const name of changed) this.#changed.delete(name);
    const names = changed.filter((name) => this.readers.some((reader) => reader.admits(name, nowMs)));
    const missed = new Set(names.filter((name) => !this.#isFollowed(name)));
    let totalUs = 0;
    for (const reader of this.readers) {
      const { costUs, found } = await reader.read(names);
      totalUs += costUs;
      for (const name of found) missed.delete(name);
    }
    for (const name of missed) this.#home.seen.addBrief(name, this.readers.length);
    return totalUs;
  }

  #isFollowed(name: string): boolean {
    return this.readers.some(({ seen }) => seen.isFollowed(name));
  }

  #idle(): Promise<void> {
    const nowMs = this.#clock.monoMs();
    const isPolling = this.tracking !== 'on' && !this.#isResting;
    const tickMs = isPolling || this.readers.some((one) => one.isInPass(nowMs)) ? FAST_TICK_MS : SLOW_TICK_MS;
    return new Promise((resolve) => {
      const timer = this.#clock.setTimer(resolve, msToMultiple(nowMs, tickMs));
      this.#wake = () => {
        timer.cancel();
        resolve();
      };
    });
  }

  #onChanged(names: readonly string[]): void {
    const nowMs = this.#clock.monoMs();
    if (nowMs - this.#second.startMs >= 1000) this.#second = { startMs: nowMs, changes: 0 };
    this.#second.changes += names.length;
    this.#budget?.spend(names.length * MESSAGE_US);
    if (this.#second.changes > MAX_CHANGES_PER_SECOND) this.#stopTracking('too_busy');
    for (const name of names) {
      const { size } = this.#changed;
      const hasRoom = size < MAX_UNREAD_CHANGES || (size < 2 * MAX_UNREAD_CHANGES && saysLock(name));
      if (hasRoom && ALL_KEYS.matches(name)) this.#changed.add(name);
    }
    this.#wake();
  }

  #stopTracking(reason: 'too_busy' | 'lost'): void {
    if (this.#subscription === undefined) return;
    this.tracking = reason;
    this.#unsubscribe();
  }

  #unsubscribe(): void {
    const subscription = this.#subscription;
    this.#subscription = undefined;
    if (subscription) unsubscribe(subscription, this.#home.node);
  }
}

type StepEnd = Awaited<ReturnType<Scan['step']>>;

/** Reads the keys of one database on one server into a sample. */
export class DatabaseReader {
  readonly node: SampledNode;
  readonly seen: SeenKeys;
  /** Number of keys in the first full scan. */
  keys = 0;
  passes = 0;
  /** Number of keys that were listed or read so far. */
  readings = 0;
  readonly #scan: Scan;
  readonly #choice: ValueChoice;
  readonly #novelty: Novelty | undefined;
  /** How far Redis's clock is ahead of the monotonic one, as of the last poll. */
  #aheadMs = Number.POSITIVE_INFINITY;
  #steppedMs = 0;
  #nextPassMs = 0;
  #nextPollMs = 0;
  #unpolled: string[] = [];
  /**
   * Possible locks that existed when last read, but that the last full SCAN did not list. The next poll rereads them.
   */
  #missing = new Set<string>();

  /**
   * @param novelty slows the reader down while it finds nothing new; undefined for the `discover` command, which never
   *   slows down
   */
  constructor(node: SampledNode, seen: SeenKeys, novelty?: Novelty) {
    this.#novelty = novelty;
    this.node = node;
    this.seen = seen;
    this.#scan = new Scan(node, ALL_KEYS);
    this.#choice = new ValueChoice(seen);
  }

  isDue(nowMs: number): boolean {
    return nowMs >= this.#nextPollMs || this.#isStepDue(nowMs);
  }

  /** Whether a full SCAN is under way, with pauses of less than `SLOW_TICK_MS` between its steps. */
  isInPass(nowMs: number): boolean {
    return nowMs >= this.#nextPassMs && (this.#novelty?.stepPauseMs(nowMs) ?? 0) < SLOW_TICK_MS;
  }

  /** Whether a new or changed key is worth reading. See {@link Novelty.admits}. */
  admits(name: string, nowMs: number): boolean {
    return this.#novelty?.admits(name, nowMs) ?? true;
  }

  /**
   * Runs the next SCAN step, and rereads a batch of the possible locks that existed when last read, each if it is due.
   * Returns the time that Redis spent, in µs.
   */
  async advance(nowMs: number, pauseMs: number): Promise<number> {
    const scanUs = this.#isStepDue(nowMs) ? await this.#scanOnce(nowMs, pauseMs) : 0;
    if (nowMs < this.#nextPollMs) return scanUs;
    if (this.#unpolled.length === 0) this.#unpolled = this.#dueForPoll(nowMs);
    const { costUs, serverUs } = await this.read(this.#unpolled.splice(-KEYS_PER_QUERY));
    if (serverUs !== undefined) this.#aheadMs = serverUs / 1000 - nowMs;
    if (this.#unpolled.length === 0) this.#nextPollMs = nowMs + pauseMs;
    return scanUs + costUs;
  }

  /** Reads keys by name, and returns those that exist. */
  async read(
    names: readonly string[],
    source: 'scan' | 'change' = 'change',
  ): Promise<{ readonly costUs: number; readonly found: readonly string[]; readonly serverUs?: number }> {
    if (names.length === 0) return { costUs: 0, found: [] };
    this.readings += names.length;
    const { readings, serverUs, costUs } = await this.node.query(
      names.map((name) => Buffer.from(name, 'latin1')),
    );
    for (const [at, reading] of readings.entries())
      this.seen.add(names[at] ?? '', reading, serverUs / 1000, source);
    return { costUs, serverUs, found: names.filter((_, at) => readings[at]?.state !== 'gone') };
  }

  #isStepDue(nowMs: number): boolean {
    if (nowMs < this.#nextPassMs) return false;
    return this.passes === 0 || nowMs >= this.#steppedMs + (this.#novelty?.stepPauseMs(nowMs) ?? 0);
  }

  #dueForPoll(nowMs: number): string[] {
    return this.seen
      .held()
      .filter(
        (key) => this.#missing.delete(key.name) || !this.#novelty || key.isPollDue(nowMs + this.#aheadMs),
      )
      .map(({ name }) => name);
  }

  async #scanOnce(nowMs: number, pauseMs: number): Promise<number> {
    const readsAll = (await readsUnnoticed(this.node)) && (this.passes === 0 || !this.#novelty);
    this.#steppedMs = nowMs;
    const step = await (readsAll ? this.#readAll(nowMs) : this.#readChosen(nowMs));
    if (step.isLast) {
      this.#missing = new Set(this.#choice.endPass(nowMs));
      this.passes += 1;
      this.#nextPassMs = nowMs + pauseMs + (this.seen.hasUnreadable ? PAUSE_MS.refused : 0);
    }
    return step.costUs;
  }

  #readAll(nowMs: number): Promise<StepEnd> {
    return this.#scan.step(({ name, reading }, serverUs) => {
      this.#count(1);
      this.#choice.listed(name, nowMs);
      this.seen.add(name, reading, serverUs / 1000, 'scan');
    });
  }

  async #readChosen(nowMs: number): Promise<StepEnd> {
    const listed = await this.#scan.listNames();
    const unread = new Set(listed.names);
    let { costUs } = listed;
    this.#count(unread.size);
    // Choose again after each batch of reads, because once a key looks like a lock, more keys with similar names are
    // wanted.
    const choose = () => this.#choice.choose([...unread], nowMs, (name) => this.admits(name, nowMs));
    for (let chosen = choose(); chosen.length > 0; chosen = choose()) {
      costUs += await this.#readValues(chosen);
      for (const name of chosen) unread.delete(name);
    }
    return { costUs, isLast: listed.isLast };
  }

  /** Returns the time that Redis spent, in µs. */
  async #readValues(names: readonly string[]): Promise<number> {
    let totalUs = 0;
    for (let at = 0; at < names.length; at += KEYS_PER_QUERY) {
      const some = names.slice(at, at + KEYS_PER_QUERY);
      const { costUs, found } = await this.read(some, 'scan');
      totalUs += costUs;
      for (const name of some) if (!found.includes(name)) this.#choice.forget(name);
    }
    return totalUs;
  }

  #count(keys: number): void {
    if (this.passes === 0) this.keys += keys;
    this.readings += keys;
  }
}
