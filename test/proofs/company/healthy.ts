// Uses of locks that must never notify anybody. They have only the settings that the client's guide or its examples give.
import type { Lease } from '../../../client/index.js';
import { HOUR, MINUTE, SECOND } from '../../simulation/clock.js';
import type { Job } from '../layouts/workload.js';
import type { Pod } from '../pod.js';
import type { Traffic, Use } from './apps.js';

const WATCHED = { leaseMs: 3000, watchdog: true };
const LEADER = { leaseMs: 10_000, watchdog: true, maxHoldMs: 1e10, workMs: 0 };

/** Calls at random times, for one of 50 ids. The work takes between half of `workMs` and all of it. */
function requests(job: Job): Use['start'] {
  return ({ atRandom, anyPod, chance }) =>
    atRandom(20 * SECOND, () => {
      const key = `${job.key}:${chance.between(1, 50)}`;
      return anyPod().run({ ...job, key, workMs: chance.between(job.workMs / 2, job.workMs) });
    });
}

/** Repeats a call in each pod until the pod stops. */
function loop(pauseMs: number, call: (pod: Pod) => Promise<unknown>): Use['start'] {
  return ({ inEachPod }) =>
    inEachPod(async (pod) => {
      while (!pod.process.isStopping) {
        await call(pod);
        await pod.process.sleep(pauseMs);
      }
    });
}

async function fencedWrite({ process }: Pod, lease: Lease): Promise<void> {
  await process.sleep(40);
  if ((await lease.check()).outcome !== 'held') throw new Error('lost before the write');
  await process.sleep(10);
  lease.reportFence('accepted', Number(lease.fence));
  lease.committed();
}

async function retryUntilDone(pod: Pod, job: Job): Promise<void> {
  while ((await pod.run(job)) === 'contended') {
    await pod.process.sleep(300);
    if (pod.process.isStopping) return;
  }
}

function rush({ atRandom, every, anyPod, chance }: Traffic): void {
  const job = { key: 'tickets:1', leaseMs: 5000, waitMs: 2000, workMs: 400 };
  atRandom(15 * SECOND, () => anyPod().run(job));
  every(Infinity, 15 * MINUTE, () => {
    const { process } = anyPod();
    for (let call = 0; call < 400; call += 1)
      process.setTimer(() => void anyPod().run(job), chance.between(0, MINUTE));
  });
}

/** A job that finds nothing to do nine times, and then works for ten minutes. */
function uneven(job: Omit<Job, 'leaseMs' | 'workMs'>): Use['start'] {
  return ({ every, anyPod }) =>
    every(
      2 * MINUTE,
      MINUTE,
      (run) =>
        anyPod().run({ ...job, leaseMs: MINUTE, watchdog: true, workMs: run < 9 ? SECOND : 10 * MINUTE }),
      10,
    );
}

/** A leader and its standbys, with the options of `examples/leader.mjs`. Each standby waits in this way, again and again. */
function standby(job: Omit<Job, 'leaseMs' | 'workMs'>): Use['start'] {
  return loop(SECOND, (pod) => pod.run({ ...LEADER, ...job }, () => lead(pod)));
}

async function lead({ process }: Pod): Promise<void> {
  while (!process.isStopping) await process.sleep(SECOND);
}

const RECIPES: Readonly<Record<string, Use>> = {
  stock: {
    what: 'the recipe for a fenced write',
    app: 'shop',
    start: ({ atRandom, anyPod, chance }) =>
      atRandom(10 * SECOND, () => {
        const [pod, key] = [anyPod(), `stock:${chance.between(1, 3)}`];
        return pod.run({ key, leaseMs: 5000, waitMs: 1000, workMs: 0 }, (lease) => fencedWrite(pod, lease));
      }),
  },
  transfer: {
    what: 'the recipe for several rows',
    app: 'shop',
    start: ({ atRandom, anyPod, chance }) =>
      atRandom(30 * SECOND, () => {
        const pod = anyPod();
        const keys = [chance.between(1, 5), chance.between(6, 9)].map((id) => `lock:transfer:${id}`);
        return pod.call('transfer', (client) =>
          client.multi.withLock(keys, { leaseMs: 5000, waitMs: 1000 }, () => pod.process.sleep(80)),
        );
      }),
  },
  clean: {
    what: 'the recipe for a cron job that all pods try',
    app: 'office',
    kind: 'try',
    start: ({ every, pods, chance }) =>
      every(MINUTE, MINUTE, () => {
        const options = { leaseMs: 60_000, watchdog: true, maxHoldMs: 600_000, holdAtLeastMs: 30_000 };
        const job = { ...options, key: 'clean:all', deadlineMs: 15_000, workMs: chance.spread(500, 40_000) };
        for (const pod of pods()) void pod.run(job);
      }),
  },
  digest: {
    what: 'the example of a scheduled job, whose minimum hold is its whole lease',
    app: 'office',
    kind: 'try',
    start: ({ every, pods }) =>
      every(5 * MINUTE, MINUTE, () => {
        const options = { leaseMs: 60_000, watchdog: true, maxHoldMs: 600_000, holdAtLeastMs: 60_000 };
        for (const pod of pods())
          void pod.run({ ...options, key: 'digest:all', deadlineMs: 30_000, workMs: 1000 });
      }),
  },
  outbox: {
    what: 'the example of a leader with standbys',
    app: 'office',
    kind: 'leader',
    start: standby({ key: 'outbox:leader' }),
  },
};

const CALLS: Readonly<Record<string, Use>> = {
  cart: {
    what: '`withLock` with a watchdog and a signal',
    app: 'shop',
    start: requests({ ...WATCHED, key: 'cart', waitMs: 20_000, abortMs: 15_000, workMs: 5000 }),
  },
  order: {
    what: '`acquire` with a deadline',
    app: 'shop',
    start: requests({
      key: 'order',
      call: 'acquire',
      leaseMs: 5000,
      waitMs: 9000,
      deadlineMs: 5000,
      workMs: 600,
    }),
  },
  invoice: {
    what: '`acquire` with a watchdog',
    app: 'shop',
    start: requests({ ...WATCHED, key: 'invoice', call: 'acquire', waitMs: 20_000, workMs: 5000 }),
  },
  coupon: {
    what: '`tryAcquire`',
    app: 'shop',
    start: requests({ key: 'coupon', call: 'tryAcquire', leaseMs: 5000, workMs: 600 }),
  },
  upload: {
    what: '`tryAcquire` with a watchdog',
    app: 'shop',
    start: requests({ ...WATCHED, key: 'upload', call: 'tryAcquire', workMs: 5000 }),
  },
  profile: {
    what: 'a service in another database',
    app: 'accounts',
    start: requests({ key: 'profile', leaseMs: 5000, waitMs: 1000, workMs: 200 }),
  },
};

const PATTERNS: Readonly<Record<string, Use>> = {
  tickets: { what: 'a rush of one minute', app: 'shop', start: rush },
  webhook: {
    what: 'duplicates that are dropped because the lock is held',
    app: 'shop',
    start: ({ atRandom, anyPod, chance }) =>
      atRandom(20 * SECOND, () => {
        const job = { key: `webhook:${chance.between(1, 1e6)}`, leaseMs: 10_000, workMs: 1000 };
        for (let copies = chance.between(2, 4); copies > 0; copies -= 1) void anyPod().run(job);
      }),
  },
  ledger: {
    what: 'callers with their own retry loop',
    app: 'office',
    start: ({ every, pods }) =>
      every(20 * SECOND, MINUTE, () => {
        for (const pod of pods())
          void retryUntilDone(pod, { key: 'ledger:1', leaseMs: 10_000, workMs: 1500 });
      }),
  },
  catalog: {
    what: 'readers that share a lock nearly all the time',
    app: 'office',
    start: loop(2 * SECOND, (pod) =>
      pod.run({ key: 'catalog:1', call: 'read', leaseMs: 30_000, waitMs: 5000, workMs: 9000 }),
    ),
  },
  queue: {
    what: 'a worker that takes its own key again and again',
    app: 'office',
    start: loop(50, (pod) =>
      pod.run({ key: `queue:${pod.process.host}`, leaseMs: 30_000, waitMs: 5000, workMs: 5000 }),
    ),
  },
  migration: {
    what: 'a long job that calls `renew()` after each step',
    app: 'office',
    start: ({ every, anyPod, chance }) =>
      every(Infinity, 2 * MINUTE, () => {
        const pod = anyPod();
        return pod.run({ key: 'migration:all', leaseMs: 60_000, workMs: 0 }, async (lease) => {
          for (let step = 0; step < 100; step += 1) {
            await pod.process.sleep(chance.between(15_000, 30_000));
            await lease.renew();
          }
        });
      }),
  },
  sitemap: {
    what: 'a rare job under redis-semaphore',
    app: 'legacy',
    start: ({ every, anyPod }) =>
      every(25 * MINUTE, 5 * MINUTE, () =>
        anyPod().run({ key: 'sitemap:all', call: 'semaphore', leaseMs: 10_000, workMs: 12_000 }),
      ),
  },
  reindex: {
    what: 'a long hourly run',
    app: 'batch',
    start: ({ every, anyPod, chance }) =>
      every(
        HOUR,
        15 * MINUTE,
        () =>
          anyPod().run({
            key: 'reindex:all',
            leaseMs: 20 * MINUTE,
            workMs: chance.between(6 * MINUTE, 10 * MINUTE),
          }),
        4,
      ),
  },
  backup: {
    what: 'a long nightly run with a watchdog',
    app: 'batch',
    start: ({ every, anyPod }) =>
      every(24 * HOUR, HOUR, () =>
        anyPod().run({
          key: 'backup:all',
          leaseMs: MINUTE,
          watchdog: true,
          maxHoldMs: 2 * HOUR,
          workMs: 30 * MINUTE,
        }),
      ),
  },
  cleanup: {
    what: 'a job in the pods of a CronJob',
    app: 'cronjob',
    start: ({ every, inNewPod }) =>
      every(6 * HOUR, 40 * MINUTE, () =>
        inNewPod((pod) => pod.run({ key: 'cleanup:all', leaseMs: 5 * MINUTE, workMs: 2 * MINUTE })),
      ),
  },
};

/** Long holds that must not be taken for a hang. */
const LONG_HOLDS: Readonly<Record<string, Use>> = {
  archive: {
    what: 'a job that takes a second nine times, and then ten minutes',
    app: 'jobs',
    start: uneven({ key: 'archive:all' }),
  },
  compact: {
    what: 'a job with `holdAtLeastMs` that takes a second nine times, and then ten minutes',
    app: 'jobs',
    start: uneven({ key: 'compact:all', holdAtLeastMs: 30_000 }),
  },
  reconcile: {
    what: 'a job of the kind cron that takes a second nine times, and then ten minutes',
    app: 'jobs',
    kind: 'cron',
    start: uneven({ key: 'reconcile:all' }),
  },
  relay: {
    what: 'a leader without a kind, whose standbys wait by `waitMs`',
    app: 'leaders',
    start: standby({ key: 'relay:leader', waitMs: 5000 }),
  },
  dispatch: {
    what: 'a leader without a kind, whose standbys wait by `AbortSignal.timeout()`',
    app: 'leaders',
    start: standby({ key: 'dispatch:leader', waitMs: HOUR, timeoutMs: 5000 }),
  },
};

export const HEALTHY: Readonly<Record<string, Use>> = { ...RECIPES, ...CALLS, ...PATTERNS, ...LONG_HOLDS };
