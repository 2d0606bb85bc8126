import { randomBytes, randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ExporterProcess, startExporterProcess } from '../support/exporter-process.js';
import { type RedisServer, startRedis } from '../support/redis-server.js';
import { waitFor } from '../support/wait-for.js';
import { cpuMsOf } from './cpu-time.js';
import { type BenchResult, judgeTime } from './result.js';
import { repeatRequest } from './steady-load.js';

const ROUNDS = 3;
const ROUND_MS = 7000;
/** The first stream rests on a prediction, and closes within this time if it proves too costly. */
const SETTLE_S = 60;
const PAGE_BYTES = 50_000;

/** A light and a heavy number of writes a second for each kind of value. With more, `auto` may not trace on a slow core. */
const LOADS = [
  { name: 'small commands', value: Buffer.from('a-small-value'), perS: [5000, 30_000] },
  { name: 'text', value: Buffer.alloc(PAGE_BYTES, '<li class="item">A product</li>\n'), perS: [8, 25] },
  { name: 'compressed values', value: randomBytes(PAGE_BYTES), perS: [8, 25] },
];

/**
 * The share of a core that an open stream of `--trace auto` adds to Redis, beside the exporter's own estimate. A second
 * server has the same load at the same time, and no trace.
 */
export async function runCostBench(): Promise<BenchResult[]> {
  const results: BenchResult[] = [];
  for (const { name, value, perS } of LOADS)
    for (const writesPerS of perS) results.push(await measure(name, value, writesPerS));
  return results;
}

async function measure(name: string, value: Buffer, writesPerS: number): Promise<BenchResult> {
  const servers = await Promise.all([startRedis(), startRedis()]);
  const [traced, plain] = servers;
  const stopLoad = startLoad(servers, value, writesPerS);
  const exporters = await Promise.all([
    startExporterProcess(['--redis-url', traced.url, '--trace', 'auto', '--first-increment-hold', '0s']),
    startExporterProcess(['--redis-url', plain.url]),
  ]);
  const [auto] = exporters;
  const estimatedMs = async () => 1000 * Number(await auto.value('redis_lock_trace_cpu_seconds_total'));
  const addedMs = () => cpuMsOf(traced.pid) - cpuMsOf(plain.pid);
  try {
    await waitFor(() => auto.value('redis_lock_tracing', { reason: 'ok' }), { what: 'the choice of a mode' });
    const isLasting = await staysOpen(auto);
    // A killed holder keeps a window open. Beside a lasting stream, it would allow a higher cost.
    if (!isLasting)
      for (const server of servers) await server.client().set('lock:job:1', randomUUID(), 'PX', 1000, 'NX');
    const spentMs = (await estimatedMs()) || 0;
    await waitFor(async () => (await estimatedMs()) > spentMs, { what: 'a stream' });
    const [shares, startMs] = [[] as number[], await estimatedMs()];
    for (let round = 0; round < ROUNDS; round += 1) {
      const beforeMs = addedMs();
      await sleep(ROUND_MS);
      shares.push((addedMs() - beforeMs) / ROUND_MS);
    }
    const estimate = Number((((await estimatedMs()) - startMs) / (ROUNDS * ROUND_MS)).toFixed(3));
    const title = `auto, ${name}: share of a core added ${isLasting ? 'all the time' : 'in a window'}`;
    const details = { estimate, writesPerS, valueBytes: value.length };
    return judgeTime('trace', title, shares, isLasting ? 0.05 : 0.4, details, 'at_most');
  } finally {
    stopLoad();
    await Promise.all(exporters.map(({ process: child }) => child.kill('SIGKILL')));
    await Promise.all(servers.map((server) => server.stop()));
  }
}

async function staysOpen(exporter: ExporterProcess): Promise<boolean> {
  for (let second = 0; second < SETTLE_S; second += 1) {
    if (!(await exporter.value('redis_lock_tracing', { mode: 'always' }))) return false;
    await sleep(1000);
  }
  return true;
}

function startLoad(servers: readonly RedisServer[], value: Buffer, writesPerS: number): () => void {
  const head = `*3\r\n$3\r\nSET\r\n$7\r\ncache:1\r\n$${value.length}\r\n`;
  const request = Buffer.concat([Buffer.from(head), value, Buffer.from('\r\n')]);
  return repeatRequest(servers, request, writesPerS);
}
