import { MS_PER_SECOND } from '../../model/basics.js';
import { LEASE_USE } from '../../model/counts.js';
import { measuredTime } from '../../model/durations.js';
import type { Bucket, CountedSeries, Estimate } from './series.js';

/**
 * The P99s of one resource; `null` if not measured. If a histogram bucket is so wide that the estimate may be over 25 %
 * too high, the matching `AtMost` field has the bucket's upper bound. Otherwise that field is `null`.
 */
export interface Quantiles {
  readonly waitP99Ms: number | null;
  readonly waitP99AtMostMs: number | null;
  readonly holdP99Ms: number | null;
  readonly holdP99AtMostMs: number | null;
  /** Share of a lease that was used before it was renewed or released. */
  readonly leaseUseP99: number | null;
  readonly leaseUseP99AtMost: number | null;
  /** The lease of the holds, if it is the same for all; else about their mean. */
  readonly leaseMs: number | null;
  /**
   * Whether all holds had the same lease, had different leases, or were renewed. Lease use equals hold time divided by
   * `leaseMs` only with `same`.
   */
  readonly leases: 'same' | 'mixed' | 'renewed' | null;
}

const USE = LEASE_USE.metric;
/**
 * A bucket is narrow if its upper bound is at most this times its lower bound: 25 % more, plus a margin for rounding.
 */
const NARROW_BUCKET_RATIO = 1.251;

/** @param dataMs the time covered by data, used as an upper limit of hold and wait times */
export function quantilesOf(counted: CountedSeries, dataMs: number): Quantiles {
  const heldLeases = counted.sum('hold_lease_ratio_sum');
  const leaseMs =
    heldLeases > 0 ? Math.round((counted.sum('hold_seconds_sum') * MS_PER_SECOND) / heldLeases) : null;
  const leases = leasesOf(counted, leaseMs);
  const wait = p99Ms(counted, 'acquire_wait_seconds', dataMs);
  let hold = p99Ms(counted, 'hold_seconds', dataMs);
  // Prefer `hold_lease_ratio` for its finer buckets. Without renewals it measures the same as the lease-use histogram.
  let use = leases === 'renewed' ? null : counted.quantile(LEASE_USE.quantile, 'hold_lease_ratio');
  use ??= counted.quantile(LEASE_USE.quantile, USE);
  if (leases === 'same' && leaseMs && hold && use) {
    [hold, use] = [narrowed(hold, scaled(use, leaseMs)), narrowed(use, scaled(hold, 1 / leaseMs))];
  }
  const rounded = (ms: number | null) => ms && Math.round(ms);
  return {
    waitP99Ms: wait && Math.round(wait.value),
    waitP99AtMostMs: rounded(boundIfWide(wait)),
    holdP99Ms: hold && Math.round(hold.value),
    holdP99AtMostMs: rounded(boundIfWide(hold)),
    leaseMs,
    leaseUseP99: use?.value ?? null,
    leaseUseP99AtMost: boundIfWide(use),
    leases,
  };
}

/**
 * Describes the longest hold or wait by its bucket, usually as "at most" the upper bound. If that bound exceeds the
 * period, it is uninformative, and the lower bound is given instead. The period itself is no limit, because a hold may
 * have begun before it.
 * @param longest in ms
 */
export function longestText({ above, upTo }: Bucket, periodMs: number): string {
  if (upTo <= periodMs) return `at most ${measuredTime(upTo)}`;
  return above < periodMs ? `over ${measuredTime(above)}` : 'longer than this period';
}

/**
 * Estimates a histogram's P99. It is capped at the time covered by data and at the sum of all observations, because the
 * bound of a wide bucket can exceed both.
 */
function p99Ms(counted: CountedSeries, name: string, dataMs: number): Estimate | null {
  const seconds = counted.quantile(LEASE_USE.quantile, name);
  if (seconds === null) return null;
  const ms = scaled(seconds, MS_PER_SECOND);
  if (!Number.isFinite(ms.value) && dataMs > ms.above) return ms;
  const limits = [dataMs, counted.sum(`${name}_sum`) * MS_PER_SECOND].filter((limit) => limit > 0);
  const upTo = Math.min(ms.upTo, ...limits);
  return { above: Math.min(ms.above, upTo), upTo, value: Math.min(ms.value, upTo) };
}

/** Narrows an estimate by another one of the same value. The result never leaves the bucket of the first. */
function narrowed(own: Estimate, other: Estimate): Estimate {
  const inOwn = (value: number) => Math.min(own.upTo, Math.max(own.above, value));
  const above = inOwn(other.above);
  return { above, upTo: inOwn(other.upTo), value: Math.max(above, Math.min(own.value, other.value)) };
}

function scaled({ above, upTo, value }: Estimate, factor: number): Estimate {
  return { above: above * factor, upTo: upTo * factor, value: value * factor };
}

function boundIfWide(estimate: Estimate | null): number | null {
  return estimate && Number.isFinite(estimate.upTo) && estimate.upTo > NARROW_BUCKET_RATIO * estimate.above
    ? estimate.upTo
    : null;
}

function leasesOf(counted: CountedSeries, leaseMs: number | null): Quantiles['leases'] {
  if (counted.sum('renewals_total') > 0 || counted.sum('hold_lease_ratio_sum', { renewed: 'true' }) > 0)
    return 'renewed';
  if (leaseMs === null) return null;
  return hasMixedLeases(counted, leaseMs) ? 'mixed' : 'same';
}

/**
 * Detects different leases within a resource. With a single lease, the lease-use histogram is the hold-time histogram
 * divided by that lease, so a mismatch shows a mix. Some mixes cause no mismatch, and are missed.
 */
function hasMixedLeases(counted: CountedSeries, leaseMs: number): boolean {
  const shares = counted.bounds(USE);
  const exceeds = (count: number, limit: number) => count > limit * 1.05 + 0.5;
  return counted.bounds('hold_seconds').some((seconds) => {
    const share = (seconds * 1000) / leaseMs;
    const lower = shares.findLast((bound) => bound <= share * 0.9);
    const upper = shares.find((bound) => bound >= share * 1.1);
    const holds = counted.above(seconds, 'hold_seconds');
    return (
      (lower !== undefined && exceeds(holds, counted.above(lower, USE))) ||
      (upper !== undefined && exceeds(counted.above(upper, USE), holds))
    );
  });
}
