import { getEventListeners } from 'node:events';
import { describe, expect, test } from 'vitest';
import { REPLY_GRACE_MS } from '../../../client/index.js';
import { hasMinimumHold } from '../../../contract/token-mark.js';
import { makeBench, notingTokens } from './lock-bench.js';

function reply(text: string): Error {
  const error = new Error(text);
  error.name = 'ReplyError';
  return error;
}

test('tryAcquire on a held lock returns contended at once, with the holder’s remaining lease', async () => {
  const { client, server } = makeBench();
  server.steal('lock:a', 700);
  // @ts-expect-error The type refuses waitMs, which a program without types can still pass.
  expect(await client.tryAcquire('lock:a', { leaseMs: 1000, waitMs: 5000 })).toEqual({
    outcome: 'contended',
    leftMs: 700,
  });
  expect(server.commands).toHaveLength(1);
});

test('acquire without waitMs throws LockContendedError on a held lock, and the message omits the key', async () => {
  const { client, server } = makeBench();
  server.steal('lock:secret-customer-7');
  const error = await client.acquire('lock:secret-customer-7', { leaseMs: 1000 }).catch((reason) => reason);
  expect(error).toMatchObject({
    name: 'LockContendedError',
    id: 'acquire_contended',
    outcome: 'contended',
    leftMs: 10_000,
  });
  expect(error.message).not.toContain('customer');
  expect(error.message).toContain(error.lock);
});

test('a waiter gets the lock when it becomes free', async () => {
  const { client, clock, server, log } = makeBench();
  server.steal('lock:a', 300);
  const acquire = client.acquire('lock:a', { leaseMs: 1000, waitMs: 2000 });
  await clock.advance(900);
  expect((await acquire).isValid()).toBe(true);
  expect(log.last('acquire')).toMatchObject({ outcome: 'acquired', mode: 'wait' });
});

test('acquire’s retry delays grow, stay under capMs and are jittered', async () => {
  const { client, clock, server } = makeBench();
  server.steal('lock:a', 60_000);
  const times: number[] = [];
  server.onCommand = () => times.push(clock.monoMs());
  const retry = { baseMs: 10, capMs: 200 };
  const acquire = client.acquire('lock:a', { leaseMs: 1000, waitMs: 4000, retry }).catch(() => {});
  await clock.advance(4000);
  await acquire;
  const pauses = times.slice(1).map((time, index) => time - (times[index] ?? 0));
  expect(pauses[0]).toBeLessThanOrEqual(10);
  expect(Math.max(...pauses)).toBeGreaterThan(100);
  expect(Math.max(...pauses)).toBeLessThanOrEqual(200);
  expect(new Set(pauses).size).toBeGreaterThan(10);
});

test('acquire makes a final attempt when waitMs runs out, even if its retry delay is longer', async () => {
  const { client, clock, server } = makeBench({ random: () => 0.999999 });
  server.steal('lock:a', 95);
  const acquire = client.acquire('lock:a', {
    leaseMs: 1000,
    waitMs: 100,
    retry: { baseMs: 60_000, capMs: 60_000 },
  });
  await clock.advance(100);
  await expect(acquire).resolves.toBeDefined();
  expect(server.commands).toHaveLength(2);
});

test('acquire gives up after waitMs plus a grace period when Redis does not reply', async () => {
  const { client, clock, server, log } = makeBench();
  server.fate = { kind: 'silence' };
  const acquire = client.acquire('lock:a', { leaseMs: 10_000, waitMs: 300 }).catch((error) => error);
  await clock.advance(300 + REPLY_GRACE_MS);
  expect(await acquire).toMatchObject({ id: 'acquire_unknown', reason: 'command_timeout' });
  expect(log.last('acquire').waitMs).toBe(300 + REPLY_GRACE_MS);
});

test('tryAcquire returns unknown at the command timeout when Redis does not reply, and sends a release', async () => {
  const { client, clock, server } = makeBench({ commandTimeoutMs: 200 });
  server.fate = { kind: 'silence' };
  const attempt = client.tryAcquire('lock:a', { leaseMs: 10_000 });
  await clock.advance(200);
  expect(await attempt).toMatchObject({ outcome: 'unknown', reason: 'command_timeout' });
  expect(server.commands).toEqual(['acquire lock:a', 'release lock:a']);
});

test('the error for a reply that outlasted its lease names leaseMs, and not waitMs', async () => {
  const { client, server, clock } = makeBench();
  server.fates.push({ kind: 'answer', replyMs: 50 });
  const message = client.acquire('lock:a', { leaseMs: 30, waitMs: 1000 }).catch(String);
  await clock.advance(100);
  expect(await message).toContain('Raise leaseMs');
  expect(await message).not.toContain('waitMs');
});

test('tryAcquire fails with slow_reply and releases the key when the reply takes as long as the lease', async () => {
  const { client, clock, server, log } = makeBench();
  server.fates.push({ kind: 'answer', replyMs: 150 });
  const attempt = client.tryAcquire('lock:a', { leaseMs: 150 });
  await clock.advance(150);
  expect(await attempt).toEqual({ outcome: 'timeout', reason: 'slow_reply' });
  expect(log.story).toEqual(['acquire timeout (slow_reply)']);
  expect(server.commands).toEqual(['acquire lock:a', 'release lock:a']);
});

test('a lease counts from when the acquire was sent, not from its reply', async () => {
  const { client, clock, server } = makeBench();
  server.fates.push({ kind: 'answer', replyMs: 300 });
  const attempt = client.tryAcquire('lock:a', { leaseMs: 1000 });
  await clock.advance(300);
  const result = await attempt;
  expect(result.outcome === 'acquired' && result.lease.remainingMs()).toBe(700);
});

test('a lock granted too late for the work to finish before the deadline is released, and the call times out', async () => {
  const { client, clock, server, log } = makeBench();
  server.fates.push({ kind: 'answer', replyMs: 60 });
  const options = { leaseMs: 1000, deadline: clock.wallMs() + 100, workTimeoutMs: 50 };
  const attempt = client.tryAcquire('lock:a', options);
  await clock.advance(60);
  expect(await attempt).toEqual({ outcome: 'timeout', reason: 'deadline' });
  await clock.settle();
  expect(server.leftMs('lock:a')).toBeUndefined();
  expect(log.story).toEqual(['acquire timeout (deadline)']);
});

test('tryAcquire with a deadline in the past times out without sending a command', async () => {
  const { client, clock, server } = makeBench();
  const options = { leaseMs: 1000, deadline: new Date(clock.wallMs() - 1) };
  expect(await client.tryAcquire('lock:a', options)).toEqual({ outcome: 'timeout', reason: 'deadline' });
  expect(server.commands).toEqual([]);
});

test('acquire stops waiting at its deadline when that comes before waitMs', async () => {
  const { client, clock, server, log } = makeBench();
  server.steal('lock:a', 60_000);
  const options = { leaseMs: 1000, waitMs: 10_000, deadline: clock.wallMs() + 500 };
  const acquire = client.acquire('lock:a', options).catch((error) => error);
  await clock.advance(500);
  expect(await acquire).toMatchObject({ id: 'acquire_timeout', reason: 'deadline' });
  expect(log.last('acquire').waitMs).toBeLessThanOrEqual(500);
});

test.each([3_600_000, -3_600_000])(
  'a wall clock jump of %i ms affects neither the lease nor the reported wait and hold times',
  async (jumpMs) => {
    const { client, clock, server, log } = makeBench();
    server.steal('lock:a', 1000);
    const acquire = client.acquire('lock:a', {
      leaseMs: 5000,
      waitMs: 3000,
      deadline: clock.wallMs() + 2900,
    });
    await clock.advance(500);
    clock.jumpWall(jumpMs);
    await clock.advance(1500);
    const lease = await acquire;
    clock.jumpWall(-2 * jumpMs);
    await clock.advance(2000);
    expect(lease.isValid()).toBe(true);
    await lease.release();
    expect(log.last('acquire').waitMs).toBeGreaterThanOrEqual(1000);
    expect(log.last('acquire').waitMs).toBeLessThanOrEqual(2000);
    expect(log.last('release').holdMs).toBeGreaterThanOrEqual(2000);
    expect(log.last('release').holdMs).toBeLessThanOrEqual(3000);
  },
);

test.each([
  'LOADING Redis is loading',
  'READONLY replica',
  'CLUSTERDOWN The cluster is down',
  'OOM command not allowed',
])('acquire retries after the transient error %s', async (text) => {
  const { client, clock, server, log } = makeBench();
  server.fates.push({ kind: 'fail', error: reply(text) }, { kind: 'fail', error: reply(text) });
  const acquire = client.acquire('lock:a', { leaseMs: 1000, waitMs: 1000 });
  await clock.advance(1000);
  await acquire;
  expect(log.last('acquire')).toMatchObject({ outcome: 'acquired', attempts: 3 });
  expect(server.commands.filter((command) => command.startsWith('release'))).toEqual([]);
});

test.each([
  ['CROSSSLOT Keys in request', 'cross_slot'],
  ['NOPERM this user has no permissions', 'no_permission'],
  ['NOAUTH Authentication required.', 'no_auth'],
  ['WRONGTYPE Operation against a key', 'wrong_type'],
])('acquire fails without a retry on the permanent error %s', async (text, reason) => {
  const { client, server, log } = makeBench();
  server.fate = { kind: 'fail', error: reply(text) };
  const error = await client.acquire('lock:a', { leaseMs: 1000, waitMs: 60_000 }).catch((fault) => fault);
  expect(error).toMatchObject({ id: 'acquire_failed', outcome: 'error', reason });
  expect(error.cause.message).toBe(text);
  expect(log.story).toEqual([`acquire error (${reason})`]);
  expect(server.commands).toEqual(['acquire lock:a']);
});

test('acquire reports a Redis error that lasts until waitMs as that error, not as contention', async () => {
  const { client, clock, server, log } = makeBench();
  server.fate = { kind: 'fail', error: reply('LOADING Redis is loading') };
  const acquire = client.acquire('lock:a', { leaseMs: 1000, waitMs: 200 }).catch((fault) => fault);
  await clock.advance(200);
  expect(await acquire).toMatchObject({ outcome: 'error', reason: 'loading' });
  expect(log.story).toEqual(['acquire error (loading)']);
});

test('tryAcquire sends a release when it times out, and another one when a late reply shows that Redis granted the lock', async () => {
  const { client, clock, server } = makeBench({ commandTimeoutMs: 100 });
  server.fates.push({ kind: 'answer', replyMs: 300 });
  const attempt = client.tryAcquire('lock:a', { leaseMs: 10_000 });
  await clock.advance(100);
  expect((await attempt).outcome).toBe('unknown');
  await clock.advance(300);
  expect(server.commands).toEqual(['acquire lock:a', 'release lock:a', 'release lock:a']);
});

describe('an acquire that is resent after a reconnect and gets an error reply', () => {
  const resent = () => {
    const bench = makeBench();
    bench.server.fates.push({ kind: 'lose', error: reply('MASTERDOWN Link with MASTER is down') });
    bench.server.onCommand = () => {
      bench.server.onCommand = () => {};
      bench.redis.emit('close');
    };
    return bench;
  };

  test('returns unknown and releases the key, because the first send may have been granted', async () => {
    const { client, server } = resent();
    expect(await client.tryAcquire('lock:a', { leaseMs: 1000 })).toMatchObject({ outcome: 'unknown' });
    expect(server.commands).toEqual(['acquire lock:a', 'release lock:a']);
    expect(server.leftMs('lock:a')).toBeUndefined();
  });

  test('counts its lease from the first send when a retry finds that the first send took the lock', async () => {
    const { client, clock, server } = resent();
    const acquiring = client.acquire('lock:a', { leaseMs: 1000, waitMs: 500 });
    await clock.advance(500);
    const lease = await acquiring;
    expect(server.commands).toEqual(['acquire lock:a', 'acquire lock:a']);
    expect(lease.remainingMs()).toBeLessThanOrEqual(server.leftMs('lock:a') ?? 0);
  });
});

test('a timed-out acquire that Redis executes late, just before the connection closes, is still released', async () => {
  const tokens: string[] = [];
  const { client, clock, server, redis } = makeBench({ wrapScripts: notingTokens(tokens) });
  server.fate = { kind: 'fail', error: new Error('Command timed out') };
  expect((await client.tryAcquire('lock:a', { leaseMs: 1000 })).outcome).toBe('unknown');
  await clock.advance(1900);
  server.fate = { kind: 'answer' };
  const args = { key: 'lock:a', fenceKey: null, token: tokens[0] ?? '', leaseMs: 2000, fenceTtlMs: 1 };
  await server.scripts.acquire(redis, args);
  redis.emit('close');
  await clock.advance(1900);
  expect(server.leftMs('lock:a')).toBeUndefined();
});

test('tryAcquire uses the original bytes of a Buffer key that the caller modifies afterwards', async () => {
  const { client, server } = makeBench();
  const key = Buffer.from('lock:1');
  const results = Array.from({ length: 3 }, (_, at) => {
    key.write(String(at), 5);
    return client.tryAcquire(key, { leaseMs: 1000 });
  });
  expect((await Promise.all(results)).map(({ outcome }) => outcome)).toEqual(Array(3).fill('acquired'));
  expect(server.commands).toEqual(['acquire lock:0', 'acquire lock:1', 'acquire lock:2']);
});

test('a lock token encodes whether holdAtLeastMs is set, without growing longer', async () => {
  const tokens: string[] = [];
  const { grant } = makeBench({ wrapScripts: notingTokens(tokens) });
  await grant('lock:a', { leaseMs: 1000 });
  await grant('lock:b', { leaseMs: 1000, holdAtLeastMs: 500 });
  expect(tokens.map(hasMinimumHold)).toEqual([false, true]);
  expect(tokens[1]).toMatch(/^(rle~)?[A-Za-z0-9_-]{24}$/);
});

test('each acquire call has its own token, and reuses it for its retries', async () => {
  const tokens: string[] = [];
  const { client, clock, server } = makeBench({ wrapScripts: notingTokens(tokens) });
  server.steal('lock:a', 60_000);
  const calls = [1, 2].map(() => client.acquire('lock:a', { leaseMs: 1000, waitMs: 300 }).catch(() => {}));
  await clock.advance(300);
  await Promise.all(calls);
  expect(new Set(tokens).size).toBe(2);
  expect(tokens.length).toBeGreaterThan(4);
  // 24 characters of base64url are 144 bits.
  for (const token of tokens) expect(token).toMatch(/^(rle~)?[A-Za-z0-9_-]{24}$/);
});

test('no timer remains after an acquire has timed out', async () => {
  const { client, clock, server } = makeBench();
  server.steal('lock:a', 60_000);
  const acquire = client.acquire('lock:a', { leaseMs: 1000, waitMs: 100 }).catch(() => {});
  await clock.advance(100);
  await acquire;
  await clock.advance(2000);
  expect(clock.pendingTimers).toBe(0);
});

test('finished acquire calls leave no listener on a shared AbortSignal', async () => {
  const { client, clock, server } = makeBench();
  const { signal } = new AbortController();
  await client.tryAcquire('lock:a', { leaseMs: 1000, signal });
  server.steal('lock:b', 60_000);
  await client.tryAcquire('lock:b', { leaseMs: 1000, signal });
  const waiting = client.acquire('lock:b', { leaseMs: 1000, waitMs: 50, signal }).catch(() => {});
  await clock.advance(50);
  await waiting;
  expect(getEventListeners(signal, 'abort')).toEqual([]);
});
