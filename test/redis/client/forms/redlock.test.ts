import { afterEach, beforeEach, expect, it } from 'vitest';
import { createLockConnection, Redlock } from '../../../../client/index.js';
import { fenceKey } from '../../../../lua/fence-key.js';
import { type RedisServer, startRedis } from '../../../support/redis-server.js';
import { waitFor } from '../../../support/wait-for.js';

const KEY = 'lock:a';
let a: RedisServer;
let b: RedisServer;
let c: RedisServer;
const cleanUps: (() => unknown)[] = [];

beforeEach(async () => {
  [a, b, c] = await Promise.all([startRedis(), startRedis(), startRedis()]);
});
afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
  await Promise.all([a.stop(), b.stop(), c.stop()]);
});

function connect({ url }: RedisServer) {
  const master = createLockConnection({ url, onError: () => {} });
  cleanUps.push(() => master.disconnect());
  return master;
}

function open(masters = [a, b, c].map(connect)) {
  const redlock = new Redlock({
    masters,
    defaults: { leaseMs: 60_000, waitMs: 20_000 },
    onWarning: () => {},
  });
  cleanUps.push(() => redlock.close({ workMs: 0, timeoutMs: 100 }));
  return redlock;
}

async function openWhenReady() {
  const masters = [a, b, c].map(connect);
  const redlock = open(masters);
  await waitFor(() => masters.every(({ status }) => status === 'ready'), { what: 'all masters' });
  return redlock;
}

function untilKeys(server: RedisServer, count: number) {
  const redis = server.client();
  return waitFor(async () => (await redis.exists(KEY)) === count, { what: `${count} lock keys` });
}

it('Redlock admits one of many concurrent callers at a time, with rising fencing tokens', async () => {
  const fences: number[] = [];
  const counter = a.client();
  const work = async ({ fence }: { fence: number | null }) => {
    fences.push(Number(fence));
    await counter.set('count', Number(await counter.get('count')) + 1);
  };
  await Promise.all(
    [open(), open(), open()].flatMap((one) => [1, 2, 3, 4].map(() => one.withLock(KEY, {}, work))),
  );
  expect(await counter.get('count')).toBe('12');
  expect(fences).toEqual([...new Set(fences)].sort((x, y) => x - y));
});

it.each(['kill', 'pause'] as const)(
  'Redlock keeps working after a %s of one of three masters',
  async (fault) => {
    const redlock = await openWhenReady();
    const lease = await redlock.acquire(KEY);
    await Promise.all([untilKeys(b, 1), untilKeys(c, 1)]);
    await a[fault]();
    const results = [
      await redlock.tryAcquire(KEY),
      await lease.renew(),
      await lease.check(),
      await lease.release(),
    ];
    expect(results.map(({ outcome }) => outcome)).toEqual(['contended', 'renewed', 'held', 'released']);
    expect((await redlock.acquire(KEY)).fence).toBeGreaterThan(Number(lease.fence));
  },
);

it('Redlock grants no lock while two of three masters are down, and grants it when one returns', async () => {
  await Promise.all([a.kill(), b.kill()]);
  const redlock = open();
  expect(await redlock.tryAcquire(KEY)).toMatchObject({
    outcome: 'error',
    reason: 'connection',
    cause: { message: expect.stringMatching(/^Only [01] of 3 masters are connected/) },
  });
  const waiting = redlock.acquire(KEY);
  await a.restart();
  expect((await waiting).isValid()).toBe(true);
});

it('Redlock releases a lock that only a minority granted, and stores no fencing token for it', async () => {
  for (const server of [a, b]) await server.client().set(KEY, 'another', 'PX', 60_000);
  expect(await (await openWhenReady()).tryAcquire(KEY)).toMatchObject({ outcome: 'contended' });
  const redis = c.client();
  await waitFor(async () => (await redis.info('commandstats')).includes('cmdstat_del'), {
    what: 'the release',
  });
  expect(await redis.dbsize()).toBe(0);
});

it('Redlock fencing tokens keep rising after the master with the fastest clock has died', async () => {
  await a.client().set(fenceKey(KEY), '8000000000000000 8000000000000000');
  await c.kill();
  const redlock = open();
  expect(await redlock.withLock(KEY, {}, ({ fence }) => fence)).toBe(8_000_000_000_000_001);
  await Promise.all([a.kill(), c.restart()]);
  expect(await redlock.withLock(KEY, {}, ({ fence }) => fence)).toBe(8_000_000_000_000_002);
});

it('Redlock reports an overlap when a majority of masters lost the key and granted it to another holder', async () => {
  const work = (await openWhenReady()).withLock(KEY, {}, async (lease) => {
    await Promise.all([a, b, c].map((server) => untilKeys(server, 1)));
    for (const server of [a, b]) await server.client().del(KEY);
    await open().acquire(KEY);
    expect(await lease.check()).toMatchObject({ outcome: 'stolen' });
  });
  await expect(work).rejects.toMatchObject({ name: 'LeaseLostError', overlapped: true });
});

it('Redlock rejects fewer than three masters, and the same master listed twice', () => {
  expect(() => open([a, b].map(connect))).toThrow('at least 3 connections');
  expect(() => open([a, b, a].map(connect))).toThrow('two connections have the same address');
});

it('Redlock removes its listeners from the connections when it closes', async () => {
  const masters = [a, b, c].map(connect);
  const count = () => masters.map((master) => master.listenerCount('end'));
  const before = count();
  await open(masters).close();
  expect(count()).toEqual(before);
});
