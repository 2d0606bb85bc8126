import { getEventListeners } from 'node:events';
import { expect, test } from 'vitest';
import { LockClient } from '../../../client/index.js';
import { fakeConnection } from './fake-connection.js';
import { EventLog, makeBench } from './lock-bench.js';

test('30 acquires that share an AbortSignal add one listener to it, and all abort with it', async () => {
  const { client, server } = makeBench();
  server.steal('lock:a');
  const controller = new AbortController();
  const { signal } = controller;
  const calls = Array.from({ length: 30 }, () =>
    client.acquire('lock:a', { leaseMs: 1000, waitMs: 60_000, signal }).catch((error: Error) => error.name),
  );
  expect(getEventListeners(signal, 'abort')).toHaveLength(1);
  controller.abort();
  expect(new Set(await Promise.all(calls))).toEqual(new Set(['AcquireAbortedError']));
  expect(getEventListeners(signal, 'abort')).toHaveLength(0);
});

test('finished withLock calls leave no listener on a shared AbortSignal', async () => {
  const { client } = makeBench();
  const { signal } = new AbortController();
  await Promise.all(
    ['lock:a', 'lock:b'].map((key) => client.withLock(key, { leaseMs: 1000, signal }, () => {})),
  );
  expect(getEventListeners(signal, 'abort')).toHaveLength(0);
});

test('30 clients on one connection share one set of listeners, which the last close() removes', async () => {
  const redis = fakeConnection('reconnecting');
  const { server, clock } = makeBench();
  const clients = Array.from(
    { length: 30 },
    () => new LockClient({ redis, clock, scripts: server.scripts, onWarning: () => {} }),
  );
  const calls = clients.map((client, at) => client.tryAcquire(`lock:${at}`, { leaseMs: 1000 }));
  for (const name of ['ready', 'close', 'end', 'error'])
    expect(redis.listenerCount(name)).toBeLessThanOrEqual(2);
  redis.status = 'ready';
  redis.emit('ready');
  for (const result of await Promise.all(calls))
    expect(result.outcome === 'acquired' && (await result.lease.release())).toEqual({ outcome: 'released' });
  const [last, ...others] = clients;
  await Promise.all(others.map((client) => client.close({ workMs: 0 })));
  expect(redis.listenerCount('close')).toBe(1);
  await last?.close({ workMs: 0 });
  await clock.settle();
  expect(redis.listenerCount('close')).toBe(0);
});

test.each([Number.NaN, -1, 7, Number.POSITIVE_INFINITY])(
  'a waiting acquire still gets the lock when the client’s random number generator returns the invalid value %o',
  async (share) => {
    const { client, server, clock } = makeBench({ random: () => share });
    server.steal('lock:a', 300);
    const lease = client.acquire('lock:a', { leaseMs: 1000, waitMs: 2000 });
    await clock.advance(2000);
    expect((await lease).key).toBe('lock:a');
  },
);

test('a LockClient constructor that throws for invalid load shedding options leaves no listener on the connection, and does not open the emitter', () => {
  const redis = fakeConnection();
  const emitter = new EventLog();
  expect(() => new LockClient({ redis, emitter, shedding: { startAt: 0 } })).toThrow('shedding.startAt');
  expect(redis.listenerCount('close')).toBe(0);
  expect(emitter.source).toBeUndefined();
});
