import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { Cluster, Redis } from 'ioredis';
import { describe, type TestContext, test } from 'vitest';
import { noEmitter } from '../../../client/emitter/emitter.js';
import { LockClient, type LockClientOptions, type LockWarning, Redlock } from '../../../client/index.js';
import { NOTES_KEY } from '../../../contract/loss-notes.js';
import { Redis5 } from '../../peers/ioredis5.js';
import { startCluster } from '../../support/redis-cluster.js';
import { startSentinel } from '../../support/redis-sentinel.js';
import { type RedisServer, type RedisServerOptions, startRedis } from '../../support/redis-server.js';
import { untilReplicated } from '../../support/replication.js';
import { startTcpProxy } from '../../support/tcp-proxy.js';
import { waitFor } from '../../support/wait-for.js';
import { callsOf, stall } from './real-client.js';

const host = '127.0.0.1';
const commandTimeoutMs = 200;
const LEASE = { leaseMs: 5000 };
/** Several times as long as the client needs to find a dead socket with this command timeout. */
const LONG_MS = 5000;
const VERSIONS = [
  ['6', Redis],
  ['5', Redis5 as unknown as typeof Redis],
] as const;

/** Builds the parts of one test, and ends them with it. */
function partsOf({ onTestFinished }: TestContext) {
  const warnings: LockWarning[] = [];
  const settings = { commandTimeoutMs, onWarning: (warning: LockWarning) => warnings.push(warning) };
  const closing = <Locks extends LockClient | Redlock>(locks: Locks): Locks => {
    onTestFinished(() => locks.close({ workMs: 0, timeoutMs: 100 }));
    return locks;
  };
  return {
    warnings,
    locksOn: (redis: Redis | Cluster, more: Partial<LockClientOptions> = {}) =>
      closing(new LockClient({ redis, ...settings, ...more })),
    redlockOn: (masters: Redis[]) => closing(new Redlock({ masters, ...settings })),
    async server(options?: RedisServerOptions): Promise<RedisServer> {
      const server = await startRedis(options);
      onTestFinished(() => server.stop());
      return server;
    },
    /** Waits until an application's connection is ready, and counts its closed sockets. */
    async opened<Connection extends Redis | Cluster>(redis: Connection) {
      const counted = Object.assign(redis, { closes: 0 });
      redis.on('error', () => {});
      redis.on('close', () => counted.closes++);
      onTestFinished(() => redis.disconnect());
      await redis.ping();
      return counted;
    },
    /** An address that can move, like a name in DNS: only new connections follow it. */
    async addressOf(server: RedisServer) {
      const sockets: Socket[] = [];
      const silence = (socket: Socket) => socket.unpipe().resume();
      const relay = createServer((near) => {
        const far = connect(address.target.port, host);
        address.accepted += 1;
        sockets.push(near, far);
        near.on('error', () => {}).on('close', () => far.destroy());
        far.on('error', () => near.destroy());
        if (address.swallows) silence(near);
        else near.pipe(far).pipe(near);
      });
      await once(relay.listen(0, host), 'listening');
      onTestFinished(() => {
        relay.close();
        for (const socket of sockets) socket.destroy();
      });
      const { port } = relay.address() as { port: number };
      const address = {
        port,
        target: server,
        accepted: 0,
        swallows: false,
        die: () => sockets.forEach(silence),
      };
      return address;
    },
  };
}

let keys = 0;

/** Takes and releases locks until `isDone`, which by default is at the first grant. */
async function keepLocking(
  locks: LockClient | Redlock,
  isDone?: () => unknown,
  prefix = 'lock',
): Promise<void> {
  const attempt = async () => {
    const isGranted = await locks
      .withLock(`${prefix}:${keys++}`, { ...LEASE, waitMs: 0 }, () => true)
      .catch(() => false);
    return isDone ? isDone() : isGranted;
  };
  await waitFor(attempt, { what: 'locks that work', timeoutMs: 30_000 });
}

const demote = (server: RedisServer) => server.client().replicaof(host, 1);

describe.concurrent('on the application’s own connection with the defaults of ioredis', () => {
  test.for(VERSIONS)(
    'locks stay on a demoted master until the address leads to a master, and then move once (ioredis %s)',
    async ([, Connection], context) => {
      const { server, addressOf, opened, locksOn } = partsOf(context);
      const [old, next] = [await server(), await server()];
      const address = await addressOf(old);
      const redis = await opened(new Connection(address.port, host));
      const locks = locksOn(redis);
      await demote(old);
      await keepLocking(locks, () => address.accepted > 3);
      context.expect(redis.closes).toBe(0);
      address.target = next;
      await keepLocking(locks);
      context.expect(redis.closes).toBe(1);
    },
  );

  test.for<[string, RedisServerOptions]>([
    ['by a user who may not run INFO', { acl: ['app on >secret ~* +@all -info'] }],
    [
      'that serves no stale data',
      { acl: ['app on >secret ~* +@all'], args: ['--replica-serve-stale-data', 'no'] },
    ],
  ])('locks leave a demoted master %s', async ([, options], context) => {
    const { server, addressOf, opened, locksOn } = partsOf(context);
    const [old, next] = [await server(options), await server(options)];
    const address = await addressOf(old);
    const login = { username: 'app', password: 'secret', enableReadyCheck: false };
    const redis = await opened(new Redis(address.port, host, login));
    const locks = locksOn(redis);
    await demote(old);
    await keepLocking(locks, () => address.accepted > 2);
    context.expect(redis.closes).toBe(0);
    address.target = next;
    await keepLocking(locks);
    context.expect(redis.closes).toBe(1);
  });

  test('a renewal keeps its lock across a failover', async (context) => {
    const { server, addressOf, opened, locksOn } = partsOf(context);
    const old = await server({ args: ['--repl-diskless-sync-delay', '0'] });
    const next = await server({ args: ['--replicaof', host, String(old.port)] });
    const address = await addressOf(old);
    const lease = await locksOn(await opened(new Redis(address.port, host))).acquire('lock:a', {
      leaseMs: 60_000,
    });
    await untilReplicated(old.client());
    await waitFor(() => next.client().exists('lock:a'), { what: 'the lock on the replica' });
    await next.client().replicaof('NO', 'ONE');
    await demote(old);
    address.target = next;
    await waitFor(async () => (await lease.renew()).outcome === 'renewed', { what: 'a renewal' });
    context.expect(await lease.release()).toEqual({ outcome: 'released' });
    context.expect(await next.client().exists('lock:a')).toBe(0);
  });

  test.for(VERSIONS)(
    'locks leave a dead socket, and keep their database (ioredis %s)',
    async ([, Connection], context) => {
      const { server, addressOf, opened, locksOn } = partsOf(context);
      const address = await addressOf(await server());
      const redis = await opened(new Connection(address.port, host, { db: 2, keyPrefix: 'shop:' }));
      const locks = locksOn(redis);
      await keepLocking(locks);
      address.die();
      const counted = redis.incr('count');
      await keepLocking(locks);
      context.expect([redis.closes, await counted]).toEqual([1, 1]);
      context.expect(await redis.client('INFO')).toContain('db=2');
    },
  );

  test('the watchdog alone leaves a dead socket before its lease ends', async (context) => {
    const { server, addressOf, opened, locksOn } = partsOf(context);
    const address = await addressOf(await server());
    const redis = await opened(new Redis(address.port, host));
    const lease = await locksOn(redis).acquire('lock:a', { leaseMs: 15_000, watchdog: true });
    address.die();
    await waitFor(() => lease.loss ?? (redis.closes > 0 && redis.status === 'ready'), {
      what: 'a new socket',
    });
    context.expect(await lease.release()).toEqual({ outcome: 'released' });
  });

  test.for<[string, (redis: Redis) => Promise<unknown>]>([
    ['BLPOP with a time limit', (redis) => redis.blpop('list', 1)],
    ['XREAD without BLOCK', (redis) => redis.xread('STREAMS', 'stream', '0')],
  ])('locks leave a socket that died during %s', async ([, send], context) => {
    const { server, addressOf, opened, locksOn } = partsOf(context);
    const address = await addressOf(await server());
    const redis = await opened(new Redis(address.port, host));
    address.die();
    const reply = send(redis);
    await keepLocking(locksOn(redis));
    context.expect([redis.closes, await reply]).toEqual([1, null]);
  });

  test('locks leave a socket that died during its handshake', async (context) => {
    const { server, addressOf, opened, locksOn } = partsOf(context);
    const address = await addressOf(await server());
    const redis = await opened(new Redis(address.port, host));
    const locks = locksOn(redis);
    address.swallows = true;
    redis.disconnect(true);
    await waitFor(() => address.accepted === 2, { what: 'the second socket' });
    address.swallows = false;
    await keepLocking(locks);
    context.expect(redis.closes).toBe(2);
  });

  test.for(['demoted master', 'dead socket'])(
    'a loss note leaves a %s, although no lock command fails',
    async (fault, context) => {
      const { server, addressOf, opened, locksOn } = partsOf(context);
      const [old, next] = [await server(), await server()];
      const address = await addressOf(old);
      const emitter = { ...noEmitter(), sender: { app: 'shop', instance: 'pod-1' } };
      const locks = locksOn(await opened(new Redis(address.port, host)), { emitter });
      await locks.acquire('lock:a', { leaseMs: 2000, waitMs: 30_000 });
      if (fault === 'dead socket') address.die();
      else await demote(old);
      address.target = next;
      const admin = next.client();
      const [note] = await waitFor(async () => (await admin.xrange(NOTES_KEY, '-', '+')).at(0)?.slice(1), {
        what: 'the note',
      });
      context.expect(String(note)).toContain('pod-1');
    },
  );

  test('slow replies cause no reconnect, so the application’s INCR runs once', async (context) => {
    const { server, opened, locksOn } = partsOf(context);
    const master = await server();
    const proxy = await startTcpProxy({ target: { port: master.port } });
    context.onTestFinished(() => proxy.stop());
    const redis = await opened(new Redis(proxy.port, host));
    const locks = locksOn(redis);
    proxy.delayReplies(LONG_MS);
    const counted = redis.incr('count');
    context.expect(await locks.tryAcquire('lock:a', LEASE)).toMatchObject({ reason: 'command_timeout' });
    await counted;
    proxy.delayReplies(0);
    await keepLocking(locks);
    context.expect([redis.closes, await redis.get('count')]).toEqual([0, '1']);
  });

  const SPIN = `local function now() local t = redis.call('TIME') return t[1] * 1000 + t[2] / 1000 end
    local stop = now() + ARGV[1] while now() < stop do end`;

  test.for<[string, (redis: Redis) => Promise<unknown>]>([
    ['a blocking command', (redis) => redis.blpop('list', LONG_MS / 1000)],
    ['WAIT', (redis) => redis.wait(1, LONG_MS)],
    ['a long script', (redis) => redis.eval(SPIN, 0, LONG_MS)],
    ['CLIENT PAUSE WRITE', (redis) => redis.call('client', 'pause', LONG_MS, 'write')],
    ['a stalled server', (redis) => redis.call('debug', 'sleep', LONG_MS / 1000)],
  ])('%s causes no reconnect, so the application’s INCR runs once', async ([, delay], context) => {
    const { server, opened, locksOn } = partsOf(context);
    const slow = await server({ args: ['--enable-debug-command', 'yes', '--lua-time-limit', '100'] });
    const redis = await opened(new Redis(slow.port, host));
    const locks = locksOn(redis);
    const delayed = Promise.all([delay(redis), redis.incr('count')]);
    context.expect(await locks.tryAcquire('lock:a', LEASE)).toMatchObject({ reason: 'command_timeout' });
    await keepLocking(locks);
    await delayed;
    context.expect([redis.closes, await redis.get('count')]).toEqual([0, '1']);
  });

  test('a connection without a retry strategy is not closed, because it would not come back', async (context) => {
    const { server, addressOf, opened, locksOn } = partsOf(context);
    const [old, next] = [await server(), await server()];
    const address = await addressOf(old);
    const redis = await opened(new Redis(address.port, host, { retryStrategy: () => null }));
    await demote(old);
    address.target = next;
    await keepLocking(locksOn(redis), () => address.accepted > 2);
    context.expect([redis.closes, await redis.ping()]).toEqual([0, 'PONG']);
  });

  test('a connection that the application quits during the search for a master stays closed', async (context) => {
    const { server, addressOf, opened, locksOn } = partsOf(context);
    const [old, next] = [await server(), await server()];
    const address = await addressOf(old);
    const redis = await opened(new Redis(address.port, host));
    const locks = locksOn(redis);
    await demote(old);
    await keepLocking(locks, () => address.accepted > 1);
    address.target = next;
    await Promise.all([redis.quit(), once(redis, 'end')]);
    context.expect(await locks.tryAcquire('lock:a', LEASE)).toMatchObject({ reason: 'connection' });
    context.expect([redis.status, redis.closes]).toEqual(['end', 1]);
  });

  test('a Redlock leaves a demoted and a dead master, although no call fails', async (context) => {
    const { server, addressOf, opened, redlockOn } = partsOf(context);
    const [demoted, dead] = [await addressOf(await server()), await addressOf(await server())];
    const ports = [demoted.port, dead.port, (await server()).port];
    const masters = await Promise.all(ports.map((port) => opened(new Redis(port, host))));
    const locks = redlockOn(masters);
    const isBack = (at: number) => () => masters[at]?.closes === 1 && masters[at].status === 'ready';
    await demote(demoted.target);
    demoted.target = await server();
    await keepLocking(locks, isBack(0));
    dead.die();
    await keepLocking(locks, isBack(1));
    context.expect(masters.map(({ closes }) => closes)).toEqual([1, 1, 0]);
  });

  test('a release on a connection that was closed gives one warning', async (context) => {
    const { server, opened, locksOn, warnings } = partsOf(context);
    const redis = await opened(new Redis((await server()).port, host));
    const locks = locksOn(redis);
    await locks.withLock('lock:import:1', LEASE, () => {});
    warnings.length = 0;
    await locks.withLock('lock:import:2', LEASE, () => redis.quit());
    await locks.close();
    const message = context.expect.stringMatching(/resource "import".*connection was closed/);
    context.expect(warnings).toEqual([{ code: 'release_failed', message }]);
  });

  test.for([
    ['gives no warning if its retry succeeds', true, []],
    ['gives a warning if close() ends its retries', false, ['release_failed']],
  ] as const)('a release that fails at first %s', async ([, recovers, codes], context) => {
    const { server, opened, locksOn, warnings } = partsOf(context);
    const master = await server();
    const locks = locksOn(await opened(new Redis(master.port, host)));
    warnings.length = 0;
    await locks.withLock('lock:a', { leaseMs: 60_000 }, () => demote(master));
    if (recovers) {
      await master.client().replicaof('NO', 'ONE');
      await waitFor(() => locks.stats.cleanUps === 0, { what: 'the retry of the release' });
    }
    await locks.close({ workMs: 0, timeoutMs: 100 });
    context.expect(warnings.map(({ code }) => code)).toEqual(codes);
  });
});

test('a blocked event loop causes no probe and no reconnect, and healthy locks send only their scripts', async (context) => {
  const { server, opened, locksOn } = partsOf(context);
  const master = await server();
  const redis = await opened(new Redis(master.port, host));
  const locks = locksOn(redis);
  await keepLocking(locks);
  await redis.config('RESETSTAT');
  const locked = locks.withLock('lock:a', { leaseMs: 60_000 }, () => redis.incr('count'));
  stall(LONG_MS);
  context.expect([await locked, redis.closes]).toEqual([1, 0]);
  const stats = await redis.info('all');
  context.expect(stats).toContain('total_connections_received:0');
  context.expect([callsOf(stats, 'evalsha'), callsOf(stats, 'eval')]).toEqual([2, 0]);
});

test('locks follow Sentinel away from a master that is frozen', async (context) => {
  const { opened, locksOn } = partsOf(context);
  const group = await startSentinel();
  context.onTestFinished(() => group.stop());
  const redis = await opened(new Redis({ sentinels: [...group.sentinels], name: group.masterName }));
  const locks = locksOn(redis);
  const old = await group.master();
  await group.setDownAfter(1000);
  await old.pause();
  await keepLocking(locks);
  context.expect(redis.stream.remotePort).not.toBe(old.port);
});

test('locks follow a Cluster away from a master that is frozen', async (context) => {
  const { opened, locksOn } = partsOf(context);
  const args = ['--cluster-node-timeout', '1000'];
  const cluster = await startCluster({ replicasPerMaster: 1, server: { args } });
  context.onTestFinished(() => cluster.stop());
  const redis = await opened(new Cluster(cluster.masters.map(({ port }) => ({ host, port }))));
  const locks = locksOn(redis);
  // The hash tag `b` belongs to the first master.
  const [old] = cluster.masters as [RedisServer];
  await keepLocking(locks, undefined, '{b}');
  await untilReplicated(old.client());
  await old.pause();
  await keepLocking(locks, undefined, '{b}');
  context.expect(redis.nodes('master').map(({ options }) => options.port)).not.toContain(old.port);
});
