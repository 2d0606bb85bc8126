// Tracks the longest usual value of a duration, such as a hold time. That is the maximum of the current and the
// previous period, so a single outlier is forgotten after two periods. A long duration that keeps recurring is
// remembered beyond that. Times are wall times, because they are saved across restarts.

import { z } from 'zod';
import { TROUBLE_LIMITS } from '../../model/verdict.js';

/**
 * A period ends once it has lasted `ms` and has `count` durations. For a nightly job, one period therefore lasts weeks.
 */
const PERIOD = { ms: 3_600_000, count: TROUBLE_LIMITS.usualHolds };
/** A long duration keeps counting as usual if it was reached on `times` occasions within `ms`. */
const RECURRING = { times: 3, ms: 8 * 24 * 3_600_000 };
/** Just under an hour, so that each run of an hourly job counts. */
const OCCASION_MS = 50 * 60_000;
const MAX_PEAKS = 32;

const amount = z.number().finite();
export const savedLongestSchema = z.object({
  /** The current period: its start, its number of durations, and its longest duration. */
  period: z.object({ sinceMs: amount, count: amount, ms: amount }),
  beforeMs: amount,
  /** The longest duration of each earlier period, and the outliers from {@link withOutlier}. The oldest first. */
  peaks: z.array(z.object({ ms: amount, atMs: amount })).max(MAX_PEAKS),
});
export type Longest = Readonly<z.infer<typeof savedLongestSchema>>;

/** Creates the initial state, with `ms` as the longest duration so far. */
export function longestOf(ms = 0): Longest {
  return { period: { sinceMs: 0, count: 0, ms }, beforeMs: 0, peaks: [] };
}

export function usualMsOf({ period, beforeMs, peaks }: Longest): number {
  const recurring = peaks.length < RECURRING.times ? [] : peaks.map(({ ms }) => ms).sort((a, b) => b - a);
  return Math.max(period.ms, beforeMs, recurring[RECURRING.times - 1] ?? 0);
}

export function withDuration({ period, beforeMs, peaks }: Longest, ms: number, nowMs: number): Longest {
  const sinceMs = period.count === 0 ? nowMs : period.sinceMs;
  if (period.count < PERIOD.count || nowMs - sinceMs < PERIOD.ms)
    return { period: { sinceMs, count: period.count + 1, ms: Math.max(period.ms, ms) }, beforeMs, peaks };
  return {
    period: { sinceMs: nowMs, count: 1, ms },
    beforeMs: period.ms,
    peaks: withPeak(peaks, period.ms, nowMs),
  };
}

/**
 * Adds a duration that was long enough to be reported as a problem. It becomes usual only if it recurs. Outliers that
 * overlap in time, as in one outage, or begin within `OCCASION_MS`, count as one occasion.
 */
export function withOutlier(longest: Longest, ms: number, nowMs: number): Longest {
  const usualMs = usualMsOf(longest);
  const beganMs = nowMs - ms;
  const others = longest.peaks.filter((peak) => peak.ms <= usualMs || peak.atMs < beganMs);
  if (others.some((peak) => peak.ms > usualMs && beganMs - (peak.atMs - peak.ms) < OCCASION_MS))
    return longest;
  return { ...longest, peaks: withPeak(others, ms, nowMs) };
}

/** Appends a peak, and drops the peaks that are too old or that `RECURRING.times` later peaks have reached. */
function withPeak(peaks: Longest['peaks'], ms: number, nowMs: number): Longest['peaks'] {
  const all = [...peaks.filter(({ atMs }) => nowMs - atMs < RECURRING.ms), { ms, atMs: nowMs }];
  return all
    .filter((peak, at) => all.slice(at + 1).filter((later) => later.ms >= peak.ms).length < RECURRING.times)
    .slice(-MAX_PEAKS);
}
