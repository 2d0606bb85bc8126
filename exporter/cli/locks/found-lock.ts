import { ownerDigest } from '../../../contract/lock-id.js';
import { readContent } from '../../../lua/exporter/key-content.js';
import type { LiveKey } from '../../../lua/exporter/sampling-scripts.js';
import { LIBRARIES } from '../../libraries/all.js';
import type { Holder } from '../../libraries/holders.js';
import type { Companion, HelperProblem, Library } from '../../libraries/library.js';
import { type KeyPattern, readPattern } from '../../libraries/patterns.js';
import { currentHolders, findHelper, type LockRecognizer, leftMsOf } from '../../libraries/recognizer.js';
import { US_PER_MS } from '../../model/basics.js';
import type { KeyWithCompanions } from '../../sources/keys/companions.js';

/** One holder, with the digest by which exporters and commands name it. */
export interface FoundHolder extends Holder {
  readonly owner: string;
}

/** A lock as stored in Redis, tokens included, for a user who is allowed to read it. */
export interface FoundLock extends KeyWithCompanions {
  /** The key with its secrets masked, for display. Undefined if nothing is masked. */
  readonly maskedKey?: string | undefined;
  readonly resource: string;
  readonly type: string | null;
  /** The lock library that wrote the key; undefined if it is not known. */
  readonly library: Library | undefined;
  /** Empty when the content identifies no holder, or may not be read. */
  readonly holders: readonly FoundHolder[];
  /** The holder is a client of this package that reports events to an exporter. */
  readonly isReporting: boolean;
  /** Its holders are not known, because the content was too large to read. */
  readonly isTooLarge: boolean;
  /** Set if the key is not a lock, but a library's helper key (see {@link SuspectHelper}). It then has no holders. */
  readonly helper?: SuspectHelper;
}

interface ReadLockOptions extends Pick<FoundLock, 'maskedKey'> {
  /** Names the resource of a key, as Redis stores it. */
  readonly classify: (key: Buffer) => string;
  readonly recognizer: LockRecognizer;
  /** Redis's clock. */
  readonly serverUs: number;
  /** The user selected the key, so it counts as a lock even if no library is recognised. */
  readonly isSelected: boolean;
}

/** Reads a key; undefined unless it is a lock or a suspect helper key. @param name one character for each byte */
export function readFoundLock(name: string, live: LiveKey, options: ReadLockOptions): FoundLock | undefined {
  const { recognizer, serverUs, isSelected, classify, maskedKey } = options;
  const { type } = live;
  const lock = recognizer.recognise(name, live);
  const isReporting = lock?.reports === 'yes';
  if (lock === undefined) return readHelper(name, live, options);
  if (!(isSelected || isReporting || lock.library)) return undefined;
  const holders = currentHolders(lock, serverUs / US_PER_MS);
  if (lock.library?.endsWithHolders && holders.length === 0) return undefined;
  return {
    name,
    maskedKey,
    resource: classify(Buffer.from(name, 'latin1')),
    type,
    leftMs: leftMsOf(lock, live.leftMs, serverUs / US_PER_MS),
    library: lock.library,
    holders: holders.map((holder) => ({
      owner: ownerDigest(Buffer.from(holder.token, 'latin1')),
      ...holder,
    })),
    isReporting,
    isTooLarge: lock.isTooLarge,
    waiters: undefined,
    facts: { companions: lock.library?.companions ?? [], library: lock.library?.id },
    lastSeen: { serverUs },
  };
}

function readHelper(
  name: string,
  live: LiveKey,
  { classify, serverUs, maskedKey }: ReadLockOptions,
): FoundLock | undefined {
  const helper = readSuspectHelper(name, live);
  if (helper === undefined) return undefined;
  return {
    name,
    maskedKey,
    resource: classify(Buffer.from(helper.lockKey, 'latin1')),
    type: live.type,
    leftMs: live.leftMs,
    library: helper.library,
    holders: [],
    isReporting: false,
    isTooLarge: false,
    helper,
    waiters: undefined,
    facts: { companions: helper.companions },
    lastSeen: { serverUs },
  };
}

/**
 * A key that a library keeps next to a lock, such as its queue of waiters, and that is a problem if the lock is gone.
 * `companions` are the follow-up reads that check whether it is gone.
 */
interface SuspectHelper {
  readonly library: Library;
  readonly kind: HelperProblem['kind'];
  /** The likeliest name of its lock. */
  readonly lockKey: string;
  readonly companions: readonly Companion[];
}

/** A lock or a helper key, with the results of its follow-up reads (companions). */
type CheckedKey = Pick<KeyWithCompanions, 'passedChecks' | 'waiters'> & { readonly helper?: SuspectHelper };

/** Replies of PTTL. */
const TTL = { noKey: -2, noExpiry: -1 } as const;

/** Reads a key that is not a lock; undefined unless it is a queue of waiters, or a helper key without expiry. */
function readSuspectHelper(name: string, { type, reply, leftMs }: LiveKey): SuspectHelper | undefined {
  const found = findHelper(name, readContent(type, reply));
  const problem = found?.helper.problem;
  if (found === undefined || problem === undefined) return undefined;
  const { kind } = problem;
  if (kind === 'leftover' && leftMs !== null) return undefined;
  const lockKeys = problem.lockKeysOf(name);
  // The helper is read again after its lock, because a healthy release may have removed both since the scan.
  const itself: Companion =
    kind === 'leftover'
      ? check(name, TTL.noExpiry)
      : { says: 'waiters', command: type === 'list' ? 'LLEN' : 'ZCARD', keyOf: () => name };
  const companions = [...lockKeys.map((key) => check(key, TTL.noKey)), itself];
  return { library: found.library, kind, lockKey: lockKeys[0] ?? name, companions };
}

/**
 * Decides from the follow-up reads which problem a helper key has. Undefined for a lock, and for a helper key whose
 * lock still exists.
 */
export function helperProblemOf({
  helper,
  passedChecks,
  waiters,
}: CheckedKey): HelperProblem['kind'] | undefined {
  const checks = helper?.companions.filter(({ says }) => says === 'check').length;
  return passedChecks === checks && waiters !== 0 ? helper?.kind : undefined;
}

/** Whether a list of locks includes this key: a lock, or a helper key that is a problem. */
export function isListed(lock: CheckedKey): boolean {
  return lock.helper === undefined || helperProblemOf(lock) !== undefined;
}

/** Patterns of the helper keys of these libraries that may be a problem. */
export function suspectPatterns(locksOf: readonly string[]): readonly KeyPattern[] {
  return LIBRARIES.filter(({ id }) => locksOf.includes(id))
    .flatMap(({ helpers = [] }) => helpers)
    .flatMap(({ problem }) => (problem ? [readPattern(problem.keys)] : []));
}

/** The keys of the waiter queues that libraries would keep for this lock. A queue can outlive its lock. */
export function queueKeysOf(name: string): readonly string[] {
  return LIBRARIES.filter(({ helpers }) =>
    helpers?.some(({ problem }) => problem?.kind === 'queue_without_lock'),
  )
    .flatMap(({ companions = [] }) => companions.map(({ keyOf }) => keyOf(name)))
    .filter((key) => key !== name);
}

function check(key: string, expected: number): Companion {
  return { says: 'check', command: 'PTTL', keyOf: () => key, expected };
}
