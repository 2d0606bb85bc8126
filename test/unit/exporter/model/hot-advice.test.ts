import { expect, it } from 'vitest';
import { adviceOfMinute } from '../../../../exporter/model/hot-advice.js';

const HEALTHY = { busyRatio: 0.3, holds: 100, gaveUpCalls: 0, longestHoldMs: 300 };
const FULL = { busyRatio: 0.9, isSaturated: true, gaveUpCalls: 50 };

it.each([
  ['a healthy key', {}, 'room'],
  ['four calls that gave up', { gaveUpCalls: 4 }, 'room'],
  ['five calls that gave up', { gaveUpCalls: 5 }, 'giving_up'],
  ['five calls in 500 that gave up', { gaveUpCalls: 5, holds: 495 }, 'room'],
  ['a key that is 70 % busy', { busyRatio: 0.7 }, 'nearly_full'],
  [
    'a full key whose longest hold took half of the busy time',
    { ...FULL, longestHoldMs: 27_000 },
    'saturated',
  ],
  ['a full key whose longest hold took more', { ...FULL, longestHoldMs: 28_000 }, 'long_hold'],
  ["another library's key", { gaveUpCalls: undefined, longestHoldMs: undefined }, 'calls_unknown'],
  ['a leader', { ...FULL, isHeldByDesign: true }, undefined],
])('judges the minute of %s', (_, figures, advice) => {
  expect(adviceOfMinute({ ...HEALTHY, ...figures })).toBe(advice);
});

it("one pod's figures can show a problem, but never that a key has room", () => {
  const advice = [HEALTHY, { ...HEALTHY, ...FULL }].map((one) => adviceOfMinute(one, { isPartial: true }));
  expect(advice).toEqual([undefined, 'saturated']);
});
