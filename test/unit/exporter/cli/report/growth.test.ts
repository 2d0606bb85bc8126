import { expect, it } from 'vitest';
import { comparedMs, growthOf } from '../../../../../exporter/cli/report/growth.js';
import { COMPARED_CALLS, CountedSeries, LATER_CALLS } from '../../../../../exporter/cli/report/series.js';
import { MS_PER_DAY } from '../../../../../exporter/model/basics.js';

it('compares whole days, and whole weeks where two fit', () => {
  expect([1.9, 2, 7, 14, 30].map((days) => comparedMs(days * MS_PER_DAY) / MS_PER_DAY)).toEqual([
    0, 1, 3, 7, 14,
  ]);
});

it.each([
  ['a rise', 1000, 1500, 7, 7, 0.5],
  ['traffic that ended', 1000, 0, 7, 7, -1],
  ['a difference that chance explains', 100, 114, 7, 7, 0],
  ['a few calls', 2, 6, 7, 7, null],
  ['a resource that is younger than the compared days', 1000, 1500, 5, 5, null],
  ['a day without data', 1000, 1500, 7, 6, null],
])('judges %s', (_, earlier, later, ageDays, seenDays, growth) => {
  const counted = new CountedSeries([
    { name: LATER_CALLS, labels: {}, value: later },
    { name: COMPARED_CALLS, labels: {}, value: earlier + later },
  ]);
  const history = { periodMs: 7 * MS_PER_DAY, ageMs: ageDays * MS_PER_DAY, seenMs: seenDays * MS_PER_DAY };
  expect(growthOf(counted, history)).toBe(growth);
});
