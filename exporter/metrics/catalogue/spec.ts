import type { LockEvent } from '../../../contract/wire/event.js';
import type { Abandoned, Finding, OverlapEnd, SplitBrain } from '../../findings/finding.js';
import type { HoldEvent, ObservedEnd, ObservedEvent, Source } from '../../model/events.js';
import type { HotLock } from '../../model/figures.js';
import type { CallEvent, LateCommand } from '../../model/traced-events.js';
import type { HolderCount } from '../../sources/client/ledger.js';
import type { SampledResource } from '../../sources/keys/snapshot.js';
import type { SampleReport } from '../../sources/sweep/sample.js';
import type { Counter, Gauge, Histogram, ResourceSeries, Series } from '../series.js';

/** The fields of findings that metrics count. */
export type MetricFinding = { readonly resource: string } & (
  | MeasuredFinding
  | { readonly kind: Exclude<Finding['kind'], MeasuredFinding['kind']> }
);

type MeasuredFinding =
  | Pick<SplitBrain, 'kind' | 'certain'>
  | Pick<Abandoned, 'kind' | 'takenOver'>
  | Pick<OverlapEnd, 'kind' | 'lengthMs'>;

/** The calls of holders, Redis's answers to them, and the findings made from both. */
type HolderOccurrence = LockEvent | MetricFinding | CallEvent | LateCommand;

/** The length of a hold whose end was counted before, when it was not known whether its holder was alive. */
type HoldLength = ObservedEnd & { readonly kind: 'length' };

/** The grant, a renewal or the end of a hold. */
export type HoldOccurrence = HoldEvent | HoldLength | (LateCommand & { readonly kind: 'release' });

export type Occurrence = HolderOccurrence | HoldOccurrence;

/** Sampled keys of one resource whose owner is not a reporting client. */
export interface KeyStandings {
  readonly resource: string;
  readonly unreported: number;
  /** Without expiry, and of a reporting client. */
  readonly reportingWithoutExpiry: number;
  /** Undefined unless clients report the resource here. */
  readonly orphans: number | undefined;
}

/** Locks of one resource that need attention, by their trouble; the callers that wait; or its longest running work. */
export interface BlockedLocks {
  readonly resource: string;
  readonly troubled?: Readonly<Record<string, number>>;
  readonly waiters?: number;
  readonly oldestMutexHoldS?: number;
}

export type HotLockValues = Omit<
  HotLock,
  'attemptsError' | 'headroomRatio' | 'refusedAttempts' | 'isSaturated' | 'isHeldByDesign'
>;

/** Periodic reports about one resource. Each replaces the previous one. */
export interface ValueInputs {
  readonly resource: SampledResource;
  readonly holders: HolderCount;
  readonly standings: KeyStandings;
  readonly blocked: BlockedLocks;
  readonly hotLock: HotLockValues;
}

/** Every metric of this project starts with it; process defaults keep their well-known names. */
export const METRIC_PREFIX = 'redis_lock_';

/**
 * Unit of a value. `seconds`: a duration; `timestamp_seconds`: seconds since the epoch; `ratio`: a share, which may
 * exceed 1; `boolean`: 0 or 1; `info`: always 1, the facts are in the labels; `count`: a number of things;
 * `rank`: a larger value is more urgent.
 */
export type Unit =
  | 'seconds'
  | 'timestamp_seconds'
  | 'ratio'
  | 'count'
  | 'boolean'
  | 'info'
  | 'bytes'
  | 'rank';

/** When series are created. `eager`: as soon as their resource, store or process is known. `lazy`: on first use. */
type Creation = 'eager' | 'lazy';

/**
 * One function for each kind of event or finding that changes the metric. `series` belongs to the event's resource, and
 * `nowS` gives the wall time.
 */
type Reactions<S extends Series, O extends Occurrence> = {
  readonly [K in O['kind']]?: (
    occurrence: Extract<O, { readonly kind: K }>,
    series: ResourceSeries<S>,
    nowS: () => number,
  ) => void;
};

interface Reacting<S extends Series> {
  /** For the events of clients and their findings, and for the trace's calls and late commands if it is in `sources`. */
  readonly on?: Reactions<S, HolderOccurrence>;
  /** For the events of all of the metric's `sources`. Each hold counts once, by its best source. */
  readonly onAny?: Reactions<S, HoldOccurrence>;
  /** For every change that is seen in Redis, also of locks that clients report. */
  readonly onObserved?: Reactions<S, ObservedEvent>;
}

/** One value, or one for each value of the metric's last label. */
export type GaugeValue = number | Readonly<Record<string, number>>;

/** Gives the value from a periodic report. Without a value there is no series. */
type Values<K extends keyof ValueInputs> = {
  readonly [I in K]?: (input: ValueInputs[I]) => GaugeValue | undefined;
};

/** Gives the value from a sample. */
interface SampleValue {
  readonly sample?: (sample: SampleReport) => GaugeValue;
}

export type Seeds = readonly (readonly string[])[];

interface CommonRow {
  readonly help: string;
  readonly unit: Unit;
  /** In the order of the text format: `store`, then `resource`, then the metric's own labels. */
  readonly labels: readonly string[];
  /** Values of the metric's own labels whose series exist from the start, each tuple in the order of `labels`. */
  readonly seeds?: Seeds;
  /** Replaces `seeds` for a traced resource, where the trace cannot know all of them. */
  readonly tracedSeeds?: Seeds;
  /**
   * The sources that can know the value. A resource without any of them has no series, because a 0 would claim that all
   * is well. Empty for metrics about the exporter itself, which do not hold their first increments back.
   */
  readonly sources: readonly Source[];
  readonly created: Creation;
  /** Lazy metrics of one feature appear together. */
  readonly feature?: string;
}

/**
 * One metric without its name: help, type, labels, and the functions that give its value. Without reactions and `value` it is
 * changed where the exporter does what it counts.
 */
export type FamilyRow =
  | (CommonRow & Reacting<Counter> & { readonly type: 'counter' })
  | (CommonRow &
      Reacting<Gauge> & {
        readonly type: 'gauge';
        readonly value?: Values<keyof ValueInputs> & SampleValue;
        /** Joins the values of resources that share a series. Default: their sum. */
        readonly merge?: (a: number, b: number) => number;
      })
  | (CommonRow &
      Reacting<Histogram> & {
        readonly type: 'histogram';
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

/*
 * Bounds of the histograms. A quantile never exceeds the largest finite bound, so that one lies beyond every
 * threshold of the alert rules. No bound is exactly 1 where a rule selects it by `le`: Prometheus 2 stores
 * `le="1"`, Prometheus 3 `le="1.0"`.
 */

/** From one round trip on a local network to the longest wait that a request still survives. */
export const WAIT_SECONDS = [0.002, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60] as const;

/** From a counter update to a batch job of half an hour. */
export const HOLD_SECONDS = [
  0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300, 1800,
] as const;

/** From a race of two clients to a holder that works on for a minute without its lock. */
export const OVERLAP_SECONDS = [0.01, 0.1, 1, 10, 60] as const;

/** The bounds of {@link LEASE_RATIO} that older exporters lack. The threshold of an alert must not be among them. */
export const FINE_LEASE_RATIO: readonly number[] = [
  0.02, 0.04, 0.06, 0.08, 0.125, 0.155, 0.175, 0.2, 0.31, 0.35, 0.4, 0.6,
];

/** Shares of a lease. Up to 1.5, no bucket is wider than 0.02 or a quarter of its lower bound, which limits a P99's error. */
export const LEASE_RATIO: readonly number[] = [
  ...[0.1, 0.25, 0.5, 0.7, 0.8, 0.9, 0.95, 1.001, 1.05, 1.25, 1.5, 2, 3, 5, 10],
  ...FINE_LEASE_RATIO,
].sort((a, b) => a - b);

/** Two bounds fewer, to stay within the series budget of a watched resource. The error grows to three tenths. */
export const PEAK_USE_RATIO = LEASE_RATIO.filter((bound) => bound !== 0.175 && bound !== 0.35);

/** Lease left when a renewal is sent: a watchdog at a third of the lease shows about 0.67. */
export const MARGIN_RATIO = [0.05, 0.1, 0.2, 0.3, 0.4, 0.5, 0.6, 0.7, 0.8, 0.9] as const;

/** From the jitter of a healthy event loop to a pause longer than most leases. */
export const LATENESS_SECONDS = [0.005, 0.01, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10] as const;

/** The client's default ends a hold after 30 renewals (10 leases, renewed at a third). */
export const RENEWALS = [2, 5, 10, 20, 30, 50, 100, 300, 1000] as const;
