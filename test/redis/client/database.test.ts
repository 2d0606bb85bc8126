// Runs again with other versions of Redis.
import { Redis } from 'ioredis';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { createLockConnection, type LockWarning, noEmitter, Redlock } from '../../../client/index.js';
import { NOTES_KEY } from '../../../contract/loss-notes.js';
import { Redis5 } from '../../peers/ioredis5.js';
import { isCommand } from '../../support/proxy-rules.js';
import { startCluster } from '../../support/redis-cluster.js';
import { startSentinel } from '../../support/redis-sentinel.js';
import { type ClientOptions, type RedisServer, startRedis } from '../../support/redis-server.js';
import { BUSY_AT_ONCE, duringSlowScript } from '../../support/slow-script.js';
import { startTcpProxy } from '../../support/tcp-proxy.js';
import { PATIENCE_MS, waitFor } from '../../support/wait-for.js';
import { callsOf, closeClients, realClient } from './real-client.js';

afterEach(closeClients);

const LONG = { leaseMs: 600_000, waitMs: PATIENCE_MS };
const ONCE = { leaseMs: 600_000, waitMs: 0 };
const APP = { username: 'app', password: 'secret', db: 2 };
const BECAUSE = /because Redis did not accept the SELECT/;

type Connect = (port: number) => Redis;

const own =
  (Class: typeof Redis | typeof Redis5, options: ClientOptions): Connect =>
  (port) =>
    new (Class as typeof Redis)({ port, ...APP, ...options }).on('error', () => {});
const ours: Connect = (port) => createLockConnection({ port, ...APP, onError() {} });

const BARE = { enableReadyCheck: false, enableOfflineQueue: false };
/** Connections on which ioredis resends a command after the reply to its SELECT. */
const RESENDING: [string, Connect][] = [
  ['createLockConnection', ours],
  ['ioredis 6', own(Redis, {})],
  ['ioredis 6 with RESP2, and no ready check or offline queue', own(Redis, { ...BARE, protocol: 2 })],
  ['ioredis 6 with auto-pipelining', own(Redis, { enableAutoPipelining: true })],
  ['ioredis 5', own(Redis5, {})],
  ['ioredis 5 without ready check or offline queue', own(Redis5, BARE)],
];
const HASTY = own(Redis5, { ...BARE, disableClientInfo: true });
const CONNECTIONS: [string, Connect][] = [
  ...RESENDING,
  ['ioredis 5 that is ready before the reply to SELECT', HASTY],
  ['ioredis 6 without resends', own(Redis, { autoResendUnfulfilledCommands: false })],
];

const setRule = (admin: Redis, rule: string) => admin.acl('SETUSER', 'app', rule);
const stat = async (admin: Redis, name: string) =>
  Number(new RegExp(`${name}(\\d+)`).exec(await admin.info('all'))?.[1] ?? 0);
const refusedSelects = (admin: Redis) => stat(admin, 'cmdstat_select:.*rejected_calls=');
const next = (redis: Redis, event: string) => new Promise((resolve) => redis.once(event, resolve));

async function startServer(): Promise<{ server: RedisServer; zero: Redis; two: Redis }> {
  const server = await startRedis({ args: BUSY_AT_ONCE, acl: ['app on >secret ~* &* +@all'] });
  onTestFinished(() => server.stop());
  const [zero, two] = [server.client(), server.client({ db: 2 })];
  await Promise.all([zero.ping(), two.ping()]);
  return { server, zero, two };
}

/** A server, and a connection to its database 2 through a proxy. */
async function setUp(connect: Connect, rule = '+select') {
  const site = await startServer();
  await setRule(site.zero, rule);
  const proxy = await startTcpProxy({ target: site.server });
  const redis = connect(proxy.port);
  onTestFinished(() => {
    redis.disconnect();
    return proxy.stop();
  });
  await next(redis, 'ready');
  const reconnect = () => {
    proxy.cutAll();
    return next(redis, 'ready');
  };
  return { ...site, proxy, redis, reconnect };
}

function clientOn(redis: Parameters<typeof realClient>[0], options: Parameters<typeof realClient>[1] = {}) {
  const warnings: LockWarning[] = [];
  const onWarning = (warning: LockWarning) => warning.code === 'select_refused' && warnings.push(warning);
  return { ...realClient(redis, { commandTimeoutMs: 200, onWarning, ...options }), warnings };
}

describe.each(CONNECTIONS)('a lock client of database 2 on %s', (_, connect) => {
  it('takes no lock if SELECT was refused before it was made, says why, and recovers on the same socket', async () => {
    const { zero, two, redis } = await setUp(connect, '-select');
    const { stream } = redis;
    const { client, warnings } = clientOn({ redis });
    await expect(client.acquire('lock:a', LONG)).rejects.toMatchObject({
      id: 'acquire_failed',
      reason: 'no_permission',
      message: expect.stringMatching(BECAUSE),
    });
    expect(warnings).toMatchObject([{ message: expect.stringMatching(/refused SELECT 2.*NOPERM/) }]);
    expect(callsOf(await zero.info('commandstats'), 'evalsha')).toBe(0);

    await setRule(zero, '+select');
    await waitFor(async () => (await client.tryAcquire('lock:a', ONCE)).outcome === 'acquired', {
      what: 'a lock',
    });
    expect([await zero.dbsize(), await two.exists('lock:a')]).toEqual([0, 1]);
    expect(redis.stream).toBe(stream);
  });

  it('keeps a held lock, and stays in its database, if it reconnects during a slow script', async () => {
    const { server, zero, two, redis, proxy } = await setUp(connect);
    const { client, warnings } = clientOn({ redis });
    const lease = await client.acquire('lock:a', LONG);
    // Valkey 9.1 accepts SELECT during a slow script.
    const isRefused = !String(await zero.call('COMMAND', 'INFO', 'SELECT')).includes('allow_busy');
    await duringSlowScript(server, async () => {
      proxy.cutAll();
      await proxy.request({ matches: isCommand('select') });
      if (isRefused)
        await waitFor(() => warnings.some(({ message }) => message.includes('BUSY')), {
          what: 'the warning',
        });
    });
    await waitFor(async () => (await lease.renew()).outcome === 'renewed', { what: 'a renewal' });
    await client.acquire('lock:b', LONG);
    expect([await zero.dbsize(), await two.exists('lock:a', 'lock:b')]).toEqual([0, 2]);
  });
});

describe('a command that ioredis resends after a refused SELECT', () => {
  async function resendAcquire(connect: Connect) {
    const site = await setUp(connect);
    const { client } = clientOn({ redis: site.redis }, { commandTimeoutMs: PATIENCE_MS });
    await client.withLock('lock:first', LONG, () => {});
    await setRule(site.zero, '-select');
    void site.proxy.cutAfterRequest({ matches: isCommand('evalsha') });
    await expect(client.acquire('lock:a', ONCE)).rejects.toMatchObject({
      id: 'acquire_unknown',
      message: expect.stringMatching(BECAUSE),
    });
    await waitFor(() => site.redis.ping(), { what: 'the replies to all resent commands' });
    return site;
  }

  it.each(RESENDING)(
    'does not run in database 0, and its first grant is released later: %s',
    async (_, connect) => {
      const { zero, two } = await resendAcquire(connect);
      expect([await zero.dbsize(), await two.exists('lock:a')]).toEqual([0, 1]);
      await setRule(zero, '+select');
      await waitFor(async () => (await two.exists('lock:a')) === 0, { what: 'the clean-up' });
    },
  );

  it('grants no lock, even if ioredis resent it before the reply to SELECT', async () => {
    await resendAcquire(HASTY);
  });

  it('is left alone if it is the application’s', async () => {
    const { zero, redis, proxy } = await setUp(own(Redis, {}));
    await clientOn({ redis }).client.acquire('lock:a', LONG);
    await setRule(zero, '-select');
    void proxy.cutAfterRequest({ matches: isCommand('eval') });
    expect(await redis.eval('return 7', 0)).toBe(7);
  });
});

it('repeats a refused SELECT without opening a connection', async () => {
  const { zero, redis } = await setUp(ours, '-select');
  const connections = await stat(zero, 'total_connections_received:');
  clientOn({ redis });
  await waitFor(async () => (await refusedSelects(zero)) > 4, { what: 'several attempts' });
  expect(await stat(zero, 'total_connections_received:')).toBe(connections);
});

it('sends no SELECT for a lock, and leaves no listener on the connection', async () => {
  const { zero, redis } = await setUp(own(Redis, {}));
  const listeners = () => redis.eventNames().map((event) => [event, redis.listenerCount(event)]);
  const before = listeners();
  const { client } = clientOn({ redis });
  await client.withLock('lock:a', LONG, () => {});
  await zero.config('RESETSTAT');
  await client.withLock('lock:a', LONG, () => {});
  expect(callsOf(await zero.info('commandstats'), 'select')).toBe(0);
  await client.close();
  expect(listeners()).toEqual(before);
});

it('names a database that does not exist, and does not claim that the connection is being retried', async () => {
  const { server, zero } = await startServer();
  const emitWarning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => emitWarning.mockRestore());
  const redis = createLockConnection(`${server.url}/99`);
  onTestFinished(() => redis.disconnect());
  const { client, warnings } = clientOn({ redis });
  await waitFor(() => warnings.length > 0, { what: 'the warning' });
  await expect(client.acquire('lock:a', ONCE)).rejects.toMatchObject({
    id: 'acquire_failed',
    cause: { message: expect.stringContaining('DB index is out of range') },
  });
  expect(emitWarning).not.toHaveBeenCalled();
  expect(await zero.dbsize()).toBe(0);
});

it('does not resend into database 0 when a SELECT times out and is refused later', async () => {
  // The default user needs no AUTH, whose timeout would close the connection.
  const { zero, redis, proxy } = await setUp(
    own(Redis, { ...BARE, username: '', password: '', protocol: 2, commandTimeout: 500 }),
  );
  const { client } = clientOn({ redis });
  await client.withLock('lock:first', LONG, () => {});
  await zero.acl('SETUSER', 'default', '-select');
  proxy.holdRequests();
  const sent = proxy.request({ matches: isCommand('evalsha') });
  const result = client.tryAcquire('lock:a', ONCE);
  await sent;
  proxy.cutAll();
  await next(redis, 'ready');
  proxy.releaseRequests();
  await waitFor(() => redis.ping(), { what: 'the replies to all resent commands' });
  expect(await result).toMatchObject({ outcome: 'unknown' });
  expect(await client.tryAcquire('lock:b', ONCE)).toMatchObject({ outcome: 'error' });
  expect(await zero.dbsize()).toBe(0);
});

it('stays in the database that the application selected by a command', async () => {
  const { zero, two, redis, reconnect } = await setUp(own(Redis, { db: 0 }));
  const { client } = clientOn({ redis });
  await redis.select(2);
  await client.acquire('lock:a', LONG);
  await setRule(zero, '-select');
  await reconnect();
  expect(await client.tryAcquire('lock:b', ONCE)).toMatchObject({
    outcome: 'error',
    reason: 'no_permission',
  });
  expect([await zero.dbsize(), await two.exists('lock:a')]).toEqual([0, 1]);
});

it('sends no renewal, check, release or note while SELECT is refused, and writes the note afterwards', async () => {
  const { zero, two, redis, reconnect } = await setUp(ours);
  const { client } = clientOn(
    { redis },
    { emitter: { ...noEmitter(), sender: { app: 'shop', instance: 'pod-1' } } },
  );
  const lease = await client.acquire('lock:a', LONG);
  const short = await client.acquire('lock:b', {
    ...LONG,
    leaseMs: 1000,
    watchdog: true,
    maxHoldMs: 600_000,
  });
  await setRule(zero, '-select');
  await reconnect();
  await zero.config('RESETSTAT');
  for (const call of ['renew', 'check', 'release'] as const)
    expect(await lease[call]()).toMatchObject({ outcome: 'error', reason: 'no_permission' });
  await waitFor(() => short.signal.aborted, { what: 'the loss' });
  expect(await zero.info('commandstats')).not.toContain('cmdstat_eval');
  await setRule(zero, '+select');
  await waitFor(() => two.exists(NOTES_KEY), { what: 'the note' });
  expect(await zero.dbsize()).toBe(0);
});

it('a Redlock does not count a master that refuses SELECT', async () => {
  const [a, b, c] = [await setUp(ours), await setUp(ours, '-select'), await setUp(ours, '-select')];
  const redlock = new Redlock({
    masters: [a.redis, b.redis, c.redis],
    commandTimeoutMs: 200,
    onWarning() {},
  });
  onTestFinished(() => redlock.close({ workMs: 0, timeoutMs: 200 }));
  await expect(redlock.acquire('lock:a', LONG)).rejects.toThrow(BECAUSE);
  await setRule(b.zero, '+select');
  await waitFor(async () => (await redlock.tryAcquire('lock:a', ONCE)).outcome === 'acquired', {
    what: 'a lock',
  });
  expect(await Promise.all([a, b, c].map(({ two }) => two.exists('lock:a')))).toEqual([1, 1, 0]);
  expect(await Promise.all([a, b, c].map(({ zero }) => zero.dbsize()))).toEqual([0, 0, 0]);
});

it('takes no lock through Sentinel while the master refuses SELECT', async () => {
  const group = await startSentinel();
  onTestFinished(() => group.stop());
  const zero = (await group.master()).client();
  await zero.acl('SETUSER', 'app', 'on', '>secret', '~*', '+@all', '-select');
  const { client } = clientOn({ redis: group.client(APP) });
  await expect(client.acquire('lock:a', LONG)).rejects.toThrow(BECAUSE);
  await setRule(zero, '+select');
  await waitFor(async () => (await client.tryAcquire('lock:a', ONCE)).outcome === 'acquired', {
    what: 'a lock',
  });
  expect(await zero.dbsize()).toBe(0);
});

it('takes no lock in a Cluster that refuses the database, although a node connects only at its first command', async () => {
  const cluster = await startCluster({ masters: 2 });
  onTestFinished(() => cluster.stop());
  const { client, warnings } = clientOn({ redis: cluster.client({ redisOptions: { db: 2 } }) });
  await waitFor(
    async () => BECAUSE.test(String(await client.acquire('lock:0', ONCE).catch((error) => error))),
    { what: 'the refusal' },
  );
  const results = await Promise.all([1, 2, 3, 4, 5, 6].map((at) => client.tryAcquire(`lock:${at}`, ONCE)));
  expect(results.map(({ outcome }) => outcome)).not.toContain('acquired');
  expect(warnings).toHaveLength(1);
  for (const node of cluster.masters) expect(await node.client().dbsize()).toBe(0);
});
