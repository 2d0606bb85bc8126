import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Redis } from 'ioredis';
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { type ExporterProcess, startExporterProcess } from '../../support/exporter-process.js';
import { spawnChild } from '../../support/processes.js';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { codeBlocks, readMarkdown, withBuiltClient } from '../../unit/docs/examples.js';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const FOLDER = join(ROOT, '.cache', 'examples');
const ADDRESS = 'redis://127.0.0.1:6379';
const LAST_LOSS = 'redis_lock_last_event_timestamp_seconds';
const guide = readMarkdown(ROOT, 'docs/migration.md');
const [oldRedlock, newRedlock] = codeBlocks(guide, 'js');
const [oldSetNx, newSetNx, oldHandle, newHandle] = codeBlocks(
  readMarkdown(ROOT, 'examples/migration.md'),
  'js',
);
const CODE = { old: `${oldRedlock}${oldSetNx}${oldHandle}`, new: `${newRedlock}${newSetNx}${newHandle}` };

/** Runs each line of input beside the guide's code, and prints its result. `hold` works until `finish()` or its signal. */
const DRIVER = `
const redis = new (await import('ioredis')).Redis('${ADDRESS}');
let finish;
const hold = (signal) => new Promise((resolve) => {
  finish = () => resolve('finished');
  signal?.addEventListener('abort', () => resolve('aborted'));
  console.log('holding');
});
const quick = () => 'ran';
const withHandle = (ids, work) => lockOrders(ids).then(async ({ unlock }) => {
  const result = await work();
  await unlock();
  return result;
});
for await (const line of (await import('node:readline')).createInterface({ input: process.stdin }))
  Promise.resolve(eval(line)).catch((error) => error.name).then((result) => console.log(line, '=', result));
`;

let server: RedisServer;
let redis: Redis;
let sidecar: ExporterProcess;
let central: ExporterProcess;

beforeAll(async () => {
  server = await startRedis();
  redis = server.client();
  mkdirSync(FOLDER, { recursive: true });
  const settings = join(FOLDER, 'locks.yml');
  writeFileSync(settings, codeBlocks(guide, 'yaml').join(''));
  const [first = '', second = ''] = guide.match(/(?<=^npx redis-lock-exporter ).*/gm) ?? [];
  const start = (command: string) => {
    const flags = command
      .replace(/:974\d/g, ':0')
      .replace(ADDRESS, server.url)
      .split(' ');
    const quickly = ['--first-increment-hold=0s', '--shutdown-grace=0s'];
    return startExporterProcess([...flags.map((flag) => flag.replace('locks.yml', settings)), ...quickly]);
  };
  [sidecar, central] = await Promise.all([start(first), start(second)]);
  for (const [age, code] of Object.entries(CODE)) {
    const script = withBuiltClient(`${code}${DRIVER}`)
      .replace(/(LockClient|createLockConnection)\(\{/g, '$& commandTimeoutMs: 60_000,')
      .replaceAll(ADDRESS, server.url)
      .replace('http://127.0.0.1:9723', sidecar.localUrl);
    writeFileSync(join(FOLDER, `migration-${age}.mjs`), script);
  }
});
beforeEach(() => redis.del('jobs:digest'));
afterAll(async () => {
  await Promise.all([sidecar, central].map((exporter) => exporter?.process.stop()));
  await server.stop();
});

async function startService(age: keyof typeof CODE) {
  const child = await spawnChild(process.execPath, { args: [join(FOLDER, `migration-${age}.mjs`)] });
  onTestFinished(async () => void (await child.stop()));
  const next = (start: string) =>
    child.stdout.next((line) => line.startsWith(start), {}, child.stdout.lines.length);
  const send = (line: string) => child.write(`${line}\n`);
  return {
    child,
    next,
    send,
    async call(line: string) {
      send(line);
      return (await next(`${line} = `)).split(' = ').at(-1);
    },
    /** Resolves once the work has begun, with a function that ends it and waits for the release. */
    async hold(line: string) {
      send(line);
      await next('holding');
      return async () => {
        send('finish()');
        await next(`${line} = `);
      };
    },
  };
}

it.each([
  ['old', 'new'],
  ['new', 'old'],
] as const)(
  'in the migration guide’s examples, a lock held by the %s code blocks the %s code',
  async (first, second) => {
    const [holder, other] = await Promise.all([startService(first), startService(second)]);
    for (const call of [
      'withOrder(1, hold)',
      'runReport(hold)',
      'withInvoice(1, hold)',
      'withHandle([4, 5], hold)',
    ]) {
      const finish = await holder.hold(call);
      expect(await other.call(call.replace('hold', 'quick')), call).toMatch(
        /^(Execution|AcquireTimeout|LockContended)?Error$/,
      );
      expect(await other.call('isLocked(1)')).toBe(String(call.includes('Invoice')));
      await finish();
      expect(await other.call(call.replace('hold', 'quick')), call).toBe('ran');
    }
    for (const service of [holder, other, holder])
      expect(await service.call(`oncePerMinute(() => redis.incr('runs:${first}'))`)).toBe('undefined');
    expect(await redis.get(`runs:${first}`)).toBe('1');
    const moved = first === 'new' ? holder : other;
    moved.send('stop()');
    await moved.child.exited;
  },
);

it('in the migration guide’s examples, the new leader takes over from redlock, and it and a job outlast ten leases and shut down without a lost lock', async () => {
  const [old, leader, worker] = await Promise.all([
    startService('old'),
    startService('new'),
    startService('new'),
  ]);
  const stepDown = await old.hold('lead(hold)');
  leader.send('lead(hold)');
  await expect
    .poll(() => sidecar.value('redis_lock_acquire_failures_total', { resource: 'leader' }))
    .toBeGreaterThan(0);
  expect(leader.child.stdout.text()).toBe('');
  await Promise.all([leader.next('holding'), stepDown()]);
  await worker.hold('runReport(hold)');

  // The watchdog renews three times in each lease.
  const renewals = () => sidecar.value('redis_lock_renewals_total', { resource: 'report' });
  await expect.poll(renewals, { interval: 1000 }).toBeGreaterThan(31);
  for (const service of [leader, worker]) service.send('stop()');
  expect(await worker.call('withOrder(2, quick)')).toBe('AcquireAbortedError');
  expect(await old.call('runReport(quick)')).toBe('ExecutionError');
  worker.send('finish()');

  for (const { child } of [leader, worker])
    expect([(await child.exited).code, child.stderr.text()]).toEqual([0, '']);
  expect(await redis.exists('jobs:leader', 'jobs:report')).toBe(0);
  for (const exporter of [sidecar, central]) {
    expect(await exporter.value(LAST_LOSS)).toBeUndefined();
    const names = (await exporter.metrics()).match(/(?<=resource=")[^"]+/g);
    expect(names).toEqual(expect.arrayContaining(['order', 'invoice', 'report', 'leader', 'digest']));
  }
});

it('closing the migration guide’s service during work prints the closed_at_work warning before the process exits', async () => {
  const service = await startService('new');
  await service.hold('withInvoice(2, hold)');
  service.send('locks.close({ workMs: 2000 }).then(() => process.exit())');
  await service.child.exited;
  expect(service.child.stderr.text()).toContain('closed_at_work');
});

it('the migration guide’s leader logs LeaseLostError and leads again after its lock is deleted', async () => {
  const leader = await startService('new');
  await leader.hold('lead(hold)');
  await Promise.all([leader.next('holding'), redis.del('jobs:leader')]);
  await leader.child.stderr.next(/LeaseLostError/);
});

it('the central exporter publishes a lost lock even if the holder exits as soon as it notices the loss', async () => {
  const service = await startService('new');
  await service.hold('withOrder(3, (signal) => { signal.onabort = () => process.exit(1); return hold(); })');
  await redis.del('order:3');
  expect((await service.child.exited).code).toBe(1);
  await expect.poll(() => central.value(LAST_LOSS, { resource: 'order', kind: 'lost' })).toBeGreaterThan(0);
});
