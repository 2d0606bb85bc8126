import { setTimeout as sleep } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import { startExporterProcess, sumOf } from '../support/exporter-process.js';
import { type RedisServer, startRedis } from '../support/redis-server.js';
import { cpuMsInRounds } from './cpu-time.js';
import { type Observer, startMinimalReader } from './minimal-reader.js';
import { peakRssBytesOf } from './peak-memory.js';
import { clientLocker, type Locker, LockLoad, libraryLocker } from './rates-load.js';
import { type Guard, judgeRate, type Rate, type Usage } from './rates-result.js';
import type { BenchResult } from './result.js';

/** Levels that were reached, with a margin for noise, by locks a second. They catch regressions, and are not goals. */
const GUARDS = {
  'other libraries, --trace auto': {
    10: { againstReader: 22, commands: 4.5, peakMb: 190 },
    100: { againstReader: 42, commands: 1, peakMb: 210 },
    1000: { againstReader: 31, commands: 0.3, peakMb: 420 },
  },
  'our client, --trace auto': {
    10: { againstReader: 27, againstOff: 7.5, commands: 5.5, peakMb: 190 },
    100: { againstReader: 32, againstOff: 10, commands: 1, peakMb: 210 },
    1000: { againstReader: 23, againstOff: 12, commands: 0.3, peakMb: 450 },
  },
  'our client, --sample-mode held': {
    10: { againstReader: 7, commands: 0.3, peakMb: 145 },
    100: { againstReader: 8, commands: 0.1, peakMb: 145 },
    1000: { againstReader: 4, commands: 0.1, peakMb: 220 },
  },
  'our client, --sample-mode off': {
    10: { againstReader: 6, commands: 0, peakMb: 145 },
    100: { againstReader: 5, commands: 0, peakMb: 145 },
    1000: { againstReader: 3, commands: 0, peakMb: 220 },
  },
} as const satisfies Record<string, Record<Rate, Guard>>;

type CaseName = keyof typeof GUARDS;

export interface Step {
  readonly rate: Rate;
  readonly warmUpS: number;
  readonly measureS: number;
}

/** The same processes go through all steps. The first warm-up covers the discovery of the locks. */
const STEPS: readonly Step[] = [
  { rate: 10, warmUpS: 60, measureS: 45 },
  { rate: 100, warmUpS: 15, measureS: 30 },
  { rate: 1000, warmUpS: 15, measureS: 30 },
];

const ROUNDS = 3;
/** Pause after each load, so that work which an exporter defers counts for that load. */
const SETTLE_MS = 3000;
const SCRAPE_MS = 15_000;
/** As in Prometheus. */
export const SCRAPE_TIMEOUT_MS = 10_000;

/** An observer, and a connection to the Redis whose locks it counts. */
interface Side {
  readonly observer: Observer;
  readonly admin: Redis;
}

/** Servers that get the same locks at the same time. */
interface Setup {
  readonly lockers: readonly Locker[];
  readonly cases: readonly (readonly [CaseName, Side])[];
  readonly reader: Side;
  readonly off?: Side;
}

/** Measures the exporter's cost by locks a second, for other libraries' locks and for those of our client. */
export async function* runRatesBench(steps = STEPS): AsyncGenerator<BenchResult> {
  for (const start of [startLibraries, startClients]) {
    const processes = new Processes();
    try {
      yield* measureSteps(await start(processes), steps);
    } finally {
      await processes.stop();
    }
  }
}

async function startLibraries(processes: Processes): Promise<Setup> {
  const [traced, plain] = [await processes.redis(), await processes.redis()];
  const auto = await processes.exporter(traced, [traced.url, '--trace', 'auto']);
  return {
    lockers: [await libraryLocker(traced), await libraryLocker(plain)],
    cases: [['other libraries, --trace auto', auto]],
    reader: await processes.reader(plain),
  };
}

/** With `--sample-mode off` the exporter never connects to Redis, so it shares the reader's server and load. */
async function startClients(processes: Processes): Promise<Setup> {
  const [traced, sampled, plain] = [
    await processes.redis(),
    await processes.redis(),
    await processes.redis(),
  ];
  const auto = await processes.exporter(traced, [traced.url, '--trace', 'auto']);
  const held = await processes.exporter(sampled, [sampled.url, '--sample-mode', 'held']);
  const off = await processes.exporter(plain, ['--redis-url', plain.url, '--sample-mode', 'off']);
  return {
    reader: await processes.reader(plain),
    off,
    cases: [
      ['our client, --trace auto', auto],
      ['our client, --sample-mode held', held],
      ['our client, --sample-mode off', off],
    ],
    lockers: [
      await clientLocker(traced, auto.observer.localUrl),
      await clientLocker(sampled, held.observer.localUrl),
      await clientLocker(plain, off.observer.localUrl),
    ],
  };
}

async function* measureSteps(setup: Setup, steps: readonly Step[]): AsyncGenerator<BenchResult> {
  const load = new LockLoad(setup.lockers);
  try {
    for (const step of steps) yield* await measureStep(setup, load, step);
  } finally {
    await Promise.all(setup.lockers.map((locker) => locker.close()));
  }
}

async function measureStep(setup: Setup, load: LockLoad, step: Step): Promise<BenchResult[]> {
  const { rate, warmUpS, measureS } = step;
  const sides = [setup.reader, ...setup.cases.map(([, side]) => side)];
  const readAll = async () =>
    new Map(await Promise.all(sides.map(async (side) => [side, await readTotals(side)] as const)));
  await play(sides, () => load.run(rate * warmUpS, rate));
  const before = await readAll();
  const locks = rate * measureS;
  const played = play(sides, () => load.run(locks, rate));
  const pids = sides.map(({ observer }) => observer.process.pid);
  const cpuMs = await cpuMsInRounds(pids, { rounds: ROUNDS, roundMs: (measureS * 1000) / ROUNDS }, played);
  const loadMs = await played;
  const after = await readAll();
  const usageOf = (side: Side) => ({
    ...increase(before.get(side), after.get(side)),
    cpuMs: cpuMs[sides.indexOf(side)] ?? [],
  });
  const shared = { rate, locks, loadMs, reader: usageOf(setup.reader), off: setup.off && usageOf(setup.off) };
  return setup.cases.map(([name, side]) =>
    judgeRate(name, { ...shared, exporter: usageOf(side) }, GUARDS[name][rate]),
  );
}

/** Runs a load while all sides are scraped, and lets them finish their work. Returns the load's duration in ms. */
async function play(sides: readonly Side[], run: () => Promise<void>): Promise<number> {
  const scrapeAll = () => Promise.all(sides.map(({ observer }) => scrape(observer)));
  const timer = setInterval(scrapeAll, SCRAPE_MS);
  const startMs = performance.now();
  await run().finally(() => clearInterval(timer));
  const loadMs = performance.now() - startMs;
  await sleep(SETTLE_MS);
  return loadMs;
}

/** Resolves with undefined when the observer does not answer in time. */
export function scrape({ metricsUrl }: Observer): Promise<string | undefined> {
  return fetch(`${metricsUrl}/metrics`, { signal: AbortSignal.timeout(SCRAPE_TIMEOUT_MS) })
    .then((response) => response.text())
    .catch(() => undefined);
}

type Totals = Omit<Usage, 'cpuMs'>;

/** Usage since the start. Without an answer to the scrape the count of holds is NaN, which fails the case. */
async function readTotals({ observer, admin }: Side): Promise<Totals> {
  const page = await scrape(observer);
  const stats = await admin.info('stats');
  const tracing = /^redis_lock_tracing\{.*mode="([\w-]+)".*reason="(\w+)"/m.exec(page ?? '');
  return {
    commands: Number(/^total_commands_processed:(\d+)/m.exec(stats)?.[1]),
    holds: page === undefined ? Number.NaN : (sumOf(page, 'redis_lock_hold_seconds_count') ?? 0),
    peakBytes: peakRssBytesOf(observer.process.pid),
    trace: tracing?.slice(1).join(', ') ?? 'none',
  };
}

function increase(before: Totals | undefined, after: Totals | undefined): Totals {
  if (before === undefined || after === undefined) throw new Error('a side of the bench was not read');
  return {
    ...after,
    commands: after.commands - before.commands,
    holds: after.holds - before.holds,
  };
}

/** Starts the processes of one setup, and stops them all, also after a failed start. */
class Processes {
  readonly #servers: RedisServer[] = [];
  readonly #observers: Observer[] = [];

  async redis(): Promise<RedisServer> {
    const server = await startRedis();
    this.#servers.push(server);
    return server;
  }

  async exporter(server: RedisServer, flags: readonly string[]) {
    // The last flag only lets the page show the holds of the first minute.
    return this.#side(server, await startExporterProcess([...flags, '--first-increment-hold=0s']));
  }

  async reader(server: RedisServer): Promise<Side> {
    return this.#side(server, await startMinimalReader(server));
  }

  async stop(): Promise<void> {
    await Promise.all(this.#observers.map((observer) => observer.process.kill('SIGKILL')));
    await Promise.all(this.#servers.map((server) => server.stop()));
  }

  #side<Kind extends Observer>(server: RedisServer, observer: Kind) {
    this.#observers.push(observer);
    return { observer, admin: server.client() };
  }
}
