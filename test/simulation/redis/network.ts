import type { Clock } from '../../../contract/clock.js';
import type { Client, Pushes } from './client.js';
import type { Reply, Words } from './protocol.js';
import type { ModelRedis } from './server.js';

export const EXPORTER_HOST = '10.0.0.2';

/** The way between the exporter and Redis. A request arrives at once, and what Redis sends takes a millisecond. */
export class Network {
  /** Commands that the exporter has caused, with those in its scripts. */
  commands = 0;
  /** Gaps in the model. The exporter takes them for failures of Redis, and goes on. */
  readonly modelErrors: unknown[] = [];
  readonly server: ModelRedis;
  readonly clock: Clock;
  readonly #clients = new Set<Client>();
  #onUp: (() => void)[] = [];
  #cuts = 0;
  #stalledUntilMs = 0;

  constructor(server: ModelRedis) {
    this.server = server;
    this.clock = server.clock;
  }

  /** Undefined while the network is cut. */
  connect(pushes: Pushes): Client | undefined {
    if (this.#cuts > 0) return undefined;
    const client = this.server.connect(EXPORTER_HOST, pushes);
    this.#clients.add(client);
    return client;
  }

  disconnect(client: Client): void {
    this.#clients.delete(client);
    this.server.disconnect(client);
  }

  execute(client: Client, words: Words): Reply {
    const before = this.server.meter.commands;
    try {
      return this.server.execute(client, words);
    } catch (error) {
      this.modelErrors.push(error);
      throw error;
    } finally {
      this.commands += this.server.meter.commands - before;
    }
  }

  /** Calls back when something that Redis sends now has arrived. */
  deliver(arrive: () => void): void {
    const delayMs = Math.max(1, this.server.meter.backlogMs(), this.#stalledUntilMs - this.clock.monoMs());
    this.clock.setTimer(arrive, delayMs);
  }

  /** Calls back once, as soon as a connection can be made. */
  whenUp(callback: () => void): void {
    if (this.#cuts > 0) this.#onUp.push(callback);
    else this.clock.setTimer(callback, 1);
  }

  /** The exporter hears nothing for this time, and then all at once. */
  stall(forMs: number): void {
    this.#stalledUntilMs = this.clock.monoMs() + forMs;
  }

  /** The exporter loses its connections, and cannot make new ones for this time. */
  cut(forMs: number): void {
    this.#cuts += 1;
    for (const client of [...this.#clients]) {
      this.disconnect(client);
      client.pushes.closed?.();
    }
    this.clock.setTimer(() => {
      this.#cuts -= 1;
      if (this.#cuts > 0) return;
      const callbacks = this.#onUp;
      this.#onUp = [];
      for (const callback of callbacks) callback();
    }, forMs);
  }
}
