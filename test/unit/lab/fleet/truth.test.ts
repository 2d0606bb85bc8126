import { describe, expect, it } from 'vitest';
import type { WorkerLog } from '../../../../lab/fleet/day.js';
import { holdsOf } from '../../../../lab/fleet/score/truth.js';
import { type Call, worker } from './reports.js';

const truth = (...workers: WorkerLog[]) => holdsOf({ workers, failoversMs: [3000], endedMs: 100_000 });
const holder = (...calls: Call[]) => worker('order', ['acquire', 0], ...calls);
const late = { outcome: 'late', lostMs: 10_000 };

describe('the truth about a hold with a lease of 10 s', () => {
  it.each<[string, WorkerLog, object]>([
    ['released in time', holder(['release', 5]), { outcome: 'released' }],
    ['released too late', holder(['release', 12, 'gone']), late],
    ['renewed, then late', holder(['renew', 8], ['release', 20, 'gone']), { lostMs: 18_000 }],
    ['late after a failed renewal', holder(['renew', 8, 'error'], ['release', 12, 'gone']), late],
    ['gone after a failover', holder(['release', 5, 'gone']), { outcome: 'dropped', lostMs: 3000 }],
    ['done in time, but not released', holder(['release', 5, 'error']), { outcome: 'release failed' }],
    ['killed within the lease', { ...holder(), exitedMs: 5000 }, { outcome: 'killed' }],
    ['killed after the lease', { ...holder(), exitedMs: 15_000 }, late],
    ['held when the day ends', worker('order', ['acquire', 95]), { outcome: 'open' }],
    ['used as a throttle', worker('resend', ['acquire', 0]), { outcome: 'left to expire' }],
  ])('%s', (_name, log, expected) => {
    expect(truth(log)).toMatchObject([expected]);
  });

  it('a refused call is no hold', () => {
    expect(truth(worker('order', ['acquire', 0, 'refused']))).toEqual([]);
  });

  it.each([
    [4, 'granted twice'],
    [4.99, 'released'],
  ])('another grant at %s s, during 5 s of work: %s', (second, outcome) => {
    const other = worker('order', ['acquire', second], ['release', 6]);
    expect(truth(other, holder(['release', 5]))).toMatchObject([{ outcome }, { outcome: 'released' }]);
  });
});
