// The recording rules behind the pages about events. Each has a series only after such an event, and its value is a time.

import { LAST_EVENT_METRIC, PAGING_EVENTS, type PagingEvent } from '../../exporter/model/paging-events.js';
import { counted, duration, indent, LOSSES, policy, RESOURCE, RESOURCE_AT, STORE } from './promql.js';
import type { RecordingRule } from './rule.js';
import type { Thresholds } from './thresholds.js';

type Durations = Thresholds['durations'];

/** The counter of each event, without its prefix. Applications and older exporters publish no time. */
export const EVENT_COUNTERS: Readonly<Record<PagingEvent, string>> = {
  lost: LOSSES.replace('}', ',detected_by!="failover"}'),
  failover: 'lost_total{detected_by="failover"}',
  overrun: counted('overruns'),
  overlap: counted('overlaps'),
  split_brain: counted('splitBrains'),
  fence_regression: counted('fenceRegressions'),
  duplicate: counted('duplicates'),
};

/** The recent losses of many resources at once. */
export const MASS_LOSSES = 'resource:redis_lock_mass_lost:recent';
/** The time of a store's mass loss or failover. */
const INCIDENT = 'store:redis_lock_incident:recent';
/** The recent losses, with `after_incident="true"` on those that the open page of an incident must not mute. */
export const LOSSES_BY_INCIDENT = 'resource_incident:redis_lock_lost:recent';

/** Name of the rule with the resources that had this event within `eventWindow`. A split brain is counted by store. */
export function recent(event: PagingEvent): string {
  return `${event === 'split_brain' ? 'store' : 'resource'}:redis_lock_${event}:recent`;
}

/** The times that lie within the window. One scrape is enough, also if the series has ended since. */
export function timesWithin(selector: string, window: number): string {
  return `max_over_time(${selector}[${duration(window)}]) > time() - ${window}`;
}

/** Selector of the time that exporters publish for these events. */
export function lastEvent(...events: PagingEvent[]): string {
  return `redis_lock_${LAST_EVENT_METRIC}{kind${events.length > 1 ? '=~' : '='}"${events.join('|')}"}`;
}

/** All these rules, each before its readers. */
export function recentEventRules(thresholds: Thresholds): RecordingRule[] {
  const { durations } = thresholds;
  return [
    ...PAGING_EVENTS.map((event) => ({ record: recent(event), expr: timeOf(event, durations) })),
    { record: MASS_LOSSES, expr: massLosses(thresholds) },
    { record: INCIDENT, expr: incident(durations) },
    { record: LOSSES_BY_INCIDENT, expr: lossesByIncident(durations) },
  ];
}

/** A counter that has risen pages in any case, so a wrong clock cannot hide an event. The present stands in for its time. */
function timeOf(event: PagingEvent, { eventWindow, bridge }: Durations): string {
  const by = event === 'split_brain' ? STORE : RESOURCE;
  const counter = `redis_lock_${EVENT_COUNTERS[event]}`;
  const risen = `group by (${by}) (increase(${counter}[${duration(eventWindow)}]) > 0)`;
  const times = [timesWithin(lastEvent(event), eventWindow)];
  // Incidents compare the times of losses, so a counter's loss gets the time of its scrape, and keeps it.
  if (event === 'lost' || event === 'failover')
    times.push(
      `timestamp(${counter})\n  and irate(${counter}[${duration(bridge)}]) > 0\n  unless on (${RESOURCE_AT}) ${lastEvent(event)}`,
      `${recent(event)}\n  and on (${by}) ${risen}`,
    );
  return `max by (${by}) (\n  ${indent(times.join('\nor '))}\n)\nor time() * ${risen}`;
}

/** The window ends at the store's last loss and not now, because Prometheus may have been away. */
function massLosses({ durations, limits }: Thresholds): string {
  const latest = `max by (${STORE}) (${recent('lost')})`;
  const together = [
    `${recent('lost')} >= on (${STORE}) group_left () (${latest} - ${durations.incidentWindow})`,
    `unless ${policy('page="false"', durations.policyWindow)}`,
  ].join('\n');
  return `${together}\nand on (${STORE}) count by (${STORE}) (\n  ${indent(together)}\n) >= ${limits.massLostResources}`;
}

function incident({ policyWindow }: Durations): string {
  const times = `min by (${STORE}) (${MASS_LOSSES})\nor ${recent('failover')}\n  unless ${policy('page="false"', policyWindow)}`;
  return `max by (${STORE}) (\n  ${indent(times)}\n)`;
}

/**
 * Alertmanager mutes by labels and knows no times. The later losses get the label, and not those of the incident: these
 * may fire before the incident is known, and would notify again if their labels changed.
 */
function lossesByIncident({ incidentWindow, incidentOpen, eventWindow }: Durations): string {
  const lost = recent('lost');
  const last = `max by (${STORE}) (max_over_time(${INCIDENT}[${duration(incidentOpen + eventWindow)}]))`;
  const later = `${lost}\nand (${lost} - on (${STORE}) group_left () ${last}) > ${incidentWindow} < ${incidentOpen}`;
  return `label_replace(\n  ${indent(later)},\n  "after_incident", "true", "", ""\n)\nor ignoring (after_incident) ${lost}`;
}
