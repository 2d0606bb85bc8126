// One process of the test. For each lock type it runs every kind of job once, in a seeded order.
import { randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import {
  AcquireAbortedError,
  createHttpEmitter,
  createLockConnection,
  type Lease,
  LockClient,
  type Random,
  Redlock,
  type ReentrantOptions,
} from '../../../../client/index.js';
import { seededRandom } from '../../../support/clocks.js';
import { type Held, LOCK_TYPES, type LockType, leasesOf, lockOf } from '../../../support/lock-types.js';

export interface Orders {
  readonly seed: number;
  readonly ports: readonly number[];
  readonly exporterUrl: string;
  /** The folder with one file for each row. */
  readonly folder: string;
  /** The row that each lock type protects, which is also its resource. */
  readonly rows: Readonly<Record<LockType, string>>;
  /** The lock types with which this process runs the long job. */
  readonly long: readonly LockType[];
}

export interface Report {
  /** The row of each saved update. */
  readonly saved: string[];
  /** The row of each granted key whose events must reach the exporter. */
  readonly granted: string[];
  readonly faults: string[];
}

const WAIT = { waitMs: 300_000 };
const FIXED = { ...WAIT, leaseMs: 30_000 };
/** The watchdog renews after a third of the lease, so the process may pause for over two seconds. */
const SHORT_LEASE_MS = 4000;
const FAILURE = new Error('the work failed on purpose');

const orders: Orders = JSON.parse(process.env.ORDERS ?? '');
const report: Report = { saved: [], granted: [], faults: [] };
const masters = orders.ports.map((port) => createLockConnection({ host: '127.0.0.1', port }));

const JOBS: Record<string, (job: Job) => Promise<unknown>> = {
  'parallel steps of which one fails': (job) => job.withLock((held) => job.failingSteps(held)),

  'a time limit that wins a race': (job) =>
    job.withLock((held) => Promise.race([job.update(held, job.ms(500, 2000)), job.fail(job.ms(0, 200))])),

  'parallel steps whose error the work catches': (job) =>
    job.withLock((held) => job.failingSteps(held).catch(unlessOnPurpose)),

  'parallel steps under acquire with finally': async (job) => {
    const held = await job.acquire();
    try {
      await job.failingSteps(held);
    } finally {
      await held.release();
    }
  },

  'parallel steps under await using': async (job) => {
    await using held = await job.acquire();
    await job.failingSteps(held);
  },

  // The end of the holder's task starts the stranger's task, in the holder's async context.
  'a shared task queue': async (job) => {
    const queue = new TaskQueue();
    const stranger = () => job.withLock((held) => job.update(held, job.ms(0, 100)));
    const { ended } = await job.withLock(async (held) => {
      const own = queue.add(() => sleep(job.ms(0, 50)));
      const ended = queue.add(stranger);
      await own;
      await job.update(held, job.ms(100, 300));
      return { ended };
    });
    await ended;
  },

  'a nested call that is not awaited': async (job) => {
    const { ended } = await job.withLock(async (held) => {
      const ended = job.withLock((inner) => job.update(inner, job.ms(0, 100)));
      await job.update(held, job.ms(100, 300));
      return { ended };
    });
    await ended;
  },

  // The outer work goes on after the inner call, whether that failed or not.
  'a nested call of the same owner': async (job) => {
    if (job.type !== 'reentrant' && job.type !== 'read') return;
    const named = job.type === 'reentrant' && job.random() < 0.5 ? { owner: randomUUID() } : undefined;
    const work = async (held: Held) => {
      const owner = job.type === 'reentrant' && (named ?? { owner: held as Lease });
      const steps = (inner: Held) => Promise.race([job.update(inner, job.ms(0, 200)), job.fail(100)]);
      await job.withLock(steps, { ...WAIT, ...owner }).catch(unlessOnPurpose);
      await job.update(held, job.ms(100, 400));
    };
    await job.withLock(work, { ...WAIT, ...named });
  },

  'close() during a call': (job) =>
    Promise.all([
      job.withLock((held) => job.statement(held, job.ms(0, 100))).catch(unlessClosed),
      job.close(job.ms(0, 20) ** 2),
    ]),

  // These statements outlast the time for which close() waits.
  'close() under withLock': (job) =>
    job.withLock((held) => Promise.all([job.statement(held, job.ms(1200, 1600)), job.close(job.ms(0, 200))])),

  'close() under acquire': async (job) => {
    const held = await job.acquire();
    const closed = job.close(job.ms(0, 200));
    try {
      await job.statement(held, job.ms(2300, 2600));
    } finally {
      await held.release();
    }
    await closed;
  },
};

const LONG_JOB: typeof JOBS = {
  'work of eleven leases under the watchdog': (job) => {
    const work = async (held: Held) => {
      const closed = job.random() < 0.5 && job.close(job.ms(0, 10 * SHORT_LEASE_MS));
      for (let step = 0; step < 4; step++) await job.statement(held, (11 / 4) * SHORT_LEASE_MS);
      await closed;
    };
    return job.withLock(work, { ...WAIT, leaseMs: SHORT_LEASE_MS, watchdog: true });
  },
};

/** Runs one task at a time. As in p-queue and fastq, the end of a task starts the next one. */
class TaskQueue {
  readonly #starts: (() => void)[] = [];

  add(task: () => Promise<unknown>): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const next = () => {
        this.#starts.shift();
        this.#starts[0]?.();
      };
      const start = () => void task().then(resolve, reject).then(next);
      if (this.#starts.push(start) === 1) start();
    });
  }
}

/** The steps from which jobs are made. Each job has its own lock client, because it may close it. */
class Job {
  readonly #client: LockClient | Redlock;
  readonly #lock: ReturnType<typeof lockOf>;
  readonly #row: string;
  readonly #steps: Promise<unknown>[] = [];
  readonly #granted: string[] = [];
  #isClosed = false;

  constructor(
    readonly name: string,
    readonly type: LockType,
    readonly random: Random,
  ) {
    const options = { emitter: createHttpEmitter({ app: 'shop', url: orders.exporterUrl }), onWarning() {} };
    this.#client =
      type === 'redlock'
        ? new Redlock({ masters, ...options })
        : new LockClient({ redis: masters[0] as Redis, ...options });
    this.#row = orders.rows[type];
    this.#lock = lockOf(this.#client, type, `lock:${this.#row}:1`);
  }

  ms(least: number, most: number): number {
    return Math.round(least + this.random() * (most - least));
  }

  withLock<Result>(
    work: (held: Held) => Promise<Result>,
    options: ReentrantOptions = this.random() < 0.5 ? WAIT : FIXED,
  ): Promise<Result> {
    return this.#lock.locks.withLock(this.#lock.keys, options, (held) => work(this.#count(held)));
  }

  async acquire(): Promise<Held> {
    return this.#count(await this.#lock.locks.acquire(this.#lock.keys, this.random() < 0.5 ? WAIT : FIXED));
  }

  /** Two parallel steps, of which one fails while the other is still updating the row. */
  failingSteps(held: Held): Promise<unknown> {
    return Promise.all([this.update(held, this.ms(200, 2000)), this.fail(this.ms(0, 200))]);
  }

  /** An update that stops as soon as the signal aborts. */
  update({ signal }: Held, ms: number): Promise<void> {
    const step = this.#change(() => sleep(ms, undefined, { signal }));
    this.#steps.push(step.catch(() => {}));
    return step;
  }

  /** An update that obeys the signal only before it begins, as a statement that the database already has. */
  async statement({ signal }: Held, ms: number): Promise<void> {
    signal.throwIfAborted();
    await this.#change(() => sleep(ms));
  }

  async fail(afterMs: number): Promise<never> {
    await sleep(afterMs);
    throw FAILURE;
  }

  async close(afterMs: number): Promise<void> {
    await sleep(afterMs);
    this.#isClosed = true;
    await this.#client.close();
  }

  /** Waits for the steps that failed work left behind, and for the last events. */
  async end(): Promise<void> {
    await Promise.all(this.#steps);
    // By default, close() drops the events that a paused exporter does not take within a second.
    if (this.#isClosed) return;
    await this.#client.close({ timeoutMs: WAIT.waitMs });
    report.granted.push(...this.#granted);
  }

  fault(what: unknown): void {
    report.faults.push(`${this.type}, ${this.name}: ${what}`);
  }

  #count(held: Held): Held {
    this.#granted.push(...leasesOf(held).map(() => this.#row));
    return held;
  }

  /** Reads the row, waits, and writes it back with one more line. A reader only checks that nobody wrote meanwhile. */
  async #change(wait: () => Promise<void>): Promise<void> {
    const file = join(orders.folder, this.#row);
    const before = readFileSync(file, 'utf8');
    await wait();
    const now = readFileSync(file, 'utf8');
    if (now !== before) this.fault(`the row was changed by ${now.split('\n').at(-2)}`);
    if (this.type === 'read') return;
    writeFileSync(file, `${before}${this.name}\n`);
    report.saved.push(this.#row);
  }
}

function unlessOnPurpose(error: unknown): void {
  if (error !== FAILURE) throw error;
}

function unlessClosed(error: unknown): void {
  if (!(error instanceof AcquireAbortedError && error.reason === 'closed')) throw error;
}

async function runJobs(type: LockType, random: Random): Promise<void> {
  const jobs = Object.entries({ ...JOBS, ...(orders.long.includes(type) && LONG_JOB) })
    .map(([name, run]) => ({ name, run, order: random(), seed: random() * 2 ** 32 }))
    .sort((a, b) => a.order - b.order);
  const ends: Promise<unknown>[] = [];
  for (const { name, run, seed } of jobs) {
    const job = new Job(name, type, seededRandom(seed));
    await run(job)
      .catch(unlessOnPurpose)
      .catch((error) => job.fault(error));
    ends.push(job.end());
  }
  await Promise.all(ends);
}

const random = seededRandom(orders.seed);
await Promise.all(LOCK_TYPES.map((type) => runJobs(type, seededRandom(random() * 2 ** 32))));
// The connections keep the process alive until the test ends it.
process.stdout.write(`${JSON.stringify(report)}\n`);
