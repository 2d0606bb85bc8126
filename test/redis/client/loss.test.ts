// Runs again with other versions of Redis.
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { LeaseLostError } from '../../../client/index.js';
import { FakeClock } from '../../support/clocks.js';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { startTcpProxy, type TcpProxy } from '../../support/tcp-proxy.js';
import { waitFor } from '../../support/wait-for.js';
import { callsOf, closeClients, realClient, stall } from './real-client.js';

// Field cases about locks that end while the work goes on. Ids and sources name the public report.

let server: RedisServer;
let proxy: TcpProxy;
let admin: ReturnType<RedisServer['client']>;

beforeAll(async () => {
  server = await startRedis();
  proxy = await startTcpProxy({ target: { port: server.port } });
  admin = server.client();
});

beforeEach(() => admin.flushall());

afterEach(async () => {
  proxy.releaseReplies();
  proxy.delayReplies(0);
  await closeClients();
});

afterAll(async () => {
  await proxy.stop();
  await server.stop();
});

/** So long that no pause of the machine ends it. A test ends it on purpose, in Redis or on the client's clock. */
const LEASE_MS = 600_000;

/** A client whose clock moves only when the test moves it. */
function steppedClient(at: { port: number } = server) {
  const clock = new FakeClock();
  return { ...realClient(at, { clock, commandTimeoutMs: LEASE_MS }), clock };
}

/** Until the local deadline of a lease was told. */
const lost = (log: { story: string[] }, count = 1) =>
  waitFor(() => log.story.filter((line) => line.startsWith('lost')).length >= count, {
    what: 'the loss to be told',
  });

// mike-marcacci/node-redlock#283
test('a watchdog that stalls past its lease reports one loss, aborts the signal once and renews no more', async () => {
  const { client, log, clock } = steppedClient();
  const lease = await client.acquire('lock:a', { leaseMs: LEASE_MS, watchdog: true });
  let aborts = 0;
  lease.signal.addEventListener('abort', () => {
    aborts += 1;
  });
  await admin.pexpire('lock:a', 0);
  clock.stall(1.5 * LEASE_MS);
  await clock.settle();
  await lost(log);
  expect(await lease.release()).toMatchObject({ outcome: 'expired' });
  expect(aborts).toBe(1);
  expect(log.story.filter((line) => line.startsWith('lost'))).toHaveLength(1);
  const tail = log.story.slice(log.story.findIndex((line) => line.startsWith('lost')));
  expect(tail).not.toContain('renew renewed');
});

// swarthy/redis-semaphore#175; leandromoreira/redlock-rb#36
test('a renewal does not recreate a lock that another holder took and released in the meantime', async () => {
  const { client, log, clock } = steppedClient();
  const lease = await client.acquire('lock:a', { leaseMs: LEASE_MS, watchdog: true });
  await admin.del('lock:a');
  const other = await client.acquire('lock:a', { leaseMs: 5000 });
  await other.release();
  await clock.advance(LEASE_MS / 2);
  await lost(log);
  expect(lease.loss).toMatchObject({ by: 'renew', overlapped: true, latestFence: other.fence });
  expect(await admin.exists('lock:a')).toBe(0);
  await lease.release();
  expect(log.last('release')).toMatchObject({ outcome: 'expired', renewals: 0, lost: true });
});

// errorception/redis-lock#38; laravel/framework#26213; twentyhq/twenty#25661
test('repeated releases of an expired lease keep the next holder’s lock, and emit one release event', async () => {
  const { client, log } = realClient(server);
  const first = await client.acquire('lock:a', { leaseMs: LEASE_MS });
  await admin.pexpire('lock:a', 0);
  const second = await client.acquire('lock:a', { leaseMs: LEASE_MS });
  const answers = await Promise.all([first.release(), first.release(), first.release()]);
  expect(answers.map(({ outcome }) => outcome)).toEqual(['stolen', 'stolen', 'stolen']);
  expect(await first.release()).toEqual({ outcome: 'stolen', latestFence: second.fence });
  expect(await second.check()).toMatchObject({ outcome: 'held' });
  expect(log.story.filter((line) => line.startsWith('release'))).toEqual(['release stolen']);
});

// mike-marcacci/node-redlock#309, #169
test('withLock rejects after a loss without waiting for Redis, and releases in the background', async () => {
  // Redis's answers are held back and commands do not time out, so a helper that waited for one would never reject.
  const { client, log, clock } = steppedClient(proxy);
  const work = client.withLock('lock:a', { leaseMs: LEASE_MS }, async (lease) => {
    await admin.pexpire('lock:a', 0);
    proxy.holdReplies();
    clock.stall(LEASE_MS);
    lease.signal.throwIfAborted();
  });
  const error = await work.catch((reason) => reason);
  expect(error).toMatchObject({ name: 'LeaseLostError', by: 'deadline' });
  const evals = callsOf(await admin.info('commandstats'), 'evalsha');
  proxy.releaseReplies();
  await waitFor(() => log.story.at(-1)?.startsWith('release'), { what: 'the release to be told' });
  expect(log.story).toEqual(['acquire acquired', 'lost by deadline', 'release expired']);
  expect(callsOf(await admin.info('commandstats'), 'evalsha') - evals).toBeLessThanOrEqual(1);
});

// mike-marcacci/node-redlock#107, #38, #195; sesamecare/redlock#6
test('acquiring a key that holds a hash fails at once with wrong_type, not as contention', async () => {
  const { client, log } = realClient(server);
  await admin.hset('lock:a', 'field', 'value');
  expect(await client.tryAcquire('lock:a', { leaseMs: 1000 })).toMatchObject({
    outcome: 'error',
    reason: 'wrong_type',
  });
  const waiting = client.acquire('lock:a', { leaseMs: 1000, waitMs: 20_000 });
  await expect(waiting).rejects.toMatchObject({ id: 'acquire_failed', reason: 'wrong_type' });
  expect(log.last('acquire').attempts).toBe(1);
  expect(await admin.hgetall('lock:a')).toEqual({ field: 'value' });
});

// The second half of the case above
test('a held lock that is replaced by a hash is lost, and renew and release report wrong_type', async () => {
  const { client, log } = realClient(server);
  const renewed = await client.acquire('lock:a', { leaseMs: 5000 });
  const released = await client.acquire('lock:b', { leaseMs: 5000 });
  for (const key of ['lock:a', 'lock:b']) await admin.multi().del(key).hset(key, 'f', 'v').exec();
  expect(await renewed.renew()).toMatchObject({ outcome: 'error', reason: 'wrong_type' });
  expect(renewed.isValid()).toBe(false);
  expect(await released.release()).toMatchObject({ outcome: 'error', reason: 'wrong_type' });
  expect(log.story.slice(2)).toEqual([
    'renew error (wrong_type)',
    'lost by renew',
    'lost by release',
    'release error (wrong_type)',
  ]);
  expect(await admin.exists('lock:a', 'lock:b')).toBe(2);
});

// swarthy/redis-semaphore#9; taskforcesh/bullmq#3183, #3056, #489; OptimalBits/bull#308
test('after the event loop stalls past the lease, isValid() and the signal show the loss synchronously', async () => {
  const { client, log } = realClient(server);
  const lease = await client.acquire('lock:a', { leaseMs: 2000, watchdog: true });
  stall(2400);
  expect(lease.isValid()).toBe(false);
  expect(lease.signal.aborted).toBe(true);
  await new Promise((resolve) => setImmediate(resolve));
  expect(log.story.filter((line) => line.startsWith('lost'))).toEqual(['lost by deadline']);
  expect(log.last('lost').loopDelayMs).toBeGreaterThan(2000);
  await lease.release();
});

// kalbasit/ncps#913; blnkfinance/blnk#355
test('withLock releases the lock when the caller aborts during the work', async () => {
  const { client, log } = realClient(server);
  const control = new AbortController();
  const work = client.withLock('lock:a', { leaseMs: 30_000, signal: control.signal }, async () => {
    control.abort(new Error('cancelled'));
    control.signal.throwIfAborted();
  });
  await expect(work).rejects.toThrow('cancelled');
  expect(await admin.exists('lock:a')).toBe(0);
  expect(log.story).toEqual(['acquire acquired', 'release released']);
  expect((await client.tryAcquire('lock:a', { leaseMs: 1000 })).outcome).toBe('acquired');
});

// opsmill/infrahub#9450; redisson/redisson#775; bsm/redislock#94; sewenew/redis-plus-plus#44
test('after FLUSHALL lets a second holder in with a higher fencing token, the first detects the overlap on renewal', async () => {
  const { client, log, clock } = steppedClient();
  const first = await client.acquire('lock:a', { leaseMs: LEASE_MS, watchdog: true });
  await admin.flushall();
  const second = await client.acquire('lock:a', { leaseMs: LEASE_MS });
  expect(second.fence ?? 0).toBeGreaterThan(first.fence ?? 0);
  await clock.advance(LEASE_MS / 2);
  await lost(log);
  expect(first.loss).toMatchObject({ by: 'renew', overlapped: true });
  expect(log.last('lost')).toMatchObject({ fence: first.fence, latestFence: second.fence });
  expect(await first.release()).toMatchObject({ outcome: 'stolen', latestFence: second.fence });
});

// valkey-io/valkey#2651; redis/redis#416, #217
test('every watchdog lease is reported lost when its key expires early, as after a forward jump of Redis’s clock', async () => {
  const { client, log, clock } = steppedClient();
  const leases = await Promise.all(
    Array.from({ length: 50 }, (_, index) =>
      client.acquire(`lock:${index}`, { leaseMs: LEASE_MS, watchdog: true }),
    ),
  );
  await Promise.all(leases.map((_, index) => admin.pexpire(`lock:${index}`, 0)));
  await clock.advance(LEASE_MS / 2);
  await lost(log, 50);
  expect(leases.map((lease) => lease.isValid())).not.toContain(true);
  expect(log.story.filter((line) => line.startsWith('lost'))).toHaveLength(50);
});

// The second half of the case above
test('the next renewal resets a TTL that is too long, as after a backward jump of Redis’s clock', async () => {
  const { client, log, clock } = steppedClient();
  await client.acquire('lock:a', { leaseMs: LEASE_MS, watchdog: true });
  await admin.pexpire('lock:a', 86_400_000);
  await clock.advance(LEASE_MS / 2);
  await waitFor(() => log.story.includes('renew renewed'), { what: 'a renewal' });
  expect(await admin.pttl('lock:a')).toBeLessThanOrEqual(LEASE_MS);
});

test('withLock rejects with LeaseLostError when the work outlives its lease', async () => {
  const { client, clock } = steppedClient();
  const work = client.withLock('lock:a', { leaseMs: LEASE_MS }, () => clock.stall(LEASE_MS));
  await expect(work).rejects.toBeInstanceOf(LeaseLostError);
});

test('a release event estimates the end of the work on Redis’s clock, never later than the release itself', async () => {
  const { client, log } = realClient(proxy);
  proxy.delayReplies(30);
  const lease = await client.acquire('lock:a', { leaseMs: 5000 });
  const [seconds, micros] = await admin.time();
  const beforeUs = Number(seconds) * 1_000_000 + Number(micros);
  await lease.release();
  const release = log.last('release');
  expect(release.settledUs).toBeLessThanOrEqual(release.serverUs ?? 0);
  // The bound errs by no more than one round trip.
  expect(release.settledUs ?? 0).toBeGreaterThan(beforeUs - 200_000);
});
