import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { Redis5 } from '../../peers/ioredis5.js';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { waitFor } from '../../support/wait-for.js';
import { closeClients, realClient } from './real-client.js';

describe('a lock client on the application’s own ioredis 5 connection', () => {
  let server: RedisServer;
  let redis: Redis5;
  beforeAll(async () => {
    server = await startRedis();
    redis = new Redis5({
      port: server.port,
      keyPrefix: 'shop:',
      enableOfflineQueue: false,
      lazyConnect: true,
    });
    redis.on('error', () => {});
    await redis.connect();
  });
  afterAll(async () => {
    await closeClients();
    redis.disconnect();
    await server.stop();
  });

  it('acquires, renews, checks and releases locks, singly and concurrently', async () => {
    const { client, log } = realClient({ redis });
    const lease = await client.acquire('lock:a', { leaseMs: 10_000 });
    expect(await server.client().exists('shop:lock:a')).toBe(1);
    expect(await lease.renew()).toMatchObject({ outcome: 'renewed' });
    expect(await lease.check()).toMatchObject({ outcome: 'held' });
    expect(await client.tryAcquire('lock:a', { leaseMs: 1000 })).toMatchObject({ outcome: 'contended' });
    expect(await lease.release()).toEqual({ outcome: 'released' });
    const many = Array.from({ length: 40 }, (_, at) =>
      client.withLock(`lock:${at}`, { leaseMs: 10_000 }, () => at),
    );
    expect(await Promise.all(many)).toHaveLength(40);
    expect(log.events.filter(({ kind }) => kind === 'release')).toHaveLength(41);
    expect(client.stats).toMatchObject({ held: 0, acquiring: 0, cleanUps: 0 });
  });

  it('reports a connection in subscriber mode as such, and not as a lost reply', async () => {
    const subscriber = new Redis5({ port: server.port });
    onTestFinished(() => subscriber.disconnect());
    await subscriber.subscribe('news');
    const { client } = realClient({ redis: subscriber });
    await expect(client.acquire('lock:c', { leaseMs: 10_000, waitMs: 0 })).rejects.toMatchObject({
      name: 'AcquireFailedError',
      message: expect.stringMatching(/^The connection is in subscriber mode.* a connection of its own/),
    });
    expect(client.stats.cleanUps).toBe(0);
  });

  it('keeps working after Redis restarts', async () => {
    const { client } = realClient({ redis });
    const lease = await client.acquire('lock:b', { leaseMs: 10_000 });
    await server.restart();
    await waitFor(() => redis.status === 'ready', { what: 'ioredis to connect again' });
    expect(await lease.release()).toMatchObject({ outcome: 'expired' });
    expect(await client.tryAcquire('lock:b', { leaseMs: 1000 })).toMatchObject({ outcome: 'acquired' });
  });
});
