import { describe, expect, it } from 'vitest';
import { resourceReports } from '../../../../../exporter/cli/report/review.js';
import { type ReportNumbers, rowKey } from '../../../../../exporter/cli/report/series.js';
import { HOLD_SECONDS, LEASE_RATIO, PEAK_USE_RATIO } from '../../../../../exporter/metrics/catalogue/spec.js';
import type { CountedSample } from '../../../../../exporter/model/report-series.js';

const DAY_MS = 86_400_000;
const AT = { store: 's', resource: 'order' };
type Holds = readonly [count: number, seconds: number, leaseS: number];

const one = (name: string, value: number, labels = {}): CountedSample => ({
  name,
  value,
  labels: { ...AT, ...labels },
});
const from = (...sources: string[]) => sources.map((source) => one('resource_source_info', 1, { source }));
const expired = (count: number) => one('observed_unreported_expired_total', count);
const labelled = (labels: object, samples: CountedSample[]) =>
  samples.map((sample) => ({ ...sample, labels: { ...sample.labels, ...labels } }));

function held(...groups: Holds[]): CountedSample[] {
  const sum = (of: (seconds: number, leaseS: number) => number) =>
    groups.reduce((total, [count, seconds, leaseS]) => total + count * of(seconds, leaseS), 0);
  const histogram = (
    name: string,
    bounds: readonly number[],
    of: (seconds: number, leaseS: number) => number,
  ) => [
    ...bounds.map((le) =>
      one(
        `${name}_bucket`,
        sum((...hold) => Number(of(...hold) <= le)),
        { le: String(le) },
      ),
    ),
    one(
      `${name}_bucket`,
      sum(() => 1),
      { le: '+Inf' },
    ),
  ];
  return [
    ...histogram('hold_seconds', HOLD_SECONDS, (seconds) => seconds),
    ...histogram('hold_lease_ratio', LEASE_RATIO, (seconds, leaseS) => seconds / leaseS),
    ...histogram('lease_peak_use_ratio', PEAK_USE_RATIO, (seconds, leaseS) => seconds / leaseS),
    one(
      'hold_seconds_sum',
      sum((seconds) => seconds),
    ),
    one(
      'hold_lease_ratio_sum',
      sum((seconds, leaseS) => seconds / leaseS),
    ),
  ];
}

const report = (samples: CountedSample[], more: Partial<ReportNumbers> = {}) =>
  resourceReports({ source: '', periodMs: 7 * DAY_MS, hotLocks: [], samples, ...more })[0];

describe('the report’s lease advice', () => {
  const MANY = held([20_000, 0.02, 60], [5, 1.6, 60]);

  it.each<[string, CountedSample[], number | null, string]>([
    [
      'shortens an oversized lease to one that still covers rare long holds',
      MANY,
      10_000,
      'Based on 20005 holds in 7 days; the longest took at most 2.5s',
    ],
    ['keeps a lease that rare long holds need', held([1000, 0.02, 5], [5, 1.6, 5]), null, 'keep it'],
    [
      'does not shorten a lease based on too few holds',
      held([9000, 0.02, 60]),
      null,
      'needs 10000 holds and 7 days',
    ],
    [
      'does not shorten a lease after a lost lock',
      [...MANY, one('lost_total', 1)],
      null,
      '1 hold did not end',
    ],
    [
      'suggests no lease while a hold appears to hang',
      [...MANY, one('oldest_hold_seconds', 300)],
      null,
      'one hold lasted 5m and was not seen released',
    ],
    [
      'does not lengthen a lease for rare losses that took far longer than all other holds',
      [...held([500, 0.5, 20], [2, 20, 20]), expired(2), one('overruns_total', 2)],
      null,
      '2 holders hung or never unlocked',
    ],
    [
      'does not lengthen a lease when many unlocks are missing and all other holds are short',
      [...held([100, 0.5, 20]), expired(20)],
      null,
      'no unlock arrived in time: 20 holders',
    ],
    [
      'blames a hang, not a missing unlock, when the holders came back after the expiry',
      [...held([500, 0.5, 20], [2, 20, 20]), expired(2), one('lost_total', 2)],
      null,
      '2 holders may have hung,',
    ],
    [
      'lengthens a lease that a holder known to be alive outlasted',
      [...held([500, 3, 5], [1, 5, 5]), expired(1), one('overruns_total', 1)],
      10_000,
      'a live holder outlasted it',
    ],
    [
      'lengthens a lease after a single hold that used most of it',
      held([1, 4, 5]),
      10_000,
      'Based on 1 hold in',
    ],
    [
      'treats an expired hold as a lower bound of the work’s duration',
      [...held([500, 0.02, 2], [3, 2, 2]), expired(3)],
      5000,
      'may take longer',
    ],
    [
      'lengthens the lease of a cron job that usually releases',
      [...held([9, 55, 60]), expired(1), one('resource_info', 1, { kind: 'cron' })],
      120_000,
      'lengthen',
    ],
    [
      'suggests no lease for a cron lock that expires by design',
      [...held([9, 1, 60], [3, 60, 60]), expired(3), one('resource_info', 1, { kind: 'cron' })],
      null,
      'by design',
    ],
    [
      'suggests no lease when a hold exceeds the last histogram bucket',
      held([20_000, 1, 7200], [1, 2000, 7200]),
      null,
      'over 30m',
    ],
    [
      'suggests no lease for a lock that is renewed',
      [...MANY, one('renewals_total', 9)],
      null,
      'it is renewed',
    ],
    [
      'suggests no lease when the resource’s locks have very different leases',
      held([20_000, 0.4, 0.6], [500, 20, 600]),
      null,
      'different leases',
    ],
    [
      'suggests one lease that covers all holds when two leases are too similar to tell apart',
      held([900, 1.2, 2], [900, 2, 4]),
      5000,
      'keep theirs',
    ],
    [
      'suggests no lease when the histogram’s le labels were rewritten',
      [...MANY, one('hold_seconds_bucket', 5, { le: '5.0' })],
      null,
      'renamed',
    ],
  ])('%s', (_, samples, suggestedLeaseMs, words) => {
    expect(report(samples)).toMatchObject({ suggestedLeaseMs, leaseAdvice: expect.stringContaining(words) });
  });

  it.each<Partial<ReportNumbers>>([
    { periodMs: DAY_MS },
    { measuredMs: new Map([[rowKey(AT), DAY_MS]]) },
    { warnings: ['partial response'] },
  ])('does not shorten a lease when the data covers only one day or is incomplete, given %o', (more) => {
    expect(report(MANY, more)?.suggestedLeaseMs).toBeNull();
  });
});

it.each([
  [0, 'reached maxHoldMs'],
  [1, 'reached maxHoldMs'],
  [2, 'why its renewals stopped'],
])('with one hold at maxHoldMs and %i losses, the report counts those, and says "%s"', (losses, words) => {
  const counts = Object.entries({ max_hold: 1, deadline: losses }).map(([detected_by, count]) =>
    one('lost_total', count, { detected_by }),
  );
  const renewed = [...from('client'), ...held([90, 1, 30], [1, 29, 30]), one('renewals_total', 9)];
  expect(report([...renewed, ...counts])).toMatchObject({
    lostWhileAlive: losses,
    leaseAdvice: expect.stringContaining(words),
  });
});

it('the report caps the P99 hold time at the length of the reported period', () => {
  expect(report(held([50, 61, 6000]), { periodMs: 90_000 })?.holdP99Ms).toBe(90_000);
  expect(report(held([50, 2000, 6000]), { periodMs: 90_000 })?.holdP99Ms).toBe(90_000);
});

describe('the report’s hold times, with only 22 minutes of data,', () => {
  const periodMs = 22 * 60_000;

  it('use the lower bucket bound when the upper bound exceeds the period', () => {
    expect(report(held([4, 445, 600]), { periodMs })).toMatchObject({
      leaseAdvice: expect.stringMatching(/at least 30m.*the longest took over 5m, and none used over \d+%/),
      suggestedLeaseMs: 1_800_000,
    });
  });

  it('say only "longer than this period" for a hold that began before the data', () => {
    expect(report(held([1, 2000, 6000]), { periodMs })?.leaseAdvice).toMatch(/took longer than this period/);
  });

  it('may exceed a shorter report period, up to the length of all data', () => {
    const renewed = [...held([9, 480, 30]), one('renewals_total', 9)];
    expect(report(renewed, { periodMs: 400_000, earlierMs: periodMs - 400_000 })).toMatchObject({
      holdP99AtMostMs: periodMs,
      leaseAdvice: expect.stringContaining('took over 5m'),
    });
  });
});

it('the report caps the upper bound of the P99 wait time at the length of the reported period', () => {
  const waits = Object.entries({ 10: 0, 30: 5, '+Inf': 5 }).map(([le, count]) =>
    one('acquire_wait_seconds_bucket', count, { le }),
  );
  const row = report([...waits, one('acquire_total', 5)], { periodMs: 20_000 });
  expect(row?.waitP99AtMostMs).toBe(20_000);
  expect(row?.review[1]?.answer).toMatch(/^over 10s;/);
});

describe('the report’s P99 hold time and P99 lease use', () => {
  it.each([0.5, 3, 30, 45, 600, 3600])(
    'are consistent with each other and close to the true values, for a lease of %d s',
    (leaseS) => {
      for (let share = 0.003; share <= 1.5; share *= 1.1) {
        const row = report(held([1000, share * leaseS, leaseS]));
        const [holdMs, used, trueMs] = [
          Number(row?.holdP99Ms),
          Number(row?.leaseUseP99),
          share * leaseS * 1000,
        ];
        expect(Math.abs(holdMs - used * leaseS * 1000)).toBeLessThanOrEqual(1);
        expect(Math.abs(used - share)).toBeLessThanOrEqual(Math.max(0.02, share / 4));
        if (row?.holdP99AtMostMs) expect(row.holdP99AtMostMs).toBeGreaterThanOrEqual(trueMs);
        else expect(Math.abs(holdMs - trueMs)).toBeLessThanOrEqual(trueMs / 4);
      }
    },
  );

  it('match the lease use that the lease advice quotes', () => {
    expect(report(held([1000, 11, 30]))?.leaseAdvice).toMatch(/^keep it.*none used over 40% of its lease$/);
  });

  it.each([
    ['renewed', [...held([1000, 11, 30]), one('renewals_total', 9)]],
    ['mixed', held([1000, 0.4, 0.6], [100, 11, 600])],
  ])('give the hold time only as an upper bound if leases are %s', (leases, samples) => {
    expect(report(samples)).toMatchObject({ leases, holdP99AtMostMs: 30_000 });
  });
});

describe('the report’s figures from several sources', () => {
  const WATCHED = [...from('watch'), ...held([100, 0.02, 5]), expired(4)];
  const APPLICATION = labelled({ instance: 'app' }, [
    ...from('application'),
    one('acquire_total', 200),
    one('acquire_failures_total', 20),
    one('release_total', 180),
    one('release_not_owned_total', 3),
  ]);
  const twice = (samples: CountedSample[]) =>
    ['a', 'b'].flatMap((instance) => labelled({ instance }, samples));

  it.each<[string, CountedSample[], object]>([
    [
      'count a loss once when both MONITOR and the key watch saw it',
      [...WATCHED, ...from('trace'), one('lost_total', 3)],
      { lost: 4, calls: null, overlaps: null },
    ],
    [
      'include the calls that a continuous trace counted',
      [...WATCHED, ...from('trace_always'), one('acquire_total', 120, { mode: 'unknown' })],
      { calls: 120, holdsBeyondLease: 0, overlaps: null },
    ],
    [
      'leave calls unknown when a continuous trace counted none',
      [...WATCHED, ...from('trace_always')],
      { calls: null, failureRate: null },
    ],
    [
      'take calls, holds and losses from an application’s own counters, and leave concurrency and overlaps unknown',
      APPLICATION,
      {
        calls: 200,
        failureRate: 0.1,
        holds: 180,
        lost: 3,
        heldAtOnce: null,
        overlaps: null,
        sources: ['application'],
      },
    ],
    [
      'leave losses and holds unknown when an application counts only calls',
      APPLICATION.slice(0, 2),
      { lost: null, holds: null, failureRate: null },
    ],
    [
      'do not add an application’s holds and losses to those that the watch saw',
      [...APPLICATION, ...WATCHED],
      { holds: 100, lost: 4 },
    ],
    [
      'add a lock client’s losses to the expiries of another library',
      [...WATCHED, ...from('client'), one('lost_total', 3)],
      { lost: 7 },
    ],
    [
      'leave losses of live holders unknown when only expiries were seen',
      WATCHED,
      { expired: 4, lostWhileAlive: null },
    ],
    [
      'count an overrun (a lease that expired while its holder was alive) as a lock lost by a live holder',
      [...WATCHED, one('overruns_total', 3)],
      { expired: 4, lostWhileAlive: 3 },
    ],
    [
      'count once an overrun that two watching exporters saw, and add up their clients’ losses',
      twice([...WATCHED, ...from('client'), one('overruns_total', 1), one('lost_total', 2)]),
      { lostWhileAlive: 5 },
    ],
    [
      'count a loss once when both a sidecar and the central exporter saw it',
      twice([...from('client'), one('lost_total', 1)]).map((sample) =>
        sample.labels.instance === 'b' && sample.labels.source
          ? { ...sample, labels: { ...sample.labels, source: 'trace' } }
          : sample,
      ),
      { lost: 1 },
    ],
    [
      'count holds and losses once when two exporters watch the same Redis',
      twice(WATCHED),
      { holds: 100, lost: 4 },
    ],
    [
      'add up the holds of exporters that receive events from different clients',
      twice([...from('client'), ...held([100, 1, 5])]),
      { holds: 200 },
    ],
  ])('%s', (_, samples, expected) => {
    expect(report(samples)).toMatchObject(expected);
  });

  it('add up the counts of two watching exporters that ran one after the other', () => {
    const spans = new Map([
      ['a', { firstAgeS: 600, lastAgeS: 300 }],
      ['b', { firstAgeS: 300, lastAgeS: 0 }],
    ]);
    expect(report(twice(WATCHED), { spans: new Map([[rowKey(AT), spans]]) })).toMatchObject({
      holds: 200,
      lost: 8,
    });
  });
});
