import type { Clock, Timer } from '../../../contract/clock.js';
import { toScanPattern } from '../../layouts/key-pattern.js';
import type { ChangeListener } from '../connection/change-listener.js';
import type { KeyspaceView } from '../known-keys/keyspace-view.js';
import type { SampledNode } from '../nodes/deployment.js';
import type { WatchReason } from '../ports.js';
import type { LockKeys } from '../redis-queries/lock-keys.js';
import { ignoreFailure } from '../redis-queries/queries.js';
import { ChangeRate } from './change-rate.js';
import { ChangeReader } from './change-reader.js';
import { END_EVENTS, publishesAll } from './notifications.js';

/** Options shared by the watches of all nodes. */
export interface NodeWatchOptions {
  readonly view: KeyspaceView;
  readonly lockKeys: LockKeys;
  /** Redis reports every change of a key with one of these prefixes. */
  readonly prefixes: readonly string[];
  /** Maximum changes of lock keys per second. */
  readonly limit: number;
  readonly clock: Clock;
  /** Called when the state changes. */
  readonly onChange: () => void;
  /** Asks for a sweep, because changes were missed. */
  readonly sweepSoon: () => void;
  /** Called for a bug in the exporter. */
  readonly reportFault: (error: unknown) => void;
}

const TICK_MS = 100;
/** Interval of the health check, because a server may fail without closing its connections. */
const CHECK_MS = 5000;
const RETRY_MS = 5000;
/** Pause after too many changes: long enough to make retries cheap, short enough to notice when the load drops. */
const OVERLOAD_PAUSE_MS = 600_000;
/** Other keys with a watched prefix have a higher limit. They cost the server as much as locks, but are never read. */
const OTHERS_PER_LOCK = 10;

/**
 * Follows the locks of one server as they change. Redis reports each changed key on a second connection: by keyspace
 * notifications if the server already publishes them, otherwise by CLIENT TRACKING.
 *
 * - `starting`: connects and subscribes to changes. A failure is retried after a few seconds.
 * - `ok`: changes come in. A lost connection leads to `starting`.
 * - `refused`: the user lacks permission, or the server lacks support. Retried after a reconnect.
 * - `too_many_changes`: the limit was exceeded. Retried after ten minutes.
 *
 * Outside `ok`, changes between two sweeps are missed, so the start times of followed holds are discarded.
 */
export class NodeWatch {
  readonly #options: NodeWatchOptions;
  readonly #node: SampledNode;
  /** Exists in state `ok`. */
  #reader: ChangeReader | undefined;
  #wasInterrupted = false;
  readonly #locksRate: ChangeRate;
  readonly #keysRate: ChangeRate;
  #state: WatchReason = 'starting';
  #sinceMs: number | undefined;
  #listener: ChangeListener | undefined;
  #timer: Timer | undefined;
  #checkedMs = 0;
  /** Keys that the server had evicted at the last check. */
  #evicted: number | undefined;
  #retryMs = 0;
  #connection = -1;
  #isClosed = false;

  constructor(node: SampledNode, options: NodeWatchOptions) {
    this.#node = node;
    this.#options = options;
    this.#locksRate = new ChangeRate(options.limit);
    this.#keysRate = new ChangeRate(options.limit * OTHERS_PER_LOCK);
    this.#tickLater();
  }

  get state(): WatchReason {
    return this.#state;
  }

  /** Wall time since which no change was missed; undefined outside state `ok`. */
  get sinceMs(): number | undefined {
    return this.#sinceMs;
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#reader?.close();
    this.#listener?.close();
  }

  #tickLater(): void {
    this.#timer = this.#options.clock.setTimer(async () => {
      await this.#tick().catch(this.#options.reportFault);
      if (!this.#isClosed) this.#tickLater();
    }, TICK_MS);
  }

  async #tick(): Promise<void> {
    const nowMs = this.#options.clock.monoMs();
    if (this.#state === 'ok') {
      if (nowMs - this.#checkedMs >= CHECK_MS) await this.#check(nowMs).catch(ignoreFailure);
      await this.#reader?.readExpired();
      return;
    }
    const isOtherConnection = this.#connection !== this.#node.redis.connections();
    const isDue = this.#state === 'refused' ? isOtherConnection : nowMs >= this.#retryMs;
    if (isDue) await this.#start();
  }

  async #start(): Promise<void> {
    const { clock } = this.#options;
    this.#connection = this.#node.redis.connections();
    if (this.#connection === 0) return;
    this.#retryMs = clock.monoMs() + RETRY_MS;
    this.#listener?.close();
    const listener = this.#node.listen({
      onNames: (names) => this.#onNames(names),
      onEvent: (name, event) => this.#onEvent(name, event),
      onLost: () => this.#onLost(listener),
    });
    this.#listener = listener;
    try {
      const { clientId, serverId } = await listener.identify();
      // On another server this client id would belong to an unrelated client, which would receive our messages.
      if (serverId === null) throw new Error('NOPERM: without INFO it is not known which server this is');
      if (serverId !== (await this.#node.readServerInfo()).id) throw new Error('another server');
      const isNotified = await this.#subscribeToEvents(listener);
      if (!isNotified) await this.#startTracking(listener, clientId);
      if (this.#listener !== listener || this.#isClosed) return;
      this.#reader = new ChangeReader({
        ...this.#options,
        node: this.#node,
        untilNotified: isNotified ? () => listener.isAlive() : undefined,
        sinceMs: this.#wasInterrupted ? clock.monoMs() : Number.NEGATIVE_INFINITY,
      });
      this.#checkedMs = clock.monoMs();
      this.#sinceMs = clock.wallMs();
      this.#setState('ok');
    } catch (error) {
      listener.close();
      this.#setState(isRefusal(error) ? 'refused' : 'starting');
    }
  }

  /**
   * Returns false if the server does not publish all required notifications, or the user may not subscribe. Also false
   * in a cluster, where keys that move to another node are published as deleted.
   */
  async #subscribeToEvents(listener: ChangeListener): Promise<boolean> {
    const { replies } = await this.#node.ask([
      ['CONFIG', 'GET', 'notify-keyspace-events'],
      ['INFO', 'cluster'],
    ]);
    const [flags, cluster] = replies;
    if (!publishesAll(flags) || String(cluster).includes('cluster_enabled:1')) return false;
    const patterns = this.#options.prefixes.map((prefix) => toScanPattern([prefix, '']));
    return listener.subscribeToEvents(patterns).then(
      () => true,
      () => false,
    );
  }

  async #startTracking(listener: ChangeListener, clientId: number): Promise<void> {
    await listener.subscribeToTracking();
    const prefixes = this.#options.prefixes.flatMap((prefix) => ['PREFIX', Buffer.from(prefix, 'latin1')]);
    const { replies } = await this.#node.ask([
      ['CLIENT', 'TRACKING', 'OFF'],
      ['CLIENT', 'TRACKING', 'ON', 'REDIRECT', clientId, 'BCAST', ...prefixes],
    ]);
    const refusal = replies.find((reply) => reply instanceof Error);
    if (refusal) throw refusal;
  }

  /** Checks both connections, because tracking ends when either is replaced, and whether the server evicts keys. */
  async #check(nowMs: number): Promise<void> {
    this.#checkedMs = nowMs;
    const isSame = this.#connection === this.#node.redis.connections();
    if (!isSame || !(await this.#listener?.isAlive())) this.#onLost(this.#listener);
    const { replies } = await this.#node.ask([['INFO', 'stats']]);
    const stats = Buffer.isBuffer(replies[0]) ? replies[0].toString('latin1') : '';
    const evicted = Number(/^evicted_keys:(\d+)/m.exec(stats)?.[1] ?? 0);
    if (this.#reader) this.#reader.part.isEvicting = evicted > (this.#evicted ?? evicted);
    this.#evicted = evicted;
  }

  #onLost(listener: ChangeListener | undefined): void {
    if (this.#isClosed || listener !== this.#listener || this.#state !== 'ok') return;
    listener?.close();
    this.#retryMs = 0;
    this.#setState('starting');
  }

  #setState(state: WatchReason): void {
    if (state !== 'ok') {
      this.#sinceMs = undefined;
      this.#wasInterrupted = true;
      this.#reader?.close();
      this.#reader = undefined;
      if (this.#state === 'ok') this.#options.view.forgetFollowed();
    }
    if (state === this.#state) return;
    this.#state = state;
    this.#options.onChange();
  }

  /** @param names `null` when any database was flushed, which does not count as a release */
  #onNames(names: readonly string[] | null): void {
    const { lockKeys, view, sweepSoon } = this.#options;
    if (this.#reader === undefined) return;
    if (names === null) {
      view.forgetAll();
      sweepSoon();
    }
    const locks = (names ?? []).filter((name) => lockKeys.matches(name));
    if (this.#stopIfOverLimit(names?.length ?? 1, locks.length)) return;
    for (const name of locks) this.#reader.changed(view.mainKeyOf(name));
  }

  #onEvent(name: string, event: string): void {
    const { lockKeys, view } = this.#options;
    if (this.#reader === undefined) return;
    const isLock = lockKeys.matches(name);
    const isNewChange = isLock && !this.#reader.isUnread(name);
    if (this.#stopIfOverLimit(1, Number(isNewChange)) || !isLock) return;
    const end = END_EVENTS.get(event);
    // If a lock has several keys, only the end of its main key ends the lock.
    if (end === undefined || view.mainKeyOf(name) !== name) this.#reader.changed(view.mainKeyOf(name));
    else this.#reader.ended(name, end);
  }

  /** Stops when there are more changes than the limit allows. */
  #stopIfOverLimit(keys: number, locks: number): boolean {
    const nowMs = this.#options.clock.monoMs();
    const isExceeded = this.#locksRate.isExceeded(locks, nowMs) || this.#keysRate.isExceeded(keys, nowMs);
    if (!isExceeded) return false;
    this.#retryMs = nowMs + OVERLOAD_PAUSE_MS;
    this.#setState('too_many_changes');
    this.#listener?.close();
    void this.#node.ask([['CLIENT', 'TRACKING', 'OFF']]).catch(() => {});
    return true;
  }
}

function isRefusal(error: unknown): boolean {
  const text = error instanceof Error ? error.message : '';
  return /NOPERM|unknown (sub)?command|not (allowed|supported)|syntax error/i.test(text);
}
