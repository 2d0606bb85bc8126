import { expect, onTestFinished, test } from 'vitest';
import { createHttpEmitter, type Lease } from '../../../client/index.js';
import { FakeClock } from '../../support/clocks.js';
import { makeBench } from '../../unit/client/lock-bench.js';
import { TestExporter } from './emitter/test-exporter.js';

const KEY = 'lock:stock:1';

/** The emitter's time stands still, so only an answer or a failure ends a wait. */
async function setUp(shards = 1) {
  const exporters = await Promise.all(Array.from({ length: shards }, () => new TestExporter().start()));
  const clock = new FakeClock();
  const emitter = createHttpEmitter({
    app: 'shop',
    url: exporters.map(({ url }) => url),
    clock,
    onWarning: () => {},
  });
  const { client, server } = makeBench({ emitter, lossNotes: false });
  onTestFinished(async () => {
    await client.close({ workMs: 0, timeoutMs: 0 });
    await Promise.all(exporters.map((one) => one.stop()));
  });
  const lose = (work: (lease: Lease) => unknown = () => {}) =>
    client.withLock(KEY, { leaseMs: 1000 }, (lease) => {
      server.delete(KEY);
      return work(lease);
    });
  return { exporters, clock, client, server, lose };
}

test.each<[string, number, (lease: Lease) => unknown]>([
  ['resolves', 1, () => {}],
  ['resolves and the exporter has two shards', 2, () => {}],
  ['throws its own error', 1, () => Promise.reject(new Error('mine'))],
  ['throws on the aborted signal', 1, (lease) => lease.check().then(() => lease.signal.throwIfAborted())],
])(
  'withLock rejects only after the lost-lock event has reached the exporter, if the work %s',
  async (_, shards, work) => {
    const { exporters, lose } = await setUp(shards);
    const posted = await lose(work).catch(() =>
      exporters.flatMap(({ accepted }) => accepted.map(({ kind }) => kind)),
    );
    expect(posted).toContain('lost');
  },
);

test('a hung exporter delays withLock’s LeaseLostError by exitFlushMs, but not the release or later calls', async () => {
  const { exporters, clock, client, server, lose } = await setUp();
  for (const exporter of exporters) exporter.misbehave = () => ({ kind: 'silence' });
  const errors: string[] = [];
  void lose((lease) => lease.check()).catch(({ name }) => errors.push(name));
  await clock.advance(499);
  expect([errors, server.commands.at(-1)]).toEqual([[], `release ${KEY}`]);
  await clock.advance(1);
  expect(errors).toEqual(['LeaseLostError']);
  await expect(
    client.withLock(KEY, { leaseMs: 1000 }, () => Promise.reject(new Error('mine'))),
  ).rejects.toThrow('mine');
});

test('withLock rejects after a lost lock without waiting for an exporter that is down', async () => {
  const { exporters, lose } = await setUp();
  await exporters[0]?.stop();
  await expect(lose()).rejects.toMatchObject({ name: 'LeaseLostError' });
});

test('a nested withLock on a contended key rejects without waiting for a hung exporter to accept the lost event of an earlier lease', async () => {
  const { exporters, client, server } = await setUp();
  for (const exporter of exporters) exporter.misbehave = () => ({ kind: 'silence' });
  const lost = await client.acquire(KEY, { leaseMs: 1000 });
  server.steal(KEY);
  await lost.check();
  const inner = () => client.withLock(KEY, { leaseMs: 1000 }, () => {}).catch(({ name }) => name);
  expect(await client.withLock('lock:order:1', { leaseMs: 400 }, inner)).toBe('LockContendedError');
});
