import { describe, expect, it } from 'vitest';
import { ResourceHabits } from '../../../../exporter/store/usage/resource-patterns.js';

/** A resource whose lock client has reported 20 short holds of each lock. */
function having(locks: readonly string[]) {
  const habits = new ResourceHabits();
  const release = (lock: string, heldMs: number) =>
    habits.reported(lock, { owner: undefined, heldMs, leaseMs: 600_000, isRenewed: false }, 1_000_000);
  for (const lock of locks) for (let n = 0; n < 20; n += 1) release(lock, 1500);
  return { habits, release };
}

describe('the usual hold time that a sidecar learns from reports', () => {
  it('applies to the frequent jobs that made it, and not to a nightly job beside them', () => {
    const { habits, release } = having(['clean', 'sync']);
    release('archive', 560_000);
    expect(['clean', 'sync', 'archive'].map((lock) => habits.isUsualOfOthers(lock))).toEqual([
      false,
      false,
      true,
    ]);
  });

  it('still applies to a frequent job after it has hung once', () => {
    const { habits, release } = having(['clean', 'sync']);
    release('clean', 560_000);
    expect(habits.isUsualOfOthers('clean')).toBe(false);
  });

  it('applies to every key of a resource with so many that their names must be ids', () => {
    const { habits } = having(Array.from({ length: 101 }, (_, user) => `user ${user}`));
    expect(habits.isUsualOfOthers('a new user')).toBe(false);
  });

  it('keeps the runs of each job across a restart', () => {
    const restored = new ResourceHabits();
    restored.restore(having(['clean']).habits.save());
    expect(['clean', 'archive'].map((lock) => restored.ofLock(lock)?.counts.released)).toEqual([20, 0]);
  });

  it('applies to every key if the state of an older release was restored', () => {
    const restored = new ResourceHabits();
    const { whole, groups } = having(['clean']).habits.save();
    restored.restore({ whole, groups });
    expect(restored.isUsualOfOthers('clean')).toBe(false);
  });
});
