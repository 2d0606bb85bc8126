// Leader election: one copy of this program works, and the others stand by until it stops or dies.
import { setTimeout as sleep } from 'node:timers/promises';
import {
  createHttpEmitter,
  createLockConnection,
  LockClient,
  LockContendedError,
} from 'redis-lock-exporter-client';

const { REDIS_URL = 'redis://127.0.0.1:6379', EXPORTER_URL = 'http://127.0.0.1:9723' } = process.env;

const redis = createLockConnection({ url: REDIS_URL });
const locks = new LockClient({ redis, emitter: createHttpEmitter({ app: 'outbox', url: EXPORTER_URL }) });

// A dead leader is replaced after leaseMs. A leader may work for more than a day, so maxHoldMs is at its maximum.
const options = { leaseMs: 10_000, watchdog: true, maxHoldMs: 1e10 };

const stopping = new AbortController();
process.once('SIGTERM', () => stopping.abort()).once('SIGINT', () => stopping.abort());

/**
 * Works until the lock is lost or the process stops.
 * @param {import('redis-lock-exporter-client').Lease} lease
 */
async function lead(lease) {
  console.log('leading');
  while (lease.isValid() && !stopping.signal.aborted) {
    await sleep(200); // one short step of your work, such as sending a batch
  }
}

console.log('standing by');
// The loop must end by itself, because every call fails at once on a closed client.
while (!stopping.signal.aborted) {
  try {
    // The resource is "outbox". locks.yml says that it is a leader, so that its long hold raises no alert.
    await locks.withLock('lock:outbox:leader', options, lead);
    console.log('resigned');
  } catch (error) {
    if (!(error instanceof LockContendedError)) console.log(`not leading: ${error}`);
  }
  await sleep(1000, undefined, { signal: stopping.signal }).catch(() => {});
}
await locks.close(); // only after the work has finished; sends the last events
redis.disconnect(); // safe here, because the loop has waited for its work
