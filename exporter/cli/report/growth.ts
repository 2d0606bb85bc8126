import { MS_PER_DAY } from '../../model/basics.js';
import { COMPARED_CALLS, type CountedSeries, LATER_CALLS } from './series.js';

const MS_PER_WEEK = 7 * MS_PER_DAY;
/** Share of the compared time that must have data, because time without data would count as idle. */
const MIN_COVERAGE = 0.995;
const MIN_CALLS = 100;
/**
 * A difference of up to this many standard deviations (of Poisson counts) is treated as noise, and reported as no
 * growth.
 */
const NOISE_DEVIATIONS = 3;
/**
 * A relative difference up to this is reported as no growth. It covers the error of Prometheus's extrapolation, and of
 * the gaps that {@link MIN_COVERAGE} allows.
 */
const PRECISION = 0.015;

/**
 * Length of each of the two consecutive intervals whose calls are compared. It is whole days or weeks, because traffic
 * repeats daily and weekly. 0 if the period is shorter than two days.
 */
export function comparedMs(periodMs: number): number {
  const unit = periodMs >= 2 * MS_PER_WEEK ? MS_PER_WEEK : MS_PER_DAY;
  return unit * Math.floor(periodMs / 2 / unit);
}

interface History {
  /** The period of the report. */
  readonly periodMs: number;
  /** The part of `periodMs` since the first data of the resource. */
  readonly ageMs: number;
  /** The part of `ageMs` for which there is data. */
  readonly seenMs: number;
}

/** Growth of the calls: 0.1 is a tenth more. `null` if the history is too short, or has gaps or few calls. */
export function growthOf(counted: CountedSeries, { periodMs, ageMs, seenMs }: History): number | null {
  if (ageMs < MIN_COVERAGE * 2 * comparedMs(periodMs) || seenMs < MIN_COVERAGE * ageMs) return null;
  const [later, both] = [counted.sum(LATER_CALLS), counted.sum(COMPARED_CALLS)];
  const earlier = both - later;
  if (both < MIN_CALLS || earlier < 1) return null;
  const isSteady =
    Math.abs(later - earlier) <= Math.max(NOISE_DEVIATIONS * Math.sqrt(both), PRECISION * earlier);
  return isSteady ? 0 : later / earlier - 1;
}
