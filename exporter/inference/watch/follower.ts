import type { Clock } from '../../../contract/clock.js';
import type { LockKeys } from '../../libraries/patterns.js';
import type { GivenUp } from '../../model/source-states.js';
import type { DataSet } from '../../redis/data-set.js';
import type { SampledNode } from '../../redis/deployment.js';
import { channelsOf, evictionChannelOf, type OnRefused, type WatchMethod } from '../../redis/subscription.js';
import type { Disturbances } from '../../sources/keys/disturbances.js';
import type { KeyspaceView } from '../../sources/keys/keyspace.js';
import { ChangeRate, WatchAccount } from './budget.js';
import { ChangeReader, type Message } from './change-reader.js';
import type { Evictions } from './evictions.js';
import type { ReadPolicy } from './postponed.js';

/** Options of one store, for all its nodes. */
export interface FollowerOptions {
  readonly view: KeyspaceView;
  readonly lockKeys: LockKeys;
  /** One character for each byte. An empty prefix stands for all keys. */
  readonly prefixes: readonly string[];
  /** Called for each changed key under the prefixes, lock or not. */
  readonly onKeyChanged?: () => void;
  /** Whether only `--discover` has this key watched. Default: none. */
  readonly isFound?: (name: string) => boolean;
  /** The user says that notifications are on. Counts only where the server does not say. */
  readonly areNotificationsOn: boolean;
  /** Maximum changes of lock keys per second; undefined: only their cost counts. */
  readonly limit: number | undefined;
  readonly clock: Clock;
  /** Whether a page may depend on the exact time of a grant. Default: always. */
  readonly needsCloseTiming?: () => boolean;
  /** Default: every change is read at once. */
  readonly readPolicy?: ReadPolicy | undefined;
  /** Default: no work is given up. */
  readonly shedding?: WatchShedding | undefined;
  /** Called when a resource costs too much, and is only swept for a while. */
  readonly onSetAside: (resource: string) => void;
  /** Called when Redis refuses a subscription. */
  readonly onRefused?: OnRefused | undefined;
  /** Called when locks may have been lost unseen since this monotonic time. */
  readonly onBlind: (sinceMs: number) => void;
  /** Asks for a sweep, because changes were missed. */
  readonly sweepSoon: () => void;
  /** Called for an internal error. */
  readonly onInternalError: (error: unknown) => void;
}

/** The work of the watch that is given up while the exporter is short of CPU. */
export interface WatchShedding {
  changed(resource: string): void;
  readonly givesUp: (work: GivenUp) => boolean;
  /** Resources whose healthy holds are not counted, and those among them that are not followed at all. */
  readonly uncounted: ReadonlySet<string>;
  readonly unfollowed: ReadonlySet<string>;
}

/** Connects a follower to its stream and to its store's watch. */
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

/** Other keys with a watched prefix have a higher limit. They cost the server as much as locks, but are never read. */
const OTHERS_PER_LOCK = 10;

/** The server is checked every second, so a check may be late by about this time. */
const MISSED_MS = 2000;

/** Notifications that are no plain write. `undefined`: no change, or one that another notification reports too. */
const MESSAGES = new Map<string, Message | undefined>([
  ...['del', 'expired', 'rename_from', 'move_from'].map((event) => [event, 'end'] as const),
  ...['expire', 'hexpire'].map((event) => [event, 'ttl'] as const),
  ...['keymiss', 'new', 'overwritten', 'type_changed'].map((event) => [event, undefined] as const),
]);

/** Picks the changes of one store from a server's stream, for as long as the store misses none. */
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

  /** Call it when Redis reports these prefixes. */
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

  /** Stops following the resources that are given up now, and follows those again that are not. */
  applyShedding(): void {
    const [before, now] = [this.#unfollowed, this.#options.shedding?.unfollowed];
    if (now === undefined || now === before) return;
    this.#unfollowed = now;
    for (const resource of now) if (!before.has(resource)) this.reader.pause(resource);
    for (const resource of before) this.resume(resource);
  }

  /** Locks may have been dropped just now, and counted as released. */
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

  /** @param names `null` when any database was flushed */
  onNames(names: readonly string[] | null): void {
    if (names === null) {
      this.reader.flushed();
      this.#options.sweepSoon();
    }
    for (const name of names ?? []) if (this.#hasPrefix(name)) this.#onChange(name, 'end');
  }

  /** Returns whether the notification reports a change of this store. @param channels the pattern that matched */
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

  /** After an internal error a change is lost, so the stream has a gap. */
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
    // Found locks must not end the watch of those that the user selected.
    const isGiven = !isFound?.(key);
    if (isGiven) this.#rates.keys.add(1);
    if (!lockKeys.matches(key)) return;
    const name = view.mainKeyOf(key);
    const resource = view.resourceOf(name);
    // One command may cause a second notification, for its TTL.
    if (isGiven && (message !== 'ttl' || !reader.isUnread(name))) this.#rates.locks.add(1);
    if (!isGiven) account.found.add(resource);
    account.changed(resource);
    this.#options.shedding?.changed(resource);
    if (this.follows(resource)) reader.changed(name, message, resource);
  }
}
