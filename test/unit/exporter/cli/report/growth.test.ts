import { expect, it } from 'vitest';
import { comparedMs, growthByRow } from '../../../../../exporter/cli/report/growth.js';
import { LATER_CALLS, rowKey } from '../../../../../exporter/cli/report/series.js';
import { MS_PER_DAY } from '../../../../../exporter/model/basics.js';

it('compares whole weeks, however short the period is', () => {
  expect([1.9, 2, 7, 14, 30].map((days) => comparedMs(days * MS_PER_DAY) / MS_PER_DAY)).toEqual([
    7, 7, 7, 7, 14,
  ]);
});

it.each([
  ['a rise', 1000, 1500, 14, 14, 0.5],
  ['traffic that ended', 1000, 0, 14, 14, -1],
  ['a difference that chance explains', 100, 114, 14, 14, 0],
  ['a few calls', 2, 6, 14, 14, null],
  ['a resource that is younger than the compared weeks', 1000, 1500, 13, 13, null],
  ['a day without data', 1000, 1500, 14, 13, null],
])('judges %s', (_, earlier, later, ageDays, seenDays, growth) => {
  const key = rowKey({});
  const weeks = {
    periodMs: 14 * MS_PER_DAY,
    samples: [
      { name: LATER_CALLS, labels: {}, value: later },
      { name: 'acquire_total', labels: {}, value: earlier + later },
    ],
    spans: new Map([[key, new Map([['', { firstAgeS: ageDays * 86_400, lastAgeS: 0 }]])]]),
    measuredMs: new Map([[key, seenDays * MS_PER_DAY]]),
  };
  expect(growthByRow(weeks).get(key)).toBe(growth);
});
