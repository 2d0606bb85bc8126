import { describe, expect, it } from 'vitest';
import { judge, judgeTime } from '../../bench/result.js';
import { median, quantile, ratios } from '../../bench/statistics.js';

describe('the result of a benchmark', () => {
  it('is the median of the rounds, with its quartiles, so that one disturbed round decides nothing', () => {
    expect(judge('client', 'a', [0.8, 0.01, 0.9, 0.7, 0.85], 0.8)).toMatchObject({
      ratio: 0.8,
      pass: true,
      spread: [0.7, 0.85],
      rounds: 5,
    });
  });

  it('fails when the ratio is on the wrong side of its threshold', () => {
    expect(judge('client', 'a', [0.799], 0.8).pass).toBe(false);
    expect(judge('sampler', 'a', [1.3], 1.25, {}, 'at_most').pass).toBe(false);
  });

  it('fails when nothing was measured', () => {
    expect(judge('client', 'a', [], 0.8).pass).toBe(false);
    expect(judge('client', 'a', [], null).pass).toBe(false);
  });

  it('passes when it has no threshold', () => {
    expect(judge('client', 'a', [0.1], null)).toMatchObject({ bar: null, pass: true });
  });
});

it.each([
  [
    'passes when its median misses the threshold but its better quartile meets it',
    [1.8, 2.1, 2.4],
    'at_most',
    true,
  ],
  [
    'passes when its median misses the threshold but its better quartile meets it',
    [1.6, 1.9, 2.2],
    'at_least',
    true,
  ],
  ['fails when even its better quartile misses the threshold', [2.05, 2.1, 2.15], 'at_most', false],
  ['fails when even its better quartile misses the threshold', [1.85, 1.9, 1.95], 'at_least', false],
  ['fails in spite of one lucky round', [1, 3, 3, 3, 3], 'at_most', false],
  ['fails when it has only one round', [1], 'at_most', false],
] as const)('a timing benchmark %s: rounds %j, threshold %s 2', (_, rounds, direction, pass) => {
  expect(judgeTime('watch', 'a', rounds, 2, {}, direction).pass).toBe(pass);
});

describe('benchmark statistics', () => {
  it('interpolate the median and quantiles between values, and give NaN for no values', () => {
    expect(median([4, 1, 3, 2])).toBe(2.5);
    expect(quantile([0, 10], 0.25)).toBe(2.5);
    expect(median([])).toBeNaN();
  });

  it('compute one ratio per round, and ignore rounds without a counterpart', () => {
    expect(ratios([1, 2, 3], [2, 2, 2])).toEqual([0.5, 1, 1.5]);
    expect(ratios([1, 2, 3], [2])).toEqual([0.5]);
  });
});
