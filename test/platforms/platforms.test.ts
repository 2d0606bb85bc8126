import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../package/install.js';
import { httpGet } from '../support/http.js';
import { type ChildHandle, spawnChild } from '../support/processes.js';
import { signalProcess } from '../support/signal-process.js';
import { PATIENCE_MS, within } from '../support/wait-for.js';
import { codeBlocks, readMarkdown } from '../unit/docs/examples.js';
import { compileForNest, installed, type Site, startSite } from './site.js';

const PAGE = readMarkdown(ROOT, 'docs/platforms.md');
const FUNCTION = codeBlocks(PAGE, 'js').find((text) => text.includes('function handler')) ?? '';
const { platform, arch } = process;

/** The programs come from the optional dependencies of `bun` and `deno`, so no install script has to run. */
const RUNTIMES = [
  {
    name: 'Bun',
    program: `@oven/bun-${platform}-${arch === 'arm64' ? 'aarch64' : arch}/bin/bun`,
    args: ['--no-install'],
    env: { DO_NOT_TRACK: '1', BUN_RUNTIME_TRANSPILER_CACHE_PATH: '0' },
  },
  {
    name: 'Deno',
    program: `@deno/${platform}-${arch}${platform === 'linux' ? '-glibc' : ''}/deno`,
    args: ['run', ...(PAGE.match(/--allow-[\w=,]+/g) ?? [])],
    env: { DENO_NO_UPDATE_CHECK: '1', DENO_DIR: 'deno-cache' },
  },
];

let site: Site;

beforeAll(async () => {
  site = await startSite();
});
afterAll(() => site?.stop());

async function start(program: string, args: string[], env = {}): Promise<ChildHandle> {
  const child = await spawnChild(program, { args, cwd: site.folder, env: { ...site.env, ...env } });
  onTestFinished(async () => void (await child.kill()));
  return child;
}

const exitOf = (child: ChildHandle) => within(child.exited, PATIENCE_MS, `${child.command} to end`);

/** Reads a counter of the exporter. */
async function count(name: string, labels: Record<string, string>): Promise<number> {
  return (await site.exporter.value(`redis_lock_${name}_total`, labels)) ?? 0;
}

describe.each(RUNTIMES)('the packed client on $name', ({ name, program, args, env }) => {
  async function lockOnce(resource: string, mode: 'keep' | 'lose'): Promise<string[]> {
    const child = await start(installed(program), [...args, 'runtime.mjs', resource, mode], env);
    const { code } = await exitOf(child);
    expect({ code, errors: child.stderr.text() }).toEqual({ code: 0, errors: '' });
    return child.stdout.lines;
  }

  it('takes, renews and releases a healthy lock, which the exporter counts, and ends by itself', async () => {
    const resource = `${name.toLowerCase()}-healthy`;
    expect(await lockOnce(resource, 'keep')).toEqual(['contended', 'renewed', 'held', 'done']);
    expect(await site.redis.exists(`lock:${resource}:1`)).toBe(0);
    await expect.poll(() => count('release', { resource })).toBe(1);
    expect(await count('lost', { resource })).toBe(0);
  });

  it('reports a lost lock to its work, its caller and the exporter, and ends by itself', async () => {
    const resource = `${name.toLowerCase()}-lost`;
    const lines = await lockOnce(resource, 'lose');
    expect(lines).toEqual(['contended', 'renewed', 'expired', 'aborted', 'LeaseLostError']);
    await expect.poll(() => count('lost', { resource, detected_by: 'check' })).toBe(1);
  });
});

describe('the manual’s NestJS provider', () => {
  beforeAll(async () => {
    writeFileSync(join(site.folder, 'lock-service.cts'), codeBlocks(PAGE, 'ts')[0] ?? '');
    await compileForNest(site, 'nest.cts');
  });
  beforeEach(() => site.redis.del('lock:checkout:1', 'lock:job:1'));

  async function startNest() {
    const app = await start(process.execPath, ['nest.cjs']);
    const url = await app.stdout.next(/^http:/);
    return { app, get: (path: string) => httpGet(`${url}/${path}`) };
  }

  it('finishes the running requests at SIGTERM, also those that still wait for their lock', async () => {
    const { app, get } = await startNest();
    const responses = Promise.all([1, 2, 3, 4].map(() => get('order')));
    await expect.poll(() => app.stdout.lines.filter((line) => line === 'admitted')).toHaveLength(4);
    signalProcess(app.pid, 'SIGTERM');
    await app.stdout.next(/^stopping/);
    app.endInput();

    expect((await responses).map(({ body }) => body)).toEqual(Array(4).fill('ordered'));
    expect((await exitOf(app)).signal).toBe('SIGTERM');
    expect(await site.redis.exists('lock:checkout:1')).toBe(0);
    await expect.poll(() => count('release', { resource: 'checkout' })).toBe(4);
  });

  it('lets Nest end the process at SIGTERM when work outlasts workMs, without releasing its lock', async () => {
    const { app, get } = await startNest();
    await Promise.all([get('job'), app.stdout.next(/^working/)]);
    signalProcess(app.pid, 'SIGTERM');

    expect((await exitOf(app)).signal).toBe('SIGTERM');
    expect(await site.redis.exists('lock:job:1')).toBe(1);
  });

  it('lets work that outlasts app.close() renew and release its lock, and the process then ends by itself', async () => {
    const { app, get } = await startNest();
    await Promise.all([get('job'), app.stdout.next(/^working/)]);
    app.write('close\n');
    await app.stdout.next(/^closed/);
    app.endInput();

    expect((await exitOf(app)).code).toBe(0);
    expect(app.stdout.lines.at(-1)).toBe('renewed');
    expect(await site.redis.exists('lock:job:1')).toBe(0);
  });
});

it('the manual’s function has its calls and failures counted, also concurrent ones, although each instance is frozen after its last response', async () => {
  writeFileSync(join(site.folder, 'function.mjs'), FUNCTION);
  const counts = () =>
    Promise.all(['acquire', 'acquire_failures'].map((name) => count(name, { resource: 'order' })));
  await site.redis.set('lock:order:8', 'another holder', 'PX', 600_000);

  for (const [orderId, response] of Object.entries({ 7: 'shipped 7', 8: 'AcquireTimeoutError' })) {
    const instance = await start(process.execPath, ['invoke.mjs', orderId]);
    expect(await instance.stdout.next(/./)).toBe(response);
  }
  await expect.poll(counts).toEqual([2, 1]);

  const orderIds = Array.from({ length: 40 }, (_, at) => String(100 + at));
  const busy = await start(process.execPath, ['invoke.mjs', ...orderIds]);
  expect(await busy.stdout.next(/./)).toBe(orderIds.map((id) => `shipped ${id}`).join());
  await expect.poll(counts).toEqual([2 + orderIds.length, 1]);
});

it('the manual’s function returns the result of finished work that lost its lock, and fails for work that stopped', async () => {
  writeFileSync(join(site.folder, 'function.mjs'), FUNCTION);
  const instance = await start(process.execPath, ['invoke.mjs', 'lost', 'stopped']);
  expect(await instance.stdout.next(/./)).toBe('shipped lost,LeaseLostError');
});
