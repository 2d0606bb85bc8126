import type { Redis } from 'ioredis';
import { expect, it, onTestFinished } from 'vitest';
import { startExporterProcess } from '../../support/exporter-process.js';
import { seededUuid } from '../../support/ids.js';
import { startRedis } from '../../support/redis-server.js';
import { untilWatching } from '../../support/until-watching.js';
import { waitFor } from '../../support/wait-for.js';

const KEY = 'lock:stock:9';
const LEASE_MS = 600_000;

/** An exporter that has seen three healthy holds of `stock` and of `other`, and now sees {@link KEY} held. */
async function watchHeldLock(url: string, redis: Redis) {
  const exporter = await startExporterProcess([
    '--redis-url',
    url,
    '--reveal-keys',
    '--first-increment-hold',
    '0s',
  ]);
  onTestFinished(async () => void (await exporter.process.stop()));
  const get = async (path: string) =>
    JSON.parse(await (await fetch(`${exporter.localUrl}/api/v1/${path}`)).text());
  const total = async (name: string) => (await exporter.value(`redis_lock_${name}_total`)) ?? 0;
  const take = async (key: string) => {
    await redis.set(key, seededUuid(), 'PX', LEASE_MS, 'NX');
    await waitFor(async () => (await get('locks')).matching === 1, { what: 'the grant' });
  };
  await untilWatching(exporter);
  for (const [at, resource] of ['stock', 'stock', 'stock', 'other'].entries()) {
    await take(`lock:${resource}:1`);
    await redis.del(`lock:${resource}:1`);
    await waitFor(async () => (await total('observed_released')) > at, { what: 'the release' });
  }
  await take(KEY);
  await waitFor(async () => (await get('verdict')).resources.length === 2, { what: 'both resources' });
  const counts = async () => {
    const [lost = 0, likely = 0, unknown = 0, released = 0] = await Promise.all(
      ['lost', 'likely_lost', 'observed_unknown_ends', 'observed_released'].map(total),
    );
    return { lost, likely, unknown, released: released - 4 };
  };
  /** Waits for the end of the held lock. */
  const ended = async () => {
    await waitFor(async () => Object.values(await counts()).some((count) => count > 0), { what: 'its end' });
    return {
      counts: await counts(),
      findings: (await get('findings')).findings,
      verdict: await get('verdict'),
    };
  };
  return { exporter, ended, get };
}

async function onServer(...args: string[]) {
  const server = await startRedis({ args });
  onTestFinished(() => server.stop());
  const redis = server.client().on('error', () => {});
  return { server, redis, ...(await watchHeldLock(server.url, redis)) };
}

async function evict(redis: Redis): Promise<void> {
  for (let at = 0; await redis.exists(KEY); at += 1)
    await redis.set(`picture:${at}`, 'x'.repeat(100_000)).catch(() => {});
}

const NONE = { lost: 0, likely: 0, unknown: 0, released: 0 };
const FULL_CACHE = ['--maxmemory', '8mb', '--maxmemory-policy', 'volatile-lru'];

function lostBy(cause: string) {
  const finding = { kind: 'lost', cause, key: KEY, holder: { owner: expect.any(String) } };
  return { counts: { ...NONE, lost: 1 }, findings: [finding], verdict: { answer: 'unsafe' } };
}

it('FLUSHDB counts a held lock as lost, and the verdict of other resources stays safe', async () => {
  const { redis, ended, get } = await onServer();
  await redis.flushdb();
  expect(await ended()).toMatchObject(lostBy('flush'));
  expect((await get('verdict?resource=other')).answer).toBe('safe');
});

it('a Redis restart without data counts a held lock as lost', async () => {
  const { server, ended } = await onServer();
  await server.restart();
  expect(await ended()).toMatchObject(lostBy('restart'));
});

it('a lock that is missing after a Redis restart from a snapshot counts as an unknown end, not as lost', async () => {
  const server = await startRedis();
  onTestFinished(() => server.stop());
  const redis = server.client().on('error', () => {});
  await redis.set('session:1', 'x');
  await redis.save();
  const { ended } = await watchHeldLock(server.url, redis);
  await server.restart();
  expect(await ended()).toMatchObject({ counts: { ...NONE, unknown: 1 }, verdict: { answer: 'unknown' } });
});

it.each(['Ke', 'Ee', 'KEA'])(
  'an evicted lock counts as lost when notify-keyspace-events is %s',
  async (flags) => {
    const { redis, ended } = await onServer(...FULL_CACHE, '--notify-keyspace-events', flags);
    await waitFor(async () => Number(await redis.pubsub('NUMPAT')) > 0, { what: 'the subscription' });
    await evict(redis);
    expect(await ended()).toMatchObject(lostBy('eviction'));
  },
);

it('without keyspace events, an evicted lock counts as an unknown end, and the exporter warns about maxmemory-policy', async () => {
  const { redis, ended, exporter, get } = await onServer(...FULL_CACHE);
  await evict(redis);
  expect(await ended()).toMatchObject({
    counts: { ...NONE, unknown: 1 },
    findings: [],
    verdict: { answer: 'unknown' },
  });
  expect((await get('verdict?resource=other')).answer).toBe('safe');
  expect(exporter.process.stdout.text()).toContain('"policy":"volatile-lru"');
  expect(await (await fetch(exporter.localUrl)).text()).toContain('maxmemory-policy is volatile-lru');
});
