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

it('discovery limits its scan reads to a tenth of the trace budget, and reserves some for changed keys', () => {
  expect(keysInMinute(1e6)).toBe(24_400);
});

it('discovery does not limit its scan reads while MONITOR is not running continuously', () => {
  expect(keysInMinute(undefined)).toBe(600_000);
});
