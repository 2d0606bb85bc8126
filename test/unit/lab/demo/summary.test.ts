import { expect, it } from 'vitest';
import { type Figures, summarise } from '../../../../lab/demo/summary.js';

const STOCK: Figures = {
  periodMs: 10_000,
  calls: 200,
  outcomes: { failed: 10, refused: 40, aborted: 6, standby: 8 },
  renewals: 20,
  notOwned: 3,
  lost: 4,
  leaseUseP99: { above: 0.25, atMost: 0.5 },
};
const WATCHED: Figures = {
  periodMs: 10_000,
  calls: null,
  renewals: 10,
  notOwned: null,
  lost: null,
  leaseUseP99: { above: 2, atMost: 3 },
};

it('the demo’s summary line adds up all resources, and shows the worst P99 of lease use', () => {
  expect(summarise([STOCK, WATCHED])).toBe(
    'last 10s: 20.0 acquires/s, 20% refused, 5% failed, worst lease use P99 > 200%, 3.0 renewals/s, unlock returned 0: 3, locks lost: 4',
  );
  expect(summarise([STOCK])).toContain('P99 ≤ 50%');
});

it('the demo prints no summary line before the first acquire call', () => {
  expect([summarise([]), summarise([WATCHED])]).toEqual([undefined, undefined]);
});
