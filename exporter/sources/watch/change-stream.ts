// Manages the subscription through which one Redis server reports changed keys. It uses CLIENT TRACKING (methods `push`
// and `redirect`) or keyspace notifications. Each store (monitored database) on the server receives its changes through
// a `Follower`.

import type { Clock } from '../../../contract/clock.js';
import { rethrowBug } from '../../model/internal-errors.js';
import type { ChangeConnection } from '../../redis/change-listener.js';
import type { HostPort } from '../../redis/connection-options.js';
import { type DataSet, isSameData, readOffset, wasFlushed, withFinalOffset } from '../../redis/data-set.js';
import type { SampledNode } from '../../redis/deployment.js';
import { ignoreFailure, isTransient, redisReasonOf, StepFailure } from '../../redis/errors.js';
import { SAME_TICK_MS } from '../../redis/info-reader.js';
import {
  areNotificationsOn,
  channelsOf,
  type OnRefused,
  OtherServerError,
  type Subscription,
  subscribe,
  unsubscribe,
  type WatchMethod,
} from '../../redis/subscription.js';
import { WatchBudget } from './budget.js';
import { Evictions } from './evictions.js';
import type { Follower } from './follower.js';
import { joinPrefixes, MAX_PREFIXES } from './watched-prefixes.js';

const CHECK_MS = 1000;
/** Pings that several stores ask for within this time are sent as one. */
const PING_BATCH_MS = 2;

interface ChangeStreamOptions {
  readonly clock: Clock;
  /** Registers this stream with the process-wide limit on changed keys that wait to be read. */
  readonly joinUnread: (used: () => number) => { limit(): number; leave(): void };
  /** Called once, when the stream has ended. */
  readonly onEnd: () => void;
}

/** A store's request to be notified of changed keys under some prefixes. */
interface Request {
  readonly node: SampledNode;
  readonly prefixes: readonly string[];
  readonly areNotificationsOn: boolean;
  readonly onRefused?: OnRefused | undefined;
}

interface JoinRequest extends Request {
  /**
   * Creates the store's follower. Called once the subscription is active, so that no later change is missed. Returns
   * undefined if the store has stopped meanwhile.
   */
  follow(method: WatchMethod): Follower | undefined;
}

/**
 * A subscription, and the command connection that it borrows from one store (`host`). With the method `redirect`,
 * CLIENT TRACKING is enabled on that connection.
 */
interface ActiveSubscription extends Subscription {
  readonly host: SampledNode;
  readonly connection: number;
  prefixes: readonly string[];
  readonly releaseHost: () => void;
}

/**
 * The key changes of one server. All stores on the server share one subscription, one cost budget and the periodic
 * checks of the server's state. The stream begins when the first follower joins, and ends when the last one leaves or
 * changes may have been missed.
 *
 * New prefixes are normally added to the running subscription. But Redis refuses a prefix that overlaps a tracked one,
 * and restarting the tracking would miss changes. In that case a second subscription with all prefixes is opened, and
 * then replaces the first. The subscription is also replaced when prefixes that are no longer needed cost too much.
 */
export class ChangeStream {
  readonly #options: ChangeStreamOptions;
  readonly #followers = new Set<Follower>();
  readonly #check = new ServerCheck();
  readonly evictions: Evictions;
  readonly #budget: WatchBudget;
  readonly #unread: ReturnType<ChangeStreamOptions['joinUnread']>;
  #subscription: ActiveSubscription | undefined;
  /** Promise chain that runs joins and prefix changes one at a time. */
  #joins: Promise<unknown> = Promise.resolve();
  readonly #requests = new Set<JoinRequest>();
  #databases = 0;
  #nextPing: Promise<boolean> | undefined;
  #isEnded = false;
  #isChecking = false;
  #checkedMs = Number.NEGATIVE_INFINITY;

  constructor(options: ChangeStreamOptions) {
    this.#options = options;
    this.evictions = new Evictions(this.#followers, options.clock);
    this.#budget = new WatchBudget(options.clock.monoMs());
    this.#unread = options.joinUnread(() => this.#countUnread());
  }

  /** Whether a message may be about the database of another store, because tracking does not name the database. */
  get isMixed(): boolean {
    return this.#subscription?.method !== 'notifications' && this.#databases > 1;
  }

  /** Identity and replication state of the server's data set, as of the last check. */
  get data(): DataSet | undefined {
    return this.#check.data;
  }

  /** The address that the Sentinels gave for this server. Undefined without Sentinels. */
  get masterAddress(): HostPort | undefined {
    return this.#subscription?.listener.masterAddress;
  }

  /** Subscribes to a store's prefixes, and adds its follower. Returns `failed` if the server cannot be reached now. */
  async join(request: JoinRequest): Promise<'joined' | 'refused' | 'failed' | 'other_server'> {
    this.#requests.add(request);
    this.#membersChanged();
    try {
      return await this.#runSerially(() => this.#join(request));
    } finally {
      this.#requests.delete(request);
      this.#membersChanged();
    }
  }

  /**
   * Replaces the prefixes of a follower without missing any change. Returns false if Redis refuses, or cannot be
   * reached now.
   */
  widen(follower: Follower, prefixes: readonly string[]): Promise<boolean> {
    const { node, areNotificationsOn, onRefused } = follower;
    return this.#runSerially(async () => {
      const method = await this.#cover({ node, prefixes, areNotificationsOn, onRefused }, follower).catch(
        rethrowBug,
      );
      if (method !== undefined) follower.setPrefixes(prefixes);
      return method !== undefined;
    });
  }

  /** Removes a follower. Its prefixes stay subscribed, even if no other follower needs them. */
  leave(follower: Follower): void {
    this.#followers.delete(follower);
    this.#membersChanged();
  }

  /**
   * Pings the subscription's connection. Resolves with true when all notifications that Redis had sent before the call
   * have arrived, or with false if the stream is lost.
   */
  ping(): Promise<boolean> {
    if (this.#followers.size <= 1) return this.#ping();
    this.#nextPing ??= new Promise((resolve) => {
      this.#options.clock.setTimer(() => {
        this.#nextPing = undefined;
        resolve(this.#ping());
      }, PING_BATCH_MS);
    });
    return this.#nextPing;
  }

  /**
   * Reads the master's replication offset. If there is none, the master may have been demoted to a replica. The offset
   * of its last write is then fetched at once, because the stream may end before the next periodic check.
   */
  async readOffset(node: SampledNode): Promise<number | undefined> {
    const offset = await readOffset(node.redis);
    if (offset !== undefined || this.data?.isReplica || this.data?.finalOffset !== undefined) return offset;
    const now = await node.readDataSet().catch(ignoreFailure);
    if (now && this.data) this.#check.data = withFinalOffset(this.data, now);
    return undefined;
  }

  /**
   * Runs the periodic checks of the budget and the server. It is called for every follower, but acts only for the
   * oldest, so that the checks run once per server.
   */
  async tick(follower: Follower, nowMs: number): Promise<void> {
    const [oldest] = this.#followers;
    const active = this.#subscription;
    if (follower !== oldest || active === undefined) return;
    // The command connection has reconnected. CLIENT TRACKING does not survive a reconnect of either the command
    // connection or the listening one.
    if (active.connection !== active.host.redis.connections()) return this.#end('starting');
    this.#review(nowMs);
    if (this.#isChecking || this.#isEnded) return;
    this.#isChecking = true;
    try {
      const isDue = Math.floor(nowMs / CHECK_MS) > Math.floor(this.#checkedMs / CHECK_MS);
      await this.#checkDatabases(active, follower, { nowMs, isDue });
      if (isDue) await this.#checkServer(active, nowMs);
    } catch (error) {
      ignoreFailure(error);
      this.#onLost(active.listener);
    } finally {
      this.#isChecking = false;
    }
  }

  #runSerially<T>(change: () => Promise<T>): Promise<T> {
    const outcome = this.#joins.then(change);
    this.#joins = outcome.catch(() => {});
    return outcome;
  }

  async #join(request: JoinRequest): Promise<'joined' | 'refused' | 'failed' | 'other_server'> {
    const method = await this.#cover(request).catch((error: Error) => rethrowBug(error) ?? error);
    if (method === undefined) return 'refused';
    if (method instanceof OtherServerError) return 'other_server';
    if (typeof method !== 'string' || this.#isEnded) return 'failed';
    const follower = request.follow(method);
    if (follower) this.#followers.add(follower);
    return 'joined';
  }

  /**
   * Extends or replaces the subscription so that it covers the request's prefixes. Returns the subscription's method,
   * or undefined if Redis refuses.
   * @param replaced the follower whose prefixes the request replaces
   */
  async #cover(request: Request, replaced?: Follower): Promise<WatchMethod | undefined> {
    const { node, prefixes } = request;
    const old = this.#subscription;
    if (this.#isEnded) throw new Error('the stream has ended');
    const others = [...this.#followers].filter((one) => one !== replaced);
    const needed = joinPrefixes([request, ...others].flatMap((one) => one.prefixes));
    const missing = prefixes.filter((one) => !old?.prefixes.some((prefix) => one.startsWith(prefix)));
    const mayKeep = old && !isWasteful(joinPrefixes([...old.prefixes, ...missing]), needed);
    if (mayKeep && old.method === 'notifications') {
      old.prefixes = [...old.prefixes, ...missing];
      return (await old.addChannels(channelsOf(node.db, prefixes))) ? old.method : undefined;
    }
    if (mayKeep && !missing.some((one) => old.prefixes.some((prefix) => prefix.startsWith(one)))) {
      if (missing.length > 0) await old.addPrefixes(missing);
      old.prefixes = [...old.prefixes, ...missing];
      return old.method;
    }
    const active = await this.#subscribe(request, needed);
    if (active === undefined) return undefined;
    // Drain the old subscription with a ping before closing it, because only it carries the changes from before the new
    // one began.
    if (old && (active.method === 'notifications' || !(await old.listener.isAlive()))) this.#end('starting');
    if (this.#isEnded) release(active);
    else {
      this.#subscription = active;
      if (old) release(old);
    }
    return active.method;
  }

  async #subscribe(request: Request, prefixes: readonly string[]): Promise<ActiveSubscription | undefined> {
    const all = [request, ...this.#followers];
    // Prefer a command connection that the current subscription does not use, because a connection can have only one
    // CLIENT TRACKING setup.
    const taken = this.#subscription?.method === 'redirect' ? this.#subscription.host : undefined;
    const host = all.find(({ node }) => node !== taken)?.node ?? request.node;
    const connection = host.redis.connections();
    const releaseHost = host.redis.keepOpen();
    let subscription: Subscription | undefined;
    try {
      const { areNotificationsOn, onRefused } = request;
      const channels = channelsOf(request.node.db, request.prefixes);
      subscription = await subscribe(
        host,
        { prefixes, channels, areNotificationsOn, onRefused, isNodeTaken: host === taken },
        {
          onNames: (names) => this.#onNames(names),
          onEvent: (name, event, channels) => this.#onEvent(name, event, channels),
          onLost: (listener) => this.#onLost(listener),
        },
      );
    } finally {
      if (subscription === undefined) releaseHost();
    }
    return subscription && { ...subscription, host, connection, prefixes, releaseHost };
  }

  async #ping(): Promise<boolean> {
    const active = this.#subscription;
    if (active === undefined) return false;
    if (await active.listener.isAlive()) return true;
    if (active !== this.#subscription) return this.#ping();
    this.#end('starting');
    return false;
  }

  /**
   * Checks whether another database has keys, in which case a CLIENT TRACKING message may be about that database.
   * Checks once a second, or at every tick while holds that are known only from such messages (`shortHolds`) wait to be
   * counted.
   */
  async #checkDatabases(
    { method, host }: ActiveSubscription,
    { node, reader }: Follower,
    { nowMs, isDue }: { readonly nowMs: number; readonly isDue: boolean },
  ): Promise<void> {
    if (this.isMixed) return this.#reportOtherDatabase(nowMs);
    const needsDatabases = method !== 'notifications' && (isDue || reader.shortHolds.isWaiting);
    if (needsDatabases && (await this.#check.hasOtherDatabase(host, node.db, { isDue })))
      reader.shortHolds.otherDatabaseUsed(nowMs);
  }

  /**
   * Notifies all followers that another database is in use. A monitored database counts as in use even while it is
   * empty, because one with only short locks is empty most of the time.
   */
  #reportOtherDatabase(nowMs: number): void {
    for (const { reader } of this.#followers) reader.shortHolds.otherDatabaseUsed(nowMs);
  }

  async #checkServer(active: ActiveSubscription, nowMs: number): Promise<void> {
    const { method, host, listener } = active;
    this.#checkedMs = nowMs;
    const change = await this.#check.compareData(host);
    if (change === 'flushed' && method === 'notifications') this.#onNames(null);
    if (this.#check.data) await this.evictions.review(this.#check.data, active);
    const isDeclared = [...this.#followers].every((follower) => follower.areNotificationsOn);
    const isConfigured = method === 'notifications' && !isDeclared;
    const isTurnedOff = isConfigured && !(await areNotificationsOn(host, { areNotificationsOn: false }));
    if (isTurnedOff || change === 'replaced') this.#end('starting');
    else if (
      (change === 'demoted' || (await listener.isDeposed())) &&
      listener === this.#subscription?.listener
    ) {
      // The server is no longer the master. Reconnect, because the configured address may lead to the new master by
      // now.
      for (const { node } of this.#followers) node.redis.reconnect();
      this.#end('starting');
    }
  }

  #review(nowMs: number): void {
    const followers = [...this.#followers];
    const decision = this.#budget.review(followers, {
      nowMs,
      heardMs: Math.min(...followers.map(({ reader }) => reader.heardMs)),
      isFull: this.#countUnread() > this.#unread.limit(),
      isLagging: followers.some(({ reader, isShortOfCpu }) => reader.isLagging && !isShortOfCpu),
    });
    if (decision === 'stop') this.#end('too_many_changes');
    if (typeof decision !== 'object') return;
    for (const { spender, resource } of decision.setAside) spender.pause(resource);
    for (const { spender, resource } of decision.returned) spender.resume(resource);
  }

  #countUnread(): number {
    let unread = 0;
    for (const { reader } of this.#followers) unread += reader.unread;
    return unread;
  }

  #onNames(names: readonly string[] | null): void {
    this.#budget.heard(names?.length ?? 0);
    for (const follower of this.#followers) follower.onNames(names);
  }

  #onEvent(name: string, event: string, channels: string): void {
    // While CLIENT TRACKING reports the changes, keyspace notifications are used only to learn which keys were evicted.
    if (this.#subscription?.method !== 'notifications' && event !== 'evicted') return;
    let isChange = false;
    for (const follower of this.#followers) isChange = follower.onEvent(name, event, channels) || isChange;
    if (isChange) this.#budget.heard(1);
  }

  #onLost(listener: ChangeConnection): void {
    if (listener === this.#subscription?.listener) this.#end('starting');
  }

  #membersChanged(): void {
    this.#databases = new Set([...this.#followers, ...this.#requests].map(({ node }) => node.db)).size;
    if (this.#databases === 0) this.#end('starting');
    else if (this.isMixed) this.#reportOtherDatabase(this.#options.clock.monoMs());
  }

  #end(why: 'starting' | 'too_many_changes'): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    const active = this.#subscription;
    this.#subscription = undefined;
    if (active) release(active);
    this.#unread.leave();
    this.#options.onEnd();
    for (const follower of [...this.#followers]) follower.stop(why);
  }
}

function release(active: ActiveSubscription): void {
  unsubscribe(active, active.host);
  active.releaseHost();
}

/**
 * Polls INFO for events that change notifications do not report, such as a demotion or SWAPDB. Its methods reject only
 * with `StepFailure`.
 */
class ServerCheck {
  /**
   * The server's data set at the last comparison. After a demotion or replacement, it still describes the old data set.
   */
  data: DataSet | undefined;
  /** Set once Redis has refused INFO. It is not retried, because each refusal adds an entry to ACL LOG. */
  #isRefused = false;

  /**
   * Reports what has happened to the server's data set since the last call. It is `replaced` after SWAPDB, or when a
   * replica has changed its master.
   */
  async compareData(node: SampledNode): Promise<'demoted' | 'replaced' | 'flushed' | undefined> {
    if (this.#isRefused) return undefined;
    const now = await node.readDataSet(this.data ? SAME_TICK_MS : 0);
    const before = this.data ?? now;
    this.#isRefused = now.name === null;
    if (this.#isRefused) return undefined;
    this.data = withFinalOffset(before, now);
    if (now.isReplica && !before.isReplica) return 'demoted';
    if (!isSameData(before, now)) return 'replaced';
    this.data = now;
    return wasFlushed(before, now) ? 'flushed' : undefined;
  }

  /** Whether another database than this one has keys. True if the server does not say. */
  async hasOtherDatabase(
    node: SampledNode,
    db: number,
    { isDue }: { readonly isDue: boolean },
  ): Promise<boolean> {
    if (this.#isRefused) return true;
    const { info, error } = await (isDue ? node.info.read(SAME_TICK_MS) : node.info.readSections('keyspace'));
    if (isTransient(redisReasonOf(error))) throw StepFailure.of(error);
    return info === undefined || [...info.keysByDatabase().keys()].some((other) => other !== db);
  }
}

/**
 * Whether a subscription should be replaced, because it needlessly covers all keys or has too many prefixes. Redis
 * cannot remove a single prefix from CLIENT TRACKING.
 */
function isWasteful(subscribed: readonly string[], needed: readonly string[]): boolean {
  return subscribed.includes('')
    ? !needed.includes('')
    : subscribed.length > Math.max(MAX_PREFIXES, needed.length);
}
