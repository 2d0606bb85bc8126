import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { errorReply } from '../../support/resp-reply.js';
import { startRespStub } from '../../support/resp-stub.js';
import { waitFor } from '../../support/wait-for.js';
import { callsOf, closeClients, realClient } from './real-client.js';

// Field cases about settings, races and names. Ids and sources name the public report.

let server: RedisServer;
let admin: ReturnType<RedisServer['client']>;

beforeAll(async () => {
  server = await startRedis();
  admin = server.client();
});

beforeEach(() => admin.flushall());
afterEach(closeClients);
afterAll(() => server.stop());

const scriptCalls = async () => {
  const stats = await admin.info('commandstats');
  return callsOf(stats, 'evalsha') + callsOf(stats, 'eval');
};

// redisson/redisson#7272, #2714, #1626
test('aborting or releasing in the same tick as the grant leaves no lock and no running watchdog', async () => {
  const { client, log } = realClient(server, { commandTimeoutMs: 10_000 });
  const leaseMs = 1500;
  const rounds = Array.from({ length: 500 }, async (_, index) => {
    const control = new AbortController();
    const acquire = client.tryAcquire(`lock:${index}`, {
      leaseMs,
      watchdog: true,
      signal: control.signal,
    });
    if (index % 2 === 0) setImmediate(() => control.abort());
    const result = await acquire;
    if (result.outcome === 'acquired') await result.lease.release();
    // On a busy machine an answer may take longer than the lease, and is then no grant.
    else expect(['signal', 'slow_reply']).toContain('reason' in result ? result.reason : result.outcome);
  });
  await Promise.all(rounds);
  // Both kinds of rounds did happen.
  expect(log.story).toContain('release released');
  expect(log.story).toContain('acquire aborted (signal)');
  await waitFor(() => client.stats.cleanUps === 0, { what: 'the clean-ups' });
  expect(await admin.keys('lock:*')).toEqual([]);
  expect(client.stats.held).toBe(0);
  // A watchdog that was left would have renewed by now.
  await sleep(leaseMs / 3 + 200);
  expect(log.story.filter((line) => line.startsWith('renew'))).toEqual([]);
});

// redis/redis-py#4279, #4282; redis/redis#15626, #8287
test.each([0, -5, null, '', 2 ** 53, Number.MAX_SAFE_INTEGER, 1e21, '9223372036854775807'])(
  'renew and tryAcquire reject the invalid lease %o without sending a command',
  async (spoilt) => {
    const { client, log } = realClient(server);
    const lease = await client.acquire('lock:a', { leaseMs: 20_000 });
    const before = await scriptCalls();
    await expect(lease.renew(spoilt as number)).rejects.toMatchObject({ id: 'invalid_option' });
    await expect(client.tryAcquire('lock:b', { leaseMs: spoilt as number })).rejects.toMatchObject({
      id: 'invalid_option',
    });
    expect(await scriptCalls()).toBe(before);
    expect(await admin.pttl('lock:a')).toBeGreaterThan(10_000);
    expect(await admin.exists('lock:b')).toBe(0);
    expect(log.story).toEqual(['acquire acquired']);
  },
);

// mike-marcacci/node-redlock#64; redisson/redisson#1098; ionelmc/python-redis-lock#59; antirez/redlock-rb#6
test('a CROSSSLOT error fails acquire with reason cross_slot, without a retry', async () => {
  const stub = await startRespStub({
    handler: (_, { command }) =>
      command.startsWith('EVAL')
        ? errorReply("CROSSSLOT Keys in request don't hash to the same slot")
        : undefined,
  });
  const { client, log } = realClient(stub);
  await expect(client.acquire('lock:a', { leaseMs: 1000, waitMs: 10_000 })).rejects.toMatchObject({
    reason: 'cross_slot',
  });
  expect(log.last('acquire')).toMatchObject({ outcome: 'error', reason: 'cross_slot', attempts: 1 });
  expect(stub.requestsOf('EVALSHA')).toHaveLength(1);
  await closeClients();
  await stub.stop();
});

test.each([
  ['LOADING Redis is loading the dataset in memory', 'loading'],
  ['NOPERM this user has no permissions to run this command', 'no_permission'],
  ["MISCONF Redis can't persist", 'other'],
  ['MASTERDOWN Link with MASTER is down', 'master_down'],
])('tryAcquire reports the Redis error "%s" with reason %s', async (text, reason) => {
  const stub = await startRespStub({
    handler: (_, { command }) => (command.startsWith('EVAL') ? errorReply(text) : undefined),
  });
  const { client } = realClient(stub);
  expect(await client.tryAcquire('lock:a', { leaseMs: 1000 })).toMatchObject({ outcome: 'error', reason });
  await closeClients();
  await stub.stop();
});

// grafana/faro-web-sdk#2016; m-lab/measure-app#153; anomalyco/opentui#829
test.each([-3_600_000, 3_600_000])(
  'a wall clock jump of %i ms during a wait affects neither the acquire nor the reported durations',
  async (jumpMs) => {
    let offsetMs = 0;
    const { systemClock } = await import('../../../contract/clock.js');
    const clock = { ...systemClock(), wallMs: () => Date.now() + offsetMs };
    const { client, log } = realClient(server, { clock });
    const limitMs = 600_000;
    const holder = await client.acquire('lock:a', { leaseMs: limitMs });
    const waiting = client.acquire('lock:a', {
      leaseMs: limitMs,
      waitMs: limitMs,
      deadline: Date.now() + limitMs,
    });
    offsetMs = jumpMs;
    await holder.release();
    const lease = await waiting;
    expect(lease.isValid()).toBe(true);
    await lease.release();
    // A duration that included the jump of an hour would be negative, or far above the limit.
    for (const ms of [log.last('acquire').waitMs, log.last('release').holdMs]) {
      expect(ms).toBeGreaterThanOrEqual(0);
      expect(ms).toBeLessThan(limitMs);
    }
  },
);

// sindresorhus/delay#57; observablehq/runtime#37; immers-space/activitypub-express#43
test('a 24-hour lease and a 60-day wait cause no timer overflow or busy loop', async () => {
  const { client } = realClient(server);
  const warned: unknown[] = [];
  const onWarning = (warning: Error) => warned.push(warning.name);
  process.on('warning', onWarning);
  const lease = await client.acquire('lock:a', { leaseMs: 86_400_000, watchdog: true });
  const control = new AbortController();
  const waiting = client
    .acquire('lock:a', {
      leaseMs: 86_400_000,
      waitMs: 60 * 86_400_000,
      retry: { baseMs: 60_000, capMs: 60_000 },
      signal: control.signal,
    })
    .catch((error) => error);
  await waitFor(() => client.stats.acquiring === 1, { what: 'the waiter' });
  const before = await scriptCalls();
  await new Promise((resolve) => setTimeout(resolve, 100));
  expect((await scriptCalls()) - before).toBeLessThanOrEqual(2);
  control.abort();
  expect(await waiting).toMatchObject({ reason: 'signal' });
  await lease.release();
  process.off('warning', onWarning);
  expect(warned).not.toContain('TimeoutOverflowWarning');
  await expect(client.tryAcquire('lock:b', { leaseMs: 90 * 86_400_000 })).rejects.toMatchObject({
    id: 'invalid_option',
  });
});

test('64 concurrent callers all get one lock, one at a time, with rising fencing tokens', async () => {
  const { client } = realClient(server);
  let inside = 0;
  let most = 0;
  let fences: number[] = [];
  const work = Array.from({ length: 64 }, () =>
    client.withLock(
      'lock:a',
      { leaseMs: 5000, waitMs: 20_000, retry: { baseMs: 2, capMs: 20 } },
      async (lease) => {
        inside += 1;
        most = Math.max(most, inside);
        fences = [...fences, lease.fence ?? 0];
        await new Promise((resolve) => setImmediate(resolve));
        inside -= 1;
      },
    ),
  );
  await Promise.all(work);
  expect(most).toBe(1);
  expect(fences).toHaveLength(64);
  expect(fences).toEqual([...fences].sort((a, b) => a - b));
});

test('binary and hash-tagged keys are stored byte for byte under the connection’s keyPrefix', async () => {
  const redis = server.client({ keyPrefix: 'app:' });
  const { client, log } = realClient({ redis });
  const key = Buffer.from([0xff, 0x00, 0x7b]);
  const lease = await client.acquire(key, { leaseMs: 5000 });
  await client.acquire('lock:{t}:a', { leaseMs: 5000 });
  expect(await admin.exists(Buffer.concat([Buffer.from('app:'), key]), 'app:lock:{t}:a')).toBe(2);
  expect(log.last('acquire').resource).toBe('{t}');
  expect(await lease.check()).toMatchObject({ outcome: 'held' });
  await lease.release();
  expect(await admin.exists(Buffer.concat([Buffer.from('app:'), key]))).toBe(0);
});

test('renew and release still succeed after SCRIPT FLUSH', async () => {
  const { client, log } = realClient(server);
  const lease = await client.acquire('lock:a', { leaseMs: 5000 });
  await admin.script('FLUSH');
  expect(await lease.renew()).toMatchObject({ outcome: 'renewed' });
  await admin.script('FLUSH');
  expect(await lease.release()).toEqual({ outcome: 'released' });
  expect(log.story).toEqual(['acquire acquired', 'renew renewed', 'release released']);
});

// redis-cli and some libraries leave such keys
test('the timeout error of acquire says so when the contended key has no expiry', async () => {
  const { client } = realClient(server);
  await admin.set('lock:a', 'somebody');
  const options = { leaseMs: 1000, waitMs: 20 };
  const refused = await client.acquire('lock:a', options).catch((error: Error) => error);
  expect(refused).toMatchObject({ reason: 'wait_limit', leftMs: null });
  expect(String(refused)).toContain('its key has no expiry');
  await admin.pexpire('lock:a', 60_000);
  const later = await client.acquire('lock:a', options).catch((error: Error) => error);
  expect(later).toMatchObject({ reason: 'wait_limit', leftMs: expect.any(Number) });
  expect(String(later)).not.toContain('expiry');
});
