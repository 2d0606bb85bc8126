import { MessageChannel, Worker } from 'node:worker_threads';
import type { DrainJob, FromWorker, Port, ToWorker } from './drain.js';

/** Starts reading the socket of a job, and returns the other end of its port. */
export type StartDrain = (job: Omit<DrainJob, 'port'>) => Port<FromWorker, ToWorker>;

let worker: Worker | undefined;
/** Resolves when the latest worker has ended, with the error that has ended it. */
let workerEnd: Promise<unknown> | undefined;

/** The error of the worker that has closed a port without a reason. */
export async function workerError(): Promise<unknown> {
  return (await workerEnd) ?? new Error('the thread that reads the stream has ended');
}

/** Hands a job to the one worker of this process, which starts on first use and never keeps the process alive. */
export const drainInWorker: StartDrain = (job) => {
  const { port1, port2 } = new MessageChannel();
  readyWorker().postMessage({ ...job, port: port2 }, [port2]);
  return port1;
};

/** Starts the thread unless it runs. Call it early, because the first window would otherwise open late. */
export function readyWorker(): Worker {
  worker ??= startWorker();
  return worker;
}

function startWorker(): Worker {
  // scripts/inline-worker.mjs finds the module by this form of the call.
  const started = new Worker(new URL('./drain-thread.js', import.meta.url), { execArgv: [] });
  // The ports of a worker that fails are closed, which ends its monitors.
  workerEnd = new Promise((resolve) => started.on('error', resolve).on('exit', () => resolve(undefined)));
  started.on('exit', () => {
    worker = undefined;
  });
  started.unref();
  return started;
}
