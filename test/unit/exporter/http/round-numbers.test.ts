import { expect, it } from 'vitest';
import { roundNumbers } from '../../../../exporter/http/api.js';

it('roundNumbers rounds milliseconds to three decimals and ratios to four, also in nested objects', () => {
  const answer = {
    lengthMs: 405.87800000000004,
    hot: [{ busyRatio: 0.123456789, meanHoldMs: null, attempts: 5e-324 }],
    endedAtMs: 1_796_000_000_000.1235,
  };
  expect(roundNumbers(answer)).toEqual({
    lengthMs: 405.878,
    hot: [{ busyRatio: 0.1235, meanHoldMs: null, attempts: 0 }],
    endedAtMs: 1_796_000_000_000.124,
  });
});

it('roundNumbers leaves integers, strings, booleans, null and undefined unchanged', () => {
  const answer = { grantUs: 1_796_000_000_000_001, owner: 'a', other: null, ok: true, gone: undefined };
  expect(roundNumbers(answer)).toEqual(answer);
  expect(roundNumbers(undefined)).toBeUndefined();
});
