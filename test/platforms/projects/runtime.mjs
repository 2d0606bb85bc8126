// Takes one lock, and must then end by itself. With the argument `lose`, the lock's key is deleted during the work.
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { createHttpEmitter, createLockConnection, LockClient } from 'redis-lock-exporter-client';

const [resource, mode] = process.argv.slice(2);
const key = `lock:${resource}:1`;
const commandTimeoutMs = 60_000;
const redis = createLockConnection(process.env.REDIS_URL, { commandTimeoutMs, connectTimeoutMs: 60_000 });
const emitter = createHttpEmitter({ app: 'shop', url: process.env.EXPORTER_URL });
const locks = new LockClient({ redis, emitter, commandTimeoutMs });

async function work(lease) {
  console.log((await locks.tryAcquire(key, { leaseMs: 600_000 })).outcome);
  console.log((await lease.renew()).outcome);
  if (mode === 'lose') await redis.del(key);
  console.log((await lease.check()).outcome);
  await sleep(1, undefined, { signal: lease.signal }).catch(() => console.log('aborted'));
  return 'done';
}

console.log(await locks.withLock(key, { leaseMs: 600_000, watchdog: true }, work).catch(({ name }) => name));
await locks.close({ timeoutMs: 60_000 });
redis.disconnect();
