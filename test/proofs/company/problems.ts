// Uses of locks about which somebody must be notified.
import { HOUR, MINUTE, SECOND, START_MS } from '../../simulation/clock.js';
import type { Job } from '../layouts/workload.js';
import { APPS, type Traffic, type Use } from './apps.js';

export const DAY = 24 * HOUR;
const FIRST_RUN_MS = 5 * MINUTE;
/** 86 % of the lease, and then 26 % of a longer one. */
const NEAR = { leaseMs: 120_000, workMs: 103_000 };
const CURED = { leaseMs: 400_000, workMs: 103_000 };
const QUICK = { leaseMs: 120_000, workMs: 30_000 };
/** 90 % of the lease. */
const NIGHTLY = { leaseMs: 10 * MINUTE, workMs: 9 * MINUTE };

/** The time by which an hourly job has released this run, counted from 0. */
export const endOfRun = (run: number) => FIRST_RUN_MS + run * HOUR + 2.5 * MINUTE;

function hourly(resource: string, runOf: (run: number) => Omit<Job, 'key'>, runs?: number): Use['start'] {
  return ({ every, anyPod }) =>
    every(HOUR, FIRST_RUN_MS, (run) => anyPod().run({ ...runOf(run), key: `${resource}:all` }), runs);
}

/**
 * Short holds at random, and every minute a long one whose event loop stalls for about 85 % of the lease, just after a
 * renewal. A hold with a fixed lease may be caught in the same stall.
 */
function stalls(resource: string, kinds: 'renewed' | 'renewed and fixed'): Use['start'] {
  return ({ atRandom, every, anyPod, chance }: Traffic) => {
    const short = () => ({ key: `${resource}:${chance.between(1, 1e6)}`, leaseMs: 9000, workMs: 50 });
    atRandom(10 * SECOND, () => anyPod().run({ ...short(), watchdog: true }));
    every(MINUTE, MINUTE, async () => {
      const pod = anyPod();
      void pod.run({ ...short(), watchdog: true, workMs: 12_000 });
      await pod.process.sleep(3300);
      if (kinds === 'renewed and fixed' && !pod.process.isStopping) void pod.run({ ...short(), workMs: 200 });
      await pod.process.sleep(20);
      pod.process.pause(chance.between(7300, 7600));
    });
  };
}

export const CALL_PROBLEMS: Readonly<Record<string, Use>> = {
  sale: {
    what: 'a full key whose calls come at random',
    app: 'market',
    start: ({ atRandom, anyPod, chance }) =>
      atRandom(3 * SECOND, () =>
        anyPod().run({ key: 'sale:1', leaseMs: 30_000, waitMs: 10_000, workMs: chance.between(2000, 4000) }),
      ),
  },
  tenant: {
    what: 'bursts in which a third of the calls time out',
    app: 'market',
    start: ({ every, anyPod, chance }) =>
      every(45 * SECOND, MINUTE, () => {
        const job = { key: `tenant:${chance.between(1, 7)}`, leaseMs: 30_000, waitMs: 5000, workMs: 1000 };
        for (let calls = chance.between(7, 8); calls > 0; calls -= 1) void anyPod().run(job);
      }),
  },
};

export const STALL_PROBLEMS: Readonly<Record<string, Use>> = {
  thumbnail: {
    what: 'a frequent lock whose watchdog is late',
    app: 'render',
    start: stalls('thumbnail', 'renewed'),
  },
  index: {
    what: 'fixed and renewed holds that both come near their lease',
    app: 'search',
    start: stalls('index', 'renewed and fixed'),
  },
};

/** Each lasts for the hours of its application. */
export const BUSY_PROBLEMS = { ...CALL_PROBLEMS, ...STALL_PROBLEMS };

/** A web lock's calls in a quarter of an hour, for each hour of its application. A P99 needs 20. */
const CALLS_BY_HOUR = [60, 22, 18, 4, 4, 22, 60, 60];
export const CURE_MS = APPS.site.fromMs + 6.5 * HOUR;

/** Holds that use 82 to 96 % of their lease, until the lease grows at `cureMs`. */
function webLock(resource: string, cureMs: number): Use['start'] {
  return ({ atRandom, anyPod, chance }) =>
    atRandom(15 * SECOND, () => {
      const nowMs = anyPod().process.wallMs() - START_MS;
      const calls = CALLS_BY_HOUR[Math.floor((nowMs - APPS.site.fromMs) / HOUR)] ?? 0;
      if (chance.random() * 60 >= calls) return;
      const [key, leaseMs] = [`${resource}:${chance.between(1, 1e6)}`, nowMs < cureMs ? 5000 : 15_000];
      void anyPod().run({ key, leaseMs, waitMs: 1000, workMs: chance.between(4100, 4800) });
    });
}

/** Each has enough holds for a P99 only at some hours. */
export const QUIET_PROBLEMS = {
  label: { what: 'a web lock with quiet hours', app: 'site', start: webLock('label', Infinity) },
  quote: {
    what: 'a web lock that is cured while its traffic goes on',
    app: 'site',
    start: webLock('quote', CURE_MS),
  },
  statement: {
    what: 'a nightly batch, a fifth of whose holds come near their lease',
    app: 'batch',
    start: ({ every, anyPod, chance }) =>
      every(DAY, 40 * MINUTE, async () => {
        for (let id = 0; id < 150; id += 1) {
          const workMs = id % 5 === 4 ? chance.between(8200, 9500) : chance.between(1000, 5000);
          await anyPod().run({ key: `statement:${id}`, leaseMs: 10_000, workMs });
        }
      }),
  },
} as const satisfies Record<string, Use>;

/** A job whose every run comes near its lease. */
interface RecurringProblem extends Use {
  /** The time by which its second run has ended. */
  readonly repeatedMs: number;
}

export const RECURRING_PROBLEMS: Readonly<Record<string, RecurringProblem>> = {
  rollup: {
    what: 'an hourly job near its lease',
    app: 'batch',
    repeatedMs: endOfRun(1),
    start: hourly('rollup', () => NEAR),
  },
  notice: {
    what: 'a second job that comes near its lease while the ticket of a cured one is open',
    app: 'batch',
    repeatedMs: endOfRun(5),
    start: hourly('notice', (run) => (run < 4 ? QUICK : NEAR)),
  },
  billing: {
    what: 'a nightly job near its lease',
    app: 'batch',
    repeatedMs: DAY + 30 * MINUTE,
    start: ({ every, anyPod }) =>
      every(DAY, 20 * MINUTE, () => anyPod().run({ ...NIGHTLY, key: 'billing:all' })),
  },
  export: {
    what: 'an hourly job near its lease in the pods of a CronJob',
    app: 'cronjob',
    repeatedMs: endOfRun(1),
    start: ({ every, inNewPod }) =>
      every(HOUR, FIRST_RUN_MS, () => inNewPod((pod) => pod.run({ ...NEAR, key: 'export:all' }))),
  },
  payroll: {
    what: 'a nightly job near its lease in the pods of a CronJob',
    app: 'cronjob',
    repeatedMs: DAY + 30 * MINUTE,
    start: ({ every, inNewPod }) =>
      every(DAY, 20 * MINUTE, () => inNewPod((pod) => pod.run({ ...NIGHTLY, key: 'payroll:all' }))),
  },
  task: {
    what: 'a nightly job near its lease beside frequent jobs',
    app: 'batch',
    repeatedMs: DAY + 30 * MINUTE,
    start: ({ every, anyPod, chance }) => {
      every(DAY, 20 * MINUTE, () => anyPod().run({ ...NIGHTLY, key: 'task:archive' }));
      const frequent = () => {
        for (const key of ['task:clean', 'task:sync', 'task:mail'])
          void anyPod().run({ key, leaseMs: 30_000, workMs: chance.between(500, 2500) });
      };
      // To save time, they run only in the 90 minutes around each nightly run.
      for (const firstMs of [MINUTE, DAY - 10 * MINUTE]) every(MINUTE, firstMs, frequent, 90);
    },
  },
};

/** The tests name each of these, because each ends in its own way. */
const PASSING_PROBLEMS = {
  mail: {
    what: 'an hourly job that is cured after two runs',
    app: 'batch',
    start: hourly('mail', (run) => (run < 2 ? NEAR : CURED)),
  },
  feed: {
    what: 'an hourly job that is cured after its first run',
    app: 'batch',
    start: hourly('feed', (run) => (run === 0 ? NEAR : CURED), 5),
  },
  sync: {
    what: 'one slow run',
    app: 'batch',
    start: hourly('sync', (run) => (run === 2 ? NEAR : QUICK), 5),
  },
  import: {
    what: 'one loss',
    app: 'batch',
    start: hourly('import', (run) => (run === 2 ? { ...QUICK, workMs: 130_000 } : QUICK), 5),
  },
  booking: {
    what: 'a holder that hangs for 20 minutes while all other calls time out',
    app: 'travel',
    start: ({ every, atRandom, anyPod }) => {
      const job = { key: 'booking:all', leaseMs: HOUR, waitMs: 500, workMs: 50 };
      every(DAY, MINUTE, () => anyPod().run({ ...job, workMs: 20 * MINUTE }), 1);
      atRandom(6 * SECOND, () => anyPod().run(job));
    },
  },
} as const satisfies Record<string, Use>;

export const PROBLEMS: Readonly<Record<string, Use>> = {
  ...BUSY_PROBLEMS,
  ...QUIET_PROBLEMS,
  ...RECURRING_PROBLEMS,
  ...PASSING_PROBLEMS,
};
