import { MessageChannel, Worker } from 'node:worker_threads';
import type { DrainJob, FromWorker, Port, ToWorker } from './drain.js';

/** Starts reading the socket of a job, and returns the other end of its port. */
export type StartDrain = (job: Omit<DrainJob, 'port'>) => Port<FromWorker, ToWorker>;

let worker: Worker | undefined;
/** Resolves when the latest worker has ended, with the error that has ended it. */
let workerEnd: Promise<unknown> | undefined;

/** Returns the error that ended the worker. Call it when a port has closed without a message that says why. */
export async function workerError(): Promise<unknown> {
  return (await workerEnd) ?? new Error('the thread that reads the stream has ended');
}

/** Hands a job to the one worker of this process, which starts on first use and never keeps the process alive. */
export const drainInWorker: StartDrain = (job) => {
  const { port1, port2 } = new MessageChannel();
  readyWorker().postMessage({ ...job, port: port2 }, [port2]);
  return port1;
};

/** Returns the worker, and starts it if needed. Call it early, so that its startup does not delay the first MONITOR. */
export function readyWorker(): Worker {
  worker ??= startWorker();
  return worker;
}

function startWorker(): Worker {
  // Keep this call as it is written, because scripts/inline-worker.mjs searches for it to find the worker's module.
  const started = new Worker(new URL('./drain-thread.js', import.meta.url), { execArgv: [] });
  // If the worker fails, its ports close, which ends all MONITOR streams that it was reading.
  workerEnd = new Promise((resolve) => started.on('error', resolve).on('exit', () => resolve(undefined)));
  started.on('exit', () => {
    worker = undefined;
  });
  started.unref();
  return started;
}
