// Reads a MONITOR socket in a worker thread, so that output does not pile up in Redis while the main thread is busy. A
// leased stream is one that Redis ends unless the reader keeps sending steps. A step is a batch of commands that keeps
// MONITOR on while one WAIT blocks (see lease.ts).

import type * as Net from 'node:net';
import { checkServerIdentity, connect as connectTls } from 'node:tls';
import { type RedisTls, verifying } from '../../redis/certificate.js';

/** One end of a channel between two threads. */
export interface Port<Received, Sent> {
  on(event: 'message', listener: (message: Received) => void): unknown;
  on(event: 'close', listener: () => void): unknown;
  postMessage(message: Sent, options?: { transfer: ArrayBuffer[] }): void;
  close(): void;
}

/** One socket for the worker to read. It ends when either side closes the port. */
export interface DrainJob {
  readonly port: Port<ToWorker, FromWorker>;
  readonly address: { readonly host: string; readonly port: number } | { readonly path: string };
  readonly tls: RedisTls | undefined;
  readonly budgetBytesPerS: number;
  readonly maxBacklogBytes: number;
  /** Counter in shared memory of the bytes that the worker has posted and the main thread has not yet processed. */
  readonly backlog: Int32Array;
}

/**
 * A message to the worker:
 * - `text`: write it to the socket. With `startsStream` it contains MONITOR, and the byte limits apply from then on.
 * - `step`: the text to write each time that a step of a leased stream has been read.
 * - `close`: close the socket. `finish` does so after forwarding the lines that have already arrived.
 */
export type ToWorker =
  { readonly text: string; readonly startsStream: boolean } | { readonly step: string } | 'finish' | 'close';

export interface DrainEnd {
  readonly cause: 'asked' | 'budget' | 'backlog' | 'refused' | 'socket';
  /** Node's error code, if the socket failed. */
  readonly code?: string | undefined;
}

export type FromWorker = Uint8Array | DrainEnd;

/** The clock and the timers that {@link drain} uses. */
export interface DrainTime {
  readonly performance: { now(): number };
  setTimeout(callback: () => void, delayMs: number): unknown;
  setImmediate(callback: () => void): unknown;
}

const PAUSE_MS = { quiet: 125, busy: 40 };
const QUIET_BYTES_PER_S = 1e6;
// The socket is paused only after a read below this size. After a larger read, more data may be waiting behind the
// kernel's receive buffer.
const SMALL_READ_BYTES = 32 * 1024;
const LAST_READ_MS = 2;
const LINE_FEED = 0x0a;

/** Reads the socket of a job, and posts its bytes to the job's port. Runs in the worker thread. */
export function drain(job: DrainJob, time: DrainTime, net: Pick<typeof Net, 'connect'>): void {
  const { port, backlog } = job;
  const lastSecond: { atMs: number; bytes: number }[] = [];
  let lastSecondBytes = 0;
  let pieces: Buffer[] = [];
  let isStream = false;
  let step: string | undefined;
  let isAtLineStart = true;
  let socket: Net.Socket | undefined;

  const end = (cause: DrainEnd['cause'], error?: NodeJS.ErrnoException) => {
    socket?.destroy();
    port.postMessage({ cause, code: error?.code } satisfies FromWorker);
    port.close();
  };
  const isOverBudget = (bytes: number) => {
    const atMs = time.performance.now();
    lastSecond.push({ atMs, bytes });
    lastSecondBytes += bytes;
    while ((lastSecond[0]?.atMs ?? atMs) <= atMs - 1000) lastSecondBytes -= lastSecond.shift()?.bytes ?? 0;
    return lastSecondBytes > job.budgetBytesPerS;
  };
  const countLines = (chunk: Buffer, first: string) => {
    let lines = Number(isAtLineStart && chunk[0] === first.charCodeAt(0));
    for (let at = chunk.indexOf(`\n${first}`); at >= 0; at = chunk.indexOf(`\n${first}`, at + 1)) lines += 1;
    return lines;
  };
  // Sends one new step for each step that ends in this chunk, and returns false if Redis replied with an error.
  // Renewing by a timer would be wrong, because it would keep the stream open for a reader that has fallen behind.
  const renew = (chunk: Buffer) => {
    if (step === undefined) return true;
    // Each integer reply marks one finished step, because WAIT is the only command of a step that returns an integer.
    const [errors, stepsRead] = [countLines(chunk, '-'), countLines(chunk, ':')];
    isAtLineStart = chunk.at(-1) === LINE_FEED;
    if (errors === 0 && stepsRead > 0) socket?.write(step.repeat(stepsRead));
    return errors === 0;
  };
  const forward = () => {
    if (pieces.length === 0) return;
    const bytes = pieces.reduce((sum, piece) => sum + piece.length, 0);
    // Allocate outside Node's shared Buffer pool, because pooled memory cannot be transferred to another thread.
    const chunk = Buffer.allocUnsafeSlow(bytes);
    pieces.reduce((at, piece) => at + piece.copy(chunk, at), 0);
    pieces = [];
    const isRenewed = renew(chunk);
    const waitingBytes = Atomics.add(backlog, 0, bytes) + bytes;
    port.postMessage(chunk satisfies FromWorker, { transfer: [chunk.buffer] });
    if (!isStream) return;
    if (isOverBudget(bytes)) end('budget');
    else if (waitingBytes > job.maxBacklogBytes) end('backlog');
    else if (!isRenewed) end('refused');
    else if (bytes < SMALL_READ_BYTES) {
      // Pause, so that lines collect in the kernel's buffer. A read for each line would cost more than all the parsing.
      socket?.pause();
      time.setTimeout(
        () => socket?.resume(),
        lastSecondBytes < QUIET_BYTES_PER_S ? PAUSE_MS.quiet : PAUSE_MS.busy,
      );
    }
  };
  const buffer = Buffer.allocUnsafe(256 * 1024);
  const callback = (bytes: number) => {
    if (pieces.push(Buffer.from(buffer.subarray(0, bytes))) === 1) time.setImmediate(forward);
    return true;
  };
  const onSocketEnd = (error?: Error) => {
    forward();
    end('socket', error);
  };

  const finish = () => {
    socket?.resume();
    time.setTimeout(() => {
      forward();
      end('asked');
    }, LAST_READ_MS);
  };

  try {
    // Only with `onread` does `pause` stop the reads at once.
    const options = { ...job.address, onread: { buffer, callback } };
    const tls = job.tls && verifying(job.tls, checkServerIdentity);
    socket = tls === undefined ? net.connect(options) : connectTls({ ...options, ...tls });
    socket.setNoDelay(true).on('error', onSocketEnd);
    socket.on('close', () => onSocketEnd());
  } catch (error) {
    onSocketEnd(error as Error);
  }
  port.on('close', () => socket?.destroy());
  port.on('message', (message: ToWorker) => {
    if (message === 'close') return end('asked');
    if (message === 'finish') return finish();
    if ('step' in message) step = message.step;
    else {
      isStream ||= message.startsStream;
      socket?.write(message.text);
    }
  });
}
