// Templates that name the exporters behind an alert. They need `$own`, the matchers of the alert's series.

import type { PagingEvent } from '../../exporter/model/paging-events.js';
import { duration, STORE } from './promql.js';
import { lastEvent, timesWithin } from './recent-events.js';

/** The series that show which exporters have seen an event. */
interface Evidence {
  /** Without the prefix, and with any matchers. */
  readonly counter: string;
  readonly event: PagingEvent | undefined;
  /** Seconds. */
  readonly window: number;
}

/** A page stays readable when a failover hits every pod. */
const MAX_NAMED = 10;
/** The name in the chart and in the manifests. */
const CONTAINER = 'redis-lock-exporter';

/** Quotes the value of a template's expression for a POSIX shell. */
export function shellWord(value: string): string {
  return `'{{ reReplaceAll "'" "'\\\\''" ${value} }}'`;
}

/** Names the exporters and applications that have counted a report. One that only read it from Redis is left out. */
export function seenBy(evidence: Evidence): string {
  const sources = (more = '') => `redis_lock_resource_source_info{%[1]s${more}}`;
  const reading = `${sources()} unless on (instance) ${sources(",source=~'client|application'")}`;
  return `{{ with ${exporters(evidence, `unless on (instance) (${reading})`)} }}${NAMES}{{ end }}`;
}

/**
 * The end of a description: the sidecars or shards that have seen the event, and one command. It asks the first of them,
 * which knows most, and the exporter beside Redis if that fails, because a pod may end at any moment.
 */
export function whomToAsk(command: string, window: number, evidence?: Evidence): string {
  const beside = `{{ $beside := ${besideRedis(window)} }}`;
  const askBeside = `{{ with $beside }}${IN_FIRST_POD}{{ end }}${command}`;
  if (!evidence) return `${beside} Run: ${askBeside}`;
  // Only its own pod or host can reach a sidecar. There, the address of its metrics leads the command to it.
  const askSidecar = `${IN_FIRST_POD}${command}{{ if not $inPod }} --exporter=${shellWord('$s.Labels.instance')}{{ end }}`;
  return [
    `${beside}{{ $sidecars := ${sidecars(evidence)} }}`,
    `{{ with $sidecars }} Seen by: ${NAMES}. Run: ${askSidecar}{{ if $beside }} || {{ end }}{{ else }} Run: {{ end }}`,
    `{{ if or $beside (not $sidecars) }}${askBeside}{{ end }}`,
  ].join('');
}

const EXEC = `kubectl exec --namespace=${shellWord('$labels.namespace')} ${shellWord('$s.Labels.pod')} -c ${CONTAINER} -- `;
const IN_FIRST_POD = `{{ $s := first . }}{{ $inPod := and $s.Labels.pod $labels.namespace }}{{ if $inPod }}${EXEC}{{ end }}`;

const NAME =
  '{{ or .Labels.role "exporter" }} {{ .Labels.instance }}{{ with .Labels.pod }} in pod {{ . }}{{ end }}';
const NAMES = `{{ range $i, $_ := . }}{{ if lt $i ${MAX_NAMED} }}{{ if $i }}, {{ end }}${NAME}{{ else if eq $i ${MAX_NAMED} }} and more{{ end }}{{ end }}`;

function besideRedis(window: number): string {
  const ofStore = `on (${STORE}) last_over_time(redis_lock_resource_info{%s}[${duration(window)}])`;
  return `query (printf "redis_lock_store_info{mode='sweep'} and ${ofStore}" $own)`;
}

function sidecars(evidence: Evidence): string {
  const partial = `last_over_time(redis_lock_store_info{mode!='sweep'}[${duration(evidence.window)}])`;
  return exporters(evidence, `and on (instance, store) ${partial}`);
}

function exporters({ counter, event, window }: Evidence, filter: string): string {
  const risen = `increase(${ofAlert(`redis_lock_${counter}`)}[${duration(window)}]) > 0`;
  const seen = event ? `(${risen} or ${timesWithin(ofAlert(lastEvent(event)), window)})` : risen;
  return `query (printf "group by (instance, role, pod) (${seen} ${filter})" $own) | sortByLabel "instance"`;
}

/** Adds the placeholder for `$own` to a selector. */
function ofAlert(selector: string): string {
  const [name, ...matchers] = selector.replaceAll('"', "'").split(/[{}]/).filter(Boolean);
  return `${name}{${['%[1]s', ...matchers].join(',')}}`;
}
