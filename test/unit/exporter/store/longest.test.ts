import { expect, it } from 'vitest';
import { longestOf, usualMsOf, withOutlier } from '../../../../exporter/store/usage/longest.js';

const MINUTE = 60_000;

it.each([
  [[10, 20, 30, 40, 50, 60, 70], false],
  [[10, 40, 70, 100, 130], true],
  [[60, 120, 180], true],
  [[1440, 2880, 4320], true],
])('holds of nine minutes that end at the minutes %j become usual: %s', (minutes, isUsual) => {
  const longest = minutes.reduce((known, at) => withOutlier(known, 9 * MINUTE, at * MINUTE), longestOf(4000));
  expect(usualMsOf(longest)).toBe(isUsual ? 9 * MINUTE : 4000);
});
