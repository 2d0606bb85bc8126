import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import { startExporterProcess, sumOf } from '../support/exporter-process.js';
import { type RedisServer, startRedis } from '../support/redis-server.js';
import { cpuMsOf } from './cpu-time.js';
import { peakRssBytesOf } from './peak-memory.js';
import { type AnyExporter, REDIS_EXPORTER, startRedisExporter } from './redis-exporter.js';
import { judgeValue, tenths, type ValueResult } from './value-result.js';

const SCRAPE_MS = 15_000;
/** Scrapes of the warm-up, and then of the measurement. */
const SCRAPES = 4;
/** Each resource is locked once in a turn. */
const TURN_MS = 500;
const HOLD_MS = 450;
const LEASE_MS = 10_000;
const KEYS_PER_RESOURCE = 9;
const UNLOCK = "if redis.call('get',KEYS[1])==ARGV[1] then return redis.call('del',KEYS[1]) end return 0";
/** Least share of the holds that the exporter must count, because an exporter that sees nothing is cheap. */
const MIN_COUNTED = 0.95;

interface Case {
  readonly name: string;
  readonly resources: readonly string[];
  /** Requests in each turn by a neighbour that connects for each request. */
  readonly requests: number;
  /** Commands a second. */
  readonly bar: number;
}

const IDLE: Case = { name: 'idle', resources: [], requests: 0, bar: 15 };
export const IN_USE: Case = {
  name: 'ten locks a second',
  resources: ['order', 'stock', 'report', 'cart', 'seat'],
  requests: 2,
  bar: 80,
};

interface Side {
  readonly server: RedisServer;
  readonly client: Redis;
  readonly exporter: AnyExporter | undefined;
}

type Totals = Awaited<ReturnType<typeof readTotals>>;
type Usage = Awaited<ReturnType<typeof measureSide>>;

/**
 * Measures the cost of the README's command, as other monitoring shows it. In each case three servers get the same load
 * at the same time: one has our exporter, one has redis_exporter with its defaults, and one has none.
 */
export async function runFootprintBench(): Promise<ValueResult[]> {
  return (await Promise.all([IDLE, IN_USE].map(measureCase))).flat();
}

async function measureCase(one: Case): Promise<ValueResult[]> {
  const [plain, ours, peer] = await Promise.all([
    measureSide(one, async () => undefined),
    // The last flag only lets the page show the holds of the first minute.
    measureSide(one, ({ url }) =>
      startExporterProcess([url, '--trace', 'auto', '--first-increment-hold=0s']),
    ),
    measureSide(one, startRedisExporter),
  ]);
  const own = footprintOf(ours, plain);
  const holds = (one.resources.length * SCRAPES * SCRAPE_MS) / TURN_MS;
  const result = judgeValue(
    {
      bench: 'footprint',
      case: one.name,
      unit: 'added commands a second',
      bar: one.bar,
      direction: 'at_most',
    },
    [own.commandsPerSecond],
    {
      exporter: own,
      redisExporter: peer.hasExporter ? footprintOf(peer, plain) : `${REDIS_EXPORTER} is not installed`,
      applicationCommandsPerSecond: tenths(plain.increase('commands') / plain.increase('seconds')),
      holds,
      countedHolds: ours.increase('holds'),
    },
  );
  return [{ ...result, pass: result.pass && ours.increase('holds') >= holds * MIN_COUNTED }];
}

/** Subtracts the usage of the server without an exporter. CPU time is in percent of one core. */
function footprintOf(usage: Usage, plain: Usage) {
  const added = (name: keyof Totals) =>
    (usage.increase(name) - plain.increase(name)) / usage.increase('seconds');
  const percent = (msPerSecond: number) => Math.round(msPerSecond * 10) / 100;
  return {
    commandsPerSecond: tenths(added('commands')),
    hitsPerSecond: tenths(added('hits')),
    missesPerSecond: tenths(added('misses')),
    redisCpuPercent: percent(added('redisCpuMs')),
    cpuPercent: percent(added('cpuMs')),
    rssMb: Math.round(usage.rssBytes / 1_000_000),
  };
}

/** Plays a case on a new server for two minutes, and measures the second. */
export async function measureSide(
  one: Case,
  start: (server: RedisServer) => Promise<AnyExporter | undefined>,
) {
  const server = await startRedis();
  let exporter: AnyExporter | undefined;
  try {
    exporter = await start(server);
    const side = { server, client: server.client(), exporter };
    const from = await runPeriod(one, side);
    const to = await runPeriod(one, side);
    return {
      hasExporter: exporter !== undefined,
      increase: (name: keyof Totals) => to[name] - from[name],
      rssBytes: to.rssBytes,
      peakRssBytes: exporter ? peakRssBytesOf(exporter.process.pid) : 0,
      sampledLocks: to.sampledLocks,
    };
  } finally {
    await exporter?.process.kill('SIGKILL');
    await server.stop();
  }
}

/** Runs a fixed number of turns, so that all servers get exactly the same commands. Returns the totals at the end. */
async function runPeriod(one: Case, side: Side): Promise<Totals> {
  let page: string | undefined;
  for (let scrape = 0; scrape < SCRAPES; scrape += 1) {
    await Promise.all([
      sleep(SCRAPE_MS),
      ...one.resources.map(async (resource, at) => {
        // Independent workers do not lock at the same moment, so the exporter cannot read their keys together.
        await sleep((at * TURN_MS) / one.resources.length);
        await repeat(1, (turn) => holdLock(side.client, `${resource}:${turn % KEYS_PER_RESOURCE}`));
      }),
      repeat(one.requests, () => requestPage(side.server)),
    ]);
    page = await side.exporter?.metrics();
  }
  return readTotals(side, page);
}

/** Repeats an action at a steady rate for one scrape interval. */
async function repeat(perTurn: number, action: (index: number) => Promise<void>): Promise<void> {
  for (let index = 0; index < (perTurn * SCRAPE_MS) / TURN_MS; index += 1)
    await Promise.all([action(index), sleep(TURN_MS / perTurn)]);
}

async function holdLock(client: Redis, key: string): Promise<void> {
  const token = randomUUID();
  await client.set(key, token, 'PX', LEASE_MS, 'NX');
  await sleep(HOLD_MS);
  await client.eval(UNLOCK, 1, key, token);
}

async function requestPage({ port, host }: RedisServer): Promise<void> {
  await once(connect(port, host).resume().end('GET page:1\r\n'), 'close');
}

/** Redis's count of commands includes those inside scripts. */
async function readTotals({ server, client, exporter }: Side, page = '') {
  const stats = await client.info('stats');
  const stat = (name: string) => Number(new RegExp(`^${name}:(\\d+)`, 'm').exec(stats)?.[1]);
  return {
    seconds: performance.now() / 1000,
    commands: stat('total_commands_processed'),
    hits: stat('keyspace_hits'),
    misses: stat('keyspace_misses'),
    redisCpuMs: cpuMsOf(server.pid),
    cpuMs: exporter ? cpuMsOf(exporter.process.pid) : 0,
    rssBytes: sumOf(page, 'process_resident_memory_bytes') ?? 0,
    sampledLocks: sumOf(page, 'redis_lock_keys') ?? 0,
    holds: sumOf(page, 'redis_lock_hold_seconds_count') ?? 0,
  };
}
