import type { Clock } from '../../../contract/clock.js';
import type { Client, Pushes } from '../redis/client.js';
import type { Reply, Words } from '../redis/protocol.js';
import type { Server } from './server.js';
import type { Site } from './site.js';

/** One TCP connection. Requests and pushes wait while the server is frozen or the host is cut off. */
export class Socket {
  /** Replies so far. */
  replies = 0;
  readonly #site: Site;
  readonly #host: string;
  readonly #clock: Clock;
  readonly #server: Server;
  readonly #client: Client;
  readonly #waiting: (() => void)[] = [];
  #isClosed = false;
  #lastArrivalMs = 0;

  constructor(
    { site, host, clock }: { site: Site; host: string; clock: Clock },
    server: Server,
    pushes: Pushes,
  ) {
    this.#site = site;
    this.#host = host;
    this.#clock = clock;
    this.#server = server;
    this.#client = server.connect(host, {
      invalidate: (names) => this.#pass(() => this.#deliver(() => pushes.invalidate?.(names))),
      closed: () => this.#deliver(() => pushes.closed?.()),
    });
  }

  send(words: Words, onReply: (reply: Reply) => void): void {
    this.#pass(() => {
      if (!this.#server.clients.has(this.#client.id)) return;
      try {
        const reply = this.#server.execute(this.#client, words);
        this.#deliver(() => {
          this.replies += 1;
          onReply(reply);
        });
      } catch (error) {
        this.#site.errors.push(error);
      }
    });
  }

  /** A frozen server will still run the requests that its kernel has received. Those of a cut-off host are dropped. */
  close(): void {
    this.#isClosed = true;
    if (!this.#site.reachesRedis(this.#host, this.#server)) this.#waiting.length = 0;
    this.#pass(() => this.#server.disconnect(this.#client));
  }

  #pass(act: () => void): void {
    this.#waiting.push(act);
    if (this.#waiting.length === 1) this.#flush();
  }

  readonly #flush = (): void => {
    if (this.#server.state === 'frozen' || !this.#site.reachesRedis(this.#host, this.#server))
      this.#site.afterChange(this.#flush);
    else for (const act of this.#waiting.splice(0)) act();
  };

  #deliver(arrive: () => void): void {
    const nowMs = this.#clock.monoMs();
    this.#lastArrivalMs = Math.max(this.#lastArrivalMs, nowMs + this.#site.replyMs());
    this.#clock.setTimer(() => this.#isClosed || arrive(), this.#lastArrivalMs - nowMs);
  }
}
