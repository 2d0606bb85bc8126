// The recording rules with the exporters behind an event. Only annotations read them.

import { duration, indent, RESOURCE, RESOURCE_AT, STORE } from './promql.js';
import { COUNTED_EVENTS, LAST_EVENT, timesWithin } from './recent-events.js';
import type { RecordingRule } from './rule.js';
import type { Thresholds } from './thresholds.js';

export const REPORTERS = 'instance:redis_lock_reporter:recent';
export const TO_ASK = 'instance:redis_lock_ask:recent';

/** Leaves out the exporters that read a resource from Redis, and get no reports about it. */
export function unlessOnlyReading(on: string): string {
  const sources = 'redis_lock_resource_source_info';
  return `unless on (${on}) (${sources} unless ignoring (source) ${sources}{source=~"client|application"})`;
}

export function witnessRules({ durations: { eventWindow } }: Thresholds): RecordingRule[] {
  const seen = `(${timesWithin(LAST_EVENT, eventWindow)} or ${COUNTED_EVENTS})`;
  const sidecars = `${seen}\nand on (${STORE}, instance) last_over_time(redis_lock_store_info{mode!="sweep"}[${duration(eventWindow)}])`;
  return [
    {
      comment: 'For the annotation seen_by: the exporters and applications to which an event was reported.',
      record: REPORTERS,
      expr: `group by (${RESOURCE_AT}, pod, role, kind) (\n  ${seen}\n  ${unlessOnlyReading(RESOURCE_AT)}\n)`,
    },
    {
      comment:
        'For the command in a page: the sidecars that saw an event, the latest highest, and with 0 the exporter beside Redis.',
      record: TO_ASK,
      expr: [
        `max by (${RESOURCE_AT}, pod, kind) (\n  ${indent(sidecars)}\n)`,
        `or 0 * group by (${RESOURCE}, kind) ${seen}`,
        `  * on (${STORE}) group_left (pod, mode) topk by (${STORE}) (1, redis_lock_store_info{mode="sweep"})`,
      ].join('\n'),
    },
  ];
}
