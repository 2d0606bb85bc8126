// Stand-ins for the exporter's two classes around ioredis. Unlike those in ../redis/connector.ts, they time out, pause
// between attempts to connect, and follow the Sentinels.
import type { RedisReason } from '../../../contract/wire/outcomes.js';
import type { ChangeConnection, ChangeHandlers } from '../../../exporter/redis/change-listener.js';
import type { Connector } from '../../../exporter/redis/connect.js';
import {
  type BatchCommand,
  type CommandConnection,
  ReconnectPauses,
} from '../../../exporter/redis/connection.js';
import {
  CONNECTION_NAME,
  type ConnectionSettings,
  type HostPort,
} from '../../../exporter/redis/connection-options.js';
import { isReply, redisReasonOf } from '../../../exporter/redis/errors.js';
import { Info } from '../../../exporter/redis/info.js';
import { decodeReply, type Reply, type Words, wordOf } from '../redis/protocol.js';
import { Connection } from './connection.js';
import type { Site } from './site.js';

const COMMAND_TIMEOUT_MS = 2000;
const MAX_SENTINEL_BACKOFF_MS = 500;

/** The address and the connections of an exporter on this host. */
export function redisOfExporter(site: Site, host: string): { address: string; connector: Connector } {
  return {
    address: site.hasSentinels
      ? 'redis+sentinel://sentinel.invalid:26379/main'
      : 'redis://redis.invalid:6379',
    connector: {
      commands: (settings) => new Commands(site, host, settings),
      changes: (settings, handlers) => new Changes(site, host, settings, handlers),
    },
  };
}

function optionsOf(
  site: Site,
  host: string,
  { address, commandTimeoutMs = COMMAND_TIMEOUT_MS }: ConnectionSettings,
) {
  const findServer = () => (address.kind === 'tcp' ? site.serverAt(address) : site.masterFor(host));
  return { site, host, clock: site.clock, findServer, commandTimeoutMs };
}

/** As `SampleRedis`. */
class Commands implements CommandConnection {
  readonly settings: ConnectionSettings;
  readonly #connection: Connection;
  readonly #pauses: ReconnectPauses;
  readonly #readyCallbacks: (() => void)[] = [];
  readonly #waiters = new Set<() => void>();
  #connections = 0;
  #borrowers = 0;
  #isAnswered = false;
  #isClosed = false;
  #connectError: RedisReason | undefined;
  #lastError: RedisReason | undefined;

  constructor(site: Site, host: string, settings: ConnectionSettings) {
    this.settings = settings;
    this.#pauses = new ReconnectPauses(
      settings.random,
      settings.address.kind === 'sentinel' ? MAX_SENTINEL_BACKOFF_MS : undefined,
    );
    this.#connection = new Connection({
      ...optionsOf(site, host, settings),
      pauseMs: () => this.#pauses.nextMs(),
    })
      .on('ready', () => void this.#handshake())
      .on('close', () => {
        this.#isAnswered = false;
      })
      .on('error', (error: Error) => {
        settings.onError?.(error);
        if (this.#connections > 0 && this.#connectError === undefined) settings.onUnreachable?.();
        this.#connectError = redisReasonOf(error);
      });
  }

  async batch(commands: readonly BatchCommand[]): Promise<unknown[]> {
    const replies = await Promise.all(commands.map((command) => this.#connection.send(command.map(wordOf))));
    const answers = replies.map((reply) => decodeReply(reply, (text) => Buffer.from(text, 'latin1')));
    if (answers.some(isReply)) this.#pauses.reset();
    if (answers.some((answer) => !(answer instanceof Error))) this.#lastError = undefined;
    if (answers.some((answer) => redisReasonOf(answer) === 'command_timeout')) {
      if (this.#lastError === undefined) this.settings.onInterrupted?.();
      this.#lastError = 'command_timeout';
    }
    return answers;
  }

  errorReason(): RedisReason | undefined {
    return this.#connectError;
  }

  explain(reason: RedisReason): RedisReason {
    return reason === 'connection' ? (this.#connectError ?? this.#lastError ?? reason) : reason;
  }

  untilReady(timeoutMs: number): Promise<void> {
    if (this.#isAnswered) return Promise.resolve();
    return new Promise((resolve) => {
      this.#waiters.add(resolve);
      this.settings.clock.setTimer(resolve, timeoutMs);
    });
  }

  onReady(callback: () => void): void {
    this.#readyCallbacks.push(callback);
  }

  connections(): number {
    return this.#connections;
  }

  reconnect(): void {
    this.#connection.reconnect();
  }

  close(): void {
    this.#isClosed = true;
    if (this.#borrowers === 0) this.#connection.end();
  }

  keepOpen(): () => void {
    this.#borrowers += 1;
    return () => {
      this.#borrowers -= 1;
      if (this.#isClosed) this.close();
    };
  }

  async #handshake(): Promise<void> {
    this.#connectError = undefined;
    this.#connections += 1;
    const [reply] = await this.batch([['CLIENT', 'SETNAME', this.settings.name ?? CONNECTION_NAME]]);
    this.#isAnswered = isReply(reply);
    for (const resolve of this.#waiters) resolve();
    this.#waiters.clear();
    if (this.#isAnswered) for (const callback of this.#readyCallbacks) callback();
  }
}

/** As `ChangeListener`, with RESP2 and CLIENT TRACKING. */
class Changes implements ChangeConnection {
  readonly masterAddress: HostPort | undefined;
  readonly #findMaster: () => HostPort;
  readonly #connection: Connection;
  readonly #settled: Promise<unknown>;

  constructor(site: Site, host: string, settings: ConnectionSettings, handlers: ChangeHandlers) {
    this.masterAddress = settings.address.kind === 'sentinel' ? site.masterFor(host).address : undefined;
    this.#findMaster = () => site.masterFor(host).address;
    this.#connection = new Connection({
      ...optionsOf(site, host, settings),
      pauseMs: () => undefined,
      invalidate: handlers.onNames,
    }).on('end', () => handlers.onLost(this));
    this.#settled = new Promise((resolve) => this.#connection.on('ready', resolve).on('end', resolve));
  }

  async connect(): Promise<string | null> {
    await this.#settled;
    if (this.#connection.status !== 'ready') throw new Error('Connection is closed.');
    void this.#connection.send(['CLIENT', 'SETNAME', `${CONNECTION_NAME}-watch`]);
    return Info.of(await this.#connection.send(['INFO', 'server']))?.runId ?? null;
  }

  async awaitRedirected(): Promise<number> {
    const id = Number(await this.#send(['CLIENT', 'ID']));
    await this.#send(['SUBSCRIBE', '__redis__:invalidate']);
    return id;
  }

  trackHere(): Promise<void> {
    return Promise.reject(new Error('The model of Redis has no RESP3'));
  }

  trackMore(): Promise<void> {
    return this.trackHere();
  }

  async subscribeToEvents(patterns: readonly string[]): Promise<void> {
    await this.#send(['PSUBSCRIBE', ...patterns]);
  }

  async isAlive(): Promise<boolean> {
    return !((await this.#connection.send(['PING'])) instanceof Error);
  }

  isDeposed(): Promise<boolean> {
    return Promise.resolve(this.masterAddress !== undefined && this.masterAddress !== this.#findMaster());
  }

  close(): void {
    this.#connection.end();
  }

  async #send(words: Words): Promise<Reply> {
    const reply = await this.#connection.send(words);
    if (reply instanceof Error) throw reply;
    return reply;
  }
}
