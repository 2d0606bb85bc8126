// The recording rules behind the pages about events. Each has a series only after such an event.

import { LOSS_ALERTS } from '../../exporter/model/paging.js';
import { LAST_EVENT_METRIC, PAGING_EVENTS, type PagingEvent } from '../../exporter/model/paging-events.js';
import { FIRST_GROUP, noPageOf } from './policy.js';
import { counted, duration, indent, LOSSES, listed, policy, RESOURCE, RESOURCE_AT, STORE } from './promql.js';
import type { RecordingRule } from './rule.js';
import type { Thresholds } from './thresholds.js';

type Durations = Thresholds['durations'];

/** The counter of each event, without its prefix. Applications and older exporters publish no time. */
const EVENT_COUNTERS: Readonly<Record<PagingEvent, string>> = {
  lost: LOSSES.replace('}', ',detected_by!="failover"}'),
  failover: 'lost_total{detected_by="failover"}',
  overrun: counted('overruns'),
  overlap: counted('overlaps'),
  split_brain: counted('splitBrains'),
  fence_regression: counted('fenceRegressions'),
  duplicate: counted('duplicates'),
};

export const LAST_EVENT = `redis_lock_${LAST_EVENT_METRIC}`;
export const COUNTED_EVENTS = 'instance_kind:redis_lock_events:increase15m';
export const EVENTS = 'resource_kind:redis_lock_event:recent';
export const OVERRUNS = 'resource:redis_lock_overrun:recent';
export const MASS_LOSSES = 'resource:redis_lock_mass_lost:recent';
const INCIDENT = 'store:redis_lock_incident:recent';
export const LOSSES_BY_INCIDENT = 'resource:redis_lock_lost:recent';
export const NO_PAGE = noPageOf(FIRST_GROUP);

/** Selector of the resources that had one of these events within `eventWindow`. */
export function recent(...events: PagingEvent[]): string {
  return ofKinds(EVENTS, events);
}

/** Selector of the time that exporters publish for these events. */
export function lastEvent(...events: PagingEvent[]): string {
  return ofKinds(LAST_EVENT, events);
}

function ofKinds(metric: string, events: readonly PagingEvent[]): string {
  return `${metric}{kind${events.length > 1 ? '=~' : '='}"${events.join('|')}"}`;
}

/** The times that lie within the window. One scrape is enough, also if the series has ended since. */
export function timesWithin(selector: string, window: number): string {
  return `max_over_time(${selector}[${duration(window)}]) > time() - ${window}`;
}

/** Only the overruns that page. */
export function ofListedMutexes(overruns: string, policyWindow: number): string {
  return [
    `max by (${RESOURCE}) (${overruns}) > 0`,
    `and ${listed(policyWindow)}`,
    `and ${policy(`kind="${LOSS_ALERTS.RedisLockOverrun.listedAs}"`, policyWindow)}`,
  ].join('\n');
}

/** All these rules, each before its readers. */
export function recentEventRules(thresholds: Thresholds): RecordingRule[] {
  const { durations } = thresholds;
  return [
    countedEvents(durations),
    eventTimes(durations),
    {
      comment:
        'Time of the last overrun: a known mutex expired, and the exporter infers that its holder was alive.',
      record: OVERRUNS,
      expr: ofListedMutexes(recent('overrun'), durations.policyWindow),
    },
    massLosses(thresholds),
    incident(),
    lossesByIncident(durations),
  ];
}

function byKind(events: readonly PagingEvent[], query: (counter: string) => string): string {
  return events
    .map(
      (event) => `label_replace(${query(`redis_lock_${EVENT_COUNTERS[event]}`)}, "kind", "${event}", "", "")`,
    )
    .join('\nor ');
}

function countedEvents({ eventWindow }: Durations): RecordingRule {
  const risen = byKind(PAGING_EVENTS, (counter) => `increase(${counter}[${duration(eventWindow)}]) > 0`);
  return {
    comment: `Events that each exporter or application has counted in the last ${duration(eventWindow)}.`,
    record: COUNTED_EVENTS,
    expr: `sum by (${RESOURCE_AT}, pod, role, kind) (\n  ${indent(risen)}\n)`,
  };
}

function eventTimes({ eventWindow, bridge }: Durations): RecordingRule {
  const by = `${RESOURCE}, kind`;
  const scraped = byKind(
    ['lost', 'failover'],
    (counter) => `timestamp(${counter}) and irate(${counter}[${duration(bridge)}]) > 0`,
  );
  const times = [
    timesWithin(LAST_EVENT, eventWindow),
    '# An application publishes no time, so its loss gets that of the scrape, and keeps it.',
    `or (\n  ${indent(scraped)}\n)\n  unless on (${RESOURCE_AT}, kind) ${LAST_EVENT}`,
    `or ${EVENTS}\n  and on (${by}) ${COUNTED_EVENTS}`,
  ];
  return {
    comment: `Time of each resource's last event of each kind, if it lies within ${duration(eventWindow)}. One event is enough.`,
    record: EVENTS,
    expr: [
      `max by (${by}) (\n  ${indent(times.join('\n'))}\n)`,
      '# A count is enough in any case, so a wrong clock cannot hide an event.',
      `or time() * group by (${by}) (${COUNTED_EVENTS})`,
    ].join('\n'),
  };
}

/** The window ends at the store's last loss and not now, because Prometheus may have been away. */
function massLosses({ durations: { incidentWindow }, limits }: Thresholds): RecordingRule {
  const together = [
    `max by (${RESOURCE}) (${recent('lost')})`,
    `>= ignoring (resource) group_left () (max by (${STORE}) (${recent('lost')}) - ${incidentWindow})`,
    `unless on (${RESOURCE}) ${NO_PAGE}`,
  ].join('\n');
  return {
    comment: `Time of each loss, where ${limits.massLostResources} or more resources of a store that may page had one within ${duration(incidentWindow)}.`,
    record: MASS_LOSSES,
    expr: `${together}\nand on (${STORE}) count by (${STORE}) (\n  ${indent(together)}\n) >= ${limits.massLostResources}`,
  };
}

function incident(): RecordingRule {
  const times = `min by (${STORE}) (${MASS_LOSSES})\nor ${recent('failover')}\n  unless ignoring (kind) ${NO_PAGE}`;
  return {
    comment: 'Time of an incident that pages: the first loss of a mass loss, or the last of a failover.',
    record: INCIDENT,
    expr: `max by (${STORE}) (\n  ${indent(times)}\n)`,
  };
}

/**
 * Alertmanager mutes by labels and knows no times. The later losses get the label, and not those of the incident: these
 * may fire before the incident is known, and would notify again if their labels changed.
 */
function lossesByIncident({ incidentWindow, incidentOpen, eventWindow }: Durations): RecordingRule {
  const lost = recent('lost');
  const last = `max by (${STORE}) (max_over_time(${INCIDENT}[${duration(incidentOpen + eventWindow)}]))`;
  const later = `${lost}\nand (${lost} - on (${STORE}) group_left () ${last}) > ${incidentWindow} < ${incidentOpen}`;
  const losses = `label_replace(\n  ${indent(later)},\n  "after_incident", "true", "", ""\n)\nor ignoring (after_incident) ${lost}`;
  return {
    comment: `Time of the last loss. One that is ${duration(incidentWindow)} to ${duration(incidentOpen)} after an incident gets a label, so that the incident does not mute it.`,
    record: LOSSES_BY_INCIDENT,
    expr: `max by (${RESOURCE}, after_incident) (\n  ${indent(losses)}\n)`,
  };
}
