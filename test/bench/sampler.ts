import { randomBytes } from 'node:crypto';
import type { Redis } from 'ioredis';
import { systemClock } from '../../contract/clock.js';
import { createResourceClassifier } from '../../contract/resource.js';
import { lockKeys, prefixPattern } from '../../exporter/libraries/patterns.js';
import { SampleRedis } from '../../exporter/redis/connection.js';
import { createNode, type Deployment, singleServer } from '../../exporter/redis/deployment.js';
import { DutyBudget } from '../../exporter/redis/duty-budget.js';
import type { Queries } from '../../exporter/redis/queries.js';
import { KeyspaceView } from '../../exporter/sources/keys/keyspace.js';
import { KeyspaceSource } from '../../exporter/sources/sweep/keyspace-source.js';
import { loadSamplingScripts } from '../../lua/exporter/sampling-scripts.js';
import { type RedisServer, startRedis } from '../support/redis-server.js';
import { startRedisExporter } from './redis-exporter.js';
import { type BenchResult, judgeTime } from './result.js';
import { type Candidate, measureInRounds, type RoundPlan } from './rounds.js';
import { median, quantile, ratios } from './statistics.js';

const KEYS = 1_000_000;
const LOCKS = 100_000;
/** Ratios to the bare SCAN and to our sweep, and ms of a step. */
const BARS = { sweep: 2.3, stallMs: 1.5, redisExporter: 8 } as const;
const PEER_ROUNDS = 3;
const STALL_ROUNDS = 5;
/** One caller: a sweep is one chain of steps. */
const CALLERS = 1;
/** Default of --sample-schedule: how often a sweep costs what it costs. */
const INTERVAL_MS = 15_000;
const LEASE_MS = 3_600_000;

/** Sweeps beside the bare SCAN of the same keyspace, stalls of the server, and redis_exporter's key check where it is installed. */
export async function runSamplerBench(plan: Omit<RoundPlan, 'callers'>): Promise<BenchResult[]> {
  return [
    ...(await onRedis((server) => compareSweeps(server, plan))),
    ...(await onRedis((server) =>
      measureStalls(server, 'every key is a lock', (redis) => addLocks(redis, LOCKS)),
    )),
    ...(await onRedis((server) => measureStalls(server, 'huge values', addHugeValues))),
    ...(await onRedis(measureSteadyState)),
  ];
}

async function onRedis(measure: (server: RedisServer) => Promise<BenchResult[]>): Promise<BenchResult[]> {
  const server = await startRedis({ args: ['--enable-debug-command', 'yes'] });
  try {
    return await measure(server);
  } finally {
    await server.stop();
  }
}

async function compareSweeps(server: RedisServer, plan: Omit<RoundPlan, 'callers'>): Promise<BenchResult[]> {
  const redis = server.client();
  await addOthers(redis, KEYS - LOCKS);
  await addLocks(redis, LOCKS);
  const sweeper = makeSweeper(server);
  await sweeper.sweep();
  const count = Math.round(KEYS / sweeper.costsUs.length);
  const meter = new ServerCpu(redis);
  const candidates: Candidate[] = [
    { name: 'bare', run: () => meter.run('bare', () => scanAll(redis, count)) },
    { name: 'sweep', run: () => meter.run('sweep', () => sweeper.sweep()) },
  ];
  const turns = await measureInRounds(candidates, { ...plan, callers: CALLERS });
  const rates = (name: string) => turns.get(name)?.rates ?? [];
  const ownMs = 1000 / median(rates('sweep'));
  const details = {
    serverCpuRatio: meter.medianMs('sweep') / meter.medianMs('bare'),
    sweepMs: Math.round(ownMs),
    bareMs: Math.round(1000 / median(rates('bare'))),
    count,
  };
  const sweepToBare = ratios(rates('bare'), rates('sweep'));
  const results = [
    judgeTime('sampler', 'sweep / bare SCAN', sweepToBare, BARS.sweep, details, 'at_most'),
    stallOf('1 in 10 keys is a lock', sweeper.costsUs),
  ];
  results.push(...(await compareWithPeer(server, sweeper.sweep)));
  sweeper.close();
  return results;
}

async function measureStalls(
  server: RedisServer,
  name: string,
  fill: (redis: Redis) => Promise<void>,
): Promise<BenchResult[]> {
  await fill(server.client());
  const sweeper = makeSweeper(server);
  for (let sweeps = 0; sweeps < 10; sweeps += 1) await sweeper.sweep();
  sweeper.close();
  return [stallOf(name, sweeper.costsUs)];
}

/** What the sampler takes of a server that holds 1 M keys, 10 k of them locks, when it sweeps by the default schedule. */
async function measureSteadyState(server: RedisServer): Promise<BenchResult[]> {
  const redis = server.client();
  await addOthers(redis, KEYS - LOCKS / 10);
  await addLocks(redis, LOCKS / 10);
  const sweeper = makeSweeper(server);
  const shares: number[] = [];
  for (let sweeps = 0; sweeps < 10; sweeps += 1) {
    const before = await cpuMs(redis);
    await sweeper.sweep();
    shares.push(((await cpuMs(redis)) - before) / INTERVAL_MS);
  }
  sweeper.close();
  const details = { keys: KEYS, locks: LOCKS / 10, intervalMs: INTERVAL_MS };
  return [
    judgeTime(
      'sampler',
      'share of the Redis server’s CPU without a duty budget',
      shares,
      null,
      details,
      'at_most',
    ),
    stallOf('1 in 100 keys is a lock', sweeper.costsUs),
  ];
}

function stallOf(name: string, costsUs: readonly number[]): BenchResult {
  const p99Us = quantile(costsUs, 0.99);
  const details = { p99Us, p50Us: median(costsUs), maxUs: quantile(costsUs, 1), steps: costsUs.length };
  const size = costsUs.length / STALL_ROUNDS;
  const rounds = Array.from(
    { length: STALL_ROUNDS },
    (_, at) => quantile(costsUs.slice(at * size, (at + 1) * size), 0.99) / 1000,
  );
  return judgeTime(
    'sampler',
    `server time of a step, p99 / 1 ms: ${name}`,
    rounds,
    BARS.stallMs,
    details,
    'at_most',
  );
}

/** The exporter's own sweeps, and what each step of them cost the server. */
function makeSweeper(server: RedisServer) {
  const clock = systemClock();
  const redis = new SampleRedis({
    address: { kind: 'tcp', host: server.host, port: server.port },
    db: 0,
    user: undefined,
    readPassword: () => undefined,
    readTls: () => undefined,
    clock,
    random: Math.random,
  });
  const costsUs: number[] = [];
  const deployment = metered(redis, costsUs);
  const classify = createResourceClassifier();
  const source = new KeyspaceSource({
    deployment,
    view: new KeyspaceView(classify, () => {}),
    lockKeys: lockKeys([prefixPattern('lock:')]),
    duty: new DutyBudget(1),
    limits: { deadlineMs: 60_000, maxKeys: 2 * KEYS },
    clock,
  });
  const sweep = async () => {
    const outcome = await source.sample(new AbortController().signal);
    if (outcome.kind !== 'good' || outcome.incomplete.length > 0)
      throw new Error(`the sweep was ${outcome.kind}`);
  };
  return { sweep, costsUs, close: () => deployment.close() };
}

function metered(redis: SampleRedis, costsUs: number[]): Deployment {
  const node = createNode('only', redis, loadSamplingScripts(), systemClock());
  const step: Queries['step'] = async (request) => {
    const reply = await node.step(request);
    costsUs.push(reply.costUs);
    return reply;
  };
  return singleServer({ ...node, step });
}

async function scanAll(redis: Redis, count: number): Promise<void> {
  let cursor = '0';
  do {
    const [next] = await redis.scanBuffer(cursor, 'MATCH', 'lock:*', 'COUNT', count);
    cursor = String(next);
  } while (cursor !== '0');
}

async function addOthers(redis: Redis, count: number): Promise<void> {
  await redis.call('DEBUG', 'POPULATE', count, 'other', 16);
}

async function addLocks(redis: Redis, count: number): Promise<void> {
  for (let at = 0; at < count; at += 1000) {
    const pipeline = redis.pipeline();
    for (let each = at; each < at + 1000; each += 1) {
      pipeline.set(`lock:stock:${each}`, randomBytes(16).toString('hex'), 'PX', LEASE_MS);
    }
    await pipeline.exec();
  }
}

async function addHugeValues(redis: Redis): Promise<void> {
  const huge = Buffer.alloc(1_000_000, 'x');
  for (let each = 0; each < 500; each += 1) await redis.set(`lock:huge:${each}`, huge, 'PX', LEASE_MS);
  await addLocks(redis, LOCKS / 10);
}

/** What runs cost the server in CPU time: nearly free of what else the machine does. */
class ServerCpu {
  readonly #redis: Redis;
  readonly #costs = new Map<string, number[]>();

  constructor(redis: Redis) {
    this.#redis = redis;
  }

  async run(name: string, work: () => Promise<void>): Promise<void> {
    const beforeMs = await cpuMs(this.#redis);
    await work();
    const cost = (await cpuMs(this.#redis)) - beforeMs;
    this.#costs.set(name, [...(this.#costs.get(name) ?? []), cost]);
  }

  medianMs(name: string): number {
    return median(this.#costs.get(name) ?? []);
  }
}

/** User and system time of the server so far. */
async function cpuMs(redis: Redis): Promise<number> {
  const info = await redis.info('cpu');
  const seconds = (name: string) => Number(new RegExp(`${name}:([\\d.]+)`).exec(info)?.[1] ?? Number.NaN);
  return (seconds('used_cpu_user') + seconds('used_cpu_sys')) * 1000;
}

/** Scrapes with redis_exporter's key check for the same prefix, in turn with sweeps. Empty if it is not installed. */
async function compareWithPeer(server: RedisServer, sweep: () => Promise<void>): Promise<BenchResult[]> {
  const peer = await startRedisExporter(server, [
    '-check-keys',
    'db0=lock:*',
    '-check-keys-batch-size',
    '1000',
  ]);
  if (!peer) return [];
  const msOf = async (run: () => Promise<unknown>) => {
    const startMs = performance.now();
    await run();
    return performance.now() - startMs;
  };
  try {
    const rounds: number[] = [];
    while (rounds.length < PEER_ROUNDS) rounds.push((await msOf(peer.metrics)) / (await msOf(sweep)));
    return [judgeTime('sampler', 'redis_exporter check-keys / sweep', rounds, BARS.redisExporter)];
  } finally {
    await peer.process.kill('SIGKILL');
  }
}
