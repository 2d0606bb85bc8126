import type { LiveKey } from '../../../lua/exporter/sampling-scripts.js';
import type { LockFacts, ReadLock } from '../../libraries/lock-reader.js';
import { expiryUs, isRenewal, type TimeSpan } from '../../model/events.js';

/** Last known state of a lock key, updated by the periodic SCAN and by Redis's change notifications. */
export interface KnownKey {
  /** The key as a latin1 string. */
  readonly name: string;
  resource: string;
  type: string | null;
  owner: string | null;
  /** TTL at `lastSeen`; `null`: without expiry. */
  leftMs: number | null;
  /** Longest TTL seen with the current owner: a lower bound of its lease. */
  longestLeftMs: number;
  /** When the exporter first and last read the key with its current owner. */
  firstSeen: ReadingTime;
  lastSeen: ReadingTime;
  /**
   * Latest possible start of the current hold. Later than `firstSeen` if the owner may have released the lock and taken
   * it again with the same token.
   */
  heldSince: ReadingTime;
  /** The current hold was renewed. */
  isRenewed: boolean;
  facts: LockFacts;
  /** Callers in the lock's queue; undefined when its library has none. */
  waiters: number | undefined;
  /** Subscribers of the lock's channels, and the monotonic time of that count. Undefined until one was seen. */
  listeners?: { readonly count: number; readonly readMs: number } | undefined;
  /** The current hold, if a change notification reported its grant or a renewal. */
  hold: FollowedHold | undefined;
  /** The node on which the key was last seen, and the number of that node's periodic SCAN run at the time. */
  part: KeyspacePart;
  sweep: number;
}

/**
 * How the latest run of the periodic SCAN ended on one node:
 * - `done`: the SCAN has been through all keys.
 * - `cut`: it stopped early, and the next run continues from its cursor.
 * - `failed`: the state of the node's keys is now unknown.
 * - `left`: the node has left the deployment, or the reader of change notifications that found the keys was closed.
 */
export type PartEnd =
  | {
      readonly kind: 'done';
      /** Redis's clock when the SCAN finished. */
      readonly serverUs: number;
      /**
       * Keys that the SCAN no longer found count as released or expired, because causes such as a restart are ruled
       * out. See `whyVanished`.
       */
      readonly isExplained: boolean;
    }
  | { readonly kind: 'cut' | 'failed' | 'left' };

/**
 * Progress of the periodic SCAN on one Redis node, independent of the other nodes. A `sweep` is one scheduled run. A
 * round is one full SCAN through all keys, and takes one or more runs. Each reader of change notifications has an
 * instance too, for the locks that no SCAN has found yet.
 */
export class KeyspacePart {
  /** Number of the current run of the periodic SCAN, from 1. */
  sweep = 0;
  /** Number of the run in which the current full SCAN started from cursor 0. */
  roundBegan = 1;
  /** Keys last seen before the SCAN run with this number are hidden, because the server's data was replaced since. */
  validFrom = 1;
  end: PartEnd = { kind: 'cut' };
  /** The server is evicting keys, so a key that is gone before its expiry may not have been released. */
  isEvicting = false;

  /** Begins a run that starts a new SCAN from cursor 0. */
  beginRound(): void {
    this.sweep += 1;
    this.roundBegan = this.sweep;
  }

  /** Begins a run that continues the SCAN from the previous run's cursor. */
  resumeRound(): void {
    this.sweep += 1;
  }

  /** Hides each key of this node until a later SCAN sees it again. Called when the server's data was replaced. */
  invalidate(): void {
    this.validFrom = this.sweep + 1;
  }
}

/** Time at which keys were read. All keys of one reply share the object. */
export interface ReadingTime {
  /** Monotonic, by this machine's clock. */
  readonly monoMs: number;
  /** Redis's clock; this machine's if Redis could not be asked. */
  readonly serverUs: number;
  readonly serverId?: string | undefined;
  /** Monotonic time at which the command was sent. Only the periodic SCAN sets it. */
  readonly sentMs?: number;
  /** The replication offset of a master that has replicas. It is read only after change notifications. */
  readonly offset?: number | undefined;
  /** Lower bound of the replication offset at the time of the change. Set only if `offset` was read long after it. */
  readonly leastOffset?: number | undefined;
}

/** A hold whose renewals and end the exporter sees through Redis's change notifications. Times are monotonic. */
interface FollowedHold {
  /**
   * - `granted`: the exporter has seen every change since the grant.
   * - `joined`: it did not see the grant in time, so the hold's duration is unknown.
   * - `released`: the hold is over, but the key stays until it expires.
   */
  state: 'granted' | 'joined' | 'released';
  readonly sinceMs: number;
  /** Time of the grant or the last renewal. */
  extendedMs: number;
  /** Time span that contains the grant or last renewal. Undefined unless this holder certainly made that write. */
  lastWrite: TimeSpan | undefined;
  /** The replication offset just after the grant or the last renewal. */
  offset?: number | undefined;
  renewals: number;
  /**
   * The key's TTL is certainly a running lease: no write since the grant or renewal can have been a release that keeps
   * the key (`holdAtLeastMs`). Set only for locks of our own client.
   */
  isLeaseCertain?: boolean;
  /** With `holdAtLeastMs`: the last write was neither the grant nor a renewal, so it was the release. */
  isRewritten?: boolean;
  /** With `holdAtLeastMs`: time of the last write that was read. */
  writtenMs?: number;
  /** The remaining TTL, if the last write shortened it. */
  shortenedToMs?: number | undefined;
  /** Largest share of a lease that passed before the next renewal. */
  peakUse: number;
}

/** Monotonic time of the expiry; `null`: without expiry. */
export function expiryMonoMs({ lastSeen, leftMs }: KnownKey): number | null {
  return leftMs === null ? null : lastSeen.monoMs + leftMs;
}

/** Whether the lease of a lock still runs at this monotonic time. */
export function isRunning(key: KnownKey, monoMs: number): boolean {
  return monoMs < (expiryMonoMs(key) ?? Number.POSITIVE_INFINITY);
}

/** A reading of a key that is a lock. */
export interface LockReading extends ReadLock {
  readonly type: string | null;
  readonly leftMs: number | null;
  readonly time: ReadingTime;
  /** The exporter gets a change notification for every write to this key, and reads the key after it. */
  readonly isFollowed?: boolean;
}

export function readingOf(
  { type, leftMs: ttlMs }: LiveKey,
  { owner, facts, leftMs = ttlMs }: ReadLock,
  time: ReadingTime,
): LockReading {
  return { type, leftMs, owner, facts, time };
}

/** The state of a key that is seen for the first time. */
export function newKey(
  { name, resource, part, sweep }: Pick<KnownKey, 'name' | 'resource' | 'part' | 'sweep'>,
  { type, owner, facts, leftMs, time }: LockReading,
): KnownKey {
  // List the fields without a spread. V8 gives each object literal that begins with a spread its own hidden class,
  // which takes three times as much memory as the object.
  return {
    name,
    resource,
    type,
    owner,
    leftMs,
    longestLeftMs: leftMs ?? 0,
    firstSeen: time,
    lastSeen: time,
    heldSince: time,
    isRenewed: false,
    facts,
    waiters: undefined,
    hold: undefined,
    part,
    sweep,
  };
}

/**
 * Updates a key with a new reading, and returns the kind of change, if any. Two renewals between readings appear as
 * one. `firstSeen` stays while owner and type are unchanged, even if the owner is unreadable. If the library reuses
 * tokens, a later expiry may be a renewal or a new hold. It then counts as a renewal only if change notifications cover
 * the key, because they would have shown a release in between.
 */
export function updateKey(key: KnownKey, reading: LockReading): 'renewals' | 'handovers' | undefined {
  const { owner, type, facts, time } = reading;
  const isSameOwner = owner === key.owner;
  const areReadable = owner !== null && key.owner !== null;
  const before = expiryUs(key);
  const leftMs = reading.leftMs ?? companionLeftMs(key, time);
  const isSameHold = isSameOwner && type === key.type;
  if (!isSameHold) {
    key.owner = owner;
    key.type = type;
    key.firstSeen = time;
    key.heldSince = time;
    key.isRenewed = false;
    key.hold = undefined;
  }
  key.longestLeftMs = isSameHold ? Math.max(key.longestLeftMs, leftMs ?? 0) : (leftMs ?? 0);
  key.leftMs = leftMs;
  key.lastSeen = time;
  key.facts = facts;
  if (!areReadable) return undefined;
  if (!isSameOwner) return 'handovers';
  if (!isRenewal(before, expiryUs(key))) return undefined;
  key.isRenewed = !facts.isOwnerReused || reading.isFollowed === true;
  if (key.isRenewed) return 'renewals';
  key.heldSince = time;
  return undefined;
}

/** Whether the key is a hash or set too large to read. It may have any number of holders, or none. */
export function isUnreadCollection({ type, facts }: Pick<KnownKey, 'type' | 'facts'>): boolean {
  return facts.isTooLarge && type !== 'string';
}

/** Number of waiters according to the lock's queue or channels in Redis; undefined if it has neither. */
export function storedWaiters({
  waiters,
  listeners,
}: Pick<KnownKey, 'waiters' | 'listeners'>): number | undefined {
  return listeners ? Math.max(listeners.count, waiters ?? 0) : waiters;
}

/** Whether the lock certainly has one holder at a time. */
export function isExclusive({ type, facts }: KnownKey): boolean {
  return type === 'string' || facts.isExclusiveHash === true;
}

export function hasCompanionExpiry({ facts }: KnownKey): boolean {
  return facts.companions.some(({ says }) => says === 'expiry');
}

/** Remaining lease of a lock whose library stores the expiry time in a second key instead of setting a TTL. */
function companionLeftMs(key: KnownKey, time: ReadingTime): number | null {
  const expiresUs = hasCompanionExpiry(key) ? expiryUs(key) : null;
  return expiresUs === null ? null : Math.max(0, (expiresUs - time.serverUs) / 1000);
}
