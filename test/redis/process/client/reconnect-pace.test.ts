import { afterEach, expect, test } from 'vitest';
import { createLockConnection } from '../../../../client/index.js';
import { startRedis } from '../../../support/redis-server.js';
import { startTcpProxy } from '../../../support/tcp-proxy.js';
import { waitFor } from '../../../support/wait-for.js';
import { closeClients, realClient } from '../../client/real-client.js';

const cleanUps: (() => unknown)[] = [];

afterEach(async () => {
  await closeClients();
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
});

/** A lock connection, and the pauses that it made before each new try. */
async function connect(port: number) {
  const pauses: number[] = [];
  const redis = createLockConnection({ host: '127.0.0.1', port, onError: () => {} });
  cleanUps.push(() => redis.disconnect());
  redis.on('reconnecting', (pauseMs: number) => pauses.push(pauseMs));
  return { redis, pauses };
}

test('the reconnect backoff is capped by the shortest held lease, and grows again after that lease ends', async () => {
  const server = await startRedis();
  cleanUps.push(() => server.stop());
  const proxy = await startTcpProxy({ target: { port: server.port } });
  cleanUps.push(() => proxy.stop());
  const { redis, pauses } = await connect(proxy.port);
  const { client } = realClient({ redis });
  await client.acquire('lock:long', { leaseMs: 60_000, waitMs: 5000 });
  await client.acquire('lock:short', { leaseMs: 5000, waitMs: 5000 });
  proxy.refuse();
  proxy.cutAll();
  await waitFor(() => pauses.includes(1000), { what: 'a try after the short lease is over' });
  expect([...new Set(pauses)]).toEqual([20, 40, 80, 160, 320, 500, 1000]);
});

test('the reconnect delay doubles while Redis refuses connections because of maxclients', async () => {
  const server = await startRedis();
  cleanUps.push(() => server.stop());
  await server.client().config('SET', 'maxclients', '1');
  const { pauses } = await connect(server.port);
  await waitFor(() => pauses.length >= 5, { what: 'five refusals' });
  expect(pauses.slice(0, 5)).toEqual([20, 40, 80, 160, 320]);
});
