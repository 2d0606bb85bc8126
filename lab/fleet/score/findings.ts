import type { Finding } from '../day.js';
import { type Hold, isLoss } from './truth.js';

/** A service reports a grant up to this much later than Redis made it. */
const REPORT_DELAY_MS = 200;

/** The hold that a finding is about, by its key and time. */
export function holdOfFinding(finding: Finding, holds: readonly Hold[]): Hold | undefined {
  const sinceUs = finding.hold?.sinceUs ?? finding.suspectFromUs;
  const sinceMs = sinceUs ? sinceUs / 1000 : finding.foundAtMs;
  const ofKey = holds.filter(({ key }) => key === finding.key);
  if (finding.hold?.isGrantSeen) {
    const distanceMs = ({ grantedMs }: Hold) => Math.abs(grantedMs - sinceMs);
    return ofKey.sort((a, b) => distanceMs(a) - distanceMs(b))[0];
  }
  return (
    ofKey.findLast((hold) => isLoss(hold) && hold.grantedMs <= sinceMs && sinceMs <= hold.workEndMs) ??
    ofKey.findLast(({ grantedMs }) => grantedMs <= sinceMs + REPORT_DELAY_MS)
  );
}
