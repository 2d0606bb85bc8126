import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { LockClient } from '../../../client/index.js';
import { endingEmitter } from '../../support/ending-emitter.js';
import { EXPORTER_BIN, startExporterProcess, sumOf } from '../../support/exporter-process.js';
import { spawnChild } from '../../support/processes.js';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { signalProcess } from '../../support/signal-process.js';

const undo: (() => unknown)[] = [];
afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step();
});

async function redis(): Promise<RedisServer> {
  const server = await startRedis();
  undo.push(() => server.stop());
  return server;
}

async function serve(settings: object) {
  const dir = mkdtempSync(join(tmpdir(), 'stores-'));
  undo.push(() => rmSync(dir, { recursive: true }));
  const file = join(dir, 'locks.yml');
  writeFileSync(file, stringify(settings));
  const quick = ['--first-increment-hold=0s', '--shutdown-grace=0s', '--sample-duty=100%'];
  const exporter = await startExporterProcess(['--config', file, '--state-dir', dir, ...quick]);
  undo.push(() => exporter.process.kill('SIGKILL'));
  return {
    ...exporter,
    dir,
    has: (family: string, labels: Record<string, string>, value: number | undefined) =>
      expect.poll(() => exporter.value(`redis_lock_${family}`, labels)).toBe(value),
    json: async (path: string) => (await fetch(`${exporter.localUrl}/api/v1/${path}`)).json(),
    command: async (...words: string[]) => {
      const args = [EXPORTER_BIN, ...words, '--config', file, '--exporter', exporter.localUrl];
      const child = await spawnChild(process.execPath, { args });
      const { code } = await child.exited;
      return { code, stdout: child.stdout.text(), stderr: child.stderr.text() };
    },
    reload: async (next: object, logged = /the settings were reloaded/) => {
      writeFileSync(file, stringify(next));
      signalProcess(exporter.process.pid, 'SIGHUP');
      return await exporter.process.stdout.next(logged, { what: 'the reload' });
    },
  };
}

it('when one of 30 Redis stores with 1,000 locks each freezes, only it is reported down, and the others’ counts stay exact', async () => {
  const servers: RedisServer[] = [];
  for (let at = 0; at < 30; at += 1) servers.push(await redis());
  const clients = servers.map((server) => server.client());
  const keys = Array.from({ length: 1000 }, (_, at) => `lock:order:${at}`);
  for (const client of clients)
    await client.pipeline(keys.map((key) => ['set', key, 'token', 'EX', '3600'])).exec();
  const exporter = await serve({
    'sample-schedule': '*/5 * * * * *',
    stores: servers.map(({ url }, at) => ({ store: `s${at}`, 'redis-url': url })),
  });
  await exporter.has('keys', {}, 30_000);
  await exporter.has('watching', {}, 30);

  await servers[0]?.pause();
  undo.push(() => servers[0]?.resume());
  for (const [at, client] of clients.entries()) if (at > 0) await client.del(keys.slice(0, at));
  const others = Array.from({ length: 29 }, (_, at) => at + 1);
  const counts = async () => {
    const page = await exporter.metrics();
    const of = (family: string, at: number) => sumOf(page, `redis_lock_${family}`, { store: `s${at}` });
    return [
      of('up', 0),
      ...others.map((at) => [of('up', at), of('keys', at), of('observed_released_total', at)]),
    ];
  };
  await expect.poll(counts, { interval: 500 }).toEqual([0, ...others.map((at) => [1, 1000 - at, at])]);
  const types = (await exporter.metrics()).match(/^# TYPE .*/gm) ?? [];
  expect(new Set(types).size).toBe(types.length);
});

it('an exporter with two stores keeps them apart in its metrics, API, web UI and commands', async () => {
  const server = await redis();
  const exporter = await serve({
    'redis-url': server.url,
    'reveal-keys': true,
    stores: [{ store: 'shop' }, { store: 'mail', database: 2 }],
  });
  await exporter.has('watching', {}, 2);
  for (const [store, db] of [
    ['shop', 0],
    ['mail', 2],
  ] as const) {
    const emitter = endingEmitter({ url: exporter.localUrl, app: `${store}-app` });
    const locks = new LockClient({ redis: server.client({ db }), store, emitter, onWarning: () => {} });
    undo.push(() => locks.close());
    await locks.acquire('lock:stock:1', { leaseMs: 600_000 });
    await locks.acquire(`lock:${store}:1`, { leaseMs: 600_000 });
    await exporter.has('acquire_total', { store }, 2);
  }
  await expect.poll(() => exporter.json('locks')).toMatchObject({ store: null, matching: 4 });
  expect(await exporter.json('locks?store=mail&resource=stock')).toMatchObject({
    store: 'mail',
    locks: [{ store: 'mail', holder: { app: 'mail-app' } }],
  });
  expect(await exporter.json('status')).toMatchObject({
    producers: 2,
    stores: [
      { store: 'shop', producers: 1 },
      { store: 'mail', producers: 1 },
    ],
  });
  expect(await exporter.json('findings?store=mial')).toMatchObject({
    error: { message: expect.stringContaining('it has shop, mail') },
  });
  expect(await (await fetch(exporter.localUrl)).text()).toContain('href="./?store=mail"');

  expect((await exporter.command('locks')).stdout).toMatch(/mail +lock:stock:1 .*mail-app/);
  for (const command of ['who', 'timeline']) {
    expect(await exporter.command(command, 'lock:stock:1')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('Which one is meant?'),
    });
    expect((await exporter.command(command, 'lock:stock:1', '--store', 'shop')).stdout).toContain('shop-app');
  }
  expect((await exporter.command('who', 'lock:mail:1')).stdout).toMatch(
    /release lock:mail:1 .*--store mail$/m,
  );
});

it('SIGHUP adds, removes and changes stores, keeps their state, and refuses faulty settings', async () => {
  const server = await redis();
  const top = { 'redis-url': server.url, 'reveal-keys': true };
  const exporter = await serve({ ...top, stores: [{ store: 'kept' }, { store: 'gone', database: 1 }] });
  await exporter.has('watching', {}, 2);
  const client = server.client();
  await client.set('lock:order:1', 'token', 'EX', 3600);
  await client.set('mutex:job:1', 'token', 'EX', 3600);
  await expect.poll(() => exporter.json('locks')).toMatchObject({ matching: 1 });
  await client.pexpire('lock:order:1', 3000);
  await exporter.has('observed_expired_total', { store: 'kept' }, 1);
  const saved = () => readFileSync(join(exporter.dir, 'findings-kept.jsonl'), 'utf8');
  await expect.poll(saved).toContain('lock:order:1');

  const stores = [{ store: 'kept' }, { store: 'new', database: 2, 'sample-mode': 'held' }];
  await exporter.reload({ ...top, 'reveal-keys': false, resources: { order: { page: false } }, stores });
  expect(await exporter.metrics()).not.toContain('store="gone"');
  await exporter.has('store_info', { store: 'new', mode: 'held' }, 1);
  await exporter.has('resource_info', { store: 'kept', resource: 'order', page: 'false' }, 1);
  await exporter.has('resource_info', { store: 'kept', resource: 'order' }, 1);
  const findings = await exporter.json('findings?store=kept');
  expect(findings).toMatchObject({ keysRevealed: false, findings: [{ kind: 'expired' }] });
  expect(JSON.stringify(findings) + saved()).not.toContain('lock:order:1');

  const faulty = { ...top, stores: [{ store: 'kept' }, { store: 'twice' }] };
  expect(await exporter.reload(faulty, /the earlier ones stay in force/)).toContain(
    'same server and database',
  );
  await exporter.has('exporter_config_last_reload_successful', {}, 0);
  await exporter.has('store_info', {}, 2);

  await exporter.reload({ ...top, stores: [{ store: 'kept', 'key-prefix': 'mutex:' }] });
  await exporter.has('exporter_config_last_reload_successful', {}, 1);
  await exporter.has('keys', { store: 'kept', resource: 'job' }, 1);
  await exporter.has('observed_expired_total', { store: 'kept' }, 1);
});
