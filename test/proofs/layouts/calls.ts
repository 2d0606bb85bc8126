// The ways in which a pod takes a lock.
import type { Lease, LockClient } from '../../../client/index.js';
import { FORMS } from '../../simulation/apps/lock-types.js';
import type { AppProcess } from '../../simulation/apps/process.js';
import { evalScript, type Send } from '../../simulation/apps/recipe.js';
import { RELEASE, RENEW } from '../../simulation/apps/string-recipes.js';
import type { ModelRedis } from '../../simulation/redis/server.js';
import type { Job } from './workload.js';

export const SCRIPTS = [FORMS, RELEASE, RENEW];

/** Runs the work under a lock of our client. */
export async function runLocked(
  client: LockClient,
  process: AppProcess,
  job: Job,
  work: (lease: Lease) => Promise<void>,
): Promise<void> {
  const { key: name, workMs, pods, renewsLate, retryMs, call, deadlineMs, abortMs, timeoutMs, ...own } = job;
  const stop = new AbortController();
  if (abortMs) process.setTimer(() => stop.abort(), abortMs);
  if (timeoutMs) process.setTimer(() => stop.abort(new DOMException('', 'TimeoutError')), timeoutMs);
  const key = `lock:${name}`;
  const options = {
    watchdog: false,
    ...own,
    ...(deadlineMs && { deadline: process.wallMs() + deadlineMs }),
    ...((abortMs || timeoutMs) && { signal: stop.signal }),
  };
  const hold = (lease: Lease) => work(lease).finally(() => lease.release());
  if (call === 'acquire') return hold(await client.acquire(key, options));
  if (call === 'read') return client.read.withLock(key, { ...options, fence: false }, work);
  if (call !== 'tryAcquire') return client.withLock(key, options, work);
  const result = await client.tryAcquire(key, options);
  if (result.outcome === 'acquired') await hold(result.lease);
}

/** Sends the commands of redis-semaphore's mutex, which renews at 80 % of its lease. */
export async function holdSemaphore(
  server: ModelRedis,
  process: AppProcess,
  token: string,
  { key: name, leaseMs, workMs }: Job,
): Promise<void> {
  const connection = process.connect();
  const send: Send = (...words) => process.sleep(1).then(() => server.execute(connection, words));
  const [key, everyMs] = [`mutex:${name}`, 0.8 * leaseMs];
  if ((await send('SET', key, token, 'PX', String(leaseMs), 'NX')) === null) return;
  for (let doneMs = everyMs; doneMs < workMs; doneMs += everyMs) {
    await process.sleep(everyMs + 20);
    await evalScript(send, RENEW, [key], [token, String(leaseMs)]);
  }
  await process.sleep(workMs % everyMs);
  await evalScript(send, RELEASE, [key], [token]);
}
