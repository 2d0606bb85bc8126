import type { Clock } from '../../../contract/clock.js';
import { type Backlog, ChunkQueue, NO_BACKLOG } from './chunk-queue.js';
import type { DrainEnd, DrainJob, FromWorker, Port, ToWorker } from './drain.js';
import { drainInWorker, type StartDrain, workerError } from './drain-worker.js';
import type { Words } from './monitor-timeout.js';
import { connectionFailed, internalError, MB, OVERLOADED, type Stopped, tooMuchTraffic } from './stopped.js';

/** Maximum number of bytes that may wait for a busy event loop. */
export const MAX_BACKLOG_BYTES = 32 * MB;
const MAX_REPLY_BYTES = 64 * 1024;
const NO_TIME = { monoMs: () => 0 };

/**
 * A connection to Redis whose socket is read by the worker thread. It is used for a few setup commands, and then
 * carries the output of MONITOR (the stream).
 */
export class MonitorSocket {
  /** Resolves after the last chunk; with undefined after `close()`. */
  readonly ended: Promise<Stopped | undefined>;
  readonly #port: Port<FromWorker, ToWorker>;
  readonly #postedBytes = new Int32Array(new SharedArrayBuffer(4));
  /** Chunks that came before `stream()`. */
  #received: Buffer[] = [];
  #queue: ChunkQueue | undefined;
  #wake = () => {};
  #isEnded = false;
  #stop: Stopped | undefined;

  constructor(
    target: Pick<DrainJob, 'address' | 'tls' | 'budgetBytesPerS'>,
    startDrain: StartDrain = drainInWorker,
  ) {
    const port = startDrain({ ...target, backlog: this.#postedBytes, maxBacklogBytes: MAX_BACKLOG_BYTES });
    this.#port = port;
    let end: DrainEnd | undefined;
    port.on('message', (message: FromWorker) => {
      if ('cause' in message) end = message;
      else this.#receive(Buffer.from(message.buffer));
    });
    this.ended = new Promise((resolve) => {
      port.on('close', async () => {
        this.#isEnded = true;
        this.#wake();
        await this.#queue?.whenEmpty();
        resolve(
          this.#stop ?? (end ? stopOf(end, target.budgetBytesPerS) : workerError().then(internalError)),
        );
      });
    });
  }

  /** Sends a command and reads its reply. */
  ask(...words: Words): Promise<string | Error | undefined> {
    this.send(words);
    return this.reply();
  }

  /** Reads the next reply, which must be a line or a bulk string. Undefined if the connection ends. */
  async reply(): Promise<string | Error | undefined> {
    for (;;) {
      const reply = this.#takeReply();
      if (reply !== undefined || this.#isEnded) return reply;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  /** Sends commands in one write. Once the stream has begun, their replies arrive as lines of the stream. */
  send(...commands: readonly Words[]): void {
    const startsStream = commands.some(([name]) => name === 'MONITOR');
    this.#port.postMessage({ text: encode(commands), startsStream } satisfies ToWorker);
  }

  /**
   * Sets the batch of commands that keeps MONITOR running for one more period (see lease.ts). From now on, the worker
   * sends a new batch whenever it has read the end of an earlier one, and closes the connection at any error reply.
   */
  renewWith(step: readonly Words[]): void {
    this.#port.postMessage({ step: encode(step) } satisfies ToWorker);
  }

  /**
   * Passes all bytes after the last reply that was read to `onChunk`.
   * @param clock if given, work on a backlog regularly yields to the event loop
   */
  stream(onChunk: (chunk: Buffer) => void, clock: Pick<Clock, 'monoMs'> = NO_TIME): void {
    this.#queue = new ChunkQueue(clock, (chunk) => {
      Atomics.sub(this.#postedBytes, 0, chunk.length);
      onChunk(chunk);
    });
    for (const chunk of this.#received.splice(0)) this.#receive(chunk);
  }

  get backlog(): Backlog {
    return this.#queue?.backlog ?? NO_BACKLOG;
  }

  /** Like {@link close}, but first reads what Redis has sent so far. */
  finish(): void {
    this.#port.postMessage('finish' satisfies ToWorker);
  }

  /** Like {@link close}, but delivers no backlog. */
  abandon(): void {
    if (this.backlog.bytes > 0) this.#queue?.drop();
    this.close();
  }

  /**
   * Closes the connection. Safe to repeat.
   * @param stop the result of `ended`, unless an earlier call gave one
   */
  close(stop?: Stopped): void {
    this.#stop ??= stop;
    this.#port.postMessage('close' satisfies ToWorker);
  }

  #receive(chunk: Buffer): void {
    if (this.#queue) this.#queue.push(chunk);
    else {
      this.#received.push(chunk);
      this.#wake();
    }
  }

  #takeReply(): string | Error | undefined {
    const bytes = Buffer.concat(this.#received);
    const lineEnd = bytes.indexOf('\r\n');
    const line = bytes.toString('latin1', 0, Math.max(0, lineEnd));
    const bulkBytes = /^\$(\d+)$/.exec(line)?.[1];
    const length = lineEnd + 2 + (bulkBytes === undefined ? 0 : Number(bulkBytes) + 2);
    if (lineEnd < 0 || bytes.length < length) {
      if (bytes.length > MAX_REPLY_BYTES)
        this.close(connectionFailed('the server does not answer like Redis'));
      return undefined;
    }
    this.#received = [bytes.subarray(length)];
    Atomics.sub(this.#postedBytes, 0, length);
    if (line.startsWith('-')) return new Error(line.slice(1));
    return bulkBytes === undefined ? line.slice(1) : bytes.toString('latin1', lineEnd + 2, length - 2);
  }
}

function encode(commands: readonly Words[]): string {
  const bulk = (word: string) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`;
  return commands.map((words) => `*${words.length}\r\n${words.map(bulk).join('')}`).join('');
}

function stopOf(end: DrainEnd, budgetBytesPerS: number): Stopped | undefined {
  switch (end.cause) {
    case 'asked':
      return undefined;
    case 'budget':
      return tooMuchTraffic('the stream exceeded', budgetBytesPerS);
    case 'backlog':
      return OVERLOADED;
    case 'refused':
      return connectionFailed('Redis refused a command that keeps the stream open');
    case 'socket':
      return connectionFailed(
        end.code ?? 'the server closed it, as after a restart or at its output buffer limit',
      );
    default:
      return end.cause satisfies never;
  }
}
