import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { startExporterProcess } from '../support/exporter-process.js';
import { startRedis } from '../support/redis-server.js';
import { cpuMsInRounds } from './cpu-time.js';
import { type BenchResult, judge, judgeTime } from './result.js';

const KEYS = 1_000_000;
const WRITES_PER_SECOND = 10_000;
const TICK_MS = 2;
/** Several bursts and rests, from the exporter's start. */
const PLAN = { rounds: 3, roundMs: 60_000 };
const LOAD_MS = PLAN.rounds * PLAN.roundMs;
/** Share of one core. */
const BAR = 0.02;
const HOLDER = `${randomUUID()}:1`;

/** Two servers get the same load at the same time. Both have an exporter, and one of them has `--discover`. */
export async function runDiscoverBench(): Promise<BenchResult[]> {
  const sides = await Promise.all([startSide(), startSide()]);
  const exporters = await Promise.all(
    sides.map(({ server }, at) =>
      startExporterProcess(['--redis-url', server.url, `--discover=${at === 1}`]),
    ),
  );
  try {
    const pids = sides.map(({ server }) => server.pid);
    const [plainMs = [], discoveringMs = []] = await cpuMsInRounds(pids, PLAN, write(sides));
    const added = discoveringMs.map((ms, round) => (ms - Number(plainMs[round])) / PLAN.roundMs);
    const found = (await exporters[1]?.value('redis_lock_resource_listed', { resource: 'order' })) ?? 0;
    return [
      judgeTime('discover', 'added share of a core in Redis', added, BAR, {}, 'at_most'),
      judge('discover', 'locks in use that were found', [found], 1, {}),
    ];
  } finally {
    await Promise.all(exporters.map((exporter) => exporter.process.kill('SIGKILL')));
    await Promise.all(sides.map(({ server }) => server.stop()));
  }
}

async function startSide() {
  const server = await startRedis();
  const client = server.client();
  const fill = "for at = ARGV[1], ARGV[1] + 9999 do redis.call('SET', 'cache:' .. at, '{}', 'EX', 3600) end";
  for (let from = 0; from < KEYS; from += 10_000) await client.eval(fill, 0, from);
  return { server, client };
}

/** Writes cache entries, and takes or releases one lock every half second. */
async function write(sides: readonly Awaited<ReturnType<typeof startSide>>[]): Promise<void> {
  const startMs = performance.now();
  let written = 0;
  while (performance.now() - startMs < LOAD_MS) {
    const due = Math.floor(((performance.now() - startMs) * WRITES_PER_SECOND) / 1000);
    const commands: (string | number)[][] = [];
    for (; written < due; written += 1) {
      commands.push(['set', `cache:${(written * 7919) % KEYS}`, '{"price":1}', 'EX', 3600]);
      if (written % WRITES_PER_SECOND === 0) commands.push(['hset', 'order:1', HOLDER, 1]);
      if (written % WRITES_PER_SECOND === WRITES_PER_SECOND / 2) commands.push(['del', 'order:1']);
    }
    await Promise.all([...sides.map(({ client }) => client.pipeline(commands).exec()), sleep(TICK_MS)]);
  }
}
