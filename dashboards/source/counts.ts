// Queries that count rare events, such as lost locks, in whole numbers. They read the scraped counters, because a
// recording rule may lag behind the alert, and its windows do not add up exactly.
//
// One loss may be counted twice: by the sidecar to which the lock client reports it, and by the central exporter, which
// sees it in Redis. An overrun is a loss that the central exporter infers: a lock expired while its holder was alive.

import { PARTIAL, UNREPORTED_RULE, withValue } from '../../exporter/model/across-exporters.js';
import { COUNTS, type CountName, matchersOf } from '../../exporter/model/counts.js';
import { LAST_EVENT_METRIC } from '../../exporter/model/paging-events.js';
import { anyOf, type By, increaseShown, maxBy, ONE_RESOURCE, sumBy } from './expressions.js';
import { family, lookup } from './metrics.js';

/**
 * The time that a count covers. `shown`: the dashboard's time range. `bar`: the time since the previous bar of a graph.
 */
export type Period = 'shown' | 'bar';

const AT_TARGET = [...ONE_RESOURCE, 'instance'];
const REPORTS = lookup('resource_source_info', 'source=~"client|application"');
const REPORTERS = `on (instance, store, resource) last_over_time(${REPORTS}[$__range] @ end())`;
const REPORTERS_OF_BAR = `on (instance, store, resource) last_over_time(${REPORTS}[$__rate_interval])`;
/**
 * Matches the resources whose clients have reported every loss. The central exporter sees the same losses later, so its
 * counts would draw duplicate bars.
 */
const ALL_REPORTED = `on (${ONE_RESOURCE.join(', ')}) ${UNREPORTED_RULE} + max_over_time(${UNREPORTED_RULE}[$__range] @ end()) == 0`;

/**
 * Counts the events of each series as a whole number. A bar is the counter's difference from the previous bar, because
 * a rate would spread one event over several bars. If the counter began, ended or was reset within the bar, `increase`
 * is the fallback. It is rounded down, because it extrapolates.
 */
export function events(name: CountName, period: Period): string {
  const [metric] = COUNTS[name].metrics;
  const counter = family(metric, ...matchersOf(COUNTS[name]));
  if (period === 'shown') return `floor(${increaseShown(counter)})`;
  const step = `${counter} - ${lookup(metric)} offset $__interval`;
  return `(${step} > 0 or floor(increase(${counter}[$__interval])))`;
}

/**
 * The events of each resource, each counted once. Clients and applications report their own parts, which add up. An
 * exporter that reads Redis sees the same events again, so the larger number is taken.
 */
export function counted(name: CountName, period: Period): string {
  return once(events(name, period), period);
}

/**
 * Deduplicates the counts in `each`: for each resource, takes the larger of what was reported and what Redis showed.
 * @param proofs other counts of the same events, by an exporter that reads Redis
 * @param reports the series of `each` that can be added up without counting an event twice
 */
function once(each: string, period: Period, proofs: string[] = [], reports = each): string {
  const reported = sumBy(ONE_RESOURCE, `${reports}\nand ${period === 'bar' ? REPORTERS_OF_BAR : REPORTERS}`);
  if (period === 'bar')
    return maxBy(
      ONE_RESOURCE,
      anyOf(reported, `(${anyOf(sumBy(AT_TARGET, each), ...proofs)})\nunless ${ALL_REPORTED}`),
    );
  // Add up the exporters that get no reports, because one may have replaced another within a long time range. The label
  // `job` only keeps `or` from dropping this second sum.
  const seen = sumBy([...ONE_RESOURCE, 'job'], `${each}\nunless ${REPORTERS}`);
  return maxBy(ONE_RESOURCE, anyOf(reported, seen, ...proofs));
}

/** Drops the central exporter's series for resources whose losses were all reported to sidecars. */
export function withoutRepeats(series: string): string {
  const repeating = `${lookup('resource_info')} unless ${REPORTERS}\n  and ${ALL_REPORTED}`;
  return `${series}\nunless on (${AT_TARGET.join(', ')}) (\n  ${repeating}\n)`;
}

/**
 * Counts unlocks that returned 0 because of an application bug, by resource and cause. It takes the maximum, because
 * all exporters that run MONITOR see the same unlocks.
 */
export function unmatched(period: Period): string {
  return `${maxBy([...ONE_RESOURCE, 'cause'], events('unmatched', period))} > 0`;
}

/**
 * The timestamp of the last loss. It shows a loss, and fires the alert, after one scrape. A counter needs two scrapes,
 * and so may miss the loss.
 */
const LOSS_TIMES = family(LAST_EVENT_METRIC, 'kind=~"lost|failover|overrun"');

/**
 * Matches the processes that started within the time range and have not restarted. Their raw counters are the exact
 * count for the range, without `increase`.
 */
const STARTED_IN_RANGE =
  'on (cluster, instance) (last_over_time(process_start_time_seconds[$__range]) > time() - $__range_s\n    unless changes(process_start_time_seconds[$__range]) > 0)';

/** The Unix time of each exporter's last loss, if that lies within the time shown. */
export const LOSS_TIMES_SHOWN = `max_over_time(${LOSS_TIMES}[$__range]) > time() - $__range_s`;

/**
 * Counts the lost locks of each resource. Overruns may be the same losses, so as in the web UI, the larger count wins.
 */
export function lost(period: Period): string {
  const [each, overruns] = [events('lost', period), events('overruns', period)];
  if (period === 'bar') return once(each, period, [overruns]);
  const atLeastOne = withValue(1, LOSS_TIMES_SHOWN);
  const counter = family('lost_total', ...matchersOf(COUNTS.lost));
  const exact = (value: string) => `(${value}\n  and ${STARTED_IN_RANGE}\nor ${each})`;
  // Lock clients also record each loss in Redis, which the central exporter counts as detected_by="note". If it gets
  // some reports too, it is summed with the sidecars, so these losses must be left out or they would count twice.
  const notes = `increase(${lookup('lost_total', 'detected_by="note"')}[$__range])`;
  const repeats = `${notes} and on (cluster, namespace, store) last_over_time(${PARTIAL}[$__range])`;
  return once(
    exact(counter),
    period,
    [overruns, atLeastOne],
    // `last_over_time` includes the counters of sidecars that have stopped since.
    `${exact(`last_over_time(${counter}[$__range])`)}\nunless on (instance, store, detected_by) (${repeats})`,
  );
}

/** Keeps the series of the processes to which lock clients report, and of applications. They stand for pods. */
export function ofReporters(series: string): string {
  return `${series}\nand ${REPORTERS}`;
}

/** The losses that each pod has reported in the time shown. A pod that was scraped only once has at least 1. */
export function lostBy(pod: By): string {
  const counter = family('lost_total', ...matchersOf(COUNTS.lost));
  const exact = `(last_over_time(${counter}[$__range]) and ${STARTED_IN_RANGE}\nor ${events('lost', 'shown')})`;
  return maxBy(pod, anyOf(sumBy(pod, ofReporters(exact)), ofReporters(withValue(1, LOSS_TIMES_SHOWN))));
}

/**
 * Draws a bar for a loss that is known only from its timestamp. The counters are checked over the whole time range,
 * because a loss may be counted in a later bar than that of its timestamp.
 */
export function uncountedLoss(): string {
  const last = maxBy(ONE_RESOURCE, `max_over_time(${LOSS_TIMES}[$__range] @ end())`);
  const unlessCounted = (['lost', 'overruns'] as const).map((name) => {
    const counter = lookup(COUNTS[name].metrics[0], ...matchersOf(COUNTS[name]));
    const risen = maxBy(ONE_RESOURCE, `increase(${counter}[$__range] @ end())`);
    return `unless on (${ONE_RESOURCE.join(', ')}) ${risen} > 0`;
  });
  return `count(\n  ${[`time() - ${last} >= 0 < $__interval_ms / 1000`, ...unlessCounted].join('\n  ')}\n)`;
}

/** The resources in which a loss would be detected now: by a lock client, by the application or with MONITOR. */
export const MEASURED = family('resource_source_info', 'source=~"client|application|trace"');

/** Keeps the counts above 0, and shows 0 only where it is {@link MEASURED}. */
export function zeroIfMeasured(count: string): string {
  return `(${count} > 0\nor 0 * ${maxBy(ONE_RESOURCE, MEASURED)})`;
}
