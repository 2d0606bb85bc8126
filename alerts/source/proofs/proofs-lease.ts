import { AT_RESOURCE, counter, fault, gauge, histogram, type Line, ONSET, once } from './lines.js';
import { policyLine } from './policy-line.js';
import type { Proof } from './proof.js';
import { atSidecar } from './sidecar-lines.js';

const SECOND = { instance: '10.0.0.2:9722' };
const FIXED = { ...AT_RESOURCE, renewed: 'false' };

/**
 * A histogram of `perMinute` holds a minute that use half their lease. During the fault, `over` of them take between
 * 1.001 and 1.05 leases.
 */
function overruns(perMinute: number, over: number, end?: number): Line[] {
  return histogram('redis_lock_hold_lease_ratio', FIXED, {
    '0.5': fault(perMinute, perMinute - over, end),
    '1.001': fault(perMinute, perMinute - over, end),
    '1.05': () => perMinute,
    '10': () => perMinute,
    '+Inf': () => perMinute,
  });
}

function beyondLease(page: 'true' | 'false'): Proof {
  const noPage = page === 'false' ? [policyLine({ page: 'false' })] : [];
  return {
    alert: 'HoldBeyondLease',
    ...(page === 'false' ? { variant: 'no-page' } : {}),
    why: 'Four holds a minute are the floor of 20; 2 % outlive the lease for 20 minutes: the P99 is in the middle of the bucket beyond it.',
    lines: [...overruns(4.01, 0.0802, 90), ...noPage],
    notYet: 76,
    firesAt: 81,
    stillAt: 100,
    goneAt: 107,
    labels: { severity: 'critical', page, subject: 'lease', signal: 'state' },
    scope: 'resource',
    says: 'the P99 of hold time is 102.5% of the lease (locks without watchdog): the end of the work is not protected.',
    silent: {
      'every hold ends right at its lease': [
        ...histogram('redis_lock_hold_lease_ratio', FIXED, {
          '0.95': () => 0,
          '1.001': () => 100,
          '1.05': () => 100,
          '10': () => 100,
          '+Inf': () => 100,
        }),
        ...noPage,
      ],
      'all of 19 holds in the window': [...overruns(3.8, 3.8), ...noPage],
      'a watchdog holds for many leases': [
        ...histogram(
          'redis_lock_hold_lease_ratio',
          { ...AT_RESOURCE, renewed: 'true' },
          {
            '10': () => 0,
            '+Inf': () => 100,
          },
        ),
        ...noPage,
      ],
    },
  };
}

/** A histogram of `perMinute` observations a minute, up to 0.5. During the fault, `high` of them lie in (0.8, 0.9]. */
function nearly(family: string, labels: Record<string, string>, perMinute: number, high: number): Line[] {
  return histogram(family, labels, {
    '0.5': fault(perMinute, perMinute - high),
    '0.8': fault(perMinute, perMinute - high),
    '0.9': () => perMinute,
    '10': () => perMinute,
    '+Inf': () => perMinute,
  });
}

/** A histogram whose observations all lie in the bucket that ends at the alert's threshold of 0.8. */
function justBelow(family: string, labels: Record<string, string>): Line[] {
  return histogram(family, labels, { '0.7': () => 0, '0.8': () => 100, '0.9': () => 100, '+Inf': () => 100 });
}

const renewedHolds = (perMinute: number) =>
  histogram('redis_lock_renewals_per_hold', AT_RESOURCE, {
    '5': () => perMinute,
    '1000': () => perMinute,
    '+Inf': () => perMinute,
  });
const PEAK = 'redis_lock_lease_peak_use_ratio';
const WARNING = { severity: 'warning', page: 'false', signal: 'state' };

/** Alerts on leases that are too short for their work, or extended without end. */
export const LEASE_PROOFS: readonly Proof[] = [
  beyondLease('true'),
  beyondLease('false'),
  {
    alert: 'HoldNearLease',
    why: '20 holds in 15 minutes are the floor; 2 % use between 0.8 and 0.9 of the lease.',
    lines: nearly('redis_lock_hold_lease_ratio', FIXED, 1.334, 0.02668),
    notYet: 90,
    firesAt: 102,
    labels: { ...WARNING, subject: 'lease' },
    scope: 'resource',
    says: 'the P99 of hold time is 85% of the lease (locks without watchdog): one pause and the lock is lost.',
    silent: {
      'every hold takes 0.8 of its lease': justBelow('redis_lock_hold_lease_ratio', FIXED),
      'all of 19 holds in the window': nearly('redis_lock_hold_lease_ratio', FIXED, 1.266, 1.266),
      'locks with a watchdog': nearly(
        'redis_lock_hold_lease_ratio',
        { ...AT_RESOURCE, renewed: 'true' },
        100,
        50,
      ),
    },
  },
  {
    alert: 'LeaseNearlyUsedUp',
    why: '20 renewed holds in 15 minutes are the floor; 2 % use between 0.8 and 0.9 of a lease before it is extended.',
    lines: [
      ...nearly(PEAK, AT_RESOURCE, 1.334, 0.02668),
      ...renewedHolds(1.334),
      gauge('redis_lock_resource_library_info', { ...AT_RESOURCE, library: 'redisson' }, () => 1),
    ],
    notYet: 90,
    firesAt: 102,
    labels: { ...WARNING, subject: 'lease' },
    scope: 'resource',
    says: 'the P99 of the largest share of a lease used before it was extended is 85%; a healthy watchdog shows about 35%.',
    silent: {
      'every hold uses 0.8': [...justBelow(PEAK, AT_RESOURCE), ...renewedHolds(100)],
      '19 renewed holds among many fixed ones': [
        ...nearly(PEAK, AT_RESOURCE, 100, 50),
        ...renewedHolds(1.266),
      ],
      'a library that renews late by default': [
        ...nearly(PEAK, AT_RESOURCE, 100, 50),
        ...renewedHolds(100),
        gauge('redis_lock_resource_library_info', { ...AT_RESOURCE, library: 'redis-semaphore' }, () => 1),
      ],
      'no hold is ever renewed': nearly(PEAK, AT_RESOURCE, 100, 50),
    },
  },
  {
    alert: 'LastHoldNearLease',
    why: 'A hold of 0.81 leases of a lock that is held 19 times in 15 minutes: one more, and the P99 would judge it.',
    lines: [
      ...unrenewed(0.1, 0),
      gauge('redis_lock_last_hold_lease_ratio', AT_RESOURCE, fault(0.3, 0.81, 90)),
      counter('redis_lock_release_total', AT_RESOURCE, () => 1.266),
    ],
    notYet: 69,
    firesAt: 70,
    stillAt: 104,
    goneAt: 109,
    labels: { ...WARNING, subject: 'lease', signal: 'event' },
    scope: 'resource',
    says: 'the hold released last used 81% of its lease. The lock is too rare for a P99; each hold counts.',
    silent: {
      'a library renews punctually at 81 %, and its other holds are short': [
        gauge('redis_lock_last_hold_lease_ratio', AT_RESOURCE, fault(0.3, 0.81)),
        counter('redis_lock_release_total', AT_RESOURCE, once()),
        ...unrenewed(0, 0.1),
        ...histogram(
          'redis_lock_hold_lease_ratio',
          { ...AT_RESOURCE, renewed: 'true' },
          { '0.8': () => 0, '+Inf': once() },
        ),
        counter('redis_lock_renewal_lateness_seconds_count', AT_RESOURCE, () => 0),
      ],
      'exactly 0.8': [
        ...unrenewed(0.1, 0),
        gauge('redis_lock_last_hold_lease_ratio', AT_RESOURCE, fault(0.3, 0.8)),
        counter('redis_lock_release_total', AT_RESOURCE, once()),
      ],
      'a lock of another library expired, and its holder is not back yet': [
        ...unrenewed(0.1, 0),
        gauge('redis_lock_last_hold_lease_ratio', AT_RESOURCE, fault(0.3, 1)),
        counter('redis_lock_release_total', AT_RESOURCE, once(1, ONSET - 1)),
        counter('redis_lock_observed_unreported_expired_total', AT_RESOURCE, once()),
      ],
      'a busy lock: the P99 judges it': [
        ...unrenewed(0.1, 0),
        gauge('redis_lock_last_hold_lease_ratio', AT_RESOURCE, fault(0.3, 0.95)),
        counter('redis_lock_release_total', AT_RESOURCE, () => 1.334),
      ],
      'an old hold at one exporter, and new ones at another': [
        ...unrenewed(0.1, 0),
        gauge('redis_lock_last_hold_lease_ratio', AT_RESOURCE, () => 0.95),
        counter('redis_lock_release_total', AT_RESOURCE, () => 0),
        gauge('redis_lock_last_hold_lease_ratio', { ...AT_RESOURCE, ...SECOND }, () => 0.3),
        counter('redis_lock_release_total', { ...AT_RESOURCE, ...SECOND }, once()),
      ],
    },
    alsoFires: {
      'a watchdog of our client renewed only at 81 %': [
        gauge('redis_lock_last_hold_lease_ratio', AT_RESOURCE, fault(0.3, 0.81)),
        counter('redis_lock_release_total', AT_RESOURCE, once()),
        counter('redis_lock_renewal_lateness_seconds_count', AT_RESOURCE, once()),
      ],
      'one hold a day': [
        ...unrenewed(0.1, 0),
        gauge('redis_lock_last_hold_lease_ratio', AT_RESOURCE, fault(0.3, 0.95)),
        counter('redis_lock_release_total', AT_RESOURCE, once()),
      ],
    },
  },
  ...watchdogRunaway(),
  {
    alert: 'RenewalFailures',
    why: '20 renewals in 15 minutes are the floor; 6 % of them fail.',
    lines: renewals(1.334, 0.08004),
    notYet: 91,
    firesAt: 96,
    labels: { ...WARNING, subject: 'renewal' },
    scope: 'resource',
    says: '6% of the renewals failed or found the lock gone; each one brings a live hold closer to its end.',
    silent: {
      'exactly 5 %': renewals(100, 5),
      '4 % in a pod, which the trace counts again': [
        ...atSidecar(1, ...renewals(100, 4)),
        ...renewals(100, 4).slice(1),
      ],
      'all of 19 renewals in the window': renewals(1.266, 1.266),
    },
  },
];

function renewals(perMinute: number, failed: number): Line[] {
  return [
    counter('redis_lock_renewals_total', AT_RESOURCE, fault(perMinute, perMinute - failed)),
    counter('redis_lock_renewal_failures_total', { ...AT_RESOURCE, reason: 'connection' }, fault(0, failed)),
  ];
}

function watchdogRunaway(): Proof[] {
  const common = { alert: 'WatchdogRunaway', scope: 'resource' } as const;
  const labels = { ...WARNING, subject: 'renewal' };
  const leader = policyLine({ kind: 'leader' });
  const maxHold = counter('redis_lock_lost_total', { ...AT_RESOURCE, detected_by: 'max_hold' }, once());
  const longHolds = (perMinute: number, long: number) =>
    histogram('redis_lock_renewals_per_hold', AT_RESOURCE, {
      '50': fault(perMinute, perMinute - long),
      '100': fault(perMinute, perMinute - long),
      '300': () => perMinute,
      '1000': () => perMinute,
      '+Inf': () => perMinute,
    });
  return [
    {
      ...common,
      variant: 'max-hold',
      why: 'One hold that reached maxHoldMs.',
      lines: [maxHold],
      notYet: 69,
      firesAt: 70,
      stillAt: 97,
      goneAt: 101,
      labels: { ...labels, signal: 'event', sign: 'max_hold' },
      says: 'a hold reached maxHoldMs, so its client stopped renewing the lock and aborted its signal. The work may still be running, and is unprotected once the key expires.',
      silent: {
        'a leader': [maxHold, leader],
        'a loss that was not its plan': [
          counter('redis_lock_lost_total', { ...AT_RESOURCE, detected_by: 'deadline' }, once()),
        ],
      },
    },
    {
      ...common,
      variant: 'renewals',
      why: '20 renewed holds in 15 minutes are the floor; 2 % were renewed 100 to 300 times.',
      lines: longHolds(1.334, 0.02668),
      notYet: 85,
      stillAt: 90,
      firesAt: 97,
      labels: { ...labels, sign: 'renewals' },
      says: 'the P99 of renewals per hold is 200; the default maxHoldMs allows 30.',
      silent: {
        'every hold was renewed nearly 100 times': histogram('redis_lock_renewals_per_hold', AT_RESOURCE, {
          '50': () => 0,
          '100': () => 100,
          '300': () => 100,
          '+Inf': () => 100,
        }),
        'all of 19 holds in the window': longHolds(1.266, 1.266),
        'a leader': [...longHolds(100, 100), leader],
      },
    },
  ];
}

/** Holds a minute without a renewal, which used over 80 % of their lease, or less. */
function unrenewed(long: number, short: number): Line[] {
  return histogram(
    'redis_lock_hold_lease_ratio',
    { ...AT_RESOURCE, renewed: 'false' },
    { '0.8': () => short, '+Inf': () => short + long },
  );
}
