import { once } from 'node:events';
import { Redis } from 'ioredis';
import { afterEach, expect, it, onTestFinished } from 'vitest';
import { createLockConnection } from '../../../client/index.js';
import { startRedis } from '../../support/redis-server.js';
import { startTcpProxy } from '../../support/tcp-proxy.js';
import { waitFor } from '../../support/wait-for.js';
import { closeClients, realClient } from './real-client.js';

afterEach(closeClients);

it.each([
  ['createLockConnection', (port: number) => createLockConnection({ port, commandTimeoutMs: 60_000 })],
  ['the application’s connection', (port: number) => new Redis({ port, enableOfflineQueue: false })],
])('a call during an announced maintenance gets its lock on %s', async (kind, connect) => {
  const server = await startRedis();
  onTestFinished(() => server.stop());
  const next = await startTcpProxy({ target: { port: server.port } });
  onTestFinished(() => next.stop());
  const redis = connect(server.port);
  onTestFinished(() => redis.disconnect());
  await once(redis, 'ready');
  const { client } = realClient({ redis }, { commandTimeoutMs: 8000 });
  await redis.ping();

  // The new endpoint is slow, so a handoff to it lasts until the call has begun.
  next.holdReplies();
  redis.stream.emit('data', Buffer.from(`>4\r\n+MOVING\r\n:1\r\n:60\r\n+127.0.0.1:${next.port}\r\n`));
  if (kind !== 'createLockConnection') await waitFor(() => next.received > 0, { what: 'the handoff' });
  const call = client.tryAcquire('lock:a', { leaseMs: 60_000 });
  next.releaseReplies();
  expect(await call).toMatchObject({ outcome: 'acquired' });
  expect(next.connections).toBe(kind === 'createLockConnection' ? 0 : 1);
});
