import { expect, it } from 'vitest';
import { ChangeRate, WatchAccount, WatchBudget } from '../../../../../exporter/sources/watch/budget.js';

const CALM = { setAside: [], returned: [] };

/** Returns a function that lets changes come at these rates, each costing 10 µs to read, and then asks for the verdict. */
function start() {
  const budget = new WatchBudget(0);
  const account = new WatchAccount();
  let nowMs = 0;
  return (rates: Record<string, number>, { seconds = 5, isLagging = false } = {}) => {
    for (const [resource, rate] of Object.entries(rates)) {
      budget.heard(rate * seconds);
      for (let change = 0; change < rate * seconds; change += 1) account.changed(resource);
      if (!account.isAside(resource)) account.read(rate * seconds * 10);
    }
    nowMs += seconds * 1000;
    const verdict = budget.review([{ account }], { nowMs, heardMs: nowMs, isFull: false, isLagging });
    if (typeof verdict !== 'object') return verdict;
    const names = (list: typeof verdict.setAside) => list.map(({ resource }) => resource);
    return { setAside: names(verdict.setAside), returned: names(verdict.returned) };
  };
}

it('the CPU budget for change notifications allows 5,000 changes a second, and a short burst of many more', () => {
  const run = start();
  expect(run({ order: 5000 })).toEqual(CALM);
  expect(run({ order: 30_000 }, { seconds: 2 })).toBeUndefined();
});

it('over its CPU budget, the watch suspends only the noisy resource, and resumes it when its rate drops', () => {
  const run = start();
  expect(run({ order: 10, batch: 30_000 })).toEqual({ ...CALM, setAside: ['batch'] });
  expect(run({ order: 10, batch: 30_000 })).toEqual(CALM);
  expect(run({ order: 10, batch: 100 })).toEqual({ ...CALM, returned: ['batch'] });
});

it('the watch does not mistake a backlog of delayed notifications for a high rate of changes', () => {
  expect(start()({ order: 5000 }, { seconds: 30, isLagging: true })).toEqual(CALM);
  const rate = new ChangeRate(100, 0);
  rate.add(2900);
  expect(rate.isExceeded(30_000, 0)).toBe(false);
  rate.add(200);
  expect(rate.isExceeded(30_000, 0)).toBe(true);
});

it.each([
  [5000, ['batch']],
  [50, []],
])(
  'a watch that keeps lagging suspends a resource only if that resource changes often (%i changes a second)',
  (batch, setAside) => {
    const run = start();
    run({ order: 10, batch }, { isLagging: true });
    expect(run({ order: 10, batch }, { isLagging: true })).toEqual({ ...CALM, setAside });
  },
);

it('the watch stops entirely when receiving the notifications alone exceeds its CPU budget', () => {
  expect(start()({ batch: 110_000 })).toBe('stop');
});

it('stores share the watch’s CPU budget, and only the most expensive store has a resource suspended', () => {
  const budget = new WatchBudget(0);
  const stores = [400_000, 700_000].map((costUs) => {
    const account = new WatchAccount();
    // Tracking reports the changes to both, and reading a key that exists costs more.
    for (const resource of ['batch', 'batch', 'order']) account.changed(resource);
    account.read(costUs);
    return { account };
  });
  budget.review(stores, { nowMs: 5000, heardMs: 5000, isFull: false, isLagging: false });
  expect(stores.map(({ account }) => [...account.aside.keys()])).toEqual([[], ['batch']]);
});
