import type { SampleReport } from '../../sampler/ports.js';
import type { ResourceSeries } from '../storage/resource-series.js';
import type { Counter, Gauge, Histogram, Series } from '../storage/series.js';
import type { Occurrence, ValueInputs } from './inputs.js';

/** Every metric of this project starts with it; process defaults keep their well-known names. */
export const METRIC_PREFIX = 'redis_lock_';

/**
 * Unit of a value. `seconds`: a duration; `timestamp_seconds`: seconds since the epoch; `ratio`: a share, which may
 * exceed 1; `boolean`: 0 or 1; `info`: always 1, the facts are in the labels; `count`: a number of things.
 */
export type Unit = 'seconds' | 'timestamp_seconds' | 'ratio' | 'count' | 'boolean' | 'info' | 'bytes';

/**
 * Where values come from: `events` of clients, `sample` of Redis, `both` joined, or the `exporter` itself. All sources
 * except the exporter hold their first increments back.
 */
export type Source = 'events' | 'sample' | 'both' | 'exporter';

/** When series are created. `eager`: as soon as their resource, store or process is known. `lazy`: on first use. */
export type Creation = 'eager' | 'lazy';

/**
 * One function for each kind of event or finding that changes the metric. `series` belongs to the event's resource, and
 * `nowS` gives the wall time.
 */
type Reactions<S extends Series> = {
  readonly [K in Occurrence['kind']]?: (
    occurrence: Occurrence & { readonly kind: K },
    series: ResourceSeries<S>,
    nowS: () => number,
  ) => void;
};

/** Gives the value from a periodic report. Without a value there is no series. */
type Values<K extends keyof ValueInputs> = {
  readonly [I in K]?: (input: ValueInputs[I]) => number | undefined;
};

/** Gives the value from a sample, or one for each value of the metric's last label. */
interface SampleValue {
  readonly sample?: (sample: SampleReport) => number | Readonly<Record<string, number>>;
}

interface CommonRow {
  readonly help: string;
  readonly unit: Unit;
  /** In the order of the text format: `store`, then `resource`, then the metric's own labels. */
  readonly labels: readonly string[];
  /** Values of the metric's own labels whose series exist from the start, each tuple in the order of `labels`. */
  readonly seeds?: readonly (readonly string[])[];
  readonly source: Source;
  readonly created: Creation;
  /** Lazy metrics of one feature appear together. */
  readonly feature?: string;
  /** Also counts locks whose clients report nothing, from their changes in Redis. Default false. */
  readonly isObserved?: boolean;
}

/**
 * One metric without its name: help, type, labels, and the functions that give its value. Without `on` and `value` it is
 * changed where the exporter does what it counts.
 */
export type FamilyRow =
  | (CommonRow & {
      readonly type: 'counter';
      readonly on?: Reactions<Counter>;
      /** The amount to add. */
      readonly value?: Values<'changes'>;
    })
  | (CommonRow & {
      readonly type: 'gauge';
      readonly on?: Reactions<Gauge>;
      readonly value?: Values<Exclude<keyof ValueInputs, 'changes'>> & SampleValue;
      /** Joins the values of resources that share a series. Default: their sum. */
      readonly merge?: (a: number, b: number) => number;
    })
  | (CommonRow & {
      readonly type: 'histogram';
      readonly on?: Reactions<Histogram>;
      /** Upper bounds, rising, without +Inf. */
      readonly buckets: readonly number[];
    });

export type FamilySpec = FamilyRow & { readonly name: string };

/** A table of metrics by the name without {@link METRIC_PREFIX}. */
export type FamilyTable = Readonly<Record<string, FamilyRow>>;

/** The table's metrics with their full names, in the table's order. */
export function specsOf(table: FamilyTable): FamilySpec[] {
  return Object.entries(table).map(([key, row]) => ({ name: METRIC_PREFIX + key, ...row }));
}
