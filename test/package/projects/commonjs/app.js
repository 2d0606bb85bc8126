const {
  AcquireError,
  createLockConnection,
  LockClient,
  LockContendedError,
  lockId,
  RedisLockError,
} = require('redis-lock-exporter/client');
const { shardOf } = require('redis-lock-exporter/contract');

const redis = createLockConnection({ url: process.env.REDIS_URL });
const locks = new LockClient({ redis });

async function main() {
  // Another part of the application imports the package: its errors are those of this part.
  const imported = await import('redis-lock-exporter/client');
  const others = new imported.LockClient({ redis });
  const line = await locks.withLock('lock:a:1', { leaseMs: 10_000 }, async () => {
    const error = await others.acquire('lock:a:1', { leaseMs: 10_000 }).catch((reason) => reason);
    const classes = [LockContendedError, AcquireError, RedisLockError, imported.LockContendedError];
    if (imported.LockClient === LockClient) throw new Error('There is one copy: this shows nothing');
    if (!classes.every((errorClass) => error instanceof errorClass)) throw error;
    return `work done under ${lockId('default', 'lock:a:1')}`;
  });
  if (shardOf(lockId('default', 'lock:a:1'), 1) !== 0) throw new Error('One exporter has only shard 0');
  console.log(line);
  await others.close();
  await locks.close();
  redis.disconnect();
}

main();
