import { prometheusContentType } from 'prom-client';
import type { Clock } from '../../contract/clock.js';
import { DEFAULT_RESOURCE_CAP } from '../../contract/resource.js';
import { sumBy } from '../model/basics.js';
import { type CountOwn, EXPORTER_FAMILIES, type OwnCounter } from './catalogue/exporter.js';
import { createFamilies, type FamilySettings } from './families.js';
import { countFamilies, type PageFamily, type PageView, renderPage } from './page.js';
import { createProcessRegistry } from './process.js';
import { createStoreMetrics, type Policies, type StoreMetrics } from './recorder.js';
import type { Series } from './series.js';

/** Resources with series of their own, in all stores together. */
const MAX_RESOURCES = 1000;
/** Each store gets this many even beyond that, so that one store cannot take the series of all others. */
const MIN_RESOURCES = 10;

export interface MetricsOptions {
  readonly clock: Clock;
  readonly version: string;
  /** How long a new counter or histogram shows 0. At least the longest scrape interval; 0 turns it off. */
  readonly firstIncrementHoldMs: number;
  /** Resources of one store that have series of their own. */
  readonly resourceCap?: number;
  /** Add Node's process defaults to the page. Each true starts watches that last with the process. */
  readonly processMetrics: boolean;
}

export type Metrics = ReturnType<typeof createMetrics>;

/** Creates the metrics of the process, and the page that shows them with those of all stores. Uses no global registry. */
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
    /** Settings have come into force. @param modes of all stores */
    settingsApplied: (modes: readonly string[]) => {
      own.exporter_sampling_info.publish([...new Set(modes)].map((mode) => ({ values: [mode], value: 1 })));
      own.exporter_config_last_reload_successful.series().set(1);
      own.exporter_config_last_reload_success_timestamp_seconds.series().set(clock.wallMs() / 1000);
    },
    settingsRefused: () => void own.exporter_config_last_reload_successful.series().set(0),
    contentType: prometheusContentType,
    /** @param producers known now */
    setProducers: (producers: number) => own.exporter_producers.series().set(producers),
    /** The page in pieces. A metric that fails is left out and counted. */
    render: (view?: PageView): AsyncIterable<string> => {
      for (const store of stores.values()) store.removeOutdated();
      own.exporter_resources.series().set(sum(({ names }) => names.distinct));
      const onRenderError = (family: string) => count('exporter_render_errors_total', 1, family);
      return renderPage({ families: families(), processRegistry, onRenderError }, clock, view);
    },
    /** How much was counted from events and samples since the start, by family, whether a page has shown it or not. */
    counted: () => countFamilies(families()),
    /** Number of events that page since the start. Every page that begins later shows their time. */
    pagingEvents: () => pagingEvents,
  };
}

/** A registry has each name once, so a family lists the series of all stores. */
function mergeFamilies(stores: readonly StoreMetrics[]): PageFamily[] {
  return (stores[0]?.families ?? []).map(({ spec }, at) => ({
    spec,
    // `flatMap` is much slower for long lists, and other requests wait meanwhile.
    all: () => ([] as Series[]).concat(...stores.map(({ families }) => families[at]?.all() ?? [])),
  }));
}
