import { Redis } from 'ioredis';
import { LockClient } from 'redis-lock-exporter-client';

const admin = new Redis(process.env.REDIS_URL);
await admin.flushall();
const redis = new Redis(process.env.REDIS_URL, { db: 2, enableAutoPipelining: true }).on('error', () => {});
const locks = new LockClient({ redis, commandTimeoutMs: 60_000, onWarning() {} });
const options = { leaseMs: 600_000, waitMs: 60_000 };
await locks.withLock('lock:a:1', options, () => {});
const id = await redis.client('ID');

// The connection breaks while the acquire is pending.
await admin.call('CLIENT', 'PAUSE', 60_000, 'WRITE');
const call = locks.acquire('lock:a:2', options);
while (!(await admin.info('clients')).includes('blocked_clients:1'));
await admin.client('KILL', 'ID', id);
await admin.call('CLIENT', 'UNPAUSE');
const lease = await call;
console.log(`${await admin.dbsize()} keys in database 0`);
await lease.release();
await locks.close();
redis.disconnect();
admin.disconnect();
