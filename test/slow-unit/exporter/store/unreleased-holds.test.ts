import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { judgeFinding } from '../../../../exporter/findings/kinds.js';
import type { ShownFinding } from '../../../../exporter/findings/shown-finding.js';
import type { Conclusion, TracedHold } from '../../../../exporter/inference/trace/events.js';
import type { ObservedEvent } from '../../../../exporter/model/events.js';
import type { StreamMode } from '../../../../exporter/model/traced-events.js';
import { readSeries } from '../../../unit/exporter/metrics/page-reader.js';
import { applySeen, makeStore, START_MS } from '../../../unit/exporter/store/make-store.js';

const at = (ms: number) => (START_MS + ms) * 1000;
const LOCK = { key: 'order:1', resource: 'order', library: 'redisson', leaseMs: 1000 };
const ANN = { owner: 'ann', ownerInfo: { process: 'run-of-ann' } };
const BOB = { owner: 'bob', ownerInfo: { process: 'run-of-bob' } };

/** The watch reads each time a little later than the trace sees it. */
function watched(ms: number, fields: object): ObservedEvent {
  const when = { serverUs: at(ms + 3), notBeforeUs: at(ms), serverId: 's1' };
  return { source: 'watch', reports: 'no', ...LOCK, ...ANN, ...when, ...fields } as ObservedEvent;
}
const ACQUIRED = { kind: 'acquire', outcome: 'acquired', isHandover: false };
const EXPIRED = {
  kind: 'expired',
  mayBeRelease: false,
  sinceUs: at(3),
  holdMs: 1000,
  renewals: 0,
  peakUse: 1,
};
const EXPIRY = [watched(0, ACQUIRED), watched(1000, EXPIRED)];
const NEXT_GRANT = watched(1100, { ...ACQUIRED, ...BOB });
const SIGN_OF_LIFE = watched(1200, { ...ACQUIRED, key: 'mail:1', resource: 'mail' });

const HOLD: TracedHold = {
  db: 0,
  ...LOCK,
  ...ANN,
  client: '10.0.0.7:5100',
  grantedUs: at(0),
  renewals: 0,
  peakUse: 1,
};
const NEXT = { ...HOLD, ...BOB, client: '10.0.0.8:5200', grantedUs: at(1100) };
const ENDED = { hold: HOLD, lapse: { by: 'expired', atUs: at(1000) } } as const;
const LAPSED: Conclusion = { kind: 'lapsed', ...ENDED, atUs: at(1000) };
const SILENT: Conclusion = { kind: 'silent', ...ENDED, atUs: at(31_000) };
const granted = (hold: TracedHold): Conclusion => ({
  kind: 'granted',
  hold,
  atUs: hold.grantedUs ?? 0,
  call: { waitMs: 0, refusedAttempts: 0 },
});
const BACK = {
  ...ENDED,
  hold: { ...HOLD, peakUse: 1.5 },
  ...({ proof: 'token', next: undefined, atUs: at(1500) } as const),
};
const lateRelease = (more: object = {}): Conclusion[] => [
  { kind: 'lost', by: 'release', ...BACK, ...more },
  { kind: 'late_release', ...BACK, ...more },
];

interface Story {
  readonly watch: readonly ObservedEvent[];
  /** After the grant. A window shows no grants. */
  readonly trace: readonly Conclusion[];
  readonly config?: string;
  /** Besides {@link ONE_EXPIRY}. Undefined: the resource has no such series. */
  readonly totals: Readonly<Record<string, number | undefined>>;
  readonly finding: object;
  readonly isSeenAlive?: true;
}

const ONE_EXPIRY = { observed_expired_total: 1, observed_unreported_expired_total: 1, hold_seconds_count: 1 };

const STORIES: Readonly<Record<string, Story>> = {
  'an expiry whose holder never returns': {
    watch: EXPIRY,
    trace: [LAPSED, SILENT],
    totals: { lost_total: 0, overruns_total: 0, hold_seconds_count: 0 },
    finding: { kind: 'expired', other: null, trace: { holder: 'not_seen', untilUs: at(31_000) } },
  },
  'an expiry whose late release may still come': {
    watch: EXPIRY,
    trace: [LAPSED],
    totals: { lost_total: 0, hold_seconds_count: 0 },
    finding: { kind: 'expired', other: null, trace: { holder: 'awaited' } },
  },
  'an expiry whose holder the trace stopped waiting for': {
    watch: EXPIRY,
    trace: [LAPSED, { kind: 'unfollowed', ...ENDED, atUs: at(4000) }],
    totals: { lost_total: 0, hold_seconds_count: 0 },
    finding: { kind: 'expired', trace: { holder: 'unfollowed', untilUs: at(4000) } },
  },
  'a late release': {
    watch: EXPIRY,
    trace: [LAPSED, ...lateRelease()],
    totals: { lost_total: 1, release_not_owned_total: 1, hold_seconds_sum: 1.5 },
    finding: { kind: 'lost', source: 'trace', suspectUntilUs: at(1500), trace: { releasedUs: at(1500) } },
  },
  'a late release of a lock that another holds': {
    watch: [...EXPIRY, NEXT_GRANT],
    trace: [granted(NEXT), LAPSED, ...lateRelease({ next: NEXT, isTaken: true })],
    totals: { lost_total: 1, release_not_owned_total: 1, overruns_total: 0 },
    finding: { kind: 'lost', other: { owner: 'bob', address: '10.0.0.8:5200' } },
  },
  'a late renewal': {
    watch: EXPIRY,
    trace: [LAPSED, { kind: 'lost', by: 'renew', ...BACK }, { kind: 'late_renewal', ...BACK }, SILENT],
    totals: { lost_total: 1, renewal_failures_total: 1, release_not_owned_total: 0, hold_seconds_sum: 1 },
    finding: { kind: 'lost', provenBy: 'renew', suspectUntilUs: null, trace: { holder: 'came_back' } },
  },
  'a loss revealed by the holder’s check of its token': {
    watch: EXPIRY,
    trace: [LAPSED, { kind: 'lost', by: 'check', ...BACK }, SILENT],
    totals: { lost_total: 1, release_not_owned_total: 0 },
    finding: { kind: 'lost', certain: true, provenBy: 'check' },
  },
  'a loss without a token': {
    watch: EXPIRY,
    trace: [LAPSED, ...lateRelease({ proof: 'connection' })],
    totals: { lost_total: undefined, likely_lost_total: 1, hold_seconds_sum: 1 },
    finding: { kind: 'likely_lost', certain: false },
  },
  'an overrun': {
    watch: [...EXPIRY, SIGN_OF_LIFE],
    trace: [LAPSED, SILENT],
    totals: { lost_total: 0, overruns_total: 1 },
    finding: { kind: 'expired' },
    isSeenAlive: true,
  },
  'an overrun that is read before its expiry': {
    watch: EXPIRY.toSpliced(1, 0, SIGN_OF_LIFE),
    trace: [LAPSED, SILENT],
    totals: { lost_total: 0, overruns_total: 1 },
    finding: { kind: 'expired' },
    isSeenAlive: true,
  },
  'an overrun with a late release': {
    watch: [...EXPIRY, SIGN_OF_LIFE],
    trace: [LAPSED, ...lateRelease()],
    totals: { lost_total: 1, overruns_total: 1 },
    finding: { kind: 'lost' },
  },
  'an overrun with a late release without a token': {
    watch: [...EXPIRY, SIGN_OF_LIFE],
    trace: [LAPSED, ...lateRelease({ proof: 'connection' })],
    totals: { likely_lost_total: 1, overruns_total: 1 },
    finding: { kind: 'likely_lost' },
    isSeenAlive: true,
  },
  'a late release of a lock that is meant to expire': {
    config: 'resources: { order: { kind: cron } }',
    watch: [...EXPIRY, SIGN_OF_LIFE],
    trace: [LAPSED, ...lateRelease()],
    totals: { lost_total: 1, overruns_total: 0 },
    finding: { kind: 'lost' },
  },
};

/** All merges of two lists that keep the order of each. */
function interleavings<T>(one: readonly T[], other: readonly T[]): T[][] {
  if (one.length === 0 || other.length === 0) return [[...one, ...other]];
  return [
    ...interleavings(one.slice(1), other).map((rest) => [...one.slice(0, 1), ...rest]),
    ...interleavings(one, other.slice(1)).map((rest) => [...other.slice(0, 1), ...rest]),
  ];
}

async function play(events: readonly (ObservedEvent | Conclusion)[], mode: StreamMode, config = '') {
  const { store, trace, metrics, answers, sampled, conclude } = makeStore({ config });
  Object.assign(trace, { mode, follows: true, sinceUs: mode === 'always' ? at(-1) : undefined });
  sampled();
  for (const event of events)
    if ('source' in event) applySeen(store, event);
    else conclude(event, mode);
  store.tick();
  const { findings } = answers.findings();
  const { entries = [] } = answers.finding(findings[0]?.id ?? '') ?? {};
  return {
    series: Object.fromEntries(await readSeries(metrics)),
    findings,
    found: store.state.findings.total,
    expiryEntries: entries.filter(({ kind }) => kind === 'expired').length,
  };
}

function totalOf(series: Readonly<Record<string, number>>, family: string): number | undefined {
  const values = Object.entries(series)
    .filter(([name]) => name.startsWith(`redis_lock_${family}{store="orders",resource="order"`))
    .map(([, value]) => value);
  return values.length === 0 ? undefined : values.reduce((sum, value) => sum + value);
}

it.each(['after-expiry', 'always'] as const)(
  'a posted loss report counts once in every order with the events of the watch and of --trace %s',
  async (mode) => {
    const seen = interleavings<ObservedEvent | Conclusion>(EXPIRY.slice(1), [LAPSED, ...lateRelease()]);
    for (const steps of seen.flatMap((events) =>
      interleavings<ObservedEvent | Conclusion | 'report'>(events, ['report', 'report']),
    )) {
      const { store, clock, trace, metrics, conclude } = makeStore({ argv: ['--key-pattern', 'order:*'] });
      Object.assign(trace, { mode, follows: true, sinceUs: mode === 'always' ? at(-1) : undefined });
      store.reportedLosses.stopWaiting();
      await clock.advance(1500);
      for (const step of steps)
        if (step === 'report') store.reportedLosses.add({ ...LOCK, holder: 'web-7', holdMs: 1500 });
        else if ('source' in step) applySeen(store, step);
        else conclude(step, mode);

      const series = Object.fromEntries(await readSeries(metrics));
      const order = steps.map((step) => (step === 'report' ? step : step.kind)).join(', ');
      const families = ['lost_total', 'release_not_owned_total', ...Object.keys(ONE_EXPIRY)];
      for (const family of families) expect(totalOf(series, family), `${family} after ${order}`).toBe(1);
      const holder = { owner: 'ann', address: HOLD.client, ownerInfo: { name: 'web-7' } };
      expect(store.state.findings.shown(), order).toMatchObject([
        { kind: 'lost', provenBy: 'release', holder, report: { holdMs: 1500 } },
      ]);
    }
  },
);

describe.each(['after-expiry', 'always'] as const)(
  'in every order of the events from the watch and from --trace %s',
  (mode) => {
    it.each(Object.entries(STORIES))(
      '%s is counted once, with the same metrics and finding',
      async (_, story) => {
        const traced = [granted(HOLD), ...story.trace].filter(
          ({ kind }) => mode === 'always' || kind !== 'granted',
        );
        const [first = [], ...others] = interleavings<ObservedEvent | Conclusion>(story.watch, traced);
        const result = await play(first, mode, story.config);

        const totals = { ...ONE_EXPIRY, ...story.totals };
        const counted = Object.keys(totals).map((family) => [family, totalOf(result.series, family)]);
        expect(Object.fromEntries(counted)).toEqual(totals);
        expect(result).toMatchObject({ findings: [story.finding], found: 1, expiryEntries: 1 });
        expect(result.findings[0]?.holderSeenAlive).toBe(story.isSeenAlive);

        expect(others.length).toBeGreaterThan(1);
        for (const events of others) {
          const order = events
            .map((event) => `${'source' in event ? 'watch' : 'trace'} ${event.kind}`)
            .join(', ');
          expect(await play(events, mode, story.config), order).toEqual(result);
        }
      },
    );
  },
);

const dropped = (fields: object) => watched(900, { ...EXPIRED, kind: 'dropped', holdMs: 900, ...fields });
const inFailover = (failover: string, outageMs?: number) =>
  dropped({ cause: 'failover', failover, outageMs });
const REMOVED = { lapse: { by: 'removed', atUs: at(1000) } };

/** Each entry may come at any time, also before what its own source would have sent first. */
const EVIDENCE: Readonly<Record<string, readonly (ObservedEvent | Conclusion | 'report' | 'tick')[]>> = {
  expiry: [watched(1000, EXPIRED)],
  'expiry after a stall': [watched(1000, { ...EXPIRED, disturbedBy: 'stall' })],
  'expiry in a failover': [watched(1000, { ...EXPIRED, disturbedBy: 'failover' })],
  'expiry in a gap': [
    watched(1000, { kind: 'unwatched', lapse: { expiry: watched(1000, EXPIRED), openMs: 900 } }),
  ],
  flush: [dropped({ cause: 'flush' })],
  'flush without a holder': [dropped({ cause: 'flush', mayBeOrphan: true })],
  missing: [inFailover('missing')],
  'not replicated': [inFailover('not_replicated', 6000)],
  'granted twice': [inFailover('granted_twice')],
  'sign of life': [SIGN_OF_LIFE],
  lapse: [LAPSED],
  removal: [{ ...LAPSED, ...REMOVED } as Conclusion],
  silence: [SILENT],
  token: lateRelease(),
  'no token': lateRelease({ proof: 'connection' }),
  'only sender': lateRelease({ proof: 'connection', isOnlySender: true }),
  report: ['report'],
  tick: ['tick'],
};
const ENDS_READ = Object.keys(EVIDENCE).slice(0, Object.keys(EVIDENCE).indexOf('sign of life'));
const FURTHER = Object.keys(EVIDENCE).slice(ENDS_READ.length);
const ONCE = [
  'lost_total',
  'likely_lost_total',
  'overruns_total',
  'observed_unreported_expired_total',
  'observed_unknown_ends_total',
  'hold_seconds_count',
];

async function judge(order: readonly string[], mode: StreamMode) {
  const config = 'resources: { order: { kind: mutex } }';
  const { store, clock, trace, metrics, conclude } = makeStore({
    config,
    argv: ['--key-pattern', 'order:*'],
  });
  store.state.coverage.of('order').habits.inherit({ released: 50, expired: 0, longestMs: 100 });
  store.state.coverage.of('order').habits.measured(100, 0);
  Object.assign(trace, { mode, follows: true, sinceUs: mode === 'always' ? at(-1) : undefined });
  store.reportedLosses.stopWaiting();
  await clock.advance(1500);
  for (const step of order.flatMap((name) => EVIDENCE[name] ?? []))
    if (step === 'report') store.reportedLosses.add({ ...LOCK, holder: 'web-7', holdMs: 1500 });
    else if (step === 'tick') store.watch?.tick(clock.monoMs() + 5000);
    else if ('source' in step) applySeen(store, step);
    else conclude(step, mode);
  const series = Object.fromEntries(await readSeries(metrics));
  expect(
    ONCE.filter((family) => Number(totalOf(series, family)) > 1),
    order.join(),
  ).toEqual([]);
  const findings = store.state.findings.shown().map(({ kind, certain }) => ({ kind, certain }));
  expect(findings, order.join()).toHaveLength(1);
  if (findings[0]?.kind === 'lost') expect(totalOf(series, 'lost_total'), order.join()).toBe(1);
  return findings;
}

it('any order of the same evidence gives one finding and one outcome, and counts the hold at most once', async () => {
  const orders = fc
    .tuple(fc.constantFrom(...ENDS_READ), fc.subarray(FURTHER, { maxLength: 5 }))
    .map(([end, further]) => fc.shuffledSubarray([end, ...further], { minLength: further.length + 1 }))
    .chain((order) => fc.tuple(order, order));
  await fc.assert(
    fc.property(orders, fc.constantFrom<StreamMode>('always', 'after-expiry'), async ([one, other], mode) => {
      expect(await judge(other, mode)).toEqual(await judge(one, mode));
    }),
    { numRuns: 400 },
  );
});

it('counts a loss once when a failover is noticed after its proof, and a report follows', async () => {
  expect(await judge(['only sender', 'lapse', 'missing', 'report'], 'always')).toMatchObject([
    { kind: 'lost' },
  ]);
});

describe('an expiry while all connections stay open, if those alone do not page,', () => {
  type Bench = ReturnType<typeof makeStore>;
  const comesBack = (proof: string) => (bench: Bench) =>
    bench.conclude({ kind: 'lost', by: 'release', ...BACK, proof } as Conclusion, 'always');
  const report = { key: LOCK.key, holder: undefined, holdMs: 1500, leaseMs: 1000 };

  it.each<[string, (bench: Bench) => unknown, string]>([
    ['nothing', () => {}, 'open connections alone open the ticket RedisLockLikelyLost'],
    ['its token', comesBack('token'), 'RedisLockLost'],
    ['a command on its connection', comesBack('connection'), 'RedisLockOverrun'],
    ['a sign of its process', ({ store }) => applySeen(store, SIGN_OF_LIFE), 'RedisLockOverrun'],
    ['a report', ({ store }) => store.reportedLosses.add(report), 'RedisLockLost'],
  ])('counts as one probable loss, and with %s afterwards gives: $2', async (_, prove, text) => {
    const bench = makeStore({ config: 'resources: { order: {} }' });
    const { store, sources, answers, metrics, clock } = bench;
    const ask = (_: unknown, answer: (evidence: string) => void) => answer('open');
    sources.connections = { state: 'ok', pages: false, ask };
    for (const ms of [-900, -600, -300]) {
      applySeen(store, watched(ms, ACQUIRED));
      applySeen(
        store,
        watched(ms + 100, { kind: 'release', outcome: 'released', holdMs: 100, peakUse: 0.1 }),
      );
    }
    for (const event of EXPIRY) applySeen(store, event);
    await clock.advance(1500);
    store.reportedLosses.stopWaiting();
    prove(bench);
    const series = [...(await readSeries(metrics))];
    const total = (name: RegExp) =>
      series.reduce((sum, [one, value]) => sum + (name.test(one) ? value : 0), 0);
    const pages = text.startsWith('RedisLock');
    expect([total(/_likely_lost_total/), total(/lock_(lost|overruns)_total/) > 0]).toEqual([1, pages]);
    expect(answers.findings().findings.map(({ id }) => answers.finding(id)?.paging)).toEqual([
      { pages, text },
    ]);
    expect(judgeFinding(answers.findings().findings[0] as ShownFinding).answer).toBe(
      pages ? 'unsafe' : 'unknown',
    );
  });
});
