import { describe, expect, it } from 'vitest';
import { libraryAdvice } from '../../../../exporter/libraries/advice.js';

describe('library-specific advice for a lost lock', () => {
  it.each([
    ['redisson', 'leaseTime', 'IllegalMonitorStateException'],
    ['spring-integration', 'expireAfter', 'Lock was released in the store'],
    ['redis-py', 'timeout', 'LockNotOwnedError'],
    ['redis-semaphore', 'lockTimeout', 'Lost mutex for key'],
    ['bullmq', 'lockDuration', 'Missing lock for job'],
    ['bull', 'settings.lockDuration', 'Missing lock for job'],
    ['redsync', 'WithExpiry', 'failed to unlock, lock was already expired'],
    ['bsm-redislock', 'ttl', 'redislock: lock not held'],
    ['redlock-net', 'expiryTime', 'Failed to extend lock'],
    ['redlock', 'duration', 'unable to achieve a quorum'],
    ['lock4j', 'expire', 'releaseLock fail'],
    ['node-redisson', 'lockWatchdogTimeout', 'not locked by current client'],
    ['redisson-semaphore', 'leaseTime', 'has already been released'],
    ['python-redis-lock', 'expire', 'is not acquired or it already expired'],
    ['celery-redbeat', 'redbeat_lock_timeout', 'LockNotOwnedError'],
    ['symfony', '$ttl', 'LockConflictedException'],
  ])(
    'for %s names the lease setting %s, and the error to search for in the logs',
    (library, setting, error) => {
      expect(libraryAdvice(library)).toContain(`\`${setting}\``);
      expect(libraryAdvice(library)).toContain(`logs for \`${error}`);
    },
  );

  it.each([
    ['bullmq', 'Missing lock for job', '`Lock mismatch for job`'],
    ['bull', 'Missing lock for job', '`Lock mismatch for job`'],
    ['redsync', 'failed to unlock, lock was already expired', '`lock already taken` from `Unlock`'],
    ['sentry', 'No lock at key exists', '`cannot be released by`'],
  ])(
    'for %s names two errors: one for a lock that is gone, and one for a lock that another holder has',
    (library, gone, taken) => {
      expect(libraryAdvice(library)).toContain(
        `for \`${gone}\` (the lock was gone) and for ${taken} (another holder had the lock).`,
      );
    },
  );

  it('says that RedLock.net logs an error only if another holder has the lock', () => {
    expect(libraryAdvice('redlock-net')).toMatch(/another holder had the lock.*only gone causes no error\.$/);
  });

  it('for redis-semaphore names the error "Lost semaphore for key"', () => {
    expect(libraryAdvice('redis-semaphore')).toContain('`Lost semaphore for key`');
  });

  it('for ShedLock names no error, because the library logs none', () => {
    expect(libraryAdvice('shedlock')).toBe('Raise `lockAtMostFor` of the job far above its slowest run.');
  });

  it.each(['bullmq', 'bull', 'redis-semaphore', 'redlock-net'])(
    'does not advise users of %s to renew the lock',
    (library) => {
      expect(libraryAdvice(library)).not.toMatch(/renew|during the work/i);
    },
  );

  it('for a Redisson lock that was renewed names lockWatchdogTimeout instead of leaseTime', () => {
    expect(libraryAdvice('redisson', { renewals: 2 })).toMatch(
      /^No renewal came in time.*lockWatchdogTimeout/,
    );
    expect(libraryAdvice('redisson', { renewals: 2 })).not.toContain('leaseTime');
    expect(libraryAdvice('redisson', { renewals: null })).toContain('leaseTime');
  });

  it.each([null, undefined, 'of-a-newer-exporter'])(
    'is omitted when the library id is missing or unknown (%s)',
    (library) => {
      expect(libraryAdvice(library)).toBeUndefined();
    },
  );
});
