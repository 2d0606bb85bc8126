// A service that adds and processes jobs of BullMQ, which locks each job.
import { randomInt } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { Queue, Worker } from '../../../../test/peers/bullmq.js';
import { LOCKS } from '../../locks.js';
import type { Task } from '../protocol.js';
import { MASTER, report, serve } from './service.js';

type Job = Awaited<ReturnType<Queue['add']>>;

let scripted: Task | undefined;
let current: Task | undefined;

const options = { connection: { ...MASTER, maxRetriesPerRequest: null } };
const queue = new Queue('mail', options).on('error', () => {});
const worker = new Worker('mail', processJob, options).on('error', () => {});
worker.on('locksRenewed', ({ jobIds }) => {
  if (current && jobIds.map(keyOf).includes(current.key)) report(current, 'renew', 'ok');
});
const state = serve(runAsNextJob, () => worker.close());
setInterval(() => {
  if (!state.isIdle) void addJob();
}, 4000);

/** Adds jobs until this worker gets one, because another pod may take them first. */
async function runAsNextJob(task: Task): Promise<void> {
  scripted = task;
  while (scripted) {
    await addJob();
    await sleep(700);
  }
}

async function addJob(): Promise<void> {
  await queue.add('send', { to: 'x' }, { removeOnComplete: 50 }).catch(() => {});
}

async function processJob(job: Job): Promise<void> {
  const task: Task = {
    resource: 'mail',
    workMs: randomInt(200, 1500),
    label: '',
    ...scripted,
    key: keyOf(job.id),
  };
  scripted = undefined;
  current = task;
  report(task, 'acquire', 'ok');
  reportCompletion(job, task);
  if (task.mode === 'block') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, task.workMs);
  else await sleep(task.workMs);
}

/** Reports the completion of a job as the release of its lock. */
function reportCompletion(job: Job, task: Task): void {
  const complete = job.moveToCompleted.bind(job);
  job.moveToCompleted = async (...args) => {
    const doneMs = Date.now();
    try {
      const next = await complete(...args);
      report(task, 'release', 'ok', doneMs);
      return next;
    } catch (error) {
      report(task, 'release', /lock|missing|not in the/i.test(String(error)) ? 'gone' : 'error', doneMs);
      throw error;
    }
  };
}

function keyOf(jobId: string | undefined): string {
  return `${LOCKS.mail.prefix}${jobId}:lock`;
}
