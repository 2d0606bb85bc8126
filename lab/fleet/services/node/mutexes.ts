// A service with redlock 4 and redis-semaphore, on one connection.
import { randomInt } from 'node:crypto';
import type { EventEmitter } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { Mutex } from 'redis-semaphore';
import { makeRedlock4, type Redlock4 } from '../../../../test/peers/redlock4.js';
import { LOCKS, RESOURCES, type Resource } from '../../locks.js';
import type { Result, Task } from '../protocol.js';
import { MASTER, report, serve } from './service.js';

type Release = () => PromiseLike<Result>;

const RETRIES = { retryCount: 5, retryDelay: 200, retryJitter: 50 };

const redis = new Redis(MASTER).on('error', () => {});
const redlock = (await makeRedlock4([redis], RETRIES)) as Redlock4 & EventEmitter;
let connectionErrors = 0;
let activeHolds = 0;
redlock.on('clientError', () => {
  connectionErrors += 1;
});

const state = serve(retryUntilHeld, drain);
setInterval(readCache, 250);
for (const resource of RESOURCES) if (LOCKS[resource].service === 'node') void work(resource);

async function work(resource: Resource): Promise<never> {
  for (;;) {
    await sleep(randomInt(2000, 8000));
    const key = LOCKS[resource].prefix + randomInt(1, 9);
    if (!state.isIdle) await hold({ resource, key, workMs: randomInt(100, 1500), label: '' });
  }
}

async function retryUntilHeld(task: Task): Promise<void> {
  while (!(await hold(task))) await sleep(100);
}

/** Does the task, and returns whether it got the lock. */
async function hold(task: Task): Promise<boolean> {
  activeHolds += 1;
  const askedMs = Date.now();
  const acquire = LOCKS[task.resource].library === 'redlock' ? acquireRedlock : acquireMutex;
  const release = await acquire(task).catch(() => undefined);
  report(task, 'acquire', release ? 'ok' : 'refused', askedMs);
  if (release) {
    if (randomInt(2) === 0) readCache();
    await sleep(task.workMs);
    const doneMs = Date.now();
    report(task, 'release', await release(), doneMs);
  }
  activeHolds -= 1;
  return release !== undefined;
}

async function acquireRedlock({ resource, key }: Task): Promise<Release> {
  const lock = await redlock.lock(key, LOCKS[resource].leaseMs);
  return () => {
    // redlock throws the same error for a lost lock and for a lost connection.
    const errorsBefore = connectionErrors;
    return lock.unlock().then(
      () => 'ok',
      () => (connectionErrors > errorsBefore ? 'error' : 'gone'),
    );
  };
}

async function acquireMutex(task: Task): Promise<Release> {
  let phase: 'acquire' | 'renew' | 'release' = 'acquire';
  let outcome: Result = 'ok';
  const connection = observeScripts((result) => {
    if (phase === 'renew') report(task, 'renew', result);
    if (phase === 'release' && outcome === 'ok') outcome = result;
  });
  const mutex = new Mutex(connection, task.key.slice('mutex:'.length), {
    lockTimeout: LOCKS[task.resource].leaseMs,
    acquireTimeout: 1000,
    retryInterval: 200,
    onLockLost: () => {
      outcome = 'gone';
    },
  });
  await mutex.acquire();
  phase = 'renew';
  return () => {
    phase = 'release';
    return mutex.release().then(
      () => outcome,
      () => 'error',
    );
  };
}

/** Wraps the connection, because redis-semaphore does not show the results of its renewals and releases. */
function observeScripts(onResult: (result: Result) => void): Redis {
  return new Proxy(redis, {
    get(target, name) {
      if (name !== 'eval' && name !== 'evalsha') return Reflect.get(target, name);
      return async (...args: unknown[]) => {
        const reply: unknown = await Reflect.apply(target[name], target, args);
        onResult(Number(reply) === 1 ? 'ok' : 'gone');
        return reply;
      };
    },
  });
}

function readCache(): void {
  redis.get(`product:${randomInt(500)}`).catch(() => {});
}

async function drain(): Promise<void> {
  do await sleep(100);
  while (activeHolds > 0);
}
