import { createLockConnection, LeaseLostError, LockClient, type LockEvent } from 'redis-lock-exporter/client';
import { shardOf } from 'redis-lock-exporter/contract';
import { reasonOf, work } from './work.cjs';

const redis = createLockConnection({ url: process.env.REDIS_URL ?? '' });
const locks = new LockClient({ redis });
export const kinds: LockEvent['kind'][] = ['acquire', 'release'];
export const shard: number = shardOf('0123456789abcdef', 2);
try {
  console.log(await locks.withLock('lock:a:1', { leaseMs: 10_000 }, work));
} catch (error) {
  console.log(error instanceof LeaseLostError ? error.lock : reasonOf(error));
}
await locks.close();
redis.disconnect();
