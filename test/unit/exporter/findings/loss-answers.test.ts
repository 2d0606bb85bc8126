import { expect, it } from 'vitest';
import { judgeFinding } from '../../../../exporter/findings/kinds.js';
import { adviseOnReportedLoss, describeDamage } from '../../../../exporter/findings/loss-answers.js';

const loss = { by: 'deadline', sinceGrantMs: 3000, leaseMs: 3000, loopDelayMs: 0 } as const;

it.each(['stall', 'slow_work'])(
  'the silence of Redis is worded as an upper bound for the cause %s',
  (cause) => {
    const advice = adviseOnReportedLoss({ loss, cause, stallMs: 7200 });
    expect(advice?.why).toContain('for up to 7.2s');
    expect(advice?.change).toContain('twice that outage');
  },
);

it('a restart that the exporter saw is not worded as a slow command', () => {
  const advice = adviseOnReportedLoss({ loss, cause: 'stall', stallMs: 7200, hasRestarted: true });
  expect(advice?.why).toContain('Redis restarted');
  expect(advice?.change).not.toContain('SLOWLOG');
});

it.each([
  ['at the commit', { acceptedMs: 3040 }, false],
  ['long before the commit', { acceptedMs: 500 }, true],
  ['long after the commit', { acceptedMs: 3900 }, true],
  ['just before the lock ended', { acceptedMs: 2990 }, true],
  ['before a refused one', { acceptedMs: 3020, rejectedMs: 3040 }, true],
])('a fenced write %s is kept, and clears only its own commit', (_, fenced, isToCheck) => {
  const work = { endMs: 4000, committedMs: 3050, ...fenced };
  const damage = { confirmedMs: 0, goneMs: 3000, endMs: 4000, commit: 'without_lock' } as const;
  const text = describeDamage(
    { ...loss, isScoped: true },
    { holder: {}, work, damage },
    { during: 0, since: 0 },
  );
  expect(text).toContain('do not undo');
  expect(text.includes('Check that commit')).toBe(isToCheck);
});

it.each([
  [{ kind: 'lost', loss }, true],
  [{ kind: 'lost', loss: { ...loss, by: 'max_hold' } }, true],
  [{ kind: 'ghost_holder', suspectUntilUs: null }, true],
  [{ kind: 'lost', loss, work: { endMs: 4000 } }, false],
  [{ kind: 'lost', loss: { ...loss, by: 'release' } }, false],
  [{ kind: 'overlap', loss, suspectUntilUs: 1 }, false],
  [{ kind: 'expired' }, false],
] as const)('the advice for %j begins with stopping the process: %s', (facts, isFirst) => {
  const { advice } = judgeFinding({ ...facts, cause: 'slow_work' });
  expect(advice.startsWith('If this work still runs, stop its process')).toBe(isFirst);
});

it.each([
  [{ cause: 'failover', failover: 'expired' }, 'readonly', /READONLY.*restart it.*failover takes/],
  [{ cause: 'failover', failover: 'missing' }, 'readonly', /READONLY.*restart it.*fencing token/],
  [{ cause: 'failover', failover: 'expired' }, 'cluster_down', /CLUSTERDOWN.*CLUSTER NODES.*failover takes/],
  [{ cause: 'stall', stallMs: 2000 }, 'master_down', /MASTERDOWN.*to the master.*that outage/],
  [{ cause: 'eviction' }, 'out_of_memory', /OOM.*more memory.*without a cache/],
] as const)(
  'the advice for %j keeps the remedy for renewals refused as %s',
  (facts, renewalError, change) => {
    const advice = adviseOnReportedLoss({ ...facts, loss: { ...loss, renewalError } });
    expect(advice?.why).toContain('refused renewals');
    expect(advice?.change).toMatch(change);
  },
);

it.each(['connection', 'loading'] as const)('a restart needs no further remedy for %s', (renewalError) => {
  const facts = { cause: 'stall', hasRestarted: true } as const;
  expect(adviseOnReportedLoss({ ...facts, loss: { ...loss, renewalError } })).toEqual(
    adviseOnReportedLoss({ ...facts, loss }),
  );
});
