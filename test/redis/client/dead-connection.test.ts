import { Redis } from 'ioredis';
import { afterEach, expect, test } from 'vitest';
import { createLockConnection, judgeConnection } from '../../../client/index.js';
import { startRedis } from '../../support/redis-server.js';
import { startTcpProxy } from '../../support/tcp-proxy.js';
import { waitFor } from '../../support/wait-for.js';
import { closeClients, realClient } from './real-client.js';

const cleanUps: (() => unknown)[] = [];

afterEach(async () => {
  await closeClients();
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
});

const host = '127.0.0.1';

test.each<[string, (port: number) => Redis]>([
  [
    'from createLockConnection',
    (port) => createLockConnection({ host, port, commandTimeoutMs: 200, onError: () => {} }),
  ],
  [
    'of the application, with timeouts of its own,',
    (port) =>
      new Redis({
        host,
        port,
        commandTimeout: 200,
        socketTimeout: 600,
        enableOfflineQueue: false,
        reconnectOnError: ({ message }) => message.includes('READONLY'),
      }).on('error', () => {}),
  ],
])('a connection %s reconnects after its TCP link dies silently', async (_, connect) => {
  const server = await startRedis();
  cleanUps.push(() => server.stop());
  const proxy = await startTcpProxy({ target: { port: server.port } });
  cleanUps.push(() => proxy.stop());
  const redis = connect(proxy.port);
  cleanUps.push(() => redis.disconnect());
  expect(judgeConnection(redis)).toEqual([]);
  const { client } = realClient({ redis }, { commandTimeoutMs: 200 });
  await (await client.acquire('lock:a', { leaseMs: 5000, waitMs: 5000 })).release();
  proxy.killSilently();
  expect(await client.tryAcquire('lock:b', { leaseMs: 1000 })).toMatchObject({ outcome: 'unknown' });
  const isBack = async () => (await client.tryAcquire('lock:c', { leaseMs: 5000 })).outcome === 'acquired';
  await waitFor(isBack, { what: 'a lock on a new connection' });
});

test('the client reconnects as soon as a master that was demoted to replica refuses a lock', async () => {
  const [first, second] = [await startRedis(), await startRedis()];
  cleanUps.push(
    () => first.stop(),
    () => second.stop(),
  );
  const redis = createLockConnection({ host, port: first.port, onError: () => {} });
  cleanUps.push(() => redis.disconnect());
  const { client } = realClient({ redis });
  await (await client.acquire('lock:a', { leaseMs: 5000, waitMs: 5000 })).release();
  await first.client().replicaof(host, second.port);
  const left = new Promise((resolve) => redis.once('reconnecting', resolve));
  expect(await client.tryAcquire('lock:b', { leaseMs: 5000 })).toMatchObject({ reason: 'readonly' });
  await left;
});
