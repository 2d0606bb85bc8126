import { bridged, duration, indent, JOB, RESOURCE } from './promql.js';
import type { AlertSpec, RecordingRule } from './rule.js';
import type { Thresholds } from './thresholds.js';

const INTERVAL = 'resource:redis_lock_interval_seconds:max';
const LAST_GRANT = 'resource:redis_lock_last_acquired_timestamp_seconds:remembered';

/** Alerts when a scheduled job has not acquired its lock for longer than its interval allows. */
export function notAcquired(thresholds: Thresholds): AlertSpec {
  const { durations, limits } = thresholds;
  const interval = {
    comment: 'Seconds between two runs of each scheduled job, as its settings state.',
    record: INTERVAL,
    expr: `max by (${RESOURCE}) (${bridged('resource_interval_seconds', durations.bridge)})`,
  };
  return {
    name: 'NotAcquired',
    needs: 'sweep',
    subject: 'schedule',
    signal: 'state',
    scope: 'resource',
    severity: 'warning',
    reads: [interval, lastGrantRule(thresholds)],
    expr: [
      `time() - abs(${LAST_GRANT}) > ${limits.notAcquiredIntervals} * ${INTERVAL}`,
      '# Every store may inherit the interval of a job that uses only one of them.',
      `unless (${LAST_GRANT} < 0 and on (${JOB}, resource) ${LAST_GRANT} > 0)`,
    ].join('\n'),
    threshold: `over ${limits.notAcquiredIntervals} intervals`,
    pending: durations.notAcquiredFor,
    names: { kind: 'run', window: durations.runMemory },
    summary: 'A scheduled job has not taken its Redis lock within its interval',
    says: 'no grant for {{ $value | humanizeDuration }}, longer than the interval of its schedule: the job did not run, or ran without its lock.',
    next: 'Check its scheduler.',
  };
}

/**
 * Records when the lock of each resource with an interval was last acquired. An exporter forgets that time when it
 * restarts, and a sidecar exits with its job, so the rule also carries its own last value forward. If the lock was
 * never acquired, the value is minus the time at which this rule first saw the resource.
 */
function lastGrantRule({ durations }: Thresholds): RecordingRule {
  const { pageWindow, grantMemory } = durations;
  const ends = ['handovers', 'released', 'expired'].map(
    (how) => `increase(redis_lock_observed_${how}_total[${duration(pageWindow)}])`,
  );
  const known = [
    // Ignore timestamps in the future, from a clock that runs ahead. The rule would keep them until that time has come.
    `${bridged('last_acquired_timestamp_seconds', pageWindow)} <= time()`,
    // A recent handover, release or expiry seen in Redis counts as a grant now. This covers locks of other libraries,
    // and jobs that end before their sidecar is scraped. The label keeps `or` from dropping it.
    `label_replace(0 * (${ends.join(' + ')} > 0) + time(), "source", "redis", "", "")`,
    `last_over_time(${LAST_GRANT}[${duration(grantMemory)}])`,
  ];
  const latest = `max by (${RESOURCE}) (\n  ${indent(known.join('\nor '))}\n)`;
  return {
    comment:
      'Time of the last grant of each scheduled job, kept when exporters restart. Before the first grant, it is minus the time at which monitoring began.',
    record: LAST_GRANT,
    expr: `${latest}\nand ${INTERVAL}\nor 0 * ${INTERVAL} - time()`,
  };
}
