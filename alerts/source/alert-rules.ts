import { groupOf } from './alert-groups.js';
import { acquireAlerts } from './alerts-acquire.js';
import { blockedAlerts } from './alerts-blocked.js';
import { exporterAlerts } from './alerts-exporter.js';
import { leaseAlerts } from './alerts-lease.js';
import { ownershipAlerts } from './alerts-ownership.js';
import { redisAlerts } from './alerts-redis.js';
import { annotationsOf } from './annotations.js';
import { byPolicy, noPageRule } from './policy.js';
import { duration } from './promql.js';
import { recentEventRules } from './recent-events.js';
import type { AlertRule, AlertSpec, RecordingRule, RuleOptions } from './rule.js';
import type { Thresholds } from './thresholds.js';
import { eventExporterRules } from './witnesses.js';

/** The name that every alert begins with. */
const PREFIX = 'RedisLock';

/** All alert rules, before `groups.ts` puts them into groups and adds teams and fixed labels. */
export function alertRules(thresholds: Thresholds, options: RuleOptions): AlertRule[] {
  return alertSpecs(thresholds, options).flatMap((spec) => toRules(spec, thresholds, options));
}

/**
 * The alerts of the smaller starter set. They cover lost locks, damage that our lock client proves, leases that are too
 * short or missing, full keys, work that hangs or fails, and an exporter that cannot see the locks. The set also has
 * the alert that only mutes, because the shipped inhibition rules rely on it.
 */
const STARTERS = [
  ...['Lost', 'Failover', 'MassLost', 'LikelyLost', 'Overrun', 'LocksExpired'],
  ...['Overlap', 'SplitBrain', 'FenceRegression', 'DuplicateExecution'],
  ...['WithoutExpiry', 'HoldNearLease', 'AcquireFailing'],
  ...['HotLockSaturated', 'AcquireFailureRateHigh', 'LastHoldNearLease'],
  ...['Deadlock', 'WatchdogRunaway', 'RedisRefusing'],
  ...['RedisDown', 'RedisWasDown'],
  ...['ExporterRefused', 'NotWatched', 'NotTraced', 'ExporterDown', 'ExporterAbsent'],
  ...['CannotPage', 'FindingsNotSaved'],
];

export function isStarter({ name }: AlertSpec): boolean {
  return STARTERS.includes(name);
}

/** Returns the definitions of all alerts. {@link toRules} later adds the paging condition and the links. */
export function alertSpecs(thresholds: Thresholds, options: RuleOptions): AlertSpec[] {
  return [
    ...ownershipAlerts(thresholds),
    ...acquireAlerts(thresholds),
    ...blockedAlerts(thresholds, options.job),
    ...leaseAlerts(thresholds, options.job),
    ...redisAlerts(thresholds),
    ...exporterAlerts(thresholds, options.job),
  ];
}

/**
 * Returns the recording rules that the alerts read, in dependency order. The rules for the label `team` are not
 * included.
 */
export function alertRecordingRules(thresholds: Thresholds, options: RuleOptions): RecordingRule[] {
  const specs = alertSpecs(thresholds, options);
  const all = [
    ...recentEventRules(thresholds),
    ...eventExporterRules(thresholds),
    ...specs.flatMap(({ reads = [] }) => reads),
  ];
  const figures = [...new Map(all.map((rule) => [rule.record, rule])).values()];
  const groups = new Set(specs.filter(hasTicketToo).map((spec) => groupOf(spec).name));
  const policies = [...groups].map((group) => noPageRule(group, thresholds.durations.policyWindow));
  // Prometheus may store a scrape between two rules of a group. The `page: false` rules come last, so that an alert
  // never sees a resource's event without also seeing that setting.
  return [...figures, ...policies];
}

function hasTicketToo({ severity, scope }: AlertSpec): boolean {
  return severity === 'critical' && scope === 'resource';
}

/**
 * Builds the Prometheus rules of one alert. A critical alert about a resource becomes two rules with the same name: one
 * pages, and the other opens a ticket for resources that have `page: false`.
 */
export function toRules(spec: AlertSpec, { durations }: Thresholds, options: RuleOptions): AlertRule[] {
  const { name, severity, subject, signal, pending, keep } = spec;
  const annotations = annotationsOf(spec, durations.eventWindow, options);
  const rule = (expr: string, page: 'true' | 'false'): AlertRule => ({
    alert: `${PREFIX}${name}`,
    expr,
    ...(pending === undefined ? {} : { for: duration(pending) }),
    ...(keep === undefined ? {} : { keep_firing_for: duration(keep) }),
    labels: { severity, page, subject, signal, ...spec.labels },
    annotations,
  });
  if (!hasTicketToo(spec)) return [rule(spec.expr, severity === 'critical' ? 'true' : 'false')];
  const group = groupOf(spec).name;
  return [rule(byPolicy(spec, 'unless', group), 'true'), rule(byPolicy(spec, 'and', group), 'false')];
}
