import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { expect, it, onTestFinished } from 'vitest';
import { LockClient, lockId } from '../../../client/index.js';
import { endingEmitter } from '../../support/ending-emitter.js';
import { EXPORTER_BIN, type ExporterProcess, startExporterProcess } from '../../support/exporter-process.js';
import { httpGet } from '../../support/http.js';
import { spawnChild } from '../../support/processes.js';
import { startRedis } from '../../support/redis-server.js';
import { makeTempDir } from '../../support/temp-dir.js';

const SETTINGS = `
key-prefix: ["lock:", "app:lock:"]
key-pattern: ["invoice:*"]
resources: { zone1: { page: false }, rack1: { team: shop }, cell: { team: shop } }
`;
const LOCKS = [
  { key: 'lock:shard1:7', pagesAs: 'shard' },
  { key: 'lock:zone1:7', pagesAs: 'zone1' },
  { key: 'lock:rack1:7', pagesAs: 'rack1' },
  { key: 'lock:cell1:7', pagesAs: 'cell' },
  { key: 'invoice:7', pagesAs: 'invoice' },
  { key: 'lock:stock:7', keyPrefix: 'app:', pagesAs: 'stock' },
  { key: 'lock:seat:7', resource: 'booking2', pagesAs: 'booking2' },
];

/** A sidecar and the exporter beside Redis, with one settings file. */
async function startSite(flags: readonly string[] = []) {
  const [server, dir] = [await startRedis(), makeTempDir('names')];
  onTestFinished(() => server.stop().then(() => dir.remove()));
  const file = join(dir.path, 'settings.yml');
  writeFileSync(file, SETTINGS);
  const start = async (...own: string[]) => {
    const exporter = await startExporterProcess(['--redis-url', server.url, '--config', file, ...own]);
    onTestFinished(async () => void (await exporter.process.kill('SIGKILL')));
    return exporter;
  };
  const [sidecar, beside] = await Promise.all([start('--sample-mode=held'), start(...flags)]);
  await expect.poll(() => beside.value('redis_lock_watching')).toBe(1);
  const connect = ({ localUrl: url }: ExporterProcess, keyPrefix = '') => {
    const redis = new Redis(server.url, { keyPrefix });
    const locks = new LockClient({
      redis,
      emitter: endingEmitter({ app: 'shop', url }),
      commandTimeoutMs: 60_000,
      onWarning() {},
    });
    onTestFinished(() => locks.close({ workMs: 0 }).then(() => redis.disconnect()));
    return { redis, locks };
  };
  return { sidecar, beside, connect };
}

async function pagingResources({ metricsUrl }: ExporterProcess): Promise<string[]> {
  const { body } = await httpGet(`${metricsUrl}/metrics`);
  return [...new Set(body.match(/(?<=^redis_lock_last_event\w+\{store="\w+",resource=")[^"]+/gm))].sort();
}

async function listFindings({ localUrl }: ExporterProcess, resource: string): Promise<string> {
  const args = [EXPORTER_BIN, 'findings', `--resource=${resource}`, `--exporter=${localUrl}`];
  const child = await spawnChild(process.execPath, { args });
  await child.exited;
  return child.stdout.text();
}

it.each([[[]], [['--discover', '--trace=always']]])(
  'a loss gets the same resource name on the sidecar and on the central exporter with the flags %j',
  async (flags) => {
    const { sidecar, beside, connect } = await startSite(flags);
    await Promise.all(
      LOCKS.map(async ({ key, keyPrefix, resource }) => {
        const { redis, locks } = connect(sidecar, keyPrefix);
        const lease = await locks.acquire(key, { leaseMs: 3000, ...(resource && { resource }) });
        await expect.poll(() => redis.exists(key)).toBe(0);
        await lease.release();
      }),
    );
    const names = LOCKS.map(({ pagesAs }) => pagesAs).sort();
    for (const exporter of [sidecar, beside]) {
      await expect
        .poll(async () => (await pagingResources(exporter)).length)
        .toBeGreaterThanOrEqual(names.length);
      for (const name of ['shard', 'booking2'])
        expect(await listFindings(exporter, name)).toMatch(new RegExp(` lost +${name} `));
      expect(await pagingResources(exporter)).toEqual(names);
    }
  },
);

it('a loss that the central exporter sees before the client does gets the resource name that the sidecar uses', async () => {
  const { sidecar, beside, connect } = await startSite([
    '--sample-schedule=* * * * * *',
    '--first-increment-hold=0s',
  ]);
  const { redis, locks } = connect(sidecar);
  // A flush proves a loss only where locks are normally released.
  const useLock = async () => {
    await locks.withLock('lock:shard1:1', { leaseMs: 600_000 }, () => sleep(100));
    return beside.value('redis_lock_observed_released_total');
  };
  await expect.poll(useLock).toBeGreaterThanOrEqual(20);
  await locks.acquire('lock:shard1:7', { leaseMs: 600_000 });
  await expect
    .poll(async () => (await httpGet(`${beside.localUrl}/api/v1/locks`)).body)
    .toContain(lockId('default', 'lock:shard1:7'));
  await redis.flushall();
  await expect.poll(() => pagingResources(beside)).not.toEqual([]);
  expect(await pagingResources(beside)).toEqual(['shard']);
  expect(await listFindings(beside, 'shard')).toMatch(/ lost +shard /);
});

it('a loss that a client posts to the central exporter has the same resource name as the client’s other series', async () => {
  const { beside, connect } = await startSite();
  const { redis, locks } = connect(beside);
  const lease = await locks.acquire('lock:shard1:7', { leaseMs: 600_000 });
  await expect.poll(() => beside.value('redis_lock_holders', { resource: 'shard' })).toBe(1);
  await redis.del('lock:shard1:7');
  await lease.release();
  await expect.poll(() => listFindings(beside, 'shard')).toMatch(/^1 finding/);
  expect(await pagingResources(beside)).toEqual(['shard']);
});
