// Runs again with other versions of Redis.
import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import type { Redis } from 'ioredis';
import { describe, expect, it, vi } from 'vitest';
import { LargeValues } from '../../../../../exporter/inference/trace/large-values.js';
import { checkServer, openMonitor } from '../../../../../exporter/inference/trace/monitor.js';
import { MAX_BACKLOG_BYTES } from '../../../../../exporter/inference/trace/monitor-socket.js';
import { judgeMemory, roomOf } from '../../../../../exporter/inference/trace/redis-memory.js';
import { readTotals } from '../../../../../exporter/inference/trace/server-load.js';
import { MB } from '../../../../../exporter/inference/trace/stopped.js';
import { Info } from '../../../../../exporter/redis/info.js';
import { FakeClock } from '../../../../support/clocks.js';
import { PATIENCE_MS, waitFor } from '../../../../support/wait-for.js';
import { startReader } from './reader-process.js';
import { monitorOptions, NO_BUDGET, NO_LEASE, startMonitor, testNode, testServer } from './start-monitor.js';

const SMALL_SERVER = { args: ['--maxmemory', '32mb', '--maxmemory-policy', 'volatile-lru', ...NO_LEASE] };
const roomIn = (info: string) => roomOf(new Info(info)) ?? expect.fail('no memory is shown');

describe('the output buffer limit for MONITOR, on a Redis that cannot end the stream by itself', () => {
  it('is required before and during tracing, and the CONFIG SET in the error message sets an accepted value', async () => {
    const server = await testServer(SMALL_SERVER);
    const options = monitorOptions(await testNode(server.port), { needsServerLimit: true });
    const stopped = await checkServer(options);
    expect(stopped?.reason).toBe('no_server_limit');
    expect(stopped?.message).toMatch(/^.*applications' connections.*pipeline.*--trace-accept-risk.*$/);
    expect(await openMonitor(options)).toEqual(stopped);
    expect(await server.client().info('commandstats')).not.toContain('cmdstat_monitor');

    const [, name = '', value = ''] = /CONFIG SET (\S+) "(.+?)"/.exec(stopped?.message ?? '') ?? [];
    await server.client().config('SET', name, value);
    const { monitor } = await startMonitor(options.node, { needsServerLimit: true });
    await server.client().config('SET', name, 'normal 0 0 0');
    expect(await monitor.ended).toMatchObject({ reason: 'no_server_limit' });
  });

  it('counts as missing if CONFIG GET is refused', async () => {
    const server = await testServer({ args: ['--rename-command', 'CONFIG', 'other', ...NO_LEASE] });
    const options = monitorOptions(await testNode(server.port));
    const stopped = await checkServer({ ...options, needsServerLimit: true });
    expect(stopped).toEqual({ reason: 'no_server_limit', message: expect.stringContaining('CONFIG GET') });
    expect(await checkServer(options)).toBeUndefined();
  });

  it.each([
    [100, `normal ${32 * MB} 0 0 slave 0 0 0`, '0', undefined],
    [100, 'normal 0 0 0', '10%', undefined],
    [100, `normal ${500 * MB} 0 0`, `${8 * MB}`, undefined],
    [0, `normal ${500 * MB} 0 0`, '0', undefined],
    [100, `normal ${50 * MB} 0 0`, '0', 'no_server_limit'],
    [100, 'normal 0 0 0', '60%', 'no_server_limit'],
    [100, `normal 0 ${MB} 60 slave ${MB} 0 0`, '0', 'no_server_limit'],
    [0, 'normal 0 0 0', '10%', 'no_server_limit'],
    [0, `normal ${2000 * MB} 0 0`, '0', 'no_server_limit'],
    [55, `normal ${MB} 0 0`, '0', 'low_memory'],
  ])(
    'is accepted only as a hard limit well within free memory (50 MB used, maxmemory %d MB, limit "%s", maxmemory-clients %s)',
    (maxMb, buffers, clients, reason) => {
      const info = `used_memory:${50 * MB}\r\ntotal_system_memory:${1000 * MB}\r\nmaxmemory:${maxMb * MB}\r\n`;
      expect(
        judgeMemory(roomIn(info), {
          limits: [
            ['', buffers],
            ['', clients],
          ],
        })?.reason,
      ).toBe(reason);
    },
  );

  it.each([
    [150, 70],
    [4050, 2800],
    [0, 665],
  ])('is recommended as most of the free memory: with 50 of %d MB used, %d MB', (maxMb, limitMb) => {
    const info = `used_memory:${50 * MB}\r\ntotal_system_memory:${1000 * MB}\r\nmaxmemory:${maxMb * MB}\r\n`;
    const judge = (bytes: number) => judgeMemory(roomIn(info), { limits: [['', `normal ${bytes} 0 0`]] });
    expect(judge(0)?.message).toContain(`"normal ${limitMb}mb 0 0"`);
    expect(judge(limitMb * MB)).toBeUndefined();
  });
});

it.each([
  [0, 0.5, 'low_memory'],
  [0, 2, undefined],
  [10, 39, 'low_memory'],
  [10, 41, undefined],
])(
  'tracing is refused unless free memory amply covers the MONITOR output that could pile up (%d MB of output, %d MB free)',
  (leaseMb, freeMb, reason) => {
    const info = `used_memory:${50 * MB}\r\nmaxmemory:${(50 + freeMb) * MB}\r\n`;
    expect(judgeMemory(roomIn(info), { leaseBytes: leaseMb * MB })?.reason).toBe(reason);
  },
);

it.each([
  ['allkeys-lru', 1, 0, 10],
  ['volatile-lru', 1, 90, 10],
  ['volatile-lru', 1, 40, 0],
  ['allkeys-lru', 0, 90, 0],
  ['allkeys-lrm', 1, 0, 10],
  ['volatile-lrm', 1, 90, 10],
  ['volatile-lrm', 1, 40, 0],
  ['allkeys-lfu', 1, 90, 0],
  ['allkeys-random', 1, 90, 0],
  ['volatile-ttl', 1, 90, 0],
  ['noeviction', 1, 90, 0],
])(
  'on a Redis at maxmemory with the policy %s, evicted_keys:%d and a TTL on %d of its 100 keys, MONITOR’s buffer may use %d MB',
  (policy, evicted, expires, roomMb) => {
    const memory = `used_memory:${100 * MB}\nmaxmemory:${100 * MB}\nmaxmemory_policy:${policy}`;
    const room = roomIn(`${memory}\nevicted_keys:${evicted}\ndb0:keys=100,expires=${expires}`);
    expect(room.bytes).toBe(roomMb * MB);
    expect(judgeMemory(room, { leaseBytes: 0, requestBytes: 2 * MB }) === undefined).toBe(roomMb > 0);
    expect(judgeMemory(room, { leaseBytes: 0, requestBytes: 3 * MB })).toMatchObject({ isLargeValue: true });
    expect(judgeMemory(room, {})?.reason, 'without a lease').toBe('low_memory');
  },
);

it('a real Redis at maxmemory leaves a tenth of it for MONITOR’s buffer under each LRU or LRM eviction policy', async () => {
  const server = await testServer({ args: ['--maxmemory', '16mb', '--maxmemory-policy', 'allkeys-lru'] });
  const redis = server.client();
  const read = async () => new Info(await redis.info());
  for (let page = 0; !(await read()).number('evicted_keys'); page += 1)
    await redis.set(`page:${page}`, 'x'.repeat(50_000), 'EX', 3600);
  const hasLrm = ((await read()).version('redis_version') ?? 0) >= 8.6;
  for (const order of hasLrm ? ['lru', 'lrm'] : ['lru'])
    for (const policy of [`allkeys-${order}`, `volatile-${order}`]) {
      await redis.config('SET', 'maxmemory-policy', policy);
      const room = roomIn(await redis.info());
      expect([room.evictionPolicy, room.bytes]).toEqual([policy, 1.6 * MB]);
      expect(judgeMemory(room, { leaseBytes: MB })?.message).toMatch(/or remove data\.$/);
    }
});

it('the load of a real server with I/O threads is the lower of its CPU time and its active time', async () => {
  const server = await testServer({ args: ['--io-threads', '2'] });
  const node = await testNode(server.port);
  const { info } = await node.info.read();
  const reading = { info, fromMs: 0, untilMs: 0 };
  vi.spyOn(node.info, 'read').mockResolvedValue(reading);
  const secondsOf = (name: string) => info?.number(`used_${name}_main_thread`) ?? Number.NaN;
  const activeS = (info?.version('valkey_version') ?? 0) >= 9.1 ? secondsOf('active_time') : Infinity;
  const seconds = Math.min(activeS, secondsOf('cpu_sys') + secondsOf('cpu_user'));
  expect((await readTotals(node))?.cpuMs).toBeCloseTo(seconds * 1000, 6);
});

it('MONITOR does not start if the output that could pile up before Redis ends the stream exceeds Redis’s free memory', async () => {
  const server = await testServer({ args: ['--maxmemory', '16mb'] });
  const options = monitorOptions(await testNode(server.port), NO_BUDGET);
  expect(await checkServer(options)).toBeUndefined();
  const client = server.client();
  const stopped = await waitFor(() => client.set('other', 'x'.repeat(MB)).then(() => checkServer(options)), {
    what: 'the traffic to show',
  });
  expect(stopped.reason).toBe('low_memory');
});

it('MONITOR stays off for two hours after a value that blocks Redis, however much memory is free', async () => {
  const server = await testServer();
  const clock = new FakeClock();
  const settings = { ...NO_BUDGET, largeValues: new LargeValues(clock) };
  const node = await testNode(server.port);
  const { monitor, untilUnits } = await startMonitor(node, settings);
  const client = server.client();
  // This one is printed as nearly 3 MB.
  await client.set('lock:small', randomBytes(MB));
  await untilUnits(1);
  expect(await checkServer(monitorOptions(node, settings))).toBeUndefined();
  await client.set('other', randomBytes(3 * MB));
  await monitor.ended;
  await monitor.findLargeValue();
  const blocked = { reason: 'over_budget', message: expect.stringContaining('blocks all its clients') };
  expect(await checkServer(monitorOptions(node, settings))).toEqual(blocked);
  const other = monitorOptions(await testNode((await testServer()).port), settings);
  await clock.advance(7_199_000);
  expect(await checkServer(other)).toEqual(blocked);
  await clock.advance(2000);
  expect(await checkServer(other)).toBeUndefined();
});

const sets = (count: number, bytes: number) =>
  Array.from({ length: count }, (_, at) => ['set', `cache:${at}`, randomBytes(bytes)]);
const COPY = "for at = 1, ARGV[2] do redis.call('SET', 'cache:' .. at, ARGV[1]) end";

it.each<[string, (redis: Redis) => Promise<unknown>, object]>([
  ['a transaction of large values', (redis) => redis.multi(sets(8, 500_000)).exec(), NO_BUDGET],
  ['a transaction of many small values', (redis) => redis.multi(sets(4000, 1000)).exec(), NO_BUDGET],
  ['a script that repeats one argument', (redis) => redis.eval(COPY, 0, randomBytes(50_000), 80), NO_BUDGET],
  ['a transaction that exceeds the budget', (redis) => redis.multi(sets(12, 500_000)).exec(), {}],
])('MONITOR stays off after %s that blocks Redis', async (_, send, budget) => {
  const server = await testServer();
  const largeValues = new LargeValues(new FakeClock());
  const { monitor } = await startMonitor(await testNode(server.port), { ...budget, largeValues });
  await send(server.client());
  await monitor.ended;
  await monitor.findLargeValue();
  const idle = monitorOptions(await testNode((await testServer()).port), { largeValues });
  expect((await checkServer(idle))?.message).toContain('blocks all its clients');
});

it('MONITOR goes on beside ordinary transactions and scripts, and a long pipeline of small commands', async () => {
  const server = await testServer();
  const settings = { ...NO_BUDGET, largeValues: new LargeValues(new FakeClock()) };
  const { monitor } = await startMonitor(await testNode(server.port), settings);
  const client = server.client();
  for (let turn = 0; turn < 30; turn += 1) {
    await client.multi(sets(100, 1000)).exec();
    await client.eval(COPY, 0, 'x'.repeat(1000), 100);
  }
  await client.pipeline(sets(3000, 1000)).exec();
  await waitFor(() => monitor.counts.lines > 9000, { what: 'all commands' });
  await monitor.close();
  expect([await monitor.ended, await monitor.findLargeValue()]).toEqual([undefined, undefined]);
  expect(settings.largeValues.saved).toBeUndefined();
});

it('MONITOR does not start on a server whose traffic is above the trace budget', async () => {
  const server = await testServer();
  const options = monitorOptions(await testNode(server.port), { budgetBytesPerS: 100 });
  const client = server.client();
  const stopped = await waitFor(
    () => client.set('other', 'x'.repeat(10_000)).then(() => checkServer(options)),
    {
      what: 'the traffic to show',
    },
  );
  expect(stopped).toEqual({ reason: 'over_budget', message: expect.stringContaining('its traffic') });
});

it('MONITOR stops when its stream exceeds the budget of bytes per second', async () => {
  const server = await testServer();
  const { monitor } = await startMonitor(await testNode(server.port));
  let isEnded = false;
  void monitor.ended.then(() => (isEnded = true));
  const client = server.client();
  await waitFor(() => client.set('other', 'x'.repeat(MB)).then(() => isEnded), { what: 'the end' });
  expect(await monitor.ended).toEqual({
    reason: 'over_budget',
    message: expect.stringContaining('budget of 1 MB'),
  });
});

it('MONITOR stops when Redis runs low on memory', async () => {
  const server = await testServer();
  const { monitor } = await startMonitor(await testNode(server.port));
  await server.client().config('SET', 'maxmemory', '1mb');
  expect(await monitor.ended).toMatchObject({ reason: 'low_memory' });
});

it('the MONITOR worker keeps reading while the event loop is blocked, and stops as overloaded when its backlog is full', async () => {
  const server = await testServer();
  const { monitor } = await startMonitor(await testNode(server.port), {
    clock: new FakeClock(),
    ...NO_BUDGET,
  });
  // Blocks this thread until Redis has no monitor any more, which only the worker can bring about.
  const script = `const { Redis } = require('ioredis');
    const redis = new Redis(${server.port});
    (async () => {
      for (let mb = 0; mb < ${MAX_BACKLOG_BYTES / MB + 1}; mb += 1) await redis.set('other', Buffer.alloc(${MB / 4}));
      while ((await redis.client('LIST')).includes('flags=O')) await new Promise((done) => setTimeout(done, 20));
      redis.disconnect();
    })();`;
  expect(spawnSync(process.execPath, ['-e', script], { timeout: PATIENCE_MS }).status).toBe(0);
  expect(await monitor.ended).toEqual({ reason: 'overloaded', message: expect.stringContaining('CPU') });
  expect(monitor.counts.bytes).toBeGreaterThan(MAX_BACKLOG_BYTES);
});

it.each([
  ['causes no lock eviction if the output buffer limit is set', '8mb', 100],
  ['gets all locks evicted if no output buffer limit is set', '0', 0],
])('on a Redis that cannot end MONITOR by itself, a frozen reader %s', async (_, limit, locksLeft) => {
  const server = await testServer(SMALL_SERVER);
  const client = server.client();
  await client.config('SET', 'client-output-buffer-limit', `normal ${limit} 0 0`);
  await Promise.all(Array.from({ length: 100 }, (_, at) => client.set(`lock:${at}`, 'token', 'EX', 3600)));
  const reader = await startReader(server, { needsServerLimit: limit !== '0' });
  await reader.pause();
  // MONITOR prints a zero byte as four, so this is twice maxmemory.
  for (let turn = 0; turn < 256; turn += 1) await client.set('other', Buffer.alloc(MB / 16)).catch(() => {});
  expect(await client.keys('lock:*')).toHaveLength(locksLeft);
  if (locksLeft === 0) return;
  expect(await client.info('stats')).toContain('evicted_keys:0');
  await reader.resume();
  expect(await reader.exited).toEqual({ code: 0, signal: null });
  expect(reader.stdout.lines).toEqual(['open', 'connection']);
});
