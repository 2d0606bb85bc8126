import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Redis } from 'ioredis';
import { CountedSeries } from '../../exporter/cli/report/series.js';
import { startExporterProcess } from '../support/exporter-process.js';
import { type RedisServer, startRedis } from '../support/redis-server.js';
import { makeTempDir } from '../support/temp-dir.js';
import { waitFor } from '../support/wait-for.js';
import { busyLoad } from './busy-locks.js';
import { cpuMsInRounds } from './cpu-time.js';
import { type BenchResult, judge, judgeTime } from './result.js';
import type { RoundPlan } from './rounds.js';
import { quantile, ratios } from './statistics.js';

const PLAN = { rounds: 5, roundMs: 3000 };
const LOAD_MS = PLAN.rounds * PLAN.roundMs;
const CALLERS = 40;
const LEASE_MS = 400;
/** Of ten holds, one is never released, and one is renewed. */
const TURNS = 10;
const BUSY_ROUNDS = 3;
/** After the load. Redis gives idle times in whole seconds, and the exporter reads them once a second. */
const ALIVE_MS = 5000;

/** What callers did, by their own account. */
interface Truth {
  holds: number;
  expired: number;
  renewals: number;
  heldMs: number;
  holdP99Ms: number;
  /** Lengths of the holds that were not renewed. */
  readonly holdsMs: number[];
  changes: number;
}

interface Case {
  readonly name: string;
  /** Value of `notify-keyspace-events`. */
  readonly notifications: string;
  /** Largest difference from the truth, as a share. */
  readonly bars: Readonly<Record<'holds' | 'expired' | 'renewals' | 'heldMs' | 'holdP99Ms', number>>;
}

const CASES: readonly Case[] = [
  {
    name: 'tracking',
    notifications: '',
    bars: { holds: 0.05, expired: 0, renewals: 0.1, heldMs: 0.05, holdP99Ms: 0.05 },
  },
  {
    name: 'notifications',
    notifications: 'KA',
    bars: { holds: 0.01, expired: 0.01, renewals: 0.01, heldMs: 0.05, holdP99Ms: 0.05 },
  },
];
/** Server time with a watch, against a second server that has the same load at the same time. */
const SERVER_TIME_BAR = 2.8;

/** Compares what the exporter sees of locks that change about 300 times a second with what their callers know. */
export async function runWatchBench(_plan: Omit<RoundPlan, 'callers'>): Promise<BenchResult[]> {
  const [redis, plain] = await Promise.all([startRedis(), startRedis()]);
  try {
    const results = await measureBusy(redis);
    for (const one of CASES) results.push(...(await measure(redis, plain, one)));
    return results;
  } finally {
    await Promise.all([redis.stop(), plain.stop()]);
  }
}

async function startWatching(redis: RedisServer, ...further: string[]) {
  const flags = [
    '--redis-url',
    redis.url,
    '--first-increment-hold',
    '0s',
    '--sample-schedule',
    '0 0 * * * *',
  ];
  const exporter = await startExporterProcess([...flags, ...further]);
  await waitFor(async () => (await exporter.value('redis_lock_watching', { reason: 'ok' })) === 1, {
    what: 'the watch',
  });
  return exporter;
}

/** 5,000 changes a second on distinct keys. Runs with and without a watch take turns, because the machine's speed drifts. */
async function measureBusy(redis: RedisServer): Promise<BenchResult[]> {
  const rounds = [];
  for (let round = 0; round < BUSY_ROUNDS; round += 1) {
    const alone = await busyLoad(redis);
    const exporter = await startWatching(redis);
    try {
      const truth = await busyLoad(redis);
      const seen = async (what: string) => (await exporter.value(`redis_lock_observed_${what}_total`)) ?? 0;
      const [expired, released] = [await seen('expired'), await seen('released')];
      rounds.push({ truth, expired, released, ratio: truth.cpuMs / alone.cpuMs });
    } finally {
      await exporter.process.kill('SIGKILL');
    }
  }
  const name = '5,000 changes a second';
  const wrong = rounds.reduce((sum, { truth, expired }) => sum + Math.abs(expired - truth.expired), 0);
  const truths = { truth: rounds.reduce((sum, { truth }) => sum + truth.expired, 0) };
  const shares = rounds.map(({ truth, released }) => released / truth.released);
  return [
    judge('watch', `${name}: expiries, difference from the truth`, [wrong], 0, truths, 'at_most'),
    judge('watch', `${name}: share of the releases`, shares, 0.99, {}),
    judgeTime(
      'watch',
      `${name}: server time, against no watch`,
      rounds.map(({ ratio }) => ratio),
      1.7,
      {},
      'at_most',
    ),
  ];
}

async function measure(redis: RedisServer, plain: RedisServer, one: Case): Promise<BenchResult[]> {
  const client = redis.client();
  await client.config('SET', 'notify-keyspace-events', one.notifications);
  if (one.notifications) await client.call('ACL', 'SETUSER', 'default', '-client|tracking');
  // An expired hold counts as hold time only if its holder is seen alive, which the connections show here.
  const dir = makeTempDir('bench');
  const settings = join(dir.path, 'locks.yml');
  writeFileSync(settings, 'watch-connections: true\nresources: { bench: { kind: mutex } }\n');
  const exporter = await startWatching(redis, '--config', settings).finally(dir.remove);
  try {
    await waitFor(() => exporter.process.stdout.text().includes('connections are watched'), {
      what: 'the first list of connections',
    });
    const loads = Promise.all([load(client), load(plain.client())]);
    const [watchedMs = [], plainMs = []] = await cpuMsInRounds([redis.pid, plain.pid], PLAN, loads);
    const [truth] = await loads;
    await stayAlive(client);
    const value = async (family: string) => (await exporter.value(`redis_lock_${family}`)) ?? 0;
    const seen = {
      holds: await value('hold_seconds_count'),
      expired: await value('observed_expired_total'),
      renewals: await value('renewals_total'),
      heldMs: (await value('hold_seconds_sum')) * 1000,
      holdP99Ms: holdP99MsOf(await exporter.metrics()),
    };
    const differences = (['holds', 'expired', 'renewals', 'heldMs', 'holdP99Ms'] as const).map((what) => {
      const share = Math.abs(seen[what] - truth[what]) / truth[what];
      const details = { seen: Math.round(seen[what]), truth: Math.round(truth[what]) };
      return judge(
        'watch',
        `${one.name}: ${what}, difference from the truth`,
        [share],
        one.bars[what],
        details,
        'at_most',
      );
    });
    const perSecond = Math.round((truth.changes * 1000) / LOAD_MS);
    return [
      ...differences,
      judgeTime(
        'watch',
        `${one.name}: server time, against no watch`,
        ratios(watchedMs, plainMs),
        SERVER_TIME_BAR,
        { perSecond },
        'at_most',
      ),
    ];
  } finally {
    await exporter.process.kill('SIGKILL');
  }
}

/** From the histogram that alerts and dashboards use. */
function holdP99MsOf(page: string): number {
  const lines = page.matchAll(
    /^redis_lock_hold_lease_ratio_bucket(?=.*renewed="false").*\ble="(.+?)".* (\d+)$/gm,
  );
  const samples = [...lines].map(([, le = '', count]) => ({
    name: 'ratio_bucket',
    labels: { le },
    value: Number(count),
  }));
  return (new CountedSeries(samples).quantile(0.99, 'ratio')?.value ?? 0) * LEASE_MS;
}

/** A silent holder could be a dead host, so the last expiries count as holds only if their connection is used again. */
async function stayAlive(client: Redis): Promise<void> {
  const endMs = performance.now() + ALIVE_MS;
  while (performance.now() < endMs) await Promise.all([client.ping(), sleep(100)]);
}

async function load(client: Redis): Promise<Truth> {
  const truth: Truth = {
    holds: 0,
    expired: 0,
    renewals: 0,
    heldMs: 0,
    holdP99Ms: 0,
    holdsMs: [],
    changes: 0,
  };
  const endMs = performance.now() + LOAD_MS;
  await Promise.all(Array.from({ length: CALLERS }, (_, caller) => use(client, caller, endMs, truth)));
  truth.holdP99Ms = quantile(truth.holdsMs, 0.99);
  return truth;
}

/** One caller with a lock of its own, so that each attempt succeeds. */
async function use(redis: Redis, caller: number, endMs: number, truth: Truth): Promise<void> {
  const key = `lock:bench:${caller}`;
  for (let turn = caller; performance.now() < endMs; turn += 1) {
    await redis.set(key, `${caller}-${turn}`, 'PX', LEASE_MS, 'NX');
    const startMs = performance.now();
    truth.holds += 1;
    truth.changes += 2;
    if (turn % TURNS === 0) {
      await sleep(LEASE_MS + 50);
      truth.expired += 1;
      truth.heldMs += LEASE_MS;
      truth.holdsMs.push(LEASE_MS);
      continue;
    }
    await sleep(60 + ((turn * 37) % 200));
    if (turn % TURNS === 1) {
      await redis.pexpire(key, LEASE_MS);
      truth.renewals += 1;
      truth.changes += 1;
      await sleep(60);
    }
    await redis.del(key);
    truth.heldMs += performance.now() - startMs;
    if (turn % TURNS !== 1) truth.holdsMs.push(performance.now() - startMs);
    await sleep(20);
  }
}

function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
