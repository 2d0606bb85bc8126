import type { AcquireEvent, LockEvent } from '../../../contract/wire/event.js';
import type { Pair } from '../../../contract/wire/pair.js';
import { fitsPair, isPairGrantUs } from '../../../contract/wire/pair-bounds.js';

type Grant = Extract<AcquireEvent, { outcome: 'acquired' }>;

/**
 * Replaces the grant and the release of a hold with a pair, which is one compact array, at the grant's position. They
 * stay separate if the hold has another event in between, or if they need a field that a pair lacks.
 */
export function joinPairs(events: readonly LockEvent[]): (LockEvent | Pair)[] {
  const entries: (LockEvent | Pair)[] = [];
  /** Grants that are the latest event of their hold, by owner, with their index in `entries`. */
  const grants = new Map<string, { readonly grant: Grant; readonly index: number }>();
  for (const event of events) {
    if (event.kind === 'acquire' && event.outcome === 'acquired') {
      grants.set(event.owner, { grant: event, index: entries.length });
    } else if ('owner' in event && event.owner !== undefined) {
      const found = grants.get(event.owner);
      const pair = found && pairOf(found.grant, event);
      grants.delete(event.owner);
      if (pair) {
        entries[found.index] = pair;
        continue;
      }
    }
    entries.push(event);
  }
  return entries;
}

/**
 * Packs both events into a pair, or returns undefined if a pair cannot express them. The lock's key is omitted, because
 * the exporter needs keys only to sample locks that are still held.
 */
function pairOf(grant: Grant, release: LockEvent): Pair | undefined {
  if (release.kind !== 'release' || release.outcome !== 'released') return undefined;
  if (release.lost || release.renewals > 0) return undefined;
  if (grant.traceId !== undefined || grant.form !== undefined) return undefined;
  if (grant.serverId !== undefined || release.serverId !== undefined) return undefined;
  const { serverUs: grantUs, fence } = grant;
  const { serverUs: releasedUs, settledUs } = release;
  if (grantUs === undefined || releasedUs === undefined || settledUs === undefined) return undefined;
  const fenceOffset = fence === undefined ? null : fence - grantUs;
  const grantOffsetMs = grant.atMs - Math.floor(grantUs / 1000);
  const releaseOffsetMs = release.atMs - grant.atMs;
  const isWithinBounds =
    isPairGrantUs(grantUs) &&
    [fenceOffset ?? 0, settledUs - grantUs, releasedUs - grantUs].every((offset) => fitsPair(offset, 'us')) &&
    [grantOffsetMs, releaseOffsetMs].every((offset) => fitsPair(offset, 'ms'));
  if (!isWithinBounds) return undefined;
  return [
    grant.resource,
    grant.lock,
    grant.owner,
    fenceOffset,
    grant.mode,
    thousandths(grant.waitMs),
    grant.attempts,
    grant.leaseMs,
    grant.watchdog,
    grantUs,
    grantOffsetMs,
    thousandths(release.holdMs),
    thousandths(release.peakUse),
    thousandths(release.loopDelayMs),
    releaseOffsetMs,
    settledUs - grantUs,
    releasedUs - grantUs,
  ];
}

function thousandths(value: number): number {
  return Math.round(value * 1000);
}
