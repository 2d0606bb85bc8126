import { AT_RESOURCE, counter, during, fault, gauge, histogram, type Line, ONSET, once } from './lines.js';
import type { Proof } from './proof.js';

type PerMinute = (minute: number) => number;

/** One kind of hold. */
interface Holds {
  readonly perMinute: PerMinute;
  /** The share of the lease that each uses. */
  readonly use: number;
  /** Default: a minute. */
  readonly seconds?: number;
  readonly renewedBy?: 'watchdog' | 'others';
}

const RATIO_BOUNDS = [0.5, 0.7, 0.8, 0.9, 0.95, 1.001, 1.05, 1.25, 10, Infinity];
const SECOND = { ...AT_RESOURCE, instance: '10.0.0.2:9722' };

/** The series that one exporter publishes for these holds. In each minute, they end in the order of the list. */
function holdLines(all: readonly Holds[], labels = AT_RESOURCE): Line[] {
  const total =
    (some: readonly Holds[]): PerMinute =>
    (now) =>
      some.reduce((sum, { perMinute }) => sum + perMinute(now), 0);
  const buckets = (some: readonly Holds[], bounds: readonly number[], sizeOf: (holds: Holds) => number) =>
    Object.fromEntries(
      bounds.map((bound) => [
        Number.isFinite(bound) ? String(bound) : '+Inf',
        total(some.filter((holds) => sizeOf(holds) <= bound)),
      ]),
    );
  const byLease = (renewed: boolean) => {
    const some = all.filter(({ renewedBy }) => (renewedBy !== undefined) === renewed);
    const growth = buckets(some, RATIO_BOUNDS, ({ use }) => (renewed ? 3 : use));
    return histogram('redis_lock_hold_lease_ratio', { ...labels, renewed: String(renewed) }, growth);
  };
  let lastUse = 0.3;
  const watched = all.filter(({ renewedBy }) => renewedBy === 'watchdog');
  return [
    ...histogram(
      'redis_lock_lease_peak_use_ratio',
      labels,
      buckets(all, RATIO_BOUNDS, ({ use }) => use),
    ),
    ...histogram(
      'redis_lock_hold_seconds',
      labels,
      buckets(all, [5, 10, 30, Infinity], ({ seconds = 60 }) => seconds),
    ),
    ...byLease(false),
    ...byLease(true),
    counter('redis_lock_release_total', labels, total(all)),
    counter('redis_lock_renewal_lateness_seconds_count', labels, total(watched)),
    gauge('redis_lock_last_hold_lease_ratio', labels, (now) => {
      lastUse = all.findLast(({ perMinute }) => perMinute(now) > 0)?.use ?? lastUse;
      return lastUse;
    }),
  ];
}

/** `perMinute` short holds a minute. During the fault, `near` of them use 85 % of their lease. */
function stream(perMinute: number, near: number, more: Partial<Holds> = {}): Holds[] {
  return [
    { perMinute: fault(0, near), use: 0.85, seconds: 1, ...more },
    { perMinute: fault(perMinute, perMinute - near), use: 0.4, seconds: 1, ...more },
  ];
}

const run = (use: number, more: Partial<Holds> = {}): Holds => ({ perMinute: once(), use, ...more });
const healthy = (perMinute: number, more: Partial<Holds> = {}): Holds => ({
  perMinute: () => perMinute,
  use: 0.3,
  seconds: 1,
  ...more,
});
const library = (name: string) =>
  gauge('redis_lock_resource_library_info', { ...AT_RESOURCE, library: name }, () => 1);
const without = (metric: string, lines: Line[]) => lines.filter((line) => line.metric !== metric);

const WATCHDOG = { renewedBy: 'watchdog' } as const;
const OTHERS = { renewedBy: 'others' } as const;
const STATE = { severity: 'warning', page: 'false', subject: 'lease', signal: 'state' };
const AT_LIMIT = { perMinute: () => 100, use: 0.8, seconds: 1 };
/** Thirty long holds that end within three minutes. */
const BATCH = { perMinute: fault(0, 10, ONSET + 3), use: 0.85 };
/** Sixty short holds a minute. In the five minutes from each of these, they use 85 % of their lease. */
function slowSpells(starts: readonly number[], more: Partial<Holds> = {}): Line[] {
  const slow: PerMinute = (now) => (starts.some((start) => now >= start && now < start + 5) ? 60 : 0);
  return holdLines([
    { perMinute: slow, use: 0.85, seconds: 1, ...more },
    healthy(0, { perMinute: (now) => 60 - slow(now), ...more }),
  ]);
}
/** The same with one spell, after which `perMinute` holds stay slow until the minute `end`. */
function fadingSpell(start: number, perMinute: number, end = Infinity): Line[] {
  const slow: PerMinute = (now) => (now < start || now >= end ? 0 : now < start + 5 ? 60 : perMinute);
  return holdLines([
    { perMinute: slow, use: 0.85, seconds: 1 },
    healthy(0, { perMinute: (now) => 60 - slow(now) }),
  ]);
}
const massLoss = (from: number) => {
  const { instance: _, resource: __, ...store } = AT_RESOURCE;
  const labels = { ...store, alertname: 'RedisLockMassLost', alertstate: 'firing', page: 'true' };
  return during(
    gauge('ALERTS', labels, () => 1),
    (now) => now >= from,
  );
};
const LONG_STREAM = holdLines([healthy(2), { perMinute: fault(0, 1, 120), use: 0.85 }]);

const HOLD_NEAR_LEASE: Proof = {
  alert: 'HoldNearLease',
  why: '20 holds in 15 minutes are the floor; 2 % use between 0.8 and 0.9 of the lease.',
  lines: holdLines(stream(1.334, 0.02668)),
  notYet: 90,
  firesAt: 102,
  labels: STATE,
  scope: 'resource',
  says: 'the slowest 1 % of the holds use 85% of their lease before the release or the next renewal: one pause and the lock is lost. This ticket stays open until a later P99 shows the cure, or for a day if the lock is too quiet for one.',
  alsoFires: {
    'a watchdog renews late': [...holdLines(stream(1.334, 0.02668, WATCHDOG)), library('redisson')],
    'a few renewed holds among many short ones': holdLines([
      healthy(50),
      { perMinute: fault(0, 1), use: 0.85, seconds: 9, ...WATCHDOG },
    ]),
    'fixed leases beside many healthy renewed holds': holdLines([...stream(2, 0.5), healthy(500, WATCHDOG)]),
    'fixed leases of a library that renews late': [...holdLines(stream(100, 50)), library('redlock')],
    'a stream of long holds': LONG_STREAM,
    'five slow minutes that come back after an hour': slowSpells([26, 86]),
    'other resources keep losing locks': [...holdLines(stream(100, 50)), massLoss(ONSET - 5)],
    'five slow minutes, after which 11 % of the holds stay slow': fadingSpell(86, 6.6),
    'five slow minutes, one short hold, and then silence': holdLines([
      run(0.3, { perMinute: once(1, 93), seconds: 1 }),
      { perMinute: (now) => (now >= 86 && now < 91 ? 60 : 0), use: 0.85, seconds: 1 },
    ]),
    'a batch that is over': holdLines([{ perMinute: fault(0, 30, ONSET + 3), use: 0.85 }]),
    'a slow hold in each of two bursts': holdLines(
      [20, ONSET].flatMap((minute) => [
        { ...healthy(0), perMinute: once(30, minute) },
        run(0.85, { perMinute: once(1, minute) }),
      ]),
    ),
  },
  silent: {
    'five slow minutes, and then short holds again': slowSpells([83]),
    'five slow minutes, after which 9 % of the holds stay slow for a while': fadingSpell(83, 5.4, 101),
    'a second slow spell, in which many resources lose locks': [...slowSpells([26, 86]), massLoss(86)],
    'every hold takes 0.8 of its lease': holdLines([AT_LIMIT]),
    'all of 19 holds in the window': without('redis_lock_release_total', holdLines(stream(1.266, 1.266))),
    'a healthy watchdog': holdLines([healthy(100, WATCHDOG)]),
    'a library that renews late by default': [
      ...holdLines(stream(100, 50, OTHERS)),
      library('redis-semaphore'),
    ],
    'one slow hold, and then too few holds for a P99': holdLines([
      { ...healthy(0), perMinute: (now) => (now <= ONSET ? 2 : 0) },
      run(0.85, { seconds: 1 }),
    ]),
    'a batch ends with a failover that loses a lock': [
      ...holdLines([{ perMinute: fault(0, 30, ONSET + 2), use: 0.85 }]),
      during(
        gauge(
          'redis_lock_last_event_timestamp_seconds',
          { ...AT_RESOURCE, kind: 'failover' },
          () => 60 * (ONSET + 2),
        ),
        (now) => now >= ONSET + 2,
      ),
    ],
  },
};

const LEASE_NEARLY_USED_UP: Proof = {
  alert: 'LeaseNearlyUsedUp',
  why: '20 holds in 15 minutes are the floor; 2 % use between 0.8 and 0.9 of a lease before it is extended.',
  lines: [...holdLines(stream(1.334, 0.02668, OTHERS)), library('redisson')],
  notYet: 90,
  firesAt: 102,
  labels: STATE,
  scope: 'resource',
  says: 'the P99 of the largest share of a lease used before it was extended is 85%; a healthy watchdog shows about 35%.',
  silent: {
    'five slow minutes, and then punctual renewals again': slowSpells([83], OTHERS),
    'every hold uses 0.8': holdLines([{ ...AT_LIMIT, ...OTHERS }]),
    'all of 19 holds in the window, beside a busy resource and a busy cluster': [
      ...holdLines(stream(1.266, 1.266, OTHERS)),
      ...[{ resource: 'mail' }, { cluster: 'us1' }].flatMap((other) =>
        holdLines([healthy(100)], { ...AT_RESOURCE, ...other }),
      ),
    ],
    'a library that renews late by default': [
      ...holdLines(stream(100, 50, OTHERS)),
      library('redis-semaphore'),
    ],
    'no hold is ever renewed': holdLines(stream(100, 50)),
  },
};

const saysOfRun = (use: string) =>
  `a run used about ${use} of its lease. If runs keep coming so near, this ticket stays open until a day after the last of them.`;
const RUN = { alert: 'LastHoldNearLease', labels: { ...STATE, signal: 'event' }, scope: 'resource' } as const;
/** A slow run whose ticket is over before the first minute that is checked. */
const LONG_AGO = run(0.85, { perMinute: once(1, 5) });

const RARE_RUN: Proof = {
  ...RUN,
  why: 'A hold of 0.81 leases of a lock that is rarely held.',
  lines: holdLines([healthy(0.1, { perMinute: fault(0.1, 0, ONSET + 2) }), run(0.81, { seconds: 1 })]),
  notYet: 69,
  firesAt: 71,
  stillAt: 97,
  goneAt: 101,
  says: saysOfRun('81%'),
  alsoFires: {
    'a watchdog of our client renewed only at 81 %': holdLines([run(0.81, WATCHDOG)]),
    'another job ends in the same minute': holdLines([run(0.95), run(0.3)]),
    'the run lost its lock': holdLines([run(1.2)]),
  },
  silent: {
    'a library renews punctually at 81 %, and its other holds are short': holdLines([
      healthy(0.1),
      run(0.81, OTHERS),
    ]),
    'a library renews punctually, and a watchdog runs in another pod': [
      ...holdLines([run(0.81, OTHERS)]),
      ...holdLines([run(0.3, WATCHDOG)], SECOND),
    ],
    'one of the first holds after a silence': holdLines([
      run(0.85, { seconds: 1 }),
      { ...healthy(0), perMinute: fault(0, 5) },
    ]),
    'exactly 0.8': holdLines([run(0.8, WATCHDOG)]),
    'a lock of another library expired, and its holder is not back yet': [
      ...holdLines([run(1)]),
      counter('redis_lock_observed_unreported_expired_total', AT_RESOURCE, once()),
    ],
    'a busy lock with short holds: the P99 judges it': holdLines([
      healthy(1.334),
      run(0.95, { seconds: 10 }),
    ]),
    'only change notifications measured the hold': [
      ...without('redis_lock_release_total', holdLines([run(0.95)])),
      ...holdLines([run(0.3)], SECOND),
    ],
    'an old hold at one exporter, and new ones at another': [
      ...holdLines([LONG_AGO]),
      ...holdLines([run(0.3)], SECOND),
    ],
    'the first healthy run after a slow one': holdLines([LONG_AGO, run(0.3)]),
    'the same with a watchdog': holdLines([{ ...LONG_AGO, ...WATCHDOG }, run(0.3, WATCHDOG)]),
  },
};

const RUN_BESIDE_OTHERS: Proof = {
  ...RUN,
  variant: 'beside-frequent',
  why: 'One run of 11 s uses 93 % of its lease. The frequent jobs of its resource overwrite the gauge, so the bucket says how near it came.',
  lines: holdLines([run(0.93, { seconds: 11 }), healthy(10)]),
  notYet: 69,
  firesAt: 73,
  stillAt: 97,
  goneAt: 101,
  says: saysOfRun('95%'),
  alsoFires: {
    'a short hold of a lock that is held 19 times in 15 minutes': holdLines([
      healthy(1.19),
      run(0.81, { seconds: 1 }),
    ]),
    'a batch that raises the P99': holdLines([BATCH, healthy(2)]),
    'four runs in the window, which raise the P99': holdLines([
      { perMinute: fault(0, 0.38, ONSET + 12), use: 0.85 },
      healthy(2),
    ]),
    'a stream that is too thin for the P99': holdLines([{ perMinute: fault(0, 1), use: 0.85 }, healthy(200)]),
    'the pod of a CronJob, which then ends': [
      ...holdLines([healthy(10)]),
      ...holdLines([run(0.85)], SECOND).map((line) =>
        during(line, (now) => now >= ONSET - 2 && now <= ONSET),
      ),
    ],
  },
  silent: {
    'long holds whose P99 was high before': holdLines([{ perMinute: () => 10, use: 0.85 }]),
    'a long run with room': holdLines([run(0.4), healthy(10)]),
  },
};

const LOST_BESIDE_OTHERS: Proof = {
  ...RUN_BESIDE_OTHERS,
  variant: 'lost-beside-another',
  why: 'A run outlasts its lease, and another job overwrites the gauge. The buckets above 1.05 are not read, because the page about the loss has its length.',
  lines: holdLines([run(1.2), run(0.3)]),
  says: saysOfRun('105%'),
  alsoFires: {},
  silent: { 'a hold of a frequent lock is lost, which pages': holdLines([run(1.2), healthy(10)]) },
};

/** Tickets about holds that use nearly their whole lease. */
export const NEAR_LEASE_PROOFS: readonly Proof[] = [
  HOLD_NEAR_LEASE,
  LEASE_NEARLY_USED_UP,
  RARE_RUN,
  RUN_BESIDE_OTHERS,
  LOST_BESIDE_OTHERS,
];
