import { describe, expect, it } from 'vitest';
import type { LockEvent } from '../../../../contract/wire/event.js';
import { EVENT_FAMILIES } from '../../../../exporter/metrics/catalogue/events.js';
import { FakeClock } from '../../../support/clocks.js';
import { makeMetrics, movedBy, readSeries } from './page-reader.js';

const timeOf = (kind: string) => ({
  [`last_event_timestamp_seconds{kind="${kind}"}`]: new FakeClock().wallMs() / 1000,
});

const COMMON = { atMs: 1_796_000_000_000, resource: 'stock', lock: '0123456789abcdef' } as const;
const HOLD = { ...COMMON, owner: 'fedcba9876543210' } as const;
const ACQUIRE = {
  ...COMMON,
  kind: 'acquire',
  mode: 'wait',
  waitMs: 1500,
  attempts: 1,
  leaseMs: 3000,
  watchdog: false,
} as const;
const RENEW = { ...HOLD, kind: 'renew', leaseMs: 3000, leftMs: 2000, lateMs: 40 } as const;
const RELEASE = {
  ...HOLD,
  kind: 'release',
  outcome: 'released',
  holdMs: 1500,
  leaseMs: 3000,
  renewals: 0,
  peakUse: 0.5,
  lost: false,
  loopDelayMs: 3,
} as const;
const LOST = { ...HOLD, kind: 'lost', sinceGrantMs: 3000, leaseMs: 3000, loopDelayMs: 9 } as const;

/** What every release moves. */
const RELEASED = { release_total: 1, hold_seconds_sum: 1.5, hold_seconds_count: 1 };
const FIXED = {
  ...RELEASED,
  lease_peak_use_ratio_sum: 0.5,
  lease_peak_use_ratio_count: 1,
  'hold_lease_ratio_sum{renewed="false"}': 0.5,
  'hold_lease_ratio_count{renewed="false"}': 1,
  last_hold_lease_ratio: 0.5,
};
const RENEWAL_SENT = {
  renewal_margin_ratio_sum: 0.666667,
  renewal_margin_ratio_count: 1,
  renewal_lateness_seconds_sum: 0.04,
  renewal_lateness_seconds_count: 1,
};
const WAITED = { acquire_wait_seconds_sum: 1.5, acquire_wait_seconds_count: 1 };
const WAIT_CALL = { 'acquire_total{mode="wait"}': 1 };

interface Case {
  name: string;
  event: LockEvent;
  /** Exactly what moves: every family not named here stands still. */
  moves: Record<string, number>;
}

const CASES: Case[] = [
  ...[
    { name: 'work that stopped at its signal counts as beyond its lease', lost: true, use: 1.002 },
    { name: 'work that ended at the last moment counts as in time', lost: false, use: 1 },
  ].map(({ name, lost, use }) => ({
    name,
    event: { ...RELEASE, renewals: 2, peakUse: 1, lost },
    moves: {
      ...RELEASED,
      lease_peak_use_ratio_sum: use,
      lease_peak_use_ratio_count: 1,
      'hold_lease_ratio_sum{renewed="true"}': 0.5,
      'hold_lease_ratio_count{renewed="true"}': 1,
      last_hold_lease_ratio: use,
      renewals_per_hold_sum: 2,
      renewals_per_hold_count: 1,
    },
  })),
  {
    name: 'a grant counts one call, its wait and the time of receipt',
    event: { ...ACQUIRE, outcome: 'acquired', owner: HOLD.owner },
    moves: { ...WAIT_CALL, ...WAITED, last_acquired_timestamp_seconds: 1_704_067_200 },
  },
  {
    name: 'a partial grant of a multi-key lock counts its wait, but no call',
    event: { ...ACQUIRE, outcome: 'acquired', owner: HOLD.owner, isPartial: true },
    moves: { ...WAITED, last_acquired_timestamp_seconds: 1_704_067_200 },
  },
  {
    name: 'a grant after three attempts counts two retries',
    event: { ...ACQUIRE, outcome: 'acquired', owner: HOLD.owner, attempts: 3 },
    moves: {
      ...WAIT_CALL,
      ...WAITED,
      acquire_retries_total: 2,
      last_acquired_timestamp_seconds: 1_704_067_200,
    },
  },
  {
    name: 'a contended try counts a failure with mode="try", and no wait',
    event: { ...ACQUIRE, mode: 'try', outcome: 'contended' },
    moves: {
      'acquire_total{mode="try"}': 1,
      'acquire_failures_total{mode="try",reason="contended"}': 1,
    },
  },
  {
    name: 'a timed-out wait counts a failure and its wait time',
    event: { ...ACQUIRE, outcome: 'timeout', reason: 'wait_limit' },
    moves: { ...WAIT_CALL, ...WAITED, 'acquire_failures_total{mode="wait",reason="wait_limit"}': 1 },
  },
  {
    name: 'an acquire aborted before its first attempt counts a failure, and no negative retries',
    event: { ...ACQUIRE, outcome: 'aborted', reason: 'shed', attempts: 0 },
    moves: { ...WAIT_CALL, 'acquire_failures_total{mode="wait",reason="shed"}': 1 },
  },
  {
    name: 'an acquire that Redis rejected counts a failure with its reason',
    event: { ...ACQUIRE, outcome: 'error', reason: 'readonly' },
    moves: { ...WAIT_CALL, 'acquire_failures_total{mode="wait",reason="readonly"}': 1 },
  },
  {
    name: 'an acquire with an unknown outcome counts a failure with its reason',
    event: { ...ACQUIRE, outcome: 'unknown', reason: 'command_timeout' },
    moves: { ...WAIT_CALL, 'acquire_failures_total{mode="wait",reason="command_timeout"}': 1 },
  },
  {
    name: 'a confirmed renewal counts a renewal, its margin and its lateness',
    event: { ...RENEW, outcome: 'renewed' },
    moves: { ...RENEWAL_SENT, renewals_total: 1 },
  },
  {
    name: 'a renewal that found the key gone counts a renewal failure as "expired"',
    event: { ...RENEW, outcome: 'expired' },
    moves: { ...RENEWAL_SENT, 'renewal_failures_total{reason="expired"}': 1 },
  },
  {
    name: 'a renewal that found another holder counts a renewal failure as "stolen"',
    event: { ...RENEW, outcome: 'stolen' },
    moves: { ...RENEWAL_SENT, 'renewal_failures_total{reason="stolen"}': 1 },
  },
  {
    name: 'a renewal that Redis rejected counts a renewal failure with its reason',
    event: { ...RENEW, outcome: 'error', reason: 'loading' },
    moves: { ...RENEWAL_SENT, 'renewal_failures_total{reason="loading"}': 1 },
  },
  {
    name: 'a renewal with an unknown outcome counts a renewal failure with its reason',
    event: { ...RENEW, outcome: 'unknown', reason: 'connection' },
    moves: { ...RENEWAL_SENT, 'renewal_failures_total{reason="connection"}': 1 },
  },
  {
    name: 'a manual renewal records no lateness',
    event: { ...RENEW, outcome: 'renewed', lateMs: undefined } as unknown as LockEvent,
    moves: { renewals_total: 1, renewal_margin_ratio_sum: 0.666667, renewal_margin_ratio_count: 1 },
  },
  ...(['held', 'expired', 'stolen'] as const).map((outcome) => ({
    name: `a check with the outcome ${outcome} counts a check, and no loss`,
    event: { ...HOLD, kind: 'check', outcome } as LockEvent,
    moves: { [`checks_total{outcome="${outcome}"}`]: 1 },
  })),
  {
    name: 'a check without a reply from Redis counts a check with outcome="error"',
    event: { ...HOLD, kind: 'check', outcome: 'error', reason: 'connection' },
    moves: { 'checks_total{outcome="error"}': 1 },
  },
  ...(['deadline', 'renew', 'check', 'release', 'max_hold'] as const).map((by) => ({
    name: `a loss detected by ${by} counts in lost_total, and in no other counter`,
    event: { ...LOST, by },
    moves: { [`lost_total{detected_by="${by}"}`]: 1, ...(by !== 'max_hold' && timeOf('lost')) },
  })),
  {
    name: 'work that outlives its key after maxHoldMs counts as a loss',
    event: { ...LOST, by: 'deadline', isAfterMaxHold: true },
    moves: { 'lost_total{detected_by="deadline"}': 1, ...timeOf('lost') },
  },
  {
    name: 'a release of a lease without renewals records its hold time and lease use',
    event: RELEASE,
    moves: FIXED,
  },
  {
    name: 'a release of a renewed lease sets last_hold_lease_ratio to its peak use, not to hold time ÷ lease',
    event: { ...RELEASE, holdMs: 15_000, renewals: 12, peakUse: 0.4 },
    moves: {
      release_total: 1,
      hold_seconds_sum: 15,
      hold_seconds_count: 1,
      lease_peak_use_ratio_sum: 0.4,
      lease_peak_use_ratio_count: 1,
      'hold_lease_ratio_sum{renewed="true"}': 5,
      'hold_lease_ratio_count{renewed="true"}': 1,
      renewals_per_hold_sum: 12,
      renewals_per_hold_count: 1,
      last_hold_lease_ratio: 0.4,
    },
  },
  {
    name: 'a release after a loss does not count the loss again',
    event: { ...RELEASE, lost: true },
    moves: FIXED,
  },
  {
    name: 'a release that found the key gone counts in release_not_owned_total as "expired"',
    event: { ...RELEASE, outcome: 'expired', lost: true },
    moves: { ...FIXED, 'release_not_owned_total{cause="expired"}': 1 },
  },
  {
    name: 'a release that found another holder counts in release_not_owned_total as "stolen"',
    event: { ...RELEASE, outcome: 'stolen', lost: true },
    moves: { ...FIXED, 'release_not_owned_total{cause="stolen"}': 1 },
  },
  {
    name: 'a release that Redis rejected counts a release failure with its reason',
    event: { ...RELEASE, outcome: 'error', reason: 'readonly' },
    moves: { ...FIXED, 'release_failures_total{reason="readonly"}': 1 },
  },
  {
    name: 'a release with an unknown outcome counts a release failure with its reason',
    event: { ...RELEASE, outcome: 'unknown', reason: 'connection' },
    moves: { ...FIXED, 'release_failures_total{reason="connection"}': 1 },
  },
  { name: 'a commit changes no metric', event: { ...HOLD, kind: 'commit', sinceGrantMs: 640 }, moves: {} },
  {
    name: 'an accepted fenced write changes no metric',
    event: { ...COMMON, kind: 'fence', outcome: 'accepted', fence: 42, seen: 41 },
    moves: {},
  },
  {
    name: 'a rejected fenced write counts a fence rejection',
    event: { ...COMMON, kind: 'fence', outcome: 'rejected', fence: 41, seen: 42 },
    moves: { fence_rejections_total: 1 },
  },
  {
    name: 'a duplicate execution that idempotency absorbed counts with absorbed="true"',
    event: { ...COMMON, kind: 'duplicate', outcome: 'absorbed' },
    moves: { 'duplicate_executions_total{absorbed="true"}': 1 },
  },
  {
    name: 'an unabsorbed duplicate execution counts with absorbed="false", and sets the last-event timestamp',
    event: { ...COMMON, kind: 'duplicate', outcome: 'unabsorbed' },
    moves: { 'duplicate_executions_total{absorbed="false"}': 1, ...timeOf('duplicate') },
  },
];

/** Names of families behind series as `movedBy` shortens them. */
function familyOf(series: string): string {
  return series.replace(/\{.*/, '').replace(/_(sum|count)$/, '');
}

describe('recording a client event changes exactly the expected metrics', () => {
  it.each(CASES)('$name', async ({ event, moves }) => {
    const metrics = makeMetrics();
    const moved = await movedBy(metrics, () => metrics.recordEvent(event));
    delete moved.exporter_resources;
    expect(moved).toEqual(moves);
  });

  it('an overlap as a resource’s first record changes only overlaps_total, its timestamp and the resource count', async () => {
    const metrics = makeMetrics();
    const moved = await movedBy(metrics, () => metrics.recordFinding({ kind: 'overlap', resource: 'stock' }));
    expect(moved).toEqual({ overlaps_total: 1, ...timeOf('overlap'), exporter_resources: 1 });
  });

  it('every event metric in the catalogue is covered by a test case', () => {
    const moved = new Set(CASES.flatMap(({ moves }) => Object.keys(moves)).map(familyOf));
    moved.add('overlaps_total');
    expect(Object.keys(EVENT_FAMILIES).filter((name) => !moved.has(name))).toEqual([]);
  });
});

describe('recording a client event', () => {
  it('creates a new resource’s loss and overlap counters at 0', async () => {
    const metrics = makeMetrics();
    metrics.recordEvent(RELEASE);
    const series = await readSeries(metrics);
    for (const by of ['deadline', 'renew', 'check', 'release', 'max_hold']) {
      expect(series.get(`redis_lock_lost_total{store="default",resource="stock",detected_by="${by}"}`)).toBe(
        0,
      );
    }
    expect(series.get('redis_lock_overlaps_total{store="default",resource="stock"}')).toBe(0);
  });

  it('creates no renewal, check, fence or duplicate series until those features are used', async () => {
    const metrics = makeMetrics();
    metrics.recordEvent({ ...ACQUIRE, outcome: 'acquired', owner: HOLD.owner });
    metrics.recordEvent(RELEASE);
    const used = [...(await readSeries(metrics)).keys()].join('\n');
    expect(used).not.toMatch(/renewal|checks_total|fence_rejections|duplicate_executions|renewed="true"/);
  });

  it('creates fence_rejections_total at 0 on an accepted write, so that the first rejection is an increase', async () => {
    const metrics = makeMetrics();
    metrics.recordEvent({ ...COMMON, kind: 'fence', outcome: 'accepted', fence: 42, seen: 41 });
    const series = await readSeries(metrics);
    expect(series.get('redis_lock_fence_rejections_total{store="default",resource="stock"}')).toBe(0);
  });

  it('keeps a typical resource within 132 series, including sampled gauges and excluding the last-loss timestamp', async () => {
    const metrics = makeMetrics();
    for (const event of typicalUse()) metrics.recordEvent(event);
    const events = [...(await readSeries(metrics)).keys()].filter(
      (name) => name.includes('resource="stock"') && !name.endsWith('kind="lost"}'),
    ).length;
    expect(events).toBeGreaterThan(80);
    const sampled = 6;
    expect(events + sampled).toBeLessThanOrEqual(132);
  });

  it('sets the last-acquired timestamp from the exporter’s clock, not the client’s', async () => {
    const clock = new FakeClock(Date.UTC(2030, 0, 1));
    const metrics = makeMetrics({ clock });
    metrics.recordEvent({ ...ACQUIRE, outcome: 'acquired', owner: HOLD.owner, atMs: 9_999_999_999_999 });
    const series = await readSeries(metrics);
    expect(series.get('redis_lock_last_acquired_timestamp_seconds{store="default",resource="stock"}')).toBe(
      Date.UTC(2030, 0, 1) / 1000,
    );
  });

  it('counts a hold as renewed after a single renewal', async () => {
    const metrics = makeMetrics();
    metrics.recordEvent({ ...RELEASE, renewals: 1 });
    const count = 'redis_lock_hold_lease_ratio_count{store="default",resource="stock",renewed="true"}';
    expect((await readSeries(metrics)).get(count)).toBe(1);
  });

  it('counts a value in a histogram bucket if it is at most the bucket’s bound', async () => {
    const metrics = makeMetrics();
    for (const holdMs of [0, 3000, 3003, 3004, 30_000, 30_001]) {
      metrics.recordEvent({ ...RELEASE, holdMs });
    }
    const series = await readSeries(metrics);
    const bucket = (le: string) =>
      series.get(
        `redis_lock_hold_lease_ratio_bucket{le="${le}",store="default",resource="stock",renewed="false"}`,
      );
    expect(['0.1', '0.95', '1.001', '1.05', '10', '+Inf'].map(bucket)).toEqual([1, 1, 3, 4, 5, 6]);
  });
});

/** Fixed leases, some contention, a slow Redis for a while, one loss: no watchdog, fence reports or checks. */
function typicalUse(): LockEvent[] {
  const grant = { ...ACQUIRE, outcome: 'acquired', owner: HOLD.owner } as const;
  return [
    grant,
    RELEASE,
    { ...grant, mode: 'try' },
    { ...ACQUIRE, mode: 'try', outcome: 'contended' },
    { ...ACQUIRE, outcome: 'timeout', reason: 'wait_limit' },
    { ...ACQUIRE, outcome: 'timeout', reason: 'slow_reply' },
    { ...ACQUIRE, outcome: 'aborted', reason: 'signal' },
    { ...ACQUIRE, outcome: 'unknown', reason: 'command_timeout' },
    { ...ACQUIRE, mode: 'try', outcome: 'error', reason: 'readonly' },
    { ...ACQUIRE, outcome: 'error', reason: 'readonly' },
    { ...LOST, by: 'deadline' },
    { ...RELEASE, outcome: 'expired', lost: true },
    { ...RELEASE, outcome: 'error', reason: 'readonly' },
  ];
}
