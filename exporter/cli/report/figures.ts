import { sumBy } from '../../model/basics.js';
import {
  type CallOutcomes,
  COUNTS,
  type CountName,
  callOutcomes,
  LEASE_USE,
  STANDBYS,
} from '../../model/counts.js';
import { SOURCES } from '../../model/events.js';
import { type Quantiles, quantilesOf } from './quantiles.js';
import type { CountedSeries } from './series.js';

/**
 * Where the counts of a resource can come from: `client` (events of the lock client), `trace_always` and `trace`
 * (MONITOR, all the time or only after an expiry), `watch` (change notifications), `sweep` (key scans), and
 * `application` (counters that an application exports itself).
 */
export const REPORT_SOURCES = [...SOURCES, 'application'] as const;
export type ReportSource = (typeof REPORT_SOURCES)[number];

/** Capacity figures of one resource. Times are in ms; `null` means that none of its sources provides the figure. */
export interface ResourceNumbers extends Quantiles {
  /** Calls to acquire. */
  readonly calls: number | null;
  /** Share of the calls that had each outcome. Used only in the text output, not in JSON or CSV. */
  readonly outcomes: CallOutcomes | null;
  /** Share of the calls that timed out or had an error, without standbys. */
  readonly failureRate: number | null;
  /** Shares of the calls that were refused at once, without standbys, and of those that their caller aborted. */
  readonly refusedRate: number | null;
  readonly abortedRate: number | null;
  /** For a leader or a cron job: the share of the calls that found the lock held. */
  readonly standbyRatio: number | null;
  readonly holds: number | null;
  readonly holdsBeyondLease: number | null;
  /**
   * Average number of locks held at a time. For a resource with one lock, this is the share of time that it was held.
   */
  readonly heldAtOnce: number | null;
  /** Holds that were lost or expired. Each counts once. */
  readonly lost: number | null;
  readonly overlaps: number | null;
  /** The part of {@link lost} that Redis showed as expired: the holder died, or worked on. */
  readonly expired: number | null;
  /** The part of {@link lost} with evidence that the holder was alive. */
  readonly lostWhileAlive: number | null;
  /** Releases that found the lock gone: "unlock returned 0". */
  readonly lateReleases: number | null;
  /** Unlocks that returned 0 because of a bug in the application, and not because the lock was lost. */
  readonly unmatchedReleases: number | null;
  /** Mean over {@link periodMs}. */
  readonly renewalsPerMinute: number | null;
  /** The sources that the resource had in the period, the best first. */
  readonly sources: readonly ReportSource[];
  /** The part of the report's period since the first data of the resource. */
  readonly periodMs: number;
}

/** Sources that measure how long locks are held. `trace` is included because it always runs together with `watch`. */
export const MEASURING: readonly ReportSource[] = ['client', 'trace_always', 'trace', 'watch'];
/** The bucket bound of lease use above which a hold has outlived its lease. The histogram has no bound at exactly 1. */
const WHOLE_LEASE = 1.001;
const [LATE] = COUNTS.notOwned.metrics;

export function numbersOf(
  counted: CountedSeries,
  sources: readonly ReportSource[],
  { periodMs, dataMs }: { readonly periodMs: number; readonly dataMs: number },
): ResourceNumbers {
  const from = (...wanted: ReportSource[]) => wanted.some((source) => sources.includes(source));
  const ofApplication = (name: string) => counted.has(name, { source: 'application' });
  const isMeasured = from(...MEASURING);
  const heldMs = counted.sum('hold_seconds_sum') * 1000;
  const { waitP99Ms, ...quantiles } = quantilesOf(counted, dataMs);
  const expired = counted.unreportedExpiries();
  // Take the largest count instead of the sum, because one hold may count as an expiry, a loss and a late release.
  const lost = counted.largest('lost', 'notOwned', 'expired');
  // A lock client counts each of its losses. Its unlock also returns 0 if only the release was late, which is no loss.
  const whileAlive =
    from('client') && counted.has('lost_total')
      ? counted.largest('lost', 'overruns')
      : counted.largest('lost', 'notOwned', 'overruns');
  // Decide whether losses can be seen at all. A zero with `detected_by="note"` does not prove it, because that series
  // counts the loss records that lock clients write to Redis, and a client may write none.
  const showsLosses =
    whileAlive > 0 ||
    counted.hasOtherThan('lost_total', { detected_by: 'note' }) ||
    ['overruns_total', LATE].some((name) => counted.has(name));
  const [measured, released] = [counted.count('hold_seconds'), counted.sum('release_total')];
  // Change notifications cannot time very short holds, so the release count is used if it exceeds the histogram's
  // count.
  const lacksShort = !from('client', 'trace_always', 'application') && released > measured;
  const holds = isMeasured && !lacksShort ? measured : released;
  const [unmatched, renewals] = [counted.largest('unmatched'), counted.largest('renewals')];
  // The renewal counter appears with the first renewal, so a missing series means 0 only if holds are measured.
  const showsRenewals = renewals > 0 || from('client') || (isMeasured && measured > 0);
  return {
    ...callNumbers(counted, sources),
    waitP99Ms,
    holds: countIf(isMeasured || ofApplication('release_total'), holds),
    ...quantiles,
    holdsBeyondLease: countIf(from('client', 'trace_always'), counted.above(WHOLE_LEASE, LEASE_USE.metric)),
    heldAtOnce: isMeasured && periodMs > 0 ? heldMs / periodMs : null,
    // With key scans as the only source, 0 is reported as unknown, because scans miss most expiries.
    lost: countIf(isMeasured || ofApplication('lost_total') || ofApplication(LATE) || lost > 0, lost),
    overlaps: countIf(from('client'), counted.sum('overlaps_total')),
    expired: countIf(from('trace', 'watch') || expired > 0, expired),
    lostWhileAlive: countIf(showsLosses, whileAlive),
    lateReleases: countIf(
      counted.has(LATE) && (from('client', 'trace_always', 'trace') || ofApplication(LATE)),
      counted.largest('notOwned'),
    ),
    unmatchedReleases: countIf(from('trace_always') || unmatched > 0, unmatched),
    renewalsPerMinute: showsRenewals && periodMs > 0 ? (renewals * 60_000) / periodMs : null,
    sources,
    periodMs,
  };
}

function callNumbers(counted: CountedSeries, sources: readonly ReportSource[]) {
  const isKnown = (name: string) =>
    sources.includes('client') ||
    counted.has(name, { mode: 'unknown' }) ||
    counted.has(name, { source: 'application' });
  const calls = counted.largest('calls');
  const share = (name: CountName) =>
    calls > 0 && isKnown('acquire_failures_total') ? Math.min(1, counted.largest(name) / calls) : null;
  const isKind = (kind: string) => counted.has('resource_info', { kind });
  const outcomes = share('failedCalls') === null ? null : callOutcomes((name) => share(name) ?? 0, isKind);
  const standbys = sumBy(STANDBYS.reasons, (reason) => counted.sum('acquire_failures_total', { reason }));
  return {
    calls: countIf(isKnown('acquire_total'), calls),
    outcomes,
    failureRate: outcomes?.failed ?? null,
    refusedRate: outcomes?.refused ?? null,
    abortedRate: outcomes?.aborted ?? null,
    standbyRatio: STANDBYS.kinds.some(isKind) && calls > 0 ? Math.min(1, standbys / calls) : null,
  };
}

function countIf(isKnown: boolean, count: number): number | null {
  return isKnown ? Math.round(count) : null;
}
