import { ownerDigest } from '../../contract/lock-id.js';
import { hasMinimumHold } from '../../contract/token-mark.js';
import type { LiveKey } from '../../lua/exporter/sampling-scripts.js';
import type { OwnerInfo } from '../model/events.js';
import type { Holder } from './holders.js';
import type { Companion } from './library.js';
import { currentHolders, type KeyRecognizer, leftMsOf, type RecognisedLock } from './recognizer.js';

/** Facts about a lock from its key's content. They include no random tokens, so they are safe to keep. */
export interface LockFacts {
  /** Undefined: not known. */
  readonly library: string | undefined;
  readonly holders: number;
  /** Details of the owner; undefined when the content has only a token. */
  readonly owner: OwnerInfo | undefined;
  /** See `isTokenReused` in {@link Library}. */
  readonly isOwnerReused: boolean;
  /** See {@link Library}. */
  readonly staysAfterRelease: boolean;
  /** See {@link Library}. Default false. */
  readonly isExclusiveHash?: boolean;
  /** Whether a client reports events about this lock. */
  readonly reports: RecognisedLock['reports'];
  /** Our lock client took it with `holdAtLeastMs`. Default false. */
  readonly hasMinimumHold?: boolean;
  readonly companions: readonly Companion[];
  /** See {@link RecognisedLock}. */
  readonly isTooLarge: boolean;
  /** The facts were saved without the details of the owner, so the next reading replaces them. Default false. */
  readonly isPartial?: boolean;
}

/** A lock as it was read. `owner`: digest of one of the holders; `null` when the content has none. */
export interface ReadLock {
  readonly owner: string | null;
  readonly facts: LockFacts;
  /** Replaces the TTL of the key, for a lock that ends with its holders. */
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

/** Reads locks of all libraries. */
export class LockReader {
  readonly #recognizer: KeyRecognizer;
  /** Most locks store only a token. Those of one library share one facts object, to save memory. */
  readonly #plainFacts = new Map<string, LockFacts>();

  constructor(recognizer: KeyRecognizer) {
    this.#recognizer = recognizer;
  }

  /**
   * Returns undefined for a key that is not a lock.
   * @param name one character for each byte
   * @param nowMs wall time: holds that ended before are left out
   * @param before the last reading of the same key. As long as its owner is among the holders, it stays the owner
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
      }),
      ...end,
    };
  }

  /** Whether the name alone shows that the key is not a lock. */
  isHelper(name: string): boolean {
    return this.#recognizer.isHelper(name);
  }

  /** The key that represents a lock with several keys. */
  mainKeyOf(name: string): string {
    return this.#recognizer.mainKeyOf(name);
  }

  #intern(facts: LockFacts): LockFacts {
    const { library, holders, owner, reports } = facts;
    if (owner !== undefined || holders !== 1) return facts;
    const name = `${library} ${reports} ${facts.hasMinimumHold}`;
    const shared = this.#plainFacts.get(name);
    if (shared === undefined) this.#plainFacts.set(name, facts);
    return shared ?? facts;
  }
}

/** A digest is a slice of a longer string, which V8 would retain. That would triple its memory. */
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
