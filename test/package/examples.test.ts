// Follows examples/README.md in a folder outside the clone, with the packed client and the packed exporter.
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { startExporterProcess } from '../support/exporter-process.js';
import { freePort } from '../support/free-port.js';
import { type ChildHandle, spawnChild } from '../support/processes.js';
import { propertySeed } from '../support/properties.js';
import { startRedis } from '../support/redis-server.js';
import { makeTempDir, type TempDir } from '../support/temp-dir.js';
import { npm, packFile, ROOT, run } from './install.js';
import { playOrders } from './under-faults/orders.js';
import { startSite } from './under-faults/site.js';
import { playTicks } from './under-faults/ticks.js';
import { playTransfers } from './under-faults/transfers.js';

const GUIDE = readFileSync(join(ROOT, 'examples/README.md'), 'utf8');

let dir: TempDir;
let shop: string;

beforeAll(async () => {
  dir = makeTempDir('examples');
  shop = join(dir.path, 'shop');
  mkdirSync(shop);
  writeFileSync(join(shop, 'package.json'), '{ "private": true }');
  const client = await run(
    'npm',
    ['run', '--silent', 'pack:client', '--', '--pack-destination', dir.path],
    ROOT,
  );
  await npm(['install', join(dir.path, client), await packFile(dir.path), '@types/node@26'], shop);
  cpSync(join(shop, 'node_modules/redis-lock-exporter/examples'), join(shop, 'examples'), {
    recursive: true,
  });
});
afterAll(() => dir.remove());

/** A Redis and a sidecar for the example in this file. */
async function setUp(file: string) {
  expect(GUIDE).toContain(`node examples/${file}\n`);
  const redis = await startRedis();
  onTestFinished(() => redis.stop());
  const sidecar = await startExporterProcess(
    [
      redis.url,
      '--sample-mode',
      'held',
      '--config',
      join(shop, 'examples/locks.yml'),
      '--first-increment-hold=0s',
    ],
    { program: join(shop, 'node_modules/.bin/redis-lock-exporter') },
  );
  onTestFinished(async () => void (await sidecar.process.kill()));
  const admin = redis.client();
  return {
    admin,
    start: async (variables = {}) => {
      const env = { REDIS_URL: redis.url, EXPORTER_URL: sidecar.localUrl, ...variables };
      const child = await spawnChild(process.execPath, { args: [`examples/${file}`], cwd: shop, env });
      onTestFinished(async () => void (await child.kill()));
      return child;
    },
    deleteAsInGuide: async (key: string) => {
      expect(GUIDE).toContain(`redis-cli del ${key}\n`);
      expect(await admin.del(key)).toBe(1);
    },
    count: async (name: string, resource: string) =>
      (await sidecar.value(`redis_lock_${name}`, { resource })) ?? 0,
  };
}

async function expectCleanEnd(child: ChildHandle): Promise<void> {
  expect([await child.stop(), child.stderr.text()]).toEqual([{ code: 0, signal: null }, '']);
}

async function startShop(workMs: number) {
  const site = await setUp('web-service.mjs');
  const port = await freePort();
  const service = await site.start({ PORT: String(port), WORK_MS: String(workMs) });
  await service.stdout.next(/^Try/);
  const order = async (signal: AbortSignal | null = null) =>
    (await fetch(`http://127.0.0.1:${port}/orders/42`, { method: 'POST', signal })).text();
  const untilClaimed = () => expect.poll(() => site.admin.hexists('example:stock:42', 'fence')).toBe(1);
  return { ...site, service, order, untilClaimed };
}

it('the examples pass a strict type check against the packed client', async () => {
  const files = ['web-service', 'scheduled-job', 'leader'].map((name) => `examples/${name}.mjs`);
  const options = '--allowJs --checkJs --strict --noEmit --skipLibCheck --types node --module nodenext'.split(
    ' ',
  );
  const tsc = join(ROOT, 'node_modules/typescript/bin/tsc');
  expect(await run(process.execPath, [tsc, ...options, ...files], shop)).toBe('');
});

it(`the examples and the guide’s SQL keep their data right under pauses, kills, cuts and restarts (seed ${propertySeed()})`, async () => {
  const site = () => startSite(shop, propertySeed() ?? 0);
  const [items, ticks, rows] = await Promise.all([
    site().then(playOrders),
    playTicks(site),
    site().then(playTransfers),
  ]);
  expect
    .soft(items.filter(({ sold, confirmed, isWronglySoldOut }) => sold !== confirmed || isWronglySoldOut))
    .toEqual([]);
  expect.soft(items.filter(({ sold }) => sold > 0).length).toBeGreaterThan(items.length / 2);
  expect.soft(ticks).toEqual(ticks.map(({ fault }) => ({ fault, runs: 1, runsOfNextTick: 1 })));
  expect.soft(rows.stored.reduce((sum, count) => sum + count)).toBe(3000);
  expect.soft(rows.stored).toEqual(rows.confirmed);
});

it('on SIGTERM, the example web service finishes an order whose caller has hung up, and loses no lock', async () => {
  const { service, order, untilClaimed, count, admin } = await startShop(3000);
  const caller = new AbortController();
  order(caller.signal).catch(() => {});
  await untilClaimed();
  caller.abort();
  await expectCleanEnd(service);
  expect(await admin.hget('example:stock:42', 'count')).toBe('99');
  await expect.poll(() => count('release_total', 'stock')).toBe(1);
  expect(await count('lost_total', 'stock')).toBe(0);
});

it('the example web service refuses the write of an order whose lock was deleted, and reports the loss', async () => {
  const { order, untilClaimed, deleteAsInGuide, admin, count } = await startShop(3000);
  const first = order();
  await untilClaimed();
  await deleteAsInGuide('lock:stock:42');
  expect(await Promise.all([first, order()])).toEqual([expect.stringContaining('refused'), '99 left\n']);
  expect(await admin.hget('example:stock:42', 'count')).toBe('99');
  await expect.poll(() => count('lost_total', 'stock')).toBe(1);
  await expect.poll(() => count('fence_rejections_total', 'stock')).toBe(1);
});

it('the example scheduled job finishes its run on SIGTERM, and loses no lock', async () => {
  const { start, count } = await setUp('scheduled-job.mjs');
  const job = await start({ EVERY_MS: '2000' });
  await job.stdout.next(/^running$/);
  await expectCleanEnd(job);
  expect(job.stdout.lines).toContain('done');
  await expect.poll(() => count('release_total', 'digest')).toBeGreaterThan(0);
  expect(await count('lost_total', 'digest')).toBe(0);
});

it('in the leader election example, a standby takes over when the leader stops, and only a deleted lock counts as lost', async () => {
  const { start, deleteAsInGuide, count } = await setUp('leader.mjs');
  const first = await start();
  await first.stdout.next(/^leading$/);
  const second = await start();
  await second.stdout.next(/^standing by$/);
  await expectCleanEnd(first);
  await second.stdout.next(/^leading$/);
  await expect.poll(() => count('release_total', 'outbox')).toBe(1);
  expect(await count('lost_total', 'outbox')).toBe(0);
  await deleteAsInGuide('lock:outbox:leader');
  await second.stdout.next(/^not leading: LeaseLostError/);
  await expect.poll(() => count('lost_total', 'outbox')).toBe(1);
  await expectCleanEnd(second);
});
