import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { type ExporterProcess, startExporterProcess } from '../../support/exporter-process.js';
import { startCluster } from '../../support/redis-cluster.js';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { waitFor } from '../../support/wait-for.js';

const EVERY_SECOND = ['--sample-schedule', '* * * * * *', '--sample-duty', '100%'];

const undo: (() => unknown)[] = [];
afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step();
});

async function start(...flags: string[]): Promise<ExporterProcess> {
  const exporter = await startExporterProcess(flags);
  undo.push(() => exporter.process.kill('SIGKILL'));
  return exporter;
}

async function redisWith(...keys: string[]): Promise<RedisServer> {
  const redis = await startRedis();
  undo.push(() => redis.stop());
  for (const key of keys) await redis.client().set(key, 'owner', 'PX', 60_000);
  return redis;
}

it.each(['sweep', 'held'])(
  'with --sample-commands plain, the sample mode %s sends no Lua script to Redis',
  async (mode) => {
    const redis = await redisWith('lock:stock:1');
    const flags = ['--redis-url', redis.url, '--sample-mode', mode, '--sample-commands', 'plain'];
    const exporter = await start(...flags);
    await exporter.process.stdout.next(/"msg":"sampling works"/);
    const stats = await redis.client().info('commandstats');
    expect(stats).toContain('cmdstat_time');
    expect(stats).not.toMatch(/cmdstat_eval/);
  },
);

it('with more lock keys than --sample-max-keys, a metric and the log name that limit', async () => {
  const keys = Array.from({ length: 3000 }, (_, at) => `lock:stock:${at}`);
  const redis = await redisWith();
  await redis.client().mset(keys.flatMap((key) => [key, 'owner']));
  const exporter = await start('--redis-url', redis.url, '--sample-max-keys', '1000', ...EVERY_SECOND);
  const line = await exporter.process.stdout.next(/"msg":"sampling does not see every lock"/);
  expect(JSON.parse(line)).toMatchObject({
    incomplete: 'max_keys',
    hint: expect.stringContaining('--sample-max-keys'),
  });
  expect(await exporter.value('redis_lock_sample_incomplete', { reason: 'max_keys' })).toBe(1);
  const more = await start('--redis-url', redis.url, '--sample-max-keys', '4000', ...EVERY_SECOND);
  await waitFor(async () => (await more.value('redis_lock_keys')) === 3000, { what: 'all keys to be seen' });
  expect(await more.value('redis_lock_sample_incomplete')).toBeUndefined();
});

it('a dead master of a cluster is named in the log, and counted', async () => {
  const cluster = await startCluster({ masters: 3 });
  undo.push(() => cluster.stop());
  for (const master of cluster.masters)
    await master.client().config('SET', 'cluster-require-full-coverage', 'no');
  const [seed, , last] = cluster.masters;
  const exporter = await start('--redis-url', `redis+cluster://127.0.0.1:${seed?.port}`, ...EVERY_SECOND);
  await exporter.process.stdout.next(/"msg":"sampling works"/);
  await last?.kill();
  const line = await exporter.process.stdout.next(/"msg":"sampling does not see every lock"/);
  expect(JSON.parse(line)).toMatchObject({
    incomplete: 'node_failed',
    failedNodes: `127.0.0.1:${last?.port}`,
  });
  const count = () => exporter.value('redis_lock_sample_failed_nodes');
  await waitFor(async () => (await count()) === 1, { what: 'the dead master to be counted' });
});

it('the exporter logs cluster_down when a master without a replica dies, even with no lock keys, and logs the recovery', async () => {
  const cluster = await startCluster({ masters: 3 });
  undo.push(() => cluster.stop());
  const [first, seed] = cluster.masters;
  const exporter = await start('--redis-url', `redis+cluster://127.0.0.1:${seed?.port}`, ...EVERY_SECOND);
  await exporter.process.stdout.next(/"msg":"sampling works"/);
  await first?.kill();
  const line = await exporter.process.stdout.next(/"msg":"sampling does not work/);
  expect(JSON.parse(line)).toMatchObject({
    reason: 'cluster_down',
    failedNodes: `127.0.0.1:${first?.port}`,
    hint: expect.stringContaining('a master is down'),
  });
  expect(await exporter.value('redis_lock_up', { reason: 'cluster_down' })).toBe(0);
  await first?.restart();
  await exporter.process.stdout.next(/"msg":"sampling works","after":"cluster_down"/);
});

it('with 201 configured resources, the exporter exceeds its limit of 200 to export them, and warns at startup that the limit is used up', async () => {
  const dir = makeTempDir('policies');
  undo.push(() => dir.remove());
  const lines = Array.from({ length: 201 }, (_, at) => `  r${at}: { kind: leader }`);
  writeFileSync(join(dir.path, 'settings.yml'), `resources:\n${lines.join('\n')}\n`);
  const exporter = await start('--sample-mode', 'off', '--config', join(dir.path, 'settings.yml'));
  const line = await exporter.process.stdout.next(/"level":"warn"/);
  expect(JSON.parse(line).warning).toMatch(/has 201 policies, which use up the limit of 200 resources/);
  const page = await exporter.metrics();
  expect(page).toContain('resource="r199",kind="leader"');
  expect(page).toContain('resource="r200",kind="leader"');
});
