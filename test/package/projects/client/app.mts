import { Cluster, Redis } from 'ioredis';
import { createLockConnection, LockClient } from 'redis-lock-exporter-client';
import { work } from './work.cjs';

for (const redis of [new Redis(), new Cluster([]), createLockConnection({ port: 1 })]) {
  const locks = new LockClient({ redis });
  await locks.withLock('lock:a:1', { leaseMs: 10_000 }, work);
  // @ts-expect-error An option of redlock.
  await locks.acquire('lock:a:1', { retryCount: 1 });
}
