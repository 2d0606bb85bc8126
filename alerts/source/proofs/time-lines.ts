import type { EventKind, PagingEvent } from '../../../exporter/model/paging-events.js';
import { AT_STORE, during, gauge, type Line, ONSET } from './lines.js';

/** The time of an event, as an exporter publishes it from that minute on. */
export function eventTime(kind: EventKind, minute = ONSET, resource = 'stock'): Line {
  const labels = { ...AT_STORE, resource, kind };
  const line = gauge('redis_lock_last_event_timestamp_seconds', labels, () => minute * 60);
  return during(line, (now) => now >= Math.floor(minute));
}

/** Copies a series into another cluster. All other labels stay the same. */
export function inOtherCluster(line: Line): Line {
  return { ...line, labels: { ...line.labels, cluster: 'us1' } };
}

/** Keeps only the sample in minute `ONSET`, as for a pod that is gone after one scrape. */
export function scrapedOnce(line: Line): Line {
  return during(line, (now) => now === ONSET);
}

/** Drops the samples before minute `ONSET`, as for a Prometheus that starts or recovers in that minute. */
export function fromOnset(line: Line): Line {
  return during(line, (now) => now >= ONSET);
}

/**
 * Test cases in which an event's timestamp gauge must fire its alert without any counter, and near misses that must
 * not.
 * @param policy the other series that the alert needs
 */
export function timeCases(kind: PagingEvent, policy: readonly Line[]) {
  const atSecond = (line: Line) => ({ ...line, labels: { ...line.labels, instance: '10.0.0.2:9722' } });
  const foundAfter = (minutes: number) => [eventTime(kind, ONSET - minutes), ...policy].map(fromOnset);
  return {
    fires: {
      'one scrape of its time, from a pod that is then gone': [eventTime(kind), ...policy].map(scrapedOnce),
      'Prometheus finds it 13 minutes later': foundAfter(13),
      'two exporters have its time, and one clock is 30 s ahead': [
        eventTime(kind),
        atSecond(eventTime(kind, ONSET + 0.5)),
        ...policy,
      ],
    },
    silent: {
      'a new Prometheus, or a restarted exporter, finds it 16 minutes later': foundAfter(16),
      'the time of another kind of event': [eventTime(kind === 'overlap' ? 'lost' : 'overlap'), ...policy],
    },
  };
}
