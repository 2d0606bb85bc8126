import { expect, it } from 'vitest';
import { DEFAULT_POLICY } from '../../../../exporter/config/policy.js';
import { RECENT_MS } from '../../../../exporter/model/figures.js';
import { INCIDENT_SLOT_MS, JOINED_MS } from '../../../../exporter/model/paging.js';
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

type Loss = readonly [minute: number, where?: 'in an incident'];

it.each<[string, readonly Loss[], boolean]>([
  ['a single loss', [[5]], false],
  ['a loss 24 s after the first', [[5], [5.4]], false],
  ['a loss 48 s after the first', [[5], [5.8]], true],
  ['a loss just before the page would end', [[5], [38]], true],
  ['a loss after the page has ended', [[5], [45]], false],
  ['a loss under a page that another has kept open', [[5], [15], [74]], true],
  ['a loss after the end of a page that another had kept open', [[5], [15], [80]], false],
  [
    'a loss that is noticed minutes into one incident',
    [
      [5, 'in an incident'],
      [9, 'in an incident'],
    ],
    false,
  ],
  [
    'a second incident in the same half hour',
    [
      [5, 'in an incident'],
      [12, 'in an incident'],
    ],
    true,
  ],
  [
    'an incident in the next half hour',
    [
      [25, 'in an incident'],
      [35, 'in an incident'],
    ],
    false,
  ],
  ['an incident after an ordinary loss', [[5], [15, 'in an incident']], false],
  ['the first loss after an incident', [[5, 'in an incident'], [15]], false],
  ['the second loss after an incident', [[5, 'in an incident'], [7], [9]], true],
])('publishes as joined only a loss that no other message announces: %s', async (_, losses, hasJoined) => {
  const clock = new FakeClock();
  const metrics = makeMetrics({ clock });
  const joinedMs = async () =>
    [...(await readSeries(metrics))].filter(([name]) => name.includes('_joined_')).map(([, s]) => s * 1000);
  await clock.advance(INCIDENT_SLOT_MS - (clock.wallMs() % INCIDENT_SLOT_MS));
  const startMs = clock.wallMs();
  for (const [minute, where] of losses) {
    await clock.advance(startMs + minute * 60_000 - clock.wallMs());
    metrics.markEvent(resource, 'lost');
    if (where) metrics.markEvent(resource, 'incident');
  }
  const lastMs = clock.wallMs();
  await clock.advance(JOINED_MS - 1000);
  expect(await joinedMs()).toEqual(hasJoined ? [lastMs] : []);
  await clock.advance(1000);
  expect(await joinedMs()).toEqual([]);
});
