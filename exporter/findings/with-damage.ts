// Derives the damage of a lost hold from its client's measurements, and from what the exporter saw of its key.

import { isFoundByTimer, type LossFacts, lastLeaseFromMs, renewedAtMs } from '../../contract/loss-cause.js';
import { EARLY_END_US } from '../../contract/wire/outcomes.js';
import { US_PER_MS } from '../model/basics.js';
import { type Cause, wasSeenRemoved } from './causes.js';
import { protectionAt, timeAt } from './damage.js';
import type { ShownFinding } from './shown-finding.js';
import type { TimelineEntry } from './timeline.js';

/**
 * A key counts as removed early only if it went this long before its holder's deadline. The client counts from its
 * request, so by Redis's clock even the release that follows a deadline can come before the end of the lease.
 */
export const EARLY_REMOVAL_MS = 500;

/** Causes that a client names when it has met its deadline, and cannot know that its key went earlier. */
const DEADLINE_CAUSES: readonly (string | null)[] = [
  'slow_work',
  'pause',
  'renewal_failed',
  'stall',
  'unknown',
] satisfies Cause[];

/**
 * Adds `damage` to a loss that our lock client has measured, and corrects its cause and its suspect time by what was
 * seen of the key. Applying it to its own result changes nothing.
 */
export function withDamage<Shown extends ShownFinding>(
  finding: Shown,
  entries: readonly TimelineEntry[],
): Shown {
  const { loss, work, kind, suspectFromUs } = finding;
  if (!loss) return finding;
  const seenMs = seenGoneMs(finding, loss, entries);
  const expiry = entries.find((entry) => entry.kind === 'expired' && entry.owner === finding.holder.owner);
  const confirmedMs = renewedAtMs(loss);
  // A renewal whose reply was lost may have kept the key for longer than the client knew.
  const leaseEndMs = Math.max(lastLeaseFromMs(loss) + loss.leaseMs, (expiry && ageOf(expiry, finding)) ?? 0);
  const isEarly = !expiry && seenMs < leaseEndMs - EARLY_REMOVAL_MS;
  if (loss.by === 'max_hold' && kind === 'lost' && !isEarly && !wasSeenRemoved(finding)) return finding;

  const noticedMs =
    loss.by === 'max_hold' || (loss.by === 'deadline' && expiry) ? Infinity : loss.sinceGrantMs;
  const goneMs = Math.max(confirmedMs, Math.min(leaseEndMs, noticedMs, seenMs));
  const phases = { confirmedMs: rounded(confirmedMs), goneMs: rounded(goneMs) };
  const goneUs = timeAt(finding, goneMs);
  return {
    ...finding,
    ...(isEarly && DEADLINE_CAUSES.includes(finding.cause) && { cause: 'deleted' }),
    // The suspect time of an overlap is defined as the other holder's grant.
    ...(kind === 'lost' &&
      goneUs !== undefined &&
      goneUs < (suspectFromUs ?? Infinity) - EARLY_END_US && { suspectFromUs: goneUs }),
    damage: {
      ...phases,
      ...(work && { endMs: rounded(endOfWorkMs(finding, loss, work.endMs)) }),
      ...(work?.committedMs !== undefined && { commit: protectionAt(phases, work.committedMs) }),
    },
  };
}

/** The hold's age when its key was first seen gone or with another holder. Infinite if that was not seen. */
function seenGoneMs(finding: ShownFinding, loss: LossFacts, entries: readonly TimelineEntry[]): number {
  const { kind, holder, serverId, suspectFromUs } = finding;
  const isProof = (entry: TimelineEntry) =>
    (entry.kind === 'overlap' || entry.kind === 'ghost_holder') && entry.owner === holder.owner;
  const ages = entries
    .filter((entry) => isProof(entry) || showsRemoval(entry, finding, loss))
    .map((entry) => ageOf(entry, finding));
  // After a reply that found the key missing, `suspectFromUs` is the last renewal, at which the key was still there.
  if (kind !== 'lost' || (loss.by === 'deadline' && wasSeenRemoved(finding)))
    ages.push(ageOf({ serverUs: suspectFromUs ?? undefined, serverId: serverId ?? undefined }, finding));
  return Math.min(...ages.map((ageMs) => (ageMs !== undefined && ageMs > 0 ? ageMs : Infinity)));
}

/** Whether a change that was seen in Redis shows the key gone, and its holder's own release cannot have caused it. */
function showsRemoval(entry: TimelineEntry, finding: ShownFinding, loss: LossFacts): boolean {
  const { kind, outcome, owner, source, atMs } = entry;
  if (source === undefined || source === 'client' || source === 'report' || owner === undefined) return false;
  const lateMs = Math.max((ageOf(entry, finding) ?? Infinity) - loss.sinceGrantMs, atMs - finding.foundAtMs);
  if (isFoundByTimer(loss) && lateMs > -EARLY_REMOVAL_MS) return false;
  // Redis shows a deletion as a release.
  if (owner === finding.holder.owner) return kind === 'release' && isOneKey(loss.form);
  return outcome === 'acquired' && loss.form === undefined;
}

/** Whether a hold of this lock type ends with the key that the exporter watches. */
export function isOneKey(form: string | undefined): boolean {
  return form !== 'read' && form !== 'redlock';
}

/** The hold's age at a time of Redis. Undefined if that time is by another server's clock than the grant. */
function ageOf(
  { serverUs, serverId }: Pick<TimelineEntry, 'serverUs' | 'serverId'>,
  { holder }: ShownFinding,
): number | undefined {
  if (serverUs === undefined || holder.grantUs === undefined) return undefined;
  const isOtherClock =
    serverId !== undefined && holder.serverId !== undefined && serverId !== holder.serverId;
  return isOtherClock ? undefined : (serverUs - holder.grantUs) / US_PER_MS;
}

function endOfWorkMs(finding: ShownFinding, loss: LossFacts, reportedMs: number): number {
  // A client's clock stops while its machine sleeps, and only `sinceGrantMs` includes that time.
  if (loss.by === 'deadline' && loss.sinceGrantMs > reportedMs) return loss.sinceGrantMs;
  // The client counts from its request, which may have waited for Redis.
  const { suspectUntilUs, serverId } = finding;
  const settledMs = ageOf(
    { serverUs: suspectUntilUs ?? undefined, serverId: serverId ?? undefined },
    finding,
  );
  return Math.min(reportedMs, settledMs ?? Infinity);
}

function rounded(ms: number): number {
  return Math.round(ms * US_PER_MS) / US_PER_MS;
}
