import { lockId } from '../../../contract/lock-id.js';
import type { LiveKey } from '../../../lua/sampling-scripts.js';
import type { LockFacts, ReadLock } from '../../layouts/lock-reader.js';
import type { SweptKey } from '../../ledger/ports.js';
import type { KeyspacePart } from './keyspace-part.js';

/** When keys were read. All keys of one reply share the object. */
export interface ReadingTime {
  /** Monotonic, by this machine's clock. */
  readonly monoMs: number;
  /** Redis's clock; this machine's where Redis could not be asked. */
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
  /** Remaining life at `lastSeen`; `null`: without expiry. */
  leftMs: number | null;
  /** Longest remaining life seen with the present owner: a lower bound of its lease. */
  longestLeftMs: number;
  /** First and last reading with the present owner. */
  firstSeen: ReadingTime;
  lastSeen: ReadingTime;
  /** The present hold is at least as old as this reading. Later than `firstSeen` where one owner may hold the lock again and again. */
  heldSince: ReadingTime;
  /** The present hold was renewed. */
  isRenewed: boolean;
  facts: LockFacts;
  /** Callers that wait for the lock; undefined when its library does not say. */
  waiters: number | undefined;
  /** The present hold, where its grant or a renewal was seen as it happened. */
  hold: FollowedHold | undefined;
  /** The part of the keyspace that it was last seen in, and the number of the part's sweep. */
  part: KeyspacePart;
  sweep: number;
}

/** A lock key of the present sample, for people. */
export interface SampledLock {
  /** Lock id. */
  readonly lock: string;
  readonly key: Buffer;
  readonly resource: string;
  /** Redis's name of the type. */
  readonly type: string | null;
  /** Life left now, by the last reading; `null`: without expiry. 0: it should be gone by now. */
  readonly leftMs: number | null;
  /** Digest of the owner token; `null` when the content names nobody, or is too large to read. */
  readonly owner: string | null;
  /** Redis's clock when the present owner was first seen. */
  readonly firstSeenUs: number;
  /** Redis's clock at the last reading. */
  readonly lastSeenUs: number;
  /** How long the present hold lasts at least. */
  readonly heldMs: number;
  /** Renewals of the present hold since it is watched; `null` where it is not. */
  readonly renewals: number | null;
  readonly facts: LockFacts;
  /** Callers that wait for the lock; `null` when its library does not say. */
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

/**
 * An expiry moves by the milliseconds between Redis's reading of its clock for TIME and for PTTL; a renewal moves
 * it by a good part of a lease.
 */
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
  // Written out: V8 keeps a description of its own, three times the size of the object, for each object that begins with a spread.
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
 * Updates a key by a further reading. The same owner keeps its first time; a key whose owner cannot be read keeps it as
 * long as the type stays. Returns what must have happened since the last reading, if anything: a lower bound, since two
 * renewals look like one. An owner that may hold the lock again and again has renewed it, or taken it anew: this is neither,
 * unless every change of the key is read.
 */
export function updateKey(key: KnownKey, reading: LockReading): 'renewals' | 'handovers' | undefined {
  const { owner, type, facts, time } = reading;
  const isSameOwner = owner === key.owner;
  const areReadable = owner !== null && key.owner !== null;
  const before = expiryUs(key);
  const leftMs = reading.leftMs ?? statedLeftMs(key, time);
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

/** Whether a reading shows the release of a lock whose library then only brings the expiry forward. */
export function isShortened(key: KnownKey, leftMs: number | null, { serverUs }: ReadingTime): boolean {
  if (!key.facts.staysAfterRelease || leftMs === null) return false;
  return serverUs + leftMs * 1000 < (expiryUs(key) ?? 0) - RENEWAL_TOLERANCE_US;
}

/** The life left by the key beside the lock, as it was read last, where the lock itself never expires. */
function statedLeftMs(key: KnownKey, time: ReadingTime): number | null {
  const isStated = key.facts.companions.some(({ says }) => says === 'expiry');
  const expiresUs = isStated ? expiryUs(key) : null;
  return expiresUs === null ? null : Math.max(0, (expiresUs - time.serverUs) / 1000);
}

/** The key as it is joined with events. Without lock id, which takes a SHA-256. */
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

/** The key as it is shown to people. */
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
