import { EventEmitter } from 'node:events';
import type { Clock, Timer } from '../../../contract/clock.js';
import type { Pushes } from '../redis/client.js';
import type { Reply, Words } from '../redis/protocol.js';
import type { Server } from './server.js';
import type { Site } from './site.js';
import { Socket } from './socket.js';

const CONNECT_TIMEOUT_MS = 2000;

interface ConnectionOptions {
  readonly site: Site;
  readonly host: string;
  readonly clock: Clock;
  /** Called at each connect. */
  readonly findServer: () => Server;
  readonly commandTimeoutMs: number;
  /** The pause before the next attempt to connect. Undefined ends the connection. */
  readonly pauseMs: (attempt: number) => number | undefined;
  /** Judges the reply to a first INFO. Without it, a connection is ready as soon as the server's kernel accepts it. */
  readonly isReadyAfter?: (reply: Reply) => boolean;
  /** Unanswered commands are sent again if the next attempt to connect works. */
  readonly resends?: true;
  readonly invalidate?: NonNullable<Pushes['invalidate']>;
}

interface PendingCommand {
  readonly words: Words;
  readonly settle: (reply: Reply) => void;
}

const systemError = (code: string) => Object.assign(new Error(`connect ${code}`), { code });

/**
 * Stands in for ioredis without an offline queue, whose own timers cannot run in virtual time. It has the same states,
 * and the events `ready`, `error`, `close` and `end`.
 */
export class Connection extends EventEmitter {
  status: 'connecting' | 'connect' | 'ready' | 'reconnecting' | 'end' = 'connecting';
  socket: Socket | undefined;
  readonly #options: ConnectionOptions;
  /** As in ioredis, a command that has timed out stays here until its reply comes. */
  readonly #unanswered = new Set<PendingCommand>();
  #attempts = 0;
  #timer: Timer | undefined;

  constructor(options: ConnectionOptions) {
    super();
    this.#options = options;
    this.on('error', () => {});
    this.#after(1, () => this.#connect());
  }

  /** Resolves with the reply, or with an error. */
  send(words: Words): Promise<Reply> {
    if (this.status === 'end') return Promise.resolve(new Error('Connection is closed.'));
    if (this.status !== 'ready')
      return Promise.resolve(new Error("Stream isn't writeable and enableOfflineQueue options is false"));
    const { clock, commandTimeoutMs } = this.#options;
    return new Promise((resolve) => {
      const timer = clock.setTimer(() => resolve(new Error('Command timed out')), commandTimeoutMs);
      this.#write({
        words,
        settle: (reply) => {
          timer.cancel();
          resolve(reply);
        },
      });
    });
  }

  /** Closes an open socket, and connects again after a pause. */
  reconnect(error?: Error): void {
    if (this.socket) this.#close(error);
  }

  end(): void {
    if (this.status === 'end') return;
    this.status = 'end';
    this.#timer?.cancel();
    this.socket?.close();
    this.socket = undefined;
    this.#failUnanswered();
    this.#after(1, () => this.emit('end'));
  }

  #write(command: PendingCommand): void {
    this.#unanswered.add(command);
    this.socket?.send(command.words, (reply) => {
      this.#unanswered.delete(command);
      command.settle(reply);
    });
  }

  #connect(): void {
    const { site, host, findServer, isReadyAfter, commandTimeoutMs, invalidate = () => {} } = this.#options;
    const server = findServer();
    this.status = 'connecting';
    if (!site.reachesRedis(host, server))
      this.#after(CONNECT_TIMEOUT_MS, () => this.#close(systemError('ETIMEDOUT')));
    else if (server.state === 'down') this.#close(systemError('ECONNREFUSED'));
    else {
      this.status = 'connect';
      this.socket = new Socket(this.#options, server, { invalidate, closed: () => this.#close() });
      if (isReadyAfter === undefined) return void this.#becomeReady();
      this.#after(commandTimeoutMs, () => this.#close(new Error('Command timed out')));
      this.socket.send(['INFO', 'server'], (reply) => {
        if (isReadyAfter(reply)) this.#becomeReady();
        else this.#close(reply instanceof Error ? reply : undefined);
      });
    }
  }

  #becomeReady(): void {
    this.#timer?.cancel();
    this.status = 'ready';
    this.#attempts = 0;
    for (const command of [...this.#unanswered]) this.#write(command);
    this.emit('ready');
  }

  #close(error?: Error): void {
    this.socket?.close();
    this.socket = undefined;
    this.status = 'reconnecting';
    this.#attempts += 1;
    if (error) this.emit('error', error);
    this.emit('close');
    if (!this.#options.resends || this.#attempts > 1) this.#failUnanswered();
    const pauseMs = this.#options.pauseMs(this.#attempts);
    if (pauseMs === undefined) this.end();
    else this.#after(pauseMs, () => this.#connect());
  }

  #failUnanswered(): void {
    for (const { settle } of this.#unanswered) settle(new Error('Connection is closed.'));
    this.#unanswered.clear();
  }

  #after(delayMs: number, act: () => void): void {
    this.#timer?.cancel();
    this.#timer = this.#options.clock.setTimer(act, delayMs);
  }
}
