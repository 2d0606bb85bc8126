import type { Clock, Timer } from '../../../contract/clock.js';
import { MS_PER_SECOND } from '../../model/basics.js';
import { MAX_CLIENTS, parseClientList } from '../../redis/client-list.js';
import type { SampledNode } from '../../redis/deployment.js';
import { ignoreFailure, isTransient, redisReasonOf } from '../../redis/errors.js';
import { Info } from '../../redis/info.js';
import { type InfoReading, SAME_TICK_MS } from '../../redis/info-reader.js';
import { findOtherExporters, type OtherExporters } from '../../sources/other-exporters.js';
import { msToMultiple } from '../../sources/schedule.js';
import type { TimingNeed } from '../../store/watch/late-holders.js';
import { ConnectionLog } from './connection-log.js';

/**
 * Whether the exporter can track the server's client connections:
 * - `starting`: Redis has not answered yet, or has stopped answering.
 * - `refused`: INFO or CLIENT LIST is not allowed.
 * - `replica`: the server is a replica, so lock holders do not connect to it.
 * - `incomplete_list`: CLIENT LIST shows fewer clients than INFO counts.
 */
export type ConnectionsState =
  'ok' | 'starting' | 'refused' | 'too_many_clients' | 'replica' | 'incomplete_list';

export interface NodeConnectionsOptions {
  readonly connectionName?: string | undefined;
  readonly clock: Clock;
  /**
   * Whether a check of an expired lock's holder needs a fresh CLIENT LIST, even if no connection has opened or closed.
   */
  readonly needsList: () => boolean;
  /** Returns the current {@link TimingNeed}, which sets how often INFO is polled. Default `decisive`. */
  readonly timingNeed?: (() => TimingNeed) | undefined;
  readonly onListed: () => void;
  readonly onInternalError: (error: unknown) => void;
}

/**
 * Interval for polling the connection counters in INFO. If a connection opens and closes between two polls, it may have
 * been the holder of any lock taken between them. So polling is faster after such a connection was seen. `coarse` is
 * used when faster polling would not affect any alert. With MONITOR on it adds no load, because INFO is then read that
 * often anyway.
 */
const COUNT_MS = { coarse: 500, stable: 200, afterShortLived: 40 };
const AFTER_SHORT_LIVED_MS = 60_000;
/**
 * If connections keep closing for `forMs` without a break, fast polling cannot prove any holder alive. Polling then
 * slows to `coarse`, and fast polling is tried again once per `everyMs`.
 */
const FAST_POLL_TRIAL = { forMs: 10_000, everyMs: 60_000 };
const LIST_MS = 1000;
/**
 * Interval for rereading Redis's `timeout` setting, and CLIENT LIST while no connection opens or closes. Both are
 * needed to report whether a lost lock would page.
 */
const REFRESH_MS = 30_000;
/**
 * Backoff in states that are unlikely to change soon. Retrying sooner would fill ACL LOG, or run CLIENT LIST for
 * nothing.
 */
const PAUSE_MS: Readonly<Partial<Record<ConnectionsState, number>>> = {
  refused: 300_000,
  incomplete_list: 60_000,
  replica: 5000,
};
/**
 * Commands that are sent in one pipeline, so that INFO's counters match CLIENT LIST. INFO is repeated because it takes
 * only one section before Redis 7.
 */
const LIST = [
  ['INFO', 'clients'],
  ['INFO', 'stats'],
  ['CLIENT', 'LIST'],
  ['INFO', 'replication'],
] as const;

/** Polls INFO and CLIENT LIST on one master, and feeds its {@link ConnectionLog}. */
export class NodeConnections {
  readonly log = new ConnectionLog();
  state: ConnectionsState = 'starting';
  /** Redis's `timeout` for idle connections. Undefined if it is off or cannot be read. */
  idleTimeoutMs: number | undefined;
  /** Which kind of other exporter, if any, was connected at the last complete CLIENT LIST. */
  others: OtherExporters | undefined;
  readonly #node: SampledNode;
  readonly #options: NodeConnectionsOptions;
  #timer: Timer | undefined;
  #connection = -1;
  #connected: number | undefined;
  #readMs = Number.NEGATIVE_INFINITY;
  #shortLivedMs = Number.NEGATIVE_INFINITY;
  #pausedUntilMs = Number.NEGATIVE_INFINITY;
  #timeoutDueMs = Number.NEGATIVE_INFINITY;
  #wasListIncomplete = false;

  constructor(node: SampledNode, options: NodeConnectionsOptions) {
    this.#node = node;
    this.#options = options;
    this.#readLater();
  }

  get pace(): keyof typeof COUNT_MS {
    const need = this.#options.timingNeed?.() ?? 'decisive';
    if (this.state === 'starting') return 'stable';
    if (need === 'none' || this.log.churnMs % FAST_POLL_TRIAL.everyMs >= FAST_POLL_TRIAL.forMs)
      return 'coarse';
    if (this.#options.clock.monoMs() - this.#shortLivedMs < AFTER_SHORT_LIVED_MS) return 'afterShortLived';
    return need === 'fallback' ? 'coarse' : 'stable';
  }

  close(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #readLater(): void {
    const { clock, onInternalError } = this.#options;
    const nowMs = clock.monoMs();
    const read = async () => {
      await this.#read().catch(onInternalError);
      if (this.#timer !== undefined) this.#readLater();
    };
    this.#timer = clock.setTimer(() => void read(), msToMultiple(nowMs, COUNT_MS[this.pace]));
  }

  async #read(): Promise<void> {
    const { clock, onListed } = this.#options;
    const { redis } = this.#node;
    const fromMs = clock.monoMs();
    if (redis.connections() !== this.#connection) {
      this.#fail('starting');
      this.#timeoutDueMs = fromMs;
    }
    if (fromMs < this.#pausedUntilMs) return;
    this.#connection = redis.connections();
    const isListing = this.#isListDue(fromMs);
    const { info, error, list, ...span } = await this.#ask({ isListing });
    this.#readMs = clock.monoMs();
    if (this.#timer === undefined) return;
    if (isTransientError(error) || redisReasonOf(error) === 'no_auth') return this.#fail('starting');
    const connected = info?.number('connected_clients');
    const received = info?.number('total_connections_received');
    if (connected === undefined || received === undefined) return this.#fail('refused');
    this.#connected = connected;
    if (connected > MAX_CLIENTS) return this.#fail('too_many_clients');
    const counts = { ...span, connected, received };
    if (!isListing) return this.log.counted(counts);
    const listed = Buffer.isBuffer(list) ? parseClientList(list.toString('latin1')) : undefined;
    if (listed === undefined) return this.#fail('refused');
    if (info?.isReplica) return this.#fail('replica');
    // Report an incomplete list only the second time in a row, because a client may disconnect between INFO and
    // CLIENT LIST.
    const wasIncomplete = this.#wasListIncomplete;
    this.#wasListIncomplete = listed.filter(({ role }) => role !== 'replica').length < connected;
    if (this.#wasListIncomplete) return this.#fail(wasIncomplete ? 'incomplete_list' : 'starting');
    if (this.log.listed(listed, counts)) this.#shortLivedMs = fromMs;
    this.others = findOtherExporters(listed, this.#options.connectionName);
    this.state = 'ok';
    onListed();
    if (fromMs >= this.#timeoutDueMs) await this.#readTimeout();
  }

  async #ask({
    isListing,
  }: {
    readonly isListing: boolean;
  }): Promise<InfoReading & { readonly list?: unknown }> {
    const { info, redis } = this.#node;
    const { clock } = this.#options;
    const fromMs = clock.monoMs();
    // Accept a cached INFO reply only if it is newer than our last poll. An older one could have a lower counter, which
    // would look like CONFIG RESETSTAT.
    const maxAgeMs = Math.min(SAME_TICK_MS, fromMs - this.#readMs);
    if (!isListing)
      return this.pace === 'coarse' ? info.read(maxAgeMs) : info.readSections('clients', 'stats');
    const replies = await redis.batch(LIST);
    const [clients, stats, list, replication] = replies;
    const text = [clients, stats, replication].filter(Buffer.isBuffer).join('\n');
    const error = replies.find(isTransientError) ?? replies.find((one) => one instanceof Error);
    return { fromMs, untilMs: clock.monoMs(), info: new Info(text), error, list };
  }

  /** Reads the `timeout` setting. If CONFIG GET is refused, it is not retried on this connection. */
  async #readTimeout(): Promise<void> {
    const answer = await this.#node.ask([['CONFIG', 'GET', 'timeout']]).catch(ignoreFailure);
    const [reply] = answer?.replies ?? [];
    if (answer === undefined || isTransientError(reply)) return;
    const isKnown = Array.isArray(reply);
    this.idleTimeoutMs = (isKnown && Number(String(reply[1])) * MS_PER_SECOND) || undefined;
    this.#timeoutDueMs = isKnown ? this.#options.clock.monoMs() + REFRESH_MS : Number.POSITIVE_INFINITY;
  }

  #isListDue(nowMs: number): boolean {
    const { listedMs, hasChanged } = this.log;
    if (listedMs === undefined) return this.#connected !== undefined && this.#connected <= MAX_CLIENTS;
    return nowMs - listedMs >= (hasChanged || this.#options.needsList() ? LIST_MS : REFRESH_MS);
  }

  #fail(state: Exclude<ConnectionsState, 'ok'>): void {
    this.state = state;
    this.#connected = undefined;
    this.log.interrupt();
    this.#pausedUntilMs = this.#options.clock.monoMs() + (PAUSE_MS[state] ?? Number.NEGATIVE_INFINITY);
  }
}

function isTransientError(reply: unknown): boolean {
  return reply instanceof Error && isTransient(redisReasonOf(reply));
}
