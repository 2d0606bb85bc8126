// A job that every copy of this program starts at the same times, and that only one of them runs.
import { setTimeout as sleep } from 'node:timers/promises';
import {
  createHttpEmitter,
  createLockConnection,
  LockClient,
  LockContendedError,
} from 'redis-lock-exporter-client';

const {
  REDIS_URL = 'redis://127.0.0.1:6379',
  EXPORTER_URL = 'http://127.0.0.1:9723',
  EVERY_MS = '10000',
  WORK_MS = '1000',
} = process.env;
const everyMs = Number(EVERY_MS);

const redis = createLockConnection({ url: REDIS_URL });
const locks = new LockClient({ redis, emitter: createHttpEmitter({ app: 'mailer', url: EXPORTER_URL }) });

// Without waitMs, a copy that finds the lock held skips this run.
const options = {
  leaseMs: 10_000,
  watchdog: true, // renews the lease while the job runs …
  maxHoldMs: 600_000, // … but frees the lock of a job that hangs
  holdAtLeastMs: Math.min(5000, everyMs / 2), // keeps out a copy whose clock is behind
};

/** @param {import('redis-lock-exporter-client').Lease} lease */
async function sendDigests({ signal }) {
  console.log('running');
  await sleep(Number(WORK_MS), undefined, { signal }); // your work, which must stop when the signal aborts
}

async function runOnce() {
  try {
    // A job has no id, so "all" stands in for one. The resource is then "digest", while lock:digest would be "default".
    await locks.withLock('lock:digest:all', options, sendDigests);
    console.log('done');
  } catch (error) {
    console.log(
      error instanceof LockContendedError ? 'skipped: another copy has this run' : `failed: ${error}`,
    );
  }
}

const stopping = new AbortController();
process.once('SIGTERM', () => stopping.abort()).once('SIGINT', () => stopping.abort());

// Use your own scheduler in place of this loop. A run that has begun finishes before the process ends.
while (!stopping.signal.aborted) {
  await sleep(everyMs - (Date.now() % everyMs), undefined, { signal: stopping.signal }).then(
    runOnce,
    () => {},
  );
}
await locks.close(); // sends the last events
redis.disconnect();
