import type { Timer } from '../../../contract/clock.js';
import type { TimeSpan } from '../../model/events.js';
import type { WatchReason } from '../../model/source-states.js';
import type { HostPort } from '../../redis/connection-options.js';
import { type DataSet, readOrigin } from '../../redis/data-set.js';
import type { SampledNode } from '../../redis/deployment.js';
import { ignoreFailure } from '../../redis/errors.js';
import type { WatchMethod } from '../../redis/subscription.js';
import { type Disturbances, REJOIN_MS, STALL_MS } from '../../sources/keys/disturbances.js';
import type { InterruptedHold, ServerNow } from '../../sources/keys/interruption.js';
import type { KnownKey } from '../../sources/keys/known-key.js';
import { FAST_TICK_MS, msToMultiple, SLOW_TICK_MS } from '../../sources/schedule.js';
import type { UnreadGrant } from './change-reader.js';
import type { ChangeStream } from './change-stream.js';
import { Follower, type FollowerOptions } from './follower.js';
import type { FormerMasters } from './former-masters.js';

/** Options shared by the watches of all nodes. */
export interface NodeWatchOptions extends FollowerOptions {
  /** Finds the stream that other stores have of this server, or makes one. @param serverId `null` if unknown */
  readonly streamOf: (node: SampledNode, serverId: string | null) => ChangeStream;
  /** Whether this server has the key, or had it until a failover. */
  readonly hasKey: (node: SampledNode, name: string) => boolean;
  /** Called when a stream has ended, with the monotonic time up to which it was complete. */
  readonly onInterrupted: (heardMs: number, unread: Iterable<UnreadGrant>) => void;
  /** Called when the state may have changed. */
  readonly onChange: () => void;
  /** Called when the address has led to different servers twice in a row. A failover explains only one such change. */
  readonly onSeveralServers?: (() => void) | undefined;
  /** Shared by the nodes of one store. Without it, no failover is noticed. */
  readonly formerMasters?: FormerMasters | undefined;
  /** Called when Sentinels have replaced a master that may still be running, before its holds are read on the new one. */
  readonly onDeposed?: ((old: OldMaster, options: NodeWatchOptions) => void) | undefined;
}

export interface OldMaster {
  readonly address: HostPort;
  readonly data: DataSet;
  /** To be called if it still runs as a master. */
  readonly onAlive: () => void;
}

interface Following {
  readonly stream: ChangeStream;
  readonly follower: Follower;
  readonly serverId: string | null;
  readonly address: HostPort | undefined;
  /** As read before the stream, or at its end. */
  readonly data: DataSet | undefined;
}

/** The trace shows a command up to this long after the watch has heard of it. */
const TRACE_DELAY_MS = 250;
const RETRY_MS = 5000;
const OVERLOAD_PAUSE_MS = 20_000;
/** An old master that has been silent for longer is taken to be dead, because waiting for it delays the findings. */
const DEAD_MS = 5000;

/**
 * Follows the locks of one store on one server as they change. Redis names each changed key on a second connection.
 * While the store follows no such stream, the state is one of:
 *
 * - `starting`: connects and subscribes. A failure is retried after a few seconds, and a lost stream at once.
 * - `refused`: the user lacks permission, or the server lacks support. Retried after a reconnect.
 * - `too_many_changes`: the limit or the budget was exceeded. Retried after a pause.
 */
export class NodeWatch {
  #options: NodeWatchOptions;
  readonly #node: SampledNode;
  readonly #disturbances: Disturbances = {};
  #following: Following | undefined;
  /** The last stream, if it was lost. */
  #lost: (Following & { readonly atMs: number }) | undefined;
  #whyNot: 'starting' | 'refused' | 'too_many_changes' = 'starting';
  #timer: Timer | undefined;
  /** Set until the postponed holds of the last stream wait for the next one, which must not begin before. */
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

  get lastStall(): TimeSpan | undefined {
    const { stall, stallMs = 0 } = this.#disturbances;
    return stall === undefined ? undefined : { fromMs: stall - stallMs, untilMs: stall };
  }

  get lastFailoverMs(): number | undefined {
    return this.#disturbances.failover;
  }

  get lagMs(): number {
    return this.#following?.follower.reader.lagMs ?? 0;
  }

  /** See `ChangeReader.readPostponed`. */
  readPostponed(): void {
    this.#following?.follower.reader.readPostponed();
  }

  get isOnReplica(): boolean {
    return this.#following?.stream.data?.isReplica === true;
  }

  openHolds(): Iterable<InterruptedHold> {
    return this.#following?.follower.reader.openHolds(this.#following.stream.data) ?? [];
  }

  /** Follows a lock that a sweep has found. */
  adopt(key: KnownKey): void {
    const follower = this.#following?.follower;
    if (follower?.owns(key.name)) follower.reader.adopt(key);
  }

  /** Follows these prefixes from now on. Those that stay have no gap. */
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
    // A new stream is checked at once, because a failover or a flush is recognised only against an earlier check.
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
    const isCompared = view.hasInterrupted || formerMasters?.hasAny === true;
    const server = isCompared ? await this.#readServer() : undefined;
    // After a failed SELECT the connection would read the wrong database.
    if (this.#isClosed || node.redis.errorReason() !== undefined || (isCompared && !server)) {
      this.#whyNot = 'starting';
      return;
    }
    const stream = streamOf(node, id);
    // The answers above may be those of another server than the one that a new connection leads to.
    const follow = (method: WatchMethod) =>
      this.#isClosed || this.#connection !== node.redis.connections()
        ? undefined
        : this.#follow(stream, { method, prefixes, serverId: id }, server);
    const { onRefused } = this.#options;
    const outcome = await stream.join({ node, prefixes, areNotificationsOn, onRefused, follow });
    if (outcome !== 'failed') this.#otherServers = outcome === 'other_server' ? this.#otherServers + 1 : 0;
    if (this.#otherServers === 2) this.#options.onSeveralServers?.();
    if (outcome !== 'joined') this.#whyNot = outcome === 'refused' ? 'refused' : 'starting';
    else if (prefixes !== this.#options.prefixes) await this.setPrefixes(this.#options.prefixes);
    else if (this.#following) sweepSoon();
  }

  /** Undefined if the server cannot be asked now. */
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
    this.#explainGap(serverId, server?.data);
    if (server) follower.reader.reread(view.resume(server, (name) => follower.owns(name)));
    return follower;
  }

  /** Records whether the time before a new stream was a failover or a stall. */
  #explainGap(serverId: string | null, data: DataSet | undefined): void {
    const { clock, formerMasters, onDeposed } = this.#options;
    const [lost, nowMs] = [this.#lost, clock.monoMs()];
    this.#lost = undefined;
    if (data && formerMasters?.wereSucceededBy(data)) {
      Object.assign(this.#disturbances, { failover: nowMs, unsyncedMs: nowMs + REJOIN_MS });
      const onAlive = () => {
        this.#disturbances.failover = nowMs + REJOIN_MS;
      };
      if (lost?.address && lost.data && nowMs - lost.follower.reader.heardMs < DEAD_MS)
        onDeposed?.({ address: lost.address, data: lost.data, onAlive }, this.#options);
    } else if (lost && (nowMs - lost.atMs >= STALL_MS || lost.serverId !== serverId))
      Object.assign(this.#disturbances, { stall: nowMs, stallMs: nowMs - lost.atMs });
  }

  /** Changes are missed from now on, so the start times of followed holds are discarded. */
  #stop(why: 'starting' | 'too_many_changes'): void {
    if (this.#following === undefined) return;
    const { clock, view, onChange, onInterrupted, formerMasters } = this.#options;
    const { stream, follower } = this.#following;
    const data = stream.data ?? this.#following.data;
    if (why === 'starting') this.#lost = { ...this.#following, data, atMs: clock.monoMs() };
    if (data) formerMasters?.add(data);
    this.#following = undefined;
    this.#whyNot = why;
    this.#retryMs = why === 'starting' ? 0 : clock.monoMs() + OVERLOAD_PAUSE_MS;
    // After an overload the next stream is too far off.
    const handOver = why === 'starting' && follower.reader.interrupt(data, { isLost: !this.#isClosed });
    if (handOver && follower.reader.hasPostponed) this.#handOverSoon(handOver);
    onInterrupted(follower.reader.heardMs, follower.reader.unreadGrants());
    follower.reader.close();
    stream.leave(follower);
    view.forgetFollowed();
    if (this.#isClosed) return;
    onChange();
    // During a tick there is no timer.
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
