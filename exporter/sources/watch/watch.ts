// The watch subscribes to Redis's change notifications for the prefixes of lock keys, and reads each lock when it
// changes. This file runs it on all masters of one monitored database. `sweep` in a name means the periodic SCAN.

import type { Timer } from '../../../contract/clock.js';
import type { KeyPattern } from '../../libraries/patterns.js';
import type { Stall, TimeSpan } from '../../model/events.js';
import type { WatchPort, WatchReason } from '../../model/source-states.js';
import type { Deployment } from '../../redis/deployment.js';
import { readFailure } from '../../redis/errors.js';
import { MASTERS_REFRESH_MS, PerMaster } from '../../redis/per-master.js';
import type { InterruptedHold } from '../keys/interruption.js';
import { msToMultiple } from '../schedule.js';
import { FormerMasters } from './former-masters.js';
import { NodeWatch, type NodeWatchOptions } from './node-watch.js';
import { WatchedPrefixes } from './watched-prefixes.js';

export interface LiveWatchOptions
  extends Omit<
    NodeWatchOptions,
    | 'prefixes'
    | 'isFound'
    | 'onKeyChanged'
    | 'onChange'
    | 'onBlind'
    | 'onInterrupted'
    | 'hasKey'
    | 'formerMasters'
  > {
  readonly deployment: Pick<Deployment, 'nodes' | 'knownNodes'>;
  /** Patterns of lock keys, highest priority first. */
  readonly patterns: readonly KeyPattern[];
  /** Allows subscribing to the changes of all keys, if a list of prefixes cannot cover all locks. */
  readonly mayWatchAllKeys: boolean;
  /**
   * The patterns that begin with `*` may match no lock at all: they all come from lock libraries, and the user has
   * selected the application's locks with other patterns. Default false.
   */
  readonly mayBeUnused?: boolean;
  /**
   * Called with the key prefixes that get no notifications: at the start if there are any, and when they change later.
   */
  readonly onUnwatched: (prefixes: readonly string[]) => void;
  readonly port: WatchPort;
}

/** States in which every change of a watched key is read in time. */
const WORKING: ReadonlySet<WatchReason | undefined> = new Set(['ok', 'learned', 'partly']);

/** Reads all locks as they change, on every master. The periodic SCAN continues, and makes up for missed changes. */
export class LiveWatch {
  readonly #options: LiveWatchOptions;
  readonly #prefixes: WatchedPrefixes;
  readonly #nodes = new PerMaster<NodeWatch>();
  readonly #formerMasters = new FormerMasters();
  #timer: Timer | undefined;
  #published: WatchReason | undefined;
  #hasStarted = false;
  /** Monotonic time since which the changes of some master are missed. */
  #blindSinceMs: number | undefined;
  /** Monotonic time since which the changes of every master are read. */
  #workingSinceMs: number | undefined;
  readonly #firstPrefixes: readonly string[];

  constructor(options: LiveWatchOptions) {
    this.#options = options;
    this.#prefixes = new WatchedPrefixes(options.patterns, options.mayWatchAllKeys, options);
    this.#firstPrefixes = this.#prefixes.watched;
  }

  /** Whether every change of every lock is seen now. */
  get isComplete(): boolean {
    return this.#published === 'ok';
  }

  /**
   * Whether the changes of this key are read now.
   * @param name the key as a latin1 string
   */
  watches(name: string): boolean {
    return this.#watchOf(name)?.follows(this.#options.view.resourceOf(name)) ?? false;
  }

  /**
   * Monotonic time since which every change of this key has been read. Undefined if changes are missed now, or if the
   * key's prefix was added after the start.
   */
  watchedSinceMs(name: string): number | undefined {
    return this.#firstPrefixes.some((prefix) => name.startsWith(prefix)) ? this.#workingSinceMs : undefined;
  }

  /** The most recent period in which the master of this key did not reply. */
  lastStallOf(name: string): Stall | undefined {
    return this.#nodes.of(name)?.lastStall;
  }

  /** The latest monotonic time at which any master did not reply. */
  get stalledMs(): number {
    return Math.max(...[...this.#nodes.values()].map(({ lastStall }) => lastStall?.untilMs ?? -Infinity));
  }

  lastFailoverOf(name: string): TimeSpan | undefined {
    return this.#nodes.of(name)?.lastFailover;
  }

  /** How far the watch is behind Redis, on the master where it lags most. */
  get lagMs(): number {
    return Math.max(0, ...[...this.#nodes.values()].map(({ lagMs }) => lagMs));
  }

  /**
   * Queues all reads that were postponed in case MONITOR would explain their changes. Call it when MONITOR has stopped.
   */
  readPostponed(): void {
    for (const node of this.#nodes.values()) node.readPostponed();
  }

  get isOnReplica(): boolean {
    return [...this.#nodes.values()].some((node) => node.isOnReplica);
  }

  /**
   * Lists the holds that have not ended, including those whose subscription was interrupted and has not resumed yet.
   */
  *openHolds(): Iterable<InterruptedHold> {
    const waiting = [...this.#options.view.interrupted()];
    const names = new Set(waiting.map(({ key }) => key.name));
    yield* waiting;
    for (const node of this.#nodes.values())
      for (const hold of node.openHolds()) if (!names.has(hold.key.name)) yield hold;
  }

  /** Takes over, from the watch that this one replaces, the time since which changes have been missed. */
  inherit(old: LiveWatch): void {
    this.#blindSinceMs = old.#blindSinceMs;
  }

  start(): void {
    const { unwatched } = this.#prefixes;
    if (unwatched.length > 0) this.#options.onUnwatched(unwatched);
    this.#publish();
    void this.#refresh().catch(this.#options.onInternalError);
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#closeNodes();
  }

  /**
   * Call it after each periodic SCAN. Starts tracking the locks that the scan found, and subscribes to any new prefixes
   * that they reveal.
   */
  swept(): void {
    if (this.#timer === undefined) return;
    const { view } = this.#options;
    if (this.#prefixes.learn(view.values())) this.#widen();
    this.#openNodes();
    this.#adoptSwept();
  }

  /**
   * Sets the key patterns that `--discover` has found. They are watched too, but the user's patterns have priority
   * within the limit on prefixes.
   */
  setFound(patterns: readonly KeyPattern[]): void {
    const before = this.#prefixes.unwatched;
    const hasChanged = this.#prefixes.setFound(patterns);
    if (this.#timer === undefined) return;
    const { unwatched } = this.#prefixes;
    if (unwatched.length > before.length) this.#options.onUnwatched(unwatched);
    if (hasChanged) this.#widen();
    this.#openNodes();
  }

  #widen(): void {
    for (const node of this.#nodes.values())
      void node.setPrefixes(this.#prefixes.watched).catch(this.#options.onInternalError);
  }

  #adoptSwept(): void {
    for (const key of this.#options.view.values()) if (!key.hold) this.#watchOf(key.name)?.adopt(key);
  }

  #watchOf(name: string): NodeWatch | undefined {
    return this.#prefixes.covers(name) ? this.#nodes.of(name) : undefined;
  }

  #closeNodes(): void {
    for (const node of this.#nodes.values()) node.close();
    this.#nodes.clear();
  }

  async #refresh(): Promise<void> {
    const { clock, deployment, view } = this.#options;
    this.#timer = clock.setTimer(
      () => void this.#refresh().catch(this.#options.onInternalError),
      msToMultiple(clock.monoMs(), MASTERS_REFRESH_MS),
    );
    if (this.#prefixes.review(clock.monoMs())) {
      this.#options.onUnwatched(this.#prefixes.unwatched);
      this.#widen();
    }
    // Ask for the current masters after an interruption, instead of using the cached list. A master that has stopped
    // replying may be replaced long before the next SCAN refreshes that list.
    const mayBeReplaced = view.hasInterrupted || (this.#hasStarted && this.#published === 'starting');
    const set = await (mayBeReplaced ? deployment.nodes() : deployment.knownNodes()).catch(readFailure);
    if (!('masters' in set) || this.#timer === undefined) return;
    this.#nodes.update(set, (node) => node.close());
    this.#openNodes();
  }

  #openNodes(): void {
    const options: NodeWatchOptions = {
      ...this.#options,
      prefixes: this.#prefixes.watched,
      formerMasters: this.#formerMasters,
      isFound: (name) => this.#prefixes.isFound(name),
      onKeyChanged: () => this.#prefixes.countChange(),
      onChange: () => this.#publish(),
      onBlind: (sinceMs) => this.#options.port.watchWasBlind(sinceMs),
      onInterrupted: (heardMs) => {
        this.#blindSinceMs = Math.min(heardMs, this.#blindSinceMs ?? heardMs);
      },
      // Also accept a key whose master has no `NodeWatch` yet. That master has just taken over, so the key may have
      // been on `node` until the failover.
      hasKey: (node, name) => this.#nodes.masterOf(name) === node || this.#nodes.of(name) === undefined,
      // Request no extra SCAN for the first subscription, because the exporter scans at startup anyway.
      sweepSoon: () => (this.#hasStarted ? this.#options.sweepSoon() : this.#adoptSwept()),
    };
    if (options.prefixes.length > 0) this.#nodes.fill((master) => new NodeWatch(master, options));
    this.#publish();
  }

  /** The watch counts as working only if it works on every master. */
  #reason(): WatchReason {
    if (this.#prefixes.watched.length === 0) return 'patterns';
    const states = [...this.#nodes.values()].map(({ state }) => state);
    if (states.length === 0) return 'starting';
    const broken = states.find((state) => !WORKING.has(state));
    return broken ?? (states.includes('partly') ? 'partly' : this.#prefixes.coverage);
  }

  #publish(): void {
    const reason = this.#reason();
    if (this.#blindSinceMs !== undefined) this.#options.port.watchWasBlind(this.#blindSinceMs);
    const isReading = WORKING.has(reason) || reason === 'lagging' || reason === 'overloaded';
    if (isReading) this.#blindSinceMs = undefined;
    this.#workingSinceMs = isReading ? (this.#workingSinceMs ?? this.#options.clock.monoMs()) : undefined;
    if (reason === this.#published) return;
    this.#published = reason;
    this.#options.port.watchChanged(reason, WORKING.has(reason) ? this.#options.clock.wallMs() : undefined);
    this.#hasStarted ||= reason !== 'starting';
  }
}
