import type { Clock, Timer } from '../../../contract/clock.js';
import type { SampledNode } from '../../redis/deployment.js';
import { ignoreFailure, isTransient, redisReasonOf } from '../../redis/errors.js';
import { Info } from '../../redis/info.js';
import { msToMultiple } from '../schedule.js';
import { parseClientList } from './client-list.js';
import { ConnectionLog } from './connection-log.js';

/** `starting`: Redis has not answered yet, or not any more. `refused`: it allows no INFO or no CLIENT LIST. */
export type ConnectionsState = 'ok' | 'starting' | 'refused' | 'too_many_clients';

export interface NodeConnectionsOptions {
  readonly clock: Clock;
  /** Whether an expiry waits for a list, even if no connection has changed. */
  readonly needsList: () => boolean;
  readonly onListed: () => void;
  readonly onInternalError: (error: unknown) => void;
}

/** A list of this many clients keeps Redis busy for some milliseconds. */
export const MAX_CLIENTS = 2000;
/** The time between two counts is in doubt if a connection came and went in it, so it is shorter while that happens. */
const COUNT_MS = { calm: 200, afterBrief: 40 };
const AFTER_BRIEF_MS = 60_000;
const LIST_MS = 1000;
/** Asking more often would fill the server's ACL LOG. */
const REFUSED_MS = 300_000;
/** Before Redis 7, INFO takes one section. */
const COUNT = [
  ['INFO', 'clients'],
  ['INFO', 'stats'],
] as const;

/** Feeds the {@link ConnectionLog} of one master. */
export class NodeConnections {
  readonly log = new ConnectionLog();
  state: ConnectionsState = 'starting';
  readonly #node: SampledNode;
  readonly #options: NodeConnectionsOptions;
  #timer: Timer | undefined;
  #connection = -1;
  #connected: number | undefined;
  #briefMs = Number.NEGATIVE_INFINITY;
  #refusedMs = Number.NEGATIVE_INFINITY;

  constructor(node: SampledNode, options: NodeConnectionsOptions) {
    this.#node = node;
    this.#options = options;
    this.#readLater();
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
    const everyMs = nowMs - this.#briefMs < AFTER_BRIEF_MS ? COUNT_MS.afterBrief : COUNT_MS.calm;
    this.#timer = clock.setTimer(() => void read(), msToMultiple(nowMs, everyMs));
  }

  async #read(): Promise<void> {
    const { clock, onListed } = this.#options;
    const { redis } = this.#node;
    const fromMs = clock.monoMs();
    if (redis.connections() !== this.#connection) this.#fail('starting');
    if (this.state === 'refused' && fromMs - this.#refusedMs < REFUSED_MS) return;
    this.#connection = redis.connections();
    const isListing = this.#isListDue(fromMs);
    const answer = await this.#node
      .ask(isListing ? [...COUNT, ['CLIENT', 'LIST']] : COUNT)
      .catch(ignoreFailure);
    if (this.#timer === undefined) return;
    if (answer === undefined || answer.replies.some(isPassing)) return this.#fail('starting');
    const [clients, stats, list] = answer.replies;
    const connected = Info.of(clients)?.number('connected_clients');
    const received = Info.of(stats)?.number('total_connections_received');
    if (connected === undefined || received === undefined) return this.#fail('refused');
    this.#connected = connected;
    if (connected > MAX_CLIENTS) return this.#fail('too_many_clients');
    const counts = { fromMs, untilMs: clock.monoMs(), connected, received };
    if (!isListing) return this.log.counted(counts);
    const listed = Buffer.isBuffer(list) ? parseClientList(list.toString('latin1')) : undefined;
    if (listed === undefined) return this.#fail('refused');
    if (this.log.listed(listed, counts)) this.#briefMs = fromMs;
    this.state = 'ok';
    onListed();
  }

  #isListDue(nowMs: number): boolean {
    const { listedMs, hasChanged } = this.log;
    if (listedMs === undefined) return this.#connected !== undefined && this.#connected <= MAX_CLIENTS;
    return nowMs - listedMs >= LIST_MS && (hasChanged || this.#options.needsList());
  }

  #fail(state: Exclude<ConnectionsState, 'ok'>): void {
    this.state = state;
    this.#connected = undefined;
    this.log.interrupt();
    if (state === 'refused') this.#refusedMs = this.#options.clock.monoMs();
  }
}

function isPassing(reply: unknown): boolean {
  return reply instanceof Error && isTransient(redisReasonOf(reply));
}
