import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { type ExporterProcess, startExporterProcess } from '../../support/exporter-process.js';
import { seededHex, seededUuid } from '../../support/ids.js';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { signalProcess } from '../../support/signal-process.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { waitFor } from '../../support/wait-for.js';

const HOLDER = `${seededUuid()}:52`;
const LONG_MS = 600_000;
const dir = makeTempDir('discovering');
const SETTINGS = join(dir.path, 'locks.yml');

let server: RedisServer;
let redis: ReturnType<RedisServer['client']>;
let exporter: ExporterProcess;
beforeAll(async () => {
  server = await startRedis();
  redis = server.client();
  for (let at = 0; at < 50; at += 1) {
    await redis.set(`session:${seededHex(12)}`, '{"user":1}', 'PX', LONG_MS);
    await redis.set(`reset:${at}`, seededUuid(), 'PX', LONG_MS);
  }
  await take('order:1');
  await server.client({ db: 3 }).hset('seat:1', HOLDER, 1);
  writeFileSync(SETTINGS, 'ignore: ["tmp:*"]\n');
  exporter = await startExporterProcess([
    `${server.url}/0`,
    '--first-increment-hold=0s',
    '--config',
    SETTINGS,
  ]);
});
afterAll(async () => {
  await exporter.process.stop();
  await server.stop();
  dir.remove();
});

function take(key: string) {
  return redis.multi().hset(key, HOLDER, 1).pexpire(key, LONG_MS).exec();
}

const page = async (path = '/') => (await fetch(exporter.localUrl + path)).text();
const isWatched = (resource: string) =>
  waitFor(() => exporter.value('redis_lock_resource_source_info', { resource, source: 'watch' }), {
    what: `the watch of ${resource}`,
  });

it('discovery finds an existing lock without any key pattern, publishes its resource and shows its key in the web UI', async () => {
  await isWatched('order');
  expect(await exporter.value('redis_lock_resource_listed', { resource: 'order' })).toBe(1);
  expect(await exporter.value('redis_lock_resource_info', { resource: 'order', page: 'true' })).toBe(1);
  expect(await page()).toContain('order:1');
});

it('discovery adds a new resource at runtime without missing any hold of a resource that is already monitored', async () => {
  const total = async (name: string) =>
    (await exporter.value(`redis_lock_observed_${name}_total`, { resource: 'order' })) ?? 0;
  // A stalled exporter cannot say how a hold ended, but it still counts it.
  const accounted = async () => (await total('released')) + (await total('unknown_ends'));
  let holds = 0;
  let isAdded = false;
  const working = (async () => {
    while (!isAdded) {
      holds += 1;
      await take(`order:${holds + 1}`);
      await waitFor(async () => (await page('/api/v1/locks')).includes(`"order:${holds + 1}"`), {
        what: 'the grant',
      });
      await redis.del(`order:${holds + 1}`);
      await waitFor(async () => (await accounted()) >= holds, { what: 'the end of the hold' });
    }
  })();
  await take('tmp:1');
  await take('settle:1');
  await isWatched('settle');
  isAdded = true;
  await working;
  expect(await accounted()).toBe(holds);
  expect(exporter.process.stdout.text().match(/every change of a lock is seen/g)).toHaveLength(1);
  expect(await exporter.metrics()).not.toMatch(/resource="(?:tmp|session|reset)/);
});

it('discovery lists locks of other databases and uncertain candidates in the web UI, and offers a settings file', async () => {
  const found = () => page('/found');
  await waitFor(async () => (await found()).includes('Database 3 is not monitored'), { what: 'database 3' });
  expect(await found()).toContain('<code>reset:*</code>');
  const { stores, ignore, discover } = parse(await page('/locks.yml'));
  expect({ ignore, discover }).toEqual({ ignore: ['tmp:*'], discover: true });
  expect(stores).toMatchObject([
    { database: 0, 'key-pattern': ['order:*', 'settle:*'] },
    { database: 3, 'key-pattern': ['seat:*'] },
  ]);
});

const unwatchedDatabases = async (query = '') =>
  JSON.parse(await page(`/api/v1/verdict${query}`)).reasons.filter((one: object) => 'database' in one);

it('/api/v1/verdict answers "unknown" for an unmonitored database that has locks, but omits that database when asked about one resource', async () => {
  expect(await unwatchedDatabases()).toMatchObject([{ answer: 'unknown', database: 3 }]);
  expect(await unwatchedDatabases('?resource=order')).toEqual([]);
});

it('a settings reload assigns teams to discovered resources by name or pattern, and keeps their other settings', async () => {
  const teams = 'team: platform\nresources: { order: { team: shop }, "set*": { team: billing } }';
  writeFileSync(SETTINGS, `ignore: ["tmp:*"]\n${teams}\n`);
  signalProcess(exporter.process.pid, 'SIGHUP');
  const info = (labels: Record<string, string>) => exporter.value('redis_lock_resource_info', labels);
  await waitFor(() => info({ resource: 'order', team: 'shop', page: 'true' }), { what: 'the team' });
  expect(await info({ resource: 'settle', team: 'billing', page: 'true' })).toBe(1);
  expect(await exporter.value('redis_lock_store_info', { team: 'platform' })).toBe(1);
  expect(await exporter.value('redis_lock_resource_overruns_only', { resource: 'order' })).toBe(1);
  expect(exporter.process.stdout.text().match(/every change of a lock is seen/g)).toHaveLength(1);
  expect(parse(await page('/locks.yml')).stores[0]).toMatchObject({
    team: 'platform',
    resources: { order: { kind: 'mutex', team: 'shop' }, 'set*': { team: 'billing' } },
  });
});

it('a discovered resource that a settings reload adds to "ignore" disappears from the metrics and /api/v1/verdict, while other resources stay', async () => {
  writeFileSync(SETTINGS, 'ignore: ["tmp:*", "settle:*", "seat:*"]\n');
  signalProcess(exporter.process.pid, 'SIGHUP');
  const sources = () => exporter.value('redis_lock_resource_source_info', { resource: 'settle' });
  await waitFor(async () => (await sources()) === undefined, { what: 'the end of its sources' });
  await isWatched('order');
  const judged = async () => JSON.parse(await page('/api/v1/verdict')).resources;
  await waitFor(async () => (await judged()).length === 1, { what: 'a verdict without it' });
  expect(await judged()).toMatchObject([{ resource: 'order' }]);
  await waitFor(async () => (await unwatchedDatabases()).length === 0, {
    what: 'a verdict without database 3',
  });
});
