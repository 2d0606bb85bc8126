import { AT_RESOURCE, counter, fault, histogram, type Line, ONSET, once } from './lines.js';
import { policyLine } from './policy-line.js';
import type { Proof } from './proof.js';
import { atSidecar } from './sidecar-lines.js';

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

const WARNING = { severity: 'warning', page: 'false', signal: 'state' };

/** Alerts on leases that end before their work, or are extended without end. */
export const LEASE_PROOFS: readonly Proof[] = [
  beyondLease('true'),
  beyondLease('false'),
  ...watchdogRunaway(),
  {
    alert: 'RenewalFailures',
    why: '20 renewals in 15 minutes are the floor; 6 % of them fail.',
    lines: renewals(1.334, 0.08004),
    notYet: 101,
    firesAt: 106,
    labels: { ...WARNING, subject: 'renewal' },
    scope: 'resource',
    says: '6% of the renewals failed or found the lock gone; each one brings a live hold closer to its end.',
    silent: {
      'exactly 5 %': renewals(100, 5),
      'all fail for two minutes': renewals(100, 100, ONSET + 2),
      '4 % in a pod, which the trace counts again': [
        ...atSidecar(1, ...renewals(100, 4)),
        ...renewals(100, 4).slice(1),
      ],
      'all of 19 renewals in the window': renewals(1.266, 1.266),
    },
  },
];

function renewals(perMinute: number, failed: number, end?: number): Line[] {
  return [
    counter('redis_lock_renewals_total', AT_RESOURCE, fault(perMinute, perMinute - failed, end)),
    counter(
      'redis_lock_renewal_failures_total',
      { ...AT_RESOURCE, reason: 'connection' },
      fault(0, failed, end),
    ),
  ];
}

function watchdogRunaway(): Proof[] {
  const common = { alert: 'WatchdogRunaway', scope: 'resource' } as const;
  const labels = { ...WARNING, subject: 'renewal' };
  const leader = policyLine({ kind: 'leader' });
  const maxHold = counter('redis_lock_lost_total', { ...AT_RESOURCE, detected_by: 'max_hold' }, once());
  const longHolds = (perMinute: number, long: number, end?: number) =>
    histogram('redis_lock_renewals_per_hold', AT_RESOURCE, {
      '50': fault(perMinute, perMinute - long, end),
      '100': fault(perMinute, perMinute - long, end),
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
      firesAt: 71,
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
      notYet: 95,
      stillAt: 100,
      firesAt: 107,
      labels: { ...labels, sign: 'renewals' },
      says: 'the P99 of renewals per hold is 200.',
      silent: {
        'every hold was renewed nearly 100 times': histogram('redis_lock_renewals_per_hold', AT_RESOURCE, {
          '50': () => 0,
          '100': () => 100,
          '300': () => 100,
          '+Inf': () => 100,
        }),
        'all of 19 holds in the window': longHolds(1.266, 1.266),
        'all holds are long for two minutes': longHolds(100, 100, ONSET + 2),
        'a leader': [...longHolds(100, 100), leader],
      },
    },
  ];
}
