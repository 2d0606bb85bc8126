import { describe, expect, it } from 'vitest';
import type { WorkerLog } from '../../../../lab/fleet/day.js';
import { holdsOf } from '../../../../lab/fleet/score/truth.js';
import { type Call, worker } from './reports.js';

const truth = (...workers: WorkerLog[]) => holdsOf({ workers, failoversMs: [3000], endedMs: 100_000 });
const holder = (...calls: Call[]) => worker('order', ['acquire', 0], ...calls);
const late = { outcome: 'late', lostMs: 10_000 };

describe('the fleet lab’s ground truth for a hold with a lease of 10 s', () => {
  it.each<[string, WorkerLog, object]>([
    ['is "released" if it is released in time', holder(['release', 5]), { outcome: 'released' }],
    ['is "late" if it is released after the lease', holder(['release', 12, 'gone']), late],
    [
      'dates the loss from the renewed lease if it is renewed and then released late',
      holder(['renew', 8], ['release', 20, 'gone']),
      { lostMs: 18_000 },
    ],
    [
      'dates the loss from the original lease if the renewal failed',
      holder(['renew', 8, 'error'], ['release', 12, 'gone']),
      late,
    ],
    [
      'is "dropped" if the lock is gone after a failover',
      holder(['release', 5, 'gone']),
      { outcome: 'dropped', lostMs: 3000 },
    ],
    [
      'is "release failed" if the work ends in time but the release returns an error',
      holder(['release', 5, 'error']),
      { outcome: 'release failed' },
    ],
    [
      'is "killed" if the holder exits within the lease',
      { ...holder(), exitedMs: 5000 },
      { outcome: 'killed' },
    ],
    ['is "late" if the holder exits after the lease', { ...holder(), exitedMs: 15_000 }, late],
    [
      'is "open" if it is still held when the run ends',
      worker('order', ['acquire', 95]),
      { outcome: 'open' },
    ],
    [
      'is "left to expire" if the lock is a throttle',
      worker('resend', ['acquire', 0]),
      { outcome: 'left to expire' },
    ],
  ])('%s', (_name, log, expected) => {
    expect(truth(log)).toMatchObject([expected]);
  });

  it('has no hold for a refused acquire', () => {
    expect(truth(worker('order', ['acquire', 0, 'refused']))).toEqual([]);
  });

  it.each([
    [4, 'granted twice'],
    [4.99, 'released'],
  ])(
    'when it is released at 5 s and another worker is granted the same lock at %s s, is "%s"',
    (second, outcome) => {
      const other = worker('order', ['acquire', second], ['release', 6]);
      expect(truth(other, holder(['release', 5]))).toMatchObject([{ outcome }, { outcome: 'released' }]);
    },
  );
});
