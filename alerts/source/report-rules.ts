import { unfiltered } from '../../exporter/model/across-exporters.js';
import {
  type FamilyKind,
  familyKind,
  HOT_RECORDED_RULE,
  HOT_RULES,
  RECORD_S,
  RECORD_STEP_S,
  REPORT_FAMILIES,
  SIDECAR_RULES,
  sidecars,
} from '../../exporter/model/report-series.js';
import { duration, JOB, RESOURCE } from './promql.js';
import type { RecordingRule, RuleGroup } from './rule.js';

/** One step longer than the interval, so that no event falls between two evaluations. */
const RANGE_S = RECORD_S + RECORD_STEP_S;
/**
 * Seconds for which the counters of rare events keep their last value after a pod is gone. Otherwise `increase` would
 * extrapolate the pod's last loss to two.
 */
const LINGER_S = 120;
const INSTALLATIONS = `group by (${JOB}) (redis_lock_store_info)`;

/** Functions over a range drop the name of a metric, so it is first copied to a label. */
const steps = (series: string) =>
  `label_replace(${series}, "family", "$1", "__name__", "redis_lock_(.+)")[${RANGE_S}s:${RECORD_STEP_S}s]`;
const increase = (series: string) => `increase(${steps(series)}) * ${RECORD_S} / ${RANGE_S}`;

/**
 * Records sums over all sidecars for the `report` command. It cannot use the dashboards' rules: those also include the
 * central exporter and the applications, which may count the same locks, and their rates give no exact number of
 * losses.
 */
export function reportRules(): RuleGroup<RecordingRule> {
  const unless = `unless on (${JOB})`;
  const rules = [
    sumRule(
      'buckets',
      'Histograms summed over all sidecars, for the `report` command. An extra series with the value 0 shows that the rule ran.',
      increase,
    ),
    sumRule(
      'traffic',
      'Calls and holds summed over all sidecars. The range is one step longer than the interval, so that no increase is missed, and the factor scales it back.',
      increase,
    ),
    sumRule(
      'incidents',
      'Losses and other rare events summed over all sidecars, in whole numbers.',
      (series) => `round(${increase(`last_over_time(${series}[${duration(LINGER_S)}])`)})`,
    ),
    sumRule(
      'info',
      'Number of samples in which sidecars reported each kind of lock and each data source.',
      (series) => `count_over_time(${steps(series)})`,
    ),
    sumRule('peaks', 'Age of the oldest hold at any sidecar.', (series) => `max_over_time(${steps(series)})`),
    {
      comment:
        'Tells the `report` command that it can use the recorded series of hot locks. Absent if a job has hot locks that are not recorded.',
      record: HOT_RECORDED_RULE,
      expr: `${INSTALLATIONS}\n${unless} (redis_lock_hot_holds offset 3m ${unless} last_over_time(${HOT_RULES.holds}[5m]))`,
    },
  ];
  return { name: 'redis-lock-report', interval: duration(RECORD_S), rules };
}

function sumRule(kind: FamilyKind, comment: string, read: (series: string) => string): RecordingRule {
  // Skip `release_unmatched_total`, because it needs MONITOR, which sidecars never run.
  const names = Object.keys(REPORT_FAMILIES).filter(
    (name) => familyKind(name) === kind && name !== 'release_unmatched_total',
  );
  const by = [RESOURCE, 'family', ...new Set(names.flatMap((name) => REPORT_FAMILIES[name] ?? []))];
  const lines = [
    `${kind === 'peaks' ? 'max' : 'sum'} by (${by.join(', ')}) (`,
    `  ${read(`{__name__=~"redis_lock_(${names.join('|')})"}`)}`,
    `  and ${sidecars(unfiltered, duration(RECORD_S + LINGER_S))}`,
    `) or 0 * ${INSTALLATIONS}`,
  ];
  return { comment, record: SIDECAR_RULES[kind], expr: lines.join('\n') };
}
