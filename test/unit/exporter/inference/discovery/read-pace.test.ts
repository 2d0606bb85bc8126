import { expect, it } from 'vitest';
import { ReadPace } from '../../../../../exporter/inference/discovery/read-pace.js';

/** The keys that passes read in a minute, in steps of 100. */
function keysInMinute(budgetBytesPerS: number | undefined): number {
  let [nowMs, keys] = [0, 0];
  const pace = new ReadPace(
    () => nowMs,
    () => budgetBytesPerS,
  );
  for (; nowMs < 60_000; nowMs += 10) {
    if (!pace.hasSpare) continue;
    pace.spend(100);
    keys += 100;
    expect(pace.isSpent).toBe(false);
  }
  return keys;
}

it('keeps the readings of passes to a tenth of the budget, and leaves some for changed keys', () => {
  expect(keysInMinute(1e6)).toBe(24_400);
});

it('limits nothing while no stream stays open', () => {
  expect(keysInMinute(undefined)).toBe(600_000);
});
