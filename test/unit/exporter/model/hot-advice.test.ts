import { expect, it } from 'vitest';
import { adviceOfMinute } from '../../../../exporter/model/hot-advice.js';

const HEALTHY = { busyRatio: 0.3, holds: 100, gaveUpCalls: 0, longestHoldMs: 300 };
const FULL = { busyRatio: 0.9, isSaturated: true, gaveUpCalls: 50 };

it.each([
  ['"room" (spare capacity) for a healthy key', {}, 'room'],
  ['"room" (spare capacity) when only four acquire calls gave up', { gaveUpCalls: 4 }, 'room'],
  ['"giving_up" when five acquire calls gave up and 100 succeeded', { gaveUpCalls: 5 }, 'giving_up'],
  ['"room" (spare capacity) when five calls in 500 gave up', { gaveUpCalls: 5, holds: 495 }, 'room'],
  ['"nearly_full" for a key that is 70% busy', { busyRatio: 0.7 }, 'nearly_full'],
  [
    '"saturated" for a full key whose longest hold took half of the busy time',
    { ...FULL, longestHoldMs: 27_000 },
    'saturated',
  ],
  [
    '"long_hold" for a full key whose longest hold took over half of the busy time',
    { ...FULL, longestHoldMs: 28_000 },
    'long_hold',
  ],
  [
    '"calls_unknown" for a key whose failed calls are not measured',
    { gaveUpCalls: undefined, longestHoldMs: undefined },
    'calls_unknown',
  ],
  [
    'absent for a leader lock, which is held all the time by design',
    { ...FULL, isHeldByDesign: true },
    undefined,
  ],
])('the hot-lock advice for one minute is %s', (_, figures, advice) => {
  expect(adviceOfMinute({ ...HEALTHY, ...figures })).toBe(advice);
});

it('hot-lock advice from one pod’s partial figures can report saturation, but never spare capacity', () => {
  const advice = [HEALTHY, { ...HEALTHY, ...FULL }].map((one) => adviceOfMinute(one, { isPartial: true }));
  expect(advice).toEqual([undefined, 'saturated']);
});
