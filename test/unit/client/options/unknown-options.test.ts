import { Cluster } from 'ioredis';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createHttpEmitter, createLockConnection, judgeConnection } from '../../../../client/index.js';
import { makeBench } from '../lock-bench.js';

test.each([
  [{ retryCount: 3 }, '"retryCount" is not an option of this lock, and is ignored. Did you mean waitMs?'],
  [{ waitMS: 3 }, 'Did you mean waitMs?'],
  [{ max_hold: 3 }, 'Did you mean maxHoldMs?'],
  [{ retry: { cap: 3 } }, '"cap" is not an option of retry, and is ignored. Did you mean capMs?'],
  [{ owner: 'secret' }, 'Its options are leaseMs, waitMs'],
])('the unknown lock option %j causes one warning, and the lock is still granted', async (unknown, text) => {
  const { grant, warnings } = makeBench();
  for (const key of ['lock:a:1', 'lock:b:1']) await grant(key, { leaseMs: 1000, ...(unknown as object) });
  expect(warnings).toEqual([{ code: 'unknown_option', message: expect.stringContaining(text) }]);
  expect(warnings[0]?.message).not.toContain('secret');
});

test('known options, and unknown ones set to undefined, cause no warning', async () => {
  const { client, warnings } = makeBench({ defaults: { leaseMs: 1000 }, queue: { maxWaiters: 1 } });
  const options = { owner: 'task', retry: { baseMs: 5 }, other: undefined };
  await client.reentrant.acquire('lock:a:1', options);
  expect(warnings).toEqual([]);
});

test('unknown options of the client, of its defaults and of close() each cause a warning', async () => {
  const { client, warnings } = makeBench({ driftFactor: 0.01, defaults: { resource: 'a' } } as object);
  await client.close({ timeout: 5 } as object);
  expect(warnings.map(({ message }) => message.split(',')[0])).toEqual([
    '"driftFactor" is not an option of the lock client',
    '"resource" is not an option of defaults',
    '"timeout" is not an option of close()',
  ]);
});

test('createLockConnection and createHttpEmitter report unknown options through process.emitWarning', () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  createLockConnection({ lazyConnect: true, ...({ commandTimeout: 5 } as object) });
  createHttpEmitter({ app: 'shop', ...({ URL: 'a' } as object) });
  expect(warn.mock.calls.map(([text]) => String(text).split('mean ')[1])).toEqual([
    'commandTimeoutMs?',
    'url?',
  ]);
});

test('auto-pipelining gets a warning only in a Cluster of an older ioredis that pipelines scripts', () => {
  const cluster = new Cluster([], { lazyConnect: true, enableAutoPipelining: true });
  const warns = () => judgeConnection(cluster).some(({ code }) => code === 'cluster_auto_pipelining');
  expect(warns()).toBe(false);
  Reflect.deleteProperty(cluster.options, 'clusterNodeRetryStrategy');
  expect(warns()).toBe(true);
  cluster.options.autoPipeliningIgnoredCommands = ['eval', 'evalsha'];
  expect(warns()).toBe(false);
});
