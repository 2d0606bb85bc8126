import { channel, subscribe, unsubscribe } from 'node:diagnostics_channel';
import { afterEach, expect, test, vi } from 'vitest';
import { DIAGNOSTICS_CHANNEL, type DiagnosticsMessage, LockClient } from '../../../client/index.js';
import { MAX_CLEAN_UPS } from '../../../client/redis/clean-up.js';
import { lockId } from '../../../contract/lock-id.js';
import { FakeClock } from '../../support/clocks.js';
import { fakeConnection } from './fake-connection.js';
import { makeBench } from './lock-bench.js';

const heard: DiagnosticsMessage[] = [];
const listener = (message: unknown) => heard.push(message as DiagnosticsMessage);

afterEach(() => {
  unsubscribe(DIAGNOSTICS_CHANNEL, listener);
  heard.length = 0;
});

test('lock events are also published on the diagnostics channel, without the lock key', async () => {
  const { grant, log } = makeBench({ store: 'orders' });
  subscribe(DIAGNOSTICS_CHANNEL, listener);
  await (await grant()).release();
  expect(heard.map(({ store, event }) => `${store} ${event.kind}`)).toEqual([
    'orders acquire',
    'orders release',
  ]);
  expect(heard[0]?.event).not.toHaveProperty('keyBase64');
  expect(log.last('acquire')).toHaveProperty('keyBase64');
  unsubscribe(DIAGNOSTICS_CHANNEL, listener);
  expect(channel(DIAGNOSTICS_CHANNEL).hasSubscribers).toBe(false);
});

test('an acquire event carries the current trace id, and omits an invalid one', async () => {
  let id: string | undefined = '4bf92f3577b34da6a3ce929d0e0e4736';
  const { grant, log } = makeBench({ traceId: () => id });
  await grant('lock:a');
  expect(log.last('acquire')).toMatchObject({ traceId: id });
  for (const spoilt of [undefined, '', 'two words', 'x'.repeat(65)]) {
    id = spoilt;
    await grant(`lock:${spoilt}`);
    expect(log.last('acquire')).not.toHaveProperty('traceId');
  }
});

test('a traceId callback that throws does not fail the acquire', async () => {
  const { grant } = makeBench({
    traceId: () => {
      throw new Error('no tracer');
    },
  });
  expect((await grant()).isValid()).toBe(true);
});

test('a lease shorter than workTimeoutMs causes one warning per resource', async () => {
  const { grant, warnings } = makeBench();
  for (const key of ['lock:stock:1', 'lock:stock:2', 'lock:order:1'])
    await grant(key, { leaseMs: 1000, workTimeoutMs: 3000 });
  expect(warnings.map(({ code, message }) => `${code} ${/"(.*?)"/.exec(message)?.[1]}`)).toEqual([
    'lease_shorter_than_work stock',
    'lease_shorter_than_work order',
  ]);
  expect(warnings[0]?.message).toMatch(/lease of 1000 ms.*3000 ms.*watchdog/);
});

test('workTimeoutMs causes a warning if it exceeds a maxHoldMs that cuts a fixed lease short', async () => {
  const { grant, warnings } = makeBench();
  await grant('lock:a', { leaseMs: 5000, maxHoldMs: 1000, workTimeoutMs: 3000 });
  expect(warnings.map(({ code }) => code)).toEqual(['max_hold_shorter_than_work']);
});

test('with a watchdog, workTimeoutMs causes a warning only if it exceeds maxHoldMs', async () => {
  const { grant, warnings } = makeBench();
  await grant('lock:a', { leaseMs: 1000, watchdog: true, workTimeoutMs: 30_000 });
  expect(warnings).toEqual([]);
  await grant('lock:b', { leaseMs: 1000, watchdog: true, maxHoldMs: 10_000, workTimeoutMs: 30_000 });
  expect(warnings.map(({ code }) => code)).toEqual(['max_hold_shorter_than_work']);
});

test('an onWarning callback that throws does not fail the acquire', async () => {
  const { grant } = makeBench({
    onWarning: () => {
      throw new Error('no');
    },
  });
  expect((await grant('lock:a', { leaseMs: 10, workTimeoutMs: 20 })).isValid()).toBe(true);
});

test('a lock id is derived from the store name and the key', async () => {
  const { grant, log } = makeBench({ store: 'orders' });
  await grant('lock:a');
  expect(log.last('acquire').lock).toBe(lockId('orders', 'lock:a'));
});

test.each(['', 'a b', 'ü', 'x'.repeat(65)])('the invalid store name %o is rejected', (store) => {
  expect(() => makeBench({ store })).toThrow(/store must be/);
});

test('events include the ioredis keyPrefix in the lock id and the key, for string and Buffer keys', async () => {
  const redis = fakeConnection();
  redis.options.keyPrefix = 'app:';
  const { grant, log } = makeBench({ redis, keyPrefixes: ['app:lock:'] });
  await grant('lock:stock:1');
  expect(log.last('acquire')).toMatchObject({
    lock: lockId('default', 'app:lock:stock:1'),
    resource: 'stock',
  });
  await grant(Buffer.from([0x6c, 0xff, 0x00]) as unknown as string);
  const full = Buffer.from([0x61, 0x70, 0x70, 0x3a, 0x6c, 0xff, 0x00]);
  expect(log.last('acquire')).toMatchObject({
    lock: lockId('default', full),
    keyBase64: full.toString('base64'),
  });
});

test('the resource is derived from the key without the ioredis keyPrefix, unless a rule matches the prefixed key', async () => {
  const redis = fakeConnection();
  redis.options.keyPrefix = 'app:';
  const { grant, log } = makeBench({ redis, resourceRules: [{ pattern: 'app:lock:a:*', name: 'stored' }] });
  await grant('lock:stock:1');
  expect(log.last('acquire').resource).toBe('stock');
  await grant('lock:a:1');
  expect(log.last('acquire').resource).toBe('stored');
});

test('the resource option overrides resourceRules, which override the name taken from the key', async () => {
  const { grant, log } = makeBench({ resourceRules: [{ pattern: 'lock:stock:*', name: 'goods' }] });
  await grant('lock:stock:1');
  expect(log.last('acquire').resource).toBe('goods');
  const lease = await grant('lock:stock:2', { leaseMs: 1000, resource: 'special\n' });
  expect(lease.resource).toBe('special_');
  expect(log.last('acquire').resource).toBe('special_');
});

test('a key that is too long for an event can be locked, and is omitted from the event', async () => {
  const { grant, log } = makeBench();
  await grant(`lock:${'x'.repeat(2000)}`);
  expect(log.last('acquire')).not.toHaveProperty('keyBase64');
});

test('background releases after failed acquires are capped at MAX_CLEAN_UPS, and the excess is counted', async () => {
  const { client, clock, server } = makeBench();
  server.fate = { kind: 'fail', error: new Error('Connection is closed.') };
  const calls = Array.from({ length: MAX_CLEAN_UPS + 5 }, (_, index) =>
    client.tryAcquire(`lock:${index}`, { leaseMs: 500 }),
  );
  await Promise.all(calls);
  expect(client.stats).toMatchObject({ acquiring: 0, cleanUps: MAX_CLEAN_UPS, cleanUpsDropped: 5 });
  await clock.advance(5000);
  expect(client.stats.cleanUps).toBe(0);
});

test('the background release after a failed acquire is retried until Redis replies', async () => {
  const { client, clock, server } = makeBench();
  const lost = { kind: 'fail', error: new Error('Connection is closed.') } as const;
  server.fates.push({ kind: 'lose', error: new Error('Connection is closed.') }, lost, lost);
  await client.tryAcquire('lock:a', { leaseMs: 30_000 });
  expect(server.leftMs('lock:a')).toBe(30_000);
  await clock.advance(1000);
  expect(server.leftMs('lock:a')).toBeUndefined();
  expect(server.commands).toEqual(['acquire lock:a', 'release lock:a', 'release lock:a', 'release lock:a']);
});

test('an acquire that times out while waiting for a reconnect is never sent, even after the reconnect', async () => {
  const redis = fakeConnection('reconnecting');
  const { client, clock, server, log } = makeBench({ redis });
  const attempt = client.tryAcquire('lock:a', { leaseMs: 1000 });
  await clock.advance(1000);
  expect(await attempt).toMatchObject({ outcome: 'error', reason: 'connection' });
  redis.status = 'ready';
  redis.emit('ready');
  await clock.settle();
  expect(server.commands).toEqual([]);
  expect(log.story).toEqual(['acquire error (connection)']);
});

test('time spent waiting for the connection is not deducted from the lease', async () => {
  const redis = fakeConnection('connecting');
  const { client, clock } = makeBench({ redis });
  const attempt = client.tryAcquire('lock:a', { leaseMs: 1000 });
  await clock.advance(400);
  redis.status = 'ready';
  redis.emit('ready');
  await clock.settle();
  const result = await attempt;
  expect(result.outcome === 'acquired' && result.lease.remainingMs()).toBe(1000);
});

test('an acquire waiting for a reconnect fails at once when the connection ends permanently', async () => {
  const redis = fakeConnection('reconnecting');
  const { client } = makeBench({ redis });
  const attempt = client.tryAcquire('lock:a', { leaseMs: 1000 });
  redis.status = 'end';
  redis.emit('end');
  expect(await attempt).toMatchObject({ outcome: 'error', reason: 'connection' });
});

test('the client fetches Redis’s run id, and removes its connection listeners on close()', async () => {
  const { client, log, redis, clock } = makeBench();
  await clock.settle();
  expect(log.source?.server().id).toBe('a'.repeat(40));
  await client.close();
  expect(['ready', 'close', 'end'].map((name) => redis.listenerCount(name))).toEqual([0, 0, 0]);
});

test('an event encodes the same before and after the Redis connection closes', async () => {
  const redis = fakeConnection();
  const pending: { encode(): unknown }[] = [];
  const emitter = {
    open: () => ({
      emit: (event: { encode(): unknown }) => pending.push(event),
      holdsChanged: () => {},
      close: async () => {},
    }),
  };
  const { grant, clock } = makeBench({ redis, emitter });
  await clock.settle();
  await grant('lock:a');
  const event = pending[0]?.encode();
  expect(event).toHaveProperty('serverUs');
  expect(event).not.toHaveProperty('serverId');
  redis.emit('close');
  expect(pending[0]?.encode()).toEqual(event);
});

test('close() aborts waiting acquires, and returns at its timeout when Redis does not reply', async () => {
  const { client, grant, clock, server, log } = makeBench();
  const lease = await grant('lock:b', { leaseMs: 60_000 });
  lease.signal.addEventListener('abort', () => lease.release());
  server.steal('lock:a', 60_000);
  const waiting = client.acquire('lock:a', { leaseMs: 1000, waitMs: 60_000 }).catch((error) => error);
  await clock.settle();
  server.fate = { kind: 'silence' };
  const closed = client.close({ workMs: 0, timeoutMs: 200 });
  expect(client.close()).toBe(closed);
  await clock.advance(200);
  await closed;
  expect(await waiting).toMatchObject({ id: 'acquire_aborted', reason: 'closed' });
  expect(await waiting).toHaveProperty('message', expect.stringContaining('call close() last'));
  expect(log.closedWithin).toBe(200);
  // The release keeps its own time limit; then nothing is left.
  expect(client.stats.held).toBe(1);
  await clock.advance(800);
  expect(client.stats.held).toBe(0);
  expect(clock.pendingTimers).toBe(0);
});

test('close() lets running work finish under its lock, and returns as soon as it has', async () => {
  const { client, clock, log, server } = makeBench();
  const order: string[] = [];
  const work = client.withLock('lock:a', { leaseMs: 10_000 }, async (lease) => {
    await new Promise<void>((resolve) => void clock.setTimer(resolve, 4000));
    order.push(`worked, ${lease.isValid() ? 'protected' : 'alone'}`);
  });
  await clock.settle();
  const closed = client.close({ workMs: 20_000 }).then(() => order.push('closed'));
  await clock.advance(4000);
  await Promise.all([work, closed]);
  expect(order).toEqual(['worked, protected', 'closed']);
  expect(log.story).toEqual(['acquire acquired', 'release released']);
  expect(server.leftMs('lock:a')).toBeUndefined();
});

test('work that outlasts close() keeps its lock, and its renewals and release are still reported', async () => {
  const { client, clock, server, warnings, log } = makeBench();
  const work = client.withLock('lock:a', { leaseMs: 3000, watchdog: true }, async (lease) => {
    await new Promise<void>((resolve) => void clock.setTimer(resolve, 9000));
    expect(lease.signal.aborted).toBe(false);
  });
  await clock.settle();
  const closed = client.close();
  await clock.advance(1000);
  await closed;
  expect(warnings.map(({ code }) => code)).toEqual(['closed_at_work']);
  expect([log.flushed, log.closedWithin]).toEqual([1, undefined]);
  await clock.advance(7000);
  expect(server.leftMs('lock:a')).toBeGreaterThan(1000);
  await clock.advance(1000);
  await work;
  expect(server.leftMs('lock:a')).toBeUndefined();
  expect(new Set(log.story)).toEqual(new Set(['acquire acquired', 'renew renewed', 'release released']));
  await clock.settle();
  expect([log.closedWithin, clock.pendingTimers]).toEqual([1000, 0]);
});

test('close() waits for the background retry of a release that failed transiently', async () => {
  const { client, clock, grant, server } = makeBench();
  const lease = await grant('lock:a', { leaseMs: 60_000 });
  const lost = { kind: 'fail', error: new Error('Connection is closed.') } as const;
  server.fates.push(lost, lost);
  await lease.release();
  const closed = client.close({ workMs: 5000 });
  await clock.advance(5000);
  await closed;
  expect(server.leftMs('lock:a')).toBeUndefined();
  expect(client.stats).toMatchObject({ cleanUps: 0, cleanUpsDropped: 0 });
});

test('a closing client rejects an acquire made from a lease’s abort listener', async () => {
  const { client, grant, server } = makeBench();
  const lease = await grant('lock:a', { leaseMs: 60_000 });
  const again = new Promise((resolve) => {
    lease.signal.addEventListener('abort', () => resolve(client.tryAcquire('lock:b', { leaseMs: 60_000 })));
  });
  lease.signal.addEventListener('abort', () => lease.release());
  await client.close({ workMs: 0 });
  expect(await again).toMatchObject({ outcome: 'aborted', reason: 'closed' });
  expect(server.leftMs('lock:b')).toBeUndefined();
});

test('after workMs, close() aborts the signals of leases from acquire, and keeps renewing their locks', async () => {
  const { client, clock, grant, server, warnings, log } = makeBench();
  const lease = await grant('lock:a', { leaseMs: 3000, watchdog: true });
  const forgotten = await grant('lock:b', { leaseMs: 60_000 });
  expect(lease.signal.aborted).toBe(false);
  const closed = client.close({ workMs: 5000 });
  await clock.advance(4999);
  expect(lease.isValid()).toBe(true);
  await clock.advance(1001);
  await closed;
  for (const { signal } of [lease, forgotten]) expect(signal.reason).toMatchObject({ id: 'client_closed' });
  expect([lease.isValid(), lease.remainingMs(), lease.loss]).toEqual([false, 0, undefined]);
  expect(warnings.map(({ code }) => code)).toEqual(['closed_at_work']);
  await clock.advance(20_000);
  expect([server.leftMs('lock:a'), server.leftMs('lock:b')]).toEqual([expect.any(Number), 34_000]);
  expect([await lease.release(), await forgotten.release()]).toEqual(Array(2).fill({ outcome: 'released' }));
  await clock.settle();
  expect([log.closedWithin, clock.pendingTimers]).toEqual([1000, 0]);
});

test.each([{ workMs: -1 }, { timeoutMs: Number.NaN }, 10_000 as never])(
  'close() rejects the invalid options %o',
  (options) => {
    expect(() => makeBench().client.close(options)).toThrow(/must be (a number from 0|an object)/);
  },
);

test('a client can be created and closed with only the redis option', async () => {
  const client = new LockClient({ redis: fakeConnection() });
  await client.close();
});

test('flush() asks the emitter at once, and resolves although that emitter never finishes', async () => {
  const clock = new FakeClock();
  const flush = vi.fn(() => new Promise<void>(() => {}));
  const open = () => ({ emit() {}, holdsChanged() {}, flush, close: () => Promise.resolve() });
  const flushed = new LockClient({ redis: fakeConnection(), emitter: { open }, clock }).flush();
  expect(flush).toHaveBeenCalledOnce();
  await clock.advance(500);
  await expect(flushed).resolves.toBeUndefined();
});

test.each([
  ['lock:stock:1', /\(resource stock, lock \w+\)/],
  ['checkout:acme:42', /\(lock \w+\)/],
])('the error for the key %s names its resource only if the client found one', async (key, label) => {
  const { client } = makeBench();
  await client.close();
  await expect(client.acquire(key, { leaseMs: 1000 })).rejects.toThrow(label);
});
