import { EventEmitter } from 'node:events';
import type * as Net from 'node:net';
import type { Clock } from '../../../contract/clock.js';
import { type DrainTime, drain } from '../../../exporter/inference/trace/drain.js';
import type { StartDrain } from '../../../exporter/inference/trace/drain-worker.js';
import { RespRequestParser } from '../../support/resp-request.js';
import type { Client } from './client.js';
import type { Network } from './network.js';
import { encodeReply, type Words, wordOf } from './protocol.js';

/** Runs the code of the trace's worker in this thread, on a socket to the model. */
export function drainOf(network: Network): StartDrain {
  const { clock } = network;
  const time: DrainTime = {
    performance: { now: () => clock.monoMs() },
    setTimeout: (callback, delayMs) => clock.setTimer(callback, delayMs),
    setImmediate: queueMicrotask,
  };
  const net = {
    connect: ({ onread }: { onread: Reader }) => new ModelSocket(network, onread),
  } as unknown as typeof Net;
  return (job) => {
    if (job.tls) throw new Error('The model of Redis has no TLS');
    const [near, far] = [new ModelPort(), new ModelPort()];
    near.other = far;
    far.other = near;
    drain({ ...job, port: far }, time, net);
    return near;
  };
}

/** One end of a `MessageChannel`, whose messages take no time. */
class ModelPort extends EventEmitter {
  other: ModelPort | undefined;

  postMessage(message: unknown): void {
    const { other } = this;
    queueMicrotask(() => other?.emit('message', message));
  }

  close(): void {
    const { other } = this;
    if (other === undefined) return;
    this.other = undefined;
    other.other = undefined;
    queueMicrotask(() => {
      for (const port of [this, other]) port.emit('close');
    });
  }
}

interface Reader {
  readonly buffer: Buffer;
  callback(bytes: number): void;
}

/** A socket that speaks RESP, and runs no command while an earlier WAIT blocks it. */
class ModelSocket extends EventEmitter {
  readonly #network: Network;
  readonly #clock: Clock;
  readonly #reader: Reader;
  readonly #parser = new RespRequestParser();
  readonly #requests: Words[] = [];
  #client: Client | undefined;
  #unread = '';
  #isPaused = false;
  #isReadDue = false;

  constructor(network: Network, reader: Reader) {
    super();
    this.#network = network;
    this.#clock = network.clock;
    this.#reader = reader;
    const closed = () => {
      this.destroy();
      network.deliver(() => this.emit('close'));
    };
    this.#client = network.connect({ monitor: (line) => this.#receive(line), closed });
    if (this.#client === undefined) closed();
  }

  setNoDelay(): this {
    return this;
  }

  write(text: string): void {
    for (const { args } of this.#parser.push(Buffer.from(text))) this.#requests.push(args.map(wordOf));
    this.#serve();
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    this.#read();
  }

  destroy(): void {
    if (this.#client) this.#network.disconnect(this.#client);
    this.#client = undefined;
    this.#unread = '';
  }

  #serve(): void {
    const client = this.#client;
    while (client && !client.isBlocked) {
      const words = this.#requests.shift();
      if (words === undefined) return;
      // A monitor gets the reply to its own command before the line that shows it.
      const before = this.#unread;
      this.#unread = '';
      const reply = encodeReply(this.#network.execute(client, words));
      const isWait = words[0] === 'WAIT';
      this.#unread = before + (isWait ? '' : reply) + this.#unread;
      this.#receive('');
      if (isWait) this.#block(client, Number(words[2]), reply);
    }
  }

  /** Redis checks the time limits of blocked clients only when it wakes up, so the wait is a little longer. */
  #block(client: Client, waitMs: number, reply: string): void {
    client.isBlocked = true;
    this.#clock.setTimer(() => {
      client.isBlocked = false;
      this.#receive(reply);
      this.#serve();
    }, waitMs + 1);
  }

  #receive(text: string): void {
    if (this.#client === undefined) return;
    this.#unread += text;
    if (this.#isPaused || this.#isReadDue) return;
    this.#isReadDue = true;
    this.#network.deliver(() => {
      this.#isReadDue = false;
      this.#read();
    });
  }

  #read(): void {
    const { buffer, callback } = this.#reader;
    while (!this.#isPaused && this.#unread !== '') {
      const bytes = buffer.write(this.#unread, 'latin1');
      this.#unread = this.#unread.slice(bytes);
      callback(bytes);
    }
  }
}
