// The metrics of one store (a monitored Redis database), and the functions that update them. Those that only MONITOR
// can fill are in `trace-recorder.ts`.
//
// Events come from four sources: reports of our lock client, MONITOR (`trace`), change notifications (`watch`) and
// scans (`sweep`). Each source creates only the series that it can measure. A policy is the settings of one resource.
// An event "pages" while it is recent enough to fire an alert that wakes the on-call.

import type { Clock } from '../../contract/clock.js';
import { MS_PER_SECOND } from '../model/basics.js';
import type { EventSource, ObservedEnd, ObservedEvent, Source } from '../model/events.js';
import type { MissingEventLabels } from '../model/missing-events.js';
import type { PagingReason } from '../model/paging.js';
import { type EventKind, JOINED_METRIC, LAST_EVENT_METRIC } from '../model/paging-events.js';
import { REASONS, type ReasonCode } from '../model/reasons.js';
import { EVENT_FAMILIES } from './catalogue/events.js';
import {
  type CountOwn,
  type EXPORTER_FAMILIES,
  POLICY_FAMILIES,
  STORE_FAMILIES,
  TRACE_FAMILIES,
} from './catalogue/exporter.js';
import { LEDGER_FAMILIES } from './catalogue/ledger.js';
import { SAMPLE_FAMILIES } from './catalogue/sample.js';
import type { FamilySpec, HoldOccurrence, MetricFinding, Occurrence } from './catalogue/spec.js';
import {
  createFamilies,
  type FamiliesOf,
  type Family,
  type FamilySettings,
  GaugeFamily,
  ResourceNames,
} from './families.js';
import { LastEvents, pagingEventOf } from './last-events.js';
import { createPublishers } from './publishers.js';
import { type LossSources, RecentLosses } from './recent-losses.js';
import { RecentServices } from './recent-services.js';
import { type Policies, ResourceInfo } from './resource-info.js';
import { ResourceMetrics } from './resource-metrics.js';
import { readTotals } from './totals.js';
import { createTraceMetrics, type RecorderOf } from './trace-recorder.js';
import { UnpublishedMetrics } from './unpublished.js';

export interface StoreMetricsOptions extends FamilySettings {
  readonly clock: Clock;
  readonly count: CountOwn;
  readonly ofProcess: FamiliesOf<typeof EXPORTER_FAMILIES>;
  readonly policies: Policies;
  /** Returns how many resources may have their own series. If the limit falls, resources that have series keep them. */
  readonly resourceCap: () => number;
  /** Called for each new event that pages. */
  readonly onPagingEvent: () => void;
}

export type StoreMetrics = ReturnType<typeof createStoreMetrics>;

/** Creates the metrics of one store, and the ways to change them. Nothing here throws for a value from outside. */
export function createStoreMetrics(options: StoreMetricsOptions) {
  const { clock, count, resourceCap, policies } = options;
  const events = createFamilies(EVENT_FAMILIES, options);
  const samples = createFamilies(SAMPLE_FAMILIES, options);
  const trace = createFamilies(TRACE_FAMILIES, options);
  const ledger = createFamilies(LEDGER_FAMILIES, options);
  const policy = createFamilies(POLICY_FAMILIES, options);
  const own = createFamilies(STORE_FAMILIES, options);
  const families: readonly Family[] = [events, samples, trace, ledger, policy, own].flatMap((table) =>
    Object.values(table),
  );

  const info = new ResourceInfo(policy, policies);
  const names = new ResourceNames(() => resourceCap() + info.found, {
    onOverflow: () => count('exporter_label_overflow_total', 1, 'resource'),
    onAdmitted: (resource) => info.show(resource),
  });
  const nowS = () => clock.wallMs() / MS_PER_SECOND;
  const lastEvents = new LastEvents(ledger[LAST_EVENT_METRIC], clock, options.onPagingEvent);
  const recentLosses = new RecentLosses({
    paging: () => lastEvents.recent(),
    nameOf: (resource) => names.shownAs(resource),
    wallMs: () => clock.wallMs(),
  });
  const services = new RecentServices(clock, (resource) => names.shownAs(resource));
  let lossSources: LossSources = { findings: () => [], appOf: () => undefined };
  const markEvent = (resource: string, kind: EventKind, atWallMs?: number) => {
    const name = names.shownAs(resource);
    info.show(name);
    lastEvents.mark(name, kind, atWallMs);
  };
  const onRecorded = (occurrence: Occurrence) => {
    const kind = pagingEventOf(occurrence);
    if (kind) markEvent(occurrence.resource, kind);
  };
  const recorderOf: RecorderOf = (reactionsOf, traits) =>
    new ResourceMetrics(families, reactionsOf, names, nowS, { ...traits, onRecorded });
  const { tracedHolds, ...traced } = createTraceMetrics({ trace, ledger, policy }, names, recorderOf);
  let mode: string | undefined;
  const bySource: Readonly<Record<EventSource, ResourceMetrics>> = {
    client: recorderOf(({ sources, on, onAny }) => (sources.includes('client') ? (on ?? onAny) : undefined), {
      earlyEndOf: (spec) => (mode === 'held' && isTraffic(spec) ? 'when_busy' : undefined),
    }),
    trace: tracedHolds,
    watch: recorderOf(({ sources, onAny }) => (sources.includes('watch') ? onAny : undefined)),
    sweep: recorderOf(({ sources, onAny }) => (sources.includes('sweep') ? onAny : undefined)),
  };
  const observed = recorderOf(({ onObserved }) => onObserved);
  const unpublished = new UnpublishedMetrics(options, names);
  const gauges = families.filter((family) => family instanceof GaugeFamily);

  const admitListed = ({ byResource, found, spelledOut = new Set() }: Policies) => {
    names.spelledOut = spelledOut;
    for (const resource of [...byResource.keys(), ...(found?.keys() ?? [])]) names.admit(resource);
  };
  admitListed(policies);

  const remove = (resource: string) => {
    for (const one of [...Object.values(bySource), observed, traced.tracedLosses, traced.tracedCalls])
      one.forget(resource);
    for (const family of families) if (family !== ledger[LAST_EVENT_METRIC]) family.removeAll(resource);
    unpublished.remove(resource);
    if (lastEvents.recentOf(resource).length > 0) {
      info.keep(resource);
      return;
    }
    lastEvents.remove(resource);
    services.forget(resource);
    info.forget(resource);
    names.release(resource);
  };

  const showStore = () =>
    own.store_info.publish(mode ? [{ values: [mode, info.storeTeam ?? ''], value: 1 }] : []);

  return {
    ...createPublishers(samples, gauges, names, (resource) => {
      // Create the counters of a sampled resource at 0, so that `increase()` sees their first increment.
      observed.admit(resource);
      bySource.sweep.admit(resource);
    }),
    ...traced,
    count,
    families,
    names,
    readTotals: () =>
      readTotals({ ...options.ofProcess, ...events, ...samples, ...ledger }, unpublished.totals()),
    unpublished,
    services: services as Pick<RecentServices, 'add' | 'addEvent' | 'setHolders'>,
    setPolicies: (next: Policies) => {
      for (const listed of next.byResource.keys()) names.successors.delete(listed);
      info.replace(next);
      admitListed(next);
      showStore();
    },
    /** Publishes the new sample mode, and removes the gauges that were sampled in the previous mode. */
    beginSampling: (next: string) => {
      mode = next;
      showStore();
      for (const family of Object.values(samples)) if (family instanceof GaugeFamily) family.publish([]);
    },
    /** Counts an event in the series of its source. The caller makes sure that only one source counts each hold. */
    recordEvent: (event: HoldOccurrence) => bySource[event.source ?? 'client'].record(event),
    /** Counts a change seen in Redis in the `observed_*` metrics, even if another source also counts the hold. */
    recordObserved: (event: ObservedEvent) => observed.record(event),
    /**
     * Records the duration of a hold that was not released in time. It uses the series of the `watch` source, so that
     * no series appear that only MONITOR can fill.
     */
    recordLength: (end: ObservedEnd) => bySource.watch.record({ ...end, kind: 'length' }),
    /**
     * Counts an event from MONITOR only in the series that change notifications also fill. The other series would be
     * incomplete when only some masters are traced.
     */
    recordAsWatched: (event: ObservedEvent) => bySource.watch.record(event),
    /**
     * Hides the call, hold and renewal metrics of these resources, and shows those of all others again. It is used
     * while their traffic is not counted, because a frozen counter would look like a rate of 0.
     */
    withholdTraffic: (resources: readonly string[]) => {
      const withheld = new Set(resources.map((resource) => names.shownAs(resource)));
      for (const family of Object.values(events)) if (isTraffic(family.spec)) family.withheld = withheld;
    },
    /**
     * Removes the series of a resource, and frees its slot under `resourceCap`. If one of its events still pages, the
     * event's timestamp, the policy gauges and the slot stay until `prepareScrape` removes them.
     */
    remove,
    /** Sets where the service and the cause of a loss are read. */
    readLossesFrom: (sources: LossSources) => {
      lossSources = sources;
    },
    /** Describes the recent losses and problems, and finishes the removal of resources whose events no longer page. */
    prepareScrape: () => {
      ledger[JOINED_METRIC].publish(lastEvents.joined());
      ledger.recent_loss_rank.publish(recentLosses.rows(lossSources));
      ledger.recent_service_rank.publish(services.rows());
      for (const resource of info.kept) if (lastEvents.recentOf(resource).length === 0) remove(resource);
    },
    /** Sets the time of a resource's last event that pages, and counts nothing. @param atWallMs default: now */
    markEvent,
    lastEvents: lastEvents as Pick<LastEvents, 'recent' | 'recentOf'>,
    /** Like `remove`, but the resource's further events count for the successor. */
    retire: (resource: string, successor: string) => {
      names.successors.set(resource, successor);
      remove(resource);
    },
    recordFinding: (finding: MetricFinding) => bySource.client.record(finding),
    /**
     * Counts a lost lock in `lost_total`. It is for losses that are known neither from a lock client's event nor from a
     * late command in MONITOR, which are counted with those events.
     * @param by the value of the label `detected_by`
     * @param count 0 only creates the series
     * @param atWallMs time of the loss. Default: now
     */
    countLost: (
      resource: string,
      by: 'watch' | 'failover' | 'report' | 'note',
      count = 1,
      atWallMs?: number,
    ) => {
      events.lost_total.series(names.shownAs(resource), by).inc(count);
      if (count > 0) markEvent(resource, by === 'failover' ? 'failover' : 'lost', atWallMs);
    },
    countUnknownEnd: (resource: string) =>
      samples.observed_unknown_ends_total.series(names.shownAs(resource)).inc(),
    /** Adds time in which a resource was not monitored. @param name the result of `nameOf` for the resource */
    countUnwatched: (name: string, ms: number) =>
      samples.unwatched_seconds_total.series(name).inc(ms / MS_PER_SECOND),
    countLikelyLost: (resource: string) => ledger.likely_lost_total.series(names.shownAs(resource)).inc(),
    /**
     * Counts locks that expired while their holder was alive.
     * @param count 0 only creates the series, which shows that overruns can be detected for this resource
     */
    countOverruns: (resource: string, count: number) => {
      ledger.overruns_total.series(names.shownAs(resource)).inc(count);
      if (count > 0) markEvent(resource, 'overrun');
    },
    /**
     * Replaces the gauges that show the sources and the library of each resource. Pass names as `nameOf` returns them.
     */
    publishSources: (
      all: readonly (readonly [resource: string, source: Source])[],
      libraryOf: (resource: string) => string | undefined = () => undefined,
      isGuess: (library: string) => boolean = () => false,
    ) => {
      policy.resource_source_info.publish(all.map((values) => ({ values, value: 1 })));
      const reported = new Set(all.filter(([, source]) => source === 'client').map(([resource]) => resource));
      const libraries = [...new Set(all.map(([resource]) => resource))].flatMap((resource) => {
        const library = reported.has(resource) ? undefined : libraryOf(resource);
        return library === undefined
          ? []
          : [{ values: [resource, library, isGuess(library) ? 'true' : ''], value: 1 }];
      });
      policy.resource_library_info.publish(libraries);
    },
    /** Replaces the keys of the hot locks. */
    publishHotKeys: (all: readonly Readonly<Record<'resource' | 'lock' | 'key', string>>[]) =>
      ledger.hot_key_info.publish(
        all.map(({ resource, lock, key }) => ({ values: [names.shownAs(resource), lock, key], value: 1 })),
      ),
    /**
     * Replaces all series of `redis_lock_verdict`: one for each resource and reason, with the reason's rank as its
     * value.
     */
    publishVerdict: (all: readonly (readonly [resource: string, reason: ReasonCode])[]) =>
      own.verdict.publish(all.map((values) => ({ values, value: REASONS[values[1]].rank }))),
    publishMissingEvents: (all: readonly MissingEventLabels[]) =>
      own.missing_events_info.publish(all.map((values) => ({ values, value: 1 }))),
    /** Shows in which databases loss notes are read. Undefined means that the exporter is not meant to read them. */
    publishReadingNotes: (databases: Readonly<Record<'own' | 'others' | 'clients', boolean | undefined>>) =>
      own.notes_up.publish(
        Object.entries(databases).flatMap(([name, isRead]) =>
          isRead === undefined ? [] : { values: [name], value: Number(isRead) },
        ),
      ),
    /** Replaces all series of the gauge that shows whether a lost lock of a resource would page. */
    publishPaging: (all: readonly (readonly [resource: string, reason: PagingReason])[]) =>
      policy.loss_would_page.publish(all.map((values) => ({ values, value: Number(values[1] === 'ok') }))),
    /** Returns the value of the label `resource` for a resource, which is `__other__` beyond `resourceCap`. */
    nameOf: (resource: string) => names.shownAs(resource),
    /** Publishes whether the state file is being written. @param reason `ok`, or why it is not */
    publishSaving: (reason: string) => {
      own.findings_unsaved_total.seed();
      own.state_file_up.publish([{ values: [reason], value: Number(reason === 'ok') }]);
    },
    countUnsaved: () => own.findings_unsaved_total.series().inc(),
  };
}

/**
 * Whether a metric describes ordinary calls, holds or renewals, and not losses. MONITOR can measure those only if it
 * runs all the time, which the catalogue marks with the source `trace_always`.
 */
function isTraffic({ sources }: FamilySpec): boolean {
  return sources.includes('trace_always');
}
