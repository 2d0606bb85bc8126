import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import * as imported from 'redis-lock-exporter-client';

const required = createRequire(import.meta.url)('redis-lock-exporter-client');
assert.deepEqual({ ...imported }, { ...required });

const redis = required.createLockConnection({ url: process.env.REDIS_URL, commandTimeoutMs: 60_000 });
const locks = new imported.LockClient({ redis, commandTimeoutMs: 60_000, defaults: { leaseMs: 600_000 } });
for (const type of [locks, locks.reentrant, locks.fair, locks.read, locks.write]) {
  const lease = await type.acquire('lock:a:1');
  await assert.rejects(locks.acquire('lock:a:1'), required.LockContendedError);
  assert.equal((await lease.renew()).outcome, 'renewed');
  assert.equal((await lease.release()).outcome, 'released');
}
await assert.rejects(
  locks.withLock('lock:a:1', {}, () => redis.del('lock:a:1')),
  imported.LeaseLostError,
);
await locks.close();
redis.disconnect();
console.log(Object.keys(imported).join(' '));
