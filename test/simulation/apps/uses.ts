import { HOUR, MINUTE, SECOND } from '../clock.js';
import type { EntryOf } from '../scenario.js';
import type { Held, Worker } from './worker.js';

/** What an application does with its locks while all is well. Three processes run it, with two threads each. */
interface Use {
  readonly leaseMs: number;
  /** Returns the code of each thread. */
  readonly start: () => (worker: Worker) => Promise<void>;
}

export const NIGHTLY_AT_MS = 14 * MINUTE;

export const USES: Readonly<Record<EntryOf<'use'>, Use>> = {
  // Callers wait for one of two keys.
  mutex: {
    leaseMs: 10 * SECOND,
    start: () => (worker) =>
      requests(worker, 40 * SECOND, () =>
        worker.withLock(worker.chance.between(1, 2), worker.chance.between(200, 800), 5 * SECOND),
      ),
  },
  // Callers give up at once. An impatient user clicks again, and then leaves it for a while.
  'try-lock': {
    leaseMs: 10 * SECOND,
    start: () => (worker) =>
      requests(worker, 40 * SECOND, async () => {
        const [id, workMs] = [worker.chance.between(1, 2), worker.chance.between(1000, 2500)];
        for (let left = worker.app.scenario.clicks ?? 1; left > 0; left -= 1) {
          if (await worker.withLock(id, workMs)) return;
          await worker.process.sleep(400);
        }
        await worker.process.sleep(3 * SECOND);
      }),
  },
  // All processes start the job by their clocks, and one of them gets it.
  'one-of-n': {
    leaseMs: 15 * SECOND,
    start: () => (worker) => scheduled(worker, { everyMs: 20 * SECOND, atMs: 0, workMs: [3000, 5000] }),
  },
  nightly: {
    leaseMs: 3 * MINUTE,
    start: () => (worker) =>
      scheduled(worker, { everyMs: 24 * HOUR, atMs: NIGHTLY_AT_MS, workMs: [MINUTE, 2 * MINUTE] }),
  },
  // One process leads until it stops or loses the lock. The others try every two seconds.
  leader: { leaseMs: 15 * SECOND, start: () => lead },
  // A guard against double submits, with a new key for each user. Only a request that fails releases it.
  throttle: {
    leaseMs: 3 * SECOND,
    start: () => {
      let users = 0;
      return (worker) =>
        requests(worker, 30 * SECOND, async () => {
          users += 1;
          const hasFailed = users % (worker.app.scenario.failsEvery ?? 100) === 0;
          const held = await worker.take(users, { isLeftToExpire: !hasFailed });
          if (held === undefined) return;
          await worker.work(held, hasFailed ? 700 : 50);
          await (hasFailed ? worker.release(held) : worker.leave(held));
        });
    },
  },
  // A job is unique from its enqueueing until a consumer has done it.
  marker: { leaseMs: MINUTE, start: uniqueJobs },
  // Holds take from 0.3 to 30 seconds, on many keys.
  varied: {
    leaseMs: MINUTE,
    start: () => (worker) =>
      requests(worker, 40 * SECOND, () =>
        worker.withLock(worker.chance.between(1, 30), worker.chance.spread(300, 30_000), 5 * SECOND),
      ),
  },
};

function requests(worker: Worker, meanGapMs: number, handle: () => Promise<unknown>): Promise<void> {
  return worker.serve(() => worker.chance.gap(meanGapMs), handle);
}

interface Schedule {
  readonly everyMs: number;
  readonly atMs: number;
  readonly workMs: readonly [least: number, most: number];
}

async function scheduled(worker: Worker, { everyMs, atMs, workMs }: Schedule): Promise<void> {
  const { process, chance, thread } = worker;
  if (thread > 0) return;
  const pauseMs = () => everyMs - ((process.monoMs() + everyMs - atMs) % everyMs) + chance.between(0, 200);
  await worker.serve(pauseMs, () => worker.withLock(1, chance.between(...workMs)));
}

async function lead(worker: Worker): Promise<void> {
  if (worker.thread > 0) return;
  await worker.serve(
    () => worker.chance.between(1900, 2100),
    async () => {
      const held = await worker.take(1);
      if (held === undefined) return;
      do await worker.work(held, 4 * SECOND);
      while (!worker.process.isStopping && (await held.lock.keep()));
      await worker.release(held);
    },
  );
}

/** The first thread of each process enqueues jobs, and the second does them. */
function uniqueJobs(): (worker: Worker) => Promise<void> {
  const queue: Held[] = [];
  const enqueue = async (worker: Worker) => {
    const held = await worker.take(worker.chance.between(1, 20));
    if (held) worker.app.server.clock.setTimer(() => queue.push(held), worker.chance.between(1000, 8000));
  };
  const consume = async (worker: Worker) => {
    const held = queue.shift();
    if (held === undefined) return;
    await worker.work(held, worker.chance.between(1000, 5000));
    await worker.release(held);
  };
  return (worker) =>
    worker.thread === 0
      ? requests(worker, 30 * SECOND, () => enqueue(worker))
      : requests(worker, SECOND, () => consume(worker));
}
