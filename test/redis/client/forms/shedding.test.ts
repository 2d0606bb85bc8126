import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { createLockConnection, LockClient } from '../../../../client/index.js';
import { startRedis } from '../../../support/redis-server.js';

const OPTIONS = { leaseMs: 60_000, waitMs: 30_000 };

it.each(['reentrant', 'read'] as const)(
  'work that holds a %s lock can re-enter it while load shedding rejects new calls',
  async (type) => {
    const server = await startRedis();
    const redis = createLockConnection(server.url);
    const locks = new LockClient({ redis, shedding: { minHolds: 1, startAt: 0.1, probeEveryMs: 600_000 } });
    onTestFinished(async () => {
      await locks.close();
      redis.disconnect();
      await server.stop();
    });
    const result = await locks[type].withLock('lock:order:1', OPTIONS, async (owner) => {
      await locks.withLock('lock:order:2', { leaseMs: 5000 }, () => sleep(600));
      expect(await locks[type].tryAcquire('lock:order:3', { leaseMs: 5000 })).toMatchObject({
        reason: 'shed',
      });
      return locks[type].withLock(
        'lock:order:1',
        { ...OPTIONS, ...(type === 'reentrant' && { owner }) },
        () => 'booked',
      );
    });
    expect(result).toBe('booked');
  },
);
