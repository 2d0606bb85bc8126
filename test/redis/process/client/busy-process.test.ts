import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from 'vitest';
import { createLockConnection, Redlock } from '../../../../client/index.js';
import { startCluster } from '../../../support/redis-cluster.js';
import { startRedis } from '../../../support/redis-server.js';
import { waitFor } from '../../../support/wait-for.js';
import { closeClients, realClient } from '../../client/real-client.js';

const commandTimeoutMs = 500;
const LONG = { leaseMs: 60_000 };
let server: Awaited<ReturnType<typeof startRedis>>;

beforeAll(async () => {
  server = await startRedis();
});
afterEach(async () => {
  await closeClients();
  await server.client().flushall();
});
afterAll(() => server.stop());

/** Blocks the event loop right after the call, by default beyond the limit of the socket. Timers are the first to run then. */
async function stallDuring<Result>(call: () => Promise<Result>, ms = 3.2 * commandTimeoutMs) {
  await nextTurn();
  const result = call();
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
  return result;
}

function connect(port = server.port) {
  const errors: Error[] = [];
  const onError = (error: Error) => errors.push(error);
  const redis = createLockConnection({ host: '127.0.0.1', port, commandTimeoutMs, onError });
  onTestFinished(() => redis.disconnect());
  return { redis, errors };
}

async function readyClient() {
  const { redis, errors } = connect();
  const made = realClient({ redis }, { commandTimeoutMs });
  await made.client.withLock('lock:warm', { ...LONG, waitMs: 60_000 }, (lease) => lease.renew());
  return { ...made, errors };
}

test.each(['known', 'flushed'])(
  'an event loop stall beyond the command timeout fails no command and keeps the connection (Lua scripts %s in Redis)',
  async (scripts) => {
    const { client, errors } = await readyClient();
    const [first, second, third] = await Promise.all(
      [1, 2, 3].map((n) => client.acquire(`lock:a:${n}`, LONG)),
    );
    if (scripts === 'flushed') await server.client().script('FLUSH');
    const results = await stallDuring(() =>
      Promise.all([first?.renew(), second?.check(), third?.release(), client.tryAcquire('lock:a:4', LONG)]),
    );
    expect(results.map((result) => result?.outcome)).toEqual(['renewed', 'held', 'released', 'acquired']);
    expect(errors).toEqual([]);
    await closeClients();
  },
);

test('acquire gets a free lock despite an event loop stall beyond waitMs, and the lease counts from the send', async () => {
  const { client } = await readyClient();
  const lease = await stallDuring(() => client.acquire('lock:b', { ...LONG, waitMs: 10 }), 400);
  expect(lease.remainingMs()).toBeLessThanOrEqual(LONG.leaseMs - 400);
});

test('tryAcquire fails with slow_reply when the event loop stalls for longer than the lease', async () => {
  const { client } = await readyClient();
  const result = await stallDuring(() => client.tryAcquire('lock:c', { leaseMs: 200 }), 600);
  expect(result).toEqual({ outcome: 'timeout', reason: 'slow_reply' });
});

test('a renewal sent just before an event loop stall keeps the lease, although its old deadline passed in the stall', async () => {
  const { client, log } = await readyClient();
  const lease = await client.acquire('lock:d', { leaseMs: 1500 });
  expect(await stallDuring(() => lease.renew(60_000))).toMatchObject({ outcome: 'renewed' });
  expect(await lease.release()).toEqual({ outcome: 'released' });
  expect(log.last('release')).toMatchObject({ lost: false, peakUse: 1 });
});

test('the first acquire succeeds when the event loop stalls before the connection is established', async () => {
  const result = await stallDuring(() => realClient(server).client.tryAcquire('lock:e', LONG));
  expect(result.outcome).toBe('acquired');
});

test('a Redlock acquire completes its second round trip after an event loop stall', async () => {
  const servers = await Promise.all([startRedis(), startRedis(), startRedis()]);
  onTestFinished(async () => void (await Promise.all(servers.map((one) => one.stop()))));
  const masters = servers.map(({ port }) => connect(port).redis);
  await waitFor(() => masters.every(({ status }) => status === 'ready'), { what: 'the masters' });
  const redlock = new Redlock({ masters, onWarning: () => {} });
  expect((await stallDuring(() => redlock.tryAcquire('lock:f', LONG))).outcome).toBe('acquired');
  await redlock.close({ workMs: 0 });
});

test('a lock connection still times out an application command that gets no reply', async () => {
  const { redis } = connect();
  await waitFor(() => redis.status === 'ready', { what: 'the connection' });
  await expect(redis.blpop('nothing', 0)).rejects.toThrow('Command timed out');
});

test('acquire retries after an event loop stall longer than the lease, if waitMs has time left', async () => {
  const { client } = await readyClient();
  const lease = await stallDuring(() => client.acquire('lock:g', { leaseMs: 1200, waitMs: 60_000 }));
  expect(lease.isValid()).toBe(true);
});

test('acquire gets a lock that became free during an event loop stall, although waitMs passed in the stall', async () => {
  const { client } = await readyClient();
  await server.client().set('lock:h', 'another', 'PX', 300);
  const lease = await stallDuring(() => client.acquire('lock:h', { ...LONG, waitMs: 400 }), 700);
  expect(lease.isValid()).toBe(true);
});

test('an event loop stall does not fail the first command to a Cluster node', async () => {
  const cluster = await startCluster();
  const redis = createLockConnection({
    cluster: cluster.masters.map(({ port }) => ({ host: '127.0.0.1', port })),
    onError: () => {},
  });
  onTestFinished(async () => {
    redis.disconnect();
    await cluster.stop();
  });
  await waitFor(() => redis.status === 'ready', { what: 'the cluster' });
  const { client } = realClient({ redis });
  expect((await stallDuring(() => client.tryAcquire('lock:i', LONG))).outcome).toBe('acquired');
});
