// Runs again with other versions of Redis.
import { rmSync } from 'node:fs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../../../../contract/clock.js';
import { loadConfig } from '../../../../../exporter/config/load.js';
import { createLog } from '../../../../../exporter/model/log.js';
import { connectRedis } from '../../../../../exporter/redis/connect.js';
import { READY_MS } from '../../../../../exporter/redis/connection.js';
import { DeadQueues } from '../../../../../exporter/sources/blocked/dead-queues.js';
import { ServerRefusals } from '../../../../../exporter/sources/blocked/refusals.js';
import { ListenerReader } from '../../../../../exporter/sources/keys/listeners.js';
import { seededRandom } from '../../../../support/ids.js';
import { startRedis } from '../../../../support/redis-server.js';
import { waitFor } from '../../../../support/wait-for.js';

const TAKE = "return redis.call('hincrby', KEYS[1], 'holder', 1)";

async function start() {
  const server = await startRedis();
  const reading = loadConfig({ argv: ['--redis-url', server.url], env: {}, readFile: () => '' });
  if (!reading.ok) throw new Error(reading.problems.join());
  const real = systemClock();
  const context = {
    clock: real,
    random: seededRandom,
    readFile: () => '',
    log: createLog('error', () => {}, real),
  };
  const { deployment } = connectRedis(reading.config.settings, context);
  onTestFinished(async () => {
    deployment.close();
    await server.stop();
  });
  const [node] = (await deployment.nodes()).masters;
  if (node === undefined) throw new Error('no master');
  await node.redis.untilReady(READY_MS);
  let nowMs = 0;
  const clock = { monoMs: () => nowMs };
  /** Reads every 10 s of the test's own clock. */
  const readFor = async (seconds: number, reader: { read(): Promise<void> }, between = async () => {}) => {
    for (let passed = 0; passed <= seconds; passed += 10) {
      await between();
      nowMs += 10_000;
      await reader.read();
    }
  };
  return { server, node, clock, readFor, redis: server.client() };
}

type Started = Awaited<ReturnType<typeof start>>;

const BREAK: Record<string, (started: Started) => Promise<unknown>> = {
  out_of_memory: ({ redis }) => redis.config('SET', 'maxmemory', '1'),
  // Nothing answers as a master on the server's own port.
  readonly: ({ redis, server }) => redis.replicaof('127.0.0.1', server.port),
  no_replicas: ({ redis }) => redis.config('SET', 'min-replicas-to-write', '1'),
  cannot_save: async ({ redis }) => {
    const [, dir = ''] = (await redis.config('GET', 'dir')) as string[];
    await redis.config('SET', 'save', '3600 1');
    rmSync(dir, { recursive: true });
    await redis.bgsave();
    await waitFor(async () => (await redis.info('persistence')).includes('bgsave_status:err'), {
      what: 'the failed save',
    });
  },
};

describe('detecting a Redis that refuses lock writes', () => {
  it.each(Object.keys(BREAK))(
    'reports the cause %s and how long writes have kept being refused, and restarts that time at a grant',
    async (cause) => {
      const started = await start();
      const { node, clock, redis, readFor } = started;
      const server = new ServerRefusals(node, clock);
      await readFor(0, server);
      expect(server.refusals).toEqual([]);
      await BREAK[cause]?.(started);
      const take = () => expect(redis.eval(TAKE, 1, 'lock:1')).rejects.toThrow();
      await readFor(130, server, take);
      expect(server.refusals).toEqual([{ cause, risingMs: 120_000 }]);
      server.granted();
      await readFor(10, server, take);
      expect(server.refusals).toEqual([{ cause, risingMs: 10_000 }]);
    },
  );

  it('does not count refused PINGs as refused locks', async () => {
    const started = await start();
    const server = new ServerRefusals(started.node, started.clock);
    await BREAK.cannot_save?.(started);
    await started.readFor(130, server, () => expect(started.redis.ping()).rejects.toThrow(/MISCONF/));
    expect(server.refusals).toEqual([]);
  });

  it('reports nothing for a cache that evicts keys, or for a replica that nobody writes to', async () => {
    const started = await start();
    const { node, clock, redis, readFor } = started;
    const server = new ServerRefusals(node, clock);
    await redis.config('SET', 'maxmemory-policy', 'allkeys-lru');
    await redis.config('SET', 'maxmemory', '4mb');
    let count = 0;
    await readFor(600, server, async () => void (await redis.set(`cache:${count++}`, 'x'.repeat(100_000))));
    expect(await redis.info('stats')).toMatch(/evicted_keys:[1-9]/);
    expect(server.refusals).toEqual([]);
    await BREAK.readonly?.(started);
    await readFor(130, server);
    expect(server.refusals).toEqual([]);
  });
});

describe('the wait queue of a Redisson fair lock', () => {
  async function withQueue(endsInMs: number) {
    const started = await start();
    await started.redis.rpush('redisson_lock_queue:{pay:1}', 'dead:1');
    await started.redis.zadd('redisson_lock_timeout:{pay:1}', Date.now() + endsInMs, 'dead:1');
    const context = {
      clock: started.clock,
      usesLibrary: (id: string) => id === 'redisson',
      selects: () => true,
    };
    return { ...started, queues: new DeadQueues(started.node, context) };
  }

  it('is reported as dead when its lock stays free for 30 s, until the lock is granted', async () => {
    const { queues, readFor } = await withQueue(3_600_000);
    await readFor(20, queues);
    expect(queues.dead).toEqual([]);
    await readFor(0, queues);
    expect(queues.dead).toMatchObject([{ key: 'pay:1', waiters: 1 }]);
    queues.granted('pay:1');
    expect(queues.dead).toEqual([]);
  });

  it('is not reported as dead while its lock is held', async () => {
    const { queues, readFor, redis } = await withQueue(3_600_000);
    await redis.hset('pay:1', 'holder:1', 1);
    await readFor(60, queues);
    expect(queues.dead).toEqual([]);
  });

  it('is not reported as dead once its waiters have timed out', async () => {
    const { queues, readFor } = await withQueue(-5000);
    await readFor(60, queues);
    expect(queues.dead).toEqual([]);
  });
});

it('counts the subscribers on the pub/sub channel of each Redisson lock', async () => {
  const { server, node } = await start();
  for (const channel of ['redisson_lock__channel:{a}', 'redisson_lock__channel:{a}', 'redisson_rwlock:{c}'])
    await server.client().subscribe(channel);
  const locks = ['a', 'b', 'c'].map((name) => ({ name, facts: { library: 'redisson' } }));
  expect([...(await new ListenerReader().read(node, locks)).listeners.values()]).toEqual([2, 0, 1]);
});
