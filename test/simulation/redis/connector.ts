import type { RedisReason } from '../../../contract/wire/outcomes.js';
import type { ChangeConnection, ChangeHandlers } from '../../../exporter/redis/change-listener.js';
import type { Connector } from '../../../exporter/redis/connect.js';
import type { BatchCommand, CommandConnection } from '../../../exporter/redis/connection.js';
import { CONNECTION_NAME, type ConnectionSettings } from '../../../exporter/redis/connection-options.js';
import { Info } from '../../../exporter/redis/info.js';
import type { Client } from './client.js';
import type { Network } from './network.js';
import { decodeReply, type Reply, type Words, wordOf } from './protocol.js';

/**
 * Stands in for the exporter's two classes around ioredis, and sends what they send.
 * @param databases models that stand in for other databases than 0, because a model has only one
 */
export function connectorOf(network: Network, databases?: ReadonlyMap<number, Network>): Connector {
  const networkOf = ({ db }: ConnectionSettings) => databases?.get(db) ?? network;
  return {
    commands: (settings) => new ModelCommands(networkOf(settings), settings),
    changes: (settings, handlers) => new ModelChanges(networkOf(settings), handlers),
  };
}

const closedError = () => new Error('Connection is closed.');
const toBuffer = (text: string) => Buffer.from(text, 'latin1');

class ModelCommands implements CommandConnection {
  readonly settings: ConnectionSettings;
  readonly #network: Network;
  readonly #readyCallbacks: (() => void)[] = [];
  readonly #waiters = new Set<() => void>();
  #client: Client | undefined;
  #connections = 0;
  #borrowers = 0;
  #isClosed = false;

  constructor(network: Network, settings: ConnectionSettings) {
    this.settings = settings;
    this.#network = network;
    this.#connectSoon();
  }

  batch(commands: readonly BatchCommand[]): Promise<unknown[]> {
    const client = this.#client;
    if (client === undefined) return Promise.resolve(commands.map(closedError));
    const replies = commands.map((command) =>
      decodeReply(this.#network.execute(client, command.map(wordOf)), toBuffer),
    );
    return new Promise((resolve) => this.#network.deliver(() => resolve(replies)));
  }

  errorReason(): undefined {
    return undefined;
  }

  explain(reason: RedisReason): RedisReason {
    return reason;
  }

  untilReady(timeoutMs: number): Promise<void> {
    if (this.#client) return Promise.resolve();
    return new Promise((resolve) => {
      this.#waiters.add(resolve);
      this.#network.clock.setTimer(resolve, timeoutMs);
    });
  }

  onReady(callback: () => void): void {
    this.#readyCallbacks.push(callback);
  }

  connections(): number {
    return this.#connections;
  }

  reconnect(): void {
    if (this.#client === undefined) return;
    this.#disconnect();
    this.#connectSoon();
  }

  close(): void {
    this.#isClosed = true;
    if (this.#borrowers === 0) this.#disconnect();
  }

  keepOpen(): () => void {
    this.#borrowers += 1;
    return () => {
      this.#borrowers -= 1;
      if (this.#isClosed) this.close();
    };
  }

  #disconnect(): void {
    if (this.#client) this.#network.disconnect(this.#client);
    this.#client = undefined;
  }

  #connectSoon(): void {
    this.#network.whenUp(() => {
      if (this.#isClosed && this.#borrowers === 0) return;
      this.#client = this.#network.connect({ closed: () => this.reconnect() });
      if (this.#client === undefined) return this.#connectSoon();
      this.#connections += 1;
      this.#network.execute(this.#client, ['CLIENT', 'SETNAME', this.settings.name ?? CONNECTION_NAME]);
      for (const callback of [...this.#waiters, ...this.#readyCallbacks]) callback();
      this.#waiters.clear();
    });
  }
}

/** Speaks RESP2, which the exporter tries first. */
class ModelChanges implements ChangeConnection {
  readonly masterAddress = undefined;
  readonly #network: Network;
  readonly #handlers: ChangeHandlers;
  #client: Client | undefined;

  constructor(network: Network, handlers: ChangeHandlers) {
    this.#network = network;
    this.#handlers = handlers;
  }

  async connect(): Promise<string | null> {
    const [network, handlers] = [this.#network, this.#handlers];
    this.#client = network.connect({
      invalidate: (names) => network.deliver(() => handlers.onNames(names)),
      message: (channel, text, pattern = '') => {
        const subject = channel.slice(channel.indexOf(':') + 1);
        const [name, event] = pattern.startsWith('__keyevent@') ? [text, subject] : [subject, text];
        network.deliver(() => handlers.onEvent(name, event, pattern));
      },
      closed: () => this.close(),
    });
    await this.#send(['CLIENT', 'SETNAME', `${CONNECTION_NAME}-watch`]);
    return new Info(String(await this.#send(['INFO', 'server']))).runId;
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

  isAlive(): Promise<boolean> {
    return this.#send(['PING']).then(
      () => true,
      () => false,
    );
  }

  isDeposed(): Promise<boolean> {
    return Promise.resolve(false);
  }

  close(): void {
    if (this.#client === undefined) return;
    this.#network.disconnect(this.#client);
    this.#client = undefined;
    this.#network.clock.setTimer(() => this.#handlers.onLost(this), 1);
  }

  #send(words: Words): Promise<Reply> {
    if (this.#client === undefined) return Promise.reject(closedError());
    const reply = this.#network.execute(this.#client, words);
    return new Promise((resolve, reject) =>
      this.#network.deliver(() => (reply instanceof Error ? reject(reply) : resolve(reply))),
    );
  }
}
