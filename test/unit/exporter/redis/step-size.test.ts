import { expect, it } from 'vitest';
import { DutyBudget } from '../../../../exporter/redis/duty-budget.js';
import { StepSize } from '../../../../exporter/redis/scan.js';

/** Steps against a server that needs so many µs per slot. */
function settle(usPerSlot: (step: number) => number, steps = 60): { size: StepSize; worst: number } {
  const size = new StepSize();
  let worst = 0;
  for (let step = 0; step < steps; step += 1) {
    const costUs = size.count * usPerSlot(step);
    if (step > steps / 2) worst = Math.max(worst, costUs);
    size.learn(costUs);
  }
  return { size, worst };
}

it.each([0.2, 1, 3, 10, 30])(
  'at %d µs per slot, the adaptive SCAN step settles below 1 ms of server time',
  (usPerSlot) => {
    expect(settle(() => usPerSlot).worst).toBeLessThan(1000);
  },
);

it('the adaptive SCAN step shrinks quickly when keys become expensive, but only moderately after one outlier', () => {
  const size = settle(() => 0.2).size;
  const before = size.count;
  size.learn(before * 0.2 + 50_000);
  expect(size.count).toBeGreaterThan(before / 3);
  for (let step = 0; step < 5; step += 1) size.learn(size.count * 20);
  expect(size.count * 20).toBeLessThan(1500);
});

it('the adaptive SCAN step ignores a measured cost that is zero, negative or NaN', () => {
  const size = new StepSize();
  const before = size.count;
  for (const cost of [0, -5, Number.NaN]) size.learn(cost);
  expect(size.count).toBe(before);
});

it('with a 1% time budget, a scan that cost 150 ms delays the next one until 15 s after its start', () => {
  const duty = new DutyBudget(0.01);
  expect(duty.waitMs(0)).toBe(0);
  duty.spend(1000, 150_000);
  expect(duty.waitMs(2000)).toBe(14_000);
  expect(duty.waitMs(16_000)).toBe(0);
});
