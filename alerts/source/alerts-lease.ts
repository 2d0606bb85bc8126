import { RENEW_LATE } from '../../exporter/model/late-renewals.js';
import { notAcquired } from './not-acquired.js';
import {
  bridged,
  counted,
  duration,
  increases,
  lasting,
  policy,
  quantile,
  RESOURCE,
  RESOURCE_AT,
  ratio,
  sampledKeys,
} from './promql.js';
import type { AlertSpec } from './rule.js';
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
  const p99 = (family: string, window: number, limit: number, enough: string) =>
    `${quantile(0.99, family, window)} > ${limit}\nand\n${increases(enough, window)} >= `;
  return [
    {
      ...STATE,
      name: 'HoldBeyondLease',
      needs: 'trace',
      severity: 'critical',
      expr: `${p99(`hold_lease_ratio_bucket${FIXED}`, pageWindow, limits.holdBeyondLease, `hold_lease_ratio_count${FIXED}`)}${floors.holds}`,
      pending: durations.holdBeyondLeaseFor,
      keep: durations.holdBeyondLeaseKeep,
      summary: 'Work under a Redis lock outlives its lease, again and again',
      says: 'the P99 of hold time is {{ $value | humanizePercentage }} of the lease (locks without watchdog): the end of the work is not protected.',
    },
    {
      ...STATE,
      name: 'HoldNearLease',
      needs: 'watch',
      severity: 'warning',
      expr: `${p99(`hold_lease_ratio_bucket${FIXED}`, ticketWindow, limits.holdNearLease, `hold_lease_ratio_count${FIXED}`)}${floors.holds}`,
      pending: durations.holdNearLeaseFor,
      summary: 'Work under a Redis lock takes nearly its whole lease',
      says: 'the P99 of hold time is {{ $value | humanizePercentage }} of the lease (locks without watchdog): one pause and the lock is lost.',
    },
    {
      ...STATE,
      name: 'LeaseNearlyUsedUp',
      needs: 'watch',
      severity: 'warning',
      expr: `${p99('lease_peak_use_ratio_bucket', ticketWindow, limits.leaseNearlyUsedUp, 'renewals_per_hold_count')}${floors.holds}\nunless\non (${RESOURCE}) ${bridged(`resource_library_info{library=~"${RENEW_LATE}"}`, ticketWindow)}`,
      pending: durations.leaseNearlyUsedUpFor,
      summary: 'Renewals of a Redis lock come nearly too late',
      says: 'the P99 of the largest share of a lease used before it was extended is {{ $value | humanizePercentage }}; a healthy watchdog shows about 35%.',
    },
  ];
}

function lastHoldNearLease({ durations, limits, floors }: Thresholds): AlertSpec {
  const rare = `${increases('release_total', durations.ticketWindow)} < ${floors.holds}`;
  // The gauge stays until the next release, perhaps for a day: it is news only while its exporter has just seen one.
  const released = `${increases('release_total', durations.eventWindow, RESOURCE_AT)} > 0`;
  // The watch sets the gauge at an expiry too, which other alerts report, perhaps minutes later as a loss.
  const expired = `${increases('observed_unreported_expired_total', durations.eventWindow)} > 0`;
  const news = `${bridged('last_hold_lease_ratio', durations.bridge)}\n  and on (${RESOURCE_AT})\n  ${released}`;
  return {
    ...STATE,
    name: 'LastHoldNearLease',
    needs: 'trace_always',
    severity: 'warning',
    signal: 'event',
    expr: `max by (${RESOURCE}) (\n  ${news}\n) > ${limits.lastHoldNearLease}\nand\n${rare}\nunless\n${expired}`,
    keep: durations.eventKeep,
    summary: 'The last hold of a rare Redis lock took nearly its whole lease',
    says: 'the hold released last used {{ $value | humanizePercentage }} of its lease. The lock is too rare for a P99; each hold counts.',
  };
}

/** Four signs of one fault, each a rule of its own: their values mean different things. */
function watchdogRunaway({ durations, limits, floors }: Thresholds, job: string): AlertSpec[] {
  const { eventWindow, eventKeep, ticketWindow, policyWindow } = durations;
  const hanging = (reasons: string) =>
    `${sampledKeys(lasting(`troubled_keys{reason=~"${reasons}"}`, durations.bridge, job), durations.bridge)} > 0`;
  const noLeader = `unless\n${policy('kind="leader"', policyWindow)}`;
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
      expr: `${increases(counted('givenUp'), eventWindow)} > 0\n${noLeader}`,
      keep: eventKeep,
      says: 'a hold reached maxHoldMs, so its client stopped renewing the lock and aborted its signal. The work may still be running, and is unprotected once the key expires. Raise maxHoldMs if it needs that long.',
    },
    {
      ...common,
      labels: { sign: 'renewals' },
      expr: `${quantile(0.99, 'renewals_per_hold_bucket', ticketWindow)} > ${limits.renewalsPerHold}\nand\n${increases('renewals_per_hold_count', ticketWindow)} >= ${floors.holds}\n${noLeader}`,
      pending: durations.watchdogRunawayFor,
      says: 'the P99 of renewals per hold is {{ $value | printf "%.0f" }}; the default maxHoldMs allows 30.',
    },
    {
      ...common,
      labels: { sign: 'oldest_hold' },
      expr: `${hanging('stuck|overdue')}\n${noLeader}\nor\n${hanging('left_over')}`,
      pending: durations.hangFor,
      keep: durations.troubleKeep,
      says: 'a holder hangs, was killed or never unlocked, so work that needs its lock waits or is dropped. `redis-lock-exporter findings` names key, holder and waiters. Such locks: {{ $value | printf "%.0f" }}.',
    },
    {
      ...common,
      // An open alert does not notify again when its value rises.
      labels: { sign: 'further_hold' },
      expr: `${furtherHangs(durations, job)}\n${noLeader}`,
      pending: durations.troubleFor,
      says: 'one more lock hangs, beside those of the open ticket. `redis-lock-exporter findings` names them all. Further locks: {{ $value | printf "%.0f" }}.',
    },
  ];
}

/** The rise in the number of hanging locks, where some hung before. */
function furtherHangs({ bridge, troubleKeep }: Thresholds['durations'], job: string): string {
  const gauge = 'troubled_keys{reason=~"stuck|overdue|left_over"}';
  const before = sampledKeys(`redis_lock_${gauge} offset ${duration(troubleKeep)}`, troubleKeep + bridge);
  return `${sampledKeys(lasting(gauge, bridge, job), bridge)}\n-\n${before} > 0`;
}

function renewalFailures({ durations, limits, floors }: Thresholds): AlertSpec {
  const window = durations.ticketWindow;
  // The exporter beside sidecars counts their failures again, but not their renewals.
  const failures = `increase(redis_lock_renewal_failures_total[${duration(window)}])`;
  const failed = `sum by (${RESOURCE}) (${failures} and on (${RESOURCE_AT}) increase(redis_lock_renewals_total[${duration(window)}]))`;
  // Both are born together, with the first renewal of a resource.
  const tries = `(${increases('renewals_total', window)} + ${failed})`;
  return {
    ...STATE,
    name: 'RenewalFailures',
    needs: 'trace',
    subject: 'renewal',
    severity: 'warning',
    expr: `${ratio(failed, tries)} > ${limits.renewalFailures}\nand\n${tries} >= ${floors.renewals}`,
    pending: durations.renewalFailuresFor,
    summary: 'Many renewals of a Redis lock fail',
    says: '{{ $value | humanizePercentage }} of the renewals failed or found the lock gone; each one brings a live hold closer to its end.',
  };
}
