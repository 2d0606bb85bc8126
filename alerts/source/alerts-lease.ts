import { keysOnce, PARTIAL } from '../../exporter/model/across-exporters.js';
import { RENEW_LATE } from '../../exporter/model/late-renewals.js';
import { notAcquired } from './not-acquired.js';
import {
  bridged,
  counted,
  duration,
  increases,
  indent,
  lasting,
  p99AtLeast,
  policy,
  RESOURCE,
  RESOURCE_AT,
} from './promql.js';
import { type AlertSpec, type RecordingRule, when } from './rule.js';
import type { Thresholds } from './thresholds.js';

/** Alerts on leases that are too short for their work, or extended without end. */
export function leaseAlerts(thresholds: Thresholds, job: string): AlertSpec[] {
  return [
    ...quantileAlerts(thresholds),
    lastHoldNearLease(thresholds),
    notAcquired(thresholds),
    ...watchdogRunaway(thresholds, job),
    renewalFailures(thresholds),
  ];
}

const STATE = { subject: 'lease', signal: 'state', scope: 'resource' } as const;
const FIXED = '{renewed="false"}';

function quantileAlerts({ durations, limits, floors }: Thresholds): AlertSpec[] {
  const { pageWindow, ticketWindow } = durations;
  const holdByLease = (suffix: string, window: number) => ({
    comment: `P99 of the hold time divided by the lease. Needs at least ${floors.holds} holds in ${duration(window)}. Renewed locks are left out.`,
    record: `resource:redis_lock_hold_lease_ratio:p99_${suffix}`,
    expr: p99AtLeast(
      `hold_lease_ratio_bucket${FIXED}`,
      `hold_lease_ratio_count${FIXED}`,
      window,
      floors.holds,
    ),
  });
  return [
    {
      ...STATE,
      name: 'HoldBeyondLease',
      needs: 'trace',
      severity: 'critical',
      ...when(holdByLease('5m', pageWindow), `> ${limits.holdBeyondLease}`),
      pending: durations.holdBeyondLeaseFor,
      keep: durations.holdBeyondLeaseKeep,
      summary: 'Work under a Redis lock outlives its lease, again and again',
      says: 'the P99 of hold time is {{ $value | humanizePercentage }} of the lease (locks without watchdog): the end of the work is not protected.',
      next: 'Raise the lease, or renew the lock.',
    },
    {
      ...STATE,
      name: 'HoldNearLease',
      needs: 'watch',
      severity: 'warning',
      ...when(holdByLease('15m', ticketWindow), `> ${limits.holdNearLease}`),
      pending: durations.holdNearLeaseFor,
      summary: 'Work under a Redis lock takes nearly its whole lease',
      says: 'the P99 of hold time is {{ $value | humanizePercentage }} of the lease (locks without watchdog): one pause and the lock is lost.',
      next: 'Raise the lease, or renew the lock.',
    },
    {
      ...STATE,
      name: 'LeaseNearlyUsedUp',
      needs: 'watch',
      severity: 'warning',
      ...when(
        {
          comment: `P99 of the share of a lease used before its renewal. Needs at least ${floors.holds} holds in ${duration(ticketWindow)}. Libraries that renew late are left out.`,
          record: 'resource:redis_lock_lease_peak_use_ratio:p99_15m',
          expr: [
            p99AtLeast('lease_peak_use_ratio_bucket', 'renewals_per_hold_count', ticketWindow, floors.holds),
            `unless on (${RESOURCE}) ${bridged(`resource_library_info{library=~"${RENEW_LATE}"}`, ticketWindow)}`,
          ].join('\n'),
        },
        `> ${limits.leaseNearlyUsedUp}`,
      ),
      pending: durations.leaseNearlyUsedUpFor,
      summary: 'Renewals of a Redis lock come nearly too late',
      says: 'the P99 of the largest share of a lease used before it was extended is {{ $value | humanizePercentage }}; a healthy watchdog shows about 35%.',
      next: 'Look for a blocked process or a slow Redis.',
    },
  ];
}

function lastHoldNearLease({ durations, limits, floors }: Thresholds): AlertSpec {
  const rare = `${increases('release_total', durations.ticketWindow)} < ${floors.holds}`;
  // Require a recent release at the same exporter. The ratio gauge keeps its value until the next release, perhaps for
  // a day, so the alert would otherwise keep firing.
  const released = `${increases('release_total', durations.eventWindow, RESOURCE_AT)} > 0`;
  // Leave out resources with a recent expiry. An expiry can set the ratio gauge too, but other alerts report it,
  // perhaps minutes later as a loss.
  const expired = `${increases('observed_unreported_expired_total', durations.eventWindow)} > 0`;
  // Some libraries renew late by design, so a renewed hold counts only under our own watchdog, which renews at a third.
  const rise = (counter: string) => increases(counter, durations.eventWindow, RESOURCE_AT);
  const unplanned = [
    `${rise(`hold_lease_ratio_count${FIXED}`)}`,
    `  > ${rise(`hold_lease_ratio_bucket{renewed="false",le="${limits.lastHoldNearLease}"}`)}`,
    `or ${rise('renewal_lateness_seconds_count')} > 0`,
  ].join('\n    ');
  const news = `${bridged('last_hold_lease_ratio', durations.bridge)}\n  and on (${RESOURCE_AT})\n  ${released}\n  and on (${RESOURCE_AT}) (\n    ${unplanned}\n  )`;
  return {
    ...STATE,
    name: 'LastHoldNearLease',
    needs: 'trace_always',
    severity: 'warning',
    signal: 'event',
    ...when(
      {
        comment: `Hold time divided by the lease for a recent release, in resources with fewer than ${floors.holds} releases and no expiry. A renewed hold counts only if the watchdog of our client was late.`,
        record: 'resource:redis_lock_last_hold_lease_ratio:max',
        expr: `max by (${RESOURCE}) (\n  ${news}\n)\nand ${rare}\nunless ${expired}`,
      },
      `> ${limits.lastHoldNearLease}`,
    ),
    keep: durations.eventKeep,
    summary: 'The last hold of a rare Redis lock took nearly its whole lease',
    says: 'the hold released last used {{ $value | humanizePercentage }} of its lease. The lock is too rare for a P99; each hold counts.',
    next: 'Raise the lease, or renew the lock.',
  };
}

/**
 * Alerts on locks that are held too long. Each of the four symptoms has its own rule, because `$value` differs in
 * meaning.
 */
function watchdogRunaway({ durations, limits, floors }: Thresholds, job: string): AlertSpec[] {
  const { eventWindow, eventKeep, ticketWindow, policyWindow } = durations;
  const noLeader = `unless ${policy('kind="leader"', policyWindow)}`;
  const [atExporter, hanging] = hangingLocks(noLeader, durations.bridge, job);
  const common = {
    ...STATE,
    name: 'WatchdogRunaway',
    needs: 'sweep',
    subject: 'renewal',
    severity: 'warning',
    summary: 'A Redis lock is held far longer than usual',
  } as const;
  return [
    {
      ...common,
      signal: 'event',
      labels: { sign: 'max_hold' },
      ...when(
        {
          comment: `Holds that reached maxHoldMs in the last ${duration(eventWindow)}. Leaders are left out.`,
          record: 'resource:redis_lock_max_hold_reached:increase15m',
          expr: `${increases(counted('givenUp'), eventWindow)}\n${noLeader}`,
        },
        `> 0`,
      ),
      keep: eventKeep,
      says: 'a hold reached maxHoldMs, so its client stopped renewing the lock and aborted its signal. The work may still be running, and is unprotected once the key expires.',
      next: 'Raise maxHoldMs if it needs that long.',
    },
    {
      ...common,
      labels: { sign: 'renewals' },
      ...when(
        {
          comment: `P99 of the renewals of a hold. Needs at least ${floors.holds} holds in ${duration(ticketWindow)}. Leaders are left out.`,
          record: 'resource:redis_lock_renewals_per_hold:p99_15m',
          expr: `${p99AtLeast('renewals_per_hold_bucket', 'renewals_per_hold_count', ticketWindow, floors.holds)}\n${noLeader}`,
        },
        `> ${limits.renewalsPerHold}`,
      ),
      pending: durations.watchdogRunawayFor,
      says: 'the P99 of renewals per hold is {{ $value | printf "%.0f" }}; the default maxHoldMs allows 30.',
      next: 'Find the work that takes so long.',
    },
    {
      ...common,
      labels: { sign: 'oldest_hold' },
      ...when(hanging, '> 0', atExporter),
      pending: durations.hangFor,
      keep: durations.troubleKeep,
      says: 'a holder hangs, was killed or never unlocked, so work that needs its lock waits or is dropped. `redis-lock-exporter findings` names key, holder and waiters. Such locks: {{ $value | printf "%.0f" }}.',
      next: 'Check whether the holder is alive.',
    },
    {
      ...common,
      // A separate alert for an additional hanging lock, because a firing alert does not notify again when its value
      // rises.
      labels: { sign: 'further_hold' },
      ...when(
        {
          comment: `Rise in the number of hanging locks within ${duration(durations.troubleKeep)}, where some hung before. Leaders are left out.`,
          record: 'resource:redis_lock_hanging_keys:delta3m',
          expr: `${hanging.record} - ${hanging.record} offset ${duration(durations.troubleKeep)}\n${noLeader}`,
        },
        `> 0`,
      ),
      pending: durations.troubleFor,
      says: 'one more lock hangs, beside those of the open ticket. `redis-lock-exporter findings` names them all. Further locks: {{ $value | printf "%.0f" }}.',
      next: 'Check whether their holders are alive.',
    },
  ];
}

function hangingLocks(noLeader: string, bridge: number, job: string): [RecordingRule, RecordingRule] {
  const troubled = (matcher: string) => lasting(`troubled_keys{reason${matcher}}`, bridge, job);
  const keys = `(\n  ${indent(troubled('=~"stuck|overdue"'))}\n)\n${noLeader}\nor ${troubled('="left_over"')}`;
  const atExporter = {
    comment:
      'Hanging locks at each exporter: held too long (except by leaders) or never released. While scrapes fail, the highest recent value is used.',
    record: 'instance:redis_lock_hanging_keys:sum',
    expr: `sum by (${RESOURCE_AT}) (\n  ${indent(keys)}\n)`,
  };
  return [
    atExporter,
    {
      comment:
        'Hanging locks of a resource: the sum over its sidecars, or the count of the central exporter if that is higher.',
      record: 'resource:redis_lock_hanging_keys:sum',
      expr: keysOnce(atExporter.record, RESOURCE, `last_over_time(${PARTIAL}[${duration(bridge)}])`),
    },
  ];
}

function renewalFailures({ durations, limits, floors }: Thresholds): AlertSpec {
  const window = durations.ticketWindow;
  // Count failures only at exporters that also count renewals. The central exporter sees the failures that sidecars
  // have already counted, but not their successful renewals.
  const failures = `increase(redis_lock_renewal_failures_total[${duration(window)}])`;
  const failed = {
    comment: `Renewals that failed in the last ${duration(window)}, at the exporters that count renewals.`,
    record: 'resource:redis_lock_failed_renewals:increase15m',
    expr: `sum by (${RESOURCE}) (${failures} and on (${RESOURCE_AT}) increase(redis_lock_renewals_total[${duration(window)}]))`,
  };
  // Both counters are created at a resource's first renewal, so the sum cannot lack an operand.
  const tries = `${failed.record} + on (${RESOURCE}) ${increases('renewals_total', window)}`;
  return {
    ...STATE,
    name: 'RenewalFailures',
    needs: 'trace',
    subject: 'renewal',
    severity: 'warning',
    ...when(
      {
        comment: `Share of the renewals that failed. Needs at least ${floors.renewals} renewals in ${duration(window)}.`,
        record: 'resource:redis_lock_failed_renewals:ratio15m',
        expr: `${failed.record}\n/ on (${RESOURCE}) (${tries} >= ${floors.renewals})`,
      },
      `> ${limits.renewalFailures}`,
      failed,
    ),
    pending: durations.renewalFailuresFor,
    summary: 'Many renewals of a Redis lock fail',
    says: '{{ $value | humanizePercentage }} of the renewals failed or found the lock gone; each one brings a live hold closer to its end.',
    next: 'Check Redis, and the network to it.',
  };
}
