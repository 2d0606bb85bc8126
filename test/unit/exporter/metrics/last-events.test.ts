import { expect, it } from 'vitest';
import { DEFAULT_POLICY } from '../../../../exporter/config/policy.js';
import { RECENT_MS } from '../../../../exporter/model/figures.js';
import { FakeClock } from '../../../support/clocks.js';
import { labelOf, type Metrics, makeMetrics, readPage, readSeries } from './page-reader.js';

const resource = 'stock';
const NO_POLICIES = { byResource: new Map(), byDefault: DEFAULT_POLICY };

async function timesOf(metrics: Metrics): Promise<Record<string, number>> {
  const all = [...(await readSeries(metrics))].filter(([name]) => name.startsWith('redis_lock_last_event'));
  return Object.fromEntries(
    all.map(([name, s]) => [`${labelOf(name, 'resource')} ${labelOf(name, 'kind')}`, s * 1000]),
  );
}

it.each<[string, string, (metrics: Metrics) => void]>([
  ['a sample', 'lost', (metrics) => metrics.recordFinding({ kind: 'ghost_holder', resource })],
  ['the watch', 'lost', (metrics) => metrics.countLost(resource, 'watch')],
  ['a posted loss report', 'lost', (metrics) => metrics.countLost(resource, 'report')],
  ['a loss note', 'lost', (metrics) => metrics.countLost(resource, 'note')],
  ['the watch', 'failover', (metrics) => metrics.countLost(resource, 'failover')],
  ['the watch', 'overrun', (metrics) => metrics.countOverruns(resource, 1)],
  [
    'the ledger',
    'fence_regression',
    (metrics) => metrics.recordFinding({ kind: 'fence_regression', resource }),
  ],
  [
    'the ledger',
    'split_brain',
    (metrics) => metrics.recordFinding({ kind: 'split_brain', resource, certain: true }),
  ],
])(
  'when %s detects an event of the kind "%s", the very first scrape has the last-event timestamp and the resource’s policy',
  async (_, kind, act) => {
    const clock = new FakeClock();
    const metrics = makeMetrics({ clock, firstIncrementHoldMs: 60_000 });
    act(metrics);
    expect(await timesOf(metrics)).toEqual({ [`stock ${kind}`]: clock.wallMs() });
    expect(await readPage(metrics)).toMatch(/^redis_lock_resource_info.*"stock"/m);
  },
);

it('no last-event timestamp is published for events that do not page', async () => {
  const metrics = makeMetrics();
  metrics.countLost(resource, 'failover', 0);
  metrics.countOverruns(resource, 0);
  metrics.countLikelyLost(resource);
  metrics.recordFinding({ kind: 'split_brain', resource, certain: false });
  expect(await timesOf(metrics)).toEqual({});
});

it('a last-event timestamp never decreases, and is never in the future', async () => {
  const clock = new FakeClock();
  const metrics = makeMetrics({ clock });
  for (const ageMs of [5000, 9000]) metrics.countLost(resource, 'note', 1, clock.wallMs() - ageMs);
  metrics.markEvent('order', 'lost', clock.wallMs() + 60_000);
  expect(await timesOf(metrics)).toEqual({
    'stock lost': clock.wallMs() - 5000,
    'order lost': clock.wallMs(),
  });
});

it('a resource beyond the cardinality limit gets its last-event timestamp and policy under __other__', async () => {
  const metrics = makeMetrics({ resourceCap: 0 });
  metrics.markEvent(resource, 'lost');
  expect(Object.keys(await timesOf(metrics))).toEqual(['__other__ lost']);
  expect(await readPage(metrics)).toMatch(/^redis_lock_resource_info.*"__other__"/m);
});

it.each(['remove', 'retire'] as const)(
  '%s() keeps a resource’s last-event timestamp and discovered policy until the event is too old to page',
  async (how) => {
    const clock = new FakeClock();
    const found = new Map([[resource, { ...DEFAULT_POLICY, page: false }]]);
    const metrics = makeMetrics({ clock, policies: { ...NO_POLICIES, found } });
    metrics.countLost(resource, 'watch');
    metrics[how](resource, 'joined');
    metrics.setPolicies(NO_POLICIES);
    await clock.advance(RECENT_MS - 1);
    expect(Object.keys(await timesOf(metrics))).toEqual(['stock lost']);
    expect(await readPage(metrics)).toMatch(/^redis_lock_resource_info.*"stock".*page="false"/m);
    await clock.advance(1);
    expect(await readPage(metrics)).not.toContain('"stock"');
    expect(metrics.names.admitted).toBe(0);
  },
);

it('a removed resource that is used again keeps its new series when the delayed cleanup runs', async () => {
  const clock = new FakeClock();
  const metrics = makeMetrics({ clock });
  metrics.countLost(resource, 'watch');
  metrics.remove(resource);
  metrics.recordFinding({ kind: 'zombie_renewal', resource });
  await clock.advance(RECENT_MS);
  expect(await readPage(metrics)).toMatch(/^redis_lock_zombie_renewals_total.* 1$/m);
});
