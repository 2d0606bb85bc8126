import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:net';
import { type RedisServer, startRedis } from '../support/redis-server.js';
import { cpuMsOf } from './cpu-time.js';
import { judgeValue, type ValueResult } from './value-result.js';

const ROUNDS = 9;
const MB = 1_000_000;
const VALUES = {
  text: Buffer.alloc(MB, '<li class="item">A product</li>\n'),
  'compressed data': randomBytes(MB),
};

/** The CPU time for which Redis is blocked while `MONITOR` prints a value of one MB. */
export async function runLargeValueBench(): Promise<ValueResult[]> {
  const servers = await Promise.all([startRedis(), startRedis()]);
  const [traced, plain] = servers;
  const monitor = connect(traced.port, '127.0.0.1');
  try {
    monitor.write('MONITOR\r\n');
    await once(monitor.resume(), 'data');
    const results: ValueResult[] = [];
    for (const [name, value] of Object.entries(VALUES)) {
      const addedMs: number[] = [];
      while (addedMs.length < ROUNDS)
        addedMs.push((await cpuMsToSet(traced, value)) - (await cpuMsToSet(plain, value)));
      const target = { bench: 'large-value', case: name, unit: 'ms per MB', bar: null } as const;
      results.push(judgeValue({ ...target, direction: 'at_most' }, addedMs));
    }
    return results;
  } finally {
    monitor.destroy();
    await Promise.all(servers.map((server) => server.stop()));
  }
}

async function cpuMsToSet(server: RedisServer, value: Buffer): Promise<number> {
  const beforeMs = cpuMsOf(server.pid);
  await server.client().set('cache:1', value);
  return cpuMsOf(server.pid) - beforeMs;
}
