import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { lockId, ownerDigest } from '../../contract/lock-id.js';
import type { Hold } from '../../contract/wire/batch.js';
import { DEFAULT_STORE } from '../../contract/wire/constants.js';
import { EXPORTER_BIN, type ExporterProcess, startExporterProcess } from '../support/exporter-process.js';
import { type RedisServer, startRedis } from '../support/redis-server.js';
import { waitFor } from '../support/wait-for.js';
import { Poster } from './load.js';
import type { RoundPlan } from './rounds.js';
import { judgeValue, type ValueResult } from './value-result.js';

const LOCKS = 100_000;
const STORES = 30;
const LOCKS_EACH = 1000;
/** So that the rounds cover several sweeps. */
const STORES_ROUND_MS = 2000;
const PRODUCERS = 50;
const HOLDS_EACH = LOCKS / PRODUCERS;
/** In MB. */
const BARS = { idle: 125, full: 290, stores: 250 } as const;
const MB = 1_000_000;
const LOOKS_EVERY_MS = 1000;

interface Case {
  readonly name: string;
  /** Locks in Redis. */
  readonly locks: number;
  readonly reported: boolean;
  readonly sampled: boolean;
  readonly bar: number | null;
}

const IDLE: Case = { name: 'idle', locks: 0, reported: false, sampled: true, bar: BARS.idle };

/** The whole, and its two halves, which tell where the memory is. */
const CASES: readonly Case[] = [
  { name: 'reported and sampled', locks: LOCKS, reported: true, sampled: true, bar: BARS.full },
  { name: 'reported only', locks: LOCKS, reported: true, sampled: false, bar: null },
  { name: 'sampled only', locks: LOCKS, reported: false, sampled: true, bar: null },
];

/**
 * Resident memory of an idle exporter, and of one with 100,000 locks held by reporting clients and as many keys in Redis,
 * with the ids and owners that belong to them: an id that is not the key's is refused before anything is kept of it. Each
 * client reports its holds once, as the contract says, and then that it is alive.
 */
export async function runMemoryBench(plan: Omit<RoundPlan, 'callers'>): Promise<ValueResult[]> {
  const redis = await startRedis();
  try {
    const results = [await measure(IDLE, redis, plan.rounds)];
    await fillRedis(redis);
    for (const one of CASES) results.push(await measure(one, redis, plan.rounds));
    return [...results, await measureStores(plan.rounds)];
  } finally {
    await redis.stop();
  }
}

/**
 * As the image starts the exporter, with the heap that Node.js chooses under the chart's memory limit. A larger heap is
 * collected so late that the figure would show the timing of the garbage collector.
 */
export const IN_CONTAINER = {
  program: process.execPath,
  args: ['--max-old-space-size=256', EXPORTER_BIN],
  env: { NODE_OPTIONS: '--max-semi-space-size=4' },
};

async function measure(
  { name, locks, reported, sampled, bar }: Case,
  redis: RedisServer,
  rounds: number,
): Promise<ValueResult> {
  const sampling = sampled
    ? ['--redis-url', redis.url, '--sample-schedule', '*/2 * * * * *', '--sample-duty', '100%']
    : ['--sample-mode', 'off'];
  const exporter = await startExporterProcess(sampling, IN_CONTAINER);
  const posters = Array.from(
    { length: reported ? PRODUCERS : 0 },
    (_, index) => new Poster(exporter.localUrl, `${index}`),
  );
  const report = () =>
    eachOf(posters, (poster, index) => poster.post(poster.template([], { holds: holdsOf(index) })));
  const beat = () => eachOf(posters, (poster) => poster.post(poster.template([])));
  try {
    const emptyMb = await rssMb(exporter);
    await report();
    if (sampled && locks > 0) await untilSampled(exporter);
    const figures = [];
    for (let round = 0; round < rounds; round += 1) {
      await beat();
      await new Promise((resolve) => setTimeout(resolve, LOOKS_EVERY_MS));
      figures.push(await rssMb(exporter));
    }
    const what = `${locks} live locks, ${name}`;
    const target = { bench: 'memory', case: what, unit: 'MB RSS', bar, direction: 'at_most' } as const;
    return judgeValue(target, figures, { emptyMb, highestMb: Math.max(...figures) });
  } finally {
    for (const poster of posters) poster.close();
    await exporter.process.kill('SIGKILL');
  }
}

/** One exporter with default settings that watches 30 servers, each with 1,000 locks of 20 resources. */
async function measureStores(rounds: number): Promise<ValueResult> {
  const servers = await Promise.all(Array.from({ length: STORES }, () => startRedis()));
  const dir = mkdtempSync(join(tmpdir(), 'stores-'));
  try {
    for (const server of servers) await fillRedis(server, LOCKS_EACH);
    const stores = servers.map(({ url }, at) => ({ store: `s${at}`, 'redis-url': url }));
    writeFileSync(join(dir, 'stores.yml'), JSON.stringify({ stores }));
    const exporter = await startExporterProcess(['--config', join(dir, 'stores.yml')], IN_CONTAINER);
    try {
      await untilSampled(exporter, STORES * LOCKS_EACH);
      const figures = [];
      for (let round = 0; round < rounds; round += 1) {
        await new Promise((resolve) => setTimeout(resolve, STORES_ROUND_MS));
        figures.push(await rssMb(exporter));
      }
      const what = `${STORES} stores of ${LOCKS_EACH} locks`;
      const target = {
        bench: 'memory',
        case: what,
        unit: 'MB RSS',
        bar: BARS.stores,
        direction: 'at_most',
      } as const;
      return judgeValue(target, figures, { highestMb: Math.max(...figures) });
    } finally {
      await exporter.process.kill('SIGKILL');
    }
  } finally {
    rmSync(dir, { recursive: true });
    await Promise.all(servers.map((server) => server.stop()));
  }
}

function eachOf(posters: readonly Poster[], post: (poster: Poster, index: number) => Promise<void>) {
  return Promise.all(posters.map(post));
}

async function untilSampled(exporter: ExporterProcess, locks = LOCKS): Promise<void> {
  const all = async () => (await exporter.value('redis_lock_keys')) === locks;
  await waitFor(all, { what: 'a sample of all locks', timeoutMs: 60_000, everyMs: 500 });
}

async function rssMb(exporter: ExporterProcess): Promise<number> {
  return Math.round(((await exporter.value('process_resident_memory_bytes')) ?? Number.NaN) / MB);
}

export async function fillRedis(redis: RedisServer, locks = LOCKS): Promise<void> {
  const client = redis.client();
  for (let from = 0; from < locks; from += 1000) {
    const pipeline = client.pipeline();
    for (let index = from; index < from + 1000; index += 1)
      pipeline.set(keyOf(index), tokenOf(index), 'PX', 3_600_000);
    await pipeline.exec();
  }
}

function keyOf(index: number): string {
  return `lock:resource-${index % 20}:${index}`;
}

function tokenOf(index: number): string {
  return `token-${index}`;
}

function holdsOf(producer: number): Hold[] {
  return Array.from({ length: HOLDS_EACH }, (_, at) => {
    const index = producer * HOLDS_EACH + at;
    return {
      lock: lockId(DEFAULT_STORE, keyOf(index)),
      owner: ownerDigest(tokenOf(index)),
      resource: `resource-${index % 20}`,
      fence: 1_796_000_000_000_000 + index,
      grantUs: 1_796_000_000_000_000 + index,
      leaseMs: 3_600_000,
      leftMs: 3_000_000,
      renewals: 0,
      keyBase64: Buffer.from(keyOf(index)).toString('base64'),
    };
  });
}
