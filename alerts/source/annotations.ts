// Builds the annotations of an alert. The description has a few sentences and a command to run, and the summary names
// the service, with a cause, reason or pod. Other details that a template queries from Prometheus each get their own
// annotation.

import { DEFAULT_STORE } from '../../contract/wire/constants.js';
import { EVENTS_MISSING_RULE } from '../../exporter/model/missing-events.js';
import { duration, STORE } from './promql.js';
import { kindIn } from './recent-events.js';
import type { AlertSpec, RuleOptions, Scope } from './rule.js';
import type { Thresholds } from './thresholds.js';
import { EXPORTERS_TO_QUERY, REPORTERS, unlessOnlyReading } from './witnesses.js';

/** Maximum number of names in a list, so that a page stays readable when a failover hits every pod. */
const MAX_NAMED = 3;
/** Maximum number of sidecars that the command in a description asks. With more, a page would not fit into Telegram. */
const MAX_ASKED = 5;
/** Name of the exporter's container in the Helm chart and in the Kubernetes manifests. */
const CONTAINER = 'redis-lock-exporter';

/** Builds all annotations of one alert. */
export function annotationsOf(
  spec: AlertSpec,
  { eventWindow }: Thresholds['durations'],
  { links }: RuleOptions,
): Record<string, string> {
  const { name, signal, lists, events, runbook = name } = spec;
  const scope = spec.coversStore ? 'store' : spec.scope;
  const found = findings(spec, scope, links.exporter);
  // Repeat the command in the description, because a pager may show only the summary and the description.
  const run =
    signal === 'event' && found.command ? ` Run:${commandPerExporter(found.command, events, scope)}` : '';
  return allowMissingLabels({
    summary: summaryOf(spec, eventWindow),
    description: `${subjectOf(spec)}: ${spec.says} ${spec.next}${run}${sidecarOf(spec)}`,
    ...(lists && { [`${lists.label}s`]: listOf(lists.label, lists.series) }),
    ...(namesLibrary(spec) && { library: LIBRARY }),
    ...(spec.seenBy && { seen_by: seenBy(spec, scope, eventWindow) }),
    ...found,
    ...(links.runbooks && { runbook_url: `${links.runbooks}/RedisLock${runbook}.md` }),
    ...(links.grafana && { dashboard_url: `${links.grafana}/d/${DASHBOARDS[scope]}` }),
  });
}

/** Whether the alert may be about a lock of another library than our client. */
export function namesLibrary({ signal, scope, needs, coversStore }: AlertSpec): boolean {
  return signal === 'event' && scope === 'resource' && needs !== 'client' && !coversStore;
}

/** Whether the summary is a template that names services. That of a resource then begins with the resource. */
export function namesService({ names, events }: AlertSpec): boolean {
  return names !== undefined || events !== undefined;
}

/** The title of an alert. Service and cause must not be labels, because a correction would then be a new alert. */
function summaryOf(spec: AlertSpec, eventWindow: number): string {
  const { summary, scope, names } = spec;
  if (!namesService(spec)) return summary;
  const resource = scope === 'resource' ? '{{ with $labels.resource }}[{{ . }}] {{ end }}' : '';
  return `${resource}${summary}${names ? servicesOf(names, scope) : lossOf(spec, eventWindow)}`;
}

type Names = NonNullable<AlertSpec['names']>;

const servicesIn = ({ window }: Names, kind: string, matchers = '') =>
  `redis_lock_recent_service_rank{kind="${kind}",${matchers}%s}[${duration(window)}]`;

/** Words for the reasons of failed calls whose names say least. */
const REASON_WORDS =
  '{{ if eq . "wait_limit" "deadline" }} (the lock was held){{ else if eq . "no_auth" }} (wrong password){{ else if eq . "readonly" }} (a replica){{ end }}';

/** Template that names the services with the most events first, or the pods whose holds began last. */
function servicesOf(names: Names, scope: Scope): string {
  const { kind } = names;
  const ranked = (query: string) => lookUp(`sort_desc(${query})`, scope);
  const service = '{{ with .Labels.holder_service }} in service {{ . }}{{ end }}';
  if (kind === 'missing_events') {
    const unheard = `last_over_time(redis_lock_missing_events_info{holder_service!="",%s}[${duration(names.window)}])`;
    // The other resources report to sidecars.
    const query = `group by (holder_service) (${unheard} and on (resource) ${EVENTS_MISSING_RULE}{%s})`;
    return eachOf(`${lookUp(query, scope)} | sortByLabel "holder_service"`, service);
  }
  if (kind === 'hang' || kind === 'no_expiry' || kind === 'max_hold') {
    const holders = (of: string) =>
      `max by (holder_service, holder_instance) (last_over_time(${servicesIn(names, of)}))`;
    // After a deploy, only the central exporter knows enough runs to alert, and only the sidecar may know the holder.
    const all = kind === 'hang' ? `${holders(kind)} or on () ${holders('early_hang')}` : holders(kind);
    return eachOf(ranked(all), `${service}{{ with .Labels.holder_instance }} on {{ . }}{{ end }}`);
  }
  const sum = (label: string) =>
    `sum by (${label}) (sum_over_time(${servicesIn(names, kind, `${label}!="",`)}))`;
  const services = sum('holder_service');
  if (kind !== 'failure') return eachOf(ranked(services), service);
  // One query finds both. The stable sort puts the only series with a reason last.
  const found = `${ranked(`${services} or topk(1, ${sum('reason')})`)} | sortByLabel "reason"`;
  return `{{ range $i, $_ := ${found} }}{{ with .Labels.reason }}. Commonest reason: {{ . }}${REASON_WORDS}{{ else }}${clauseOf(service)}{{ end }}{{ end }}`;
}

/** Template that shows the first series that a query has found, each as a clause that begins with a space. */
function eachOf(found: string, clause: string): string {
  return `{{ range $i, $_ := ${found} }}${clauseOf(clause)}{{ end }}`;
}

function clauseOf(clause: string): string {
  return `{{ if lt $i ${MAX_NAMED} }}{{ if $i }},{{ end }}${clause}{{ else if eq $i ${MAX_NAMED} }} and more{{ end }}`;
}

/** Template that says where to look if sidecars count the calls, because the link opens the central exporter. */
function sidecarOf({ names, scope }: AlertSpec): string {
  if (names?.kind !== 'failure' && names?.kind !== 'wait') return '';
  const sidecars = 'redis_lock_store_info{mode!="sweep",store=%[4]q}';
  const busiest = `topk(1, sum_over_time(${servicesIn(names, names.kind)}) and on (instance) ${sidecars})`;
  const sidecar = '{{ with .Labels.pod }}of pod {{ . }}{{ else }}at {{ label "instance" . }}{{ end }}';
  return `{{ range ${lookUp(busiest, scope)} }} See the calls on the dashboard, or in the sidecar ${sidecar}.{{ end }}`;
}

/**
 * Template that describes the latest loss. It looks back for as long as the page stays open, because the holder's pod may
 * be gone. An exporter publishes the loss for longer if it waits for the page's repeat.
 */
function lossOf({ scope, events, keep = 0 }: AlertSpec, eventWindow: number): string {
  const window = eventWindow + keep;
  const latest = (kind: string) =>
    lookUp(
      `topk by (resource) (1, last_over_time(redis_lock_recent_loss_rank{${kind},%s}[${duration(window)}]) > time() - ${window} or redis_lock_recent_loss_rank{${kind},%s})`,
      scope,
    );
  const service = '{{ with .Labels.holder_service }} in service {{ . }}{{ end }}';
  if (scope === 'store') {
    const kind = events?.includes('failover') ? kindIn(['failover']) : 'kind!="overlap"';
    return firstOf(`${latest(kind)} | sortByLabel "resource"`, `{{ label "resource" . }}${service}`, ': ');
  }
  // The page for an overrun also stands for the loss that is proven later.
  const kind = events?.includes('overlap') ? kindIn(events) : 'kind!="overlap"';
  return `{{ range ${latest(kind)} }}${service}{{ with .Labels.cause_text }}. Likely cause: {{ . }}{{ end }}{{ end }}`;
}

/** Template that lists the first series that a query has found. @param before precedes a list that is not empty */
function firstOf(found: string, item: string, before = ''): string {
  return `{{ range $i, $_ := ${found} }}{{ if lt $i ${MAX_NAMED} }}{{ if $i }}, ${before && `{{ else }}${before}`}{{ end }}${item}{{ else if eq $i ${MAX_NAMED} }} and more{{ end }}{{ end }}`;
}

/** The first words of a description. That of an event in a resource leaves the store to the command at its end. */
function subjectOf({ scope, signal }: AlertSpec): string {
  return scope === 'resource' && signal === 'event' ? OF_RESOURCE : SUBJECTS[scope];
}

const OF_RESOURCE = 'Lock resource {{ $labels.resource }}';
/** Most users have one Redis, and give it no name. */
const IF_NAMED = `{{ if ne $labels.store "${DEFAULT_STORE}" }}`;

const SUBJECTS: Readonly<Record<Scope, string>> = {
  resource: `${OF_RESOURCE}${IF_NAMED} in store {{ $labels.store }}{{ end }}`,
  store: `${IF_NAMED}Store {{ $labels.store }}{{ else }}Redis{{ end }}`,
  job: 'Job {{ $labels.job }}',
  instance: 'Exporter {{ $labels.instance }} (job {{ $labels.job }})',
};

/**
 * Matches `$labels.x` where a template passes it to a function. It skips `with` and a plain `{{ … }}`, which already
 * tolerate a missing label.
 */
const PASSED_LABEL = /(?<!\{\{ (?:with )?)\$labels\.\w+|\$labels\.\w+(?= \|)/g;

/**
 * Rewrites templates so that a missing label becomes an empty string, as it does in Prometheus. An older vmalert would
 * otherwise fail the template and drop the alert.
 */
function allowMissingLabels(annotations: Record<string, string>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(annotations).map(([name, text]) => [name, text.replace(PASSED_LABEL, '(or $& ``)')]),
  );
}

/** A template's query, in which `%s` stands for the matchers of the alert's own store or resource. */
function lookUp(query: string, scope: Scope): string {
  const labels = ['cluster', 'namespace', 'job', 'store', ...(scope === 'resource' ? ['resource'] : [])];
  const matchers = (verb: (at: number) => string) =>
    labels.map((label, at) => `${label}=${verb(at)}`).join(',');
  const text = query
    .replace(
      '%s',
      matchers(() => '%q'),
    )
    .replaceAll(
      '%s',
      matchers((at) => `%[${at + 1}]q`),
    )
    .replaceAll('"', "'");
  return `query (printf "${text}" ${labels.map((label) => `$labels.${label}`).join(' ')})`;
}

function listOf(label: string, series: string): string {
  const found = `${lookUp(`group by (${label}) (${series})`, 'store')} | sortByLabel "${label}"`;
  return `{{ range $i, $_ := ${found} }}{{ if $i }}, {{ end }}{{ label "${label}" . }}{{ end }}`;
}

/** Template that shows the first series of the alert's store, each as `item`. @param before precedes any of them */
export function listIn(series: string, item: string, before: string): string {
  return firstOf(`${lookUp(series, 'store')} | sortByLabel "resource"`, item, before);
}

/** Template that looks up the resource's lock library. It leaves out our own client, whose name would add nothing. */
const LIBRARY = `{{ range ${lookUp('topk(1, redis_lock_resource_library_info{library!="redis-lock-exporter",%s})', 'resource')} }}{{ if .Labels.guessed }}perhaps {{ end }}{{ label "library" . }}{{ end }}`;

function seenBy({ seenBy: source, events = [] }: AlertSpec, scope: Scope, window: number): string {
  const reporters =
    typeof source === 'object'
      ? `increase(redis_lock_${source.counter}{%s}[${duration(window)}]) > 0 ${unlessOnlyReading('instance, store, resource')}`
      : `${REPORTERS}{${kindIn(events)},%s}`;
  // The only exporter of a store is left out. An application has another `role`, and stays. The fourth argument of
  // `lookUp` is the store.
  const exporters = `count by (${STORE}, role) (last_over_time(redis_lock_store_info{store=%[4]q}[${duration(window)}]))`;
  const named = `group by (instance, role, pod) (${reporters} unless on (${STORE}, role) ${exporters} == 1)`;
  const name =
    '{{ or .Labels.role "exporter" }} {{ label "instance" . }}{{ with .Labels.pod }} in pod {{ . }}{{ end }}';
  return firstOf(`${lookUp(named, scope)} | sortByLabel "instance"`, name);
}

/**
 * Builds a template that repeats the command for the central exporter and for each sidecar that saw the event. Each may
 * know only part of what happened, and any pod may be gone. Pods are addressed with `kubectl exec`, because a sidecar
 * can be reached only from its own pod or host.
 */
function commandPerExporter(command: string, events: AlertSpec['events'], scope: Scope): string {
  if (events === undefined) return ` ${command}`;
  const exporters = lookUp(
    `topk(${MAX_ASKED + 1}, max without (resource, kind) (${EXPORTERS_TO_QUERY}{${kindIn(events)},%s})) or on () vector(0)`,
    scope,
  );
  // `html` escapes quotes, so that a label value cannot break out of the shell quoting. Real namespaces, pod names and
  // addresses have no quotes, and stay unchanged.
  const exec = `{{- if .Labels.pod }} kubectl exec -n '{{ or .Labels.pod_namespace .Labels.namespace "" | html }}' '{{ html .Labels.pod }}' -c ${CONTAINER} --{{ end }}`;
  const address = `{{ with and (not .Labels.pod) .Labels.instance }} --exporter='{{ html . }}'{{ end }}`;
  return `\n{{- range $i, $_ := ${exporters} }}{{ if $i }};{{ end }}\n${exec} ${command}${address}{{ end }}`;
}

/**
 * Template that sets a Grafana variable in a link only if the alert has that label; otherwise the variable stays on
 * All. An empty value would match nothing in central metrics storage, where series have external labels that the rule
 * does not see.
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

/**
 * Builds the CLI command and the web UI link that list the lost and expired locks of the alert's resource or store.
 * The link of an incident's alert leaves out other losses, because the web UI offers the newest one first.
 * @param scope that of the command
 */
function findings(spec: AlertSpec, scope: Scope, exporter: string | undefined): Record<string, string> {
  if (scope !== 'resource' && scope !== 'store') return {};
  // Do not filter by the resource `__other__`. It exists only in metrics, and the exporter's records keep the real
  // names.
  const ofResource = (text: string, of: Scope) =>
    of === 'resource' ? `{{ if ne $labels.resource "__other__" }}${text}{{ end }}` : '';
  // With `=`, a name that begins with a dash is not read as a flag.
  const flag = (label: string) => ` --${label}=${shellWord(`$labels.${label}`)}`;
  const parameter = (label: string) => `${label}={{ $labels.${label} | urlquery }}`;
  const incident = spec.labels?.after_incident === 'true' ? '&incident' : '';
  // The web UI shows the last minutes, so it would contradict a ticket that stays open for a day.
  const hasLink = exporter && !spec.outlastsExporters;
  return {
    command: spec.isReadLater
      ? `redis-lock-exporter report --prometheus=URL --days=2${flag('store')}${flag('resource')}`
      : `redis-lock-exporter findings${flag('store')}${ofResource(flag('resource'), scope)}`,
    ...(hasLink && {
      findings_url: `${exporter}/?${parameter('store')}${ofResource(`&${parameter('resource')}`, spec.scope)}${incident}`,
    }),
  };
}

/** Quotes the value of a template's expression for a POSIX shell. */
function shellWord(value: string): string {
  return `'{{ reReplaceAll "'" "'\\\\''" ${value} }}'`;
}
