import { expect, it } from 'vitest';
import { DEFAULT_POLICY } from '../../../../exporter/config/policy.js';
import { Quota } from '../../../../exporter/model/quota.js';
import { MemoryLimits } from '../../../../exporter/store/limits.js';
import { makeMetrics } from '../../../unit/exporter/metrics/page-reader.js';
import { makeStore } from '../../../unit/exporter/store/make-store.js';

it.each([
  [
    [0, 0, 0],
    [90, 90, 90],
  ],
  [
    [90, 0, 0],
    [90, 45, 45],
  ],
  [
    [90, 10, 0],
    [80, 45, 40],
  ],
  [
    [90, 90, 90],
    [30, 30, 30],
  ],
])(
  'when three Redis stores share a quota of 90 and currently use %j of it, their individual limits are %j',
  (used, limits) => {
    const quota = new Quota();
    const shares = used.map((amount) => quota.join(() => amount, 90));
    expect(shares.map((share) => share.limit())).toEqual(limits);
  },
);

it('a store flooded with findings gives up capacity to another store, down to an equal share', async () => {
  const memory = new MemoryLimits();
  const [stormy, other] = [makeStore({ memory }), makeStore({ memory })];
  const kept = () => {
    for (const { store } of [stormy, other]) store.tick();
    return [stormy, other].map(({ store }) => store.state.findings.list.all().length);
  };
  for (let at = 0; at < 600; at += 1) await stormy.expire(`order:${at}`);
  for (let at = 0; at < 20; at += 1) await other.expire(`order:${at}`);
  expect(kept()).toEqual([480, 20]);
  for (let at = 20; at < 600; at += 1) await other.expire(`order:${at}`);
  expect(kept()).toEqual([250, 250]);
});

it('caps resource names across all stores of the process, and still gives a late store ten', () => {
  const metrics = makeMetrics();
  const admitted = Array.from({ length: 7 }, (_, store) => {
    const { names } = metrics.addStore(`s${store}`, { byResource: new Map(), byDefault: DEFAULT_POLICY });
    for (let at = 0; at < 300; at += 1) names.admit(`r${at}`);
    return names.admitted;
  });
  expect(admitted).toEqual([200, 200, 200, 200, 200, 10, 10]);
});
