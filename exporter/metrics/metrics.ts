import { prometheusContentType } from 'prom-client';
import type { Clock } from '../../contract/clock.js';
import { DEFAULT_RESOURCE_CAP } from '../../contract/resource.js';
import { sumBy } from '../model/basics.js';
import { type CountOwn, EXPORTER_FAMILIES, type OwnCounter } from './catalogue/exporter.js';
import { createFamilies, type FamilySettings } from './families.js';
import { createProcessRegistry } from './process.js';
import { createStoreMetrics, type StoreMetrics } from './recorder.js';
import { countFamilies, type PageFamily, type PageView, renderPage } from './render.js';
import type { Policies } from './resource-info.js';
import type { Series } from './series.js';

/** Maximum number of resources that get series of their own, over all stores (monitored Redis databases). */
const MAX_RESOURCES = 1000;
/**
 * Each store may have this many resources even after `MAX_RESOURCES` is reached, so that one cannot starve the others.
 */
const MIN_RESOURCES = 10;

export interface MetricsOptions {
  readonly clock: Clock;
  readonly version: string;
  /** How long a new counter or histogram shows 0. At least the longest scrape interval; 0 turns it off. */
  readonly firstIncrementHoldMs: number;
  /** Maximum number of resources of one store that get series of their own. */
  readonly resourceCap?: number;
  /** Whether to export Node's default process metrics. Each call with true starts observers that run until exit. */
  readonly processMetrics: boolean;
}

export type Metrics = ReturnType<typeof createMetrics>;

/**
 * Creates the exporter's own metrics, and renders `/metrics` from them and those of all stores. Uses no global
 * registry.
 */
export function createMetrics(options: MetricsOptions) {
  const { clock, firstIncrementHoldMs, resourceCap = DEFAULT_RESOURCE_CAP } = options;
  const count: CountOwn = (counter, amount, ...labels) => own[counter].series(...labels).inc(amount);
  const settings: FamilySettings = {
    clock,
    firstIncrementHoldMs,
    store: '',
    onRefused: (family) => count('exporter_values_refused_total', 1, family),
  };
  const own = createFamilies(EXPORTER_FAMILIES, settings);
  for (const family of Object.values(own)) if (family.spec.created === 'eager') family.seed();
  own.exporter_build_info.series(options.version).set(1);
  const processRegistry = options.processMetrics ? createProcessRegistry() : undefined;
  const stores = new Map<string, StoreMetrics>();
  const sum = (of: (store: StoreMetrics) => number) => sumBy([...stores.values()], of);
  const families = () => [...mergeFamilies([...stores.values()]), ...Object.values(own)];
  let pagingEvents = 0;
  return {
    count,
    addStore: (store: string, policies: Policies): StoreMetrics => {
      const cap = () => (sum(({ names }) => names.admitted) < MAX_RESOURCES ? resourceCap : MIN_RESOURCES);
      const metrics = createStoreMetrics({
        ...settings,
        clock,
        store,
        policies,
        count,
        ofProcess: own,
        resourceCap: cap,
        onPagingEvent: () => {
          pagingEvents += 1;
        },
      });
      stores.set(store, metrics);
      return metrics;
    },
    removeStore: (store: string) => void stores.delete(store),
    /** Total of a counter, over all its series or for these labels. */
    totalOf: (counter: OwnCounter, ...labels: readonly string[]): number => {
      const series = labels.length > 0 ? [own[counter].series(...labels)] : own[counter].all();
      return sumBy(series, ({ value }) => value);
    },
    /** Records that the settings were loaded successfully. @param modes the sample mode of each store */
    settingsApplied: (modes: readonly string[]) => {
      own.exporter_sampling_info.publish([...new Set(modes)].map((mode) => ({ values: [mode], value: 1 })));
      own.exporter_config_last_reload_successful.series().set(1);
      own.exporter_config_last_reload_success_timestamp_seconds.series().set(clock.wallMs() / 1000);
    },
    settingsRefused: () => void own.exporter_config_last_reload_successful.series().set(0),
    contentType: prometheusContentType,
    /** Sets the number of lock clients that report here. @param producers the number that are known now */
    setProducers: (producers: number) => own.exporter_producers.series().set(producers),
    /** Renders `/metrics` in chunks. A metric that fails to render is left out, and the failure is counted. */
    render: (view?: PageView): AsyncIterable<string> => {
      for (const store of stores.values()) store.prepareScrape();
      own.exporter_resources.series().set(sum(({ names }) => names.distinct));
      const onRenderError = (family: string) => count('exporter_render_errors_total', 1, family);
      return renderPage({ families: families(), processRegistry, onRenderError }, clock, view);
    },
    /** Returns each lock metric's total count since the start, including increments that no scrape has shown yet. */
    counted: () => countFamilies(families()),
    /**
     * Number of events since the start that page the on-call. Any scrape that begins after an event shows its
     * timestamp.
     */
    pagingEvents: () => pagingEvents,
  };
}

/** Merges the series of all stores into one list for each metric, because a registry accepts each name only once. */
function mergeFamilies(stores: readonly StoreMetrics[]): PageFamily[] {
  return (stores[0]?.families ?? []).map(({ spec }, at) => ({
    spec,
    // `flatMap` is much slower for long lists, and other requests wait meanwhile.
    all: () => ([] as Series[]).concat(...stores.map(({ families }) => families[at]?.all() ?? [])),
  }));
}
