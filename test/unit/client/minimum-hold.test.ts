import { expect, test } from 'vitest';
import { makeBench } from './lock-bench.js';

const CRON = { leaseMs: 10_000, holdAtLeastMs: 3000 } as const;

test('a lock with holdAtLeastMs stays taken after the work, and is free when that time has passed', async () => {
  const { client, clock, server, log } = makeBench();
  await client.withLock('lock:cron', CRON, () => clock.advance(20));
  expect(log.story).toEqual(['acquire acquired', 'release released']);
  expect(log.last('release')).toMatchObject({ holdMs: 20, lost: false });
  expect(client.stats).toMatchObject({ held: 0, cleanUps: 0 });
  expect(server.leftMs('lock:cron')).toBe(2980);
  expect(await client.tryAcquire('lock:cron', CRON)).toEqual({ outcome: 'contended', leftMs: 2980 });
  await clock.advance(2980);
  // Redis keeps a key through the last millisecond of its life.
  expect(await client.tryAcquire('lock:cron', CRON)).toEqual({ outcome: 'contended', leftMs: 0 });
  await clock.advance(1);
  expect((await client.tryAcquire('lock:cron', CRON)).outcome).toBe('acquired');
});

test('work that lasts for all of holdAtLeastMs frees the lock immediately on release', async () => {
  const { client, clock, server } = makeBench();
  await client.withLock('lock:cron', CRON, () => clock.advance(3000));
  expect(server.leftMs('lock:cron')).toBeUndefined();
});

test('a renewal in flight during the release does not keep the lock beyond holdAtLeastMs', async () => {
  const { grant, clock, server } = makeBench();
  const lease = await grant('lock:cron', { ...CRON, holdAtLeastMs: 4000, watchdog: true });
  server.fates.push({ kind: 'answer', replyMs: 200 });
  await clock.advance(3400);
  expect(await lease.release()).toEqual({ outcome: 'released' });
  await clock.advance(300);
  expect(server.leftMs('lock:cron')).toBe(300);
});

test('a failed release is retried, and the lock still stays taken for holdAtLeastMs', async () => {
  const { grant, clock, server, log } = makeBench();
  const lease = await grant('lock:cron', CRON);
  server.fates.push({ kind: 'fail', error: new Error('Connection is closed.') });
  expect((await lease.release()).outcome).toBe('unknown');
  await clock.advance(1000);
  expect(server.leftMs('lock:cron')).toBe(2000);
  expect(log.story).toEqual(['acquire acquired', 'release unknown (connection)']);
});

test('a release delayed by a reconnect does not keep the lock beyond holdAtLeastMs', async () => {
  const { grant, clock, server, redis } = makeBench({ commandTimeoutMs: 5000 });
  const lease = await grant('lock:cron', CRON);
  redis.status = 'reconnecting';
  const released = lease.release();
  await clock.advance(2500);
  redis.status = 'ready';
  redis.emit('ready');
  expect(await released).toEqual({ outcome: 'released' });
  expect(server.leftMs('lock:cron')).toBe(500);
});

test('releasing a stolen lock with holdAtLeastMs does not change the new holder’s TTL', async () => {
  const { grant, server } = makeBench();
  const lease = await grant('lock:cron', CRON);
  server.steal('lock:cron', 9000);
  expect((await lease.release()).outcome).toBe('stolen');
  expect(server.leftMs('lock:cron')).toBe(9000);
});

test('tryAcquire rejects a holdAtLeastMs that is longer than leaseMs', async () => {
  const { client } = makeBench();
  await expect(client.tryAcquire('lock:cron', { leaseMs: 1000, holdAtLeastMs: 1001 })).rejects.toThrow(
    /holdAtLeastMs, at most leaseMs, must be a number from 0 to 1000 ms, not 1001/,
  );
  expect(() => makeBench({ defaults: { holdAtLeastMs: 60_000 } })).not.toThrow();
});
