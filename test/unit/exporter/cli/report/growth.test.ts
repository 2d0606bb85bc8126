import { expect, it } from 'vitest';
import { comparedMs, growthByRow } from '../../../../../exporter/cli/report/growth.js';
import { LATER_CALLS, rowKey } from '../../../../../exporter/cli/report/series.js';
import { MS_PER_DAY } from '../../../../../exporter/model/basics.js';

it('the report’s traffic growth compares whole weeks, even for a period shorter than a week', () => {
  expect([1.9, 2, 7, 14, 30].map((days) => comparedMs(days * MS_PER_DAY) / MS_PER_DAY)).toEqual([
    7, 7, 7, 7, 14,
  ]);
});

it.each([
  ['+50% for 1000 calls followed by 1500', 1000, 1500, 14, 14, 0.5],
  ['-100% for traffic that stopped', 1000, 0, 14, 14, -1],
  ['0 for a difference within random noise', 100, 114, 14, 14, 0],
  ['unknown for too few calls', 2, 6, 14, 14, null],
  ['unknown for a resource that is younger than the compared weeks', 1000, 1500, 13, 13, null],
  ['unknown if a day has no data', 1000, 1500, 14, 13, null],
])('the report’s traffic growth is %s', (_, earlier, later, ageDays, seenDays, growth) => {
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
