import type { LostEvent } from '../../contract/wire/event.js';
import { US_PER_MS } from '../model/basics.js';
import { RECENT_MS } from '../model/figures.js';
import type { Cause } from './causes.js';
import { NOBODY } from './finding.js';
import { isGivenUp } from './kinds.js';
import type { NewFinding, ReportFacts, ShownFinding } from './shown-finding.js';

// Matches a report, which an application sends to `/v1/losses` when it has lost a lock, with the finding (listed
// incident) of the same hold. A report has the key but no lock token, so it is matched by time.

/** Uncertainty of a report's times, caused by network delay and by the error in the estimate of Redis's clock. */
const TOLERANCE_US = 1_000_000;
/** A holder that goes by its own clock may report this long before the key expires. */
const MAX_EARLY_US = 5_000_000;
/** A report that was queued or retried may arrive this long after its hold time was measured. */
const MAX_DELAY_MS = 60_000;

/** A hold by Redis's clock, from its grant to the end of its lock. */
export interface HoldSpan {
  readonly sinceUs: number;
  readonly endUs: number;
}

export function spanOfLoss({ atMs, sinceGrantMs }: LostEvent, grantUs: number | undefined): HoldSpan {
  const sinceUs = grantUs ?? (atMs - sinceGrantMs) * US_PER_MS;
  return { sinceUs, endUs: sinceUs + sinceGrantMs * US_PER_MS };
}

/** Whether the finding's hold is already counted in `lost_total`. */
export function isCountedAsLost(finding: ShownFinding): boolean {
  return ['lost', 'overlap', 'ghost_holder'].includes(finding.kind) && !isGivenUp(finding);
}

/**
 * Finds the finding that a report is about; undefined if there is none. If the result already has a `report`, the new
 * report is a duplicate.
 */
export function matchReport(report: ReportFacts, ofLock: readonly ShownFinding[]): ShownFinding | undefined {
  const ofHolder = (test: (earlier: ReportFacts) => boolean) =>
    ofLock.findLast((one) => one.report && mayEqual(one.report.holder, report.holder) && test(one.report));
  const continued = ofHolder((earlier) => hasSameStart(report, earlier));
  if (continued) return continued;
  const repeated = ofHolder(
    (earlier) => mayEqual(earlier.holdMs, report.holdMs) && report.atMs - earlier.atMs < RECENT_MS,
  );
  const [nearest] = ofLock
    .filter((one) => mayJoin(report, one))
    .filter((one) => !repeated?.report || isLaterLoss(spanOf(one), repeated.report))
    .sort((a, b) => distanceUs(report, a) - distanceUs(report, b));
  return nearest ?? repeated;
}

/** Whether a report can be about this hold. */
export function fitsHold(report: ReportFacts, { sinceUs, endUs }: HoldSpan): boolean {
  const earliestUs = report.serverUs - maxLossAgeMs(report) * US_PER_MS;
  return sinceUs < report.serverUs && endUs > earliestUs && endUs < report.serverUs + MAX_EARLY_US;
}

/** Adds a report to a finding, which becomes a proven loss. @param name the holder's name, as given in the report */
export function withReport(finding: ShownFinding, report: ReportFacts, name?: string): ShownFinding {
  const ownerInfo = { ...finding.holder.ownerInfo, ...(name && { name }) };
  const named = { ...finding, report, holder: { ...finding.holder, ...(name && { ownerInfo }) } };
  if (isCountedAsLost(finding)) return named;
  const { cause, hold } = finding;
  // Drop the cause `stall` (Redis was unresponsive), because a report does not show whether the stall was long enough
  // to explain the loss.
  const known = cause === 'stall' ? 'unknown' : cause;
  const guessed = hold?.renewals ? 'unknown' : 'slow_work';
  return { ...named, kind: 'lost', certain: true, provenBy: 'report', cause: known ?? guessed };
}

/** Creates the finding for a reported loss that the exporter did not observe itself. */
export function unseenLoss(lock: string, resource: string, report: ReportFacts): NewFinding {
  const cause = causeOfReport(report);
  return { kind: 'lost', lock, resource, holder: NOBODY, loss: null, goneUs: undefined, cause };
}

function causeOfReport({ holdMs, leaseMs }: ReportFacts): Cause {
  if (holdMs === undefined || leaseMs === undefined) return 'unknown';
  return holdMs < leaseMs ? 'deleted' : 'slow_work';
}

function mayJoin(report: ReportFacts, finding: ShownFinding): boolean {
  if (finding.report || !(finding.hold || isCountedAsLost(finding))) return false;
  const ageMs = report.atMs - finding.foundAtMs;
  // If the finding is older than the report, compare the exporter's own timestamps, because the offset of Redis's clock
  // is not known right after a restart.
  return ageMs >= 0 ? ageMs < maxLossAgeMs(report) : fitsHold(report, spanOf(finding));
}

/** The longest possible time between the loss of the lock and the arrival of this report. */
function maxLossAgeMs({ holdMs }: ReportFacts): number {
  return holdMs === undefined ? RECENT_MS : holdMs + MAX_DELAY_MS;
}

/**
 * Whether two reports are about the same hold, because their hold times imply the same start. An application may report
 * once at a failed renewal, and again at the unlock.
 */
function hasSameStart(report: ReportFacts, earlier: ReportFacts): boolean {
  if (report.holdMs === undefined || earlier.holdMs === undefined) return false;
  const apartMs = Math.abs(report.atMs - report.holdMs - (earlier.atMs - earlier.holdMs));
  return apartMs < Math.min(TOLERANCE_US / US_PER_MS, earlier.holdMs / 2);
}

/**
 * Whether this hold was lost after an earlier report arrived. A second report with the same content may then be about
 * this hold, rather than a duplicate.
 */
function isLaterLoss({ sinceUs, endUs }: HoldSpan, { serverUs, holdMs }: ReportFacts): boolean {
  return endUs > serverUs && (holdMs === undefined || sinceUs > serverUs - TOLERANCE_US);
}

/**
 * How far apart in time a report and a finding are; the nearest finding is the best match. Compares the starts of the
 * two holds. If the report has no hold time, compares its arrival with the holder's last known activity.
 */
function distanceUs({ serverUs, holdMs }: ReportFacts, finding: ShownFinding): number {
  const { sinceUs, endUs } = spanOf(finding);
  if (holdMs !== undefined) return Math.abs(serverUs - holdMs * US_PER_MS - sinceUs);
  // A lock that was still held at the time of the report is the last choice.
  if (endUs > serverUs) return Number.MAX_SAFE_INTEGER;
  return Math.abs(serverUs - (finding.suspectUntilUs ?? finding.trace?.backUs ?? endUs));
}

function spanOf({ hold, holder, suspectFromUs, foundAtMs }: ShownFinding): HoldSpan {
  const endUs = suspectFromUs ?? foundAtMs * US_PER_MS;
  return { sinceUs: hold?.sinceUs ?? holder.grantUs ?? endUs, endUs };
}

function mayEqual<T>(one: T | undefined, other: T | undefined): boolean {
  return one === undefined || other === undefined || one === other;
}
