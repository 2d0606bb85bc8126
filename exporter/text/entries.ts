// Orders a lock's timeline by the clock of each Redis server. An entry is either an event, such as a grant, or a
// finding: a problem that the exporter detected, such as two holders at once. Entries without a Redis timestamp get an
// estimate.

import { EVENT_KINDS } from '../../contract/wire/event.js';
import { isGrant, type TimelineEntry } from '../findings/timeline.js';
import { US_PER_MS } from '../model/basics.js';

/** An entry with its time by the clock of a server. */
export interface TimedEntry {
  readonly entry: TimelineEntry;
  /** Undefined when the entry's wall time cannot be mapped to the server's clock. */
  readonly us: number | undefined;
  /** Estimated, not measured by Redis. */
  readonly approximate: boolean;
}

/** The entries of one server in the order of its clock; those without a time last. */
export interface ServerEntries {
  readonly serverId: string | undefined;
  readonly timed: readonly TimedEntry[];
  /** Entries from other servers about holds that this server granted, such as a release after a failover. */
  readonly elsewhere: readonly TimedEntry[];
}

/** Groups a timeline by server. An entry without a server id belongs to its hold's server, or to the only server. */
export function orderByServer(entries: readonly TimelineEntry[]): ServerEntries[] {
  const named = [...new Set(entries.flatMap(({ serverId }) => serverId ?? []))];
  const only = named.length === 1 ? named[0] : undefined;
  const serverIds = entries.map((entry) => entry.serverId ?? serverOfHold(entry, entries) ?? only);
  return [...new Set(serverIds)].map((serverId) => {
    const own = entries.filter((_, at) => serverIds[at] === serverId);
    const granted = new Set(own.filter(isGrant).map(({ owner }) => owner));
    const others = entries.filter((entry) => granted.has(entry.owner) && !own.includes(entry));
    // Drop the timestamps, because they come from another server's clock.
    const withoutTimes = others.map(({ serverUs: _, settledUs: __, ...entry }) => entry);
    return { serverId, timed: sortByTime(own, own), elsewhere: sortByTime(withoutTimes, own) };
  });
}

/** Whether the entry is a finding. A finding's wall time comes from the exporter, not from a client. */
export function isFinding({ kind }: TimelineEntry): boolean {
  return kind !== 'expired' && !EVENT_KINDS.some((eventKind) => eventKind === kind);
}

/**
 * Infers an entry's server from another entry of the same hold. Returns undefined if the entry has a Redis timestamp,
 * because that timestamp could come from another server's clock.
 */
function serverOfHold(
  { owner, serverUs }: TimelineEntry,
  entries: readonly TimelineEntry[],
): string | undefined {
  if (owner === undefined || serverUs !== undefined) return undefined;
  return entries.find((one) => one.owner === owner && one.serverId !== undefined)?.serverId;
}

/** Gives each entry a server time, and sorts by it. @param known entries of the server whose clock is used */
function sortByTime(entries: readonly TimelineEntry[], known: readonly TimelineEntry[]): TimedEntry[] {
  const timed = entries.map((entry) => {
    const us = entry.serverUs ?? entry.settledUs;
    if (us !== undefined) return { entry, us, approximate: false };
    return { entry, us: timeInHold(entry, known) ?? mapWallTime(entry, known), approximate: true };
  });
  return timed.sort((a, b) => (a.us ?? Number.MAX_VALUE) - (b.us ?? Number.MAX_VALUE));
}

/** Kinds whose `spanMs` begins when the client asked for the lock. */
const MEASURED_KINDS = ['lost', 'commit', 'release'];

/**
 * Estimates an entry's server time from its hold. `spanMs` is monotonic, but starts at the request, whose server time
 * is unknown, so the estimate counts back from the end of the work. Without a known end, it adds the client's wall
 * time since the grant, or `spanMs` if the wall clock has jumped.
 */
function timeInHold(entry: TimelineEntry, known: readonly TimelineEntry[]): number | undefined {
  const { kind, owner, spanMs, atMs } = entry;
  if (!MEASURED_KINDS.includes(kind) || spanMs === undefined) return undefined;
  const end = known.find((one) => one.kind === 'release' && one.owner === owner);
  if (end?.settledUs !== undefined && end.spanMs !== undefined)
    return end.settledUs - (end.spanMs - spanMs) * US_PER_MS;
  const grant = known.find((one) => isGrant(one) && one.owner === owner);
  if (grant?.serverUs === undefined) return undefined;
  const sinceMs = atMs - grant.atMs;
  const hasClockJumped = sinceMs < 0 || sinceMs > spanMs;
  return grant.serverUs + (hasClockJumped ? spanMs : sinceMs) * US_PER_MS;
}

/**
 * A finding's server time is estimated only from an event whose wall time is this close. Clock skew counts as distance.
 */
const MAX_APART_MS = 60_000;

/**
 * Converts an entry's wall time to server time, using the offset of the nearest event that has both times. That event
 * must come from the same client, unless the entry is a finding.
 */
function mapWallTime(entry: TimelineEntry, known: readonly TimelineEntry[]): number | undefined {
  const apartMs = ({ atMs }: TimelineEntry) => Math.abs(atMs - entry.atMs);
  const [nearest] = known
    .filter((one) => one.serverUs !== undefined && !isFinding(one))
    .filter((one) => isFinding(entry) || one.producer === entry.producer)
    .sort((a, b) => apartMs(a) - apartMs(b));
  if (nearest?.serverUs === undefined) return undefined;
  if (isFinding(entry) && apartMs(nearest) > MAX_APART_MS) return undefined;
  return nearest.serverUs + (entry.atMs - nearest.atMs) * US_PER_MS;
}
