import { createLockConnection, LockClient, lockId } from 'redis-lock-exporter/client';
import { shardOf } from 'redis-lock-exporter/contract';

if (shardOf(lockId('default', 'lock:a:1'), 1) !== 0) throw new Error('One exporter has only shard 0');
const redis = createLockConnection({ url: process.env.REDIS_URL });
const locks = new LockClient({ redis });
const work = async () => `work done under ${lockId('default', 'lock:a:1')}`;
console.log(await locks.withLock('lock:a:1', { leaseMs: 10_000 }, work));
await locks.close();
redis.disconnect();
