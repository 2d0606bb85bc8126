// Runs again with other versions of Redis.
import { once } from 'node:events';
import type { Cluster, Redis } from 'ioredis';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { createLockConnection, LockClient, noEmitter } from '../../../client/index.js';
import { startCluster } from '../../support/redis-cluster.js';
import { type RedisServer, startRedis } from '../../support/redis-server.js';

const NAME = 'redis-lock:my_shop_eu:pod:_1';
let server: RedisServer;

beforeAll(async () => {
  server = await startRedis();
});

afterAll(() => server.stop());

const connect = (options = {}) =>
  createLockConnection({ url: server.url, commandTimeoutMs: 60_000, onError() {}, ...options });

async function useLocks(redis: Redis | Cluster): Promise<void> {
  onTestFinished(() => redis.disconnect());
  const emitter = { ...noEmitter(), sender: { app: 'my shop:eu', instance: 'pod:ü1' } };
  const locks = new LockClient({ redis, emitter, commandTimeoutMs: 60_000, onWarning() {} });
  await locks.withLock('lock:name:1', { leaseMs: 600_000, waitMs: 60_000 }, () => {});
  await locks.close();
}

it.each(['wait', 'connecting', 'connect', 'ready'])(
  'a client given a connection with the ioredis status "%s" sets the connection’s name to its app and instance, also after a reconnect',
  async (state) => {
    const redis = connect({ lazyConnect: state === 'wait' });
    if (redis.status !== state) await once(redis, state);
    await useLocks(redis);
    expect(await redis.client('GETNAME')).toBe(NAME);
    redis.disconnect(true);
    await once(redis, 'ready');
    expect(await redis.client('GETNAME')).toBe(NAME);
  },
);

it('the client sets its connection name on every node of a cluster', async () => {
  const cluster = await startCluster();
  onTestFinished(() => cluster.stop());
  const redis = createLockConnection({
    cluster: cluster.masters.map(({ port }) => ({ host: '127.0.0.1', port })),
    commandTimeoutMs: 60_000,
  });
  await useLocks(redis);
  expect(new Set(await Promise.all(redis.nodes().map((node) => node.client('GETNAME'))))).toEqual(
    new Set([NAME]),
  );
});

it.each<[string, string | null, () => Redis | Promise<Redis>]>([
  ['created directly with ioredis', null, () => server.client()],
  [
    'explicitly given the default name "redis-lock"',
    'redis-lock',
    () => connect({ connectionName: 'redis-lock' }),
  ],
  ['named in its URL', 'mine', () => connect({ url: `${server.url}?connectionName=mine` })],
  [
    'named by a command',
    'mine',
    async () => {
      const redis = connect();
      await once(redis, 'ready');
      await redis.client('SETNAME', 'mine');
      return redis;
    },
  ],
])('the client does not rename a connection that the user has %s', async (_, name, open) => {
  const redis = await open();
  await useLocks(redis);
  expect(await redis.client('GETNAME')).toBe(name);
});
