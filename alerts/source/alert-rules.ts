import { acquireAlerts } from './alerts-acquire.js';
import { blockedAlerts } from './alerts-blocked.js';
import { exporterAlerts } from './alerts-exporter.js';
import { leaseAlerts } from './alerts-lease.js';
import { ownershipAlerts } from './alerts-ownership.js';
import { redisAlerts } from './alerts-redis.js';
import { lastGrantRule } from './not-acquired.js';
import { duration, indent, policy } from './promql.js';
import { recentEventRules } from './recent-events.js';
import type { AlertRule, AlertSpec, RecordingRule, RuleOptions, Scope } from './rule.js';
import { seenBy, shellWord, whomToAsk } from './seen-by.js';
import type { Thresholds } from './thresholds.js';

/** The name that every alert begins with. */
const PREFIX = 'RedisLock';

/** All alert rules, before `groups.ts` puts them into groups and adds teams and fixed labels. */
export function alertRules(thresholds: Thresholds, options: RuleOptions): AlertRule[] {
  return alertSpecs(thresholds, options).flatMap((spec) => toRules(spec, thresholds, options));
}

/**
 * Alerts to begin with: a lost lock by any source, damage that our client proves, a lease that is too short or missing,
 * work that hangs or fails, and a blind exporter.
 */
const STARTERS = [
  ...['Lost', 'Failover', 'MassLost', 'LikelyLost', 'Overrun', 'LocksExpired'],
  ...['Overlap', 'SplitBrain', 'FenceRegression', 'DuplicateExecution'],
  ...['WithoutExpiry', 'HoldNearLease', 'AcquireFailing'],
  ...['Deadlock', 'WatchdogRunaway', 'RedisRefusing'],
  ...['RedisDown', 'ExporterRefused', 'NotWatched', 'NotTraced', 'ExporterDown', 'ExporterAbsent'],
  ...['CannotPage', 'FindingsNotSaved'],
];

export function isStarter({ name }: AlertSpec): boolean {
  return STARTERS.includes(name);
}

/** Every alert before policies and links are applied. */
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

/** Recording rules that alerts read. Each stands in the group of its readers. */
export function alertMemory(thresholds: Thresholds): RecordingRule[] {
  return [...recentEventRules(thresholds), lastGrantRule(thresholds)];
}

/**
 * Seconds for which an alert remembers the policy and the team of an exporter that is gone. Without `keep_firing_for`
 * they are joined for as long as the alert is open, and it would notify again if it lost them.
 */
export function policyMemory(
  { event, keep = 0 }: AlertSpec,
  { durations }: Thresholds,
  options: RuleOptions,
): number {
  return durations.policyWindow + (event && options.lacksKeepFiringFor ? keep : 0);
}

/**
 * The rules of one alert. An alert that may page for a resource is two rules of one name: the resource's policy decides
 * which of them holds, by set operators that cannot fail when exporters disagree.
 */
export function toRules(given: AlertSpec, thresholds: Thresholds, options: RuleOptions): AlertRule[] {
  const spec = options.lacksKeepFiringFor ? withoutKeep(given, thresholds) : given;
  if (spec.severity !== 'critical') return [toRule(spec, spec.expr, 'false', thresholds, options)];
  if (spec.scope !== 'resource') return [toRule(spec, spec.expr, 'true', thresholds, options)];
  const noPage = policy('page="false"', policyMemory(given, thresholds, options));
  return [
    toRule(spec, `${spec.expr}\nunless\n${noPage}`, 'true', thresholds, options),
    toRule(spec, `(\n  ${indent(spec.expr)}\n)\nand\n${noPage}`, 'false', thresholds, options),
  ];
}

/**
 * Replaces `keep_firing_for` by a subquery, so that an alert still outlasts those that it mutes. A subquery would also
 * carry a short fault through `for`, so an alert that has a `for` and notifies somebody just ends sooner.
 */
function withoutKeep({ keep, ...spec }: AlertSpec, { durations }: Thresholds): AlertSpec {
  if (keep === undefined || (spec.pending !== undefined && !spec.onlyMutes)) return spec;
  const now = `(\n  ${indent(spec.expr)}\n)`;
  const earlier = `last_over_time(${now}[${duration(keep)}:${duration(durations.keepStep)}])`;
  return { ...spec, expr: `(\n  ${indent(`${now}\nor\n${earlier}`)}\n)` };
}

function toRule(
  spec: AlertSpec,
  expr: string,
  page: 'true' | 'false',
  { durations }: Thresholds,
  { links }: RuleOptions,
): AlertRule {
  const { name, severity, subject, signal, scope, pending, keep, runbook = name } = spec;
  const found = findings(scope, links.exporter);
  const seen = witnesses(spec, page, durations.eventWindow);
  // A pager may show nothing but summary and description.
  const library = signal === 'event' && scope === 'resource' && spec.needs !== 'client' ? LIBRARY : '';
  const command = signal === 'event' && found.command ? ` Run: ${found.command}` : '';
  return {
    alert: `${PREFIX}${name}`,
    expr,
    ...(pending === undefined ? {} : { for: duration(pending) }),
    ...(keep === undefined ? {} : { keep_firing_for: duration(keep) }),
    labels: { severity, page, subject, signal, ...spec.labels },
    annotations: allowMissingLabels({
      summary: spec.summary,
      description: `${SUBJECTS[scope]}: ${spec.says}${library}${seen.ending ?? command}`,
      ...seen.annotations,
      ...found,
      ...(links.runbooks && { runbook_url: `${links.runbooks}/${PREFIX}${runbook}.md` }),
      ...(links.grafana && { dashboard_url: `${links.grafana}/d/${DASHBOARDS[scope]}` }),
    }),
  };
}

/** A label of the alert, or of a series that a template has queried. `with` and `or` accept a missing one. */
const LABEL_IN_TEMPLATE = /(?<!\{\{ (?:with|or) |\w)(?:\$labels|(?:\$\w+)?\.Labels)\.\w+/g;

/** Makes a missing label an empty text, as in Prometheus. An older vmalert would fail the template, and drop the alert. */
function allowMissingLabels(annotations: Record<string, string>): Record<string, string> {
  // Backticks need no escaping, which keeps the chart's rules within the size limit of `kubectl apply`.
  return Object.fromEntries(
    Object.entries(annotations).map(([name, text]) => [name, text.replace(LABEL_IN_TEMPLATE, '(or $& ``)')]),
  );
}

const SUBJECTS: Readonly<Record<Scope, string>> = {
  resource: 'Lock resource {{ $labels.resource }} in store {{ $labels.store }} (job {{ $labels.job }})',
  store: 'Store {{ $labels.store }} (job {{ $labels.job }})',
  job: 'Job {{ $labels.job }}',
  instance: 'Exporter {{ $labels.instance }} (job {{ $labels.job }})',
};

/** Sets `$own` to the matchers of the alert's series. A label that is missing is an empty one to PromQL. */
function ownMatchers(scope: Scope): string {
  const labels = ['cluster', 'namespace', 'job', 'store', ...(scope === 'resource' ? ['resource'] : [])];
  const values = labels.map((label) => `$labels.${label}`);
  return `{{ $own := printf "${labels.map((label) => `${label}=%q`).join(',')}" ${values.join(' ')} }}`;
}

const LIBRARY = `${ownMatchers('resource')}{{ with query (printf "redis_lock_resource_library_info{%s}" $own) }} Library: {{ if . | first | label "guessed" }}perhaps {{ end }}{{ . | first | label "library" }}.{{ end }}`;

/**
 * A missing label is left out, so that its variable stays on All. An empty value would match nothing in a central
 * store, whose series have external labels that a rule does not see.
 */
const ifPresent = (label: string) => `{{ with $labels.${label} }}var-${label}={{ . | urlquery }}&{{ end }}`;

const VARIABLES = `${ifPresent('cluster')}${ifPresent('namespace')}var-job={{ $labels.job | urlquery }}`;
const STORE_VARIABLES = `${VARIABLES}&var-store={{ $labels.store | urlquery }}`;

const DASHBOARDS: Readonly<Record<Scope, string>> = {
  resource: `redis-lock-resource?${STORE_VARIABLES}&var-resource={{ $labels.resource | urlquery }}`,
  store: `redis-lock-overview?${STORE_VARIABLES}`,
  job: `redis-lock-exporter?${VARIABLES}`,
  instance: `redis-lock-exporter?${VARIABLES}&var-instance={{ $labels.instance | urlquery }}`,
};

/** The command and the page that list the findings of the alert's resource or store. */
function findings(scope: Scope, exporter: string | undefined): Record<string, string> {
  if (scope !== 'resource' && scope !== 'store') return {};
  // Findings keep the real names of the resources that metrics fold into `__other__`.
  const ofResource = (text: string) =>
    scope === 'resource' ? `{{ if ne $labels.resource "__other__" }}${text}{{ end }}` : '';
  // With `=`, a name that begins with a dash is not read as a flag.
  const flag = (label: string) => ` --${label}=${shellWord(`$labels.${label}`)}`;
  const parameter = (label: string) => `${label}={{ $labels.${label} | urlquery }}`;
  return {
    command: `redis-lock-exporter findings${flag('store')}${ofResource(flag('resource'))}`,
    ...(exporter && {
      findings_url: `${exporter}/?${parameter('store')}${ofResource(`&${parameter('resource')}`)}`,
    }),
  };
}

/** Who has seen the event. A page also says how to ask them. */
function witnesses(
  { seenBy: counter, event, scope }: AlertSpec,
  page: 'true' | 'false',
  window: number,
): { ending?: string; annotations: Record<string, string> } {
  const own = ownMatchers(scope);
  const seen = counter === undefined ? undefined : { counter, event, window };
  const annotations = seen ? { seen_by: own + seenBy(seen) } : {};
  if (page === 'false' || event === undefined) return { annotations };
  const { command = '' } = findings(scope, undefined);
  return { ending: own + whomToAsk(command, window, seen), annotations };
}
