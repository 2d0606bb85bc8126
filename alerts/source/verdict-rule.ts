import {
  LOCAL_REASONS,
  PROMETHEUS_REASONS,
  REASONS,
  type ReasonRow,
  VERDICT_RULE,
} from '../../exporter/model/reasons.js';
import { counted, EXPORTERS_ONLY, indent, JOB, RESOURCE, STORE } from './promql.js';
import type { RecordingRule } from './rule.js';

const VERDICT = 'redis_lock_verdict';
const TARGET = `${JOB}, instance`;

/** The most urgent reason of each resource: from the verdicts of its exporters, and from what only Prometheus knows. */
export function verdictRule(job: string): RecordingRule {
  const parts = [...ofExporters(), ...ofPrometheus(job)];
  return { record: VERDICT_RULE, expr: `max by (${RESOURCE}) (\n  ${indent(parts.join('\nor\n'))}\n)` };
}

/** An idle sidecar, or an exporter that only scans, leaves the answer to one that sees the locks. */
function ofExporters(): string[] {
  const local = (more = '') => `${VERDICT}{reason=~"${LOCAL_REASONS}"${more}}`;
  const seeing = `(${VERDICT} unless ignoring (reason) ${local()})`;
  return [
    `${VERDICT}{reason!~"${LOCAL_REASONS}"}`,
    `${local(',resource!=""')}\n  unless on (cluster, namespace, store, resource) ${seeing}`,
    `${local(',resource=""')}\n  unless on (cluster, namespace, store) ${seeing}`,
  ];
}

/** The most urgent first, because `or` keeps the first of two series with the same labels. */
function ofPrometheus(job: string): string[] {
  const ranked = ({ rank }: ReasonRow, when: string) => `${rank} * group by (${RESOURCE}) (${when})`;
  const down = `(up{job="${job}",${EXPORTERS_ONLY}} == 0 and on (${TARGET}) last_over_time(redis_lock_exporter_build_info[1d]))`;
  return [
    // Also the losses that an application counts itself, or whose exporter is gone.
    ranked(REASONS.lost, `increase(redis_lock_${counted('lost')}[15m]) > 0`),
    // A missing expiry ranks lower, and its own words say more.
    ranked(
      PROMETHEUS_REASONS.paging,
      'ALERTS{alertname=~"RedisLock.*",alertstate="firing",page="true",signal="state",resource!="",alertname!="RedisLockWithoutExpiry"}',
    ),
    ranked(PROMETHEUS_REASONS.exporter_down, `${down}\n  or ${VERDICT} and on (${JOB}) ${down}`),
    ranked(
      REASONS.not_read,
      `last_over_time(redis_lock_store_info[1h]) unless on (${STORE}) redis_lock_store_info`,
    ),
    ranked(PROMETHEUS_REASONS.exporter_old, `redis_lock_store_info unless on (${TARGET}) ${VERDICT}`),
  ];
}
