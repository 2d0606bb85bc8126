// Runs again with other versions of Redis.
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Lease } from '../../../client/index.js';
import { seededRandom } from '../../support/ids.js';
import { isCommand } from '../../support/proxy-rules.js';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { startTcpProxy, type TcpProxy } from '../../support/tcp-proxy.js';
import { waitFor } from '../../support/wait-for.js';
import { closeClients, realClient } from './real-client.js';

// Field cases about answers that are lost, late or refused. Ids and sources name the public report.

const SCRIPT = isCommand('evalsha', 'eval');

let server: RedisServer;
let proxy: TcpProxy;
let admin: Redis;

beforeEach(async () => {
  server = await startRedis();
  proxy = await startTcpProxy({ target: { port: server.port } });
  admin = server.client();
});

afterEach(async () => {
  proxy.releaseReplies();
  await closeClients();
  await proxy.stop();
  await server.stop();
});

/** Makes the server know the scripts, so that one command is one request. */
async function warmUp(client: ReturnType<typeof realClient>['client']): Promise<void> {
  // A command with a short time limit may miss it on a busy machine.
  const use = async () => {
    const lease = await client.acquire(`lock:warm:${seededRandom()}`, { leaseMs: 5000 });
    const outcomes = [(await lease.renew()).outcome, (await lease.release()).outcome];
    return outcomes.join() === 'renewed,released';
  };
  await waitFor(use, { what: 'a lock to be taken, renewed and released' });
}

/** The local deadline of a lease is not later than that of Redis, whose PTTL is rounded to whole ms. */
async function expectNotBehind(lease: Lease): Promise<void> {
  const pttl = await admin.pttl(lease.key);
  expect(lease.remainingMs()).toBeLessThanOrEqual(pttl + 1);
}

// redis/ioredis#2130, #2131; simstudioai/sim#7680
test.each([true, false])(
  'with enableOfflineQueue=%s in ioredis, an acquire that failed during an outage takes no lock when Redis comes back',
  async (enableOfflineQueue) => {
    const redis = server.client({ commandTimeout: 200, enableOfflineQueue, retryStrategy: () => 50 });
    const { client, log } = realClient({ redis }, { commandTimeoutMs: 200 });
    await warmUp(client);
    await server.kill();
    await waitFor(() => redis.status !== 'ready', { what: 'the connection to go' });
    expect((await client.tryAcquire('lock:a', { leaseMs: 30_000 })).outcome).toBe('error');
    await server.restart();
    await waitFor(() => redis.status === 'ready', { what: 'the connection to come back' });
    // Whatever was queued has been carried out before this.
    await redis.ping();
    expect(await redis.exists('lock:a')).toBe(0);
    expect(log.story.at(-1)).toBe('acquire error (connection)');
  },
);

// The same with a server that was only frozen, and so got the command
test('a timed-out acquire that a frozen Redis executes late is released in the background', async () => {
  const { client, log } = realClient(server, { commandTimeoutMs: 200 });
  await warmUp(client);
  await server.pause();
  expect(await client.tryAcquire('lock:a', { leaseMs: 30_000 })).toMatchObject({
    outcome: 'unknown',
    reason: 'command_timeout',
  });
  await server.resume();
  await waitFor(() => client.stats.cleanUps === 0, { what: 'the clean-up' });
  expect(await admin.exists('lock:a')).toBe(0);
  expect(log.story.at(-1)).toBe('acquire unknown (command_timeout)');
});

// mike-marcacci/node-redlock#369; redis/ioredis#933, #1720
test('an acquire that is resent after a lost reply succeeds, and its lease counts from the first send', async () => {
  const { client, log } = realClient(proxy);
  await warmUp(client);
  const cut = proxy.cutAfterRequest({ matches: SCRIPT });
  const acquiring = client.tryAcquire('lock:a', { leaseMs: 60_000 });
  await cut;
  // The first send came before this moment, and the second comes after it.
  const cutMs = performance.now();
  const result = await acquiring;
  expect(result.outcome).toBe('acquired');
  if (result.outcome !== 'acquired') return;
  const sinceCutMs = performance.now() - cutMs;
  expect(result.lease.remainingMs()).toBeLessThanOrEqual(60_000 - sinceCutMs);
  await expectNotBehind(result.lease);
  expect(log.last('acquire')).toMatchObject({ outcome: 'acquired', attempts: 1 });
  expect(await result.lease.release()).toEqual({ outcome: 'released' });
});

// Without ioredis's resend
test('an acquire whose reply is lost and which is not resent leaves no orphaned lock', async () => {
  const redis = new Redis({
    port: proxy.port,
    autoResendUnfulfilledCommands: false,
    commandTimeout: 300,
    enableOfflineQueue: false,
    retryStrategy: () => 20,
  });
  redis.on('error', () => {});
  const { client } = realClient({ redis }, { commandTimeoutMs: 300 });
  await warmUp(client);
  const cut = proxy.cutAfterRequest({ matches: SCRIPT });
  const result = await client.tryAcquire('lock:a', { leaseMs: 30_000 });
  await cut;
  expect(result.outcome).toBe('unknown');
  await waitFor(async () => (await admin.exists('lock:a')) === 0, { what: 'the orphan to be taken back' });
  redis.disconnect();
});

// redis/ioredis#144; n8n-io/n8n#25038; rajnandan1/kener#711
test('on a master demoted to replica, calls report readonly, the client reconnects, and locking recovers after promotion', async () => {
  const { client, redis, log } = realClient(server);
  const lease = await client.acquire('lock:held', { leaseMs: 20_000 });
  let closed = 0;
  redis.on('close', () => {
    closed += 1;
  });
  await admin.replicaof('127.0.0.1', 1);
  expect(await client.tryAcquire('lock:a', { leaseMs: 60_000 })).toMatchObject({
    outcome: 'error',
    reason: 'readonly',
  });
  expect(await lease.renew()).toMatchObject({ outcome: 'error', reason: 'readonly' });
  await admin.replicaof('NO', 'ONE');
  expect((await client.acquire('lock:a', { leaseMs: 60_000, waitMs: 60_000 })).isValid()).toBe(true);
  expect(closed).toBeGreaterThan(0);
  expect(await lease.check()).toMatchObject({ outcome: 'held' });
  expect(log.story.filter((line) => line.startsWith('lost'))).toEqual([]);
});

// go-redsync/redsync#37; SPSCommerce/redlock-py#3; samcook/RedLock.net#34
test('the client’s lease deadline is never later than the key’s expiry in Redis, after a grant or a renewal', async () => {
  const { client } = realClient(proxy, { commandTimeoutMs: 5000 });
  await warmUp(client);
  proxy.delayReplies(100);
  for (let round = 0; round < 5; round += 1) {
    const lease = await client.acquire(`lock:${round}`, { leaseMs: 60_000 });
    expect(lease.remainingMs()).toBeLessThanOrEqual(59_900);
    await expectNotBehind(lease);
    await lease.renew();
    expect(lease.remainingMs()).toBeLessThanOrEqual(59_900);
    await expectNotBehind(lease);
  }
});

// A reply slower than the lease
test('an acquire whose reply takes longer than the lease fails with slow_reply, and leaves no key', async () => {
  const { client, log } = realClient(proxy, { commandTimeoutMs: 2000 });
  await warmUp(client);
  proxy.delayReplies(300);
  expect(await client.tryAcquire('lock:a', { leaseMs: 200 })).toEqual({
    outcome: 'timeout',
    reason: 'slow_reply',
  });
  expect(log.story.at(-1)).toBe('acquire timeout (slow_reply)');
  await waitFor(() => client.stats.cleanUps === 0, { what: 'the clean-up' });
  expect(await admin.exists('lock:a')).toBe(0);
});

// nextlyhq/nextly#777; nodejs/node#21822; boxlite-ai/boxlite#1168
test('the watchdog sends one renewal at a time, and reports the loss at the deadline if no reply comes', async () => {
  const { client, log } = realClient(proxy, { commandTimeoutMs: 600_000 });
  await warmUp(client);
  const leaseMs = 3000;
  const lease = await client.acquire('lock:a', { leaseMs, watchdog: true });
  const lost = new Promise((resolve) => lease.signal.addEventListener('abort', resolve));
  proxy.holdReplies();
  const { received } = proxy;
  await waitFor(() => proxy.received > received, { what: 'a renewal' });
  // The next one would be due after a third of the lease.
  await sleep(leaseMs / 3 + 200);
  expect(proxy.received - received).toBe(1);
  proxy.releaseReplies();
  await waitFor(() => log.story.includes('renew renewed'), { what: 'its answer' });
  expect(lease.isValid()).toBe(true);
  proxy.holdReplies();
  const renewed = proxy.received;
  await lost;
  expect(log.story.at(-1)).toBe('lost by deadline');
  expect(proxy.received - renewed).toBeLessThanOrEqual(1);
});

test('a release that is resent after a lost reply returns unknown, and is not reported as a lost lock', async () => {
  const { client, log } = realClient(proxy);
  await warmUp(client);
  const told = log.story.length;
  const lease = await client.acquire('lock:a', { leaseMs: 20_000 });
  const cut = proxy.cutAfterRequest({ matches: SCRIPT });
  expect(await lease.release()).toMatchObject({ outcome: 'unknown', reason: 'connection' });
  await cut;
  expect(await admin.exists('lock:a')).toBe(0);
  expect(log.story.slice(told)).toEqual(['acquire acquired', 'release unknown (connection)']);
  expect(lease.loss).toBeUndefined();
});

test('a client created while Redis is down acquires the lock once Redis starts', async () => {
  const { port } = server;
  await server.kill();
  const { client } = realClient({ port }, { commandTimeoutMs: 300 });
  expect(await client.tryAcquire('lock:a', { leaseMs: 1000 })).toMatchObject({
    outcome: 'error',
    reason: 'connection',
  });
  const acquire = client.acquire('lock:a', { leaseMs: 5000, waitMs: 10_000 });
  await server.restart();
  expect((await acquire).isValid()).toBe(true);
});

test('after a Redis restart, a hold keeps its old server id, and its release uses only the new server’s clock', async () => {
  const { client, log, redis } = realClient(server);
  const lease = await client.acquire('lock:a', { leaseMs: 20_000 });
  await waitFor(() => log.source?.server().id, { what: 'the run id' });
  const first = log.source?.server().id;
  await server.restart();
  await waitFor(
    () => redis.status === 'ready' && log.source?.server().id !== first && log.source?.server().id,
    {
      what: 'the new run id',
    },
  );
  expect([...(log.source?.holds() ?? [])][0]).toMatchObject({ serverId: first });
  expect(await lease.release()).toMatchObject({ outcome: 'expired' });
  const release = log.last('release');
  expect(release.settledUs).toBeLessThanOrEqual(release.serverUs ?? 0);
});
