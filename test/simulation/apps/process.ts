import type { Clock, Timer } from '../../../contract/clock.js';
import type { Client, Pushes } from '../redis/client.js';
import type { ModelRedis } from '../redis/server.js';

/** One process of an application, on a host of its own. Its timers wait while it is paused, and end with it. */
export class AppProcess implements Clock {
  readonly host: string;
  /** Redisson names its client by this. */
  readonly uuid: string;
  /** A deploy has asked it to finish its work. */
  isStopping = false;
  hasEnded = false;
  readonly #server: ModelRedis;
  readonly #clients = new Set<Client>();
  #pausedUntilMs = 0;

  constructor(server: ModelRedis, host: string, uuid: string) {
    this.#server = server;
    this.host = host;
    this.uuid = uuid;
  }

  monoMs(): number {
    return this.#server.clock.monoMs();
  }

  wallMs(): number {
    return this.#server.clock.wallMs();
  }

  setTimer(callback: () => void, delayMs: number): Timer {
    const { clock } = this.#server;
    const fire = () => {
      if (this.hasEnded) return;
      if (clock.monoMs() >= this.#pausedUntilMs) callback();
      else timer = clock.setTimer(fire, this.#pausedUntilMs - clock.monoMs());
    };
    let timer = clock.setTimer(fire, delayMs);
    return { cancel: () => timer.cancel() };
  }

  /** Never resolves once the process has ended, which ends its code too. */
  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.setTimer(resolve, ms));
  }

  /** A second pause never ends the first one early. */
  pause(forMs: number): void {
    this.#pausedUntilMs = Math.max(this.#pausedUntilMs, this.monoMs() + forMs);
  }

  connect(pushes?: Pushes): Client {
    const client = this.#server.connect(this.host, pushes);
    this.#clients.add(client);
    return client;
  }

  disconnect(client: Client): void {
    this.#clients.delete(client);
    this.#server.disconnect(client);
  }

  end(): void {
    this.hasEnded = true;
    for (const client of [...this.#clients]) this.disconnect(client);
  }
}
