import { ownerDigest } from '../../contract/lock-id.js';
import { hasMinimumHold, isFiniteWork } from '../../contract/token-mark.js';
import type { LiveKey } from '../../lua/exporter/sampling-scripts.js';
import type { OwnerInfo } from '../model/events.js';
import { namedHolder } from '../model/named-holder.js';
import type { Holder } from './holders.js';
import type { Companion } from './library.js';
import { currentHolders, type KeyRecognizer, leftMsOf, type RecognisedLock } from './recognizer.js';

/** Facts about a lock from its key's content. They include no random tokens, so they are safe to keep. */
export interface LockFacts {
  /** Id of the library that wrote the lock; undefined if that is not known. */
  readonly library: string | undefined;
  readonly holders: number;
  /** Details of the owner; undefined when the content has only a token. */
  readonly owner: OwnerInfo | undefined;
  /** The library uses one token for successive holds. See `isTokenReused` in {@link Library}. */
  readonly isOwnerReused: boolean;
  /** The library may leave the key in Redis after a release, until it expires. See {@link Library}. */
  readonly staysAfterRelease: boolean;
  /** The key is a hash that admits only one holder at a time. See {@link Library}. Default false. */
  readonly isExclusiveHash?: boolean;
  /** Whether a client reports events about this lock. */
  readonly reports: RecognisedLock['reports'];
  /** Our lock client acquired the lock with `holdAtLeastMs`, so its key may stay after the release. Default false. */
  readonly hasMinimumHold?: boolean;
  /** Our lock client renews the lock for work that is meant to end, and not for a leader. Default false. */
  readonly isFiniteWork?: boolean;
  readonly companions: readonly Companion[];
  /** No holder was found, and the content was too large to read in full. See {@link RecognisedLock}. */
  readonly isTooLarge: boolean;
  /**
   * These facts were restored from saved state, which lacks the owner's details, so the next read of the key replaces
   * them. Default false.
   */
  readonly isPartial?: boolean;
}

/**
 * A lock as it was read. `owner` is the digest of one holder's token, or `null` if the content identifies no holder.
 */
export interface ReadLock {
  readonly owner: string | null;
  readonly facts: LockFacts;
  /**
   * Time until the last holder's lease ends. Replaces the key's TTL if the library stores an end time for each holder.
   */
  readonly leftMs?: number | null;
}

/** Facts of a lock whose content is unknown. */
export const UNREAD: LockFacts = {
  library: undefined,
  holders: 0,
  owner: undefined,
  isOwnerReused: false,
  staysAfterRelease: false,
  reports: 'unknown',
  companions: [],
  isTooLarge: false,
};

/** Limit of shared facts objects. Each process that uses our lock client adds a few. */
const MAX_SHARED_FACTS = 10_000;

/** Reads locks of all libraries. */
export class LockReader {
  readonly #recognizer: KeyRecognizer;
  /**
   * Shared facts objects, to save memory. Most locks store only a token, and perhaps their client's name, so within one
   * library and process their facts are equal.
   */
  readonly #plainFacts = new Map<string, LockFacts>();

  constructor(recognizer: KeyRecognizer) {
    this.#recognizer = recognizer;
  }

  /**
   * Parses a key that was read from Redis into a lock. Returns undefined for a key that is not a lock.
   * @param name one character for each byte
   * @param nowMs wall time; holders whose lease ended before it are left out
   * @param before the previous result for this key. Its owner is kept as the owner while it is still among the holders
   */
  read(name: string, live: LiveKey, nowMs: number, before?: ReadLock): ReadLock | undefined {
    const { owner } = live;
    if (owner !== null && owner === before?.owner && before.facts.holders <= 1 && !before.facts.isPartial)
      return { owner, facts: before.facts };
    const lock = this.#recognizer.recognise(name, live);
    if (lock?.isTooLarge) return { owner, facts: { ...UNREAD, library: lock.library?.id, isTooLarge: true } };
    if (lock?.content === undefined) return lock && { owner, facts: UNREAD };
    const holders = currentHolders(lock, nowMs);
    const end = lock.library?.endsWithHolders ? { leftMs: leftMsOf(lock, live.leftMs, nowMs) } : undefined;
    if (end && holders.length === 0) return undefined;
    const digests = holders.map(({ token }) => ownerDigest(Buffer.from(token, 'latin1')));
    const { content } = lock;
    const isExclusiveHash = content.type === 'hash' && lock.library?.isExclusiveHash?.(content.fields);
    const at = Math.max(0, digests.indexOf(before?.owner ?? ''));
    return {
      owner: flatDigest(digests[at]) ?? null,
      facts: this.#intern({
        library: lock.library?.id,
        holders: holders.length,
        owner: describeHolder(holders[at]),
        isOwnerReused: lock.library?.isTokenReused ?? false,
        staysAfterRelease: lock.library?.staysAfterRelease ?? false,
        reports: lock.reports,
        companions: lock.library?.companions ?? [],
        isTooLarge: false,
        ...(isExclusiveHash && { isExclusiveHash }),
        ...(holders.some(({ token }) => hasMinimumHold(token)) && { hasMinimumHold: true }),
        ...(holders.some(({ token }) => isFiniteWork(token)) && { isFiniteWork: true }),
      }),
      ...end,
    };
  }

  /** Whether the name alone shows that the key is not a lock. */
  isHelper(name: string): boolean {
    return this.#recognizer.isHelper(name);
  }

  /** For a lock that consists of several keys: maps each of them to the one key under which the lock is tracked. */
  mainKeyOf(name: string): string {
    return this.#recognizer.mainKeyOf(name);
  }

  #intern(facts: LockFacts): LockFacts {
    const { library, holders, owner, reports } = facts;
    const { app, instance, ownerInfo } = namedHolder(owner);
    if (ownerInfo !== undefined || holders !== 1) return facts;
    const name = `${library} ${reports} ${facts.hasMinimumHold} ${facts.isFiniteWork} ${app}\n${instance}`;
    const shared = this.#plainFacts.get(name);
    if (shared) return shared;
    if (this.#plainFacts.size >= MAX_SHARED_FACTS) this.#plainFacts.clear();
    this.#plainFacts.set(name, facts);
    return facts;
  }
}

/**
 * Copies a digest into a string of its own. The original is a slice of a longer string that V8 would keep alive, which
 * would triple the memory used.
 */
function flatDigest(digest: string | undefined): string | undefined {
  return digest && Buffer.from(digest, 'latin1').toString('latin1');
}

/** The details of a holder, without its token. */
export function describeHolder(holder: Holder | undefined): OwnerInfo | undefined {
  const { token: _, ...about } = holder ?? { token: '' };
  const fields = Object.entries(about).map(([name, value]) => [
    name,
    typeof value === 'string' ? Buffer.from(value, 'latin1').toString() : value,
  ]);
  return fields.length > 0 ? Object.fromEntries(fields) : undefined;
}
