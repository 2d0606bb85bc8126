// Tickets about holds that use nearly their whole lease. One cause must open one ticket, so two alerts share the work:
//
// - RedisLockHoldNearLease judges a steady stream of such holds by its P99, and ends with the stream.
// - RedisLockLastHoldNearLease judges the runs of a job one by one, and stays open while they recur.

import { LEASE_USE } from '../../exporter/model/counts.js';
import { RENEW_LATE } from '../../exporter/model/late-renewals.js';
import {
  bridged,
  duration,
  increases,
  indent,
  observations,
  p99AtLeast,
  RESOURCE,
  RESOURCE_AT,
  rates,
} from './promql.js';
import { type AlertSpec, type RecordingRule, when } from './rule.js';
import { percent, type Thresholds } from './thresholds.js';

const TICKET = { subject: 'lease', severity: 'warning', scope: 'resource' } as const;
const PEAK = LEASE_USE.metric;
const FIXED = 'renewed="false"';
/** Bounds of the buckets that say how near a hold came. The last two tell a hold that ended too late. */
const NEAR_BOUNDS = '0.8|0.9|0.95|1.001|1.05|.Inf';

export function nearLeaseAlerts(thresholds: Thresholds): AlertSpec[] {
  const { durations, limits } = thresholds;
  const fixed = fixedLeaseP99(thresholds, '15m', durations.ticketWindow);
  const [buckets, peak] = peakUseP99(thresholds);
  const runs = runRules(thresholds, peak);
  const steady = {
    comment: `P99 of the lease used, or that of the holds without a renewal if it is higher. Resources are left out while RedisLockLastHoldNearLease reports their holds.`,
    record: 'resource:redis_lock_lease_used:p99_15m',
    expr: `(${fixed.record} > ${peak.record}\n  or ${peak.record}\n  or ${fixed.record})\nunless ${runs.last.record}`,
  };
  const figures = [fixed, buckets, peak, ...Object.values(runs)];
  const [repeated, open] = lastingRules(thresholds, runs.last);
  return [
    {
      ...TICKET,
      name: 'HoldNearLease',
      needs: 'watch',
      signal: 'state',
      ...when(steady, `> ${limits.holdNearLease}`, ...figures),
      threshold: `P99 of lease used over ${percent(limits.holdNearLease)}`,
      pending: durations.holdNearLeaseFor,
      summary: 'Work under a Redis lock takes nearly its whole lease',
      says: 'the slowest 1 % of the holds use {{ $value | humanizePercentage }} of their lease before the release or the next renewal: one pause and the lock is lost.',
      next: 'Raise the lease. If the lock has a watchdog, look for a blocked process or a slow Redis.',
    },
    {
      ...TICKET,
      name: 'LeaseNearlyUsedUp',
      needs: 'watch',
      signal: 'state',
      ...when(
        peak,
        `> ${limits.leaseNearlyUsedUp}\nunless ${fixed.record} > ${limits.holdNearLease}`,
        fixed,
        buckets,
      ),
      threshold: `P99 of lease used over ${percent(limits.leaseNearlyUsedUp)}, by renewed holds`,
      pending: durations.leaseNearlyUsedUpFor,
      summary: 'Renewals of a Redis lock come nearly too late',
      says: 'the P99 of the largest share of a lease used before it was extended is {{ $value | humanizePercentage }}; a healthy watchdog shows about 35%.',
      next: 'Look for a blocked process or a slow Redis.',
    },
    {
      ...TICKET,
      name: 'LastHoldNearLease',
      needs: 'trace_always',
      signal: 'event',
      ...when(open, `> ${limits.lastHoldNearLease}`, ...figures, repeated),
      threshold: `one run over ${percent(limits.lastHoldNearLease)} of its lease`,
      keep: durations.eventKeep,
      keepsTeam: { after: runs.last.record, seconds: durations.runMemory },
      summary: 'A job under a Redis lock took nearly its whole lease',
      says: 'a run used about {{ $value | humanizePercentage }} of its lease. If runs keep coming so near, this ticket stays open until a day after the last of them.',
      next: 'Raise the lease. If the lock has a watchdog, look for a blocked process.',
    },
  ];
}

/** The P99 of the hold time divided by the lease, for holds that were never renewed. */
export function fixedLeaseP99({ floors }: Thresholds, suffix: string, window: number): RecordingRule {
  const series = (part: string) => `hold_lease_ratio_${part}{${FIXED}}`;
  return {
    comment: `P99 of the hold time divided by the lease. Needs at least ${floors.holds} holds in ${duration(window)}. Renewed locks are left out.`,
    record: `resource:redis_lock_hold_lease_ratio:p99_${suffix}`,
    expr: p99AtLeast(series('bucket'), series('count'), window, floors.holds),
  };
}

/** Records the P99 in two steps, which read a third of the samples that one rate over the whole window would. */
function peakUseP99({ durations, floors }: Thresholds): [RecordingRule, RecordingRule] {
  const { pageWindow, ticketWindow } = durations;
  const buckets = {
    comment: 'Holds per second, by the largest share of a lease that they used.',
    record: `resource_le:redis_lock_${PEAK}_bucket:for_leases`,
    expr: rates(`${PEAK}_bucket`, pageWindow, `${RESOURCE}, le`),
  };
  const p99 = {
    comment: `P99 of the lease used. Needs at least ${floors.holds} holds in ${duration(ticketWindow)}. Libraries that renew late by default are left out.`,
    record: `resource:redis_lock_${PEAK}:p99_15m`,
    expr: [
      `histogram_quantile(${LEASE_USE.quantile}, sum_over_time(${buckets.record}[${duration(ticketWindow - pageWindow)}]))`,
      `and on (${RESOURCE}) ${increases(`${PEAK}_count`, ticketWindow)} >= ${floors.holds}`,
      `unless on (${RESOURCE}) ${bridged(`resource_library_info{library=~"${RENEW_LATE}"}`, ticketWindow)}`,
    ].join('\n'),
  };
  return [buckets, p99];
}

/**
 * Finds the holds that came near their lease. The histograms decide, because the gauge of the last hold is overwritten
 * by the next hold of any job in the resource, and keeps the value of an old run until then.
 */
function nearHolds({
  durations: { eventWindow },
  limits,
}: Thresholds): Record<'nearest' | 'count', RecordingRule> {
  const near = limits.lastHoldNearLease;
  const rise = (counter: string) => increases(counter, eventWindow, RESOURCE_AT);
  const buckets = `delta(redis_lock_${PEAK}_bucket{le=~"${NEAR_BOUNDS}"}[${duration(eventWindow)}])`;
  const unrenewed = observations(
    'hold_lease_ratio',
    { above: near, matchers: [FIXED] },
    eventWindow,
    RESOURCE_AT,
  );
  return {
    nearest: {
      comment: `Upper bound of the most lease that a hold used in ${duration(eventWindow)}, if that is over ${near}. Some libraries renew late by design, so a renewed hold counts only under our own watchdog.`,
      record: `instance:redis_lock_${PEAK}:max15m`,
      expr: [
        `histogram_quantile(1, sum by (${RESOURCE_AT}, le) (${buckets})) > ${near}`,
        `and ${rise('release_total')} > 0`,
        `and (\n  ${indent(unrenewed)} > 0\n  or ${rise('renewal_lateness_seconds_count')} > 0\n)`,
      ].join('\n'),
    },
    count: {
      comment: `Holds that used over ${near} of their lease and still ended in time, in ${duration(eventWindow)}.`,
      record: 'resource:redis_lock_holds_near_lease:increase15m',
      expr: `${observations(PEAK, { above: near, upTo: limits.holdBeyondLease }, eventWindow)} > 0`,
    },
  };
}

/** Decides whether the holds near their lease are the runs of a job, or a stream. The rules are in dependency order. */
function runRules(
  thresholds: Thresholds,
  p99: RecordingRule,
): Record<'nearest' | 'count' | 'stream' | 'job' | 'last', RecordingRule> {
  const { durations, limits, floors } = thresholds;
  const { eventWindow, ticketWindow, runDelay, runsApart } = durations;
  const { nearest, count } = nearHolds(thresholds);
  const ago = (seconds: number) => `${count.record} offset ${duration(seconds)}`;
  const recently = ({ record }: RecordingRule) => `max_over_time(${record}[${duration(runsApart)}])`;
  // The count stops growing one sample before a full window, because a range in Prometheus 3 leaves out its start.
  const settled = eventWindow - runDelay / 10;
  const stream = {
    comment: `Resources with a stream of holds near their lease: enough to raise the P99, and still growing or older than ${duration(settled)}. A batch of a few minutes is one run instead.`,
    record: 'resource:redis_lock_holds_near_lease:stream',
    expr: [
      `${recently(count)} >= ${floors.nearHolds}`,
      `and ${recently(p99)} > ${limits.holdNearLease}`,
      `and (\n  ${count.record} > ${limits.nearHoldsGrowth} * ${ago(runDelay / 2)}\n  or ${ago(settled)}\n)`,
    ].join('\n'),
  };
  const releases = increases('release_total', ticketWindow);
  const job = {
    comment: `Resources whose holds are judged one by one. They have fewer than ${floors.holds} releases in ${duration(ticketWindow)}, or holds of over ${limits.jobSeconds} s. From ${floors.streamHolds} releases on, they wait ${duration(runDelay)}, in case a stream has just begun.`,
    record: 'resource:redis_lock_holds_near_lease:of_job',
    expr: [
      `${releases} < ${floors.streamHolds}`,
      `or (\n  ${releases} < ${floors.holds}\n  or ${indent(observations('hold_seconds', { above: limits.jobSeconds }, eventWindow))} > 0\n)`,
      `and on (${RESOURCE}) ${ago(runDelay)}`,
    ].join('\n'),
  };
  const last = {
    comment: `Lease used by a job's recent run, if that is over ${limits.lastHoldNearLease}. It is exact while the gauge still shows that run. An expiry is left to the alerts on losses.`,
    record: 'resource:redis_lock_last_hold_lease_ratio:max',
    expr: [
      `max by (${RESOURCE}) (`,
      `  last_over_time(redis_lock_last_hold_lease_ratio[${duration(eventWindow)}]) > ${limits.lastHoldNearLease}`,
      `  and on (${RESOURCE_AT}) ${nearest.record}`,
      `  or on (${RESOURCE_AT}) ${nearest.record}`,
      ')',
      `and on (${RESOURCE}) ${job.record}`,
      `unless on (${RESOURCE}) ${stream.record}`,
      `unless ${increases('observed_unreported_expired_total', eventWindow)} > 0`,
    ].join('\n'),
  };
  return { nearest, count, stream, job, last };
}

/**
 * Keeps the ticket open between the runs of a job, whose period is not known. `keep_firing_for` cannot do that: it would
 * also prolong the ticket for a single run or loss, and a restart of Prometheus would end it.
 */
function lastingRules(
  { durations, limits }: Thresholds,
  last: RecordingRule,
): [RecordingRule, RecordingRule] {
  const memory = duration(durations.runMemory);
  const inTime = `<= ${limits.holdBeyondLease}`;
  const repeated = {
    comment: `A run near its lease, if another within ${memory} was near it too. The offset skips this same run. Runs that lost their lock have paged, and do not count.`,
    record: 'resource:redis_lock_last_hold_lease_ratio:repeated',
    expr: `${last.record} ${inTime}\nand min_over_time(${last.record}[${memory}] offset ${duration(durations.runsApart)}) ${inTime}`,
  };
  const open = {
    comment: `Lease used by a recent run near its lease, or else by the nearest repeated one within ${memory}.`,
    record: 'resource:redis_lock_last_hold_lease_ratio:open',
    expr: `${last.record}\nor max_over_time(${repeated.record}[${memory}])`,
  };
  return [repeated, open];
}
