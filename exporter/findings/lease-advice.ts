// Builds the advice that is shown with a finding (a detected incident) in which a lock's lease ran out.

import { REMEDIES } from '../../contract/remedies.js';
import { libraryAdvice, logAdvice, sessionAdvice } from '../libraries/advice.js';
import { libraryById } from '../libraries/all.js';
import { US_PER_MS } from '../model/basics.js';
import { leaseTime, measuredTime } from '../model/durations.js';
import type { TraceFacts } from './trace-facts.js';

/**
 * Usual holds count as short if they take at most this share of the lease. An expiry then suggests a hang or a missing
 * unlock, rather than a lease that is too short.
 */
export const FAR_BELOW_LEASE = 1 / 3;
const HANGS = 'a deadlock, a call without a timeout, or a pause of the process';

/** The fields of a finding that the advice on its lease follows from. */
export interface LeaseFacts {
  readonly source?: string;
  readonly resource?: string;
  readonly trace?: TraceFacts;
  readonly library?: string | null;
  readonly isLibraryGuessed?: true;
  readonly hold?: {
    readonly renewals: number | null;
    readonly leaseMs?: number | null;
    readonly sinceUs?: number;
  } | null;
  readonly suspectUntilUs?: number | null;
  readonly holderSeenAlive?: true;
  readonly certain?: boolean | null;
  readonly report?: object;
  readonly usualHoldMs?: number;
  readonly shortenedToMs?: number;
}

/** Advice for a hold whose lease ran out: the setting to change, and any sign that the lease was not at fault. */
export function leaseAdvice(finding: LeaseFacts): string {
  const { hold, trace, shortenedToMs } = finding;
  if (shortenedToMs !== undefined)
    return `A renewal shortened the lease to ${leaseTime(shortenedToMs)}. It replaces the time that is left and does not add to it, so check its value and its unit. If both are right: ${fixOf(finding, 1)}`;
  const renewals = (hold?.renewals ?? 0) + Number(trace?.by === 'renew');
  const short = !hold?.renewals && shortHoldsText(finding);
  // Even if a hang is likely, also say how to lengthen the lease, because one unusually large job looks the same.
  return `${fixOf(finding, renewals)}${short ? ` The holder may have hung: ${short}. Look for ${HANGS}.` : ''}`;
}

/**
 * Advice to look for a missing unlock, which is shown instead of {@link leaseAdvice}. Undefined unless usual holds are
 * far shorter than the lease, and the holder sent no command after the expiry.
 */
export function missingUnlockAdvice(finding: LeaseFacts): string | undefined {
  const short = shortHoldsText(finding);
  if (!short || !mayHaveSkippedUnlock(finding) || finding.shortenedToMs !== undefined) return undefined;
  const logs = (!finding.isLibraryGuessed && logAdvice(finding.library)) || '';
  return `No unlock ${finding.certain === false ? 'was seen' : 'arrived'} in time, although ${short}. The holder ${finding.holderSeenAlive ? '' : 'was killed, '}skipped its unlock, hung or was unusually slow. Look for a path without a release, ${HANGS}. ${logs}`.trim();
}

/**
 * Whether the holder may never have tried to unlock. Any command from it after the expiry rules that out, even a GET,
 * which may be an unlock that checks the token and then skips its DEL.
 */
export function mayHaveSkippedUnlock({ source, trace, report }: LeaseFacts): boolean {
  return source !== 'client' && !report && trace?.holder !== 'came_back';
}

function fixOf(finding: LeaseFacts, renewals: number): string {
  const { source, resource, library, isLibraryGuessed } = finding;
  const own = libraryAdvice(library ?? (source === 'client' ? 'redis-lock-exporter' : null), { renewals });
  if (own === undefined)
    return (
      sessionAdvice(resource) ??
      `${generalFix(finding, REMEDIES.lateRenewals)} To lengthen the lease, raise the expiry that your code gives the key, such as \`PX\` of \`SET\`.`
    );
  if (!isLibraryGuessed) return own;
  // The library is only guessed from the token's format, so give general advice first. The application may use another
  // library with similar tokens, or a wrapper with other settings.
  const title = libraryById(library ?? undefined)?.title.replace(' and ', ' or ');
  const first = generalFix(finding, REMEDIES.longerLeaseThanGap);
  return [measured(finding), first, `If this is ${title} without a wrapper: ${own}`]
    .filter(Boolean)
    .join(' ');
}

/**
 * Advice that fits any library. It blames late renewals only if the hold was renewed before it expired. A command after
 * the expiry that looks like a first renewal could be any script that compares the token.
 */
function generalFix({ hold, trace, shortenedToMs }: LeaseFacts, ifRenewed: string): string {
  if (hold?.renewals || shortenedToMs !== undefined) return ifRenewed;
  return trace?.by === 'renew' ? REMEDIES.longerLeaseThanPause : REMEDIES.longerLease;
}

function measured({ hold, suspectUntilUs }: LeaseFacts): string | undefined {
  if (!hold?.leaseMs || !hold.sinceUs || !suspectUntilUs) return undefined;
  return `The lease was ${leaseTime(hold.leaseMs)}, and the hold took ${measuredTime((suspectUntilUs - hold.sinceUs) / US_PER_MS)}.`;
}

function shortHoldsText({ hold, usualHoldMs }: LeaseFacts): string | undefined {
  const leaseMs = hold?.leaseMs;
  if (!usualHoldMs || !leaseMs || usualHoldMs > FAR_BELOW_LEASE * leaseMs) return undefined;
  return `holds that end in time take at most ${measuredTime(usualHoldMs)}, and the lease was ${leaseTime(leaseMs)}`;
}
