import type { Clock } from '../../contract/clock.js';
import type { TimeSpan } from '../model/events.js';
import type { BatchCommand, SampleRedis } from './connection.js';
import { isLastingRefusal, redisReasonOf } from './errors.js';
import { Info } from './info.js';

/** The result of one INFO request. Its time span runs from the request to the reply. */
export interface InfoReading extends TimeSpan {
  /** Undefined if the request has failed. */
  readonly info: Info | undefined;
  readonly error?: unknown;
}

/**
 * Maximum age at which periodic checks reuse an INFO reading. They run at multiples of their intervals, so all checks
 * that are due together can share one request.
 */
export const SAME_TICK_MS = 150;
/** Age at which a server's cached request is evicted. The server has then left its deployment, or no longer replies. */
const FORGET_MS = 60_000;

interface Request {
  readonly sentMs: number;
  readonly reading: Promise<InfoReading>;
}

/** The latest request to each server, for all connections of the process. */
export class LatestInfos {
  readonly #requests = new Map<string, Request>();

  get(server: string): Request | undefined {
    return this.#requests.get(server);
  }

  set(server: string, request: Request): void {
    if (!this.#requests.has(server))
      for (const [other, { sentMs }] of this.#requests)
        if (request.sentMs - sentMs > FORGET_MS) this.#requests.delete(other);
    this.#requests.set(server, request);
  }
}

/** Lets the connections to one address share their readings. */
export interface InfoSharing {
  readonly latest: LatestInfos;
  readonly address: string;
}

/** Reads INFO over one connection, with as few commands as the server allows. No method rejects. */
export class InfoReader {
  readonly #redis: Pick<SampleRedis, 'batch' | 'connections'>;
  readonly #clock: Pick<Clock, 'monoMs'>;
  readonly #sharing: InfoSharing;
  /**
   * The server that the last reading came from, and the number of that connection. `server` is the cache key. It
   * includes the run id, because one address may lead to several servers.
   */
  #known: { readonly connection: number; readonly server: string } | undefined;
  /** Number of the connection whose server was found to accept only one section per INFO, as before version 7. */
  #singleSectionConnection: number | undefined;

  constructor(
    redis: Pick<SampleRedis, 'batch' | 'connections'>,
    clock: Pick<Clock, 'monoMs'>,
    sharing: InfoSharing = { latest: new LatestInfos(), address: '' },
  ) {
    this.#redis = redis;
    this.#clock = clock;
    this.#sharing = sharing;
  }

  /**
   * Reads the default sections and `commandstats`.
   * @param maxAgeMs reuse a request to the same server if it is younger than this. Default: always send a new one
   */
  async read(maxAgeMs = 0): Promise<InfoReading> {
    const { latest, address } = this.#sharing;
    const connection = this.#redis.connections();
    const server = this.#known?.connection === connection ? this.#known.server : undefined;
    const shared = server === undefined ? undefined : latest.get(server);
    const sentMs = this.#clock.monoMs();
    if (shared && sentMs - shared.sentMs < maxAgeMs) {
      const reading = await shared.reading;
      // If the shared request failed, retry here, because it may have been sent over another connection.
      return reading.info ? reading : this.read();
    }
    const reading = this.readSections('default', 'commandstats');
    if (server !== undefined) latest.set(server, { sentMs, reading });
    const runId = (await reading).info?.runId;
    this.#known = runId ? { connection, server: `${address} ${runId}` } : undefined;
    return reading;
  }

  /** Reads one or two sections now. The second is left out if the server refuses it. */
  async readSections(first: string, second?: string): Promise<InfoReading> {
    const [connection, fromMs] = [this.#redis.connections(), this.#clock.monoMs()];
    const sections = second === undefined ? [first] : [first, second];
    const isJoined = second !== undefined && this.#singleSectionConnection !== connection;
    const replies = await this.#redis.batch(isJoined ? [['INFO', ...sections]] : sections.map(commandFor));
    const [reply, other] = replies;
    const span = { fromMs, untilMs: this.#clock.monoMs() };
    const texts = replies.filter((one) => Buffer.isBuffer(one) || typeof one === 'string');
    const info = texts[0] === reply ? new Info(texts.join('\n')) : undefined;
    // Fall back to one INFO per section if the server rejects two, or if a proxy ignores the second.
    if (isJoined && (info ? !info.hasSection(second) : isSyntaxError(reply))) {
      this.#singleSectionConnection = connection;
      return this.readSections(first, second);
    }
    if (info === undefined) return { ...span, info, error: reply };
    return other instanceof Error && !isLastingRefusal(other)
      ? { ...span, info: undefined, error: other }
      : { ...span, info };
  }
}

function commandFor(section: string): BatchCommand {
  return section === 'default' ? ['INFO'] : ['INFO', section];
}

function isSyntaxError(reply: unknown): boolean {
  return isLastingRefusal(reply) && redisReasonOf(reply) !== 'no_permission';
}
