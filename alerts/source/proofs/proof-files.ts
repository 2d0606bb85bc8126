import { stringify } from 'yaml';
import { GROUP_NAMES } from '../alert-groups.js';
import { namesLibrary, namesService } from '../annotations.js';
import type { AlertSpec } from '../rule.js';
import {
  type Line,
  MINUTES,
  ONSET,
  TARGET,
  toNotation,
  withGap,
  withoutLabel,
  withoutTraffic,
  withRestart,
} from './lines.js';
import { policyLine } from './policy-line.js';
import type { Proof } from './proof.js';

/** The placeholder addresses to which the shipped rules link. */
const RUNBOOKS = 'https://runbooks.example.com/redis-lock';
const GRAFANA = 'https://grafana.example.com/d';

const EXPORTER = 'https://exporter.example.com';

/**
 * Evaluation order of the rule groups. Without it, promtool may evaluate an alert before the group that records its
 * input.
 */
const GROUP_ORDER = GROUP_NAMES.map((name) => `redis-lock-alerts-${name}`);

const SCOPES = {
  resource: {
    labels: { cluster: 'eu1', namespace: 'shop', job: 'redis-lock', store: 'main', resource: 'stock' },
    says: 'Lock resource stock in store main',
    dashboard: `${GRAFANA}/redis-lock-resource?var-cluster=eu1&var-namespace=shop&var-job=redis-lock&var-store=main&var-resource=stock`,
  },
  store: {
    labels: { cluster: 'eu1', namespace: 'shop', job: 'redis-lock', store: 'main' },
    says: 'Store main',
    dashboard: `${GRAFANA}/redis-lock-overview?var-cluster=eu1&var-namespace=shop&var-job=redis-lock&var-store=main`,
  },
  job: {
    labels: { cluster: 'eu1', namespace: 'shop', job: 'redis-lock' },
    says: 'Job redis-lock',
    dashboard: `${GRAFANA}/redis-lock-exporter?var-cluster=eu1&var-namespace=shop&var-job=redis-lock`,
  },
  instance: {
    labels: { cluster: 'eu1', namespace: 'shop', job: 'redis-lock', instance: '10.0.0.1:9722' },
    says: 'Exporter 10.0.0.1:9722 (job redis-lock)',
    dashboard: `${GRAFANA}/redis-lock-exporter?var-cluster=eu1&var-namespace=shop&var-job=redis-lock&var-instance=10.0.0.1%3A9722`,
  },
  absent: {
    labels: { job: 'redis-lock' },
    says: 'Job redis-lock',
    dashboard: `${GRAFANA}/redis-lock-exporter?var-job=redis-lock`,
  },
} as const;

const FINDINGS: Partial<Record<Proof['scope'], { command: string; findings_url: string }>> = {
  resource: {
    command: "redis-lock-exporter findings --store='main' --resource='stock'",
    findings_url: `${EXPORTER}/?store=main&resource=stock`,
  },
  store: { command: "redis-lock-exporter findings --store='main'", findings_url: `${EXPORTER}/?store=main` },
};

const REPORT = {
  command: "redis-lock-exporter report --prometheus=URL --days=2 --store='main' --resource='stock'",
};

/** The file name of one proof, under which a failure is reported. */
export function proofFileName({ alert, variant }: Proof): string {
  return `RedisLock${alert}${variant === undefined ? '' : `-${variant}`}.yml`;
}

/**
 * Builds the promtool test file of one alert. It checks labels and annotations, and when the alert fires and does not.
 */
export function proofFile(proof: Proof, specs: readonly AlertSpec[]): string {
  const tests = [
    firing(proof, specs),
    ...Object.entries(proof.alsoFires ?? {}).map(([name, lines]) =>
      onLabels(proof, `fires: ${name}`, lines, [proof.firesAt]),
    ),
    ...ordinaryPolicy(proof),
    ...gap(proof),
    ...restart(proof),
    ...withoutCluster(proof),
    ...quiet(proof),
    ...Object.entries(proof.silent).map(([name, lines]) => silent(proof, `silent: ${name}`, lines)),
  ];
  return testFile(proof.why, tests);
}

/** A test file of the shipped alert rules, with a scrape and an evaluation each minute. */
export function testFile(why: string, tests: readonly object[], minutes = 1): string {
  const file = {
    rule_files: ['../alert-rules.yml'],
    evaluation_interval: `${minutes}m`,
    group_eval_order: GROUP_ORDER,
    tests,
  };
  return `# ${why}\n${stringify(file, { lineWidth: 0, aliasDuplicateObjects: false })}`;
}

/** Series in promtool's notation. */
export function inputSeries(lines: readonly Line[]): object[] {
  return lines.map((line) => ({
    series: seriesName(line.metric, line.labels),
    values: toNotation(line.values),
  }));
}

/** `metric{label="value"}`. */
export function seriesName(metric: string, labels: Readonly<Record<string, string>>): string {
  const inner = Object.entries(labels).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
  return `${metric}{${inner.join(', ')}}`;
}

function firing(proof: Proof, specs: readonly AlertSpec[]): object {
  const alertname = `RedisLock${proof.alert}`;
  const { beside } = proof;
  const besideAt = (minute: number) =>
    beside
      ? [{ ...proof, labels: beside.labels, says: minute < ONSET ? beside.says : beside.saysFromOnset }]
      : [];
  const at = (minute: number, own: Proof[]) => ({
    eval_time: `${minute}m`,
    alertname,
    exp_alerts: [...own, ...besideAt(minute)].map((one) => ({
      exp_labels: labelsOf(one),
      exp_annotations: annotationsOf(one, specs),
    })),
  });
  const ends = [
    ...(proof.stillAt === undefined ? [] : [expectFiring(proof, proof.stillAt, true)]),
    ...(proof.goneAt === undefined ? [] : [expectFiring(proof, proof.goneAt, false)]),
  ];
  return {
    name: 'fires, and not before its time',
    interval: '1m',
    input_series: inputSeries(proof.lines),
    alert_rule_test: [at(ONSET - 2, []), at(proof.notYet, []), at(proof.firesAt, [proof])],
    ...(ends.length === 0 ? {} : { promql_expr_test: ends }),
  };
}

function scopeOf(proof: Proof) {
  return SCOPES[proof.alert === 'ExporterAbsent' && proof.scope !== 'store' ? 'absent' : proof.scope];
}

function labelsOf(proof: Proof): Record<string, string> {
  return { ...scopeOf(proof).labels, ...proof.labels };
}

function annotationsOf(proof: Proof, specs: readonly AlertSpec[]): object {
  const { severity, signal, sign, after_incident, missing } = proof.labels;
  const spec = specs.find(
    (one) =>
      one.name === proof.alert &&
      one.severity === severity &&
      one.labels?.missing === missing &&
      one.signal === signal &&
      one.labels?.sign === sign &&
      one.labels?.after_incident === after_incident,
  );
  if (!spec) throw new Error(`no alert fits the proof ${proofFileName(proof)}`);
  const isOfResource = proof.scope === 'resource';
  const says = isOfResource && signal === 'event' ? 'Lock resource stock' : scopeOf(proof).says;
  const scope = spec.coversStore ? 'store' : proof.scope;
  const { dashboard } = scopeOf({ ...proof, scope });
  const found = spec.isReadLater
    ? { ...(!spec.outlastsExporters && FINDINGS[scope]), ...REPORT }
    : FINDINGS[scope];
  const command = signal === 'event' ? found?.command : undefined;
  return {
    summary: `${isOfResource && namesService(spec) ? '[stock] ' : ''}${spec.summary}`,
    description: `${says}: ${proof.says} ${spec.next}${command ? ` Run: ${proof.sidecarCommand ?? command}` : ''}`,
    ...(proof.seenBy === undefined ? {} : { seen_by: proof.seenBy }),
    ...(namesLibrary(spec) && { library: '' }),
    ...proof.lookedUp,
    ...found,
    ...(after_incident === 'true' && { findings_url: `${FINDINGS[proof.scope]?.findings_url}&incident` }),
    runbook_url: `${RUNBOOKS}/RedisLock${proof.runbook ?? proof.alert}.md`,
    dashboard_url: dashboard,
  };
}

/**
 * Builds an assertion on the series `ALERTS`. It checks the exact labels, but not the annotations, whose values vary.
 */
function expectFiring(proof: Proof, minute: number, fires: boolean, drop?: string): object {
  const { [drop ?? '']: _, ...labels } = labelsOf(proof);
  const alertname = `RedisLock${proof.alert}`;
  const series = seriesName('ALERTS', { alertname, alertstate: 'firing', ...labels });
  const others = proof.beside ? `, sign!="${proof.beside.labels.sign}"` : '';
  return {
    expr: `ALERTS{alertname="${alertname}", alertstate="firing"${others}${proof.only ? `, ${proof.only}` : ''}}`,
    eval_time: `${minute}m`,
    exp_samples: fires ? [{ labels: series, value: 1 }] : [],
  };
}

function onLabels(proof: Proof, name: string, lines: readonly Line[], minutes: readonly number[]): object {
  return {
    name,
    interval: '1m',
    input_series: inputSeries(lines),
    promql_expr_test: minutes.map((minute) => expectFiring(proof, minute, true)),
  };
}

/**
 * Builds a test that the alert still fires when the resource has a `redis_lock_resource_info` with default settings.
 */
function ordinaryPolicy(proof: Proof): object[] {
  const about = proof.scope === 'resource' || proof.scope === 'store';
  if (!about || proof.lines.some(({ metric }) => metric === 'redis_lock_resource_info')) return [];
  const lines = [...proof.lines, policyLine({})];
  return [onLabels(proof, 'fires: a resource with an ordinary policy', lines, [proof.firesAt])];
}

function gap(proof: Proof): object[] {
  if (proof.skip?.gap !== undefined) return [];
  if (proof.labels.signal === 'event') {
    const lines = proof.lines.map((line) => withGap(line, ONSET - 5, 10));
    return [
      onLabels(proof, 'fires after a scrape outage of ten minutes in which it happened', lines, [ONSET + 6]),
    ];
  }
  const lines = proof.lines.map((line) => withGap(line, proof.notYet - 1, 1));
  return [onLabels(proof, 'fires across a failed scrape', lines, [proof.firesAt])];
}

function restart(proof: Proof): object[] {
  if (proof.skip?.restart !== undefined) return [];
  if (proof.labels.signal === 'event') {
    const at = Math.max(115, proof.goneAt ?? 0);
    const lines = proof.lines.map((line) => withRestart(line, at));
    return [silent(proof, 'silent: a restart long after', lines, [at + 1, at + 5, at + 15])];
  }
  const lines = proof.lines.map((line) => withRestart(line, proof.notYet - 1));
  return [onLabels(proof, 'fires across a restart of the exporter', lines, [proof.firesAt])];
}

function withoutCluster(proof: Proof): object[] {
  if (proof.skip?.cluster !== undefined) return [];
  const lines = proof.lines
    .filter(({ labels }) => labels.cluster === TARGET.cluster)
    .map((line) => withoutLabel(line, 'cluster'));
  return [
    {
      name: 'fires without a label cluster',
      interval: '1m',
      input_series: inputSeries(lines),
      promql_expr_test: [expectFiring(proof, proof.firesAt, true, 'cluster')],
    },
  ];
}

function quiet(proof: Proof): object[] {
  if (proof.skip?.traffic !== undefined) return [];
  return [silent(proof, 'silent: no traffic', proof.lines.map(withoutTraffic))];
}

const CHECKED_MINUTES = [ONSET - 10, ONSET, ONSET + 5, 90, 100, 110, 118, 125, MINUTES - 1];

function silent(
  proof: Proof,
  name: string,
  lines: readonly Line[],
  minutes: readonly number[] = CHECKED_MINUTES,
): object {
  return {
    name,
    interval: '1m',
    input_series: inputSeries(lines),
    promql_expr_test: minutes.map((minute) => expectFiring(proof, minute, false)),
  };
}
