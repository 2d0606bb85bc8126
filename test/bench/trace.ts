import { setTimeout as sleep } from 'node:timers/promises';
import type { TraceMode } from '../../exporter/model/events.js';
import { Info } from '../../exporter/redis/info.js';
import { startExporterProcess } from '../support/exporter-process.js';
import { type RedisServer, startRedis } from '../support/redis-server.js';
import { waitFor } from '../support/wait-for.js';
import { cpuMsOf } from './cpu-time.js';
import { type BenchResult, judgeTime } from './result.js';
import { runAutoBench } from './trace-auto.js';
import { runCostBench } from './trace-cost.js';
import { judgeValue, tenths, type ValueResult } from './value-result.js';

const ROUNDS = 3;
/** Locks are rare in the load, so their code takes this long to be compiled. */
const WARM_UP_MS = 20_000;
const LOAD_MS = 8000;
const COMMANDS_PER_MS = 10;
const CONNECTIONS = 20;
/** Of this many commands, one takes a lock and one releases it. */
const LOCK_EVERY = 100;
const RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end";

/** Costs of `--trace` at 10,000 small commands a second. The modes take turns, because the machine's speed drifts. */
export async function runTraceBench(): Promise<(BenchResult | ValueResult)[]> {
  const rounds = [];
  for (let round = 0; round < ROUNDS; round += 1)
    rounds.push({ off: await measure('off'), always: await measure('always') });
  const { monitors } = await measure('after-expiry');
  const target = { bench: 'trace', direction: 'at_most' } as const;
  const ratios = rounds.map(({ off, always }) => always.redisUs / off.redisUs);
  return [
    judgeTime('trace', 'always: server time, against no trace', ratios, 1.5, {}, 'at_most'),
    judgeTime(
      'trace',
      'always: exporter time for a line beyond watching, against server time without a trace',
      rounds.map(({ off, always }) => (always.exporterUs - off.exporterUs) / off.redisUs),
      0.25,
      { exporterUs: rounds.map(({ off, always }) => tenths(always.exporterUs - off.exporterUs)) },
      'at_most',
    ),
    judgeValue({ ...target, case: 'after-expiry, no expiry: MONITOR', unit: 'calls', bar: 0 }, [monitors]),
    ...(await runAutoBench()),
    ...(await runCostBench()),
  ];
}

/** CPU times for each line that MONITOR prints or would print, and the calls of MONITOR after the start. */
async function measure(mode: TraceMode): Promise<{ redisUs: number; exporterUs: number; monitors: number }> {
  const redis = await startRedis();
  const admin = redis.client();
  const streamId = async () => /^id=(\d+).* flags=\w*O/m.exec(String(await admin.client('LIST')))?.[1];
  const countMonitors = async () => new Info(await admin.info('commandstats')).calls('monitor');
  const exporter = await startExporterProcess(['--redis-url', redis.url, '--trace', mode]);
  try {
    await waitFor(() => exporter.value('redis_lock_watching', { reason: 'ok' }), { what: 'the watch' });
    if (mode !== 'off')
      await waitFor(() => exporter.value('redis_lock_tracing', { reason: 'ok' }), { what: 'the trace' });
    const [stream, probes] = [await streamId(), await countMonitors()];
    await load(redis, WARM_UP_MS);
    const [redisMs, exporterMs] = [cpuMsOf(redis.pid), cpuMsOf(exporter.process.pid)];
    const lines = await load(redis, LOAD_MS);
    const redisUs = ((cpuMsOf(redis.pid) - redisMs) * 1000) / lines;
    const exporterUs = ((cpuMsOf(exporter.process.pid) - exporterMs) * 1000) / lines;
    if (mode === 'always' && (stream === undefined || stream !== (await streamId())))
      throw new Error(`the trace was interrupted:\n${exporter.process.stdout.text()}`);
    return { redisUs, exporterUs, monitors: (await countMonitors()) - probes };
  } finally {
    await exporter.process.kill('SIGKILL');
    await redis.stop();
  }
}

/** Reads and writes a cache, with a hundred locks a second in between. Returns the number of lines, those of scripts too. */
async function load(redis: RedisServer, loadMs: number): Promise<number> {
  const clients = Array.from({ length: CONNECTIONS }, () => redis.client());
  const sha = String(await redis.client().script('LOAD', RELEASE));
  const send = (number: number) => {
    const client = clients[number % CONNECTIONS];
    const [hold, step] = [Math.floor(number / LOCK_EVERY), number % LOCK_EVERY];
    const [key, token] = [`lock:bench:${hold}`, `token-${loadMs}-${hold}`];
    if (step === 0) return client?.set(key, token, 'PX', 60_000, 'NX');
    // On the connection of the grant, so that it cannot overtake the grant.
    if (step === LOCK_EVERY - CONNECTIONS) return client?.evalsha(sha, 1, key, token);
    return step % 2 === 0 ? client?.set(`cache:${step}`, 'a small value') : client?.get(`cache:${step - 1}`);
  };
  const total = loadMs * COMMANDS_PER_MS;
  const replies: unknown[] = [];
  const startMs = performance.now();
  while (replies.length < total) {
    const due = Math.min(total, (performance.now() - startMs) * COMMANDS_PER_MS);
    while (replies.length < due) replies.push(send(replies.length));
    await sleep(1);
  }
  await Promise.all(replies);
  for (const client of clients) client.disconnect();
  return total + (2 * total) / LOCK_EVERY;
}
