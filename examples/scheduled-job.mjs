// A job that every copy of this program starts at the same times, and that only one of them runs.
// A tick can still run twice if Redis loses the lock, or not at all, so make the job safe to repeat and to catch up.
import { setTimeout as sleep } from 'node:timers/promises';
import {
  AcquireError,
  createHttpEmitter,
  createLockConnection,
  LeaseLostError,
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

// Give each job its own resource, here "digest". "all" stands in for an id, because lock:digest would be in "default".
const KEY = 'lock:digest:all';
const options = {
  leaseMs: 60_000, // a killed copy blocks the job for this long
  watchdog: true, // renews the lease while the job runs …
  maxHoldMs: 600_000, // … but frees the lock of a job that hangs
  holdAtLeastMs: Math.min(60_000, Math.floor(everyMs / 2)), // keeps the other copies out after a short run
};
// A copy may start in the first half of that minimum hold. The second half allows for clocks that differ.
const startWithinMs = Math.floor(options.holdAtLeastMs / 2);

/** @param {import('redis-lock-exporter-client').Lease} lease */
async function sendDigests({ signal }) {
  console.log('running');
  // Your work. Pass the signal to its calls, and check lease.isValid() before each step.
  await sleep(Number(WORK_MS), undefined, { signal });
}

/** @param {number} tickMs the time at which the run was due, however late this copy is */
async function runOnce(tickMs) {
  const once = { ...options, deadline: tickMs + startWithinMs };
  try {
    await locks.withLock(KEY, once, sendDigests).catch((error) => {
      if (!(error instanceof AcquireError) || !['error', 'unknown'].includes(error.outcome)) throw error;
      // Redis failed, so perhaps no copy has this run. Keep trying until the deadline.
      return locks.withLock(KEY, { ...once, waitMs: startWithinMs }, sendDigests);
    });
    console.log('done');
  } catch (error) {
    if (error instanceof LockContendedError) console.log('skipped: another copy has this run');
    else if (error instanceof LeaseLostError) console.log(`ended without its lock: ${error}`);
    else console.log(`${error instanceof AcquireError ? 'skipped' : 'failed'}: ${error}`);
  }
}

const stopping = new AbortController();
process.once('SIGTERM', () => stopping.abort()).once('SIGINT', () => stopping.abort());

// Use your own scheduler in place of this loop. A run that has begun finishes before the process ends.
for (let tickMs = 0; !stopping.signal.aborted;) {
  tickMs = (Math.floor(Math.max(tickMs, Date.now()) / everyMs) + 1) * everyMs;
  await sleep(tickMs - Date.now(), tickMs, { signal: stopping.signal }).then(runOnce, () => {});
}
await locks.close(); // only after the work has finished; sends the last events
redis.disconnect(); // safe here, because the loop has waited for its work
