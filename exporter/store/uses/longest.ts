import { z } from 'zod';
import { TROUBLE_LIMITS } from '../../model/verdict.js';

/** A period ends after this time, once it also has enough durations. So that of a nightly job lasts for weeks. */
const PERIOD = { ms: 3_600_000, count: TROUBLE_LIMITS.usualHolds };
/** A duration stays usual if it has come on this many occasions within `ms`. */
const RECURRING = { times: 3, ms: 8 * 24 * 3_600_000 };
const MAX_PEAKS = 32;

const amount = z.number().finite();
export const savedLongestSchema = z.object({
  /** The present period: its start, and the number and the longest of its durations. */
  period: z.object({ sinceMs: amount, count: amount, ms: amount }),
  beforeMs: amount,
  /** The longest duration of earlier periods, and each one that was reported. The oldest first. */
  peaks: z.array(z.object({ ms: amount, atMs: amount })).max(MAX_PEAKS),
});
export type Longest = Readonly<z.infer<typeof savedLongestSchema>>;

// The longest usual duration, such as that of a hold. One odd duration is forgotten after two periods, and one that keeps
// coming is remembered. Times are wall times, because they are saved.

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

/** Adds a duration that was trouble. It counts only if it recurs; all that overlap in one outage are one occasion. */
export function withOutlier(longest: Longest, ms: number, nowMs: number): Longest {
  const usualMs = usualMsOf(longest);
  const others = longest.peaks.filter((peak) => peak.ms <= usualMs || peak.atMs < nowMs - ms);
  return { ...longest, peaks: withPeak(others, ms, nowMs) };
}

/** Drops the peaks that are too old, or that enough later ones have exceeded. */
function withPeak(peaks: Longest['peaks'], ms: number, nowMs: number): Longest['peaks'] {
  const all = [...peaks.filter(({ atMs }) => nowMs - atMs < RECURRING.ms), { ms, atMs: nowMs }];
  return all
    .filter((peak, at) => all.slice(at + 1).filter((later) => later.ms >= peak.ms).length < RECURRING.times)
    .slice(-MAX_PEAKS);
}
