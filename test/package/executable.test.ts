import { copyFileSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Mutex } from 'redis-semaphore';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { sumOf } from '../support/exporter-process.js';
import { type ChildHandle, spawnChild } from '../support/processes.js';
import { type RedisServer, startRedis } from '../support/redis-server.js';
import { makeTempDir, type TempDir } from '../support/temp-dir.js';
import { npm, ROOT } from './install.js';

const BUILT = join(ROOT, 'dist', 'redis-lock-exporter');
const manifest = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));

let dir: TempDir;
beforeAll(() => {
  dir = makeTempDir('executable');
});
afterAll(() => dir.remove());

async function outcome(child: ChildHandle) {
  const { code } = await child.exited;
  return { code, out: child.stdout.text(), error: child.stderr.text() };
}

describe('the executable, in an empty folder and without Node.js on PATH', () => {
  let server: RedisServer;
  let redis: ReturnType<RedisServer['client']>;
  let folder: string;

  const start = (...args: string[]) =>
    spawnChild(join(folder, 'redis-lock-exporter'), {
      args,
      cwd: folder,
      env: { PATH: folder, NODE_PATH: undefined, REDIS_URL: server.url },
    });
  const runToEnd = async (...args: string[]) => outcome(await start(...args));
  const mutex = (name: string) => new Mutex(redis, name, { lockTimeout: 3_600_000, refreshInterval: 0 });

  beforeAll(async () => {
    server = await startRedis();
    redis = server.client();
    await npm(['run', 'executable'], ROOT);
    folder = join(dir.path, 'empty');
    mkdirSync(folder);
    copyFileSync(BUILT, join(folder, 'redis-lock-exporter'));
    await mutex('invoice:1').acquire();
  });
  afterAll(async () => {
    await server.stop();
  });

  it('prints its version, and no warning', async () => {
    const out = expect.stringContaining(manifest.version);
    expect(await runToEnd('--version')).toEqual({ code: 0, out, error: '' });
  });

  it.each(['--inspect', '--eval=1', '--max-old-space-size=64'])(
    'rejects the Node.js flag %s as an unknown option',
    async (flag) => {
      const { code, error } = await runToEnd(flag);
      expect(error).toContain(`${flag.split('=')[0]} is not an option`);
      expect(code).toBe(2);
    },
  );

  it('samples Redis, serves metrics and the web UI, and exits with 0 on SIGTERM', async () => {
    const listen = ['--metrics-listen=127.0.0.1:0', '--local-listen=127.0.0.1:0'];
    const exporter = await start(...listen, '--key-prefix=mutex:', '--final-scrape-wait=0s');
    const line = await exporter.stdout.next(/"msg":"listening"/, { what: 'the exporter to listen' });
    const { metrics, local } = JSON.parse(line);
    const get = async (url: string) => (await fetch(url)).text();

    await expect.poll(async () => sumOf(await get(`${metrics}/metrics`), 'redis_lock_keys')).toBe(1);
    await expect.poll(() => get(`${local}/`)).toContain('invoice');
    await exporter.kill('SIGTERM');
    expect(await outcome(exporter)).toMatchObject({ code: 0, error: '' });
  });

  it('prints the Prometheus rules with the given job name', async () => {
    expect((await runToEnd('rules', '--job=locks')).out).toContain('job="locks"');
  });

  it('writes the dashboards', async () => {
    const out = join(dir.path, 'grafana', 'locks');
    expect(await runToEnd('dashboards', '--out', out)).toMatchObject({ code: 0, error: '' });
    const overview = (path: string) =>
      JSON.parse(readFileSync(join(path, 'redis-lock-overview.json'), 'utf8'));
    const shipped = overview(join(ROOT, 'dashboards', 'generated'));
    expect(overview(out)).toMatchObject({ ...shipped, editable: true });
  });

  it('discovers a lock', async () => {
    // A short search may end before its first sweep on a busy machine.
    await expect.poll(async () => (await runToEnd('discover', '--for=1s')).out).toContain('mutex:');
  });

  it('traces a live Redis, which needs the worker thread', async () => {
    const lock = mutex('stock:1');
    // The lock is in use during the whole trace, which is repeated if a busy machine made it miss every grant.
    const tracedGrants = async () => {
      const trace = await start('trace', '--for=1s', '--json');
      while (trace.running) {
        await lock.acquire();
        await sleep(100);
        await lock.release();
      }
      const { code, out, error } = await outcome(trace);
      expect(code, error).toBe(0);
      return JSON.parse(out).resources[0]?.grants;
    };
    await expect.poll(tracedGrants).toBeGreaterThan(0);
  });

  it('comes with the licences of Node.js and its bundled packages', () => {
    const text = readFileSync(`${BUILT}.LICENSES.txt`, 'utf8');
    for (const name of ['redis-lock-exporter', 'express', 'ioredis', 'body-parser', 'Node.js'])
      expect(text).toContain(`===== ${name} `);
    expect(text).toContain('Permission is hereby granted');
  });

  it('is not included in the npm package', async () => {
    const listing = await npm(['pack', '--ignore-scripts', '--dry-run', '--json'], ROOT);
    expect(listing).toContain('dist/exporter/program.js');
    expect(listing).not.toContain('dist/redis-lock-exporter');
  });
});

it.each([
  ['is only a launcher', { node_shared: true }],
  ['needs shared libraries (openssl)', { node_shared: false, node_shared_openssl: true }],
  ['was built without support', { single_executable_application: false }],
])('the executable’s build fails with a one-line error for a Node.js that %s', async (reason, build) => {
  const pretend = `Object.defineProperty(process, 'config', { value: { variables: ${JSON.stringify(build)} } })`;
  const args = ['-e', `${pretend}; import('./scripts/executable.mjs')`];
  const { code, error } = await outcome(await spawnChild(process.execPath, { args, cwd: ROOT }));
  expect(code).toBe(1);
  expect(error.trim().split('\n')).toEqual([expect.stringContaining(reason)]);
});
