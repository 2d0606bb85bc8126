// Recording rules that list the exporters which saw an event, such as a lost lock. Only alert annotations read them.

import { duration, indent, RESOURCE, RESOURCE_AT, STORE } from './promql.js';
import { EVENTS_BY_INSTANCE } from './recent-events.js';
import type { RecordingRule } from './rule.js';
import type { Thresholds } from './thresholds.js';

export const REPORTERS = 'instance:redis_lock_reporter:recent';
export const EXPORTERS_TO_QUERY = 'instance:redis_lock_ask:recent';

/** Leaves out the exporters that read a resource from Redis, and get no reports about it. */
export function unlessOnlyReading(on: string): string {
  const sources = 'redis_lock_resource_source_info';
  return `unless on (${on}) (${sources} unless ignoring (source) ${sources}{source=~"client|application"})`;
}

/**
 * Matches the name of a Deployment's pod, and captures the Deployment, so that an alert's command still works after the
 * pod is replaced. Kubernetes may cut a long name within the hash.
 */
const POD_OF_DEPLOYMENT = '(.+)-[0-9a-f]{6,10}-?[0-9a-z]{5}';

export function eventExporterRules({ durations: { eventWindow } }: Thresholds): RecordingRule[] {
  const exporters = (mode: string) =>
    `last_over_time(redis_lock_store_info{${mode}}[${duration(eventWindow)}])`;
  const sidecars = `${EVENTS_BY_INSTANCE}\nand on (${STORE}, instance) ${exporters('mode!="sweep"')}`;
  const latest = `redis_lock_store_info{mode="sweep"} or on (${STORE}) ${exporters('mode="sweep"')}`;
  const central = `label_replace(\n  ${latest},\n  "pod", "deploy/$1", "pod", "${POD_OF_DEPLOYMENT}"\n)`;
  return [
    {
      comment: 'For the annotation seen_by: the exporters and applications to which an event was reported.',
      record: REPORTERS,
      expr: `group by (${RESOURCE_AT}, pod, role, kind) (\n  ${EVENTS_BY_INSTANCE}\n  ${unlessOnlyReading(RESOURCE_AT)}\n)`,
    },
    {
      comment:
        'Exporters to name in the `findings` command of an alert: the sidecars that saw the event, and the central exporter. The factor 2 sorts the central one first.',
      record: EXPORTERS_TO_QUERY,
      expr: [
        `max by (${RESOURCE_AT}, pod, pod_namespace, kind) (\n  ${indent(sidecars)}\n)`,
        `or 2 * max by (${RESOURCE}, kind) (${EVENTS_BY_INSTANCE})\n* on (${STORE}) group_left (pod, pod_namespace) topk by (${STORE}) (1, ${central})`,
      ].join('\n'),
    },
  ];
}
