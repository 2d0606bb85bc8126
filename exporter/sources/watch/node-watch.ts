// Keeps one store (monitored database) subscribed to the change notifications of one Redis server. A "stream" is one
// uninterrupted subscription. A lock is "followed" while its key is read after each notification.

import type { Timer } from '../../../contract/clock.js';
import type { Stall, TimeSpan } from '../../model/events.js';
import type { WatchReason } from '../../model/source-states.js';
import type { HostPort } from '../../redis/connection-options.js';
import { type DataSet, readOrigin } from '../../redis/data-set.js';
import type { SampledNode } from '../../redis/deployment.js';
import { ignoreFailure } from '../../redis/errors.js';
import type { WatchMethod } from '../../redis/subscription.js';
import { type Disturbances, REJOIN_MS, STALL_MS } from '../keys/disturbances.js';
import { INTERRUPTED_MS, type InterruptedHold, type ServerNow } from '../keys/interruption.js';
import type { KnownKey } from '../keys/known-key.js';
import { FAST_TICK_MS, msToMultiple, SLOW_TICK_MS } from '../schedule.js';
import type { UnreadGrant } from './change-reader.js';
import type { ChangeStream } from './change-stream.js';
import { Follower, type FollowerOptions } from './follower.js';
import type { FormerMasters } from './former-masters.js';

/** Options shared by the watches of all nodes. */
export interface NodeWatchOptions extends FollowerOptions {
  /**
   * Returns the stream that other stores already have for this server, or creates one.
   * @param serverId `null` if unknown
   */
  readonly streamOf: (node: SampledNode, serverId: string | null) => ChangeStream;
  /** Whether this server has the key, or had it until a failover. */
  readonly hasKey: (node: SampledNode, name: string) => boolean;
  /**
   * Called when a stream has ended, with the monotonic time up to which all its notifications had arrived, and the
   * grants whose keys were not read.
   */
  readonly onInterrupted: (heardMs: number, unread: Iterable<UnreadGrant>) => void;
  /** Called when the state may have changed. */
  readonly onChange: () => void;
  /**
   * Called when, in two attempts in a row, two connections to the same address have reached different servers, as
   * behind a load balancer. A failover would explain only one such attempt.
   */
  readonly onSeveralServers?: (() => void) | undefined;
  /** The store's earlier masters, shared by all its nodes. They are needed to recognise a failover. */
  readonly formerMasters?: FormerMasters | undefined;
  /**
   * Called when the Sentinels have replaced a master that may still be running. The call comes before the old master's
   * locks are reread on the new master.
   */
  readonly onDeposed?: ((old: OldMaster, options: NodeWatchOptions) => void) | undefined;
}

export interface OldMaster {
  readonly address: HostPort;
  readonly data: DataSet;
  /** Call it if the old master turns out to be still running as a master. */
  readonly onAlive: () => void;
}

interface Following {
  readonly stream: ChangeStream;
  readonly follower: Follower;
  readonly serverId: string | null;
  readonly address: HostPort | undefined;
  /**
   * Identity and replication state of the server's data set, as read before the stream began or, in `#lost`, when it
   * ended.
   */
  readonly data: DataSet | undefined;
}

/** How much later than its change notification MONITOR may show a command. */
const TRACE_DELAY_MS = 250;
const RETRY_MS = 5000;
const OVERLOAD_PAUSE_MS = 20_000;
/**
 * After a failover, an old master that has not replied for this long is assumed dead and is not contacted, because
 * waiting for it would delay the reports of lost locks.
 */
const DEAD_MS = 5000;

/**
 * Follows the locks of one store on one server. Redis reports each changed key on a second connection. While there is
 * no stream, the state is one of:
 *
 * - `starting`: connects and subscribes. A failure is retried after a few seconds. After a lost stream, and while Redis
 *   is silent, the next attempt follows at once.
 * - `refused`: the user lacks permission, or the server lacks support. Retried after a reconnect.
 * - `too_many_changes`: the rate limit or the budget for Redis's time was exceeded. Retried after a pause.
 */
export class NodeWatch {
  #options: NodeWatchOptions;
  readonly #node: SampledNode;
  readonly #disturbances: Disturbances = {};
  #following: Following | undefined;
  /** The last stream, if it was lost. */
  #lost: (Following & { readonly atMs: number }) | undefined;
  /** When a master last replied before its stream ended. A stream on a demoted server does not change it. */
  #masterHeardMs: number | undefined;
  #whyNot: 'starting' | 'refused' | 'too_many_changes' = 'starting';
  #timer: Timer | undefined;
  /**
   * Pending step that saves, for the next stream, the holds whose reads the last stream had postponed. No new stream
   * may start while it is set.
   */
  #handOver: (() => void) | undefined;
  #retryMs = 0;
  #connection = -1;
  /** Attempts since the last stream in which two connections reached different servers. Each causes a reconnect. */
  #otherServers = 0;
  #isClosed = false;

  constructor(node: SampledNode, options: NodeWatchOptions) {
    this.#node = node;
    this.#options = options;
    this.#tickLater();
  }

  get state(): WatchReason {
    if (this.#following === undefined) return this.#whyNot;
    const { reader, account } = this.#following.follower;
    if (reader.isDeaf) return 'refused';
    if (this.#options.shedding?.uncounted.size) return 'overloaded';
    if (reader.isLagging) return 'lagging';
    return account.isPartial ? 'partly' : 'ok';
  }

  /** Whether the changes of this resource are read. */
  follows(resource: string): boolean {
    return this.#following?.follower.follows(resource) ?? false;
  }

  get lastStall(): Stall | undefined {
    const { stall, stallMs = 0 } = this.#disturbances;
    return stall === undefined
      ? undefined
      : { fromMs: stall - stallMs, untilMs: stall, node: this.#node.name };
  }

  get lastFailover(): TimeSpan | undefined {
    const { failover: untilMs, failoverFromMs = 0 } = this.#disturbances;
    return untilMs === undefined ? undefined : { fromMs: failoverFromMs, untilMs };
  }

  get lagMs(): number {
    return this.#following?.follower.reader.lagMs ?? 0;
  }

  /** Queues all postponed reads now. See `ChangeReader.readPostponed`. */
  readPostponed(): void {
    this.#following?.follower.reader.readPostponed();
  }

  get isOnReplica(): boolean {
    return this.#following?.stream.data?.isReplica === true;
  }

  openHolds(): Iterable<InterruptedHold> {
    return this.#following?.follower.reader.openHolds(this.#following.stream.data) ?? [];
  }

  /** Follows a lock that the periodic SCAN has found. */
  adopt(key: KnownKey): void {
    const follower = this.#following?.follower;
    if (follower?.owns(key.name)) follower.reader.adopt(key);
  }

  /** Switches to these key prefixes. No change is missed under a prefix that is in both the old and the new list. */
  async setPrefixes(prefixes: readonly string[]): Promise<void> {
    this.#options = { ...this.#options, prefixes };
    const following = this.#following;
    if (following === undefined) return;
    const isCovered = await following.stream.widen(following.follower, prefixes);
    if (following !== this.#following) return;
    if (isCovered) this.#options.sweepSoon();
    else this.#stop('starting');
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#stop('starting');
    this.#handOver?.();
  }

  #tickLater(): void {
    const { clock, onInternalError } = this.#options;
    const reader = this.#following?.follower.reader;
    const isWaiting = reader ? reader.shortHolds.isWaiting : this.#whyNot === 'starting';
    this.#timer = clock.setTimer(
      async () => {
        this.#timer = undefined;
        await this.#tick().catch(onInternalError);
        if (!this.#isClosed) this.#tickLater();
      },
      msToMultiple(clock.monoMs(), isWaiting ? FAST_TICK_MS : SLOW_TICK_MS),
    );
  }

  async #tick(): Promise<void> {
    const { clock, onInternalError, onChange } = this.#options;
    const isOtherConnection = this.#connection !== this.#node.redis.connections();
    // The new connection may lead to another server.
    if (isOtherConnection) this.#stop('starting');
    if (this.#following === undefined && this.#handOver === undefined) {
      const isWaitOver = this.#whyNot !== 'refused' && clock.monoMs() >= this.#retryMs;
      const keepsPause = this.#whyNot === 'too_many_changes' || this.#otherServers > 1;
      if (isWaitOver || (isOtherConnection && !keepsPause)) await this.#start();
    }
    // Check even a stream that has only just started. A failover or flush is detected by comparing two checks, so the
    // first must come early.
    if (this.#following) {
      const { stream, follower } = this.#following;
      const nowMs = clock.monoMs();
      follower.applyShedding();
      void stream.tick(follower, nowMs).catch(onInternalError);
      if (follower.isOverLimit(nowMs)) this.#stop('too_many_changes');
    }
    if (!this.#isClosed) onChange();
  }

  async #start(): Promise<void> {
    const { clock, streamOf, prefixes, areNotificationsOn, sweepSoon, view, formerMasters } = this.#options;
    const node = this.#node;
    this.#connection = node.redis.connections();
    if (this.#connection === 0) return;
    this.#retryMs = clock.monoMs() + RETRY_MS;
    const { id } = await node.readServerInfo();
    const isResuming = this.#lost !== undefined || view.hasInterrupted || formerMasters?.hasAny === true;
    const askedMs = clock.monoMs();
    const server = isResuming ? await this.#readServer() : undefined;
    // Ask a silent Redis again without a pause, because its first reply dates the end of the stall.
    if (!server && clock.monoMs() - askedMs >= STALL_MS) this.#retryMs = 0;
    if (this.#isClosed || node.redis.errorReason() !== undefined || (isResuming && !server)) {
      this.#whyNot = 'starting';
      return;
    }
    const stream = streamOf(node, id);
    // Do not follow the stream after a reconnect, because the replies above may have come from a different server.
    const follow = (method: WatchMethod) =>
      this.#isClosed || this.#connection !== node.redis.connections()
        ? undefined
        : this.#follow(stream, { method, prefixes, serverId: id }, server);
    const { onRefused } = this.#options;
    const outcome = await stream.join({ node, prefixes, areNotificationsOn, onRefused, follow });
    if (outcome !== 'failed') this.#otherServers = outcome === 'other_server' ? this.#otherServers + 1 : 0;
    if (outcome === 'other_server' && this.#otherServers === 2) this.#options.onSeveralServers?.();
    if (outcome !== 'joined') this.#whyNot = outcome === 'refused' ? 'refused' : 'starting';
    else if (prefixes !== this.#options.prefixes) await this.setPrefixes(this.#options.prefixes);
    else if (this.#following) sweepSoon();
  }

  /** Reads the identity and origin of the server's data set. Undefined if the server cannot be reached now. */
  async #readServer(): Promise<ServerNow | undefined> {
    const node = this.#node;
    const [data, origin] =
      (await Promise.all([node.readDataSet(), readOrigin(node.redis)]).catch(ignoreFailure)) ?? [];
    return data && origin && { data, origin, monoMs: this.#options.clock.monoMs() };
  }

  #follow(
    stream: ChangeStream,
    {
      method,
      prefixes,
      serverId,
    }: {
      readonly method: WatchMethod;
      readonly prefixes: readonly string[];
      readonly serverId: string | null;
    },
    server: ServerNow | undefined,
  ): Follower {
    const { view, hasKey } = this.#options;
    const node = this.#node;
    const link = {
      node,
      method,
      stream,
      disturbances: this.#disturbances,
      hasKey: (name: string) => hasKey(node, name),
      stop: this.#stop.bind(this),
    };
    const follower = new Follower(link, { ...this.#options, prefixes });
    this.#following = { stream, follower, serverId, address: stream.masterAddress, data: server?.data };
    this.#explainGap(serverId, server);
    if (server) follower.reader.reread(view.resume(server, (name) => follower.owns(name)));
    return follower;
  }

  /**
   * Records in `#disturbances` whether the interruption before this new stream was a failover, or a stall (a time in
   * which Redis did not reply).
   */
  #explainGap(serverId: string | null, server: ServerNow | undefined): void {
    const { clock, formerMasters, onDeposed } = this.#options;
    const [lost, nowMs] = [this.#lost, clock.monoMs()];
    this.#lost = undefined;
    // In a Cluster, the watch of a new master does not know when the old one fell silent.
    const failoverFromMs = this.#masterHeardMs ?? nowMs - INTERRUPTED_MS;
    // A demotion shows the failover already, however long the address still leads to the old master.
    if (server?.data.isReplica && lost?.data?.isReplica === false && lost.serverId === serverId)
      Object.assign(this.#disturbances, { failoverFromMs, failover: nowMs });
    if (server && formerMasters?.wereSucceededBy(server.data)) {
      Object.assign(this.#disturbances, { failoverFromMs, failover: nowMs, unsyncedMs: nowMs + REJOIN_MS });
      const onAlive = () => {
        this.#disturbances.failover = nowMs + REJOIN_MS;
      };
      if (lost?.address && lost.data && nowMs - lost.follower.reader.heardMs < DEAD_MS)
        onDeposed?.({ address: lost.address, data: lost.data, onAlive }, this.#options);
    } else if (lost) {
      const [{ heardMs }, repliedMs] = [lost.follower.reader, server?.monoMs ?? nowMs];
      // A stall that ended the stream lasted until this reply, however short the gap was.
      const wasStalled = (this.#disturbances.stall ?? -Infinity) > heardMs;
      if (wasStalled || nowMs - lost.atMs >= STALL_MS || lost.serverId !== serverId)
        Object.assign(this.#disturbances, { stall: repliedMs, stallMs: repliedMs - heardMs });
    }
  }

  /** Leaves the stream. Changes are missed from now on, so the start times of the followed holds are discarded. */
  #stop(why: 'starting' | 'too_many_changes'): void {
    if (this.#following === undefined) return;
    const { clock, view, onChange, onInterrupted, formerMasters } = this.#options;
    const { stream, follower } = this.#following;
    const data = stream.data ?? this.#following.data;
    if (why === 'starting') this.#lost = { ...this.#following, data, atMs: clock.monoMs() };
    if (!data?.isReplica) this.#masterHeardMs = follower.reader.heardMs;
    if (data) formerMasters?.add(data);
    this.#following = undefined;
    this.#whyNot = why;
    this.#retryMs = why === 'starting' ? 0 : clock.monoMs() + OVERLOAD_PAUSE_MS;
    // Save the open holds for the next stream, except after `too_many_changes`, where the pause is too long to continue
    // them.
    const handOver = why === 'starting' && follower.reader.interrupt(data, { isLost: !this.#isClosed });
    if (handOver && follower.reader.hasPostponed) this.#handOverSoon(handOver);
    onInterrupted(follower.reader.heardMs, follower.reader.unreadGrants());
    follower.reader.close();
    stream.leave(follower);
    view.forgetFollowed();
    if (this.#isClosed) return;
    onChange();
    // Reschedule the next tick for the new state. If there is no timer, a tick is running and will schedule the next
    // one itself.
    this.#timer?.cancel();
    if (this.#timer) this.#tickLater();
  }

  #handOverSoon(handOver: () => void): void {
    const timer = this.#options.clock.setTimer(() => this.#handOver?.(), TRACE_DELAY_MS);
    this.#handOver = () => {
      timer.cancel();
      this.#handOver = undefined;
      handOver();
    };
  }
}
