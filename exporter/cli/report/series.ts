// The input of the `report` command, and the arithmetic on it. Several processes may count the same lock events: a
// sidecar receives the events of its own lock clients, a central exporter observes all of Redis, and an application may
// export its own counters. This file combines their counts so that each event counts once.

import { groupBy, sumBy } from '../../model/basics.js';
import { COUNTS, type Count, type CountName, isCounted } from '../../model/counts.js';
import type { Advice } from '../../model/hot-advice.js';
import type { CountedSample } from '../../model/report-series.js';
import type { ShownKey } from '../../model/revealed.js';
import type { FixedNames } from '../../text/fixed-names.js';

export type Labels = Readonly<Record<string, string>>;

/** The first and last time at which an exporter had series for a resource, in seconds before now. */
export interface Span {
  readonly firstAgeS: number;
  readonly lastAgeS: number;
}

/** Labels that tell installations apart, as in the alerts. */
export const SCOPE = ['cluster', 'namespace', 'job'] as const;
/** Labels of one row of the report. */
export const ROW = [...SCOPE, 'store', 'resource'] as const;

/** The labels that identify one installation of the exporter. A label that its series lack is `null`. */
export type Scope = Readonly<Record<(typeof SCOPE)[number], string | null>>;

export function scopeOf({ cluster, namespace, job }: Labels): Scope {
  return { cluster: cluster ?? null, namespace: namespace ?? null, job: job ?? null };
}

/** Identifies the row of a series. */
export function rowKey(labels: Labels): string {
  return JSON.stringify(ROW.map((label) => labels[label]));
}

/** One of the most used locks. */
export interface ReportedHotLock extends Partial<Scope>, ShownKey {
  readonly store?: string;
  /** Lock id. */
  readonly lock: string;
  readonly resource: string;
  /** Acquire attempts in the busiest known minute. `null` if the lock is seen only through change notifications. */
  readonly attempts: number | null;
  /** Number of holds in the busiest known minute. */
  readonly holds?: number | null;
  /** Share of the busiest known minute in which the lock was held. */
  readonly busyRatio: number;
  readonly contendedRatio?: number | null | undefined;
  readonly isSaturated?: boolean | undefined;
  readonly isHeldByDesign?: boolean | undefined;
  /** Share of the whole period in which it was held, counted while it was among the hot locks. Only from Prometheus. */
  readonly meanBusyRatio?: number | undefined;
  /** The key as `--publish-hot-keys` shows it. Only for people, because it may be masked, escaped or cut. */
  readonly publishedKey?: string | undefined;
  /** Absent for a lock that is held by design, and where one pod's figures show no problem. */
  readonly advice?: Advice | undefined;
  /** For how many minutes of the period an advice applied that asks for something. */
  readonly adviceMinutes?: number | undefined;
  /** Share of its calls that gave up because it was held. Absent if that is not known. */
  readonly gaveUpRatio?: number | undefined;
}

/** Input of a report. */
export interface ReportNumbers {
  /** Where the numbers come from, in words. */
  readonly source: string;
  readonly periodMs: number;
  /** Time with data before the period, in which a hold or a wait may have begun. Default 0. */
  readonly earlierMs?: number;
  readonly samples: readonly CountedSample[];
  /** When each exporter had data, by {@link rowKey} and then by instance. No entry means the whole period. */
  readonly spans?: ReadonlyMap<string, ReadonlyMap<string, Span>>;
  /** Time in which holds were measured, by {@link rowKey}. Default: the whole period. */
  readonly measuredMs?: ReadonlyMap<string, number>;
  /** Warnings in the responses of Prometheus. They may mean that data is missing. */
  readonly warnings?: readonly string[];
  readonly infos?: readonly string[];
  readonly hotLocks: readonly ReportedHotLock[];
  /** The calls of the weeks that growth compares. Absent if the data does not reach back that far. */
  readonly weeks?: Pick<ReportNumbers, 'periodMs' | 'samples' | 'spans' | 'measuredMs'> | undefined;
  /** The numbers come from one sidecar or shard, which sees only some of the locks. */
  readonly isPartial?: true | undefined;
  /** The locks whose keys contain no id. Available only from a running exporter. */
  readonly fixedNames?: FixedNames | undefined;
}

/** Name of a synthetic sample: the acquire calls in the later half of the weeks that growth compares. */
export const LATER_CALLS = 'later_calls';

/**
 * The counts of one resource from one process. The role decides how the counts of several processes combine:
 * - `client`: events from lock clients. Each reaches only one exporter, so the counts add up.
 * - `application`: an application's own counters. Each process counts its own calls, so these add up too.
 * - `observer`: read from Redis. All exporters of one Redis see the same commands, so these must not be added.
 */
export interface Reporter {
  readonly role: 'client' | 'observer' | 'application';
  /** The process is a sidecar or shard of the resource's lock clients. A central exporter sees their losses too. */
  readonly isSidecar: boolean;
  readonly samples: readonly CountedSample[];
  /** When the process had data; undefined for the whole period. */
  readonly span: Span | undefined;
}

/** Values of `detected_by` that can come either from a lock client or from the exporter's reading of MONITOR. */
const TRACED_LOSSES = ['renew', 'check', 'release'];
const APPLICATION_COUNTS = [
  'acquire_total',
  LATER_CALLS,
  'acquire_failures_total',
  'release_total',
  'release_not_owned_total',
  'lost_total',
];

/** Adds `source="application"` to the counters of an application, which names its source only in the info series. */
export function markApplications(samples: readonly CountedSample[]): CountedSample[] {
  const applications = new Set(
    samples
      .filter(({ name, labels }) => name === 'resource_source_info' && labels.source === 'application')
      .map(({ labels }) => labels.instance),
  );
  return samples.map((sample) =>
    applications.has(sample.labels.instance) && APPLICATION_COUNTS.includes(sample.name)
      ? { ...sample, labels: { ...sample.labels, source: 'application' } }
      : sample,
  );
}

/** Whether a sample proves that lock clients report. Calls count too, because the info series may be missing. */
export function provesClient({ name, labels, value }: CountedSample): boolean {
  if (name === 'resource_source_info') return labels.source === 'client';
  return (
    name === 'acquire_total' && value > 0 && labels.mode !== 'unknown' && labels.source !== 'application'
  );
}

/** Whether a sample proves that its process follows all keys of the resource, as a central exporter does. */
function provesCentral({ name, labels }: CountedSample): boolean {
  return name === 'resource_source_info' && labels.source !== 'client' && labels.source !== 'application';
}

/** Divides the samples of one resource by process and role. */
function reportersOf(samples: readonly CountedSample[], spans: ReadonlyMap<string, Span>): Reporter[] {
  const processes = [...groupBy(samples, ({ labels }) => labels.instance ?? '')].map(([instance, own]) => {
    const hasClients = own.some(provesClient);
    return { instance, own, hasClients, isSidecar: hasClients && !own.some(provesCentral) };
  });
  const hasSidecars = processes.some(({ isSidecar }) => isSidecar);
  return processes.flatMap(({ instance, own, hasClients, isSidecar }) => {
    const tracesExpiries =
      own.some(({ labels }) => labels.source?.startsWith('trace')) &&
      own.some(({ name, value }) => name === 'observed_unreported_expired_total' && value > 0);
    const roleOf = ({ name, labels }: CountedSample): Reporter['role'] => {
      if (labels.source === 'application') return 'application';
      const mayBeTraced = tracesExpiries && TRACED_LOSSES.includes(labels.detected_by ?? '');
      const isObserved =
        name.startsWith('observed_') ||
        name === 'overruns_total' ||
        name === 'release_unmatched_total' ||
        labels.mode === 'unknown' ||
        labels.detected_by === 'watch' ||
        labels.detected_by === 'failover' ||
        // A central exporter reads the notes of the sidecars' clients, even if it has clients of its own.
        (labels.detected_by === 'note' && hasSidecars && !isSidecar) ||
        mayBeTraced;
      return hasClients && !isObserved ? 'client' : 'observer';
    };
    return [...groupBy(own, roleOf)].map(([role, part]) => ({
      role,
      isSidecar,
      samples: part,
      span: spans.get(instance),
    }));
  });
}

/**
 * Combines a count over all reporters without double counting. Observers and applications both count the locks of other
 * libraries, so only the larger of their totals is added to the clients' total.
 */
function countOnce(reporters: readonly Reporter[], countOf: (reporter: Reporter) => number): number {
  const counts = reporters.map((one) => ({ ...one, count: countOf(one) })).filter(({ count }) => count > 0);
  const of = (wanted: Reporter['role']) => counts.filter(({ role }) => role === wanted);
  return total(of('client')) + Math.max(observedOnce(of('observer')), total(of('application')));
}

/**
 * Combines observers: adds the counts of exporters that ran one after another, and averages those that ran
 * concurrently.
 */
function observedOnce(observers: readonly { count: number; span: Span | undefined }[]): number {
  const largest = Math.max(0, ...observers.map(({ count }) => count));
  const timed = observers.flatMap(({ count, span }) => (span ? [{ count, ...span }] : []));
  if (timed.length < 2) return largest;
  const ages = [...new Set(timed.flatMap((one) => [one.lastAgeS, one.firstAgeS]))].sort((a, b) => a - b);
  let joined = 0;
  for (const [at, from] of ages.slice(1).entries()) {
    const to = ages[at] ?? 0;
    const shares = timed
      .filter(({ firstAgeS, lastAgeS }) => firstAgeS >= from && lastAgeS <= to)
      .map(({ count, firstAgeS, lastAgeS }) => ({ count: (count * (from - to)) / (firstAgeS - lastAgeS) }));
    joined += total(shares) / (shares.length || 1);
  }
  return Math.max(largest, joined);
}

function total(parts: readonly { count: number }[]): number {
  return parts.reduce((sum, { count }) => sum + count, 0);
}

/** Bucket of a histogram: values above `above`, up to `upTo`, which may be `Infinity`. */
export interface Bucket {
  readonly above: number;
  readonly upTo: number;
}

/** A quantile: its bucket, and the value that Prometheus would interpolate. */
export interface Estimate extends Bucket {
  readonly value: number;
}

/**
 * Smallest increase of a bucket that counts as an observation. Prometheus extrapolates, so counts are not whole
 * numbers.
 */
const ONE_OBSERVATION = 0.5;

/** Sums and quantiles of one resource over a period. An event that several reporters saw counts once. */
export class CountedSeries {
  readonly #reporters: readonly Reporter[];

  /** @param spans when each process had data, by the label `instance` */
  constructor(samples: readonly CountedSample[], spans: ReadonlyMap<string, Span> = new Map()) {
    this.#reporters = reportersOf(samples, spans);
  }

  /** Whether a matching series exists. `sum` cannot show that, because it also returns 0 for a missing series. */
  has(name: string, labels: Labels = {}): boolean {
    return this.#reporters.some(({ samples }) => select(samples, name, labels).length > 0);
  }

  /** Whether the metric has a series that does not match these labels. */
  hasOtherThan(name: string, labels: Labels): boolean {
    return this.#reporters.some(
      ({ samples }) => select(samples, name, {}).length > select(samples, name, labels).length,
    );
  }

  sum(name: string, labels: Labels = {}): number {
    return countOnce(this.#reporters, ({ samples }) =>
      sumBy(select(samples, name, labels), ({ value }) => value),
    );
  }

  /** The highest value of a gauge at any reporter; 0 without one. */
  most(name: string): number {
    return Math.max(
      0,
      ...this.#reporters.flatMap(({ samples }) => select(samples, name, {}).map(({ value }) => value)),
    );
  }

  /**
   * Takes the largest of the named counts for each reporter, and combines the reporters. The counts are not added,
   * because one hold may appear in several of them.
   */
  largest(...names: readonly CountName[]): number {
    const countOf = ({ samples }: Reporter) =>
      Math.max(...names.map((name) => totalOf(samples, COUNTS[name])));
    if (!names.includes('lost') && !names.includes('notOwned')) return countOnce(this.#reporters, countOf);
    // A central exporter also sees the losses that lock clients report to their sidecars, so count with either of the
    // two, and take the larger result. The losses that are reported to the central exporter are in both.
    const bySidecars = this.#reporters.filter(({ role, isSidecar }) => isSidecar || role !== 'observer');
    const byCentral = this.#reporters.filter(({ isSidecar }) => !isSidecar);
    return Math.max(countOnce(bySidecars, countOf), countOnce(byCentral, countOf));
  }

  /**
   * Counts the expiries that no lock client has reported. A central exporter also counts expiries that clients reported
   * to their sidecars as losses, so these losses are subtracted.
   */
  unreportedExpiries(): number {
    const of = (isSidecar: boolean, name: CountName) =>
      countOnce(
        this.#reporters.filter((one) => one.role !== 'application' && one.isSidecar === isSidecar),
        ({ samples }) => totalOf(samples, COUNTS[name]),
      );
    return Math.max(
      of(true, 'expired'),
      this.largest('expired') - Math.min(of(false, 'expired'), of(true, 'lost')),
    );
  }

  /** A quantile; `null` without observations. Its value is `Infinity` beyond the last bound. */
  quantile(share: number, name: string): Estimate | null {
    const total = this.count(name);
    if (total <= 0) return null;
    const rank = share * total;
    let [above, before] = [0, 0];
    for (const upTo of this.bounds(name)) {
      const count = total - this.above(upTo, name);
      if (count >= rank)
        return { above, upTo, value: above + ((upTo - above) * (rank - before)) / (count - before || 1) };
      [above, before] = [upTo, count];
    }
    return { above, upTo: Infinity, value: Infinity };
  }

  /** Number of observations of a histogram. */
  count(name: string): number {
    return this.above(Number.NEGATIVE_INFINITY, name);
  }

  /** How many observations were above a bound of the histogram. */
  above(bound: number, name: string): number {
    return countOnce(this.#reporters, ({ samples }) => {
      const buckets = bucketsOf(samples, name);
      return (buckets.at(-1)?.count ?? 0) - (buckets.findLast(({ upTo }) => upTo <= bound)?.count ?? 0);
    });
  }

  /** The finite bounds of a histogram, ascending. */
  bounds(name: string): number[] {
    const all = this.#reporters.flatMap(({ samples }) => samples);
    return bucketsOf(all, name)
      .map(({ upTo }) => upTo)
      .filter(Number.isFinite);
  }

  /**
   * Whether a bucket bound appears in two spellings, such as `le="1"` and `le="1.0"`. The bucket's series then has a
   * break, which looks like observations in other buckets.
   */
  hasRenamedBounds(name: string): boolean {
    const all = this.#reporters.flatMap(({ samples }) => select(samples, `${name}_bucket`, {}));
    return new Set(all.map(({ labels }) => labels.le)).size > bucketsOf(all, name).length;
  }

  /** The bucket of the largest observation of any reporter; `null` without observations. */
  highest(name: string): Bucket | null {
    const filled = this.#reporters.flatMap(({ samples }) =>
      bucketsOf(samples, name).flatMap(({ upTo, count }, at, all) => {
        const before = all[at - 1] ?? { upTo: 0, count: 0 };
        return count - before.count >= ONE_OBSERVATION ? [{ above: before.upTo, upTo }] : [];
      }),
    );
    return filled.sort((a, b) => a.above - b.above).at(-1) ?? null;
  }
}

function totalOf(samples: readonly CountedSample[], count: Count): number {
  return sumBy(samples, ({ name, labels, value }) =>
    count.metrics.includes(name) && isCounted(count, labels) ? value : 0,
  );
}

function select(samples: readonly CountedSample[], name: string, labels: Labels): CountedSample[] {
  const wanted = Object.entries(labels);
  return samples.filter(
    (sample) => sample.name === name && wanted.every(([label, value]) => sample.labels[label] === value),
  );
}

/** Cumulative counts. Bounds are compared as numbers, because Prometheus 2 stores `le="1"` and 3 stores `le="1.0"`. */
function bucketsOf(samples: readonly CountedSample[], name: string): { upTo: number; count: number }[] {
  const byBound = new Map<number, number>();
  for (const { labels, value } of select(samples, `${name}_bucket`, {})) {
    const bound = labels.le === '+Inf' ? Number.POSITIVE_INFINITY : Number(labels.le);
    byBound.set(bound, (byBound.get(bound) ?? 0) + value);
  }
  const buckets = [...byBound].map(([upTo, count]) => ({ upTo, count })).sort((a, b) => a.upTo - b.upTo);
  // Make the counts monotonic. Prometheus extrapolates each bucket separately, so one can be below the previous bucket.
  for (const [at, bucket] of buckets.entries())
    bucket.count = Math.max(bucket.count, buckets[at - 1]?.count ?? 0);
  return buckets;
}
