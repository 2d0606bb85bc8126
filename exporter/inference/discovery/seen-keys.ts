import { SEGMENT_SEPARATOR } from '../../../contract/key-ids.js';
import { ownerDigest } from '../../../contract/lock-id.js';
import type { KeyReading, LiveKey } from '../../../lua/exporter/sampling-scripts.js';
import { LIBRARIES } from '../../libraries/all.js';
import { saysLock, shapeOf } from '../../libraries/key-shape.js';
import type { Library } from '../../libraries/library.js';
import { LibraryNames } from '../../libraries/names.js';
import { LockRecognizer, type RecognisedLock } from '../../libraries/recognizer.js';
import { US_PER_MS } from '../../model/basics.js';
import { unwrapped } from '../../model/serialized.js';
import { whyVanished } from '../../sources/keys/expired-or-released.js';
import type { ProvenHold } from '../trace/events.js';
import { type TokenTraits, traitsOf } from './token-traits.js';

/** Two readings of an unchanged key may give expiry times that differ by this much. A larger increase is a renewal. */
const TOLERANCE_MS = 100;
/**
 * A missing key counts as expired if it was last read this close to its expiry. Otherwise it may have been released
 * in between.
 */
const SEEN_BEFORE_EXPIRY_MS = 1500;
/**
 * A held key is reread at every poll in the `first` ms of its hold and the `last` ms before its expiry. In between, the
 * interval doubles with each read.
 */
const CLOSE_POLLS_MS = { first: 10_000, last: 4000 };

/**
 * Classification of a key by name and value:
 * - `library`: unique to one lock library.
 * - `token`: a small random value.
 * - `flag`: another small value that hand-written locks use.
 * - `hash`: an expiring hash whose only field looks like a holder with its count. Never more than a guess.
 * - `brief`: the key was gone before it could be read, or its value does not matter.
 * - `data`: anything else.
 */
type KeyCategory = 'library' | 'token' | 'flag' | 'hash' | 'brief' | 'data';

/** A family: keys of one category and one shape. A shape is a key name with `*` for each id, such as `order:*`. */
export interface KeyFamily {
  readonly shape: string;
  readonly category: KeyCategory;
  readonly library: Library | undefined;
  /** A sample of the keys. */
  readonly keys: KeyHistory[];
  /** Redis has more such keys than the sample in `keys` may hold. */
  hasMore: boolean;
  hasKeyWithoutExpiry: boolean;
  /** MONITOR has proven the keys to be locks, or they are counted or only ever written unconditionally (no NX). */
  traced?: 'lock' | 'overwritten' | undefined;
  /**
   * Evidence from MONITOR that the client which set a key also deletes it: after reading it to check its own token
   * (`compared`), or without a check (`plain`).
   */
  readonly release?: 'plain' | 'compared' | undefined;
}

/** Whether the keys count as locks only because MONITOR showed them being deleted by the clients that had set them. */
export function isFoundByDeletions({ category, release }: KeyFamily): boolean {
  return category === 'brief' && release !== undefined;
}

/** Whether the keys count as data beside a discovered lock of the same shape, because of their content. */
export function hasDataContent({ category }: KeyFamily): boolean {
  return category === 'data' || category === 'hash';
}

type Traits = Pick<KeyFamily, 'category' | 'library'> & { readonly hasNoExpiry: boolean };

export const KEYS_PER_FAMILY = 100;
export const DATA_KEYS_PER_FAMILY = 3;
/**
 * Maximum number of key families (groups such as `order:*`) and of keys in the sample. Each category of key has its own
 * limits, so that data and tokens cannot crowd out locks.
 */
export const MAX_FAMILIES = 3000;
const MAX_KEYS = 10_000;
/**
 * Maximum number of key families whose names have the same first segment. If discovery fails to recognise the ids in
 * some names, each of those keys is a family of its own, and they must not crowd out the others.
 */
const FAMILIES_PER_SEGMENT = 300;
/**
 * Number of non-lock key families admitted beyond the other limits if they share a prefix with a possible lock.
 * Discovery needs them to choose a key pattern that matches only the lock.
 */
const FAMILIES_PER_LOCK_PREFIX = 10;
const MAX_NAME_BYTES = 1024;
const MAX_SMALL_BYTES = 256;

const UNIQUE_NAMES = LIBRARIES.filter(({ hasUniqueNames }) => hasUniqueNames).map(
  (one) => new LibraryNames(one),
);

/** Whether the name alone shows that a lock library has written this key. */
export function hasLibraryName(name: string): boolean {
  return UNIQUE_NAMES.some((names) => names.isOwn(name));
}

/** The first segment of a shape, and how many families may share it. Shapes of only one segment count together. */
export function firstSegmentOf(shape: string): { readonly segment: string; readonly maxFamilies: number } {
  const [first, separator] = shape.split(SEGMENT_SEPARATOR, 2);
  return separator
    ? { segment: `${first}:`, maxFamilies: FAMILIES_PER_SEGMENT }
    : { segment: '', maxFamilies: MAX_FAMILIES / 2 };
}

/** A bounded sample of the keys of one database, with the history of those that may be locks. */
export class SeenKeys {
  readonly #recognizer = new LockRecognizer();
  readonly #families = new Map<string, KeyFamily>();
  readonly #followed = new Map<string, { readonly history: KeyHistory; readonly category: KeyCategory }>();
  readonly #lockShapes = new Set<string>();
  readonly #lockPrefixes = new Set<string>();
  /**
   * Separate size limits for keys found by SCAN and by change notifications, so that the many static keys cannot crowd
   * out the active ones.
   */
  readonly #quotas = { scan: new Quota(), change: new Quota() };
  /** Keys released since the last {@link confirmReleases}, with one entry for each release. */
  #released: KeyHistory[] = [];
  /** Number of sampled keys that a known lock library wrote. */
  locks = 0;
  /** A key that may be a lock was left out of the sample, because there are too many different key name patterns. */
  isFull = false;
  hasUnreadable = false;

  families(): readonly KeyFamily[] {
    return [...this.#families.values()];
  }

  /** Number of shapes of which a sampled key may be a lock. */
  get lockShapes(): number {
    return this.#lockShapes.size;
  }

  /** Whether this possible lock existed when it was last read. */
  isHeld(name: string): boolean {
    return this.#followed.get(name)?.history.isHeld ?? false;
  }

  isFollowed(name: string): boolean {
    return this.#followed.has(name);
  }

  /** Whether a sampled key of this shape may be a lock. */
  hasPossibleLock(shape: string): boolean {
    return this.#lockShapes.has(shape);
  }

  /**
   * Returns the longest prefix of a possible lock with which `shape` begins. A lock's prefix is its name up to the
   * first id, such as `order:` for `order:*:lock`.
   */
  lockPrefixOf(shape: string): string | undefined {
    for (let length = shape.length; length > 0; length -= 1)
      if (this.#lockPrefixes.has(shape.slice(0, length))) return shape.slice(0, length);
    return undefined;
  }

  /** The possible locks that existed when they were last read. */
  held(): KeyHistory[] {
    return [...this.#followed.values()].map(({ history }) => history).filter(({ isHeld }) => isHeld);
  }

  /**
   * Records one reading of a key.
   * @param name the key as a latin1 string
   * @param nowMs Redis's clock
   */
  add(name: string, reading: KeyReading, nowMs: number, source: 'scan' | 'change'): void {
    if (reading.state === 'unreadable') this.hasUnreadable = true;
    if (reading.state === 'gone') this.#sawFree(name, nowMs);
    if (reading.state === 'there') this.#addLive(name, reading, nowMs, this.#quotas[source]);
  }

  /**
   * Records a key that Redis reported as changed, but that was gone from every database when it was read.
   * @param databases number of databases that were read
   */
  addBrief(name: string, databases: number): void {
    if (name.length > MAX_NAME_BYTES || this.#recognizer.isHelper(name)) return;
    // Recognise a library by the key's name only if there is a single database, because a change notification does not
    // say which database had the key.
    const named = databases === 1 && saysLock(name) ? UNIQUE_NAMES.filter((names) => names.isOwn(name)) : [];
    const library = named.length === 1 ? named[0]?.library : undefined;
    const history = this.#keep(
      name,
      { category: library ? 'library' : 'brief', library, hasNoExpiry: false },
      this.#quotas.change,
    );
    if (history) history.missed += 1;
  }

  /**
   * Makes the releases counted since the last call final, or takes them back.
   * @param mayHaveEvicted Redis may have evicted keys meanwhile. Takes the releases back, because evictions look the
   * same
   */
  confirmReleases(mayHaveEvicted: boolean): void {
    if (mayHaveEvicted) for (const history of this.#released) history.released -= 1;
    if (mayHaveEvicted) for (const history of this.held()) history.mayBeEvicted = true;
    this.#released = [];
  }

  #sawFree(name: string, nowMs: number): void {
    const { history } = this.#followed.get(name) ?? {};
    if (history?.sawFree(nowMs) === 'released' && this.#released.length < MAX_KEYS)
      this.#released.push(history);
  }

  #addLive(name: string, live: LiveKey, nowMs: number, quota: Quota): void {
    const lock = this.#recognizer.recognise(name, live);
    const known = this.#followed.get(name);
    // A value of 0 or 1 is a count and not a lock's flag if it changes, or if such keys also hold other numbers.
    const value = lock?.content?.type === 'string' ? lock.content.value : '';
    const flags = NUMBER.test(value) && this.#families.get(`flag ${shapeOf(name)}`);
    if (
      flags &&
      (!FLAG.test(value) || (known?.history.isHeld && known.history.token?.digest !== ownerDigest(value)))
    )
      flags.traced = 'overwritten';
    // Treat a key that cannot be a lock as absent, because the exporter would skip it even if a key pattern matched.
    if (lock === undefined) this.#sawFree(name, nowMs);
    else if (known?.category === categoryOf(name, lock, live))
      known.history.sawHeld(lock, live.leftMs, nowMs);
    else this.#addNew(name, lock, live, nowMs, quota);
  }

  #addNew(name: string, lock: RecognisedLock, live: LiveKey, nowMs: number, quota: Quota): void {
    const category = categoryOf(name, lock, live);
    const history = this.#keep(
      name.slice(0, MAX_NAME_BYTES),
      { category, library: lock.library, hasNoExpiry: live.leftMs === null },
      quota,
    );
    if (history === undefined || category === 'data') return;
    history.sawHeld(lock, live.leftMs, nowMs);
    if (category === 'library' && !this.isFollowed(name) && this.#recognizer.mainKeyOf(name) === name)
      this.locks += 1;
    this.#followed.set(name, { history, category });
  }

  /** Adds a key to the sample of its family, and returns its history. Undefined if a limit is reached. */
  #keep(name: string, { category, library, hasNoExpiry }: Traits, quota: Quota): KeyHistory | undefined {
    const family = this.#familyOf(shapeOf(name), category, library, quota);
    if (family === undefined) return undefined;
    family.hasKeyWithoutExpiry ||= hasNoExpiry;
    const known = family.keys.find((key) => key.name === name);
    if (known) return known;
    const limit = category === 'data' ? DATA_KEYS_PER_FAMILY : KEYS_PER_FAMILY;
    const hasRoom = family.keys.length < limit && quota.take([`keys ${category}`, MAX_KEYS]);
    if (!hasRoom && family.keys.length > 0) {
      family.hasMore = true;
      return undefined;
    }
    const history = new KeyHistory(name);
    family.keys.push(history);
    return history;
  }

  #familyOf(
    shape: string,
    category: KeyCategory,
    library: Library | undefined,
    quota: Quota,
  ): KeyFamily | undefined {
    const id = `${library?.id ?? category} ${shape}`;
    const known = this.#families.get(id);
    if (known) return known;
    if (!this.#hasRoomFor(shape, category, quota)) return undefined;
    const family = { shape, category, library, keys: [], hasMore: false, hasKeyWithoutExpiry: false };
    this.#families.set(id, family);
    if (category !== 'data') this.#lockPrefixes.add(shape.split('*')[0] ?? '');
    if (category !== 'data' && category !== 'brief') this.#lockShapes.add(shape);
    return family;
  }

  #hasRoomFor(shape: string, category: KeyCategory, quota: Quota): boolean {
    const group = `${category} ${saysLock(shape)}`;
    const { segment, maxFamilies } = firstSegmentOf(shape);
    if (quota.take([group, MAX_FAMILIES], [`${group} ${segment}`, maxFamilies])) return true;
    if (category !== 'data') {
      this.isFull ||= category !== 'brief';
      return false;
    }
    const prefix = this.lockPrefixOf(shape);
    return prefix !== undefined && quota.take([`under ${prefix}`, FAMILIES_PER_LOCK_PREFIX]);
  }
}

/**
 * Builds a key family from one lock whose release was seen in MONITOR. Undefined if the exporter would not recognise
 * the key as a possible lock.
 */
export function familyOfRelease({ key, token, leaseMs }: ProvenHold): KeyFamily | undefined {
  const seen = new SeenKeys();
  const reply = Buffer.from(token, 'latin1');
  seen.add(key, { state: 'there', type: 'string', owner: null, reply, leftMs: leaseMs ?? null }, 0, 'change');
  const [family] = seen.families();
  for (const history of family?.keys ?? []) Object.assign(history, { isHeld: false, released: 1 });
  return family;
}

/** A lock token: random text, perhaps with a host or a process id, but not a number, URL, path or serialized data. */
const TOKEN = /^(?=.*[A-Za-z])(?=.*\d|.*[a-z][A-Z].*[a-z][A-Z])(?!\w+:\/\/|\/)[\w+/=:.@|#-]{8,128}$/;
/** Value of a hand-written lock: a constant, or a Unix timestamp in seconds or finer. */
const FLAG = /^(?:[01]?|true|yes|locked|lock|1\d{9}(?:\d{3}){0,3}(?:\.\d+)?)$/i;
const NUMBER = /^-?\d{1,9}(?:\.\d+)?$/;

/** Longest TTL at which a hash may be a lock although its name does not say so. Carts and sessions live longer. */
const HASH_LEASE_MS = 600_000;

function categoryOf(
  name: string,
  { library, content, holders }: RecognisedLock,
  { leftMs }: LiveKey,
): KeyCategory {
  if (name.length > MAX_NAME_BYTES) return 'data';
  if (library) return 'library';
  if (content?.type === 'string') return categoryOfString(name, unwrapped(content.value));
  if (holders.length === 1 && saysLock(name)) return 'flag';
  const isOneHolder =
    content?.type === 'hash' && content.fields.size === 1 && TOKEN.test(holders[0]?.token ?? '');
  return isOneHolder && leftMs !== null && leftMs <= HASH_LEASE_MS ? 'hash' : 'data';
}

function categoryOfString(name: string, value: string): KeyCategory {
  if (value.length > MAX_SMALL_BYTES) return 'data';
  // The second pattern accepts random tokens that have only letters.
  if (TOKEN.test(value) || /^(?=.+[A-Z])(?=.*[a-z])[A-Za-z]{16,}$/.test(value)) return 'token';
  return FLAG.test(value) || saysLock(name) ? 'flag' : 'data';
}

/** Named counters with limits, which bound the size of discovery's sample. */
class Quota {
  readonly #used = new Map<string, number>();

  /** Counts one entry in each group. Returns false and counts nothing if any group is at its limit. */
  take(...groups: readonly (readonly [name: string, limit: number])[]): boolean {
    if (groups.some(([name, limit]) => (this.#used.get(name) ?? 0) >= limit)) return false;
    for (const [name] of groups) this.#used.set(name, (this.#used.get(name) ?? 0) + 1);
    return true;
  }
}

/** Counts the changes of one sampled key. */
export class KeyHistory {
  /** The key as a latin1 string. */
  readonly name: string;
  isHeld = false;
  /** Redis has evicted keys since this one was last read. */
  mayBeEvicted = false;
  /** Times the key was deleted before its expiry. */
  released = 0;
  expired = 0;
  renewed = 0;
  /** Times the key was created again: with its previous value (`returned`), or with a new one (`regranted`). */
  returned = 0;
  regranted = 0;
  /** Times the value changed without the key being seen absent in between. */
  replaced = 0;
  /** Times the key changed, but was gone when it was read. */
  missed = 0;
  /** Longest TTL seen; infinite for a key without TTL. */
  leaseMs = 0;
  /** The last holder's token. */
  token: TokenTraits | undefined;
  #endMs = 0;
  #seenMs = 0;
  #heldSinceMs = 0;

  constructor(name: string) {
    this.name = name;
  }

  /**
   * Whether a held key should be read again. It must be read shortly before its expiry, because otherwise a release
   * could not be distinguished from an expiry.
   */
  isPollDue(nowMs: number): boolean {
    const pauseMs = this.#seenMs - this.#heldSinceMs - CLOSE_POLLS_MS.first;
    return nowMs >= Math.min(this.#seenMs + pauseMs, this.#endMs - CLOSE_POLLS_MS.last);
  }

  sawHeld({ holders, library }: RecognisedLock, leftMs: number | null, nowMs: number): void {
    const [holder] = holders;
    if (library && holder === undefined) {
      this.sawFree(nowMs);
      return;
    }
    const token = holder?.token ?? '';
    const digest = ownerDigest(token);
    const isSame = digest === this.token?.digest;
    const endMs = holder?.endsAtMs ?? nowMs + (leftMs ?? Number.POSITIVE_INFINITY);
    if (this.token !== undefined) this.#countChange(isSame ? 'same' : 'other', endMs);
    if (!isSame || !this.isHeld) this.#heldSinceMs = nowMs;
    this.isHeld = true;
    this.mayBeEvicted = false;
    if (!isSame) this.token = traitsOf(token, digest);
    this.leaseMs = Math.max(this.leaseMs, endMs - nowMs);
    this.#endMs = endMs;
    this.#seenMs = nowMs;
  }

  /**
   * Records that the key is absent. Returns whether it was released or expired; undefined if that is unknown or it was
   * absent before.
   */
  sawFree(nowMs: number): 'released' | 'expired' | undefined {
    if (!this.isHeld) return undefined;
    this.isHeld = false;
    const lastSeen = { serverUs: this.#seenMs * US_PER_MS };
    const key = { lastSeen, leftMs: this.#endMs - this.#seenMs, longestLeftMs: this.leaseMs };
    const end = whyVanished(key, (nowMs + TOLERANCE_MS) * US_PER_MS, SEEN_BEFORE_EXPIRY_MS);
    if (end === 'released' && this.mayBeEvicted) return undefined;
    if (end) this[end] += 1;
    return end;
  }

  #countChange(value: 'same' | 'other', endMs: number): void {
    if (value === 'other') this[this.isHeld ? 'replaced' : 'regranted'] += 1;
    else if (!this.isHeld) this.returned += 1;
    else if (endMs > this.#endMs + TOLERANCE_MS) this.renewed += 1;
  }
}

type Change = 'released' | 'expired' | 'renewed' | 'returned' | 'regranted' | 'replaced' | 'missed';

export function total(keys: readonly KeyHistory[], ...changes: readonly Change[]): number {
  return keys.reduce((sum, key) => changes.reduce((all, change) => all + key[change], sum), 0);
}
