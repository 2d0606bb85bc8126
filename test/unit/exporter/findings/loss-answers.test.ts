import { expect, it } from 'vitest';
import { adviseOnReportedLoss } from '../../../../exporter/findings/loss-answers.js';

const loss = { by: 'deadline', sinceGrantMs: 3000, leaseMs: 3000, loopDelayMs: 0 } as const;

it.each(['stall', 'slow_work'])(
  'the silence of Redis is worded as an upper bound for the cause %s',
  (cause) => {
    expect(adviseOnReportedLoss({ loss, cause, stallMs: 7200 })?.why).toContain('for up to 7.2s');
  },
);

it('a restart that the exporter saw is not worded as a slow command', () => {
  const advice = adviseOnReportedLoss({ loss, cause: 'stall', stallMs: 7200, hasRestarted: true });
  expect(advice?.why).toContain('Redis restarted');
  expect(advice?.change).not.toContain('SLOWLOG');
});
