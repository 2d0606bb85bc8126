import { expect, it } from 'vitest';
import { DutyBudget } from '../../../../exporter/redis/duty-budget.js';

const RUN_S = 36_000;

/** Databases of one server sweep every 10 s if 1 % allows it. Returns the percent of the server's time that each used. */
function usedPercents(costsMs: readonly number[]): readonly number[] {
  const stores: { duty: DutyBudget; costMs: number; usedMs: number }[] = costsMs.map((costMs, at) => {
    const others = () => stores.filter((_, other) => other !== at).map(({ duty }) => duty);
    return { duty: new DutyBudget(0.01, others), costMs, usedMs: 0 };
  });
  for (let nowMs = 0; nowMs < RUN_S * 1000; nowMs += 10_000)
    for (const store of stores.filter(({ duty }) => duty.waitMs(nowMs) === 0)) {
      store.duty.spend(nowMs, store.costMs * 1000);
      store.usedMs += store.costMs;
    }
  return stores.map(({ usedMs }) => usedMs / RUN_S / 10);
}

it('three large databases on one server each get a third of the scan time budget', () => {
  for (const percent of usedPercents([500, 500, 500])) expect(percent).toBeCloseTo(1 / 3, 1);
});

it('with a shared scan time budget, a small database is never skipped, and a large one gets the rest', () => {
  const [large, small] = usedPercents([2000, 10]);
  expect(small).toBe(0.1);
  expect(large).toBeCloseTo(0.9, 1);
});
