// Filters one server's change notifications (its "stream") for the lock keys of one store (monitored database), and
// passes them to a `ChangeReader`, which reads the keys. A resource is "followed" while its changed keys are read.
// Otherwise only the periodic SCAN sees its locks.

import type { Clock } from '../../../contract/clock.js';
import type { LockKeys } from '../../libraries/patterns.js';
import type { GivenUp } from '../../model/source-states.js';
import type { DataSet } from '../../redis/data-set.js';
import type { SampledNode } from '../../redis/deployment.js';
import { channelsOf, evictionChannelOf, type OnRefused, type WatchMethod } from '../../redis/subscription.js';
import type { Disturbances } from '../keys/disturbances.js';
import type { KeyspaceView } from '../keys/keyspace.js';
import { ChangeRate, WatchAccount } from './budget.js';
import { ChangeReader, type Message } from './change-reader.js';
import type { Evictions } from './evictions.js';
import type { ReadPolicy } from './postponed.js';

/** Options of one store, for all its nodes. */
export interface FollowerOptions {
  readonly view: KeyspaceView;
  readonly lockKeys: LockKeys;
  /** Key prefixes to get notifications for, as latin1 strings. An empty prefix stands for all keys. */
  readonly prefixes: readonly string[];
  /** Called for each changed key under the prefixes, lock or not. */
  readonly onKeyChanged?: () => void;
  /**
   * Whether this key is covered only because of `--discover`, not by the user's settings. Default: false for all keys.
   */
  readonly isFound?: (name: string) => boolean;
  /**
   * The user has declared that keyspace notifications are enabled. Used only if the server's configuration cannot be
   * read.
   */
  readonly areNotificationsOn: boolean;
  /** Maximum changes of lock keys per second. If undefined, only the budget for Redis's time limits them. */
  readonly limit: number | undefined;
  readonly clock: Clock;
  /**
   * Whether a paging alert may depend on exactly when a lock was granted. If so, Redis is pinged more often. Default:
   * always.
   */
  readonly needsCloseTiming?: () => boolean;
  /** Decides which reads may be postponed. Default: every changed key is read at once. */
  readonly readPolicy?: ReadPolicy | undefined;
  /** Says which work to skip while the exporter is short of CPU. Default: nothing is skipped. */
  readonly shedding?: WatchShedding | undefined;
  /** Called when reading a resource's changes costs too much, so that it is left to the periodic SCAN for a while. */
  readonly onSetAside: (resource: string) => void;
  /** Called when Redis refuses a subscription. */
  readonly onRefused?: OnRefused | undefined;
  /** Called when lost locks may have gone unnoticed since this monotonic time. */
  readonly onBlind: (sinceMs: number) => void;
  /** Requests an early SCAN, to make up for missed changes. */
  readonly sweepSoon: () => void;
  /** Called for an internal error. */
  readonly onInternalError: (error: unknown) => void;
}

/** Says which work on change notifications is skipped while the exporter is short of CPU. */
export interface WatchShedding {
  changed(resource: string): void;
  readonly givesUp: (work: GivenUp) => boolean;
  /**
   * `uncounted`: resources whose normally released holds are not counted now. `unfollowed`: the subset whose changed
   * keys are not read at all.
   */
  readonly uncounted: ReadonlySet<string>;
  readonly unfollowed: ReadonlySet<string>;
}

/** A follower's access to the server's stream, and to the `NodeWatch` that creates it. */
interface FollowerLink {
  readonly node: SampledNode;
  readonly method: WatchMethod;
  readonly stream: {
    readonly isMixed: boolean;
    readonly data: DataSet | undefined;
    readonly evictions: Evictions;
    ping(): Promise<boolean>;
    readOffset(node: SampledNode): Promise<number | undefined>;
  };
  readonly disturbances: Disturbances;
  /** Whether this server has the key, or had it until a failover. */
  readonly hasKey: (name: string) => boolean;
  readonly stop: (why: 'starting' | 'too_many_changes') => void;
}

/**
 * The rate limit for all keys under the prefixes is this many times the limit for lock keys. Notifications for non-lock
 * keys cost Redis just as much, but those keys are never read.
 */
const OTHERS_PER_LOCK = 10;

/**
 * How far back `missedEnds` reports that losses may have been missed. The server is checked only once a second, so an
 * eviction may be noticed about this late.
 */
const MISSED_MS = 2000;

/**
 * Meaning of the keyspace events that are not plain writes. Events that map to `undefined` are ignored, because they
 * change nothing or duplicate another event.
 */
const MESSAGES = new Map<string, Message | undefined>([
  ...['del', 'expired', 'rename_from', 'move_from'].map((event) => [event, 'end'] as const),
  ...['expire', 'hexpire'].map((event) => [event, 'ttl'] as const),
  ...['keymiss', 'new', 'overwritten', 'type_changed'].map((event) => [event, undefined] as const),
]);

/**
 * Picks the changes of one store from a server's stream. A follower is discarded as soon as a change may have been
 * missed.
 */
export class Follower {
  readonly node: SampledNode;
  prefixes: readonly string[] = [];
  readonly areNotificationsOn: boolean;
  readonly reader: ChangeReader;
  readonly account = new WatchAccount();
  readonly stop: FollowerLink['stop'];
  readonly #options: FollowerOptions;
  readonly #hasKey: FollowerLink['hasKey'];
  #formerPrefixes: readonly string[] = [];
  #channels: ReadonlySet<string> = new Set();
  #unfollowed: ReadonlySet<string> = new Set();
  readonly #rates: Readonly<Record<'locks' | 'keys', ChangeRate>>;

  constructor({ node, method, stream, disturbances, hasKey, stop }: FollowerLink, options: FollowerOptions) {
    const { clock, prefixes, limit = Number.POSITIVE_INFINITY } = options;
    this.node = node;
    this.#listenTo(prefixes);
    this.areNotificationsOn = options.areNotificationsOn;
    this.stop = stop;
    this.#options = options;
    this.#hasKey = hasKey;
    this.#rates = {
      locks: new ChangeRate(limit, clock.monoMs()),
      keys: new ChangeRate(limit * OTHERS_PER_LOCK, clock.monoMs()),
    };
    this.reader = new ChangeReader({
      ...options,
      node,
      disturbances,
      readOffset: () =>
        stream.data?.replication?.offset === undefined ? undefined : stream.readOffset(node),
      ping: () => stream.ping(),
      isNotified: method === 'notifications',
      isMixed: () => stream.isMixed,
      owns: (name) => this.owns(name),
      wasAbandoned: (name) => this.#wasAbandoned(name),
      checkEvictions: () => stream.evictions.check(node),
      onUnreadEviction: () => this.missedEnds(),
      onRead: (costUs) => this.account.read(costUs),
      onBroken: () => stop('starting'),
    });
  }

  get onRefused(): OnRefused | undefined {
    return this.#options.onRefused;
  }

  get isShortOfCpu(): boolean {
    return this.#options.shedding?.givesUp('search') ?? false;
  }

  /**
   * Switches to these prefixes, and stops following the locks outside them. Call it once the subscription covers the
   * new prefixes.
   */
  setPrefixes(prefixes: readonly string[]): void {
    this.#formerPrefixes = this.prefixes;
    this.#listenTo(prefixes);
    for (const key of this.#options.view.all())
      if (this.#wasAbandoned(key.name) && this.#hasKey(key.name)) this.reader.abandon(key);
  }

  #wasAbandoned(name: string): boolean {
    return !this.#hasPrefix(name) && this.#formerPrefixes.some((prefix) => name.startsWith(prefix));
  }

  #listenTo(prefixes: readonly string[]): void {
    const { db } = this.node;
    this.prefixes = prefixes;
    this.#channels = new Set([
      ...channelsOf(db, prefixes).map((one) => Buffer.from(one, 'latin1').toString()),
      evictionChannelOf(db),
    ]);
  }

  /** Whether the changes of this key are read here. */
  owns(name: string): boolean {
    return this.#hasPrefix(name) && this.#hasKey(name) && this.follows(this.#options.view.resourceOf(name));
  }

  follows(resource: string): boolean {
    return !this.account.isAside(resource) && !this.#unfollowed.has(resource);
  }

  /** Pauses the resources that were added to `shedding.unfollowed`, and resumes those that were removed from it. */
  applyShedding(): void {
    const [before, now] = [this.#unfollowed, this.#options.shedding?.unfollowed];
    if (now === undefined || now === before) return;
    this.#unfollowed = now;
    for (const resource of now) if (!before.has(resource)) this.reader.pause(resource);
    for (const resource of before) this.resume(resource);
  }

  /** Reports that Redis may just have evicted locks that were counted as released. */
  missedEnds(): void {
    const { clock, onBlind } = this.#options;
    onBlind(clock.monoMs() - MISSED_MS);
  }

  isOverLimit(nowMs: number): boolean {
    return Object.values(this.#rates).some((rate) => rate.isExceeded(nowMs, this.reader.heardMs));
  }

  pause(resource: string): void {
    this.reader.pause(resource);
    this.#options.onSetAside(resource);
  }

  resume(resource: string): void {
    if (!this.follows(resource)) return;
    this.reader.resume(resource);
    this.#options.sweepSoon();
  }

  /**
   * Handles a CLIENT TRACKING message.
   * @param names the changed keys; `null` when any database was flushed
   */
  onNames(names: readonly string[] | null): void {
    if (names === null) {
      this.reader.flushed();
      this.#options.sweepSoon();
    }
    for (const name of names ?? []) if (this.#hasPrefix(name)) this.#onChange(name, 'end');
  }

  /**
   * Handles a keyspace notification. Returns whether it reports a change in this store.
   * @param channels the subscribed channel pattern that matched
   */
  onEvent(name: string, event: string, channels: string): boolean {
    const message = MESSAGES.has(event) ? MESSAGES.get(event) : 'write';
    if (message === undefined || !this.#channels.has(channels)) return false;
    if (!this.#hasPrefix(name)) return false;
    if (event !== 'evicted') this.#onChange(name, message);
    else if (this.#options.lockKeys.matches(name)) this.reader.evicted(name);
    return true;
  }

  #hasPrefix(name: string): boolean {
    return this.prefixes.some((prefix) => name.startsWith(prefix));
  }

  /** Passes on a change. If that throws, the change is lost, so the follower stops and a new one is started. */
  #onChange(key: string, message: Message): void {
    try {
      this.#passChange(key, message);
    } catch (error) {
      this.#options.onInternalError(error);
      this.stop('starting');
    }
  }

  #passChange(key: string, message: Message): void {
    const { lockKeys, view, isFound } = this.#options;
    const { reader, account } = this;
    this.#options.onKeyChanged?.();
    // Keys that only `--discover` selected do not count toward the rate limits, because exceeding a limit also stops
    // the notifications for the user's own keys.
    const isGiven = !isFound?.(key);
    if (isGiven) this.#rates.keys.add(1);
    if (!lockKeys.matches(key)) return;
    const name = view.mainKeyOf(key);
    const resource = view.resourceOf(name);
    // Do not count a TTL event for a key that is already queued, because one command, such as SET with PX, causes both
    // a write event and a TTL event.
    if (isGiven && (message !== 'ttl' || !reader.isUnread(name))) this.#rates.locks.add(1);
    if (!isGiven) account.found.add(resource);
    account.changed(resource);
    this.#options.shedding?.changed(resource);
    if (this.follows(resource)) reader.changed(name, message, resource);
  }
}
