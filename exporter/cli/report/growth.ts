import { groupBy, MS_PER_DAY } from '../../model/basics.js';
import { CountedSeries, LATER_CALLS, markApplications, type ReportNumbers, rowKey } from './series.js';

const MS_PER_WEEK = 7 * MS_PER_DAY;
/** Share of the compared time that must have data, because time without data would count as idle. */
export const MIN_COVERAGE = 0.995;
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

export const GROWTH_NEEDS = `GROWTH is known only with two whole weeks of data in Prometheus, and ${MIN_CALLS} calls.`;

/**
 * Length of each of the two consecutive intervals whose calls are compared. It is whole weeks, because weekends differ
 * from weekdays. So a report on less than two weeks reads further back than its period.
 */
export function comparedMs(periodMs: number): number {
  return MS_PER_WEEK * Math.max(1, Math.floor(periodMs / 2 / MS_PER_WEEK));
}

/** Growth of the calls by `rowKey`: 0.1 is a tenth more. `null` if the history is too short, or has gaps or few calls. */
export function growthByRow(weeks: ReportNumbers['weeks']): Map<string, number | null> {
  if (weeks === undefined) return new Map();
  const rows = [...groupBy(weeks.samples, ({ labels }) => rowKey(labels))].map(([key, samples]) => {
    const spans = weeks.spans?.get(key);
    const ageMs = Math.max(0, ...[...(spans?.values() ?? [])].map(({ firstAgeS }) => firstAgeS * 1000));
    const isWhole = Math.min(ageMs, weeks.measuredMs?.get(key) || ageMs) >= MIN_COVERAGE * weeks.periodMs;
    return [key, isWhole ? growthOf(new CountedSeries(markApplications(samples), spans)) : null] as const;
  });
  return new Map(rows);
}

function growthOf(counted: CountedSeries): number | null {
  const [later, both] = [counted.sum(LATER_CALLS), counted.sum('acquire_total')];
  const earlier = both - later;
  if (both < MIN_CALLS || earlier < 1) return null;
  const isSteady =
    Math.abs(later - earlier) <= Math.max(NOISE_DEVIATIONS * Math.sqrt(both), PRECISION * earlier);
  return isSteady ? 0 : later / earlier - 1;
}
