import type { Redis } from 'ioredis';
import { Mutex } from 'redis-semaphore';
import { AcquireTimeoutError, LockClient, noEmitter } from '../../client/index.js';
import { makeRedlock } from '../peers/redlock.js';
import { createLock, IoredisAdapter } from '../peers/redlock-universal.js';

const KEY = 'lock:contended';
const LEASE_MS = 30_000;
const WAIT_MS = 2000;
/** Default pauses of the libraries that count attempts instead of time. */
const RETRY_DELAY_MS = { redlock: 200, universal: 100 } as const;

/** Waits for the one key. Resolves with undefined after a time-out. */
type Acquire = () => Promise<{ release(): Promise<unknown> } | undefined>;

/** Each library with its default pauses and the same longest wait. */
export const CONTENDERS: Readonly<Record<string, (redis: Redis) => Acquire | Promise<Acquire>>> = {
  ours: (redis) => own(new LockClient({ redis, emitter: noEmitter() })),
  'ours, fair': (redis) => own(new LockClient({ redis, emitter: noEmitter() }).fair),
  'ours, write': (redis) => own(new LockClient({ redis, emitter: noEmitter() }).write),
  redlock: async (redis) => {
    const redlock = await makeRedlock([redis], { retryCount: WAIT_MS / RETRY_DELAY_MS.redlock });
    return () => redlock.acquire([KEY], LEASE_MS).catch(ignore('ExecutionError'));
  },
  'redis-semaphore': (redis) => async () => {
    const mutex = new Mutex(redis, KEY, {
      lockTimeout: LEASE_MS,
      acquireTimeout: WAIT_MS,
      refreshInterval: 0,
    });
    return (await mutex.tryAcquire()) ? mutex : undefined;
  },
  'redlock-universal': (redis) => {
    const adapter = new IoredisAdapter(redis);
    const retryAttempts = WAIT_MS / RETRY_DELAY_MS.universal;
    return async () => {
      const lock = createLock({ adapter, key: KEY, ttl: LEASE_MS, retryAttempts, performance: 'lean' });
      const handle = await lock.acquire().catch(ignore('LockAcquisitionError'));
      return handle && { release: () => lock.release(handle) };
    };
  },
};

function own(locks: Pick<LockClient, 'acquire'>): Acquire {
  return () =>
    locks.acquire(KEY, { leaseMs: LEASE_MS, waitMs: WAIT_MS }).catch(ignore(AcquireTimeoutError.name));
}

function ignore(errorName: string): (error: Error) => undefined {
  return (error) => {
    if (error.name !== errorName) throw error;
  };
}
