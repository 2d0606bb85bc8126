import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Redis, type RedisOptions } from 'ioredis';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { type Emitter, LockClient, lockId, noEmitter } from '../../../client/index.js';
import { endingEmitter } from '../../support/ending-emitter.js';
import { type ExporterProcess, startExporterProcess } from '../../support/exporter-process.js';
import { spawnChild } from '../../support/processes.js';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { waitFor } from '../../support/wait-for.js';
import { codeBlocks, readMarkdown, withBuiltClient } from '../../unit/docs/examples.js';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const LONG = { leaseMs: 600_000 };
const stops: (() => unknown)[] = [];
let server: RedisServer;

beforeEach(async () => {
  server = await startRedis();
  stops.push(() => server.stop());
});
afterEach(async () => {
  for (const stop of stops.splice(0).reverse()) await stop();
});

async function start(...flags: string[]): Promise<ExporterProcess> {
  const often = ['--first-increment-hold', '0s', '--sample-schedule', '* * * * * *'];
  const exporter = await startExporterProcess([...flags, ...often]);
  stops.push(() => exporter.process.stop());
  return exporter;
}

const startSidecar = () => start('--redis-url', server.url, '--sample-mode', 'held');
const emitterTo = ({ localUrl }: ExporterProcess) => endingEmitter({ app: 'shop', url: localUrl });
const read = async ({ localUrl }: ExporterProcess, path: string) =>
  (await fetch(`${localUrl}${path}`)).text();
const untilShown = (exporter: ExporterProcess, path: string, text: string) =>
  waitFor(async () => (await read(exporter, path)).includes(text), { what: `${path} to show ${text}` });
const untilCounted = (exporter: ExporterProcess, family: string, labels: Record<string, string>, count = 1) =>
  waitFor(async () => (await exporter.value(`redis_lock_${family}`, labels)) === count, {
    what: `${family} of ${JSON.stringify(labels)}`,
  });

function connect(
  emitter: Emitter,
  options: Pick<RedisOptions, 'db' | 'keyPrefix'> = {},
  names: { store?: string } = {},
) {
  const redis = new Redis(server.url, options);
  const locks = new LockClient({ redis, emitter, commandTimeoutMs: 60_000, onWarning() {}, ...names });
  stops.push(() => locks.close({ workMs: 0 }).then(() => redis.disconnect()));
  return { redis, locks };
}

it.each([
  ['the exporter beside Redis', () => start(server.url)],
  ['a sidecar', startSidecar],
])(
  '%s derives store and resource labels from a lock’s database and key, unless the client sets them',
  async (_, open) => {
    const exporter = await open();
    const emitter = emitterTo(exporter);
    const { redis, locks } = connect(emitter, { db: 1 });
    const lease = await locks.acquire('invoice:1', LONG);
    await locks.tryAcquire('invoice:1', LONG);
    await redis.del('invoice:1');
    await lease.release();
    await untilShown(exporter, '/api/v1/findings', lockId('db1', 'invoice:1'));
    await locks.withLock('invoice:2', LONG, () => {});
    await locks.withLock('seat:1', { ...LONG, resource: 'mine' }, () => {});
    await connect(emitter, { keyPrefix: 'app:' }).locks.withLock('lock:stock:1', LONG, () => {});
    await connect(emitter, { db: 2 }, { store: 'default' }).locks.withLock('lock:set:1', LONG, () => {});

    await untilCounted(exporter, 'acquire_total', { store: 'db1', resource: 'invoice' }, 3);
    await untilCounted(exporter, 'acquire_total', { store: 'db1', resource: 'mine' });
    await untilCounted(exporter, 'acquire_total', { store: 'default', resource: 'app:stock' });
    await untilCounted(exporter, 'acquire_total', { store: 'default', resource: 'set' });
    expect(await exporter.value('redis_lock_acquire_total')).toBe(6);
  },
);

it('a sidecar reports no ghost holder for a lock in another database, if the client’s batches name no database', async () => {
  const exporter = await startSidecar();
  const emitter = emitterTo(exporter);
  const opening = (db?: number): Emitter => ({
    open: (source) => emitter.open({ ...source, db, commandTimeoutMs: 1, shortestLeaseMs: () => 1000 }),
  });
  await connect(opening(), { db: 1 }).locks.acquire('lock:healthy:1', LONG);
  await untilCounted(exporter, 'holders', { resource: 'healthy' });
  // A true ghost that began later shows that there was time for the false one.
  const { redis, locks } = connect(opening(0));
  await locks.acquire('lock:ghost:1', LONG);
  await redis.del('lock:ghost:1');
  await untilCounted(exporter, 'ghost_holders_total', { resource: 'ghost' });
  expect(await exporter.value('redis_lock_lost_total')).toBe(1);
});

it('with a sidecar on the same Redis, the web UI does not warn that reports are missing; only a second central exporter causes a double-count warning', async () => {
  await startSidecar();
  const exporter = await start(server.url);
  await connect(noEmitter()).locks.acquire('lock:stock:1', LONG);
  await untilShown(exporter, '/api/v1/resources', 'isUnheard');
  expect(await read(exporter, '/')).not.toMatch(/counts will double|do not arrive/);
  const twin = await start(server.url);
  for (const one of [exporter, twin]) await untilShown(one, '/', 'counts will double');
});

it('the first script of the client guide loses a lock, which its own metrics and the exporter both count', async () => {
  const exporter = await start(server.url);
  const blocks = ['docs/client.md', 'examples/own-metrics.md'].flatMap((page) =>
    codeBlocks(readMarkdown(ROOT, page), 'js'),
  );
  const script = [
    ...['prom-client', 'lock:drill'].map((word) => blocks.find((one) => one.includes(word))),
    'console.log(await register.metrics());',
  ]
    .join('\n')
    .replace('redis://127.0.0.1:6379', server.url)
    .replace('http://127.0.0.1:9723', exporter.localUrl)
    .replace('{ redis, ', '{ redis, commandTimeoutMs: 60_000, ');
  const folder = join(ROOT, '.cache', 'examples');
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'first.mjs'), withBuiltClient(script));
  const child = await spawnChild(process.execPath, { args: [join(folder, 'first.mjs'), '3000'] });
  await child.exited;
  expect(child.stdout.text()).toContain('LeaseLostError');
  expect(child.stdout.text()).toContain('app_lock_releases_total{resource="drill",outcome="expired"} 1');
  await untilCounted(exporter, 'lost_total', { resource: 'drill' });
});

it('the LockClient constructor rejects a node-redis client and points to createLockConnection', () => {
  const redis = { on() {}, info() {}, connect() {}, EVALSHA() {}, options: {} };
  expect(() => new LockClient({ redis: redis as never })).toThrow(/node-redis.*createLockConnection/);
});
