import { describe, expect, it, vi } from 'vitest';
import * as own from '../../../client/errors.js';
import type { AcquireFailure } from '../../../client/results.js';
import { RedisLockError } from '../../../contract/errors.js';

vi.resetModules();
const other = await import('../../../client/errors.js');

const label = { resource: 'a', lock: '0123456789abcdef' };
const failures: AcquireFailure[] = [
  { outcome: 'contended', leftMs: 1 },
  { outcome: 'timeout', reason: 'deadline', leftMs: 1 },
  { outcome: 'aborted', reason: 'closed' },
  { outcome: 'error', reason: 'connection', cause: undefined },
  { outcome: 'unknown', reason: 'connection', cause: undefined },
] as const;
const loss = { by: 'deadline', sinceGrantMs: 1, fence: undefined, latestFence: undefined } as const;

/** One error of each class, made by a copy of the module. */
const errorsOf = (copy: typeof own) => [
  ...failures.map((failure) => copy.acquireError(label, failure)),
  new copy.LeaseLostError(label, loss),
];

const classes = {
  RedisLockError,
  AcquireError: own.AcquireError,
  LockContendedError: own.LockContendedError,
  AcquireTimeoutError: own.AcquireTimeoutError,
  AcquireAbortedError: own.AcquireAbortedError,
  AcquireFailedError: own.AcquireFailedError,
  AcquireUnknownError: own.AcquireUnknownError,
  LeaseLostError: own.LeaseLostError,
};
const classesOf = (value: unknown) =>
  Object.entries(classes).flatMap(([name, errorClass]) => (value instanceof errorClass ? [name] : []));

describe('errors of another copy of the package', () => {
  it('pass the same instanceof checks as this copy’s errors', () => {
    expect(other.LeaseLostError).not.toBe(own.LeaseLostError);
    expect(errorsOf(own).map(classesOf)).toEqual([
      ['RedisLockError', 'AcquireError', 'LockContendedError'],
      ['RedisLockError', 'AcquireError', 'AcquireTimeoutError'],
      ['RedisLockError', 'AcquireError', 'AcquireAbortedError'],
      ['RedisLockError', 'AcquireError', 'AcquireFailedError'],
      ['RedisLockError', 'AcquireError', 'AcquireUnknownError'],
      ['RedisLockError', 'LeaseLostError'],
    ]);
    expect(errorsOf(other).map(classesOf)).toEqual(errorsOf(own).map(classesOf));
  });

  it('are not instances of a user’s subclass', () => {
    class Derived extends own.LeaseLostError {}
    expect(new Derived(label, loss)).toBeInstanceOf(Derived);
    expect(new other.LeaseLostError(label, loss)).not.toBeInstanceOf(Derived);
  });

  it('are not confused with unrelated values, such as a plain object with the same id', () => {
    const strangers = [undefined, null, 'lease_lost', { id: 'lease_lost' }, new Error('lease_lost')];
    expect(strangers.flatMap(classesOf)).toEqual([]);
  });
});
