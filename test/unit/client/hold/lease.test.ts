import { inspect } from 'node:util';
import { expect, test } from 'vitest';
import { LeaseLostError } from '../../../../client/index.js';
import { ownerDigest } from '../../../../contract/lock-id.js';
import { makeBench, notingTokens } from '../lock-bench.js';

test('a lease is invalid right after an event loop stall past its deadline, before any timer fires', async () => {
  const { grant, clock, log } = makeBench();
  const lease = await grant();
  const { signal } = lease;
  clock.stall(3000);
  expect(lease.isValid()).toBe(false);
  expect(lease.remainingMs()).toBe(0);
  expect(signal.aborted).toBe(true);
  await clock.settle();
  expect(log.story).toEqual(['acquire acquired', 'lost by deadline']);
  expect(log.last('lost').loopDelayMs).toBeGreaterThan(2900);
});

test('reading lease.signal after an event loop stall past the deadline returns an aborted signal', async () => {
  const { grant, clock } = makeBench();
  const lease = await grant();
  clock.stall(1000);
  expect(lease.signal.aborted).toBe(true);
  expect(lease.signal.reason).toBeInstanceOf(LeaseLostError);
});

test('a lease’s signal aborts at the deadline even if Redis does not reply, and keeps the reason of a release', async () => {
  const { grant, clock, server } = makeBench();
  const lost = await grant('lock:a');
  const kept = await grant('lock:b');
  const { signal } = kept;
  await kept.release();
  server.fate = { kind: 'silence' };
  let aborted = 0;
  lost.signal.addEventListener('abort', () => {
    aborted += 1;
  });
  await clock.advance(1000);
  expect(aborted).toBe(1);
  expect(signal.reason).toMatchObject({ id: 'lease_released' });
});

test('repeated and concurrent release() calls send one command and share its result', async () => {
  const { grant, server, log } = makeBench();
  const lease = await grant();
  const answers = await Promise.all([lease.release(), lease.release(), lease.release()]);
  expect(answers).toEqual([{ outcome: 'released' }, { outcome: 'released' }, { outcome: 'released' }]);
  expect(await lease.release()).toEqual({ outcome: 'released' });
  expect(server.commands).toEqual(['acquire lock:stock:1', 'release lock:stock:1']);
  expect(log.story).toEqual(['acquire acquired', 'release released']);
  expect(lease.isValid()).toBe(false);
  expect(await lease.check()).toEqual({ outcome: 'ended' });
  expect(await lease.renew()).toEqual({ outcome: 'ended' });
});

test('a release that fails on a closed connection returns unknown, and is retried in the background', async () => {
  const { grant, clock, server, log, client } = makeBench({ commandTimeoutMs: 200 });
  const lease = await grant('lock:a', { leaseMs: 60_000 });
  server.fates.push({ kind: 'fail', error: new Error('Connection is closed.') });
  expect(await lease.release()).toMatchObject({ outcome: 'unknown', reason: 'connection' });
  await clock.advance(1000);
  expect(log.story).toEqual(['acquire acquired', 'release unknown (connection)']);
  expect(server.leftMs('lock:a')).toBeUndefined();
  expect(client.stats).toMatchObject({ held: 0, cleanUps: 0 });
});

test('"await using" releases the lease at the end of the block', async () => {
  const { client, server } = makeBench();
  {
    await using lease = await client.acquire('lock:a', { leaseMs: 1000 });
    expect(lease.isValid()).toBe(true);
  }
  expect(server.leftMs('lock:a')).toBeUndefined();
});

test('with fence: false the lease has no fencing token, and reportFence() throws', async () => {
  const { grant, log } = makeBench();
  const lease = await grant('lock:a', { leaseMs: 1000, fence: false });
  expect(lease.fence).toBeNull();
  expect(() => lease.reportFence('accepted', 1)).toThrow(/fence: true/);
  expect(log.last('acquire')).not.toHaveProperty('fence');
});

test.each([-1, 1.5, Number.NaN, '7'])('reportFence() rejects the invalid fencing token %o', async (seen) => {
  const { grant } = makeBench();
  const lease = await grant();
  expect(() => lease.reportFence('accepted', seen as number)).toThrow(/whole number/);
});

test('a printed lease or event does not show the token, and a LeaseLostError does not show the key', async () => {
  const tokens: string[] = [];
  const { grant, log, clock } = makeBench({ wrapScripts: notingTokens(tokens) });
  const lease = await grant('lock:customer:77', { leaseMs: 1000 });
  await clock.advance(1000);
  const shown =
    inspect([lease, lease.loss, log.events], { depth: 10, showHidden: true }) +
    JSON.stringify([lease, lease.loss]);
  expect(tokens).toHaveLength(1);
  expect(shown).not.toContain(tokens[0]);
  expect(shown).toContain(ownerDigest(tokens[0] ?? ''));
  expect(inspect(lease.loss)).not.toContain('customer:77');
});

test('a release event estimates the end of the work on Redis’s clock, never late and at most one round trip early', async () => {
  const { grant, clock, server, log } = makeBench();
  const lease = await grant();
  await clock.advance(300);
  const settledUs = server.serverUs;
  server.fate = { kind: 'answer', replyMs: 40 };
  const release = lease.release();
  await clock.advance(40);
  await release;
  const told = log.last('release').settledUs ?? 0;
  expect(told).toBeLessThanOrEqual(settledUs);
  expect(settledUs - told).toBeLessThanOrEqual(40_000);
});

test('a heartbeat lists every hold, including a lost one until its release completes', async () => {
  const { grant, clock, log } = makeBench();
  const lease = await grant('lock:stock:1', { leaseMs: 1000, watchdog: false });
  await grant('lock:b', { leaseMs: 5000 });
  await clock.advance(1200);
  const holds = [...(log.source?.holds() ?? [])];
  expect(holds).toHaveLength(2);
  expect(holds[0]).toMatchObject({ resource: 'stock', fence: 41, leaseMs: 1000, leftMs: 0, renewals: 0 });
  expect(holds[0]?.keyBase64).toBe(Buffer.from('lock:stock:1').toString('base64'));
  expect(log.source?.shortestLeaseMs()).toBe(1000);
  await lease.release();
  expect(log.source?.holdCount()).toBe(1);
  expect(log.source?.shortestLeaseMs()).toBe(5000);
});

test('iterating over the held locks across ticks skips only those that were released meanwhile', async () => {
  const { grant, clock, log } = makeBench();
  const leases = [await grant('lock:a'), await grant('lock:b'), await grant('lock:c')];
  const grants = [...(log.source?.holds() ?? [])];
  const reader = log.source?.holds()[Symbol.iterator]();
  expect(reader?.next().value).toEqual(grants[0]);
  await leases[0]?.release();
  await leases[1]?.release();
  await clock.advance(10);
  const { leftMs = 0, ...rest } = grants[2] ?? {};
  expect(reader?.next().value).toEqual({ ...rest, leftMs: leftMs - 10 });
  expect(reader?.next().done).toBe(true);
});

test('a heartbeat reports 0 ms left for a lock that a check found lost before its deadline', async () => {
  const { grant, server, log } = makeBench();
  const lease = await grant('lock:a', { leaseMs: 5000 });
  server.delete('lock:a');
  await lease.check();
  expect([...(log.source?.holds() ?? [])]).toMatchObject([{ leaseMs: 5000, leftMs: 0 }]);
});

test('the client notifies its event emitter when it goes from no lock to one, or its shortest lease gets shorter, but not on every acquire or release', async () => {
  const { grant, log } = makeBench();
  const first = await grant('lock:a', { leaseMs: 1000 });
  expect(log.holdChanges).toBe(1);
  const second = await grant('lock:b', { leaseMs: 1000 });
  expect(log.holdChanges).toBe(1);
  await second.renew(500);
  expect(log.holdChanges).toBe(2);
  await second.release();
  await first.release();
  expect(log.holdChanges).toBe(2);
  await grant('lock:c', { leaseMs: 1000 });
  expect(log.holdChanges).toBe(3);
});

test('after the shortest lease is released, the event emitter reads the shortest remaining lease, and is notified when a shorter one is acquired', async () => {
  const { grant, log } = makeBench();
  await grant('lock:a', { leaseMs: 5000 });
  const short = await grant('lock:b', { leaseMs: 1000 });
  await short.release();
  expect(log.source?.shortestLeaseMs()).toBe(5000);
  await grant('lock:c', { leaseMs: 2000 });
  expect(log.holdChanges).toBe(3);
  expect(log.source?.shortestLeaseMs()).toBe(2000);
});

test('a failed release is retried for the length of the renewed lease, not only the original one', async () => {
  const { grant, clock, server } = makeBench();
  const lease = await grant('lock:a', { leaseMs: 1000, maxHoldMs: 60_000 });
  await lease.renew(20_000);
  server.fate = { kind: 'fail', error: new Error('Connection is closed.') };
  expect((await lease.release()).outcome).toBe('unknown');
  await clock.advance(10_000);
  expect(server.leftMs('lock:a')).toBe(10_000);
  server.fate = { kind: 'answer' };
  await clock.advance(1000);
  expect(server.leftMs('lock:a')).toBeUndefined();
});

test('a renewal that shortens the lease is assumed to have applied when its reply is lost', async () => {
  const { grant, server, clock, log } = makeBench();
  const lease = await grant('lock:a', { leaseMs: 60_000 });
  server.fates.push({ kind: 'lose', error: new Error('Command timed out') });
  expect(await lease.renew(500)).toMatchObject({ outcome: 'unknown', reason: 'command_timeout' });
  expect(lease.remainingMs()).toBe(500);
  await clock.advance(500);
  expect(log.story.at(-1)).toBe('lost by deadline');
});

test('a release that finds a key of another type returns wrong_type, and reports the lock as lost', async () => {
  const { grant, log } = makeBench({
    wrapScripts: (scripts) => ({ ...scripts, release: async () => ({ word: 'wrong_type', of: 'lock' }) }),
  });
  const lease = await grant();
  expect(await lease.release()).toEqual({ outcome: 'error', reason: 'wrong_type' });
  expect(log.story).toEqual(['acquire acquired', 'lost by release', 'release error (wrong_type)']);
});

test('release() called from an abort listener that an outer release() triggered shares the outer call’s promise', async () => {
  const { clock, grant, server, log } = makeBench();
  const lease = await grant('lock:a', { leaseMs: 100 });
  let inner: Promise<unknown> | undefined;
  lease.signal.addEventListener('abort', () => {
    inner = lease.release();
  });
  // The event loop stood still: the deadline has passed, and no timer has told it.
  clock.stall(150);
  const outer = lease.release();
  expect(inner).toBe(outer);
  await outer;
  expect(server.commands.filter((command) => command.startsWith('release'))).toHaveLength(1);
  expect(log.story).toEqual(['acquire acquired', 'lost by deadline', 'release expired']);
});
