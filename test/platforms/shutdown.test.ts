// Sends SIGTERM to services that run the manual's shutdown code unchanged.
import { appendFileSync, writeFileSync } from 'node:fs';
import { Agent, get, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../package/install.js';
import { httpGet } from '../support/http.js';
import { spawnChild } from '../support/processes.js';
import { signalProcess } from '../support/signal-process.js';
import { PATIENCE_MS, within } from '../support/wait-for.js';
import { codeBlocks, readMarkdown } from '../unit/docs/examples.js';
import { compileForNest, type Site, startSite } from './site.js';

/** One request pauses at each of these points around its lock. */
const REQUESTS = ['before', 'under', 'after'];

let site: Site;

beforeAll(async () => {
  site = await startSite();
  const [provider = '', jobs = ''] = codeBlocks(readMarkdown(ROOT, 'docs/platforms.md'), 'ts');
  writeFileSync(join(site.folder, 'lock-service.ts'), provider);
  writeFileSync(join(site.folder, 'jobs.ts'), jobs);
  await compileForNest(site, 'nest-jobs.ts');

  const [, section = ''] = readMarkdown(ROOT, 'docs/platforms.md').split('## Ending the process');
  const [handler] = codeBlocks(section, 'js');
  appendFileSync(join(site.folder, 'service.mjs'), `process.once('SIGTERM', async () => {\n${handler}});\n`);
});
beforeEach(() => site.redis.flushall());
afterAll(() => site?.stop());

/** Starts a service, and resolves once its queued job and its scheduled job are running. */
async function startService(file: string) {
  const child = await spawnChild(process.execPath, { args: [file], cwd: site.folder, env: site.env });
  onTestFinished(async () => void (await child.kill()));
  const printed = (text: string) => child.stdout.next((line) => line === text);
  const url = await child.stdout.next(/^http:/);
  await Promise.all([printed('paused queue'), printed('paused schedule')]);
  return {
    child,
    url,
    printed,
    resume: (...names: string[]) => child.write(`${names.join('\n')}\n`),
    exit: () => within(child.exited, PATIENCE_MS, `${file} to end`),
    /** Sends SIGTERM once these requests have paused, and resolves when the shutdown has begun. */
    async terminateDuring(names: string[]) {
      await Promise.all(names.map((name) => printed(`paused ${name}`)));
      signalProcess(child.pid, 'SIGTERM');
      await printed('worker closing');
    },
  };
}

const answersOf = (url: string) =>
  Promise.all(REQUESTS.map(async (name) => (await httpGet(`${url}/${name}`)).body));

/** Adds up a counter of the exporter over the services' resources. */
async function total(name: string): Promise<number> {
  const values = await Promise.all(
    ['checkout', 'shipment', 'invoice'].map((resource) =>
      site.exporter.value(`redis_lock_${name}_total`, { resource }),
    ),
  );
  return values.reduce<number>((sum, value) => sum + (value ?? 0), 0);
}

/** Expects that the running job has completed, that all others still wait, and that every lock was released in time. */
async function expectNothingLost(releases: number): Promise<void> {
  const { redis } = site;
  expect({
    completed: await redis.zcard('bull:shipments:completed'),
    failed: await redis.zcard('bull:shipments:failed'),
    active: await redis.llen('bull:shipments:active'),
    waiting: await redis.llen('bull:shipments:wait'),
  }).toEqual({ completed: 1, failed: 0, active: 0, waiting: 19 });
  expect(await redis.keys('lock:*')).toEqual([]);
  await expect.poll(() => total('release')).toBe(releases);
  expect(await total('lost')).toBe(0);
}

it('the manual’s NestJS code finishes the queued job, the scheduled job and all requests at SIGTERM', async () => {
  const releases = await total('release');
  const { child, url, printed, resume, exit, terminateDuring } = await startService('nest-jobs.js');
  const answers = answersOf(url);
  await terminateDuring(REQUESTS);
  resume('queue');
  await printed('worker closed');
  resume('schedule');
  await printed('server closing');
  resume(...REQUESTS);

  expect(await answers).toEqual(['ok', 'ok', 'ok']);
  expect([(await exit()).signal, child.stderr.text()]).toEqual(['SIGTERM', '']);
  expect(child.stdout.lines.slice(-3)).toEqual(['reminded 1', 'reminded 2', 'server closing']);
  await expectNothingLost(releases + 6);
});

describe('the guide’s SIGTERM handler', () => {
  it.each([
    { slower: 'the requests', first: ['queue'], closed: 'worker closed', last: REQUESTS },
    { slower: 'the queued job', first: REQUESTS, closed: 'server closed', last: ['queue'] },
  ])('finishes all work, and waits longer for $slower', async ({ first, closed, last }) => {
    const releases = await total('release');
    const { child, url, printed, resume, exit, terminateDuring } = await startService('service.mjs');
    const answers = answersOf(url);
    await terminateDuring(REQUESTS);
    resume(...first);
    await printed(closed);
    resume(...last);
    await Promise.all([printed('worker closed'), printed('server closed')]);
    resume('schedule');

    expect(await answers).toEqual(['ok', 'ok', 'ok']);
    expect([(await exit()).code, child.stderr.text()]).toEqual([0, '']);
    await expectNothingLost(releases + 5);
  });

  it('answers the next request of a keep-alive connection, and then closes that connection', async () => {
    const { url, resume, exit, terminateDuring } = await startService('service.mjs');
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    onTestFinished(() => agent.destroy());
    const headers = ['under', 'next'].map(async (name) => {
      const response = await new Promise<IncomingMessage>((resolve, reject) =>
        get(`${url}/${name}`, { agent }, resolve).on('error', reject),
      );
      return response.resume().headers.connection;
    });
    await terminateDuring(['under']);
    resume('under', 'queue', 'schedule');

    expect(await Promise.all(headers)).toEqual(['keep-alive', 'close']);
    expect((await exit()).code).toBe(0);
  });

  it('ends the process although a request hangs, and does not release that request’s lock', async () => {
    const { child, url, resume, exit, terminateDuring } = await startService('service.mjs');
    const answer = httpGet(`${url}/under`).catch(({ code }) => code);
    await terminateDuring(['under']);
    resume('queue', 'schedule');

    expect((await exit()).code).toBe(0);
    expect(await answer).toBe('ECONNRESET');
    expect(child.stderr.text()).toContain('closed_at_work');
    expect(await site.redis.keys('lock:*')).toEqual(['lock:checkout:under']);
  });
});
