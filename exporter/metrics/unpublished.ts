import { MS_PER_SECOND } from '../model/basics.js';
import { LEASE_USE } from '../model/counts.js';
import type { ObservedEvent } from '../model/events.js';
import { type CountedSample, REPORT_FAMILIES } from '../model/report-series.js';
import { EVENT_FAMILIES } from './catalogue/events.js';
import { METRIC_PREFIX } from './catalogue/spec.js';
import {
  createFamilies,
  type FamiliesOf,
  type Family,
  type FamilySettings,
  type ResourceNames,
} from './families.js';
import { ResourceMetrics } from './resource-metrics.js';
import type { HoldTotals } from './totals.js';

/**
 * Counts the holds seen in Redis whose lock clients report to another exporter. The counts are only for the web UI and
 * the CLI. They stay off `/metrics`, because the other exporter already publishes the same holds.
 */
export class UnpublishedMetrics {
  readonly #families: FamiliesOf<typeof EVENT_FAMILIES>;
  readonly #recorder: ResourceMetrics;

  constructor(settings: FamilySettings, names: ResourceNames) {
    this.#families = createFamilies(EVENT_FAMILIES, { ...settings, firstIncrementHoldMs: 0 });
    this.#recorder = new ResourceMetrics(
      Object.values(this.#families),
      ({ onAny }) => onAny,
      names,
      () => settings.clock.wallMs() / MS_PER_SECOND,
    );
  }

  record(event: ObservedEvent): void {
    this.#recorder.record(event);
  }

  remove(resource: string): void {
    this.#recorder.forget(resource);
    for (const family of Object.values(this.#families)) family.removeAll(resource);
  }

  /** Returns the totals of each resource, by its name. */
  totals(): Map<string, HoldTotals> {
    const { hold_seconds: holds, renewals_total: renewals, [LEASE_USE.metric]: leaseUse } = this.#families;
    const renewed = new Map([...renewals.entries()].map(([[resource], { value }]) => [resource, value]));
    return new Map(
      [...holds.entries()].map(([[resource = ''], series]) => [
        resource,
        {
          holds: series.countAt(Infinity),
          leaseUse: [...leaseUse.series(resource).buckets],
          renewals: renewed.get(resource) ?? 0,
        },
      ]),
    );
  }

  counts(): CountedSample[] {
    return reportCounts(Object.values(this.#families));
  }
}

/** The series that `report` reads, with increments that no scrape has shown yet. */
export function reportCounts(families: readonly Family[]): CountedSample[] {
  return families.flatMap((family) =>
    family
      .all()
      .flatMap((series) => series.collect(Infinity))
      .flatMap(({ metricName = family.spec.name, sharedLabels, labels, value }) => {
        const name = metricName.slice(METRIC_PREFIX.length);
        return name in REPORT_FAMILIES ? { name, labels: { ...sharedLabels, ...labels }, value } : [];
      }),
  );
}
