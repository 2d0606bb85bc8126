import { lockId } from '../../../contract/lock-id.js';
import type { LiveKey } from '../../../lua/exporter/sampling-scripts.js';
import type { LockFacts, ReadLock } from '../../layouts/lock-reader.js';
import type { SweptKey } from '../../ledger/ports.js';
import type { KeyspacePart } from './keyspace-part.js';

/** When keys were read. All keys of one reply share the object. */
export interface ReadingTime {
  /** Monotonic, by this machine's clock. */
  readonly monoMs: number;
  /** Redis's clock; this machine's if Redis could not be asked. */
  readonly serverUs: number;
}

/** A hold whose changes are seen as they happen. Times are monotonic. */
export interface FollowedHold {
  /** `joined`: it began before the watch, so its length is not known. `released`: only its key is left, until the expiry. */
  state: 'granted' | 'joined' | 'released';
  readonly sinceMs: number;
  /** The grant, or the last renewal. */
  extendedMs: number;
  renewals: number;
  /** Largest share of a lease that passed before the next renewal. */
  peakUse: number;
}

/** State of a lock key from sample to sample. */
export interface KnownKey {
  /** One character for each byte. */
  readonly name: string;
  resource: string;
  type: string | null;
  owner: string | null;
  /** TTL at `lastSeen`; `null`: without expiry. */
  leftMs: number | null;
  /** Longest TTL seen with the current owner: a lower bound of its lease. */
  longestLeftMs: number;
  /** First and last reading with the current owner. */
  firstSeen: ReadingTime;
  lastSeen: ReadingTime;
  /** The current hold began no later than this. After `firstSeen` if an owner may have reused its token for a new hold. */
  heldSince: ReadingTime;
  /** The current hold was renewed. */
  isRenewed: boolean;
  facts: LockFacts;
  /** Callers that wait for the lock; undefined when its library does not store them. */
  waiters: number | undefined;
  /** The current hold, if the watch saw its grant or a renewal. */
  hold: FollowedHold | undefined;
  /** The part of the keyspace that it was last seen in, and the number of the part's sweep. */
  part: KeyspacePart;
  sweep: number;
}

/** A lock key of the current sample, as shown to users. */
export interface SampledLock {
  /** Lock id. */
  readonly lock: string;
  readonly key: Buffer;
  readonly resource: string;
  /** Redis's name of the type. */
  readonly type: string | null;
  /** Current TTL, estimated from the last reading; `null`: without expiry. 0: the key should be gone by now. */
  readonly leftMs: number | null;
  /** Digest of the owner token; `null` when the content has no holder, or is too large to read. */
  readonly owner: string | null;
  /** Redis's clock when the current owner was first seen. */
  readonly firstSeenUs: number;
  /** Redis's clock at the last reading. */
  readonly lastSeenUs: number;
  /** Lower bound of the age of the current hold. */
  readonly heldMs: number;
  /** Renewals of the current hold that the watch saw; `null` if the hold is not followed. */
  readonly renewals: number | null;
  readonly facts: LockFacts;
  /** Callers that wait for the lock; `null` when its library does not store them. */
  readonly waiters: number | null;
}

/** Monotonic time of the expiry; `null`: without expiry. */
export function expiryMonoMs({ lastSeen, leftMs }: KnownKey): number | null {
  return leftMs === null ? null : lastSeen.monoMs + leftMs;
}

/** The expiry by Redis's clock; `null`: without expiry. */
export function expiryUs({ lastSeen, leftMs }: KnownKey): number | null {
  return leftMs === null ? null : lastSeen.serverUs + leftMs * 1000;
}

/** A computed expiry jitters by the milliseconds between TIME and PTTL. A renewal moves it by much more. */
const RENEWAL_TOLERANCE_US = 20_000;

/** A reading of a key that is a lock. */
export interface LockReading extends ReadLock {
  readonly type: string | null;
  readonly leftMs: number | null;
  readonly time: ReadingTime;
  /** Every change of the key is read. */
  readonly isFollowed?: boolean;
}

export function readingOf(
  { type, leftMs }: LiveKey,
  { owner, facts }: ReadLock,
  time: ReadingTime,
): LockReading {
  return { type, leftMs, owner, facts, time };
}

/** The state of a key that is seen for the first time. */
export function newKey(
  { name, resource, part, sweep }: Pick<KnownKey, 'name' | 'resource' | 'part' | 'sweep'>,
  { type, owner, facts, leftMs, time }: LockReading,
): KnownKey {
  // No spread: V8 gives each object that begins with one its own hidden class, three times the object's size.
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
 * Updates a key with a new reading. `firstSeen` stays while owner and type are unchanged, even if the owner is
 * unreadable. Returns the change since the last reading, if any: a lower bound, because two renewals appear as one. If
 * the library reuses tokens, a later expiry may be a renewal or a new hold, and counts as neither unless every change
 * of the key is read.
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
  const now = expiryUs(key);
  if (before === null || now === null || now - before <= RENEWAL_TOLERANCE_US) return undefined;
  key.isRenewed = !facts.isOwnerReused || reading.isFollowed === true;
  if (key.isRenewed) return 'renewals';
  key.heldSince = time;
  return undefined;
}

/** Whether a reading shows a release, for libraries that release a lock by shortening its TTL. */
export function isShortened(key: KnownKey, leftMs: number | null, { serverUs }: ReadingTime): boolean {
  if (!key.facts.staysAfterRelease || leftMs === null) return false;
  return serverUs + leftMs * 1000 < (expiryUs(key) ?? 0) - RENEWAL_TOLERANCE_US;
}

export function hasCompanionExpiry({ facts }: KnownKey): boolean {
  return facts.companions.some(({ says }) => says === 'expiry');
}

/** Remaining lease of a lock without a TTL, according to the last reading of its companion key. */
function companionLeftMs(key: KnownKey, time: ReadingTime): number | null {
  const expiresUs = hasCompanionExpiry(key) ? expiryUs(key) : null;
  return expiresUs === null ? null : Math.max(0, (expiresUs - time.serverUs) / 1000);
}

/** The key as it is joined with events. Has no lock id, which would cost a SHA-256. */
export function sweptKey(key: KnownKey, nowMs: number): SweptKey {
  const { resource, owner, lastSeen, facts } = key;
  return {
    resource,
    owner,
    reports: facts.reports,
    leftMs: leftNow(key, nowMs),
    lastSeenUs: lastSeen.serverUs,
    expiresUs: expiryUs(key),
  };
}

export function sampledLock(known: KnownKey, store: string, nowMs: number): SampledLock {
  const key = Buffer.from(known.name, 'latin1');
  const { resource, type, owner, firstSeen, lastSeen, heldSince, hold, facts, waiters = null } = known;
  return {
    lock: lockId(store, key),
    key,
    resource,
    type,
    leftMs: leftNow(known, nowMs),
    owner,
    firstSeenUs: firstSeen.serverUs,
    lastSeenUs: lastSeen.serverUs,
    heldMs: Math.max(0, Math.round(nowMs - (hold?.sinceMs ?? heldSince.monoMs))),
    renewals: hold?.renewals ?? null,
    facts,
    waiters,
  };
}

function leftNow(key: KnownKey, nowMs: number): number | null {
  const expiresMs = expiryMonoMs(key);
  return expiresMs === null ? null : Math.max(0, Math.round(expiresMs - nowMs));
}
