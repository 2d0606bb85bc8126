import { mayHaveSecret } from '../../../contract/key-ids.js';
import { clearlySaysLock, dataWordOf, saysLeader, saysLock } from '../../libraries/key-shape.js';
import type { Library } from '../../libraries/library.js';
import { hasDataContent, type KeyFamily, type KeyHistory, total } from './seen-keys.js';
import { GUESSABLE } from './token-traits.js';

/**
 * Discovery's verdict on a group of keys:
 * - `lock`: the exporter monitors them.
 * - `likely`: too little evidence. Shown to the user as a guess; a key pattern for other locks may match them.
 * - `doubtful`: shown as a guess, and no discovered key pattern may match them.
 * - `data`: not shown, and no discovered key pattern may match them.
 */
interface Judgement {
  readonly is: 'lock' | 'likely' | 'doubtful' | 'data';
  readonly reason: string;
}

/** Longest TTL typical of a lock. Sessions, one-time tokens and cache entries rarely have a shorter one. */
const SHORT_LEASE_MS = 120_000;
/**
 * Longest TTL at which keys count as locks if the evidence is weak: their value was only overwritten, or their names
 * are as random as those of one-time tokens.
 */
const VERY_SHORT_LEASE_MS = 30_000;
/** Least number of similarly named keys from which discovery draws conclusions, such as that they are a cache. */
const MANY_KEYS = 8;
const MANY_EXPIRIES = 3;

/**
 * After this many releases, keys may count as locks even if their name has a word that suggests data, like "ticket".
 */
const CLEAN_RELEASES = 20;

const DATA: Judgement = { is: 'data', reason: '' };

/** Decides by name, value and behaviour whether a group of similarly named keys are locks. */
export function judge(family: KeyFamily): Judgement {
  const { category, library, shape, keys, traced } = family;
  const doubt = saysLock(shape) ? undefined : library?.discover?.mayBeData;
  if (category === 'hash' || doubt === 'always' || (doubt && traced === 'overwritten'))
    return judgeHash(family);
  if (category === 'library') return { is: 'lock', reason: behaviourOf(keys) };
  if (traced === 'lock') return { is: 'lock', reason: 'the trace saw it released by its token' };
  if (category === 'brief') return judgeBrief(family);
  if (saysLock(shape)) return judgeNamedLock(family);
  if (category === 'data') return DATA;
  const word = isCleanlyReleased(keys) ? undefined : dataWordOf(shape);
  const isUsed = total(keys, 'released', 'renewed', 'regranted', 'replaced') > 0;
  // A key with a value like `1` or a timestamp that is never deleted is a counter or a marker, not a lock.
  if (category === 'flag' && total(keys, 'released') === 0) return DATA;
  if (!isUsed && word !== undefined) return DATA;
  if (!isUsed) return { is: 'doubtful', reason: 'a random value, but never released or renewed' };
  const behaviour = behaviourOf(keys);
  if (word !== undefined) return { is: 'doubtful', reason: `${behaviour}, but the name says "${word}"` };
  const counterEvidence = traced ? 'they are counted or overwritten' : counterEvidenceOf(family);
  if (counterEvidence !== undefined)
    return { is: 'doubtful', reason: `${behaviour}, but ${counterEvidence}` };
  return isProven(family)
    ? { is: 'lock', reason: behaviour }
    : { is: 'likely', reason: `${behaviour}, as tokens and cache entries are too` };
}

function isCleanlyReleased(keys: readonly KeyHistory[]): boolean {
  const releases = total(keys, 'released');
  return (
    releases >= CLEAN_RELEASES &&
    total(keys, 'expired') <= releases / 10 &&
    total(keys, 'replaced') <= releases
  );
}

/**
 * Lists hashes that look like a reentrant lock and are mostly deleted in time. They are never monitored unasked, because
 * MONITOR proves only string locks, and a counter that is reset behaves the same.
 */
function judgeHash({ shape, keys }: KeyFamily): Judgement {
  if (total(keys, 'released') <= total(keys, 'expired') || dataWordOf(shape) !== undefined) return DATA;
  return { is: 'doubtful', reason: `${behaviourOf(keys)}: a lock in a hash, or a counter that is reset` };
}

function judgeBrief({ shape, keys, release }: KeyFamily): Judgement {
  if (release) return { is: 'lock', reason: 'the trace saw it taken with NX, and deleted by its taker' };
  const reason = 'gone before it could be read: a very short lock, or a queue';
  const most = Math.max(...keys.map(({ missed }) => missed));
  return saysLock(shape) || most > 3 ? { is: 'likely', reason } : DATA;
}

function judgeNamedLock({ category, shape, keys, hasKeyWithoutExpiry }: KeyFamily): Judgement {
  // A changed value suggests a new holder only if it is a random token, because a counter with "lock" in its name
  // changes too.
  const replaced = category === 'token' ? total(keys, 'replaced') : 0;
  const isUsed = total(keys, 'released', 'renewed', 'regranted') + replaced > 0;
  if (isUsed || (category === 'token' && !hasKeyWithoutExpiry && clearlySaysLock(shape)))
    return { is: 'lock', reason: behaviourOf(keys) };
  const is = category === 'data' ? 'doubtful' : 'likely';
  if (hasKeyWithoutExpiry) return { is, reason: 'named like a lock, and has no expiry: it may be stuck' };
  return { is, reason: 'named like a lock, but never released or renewed' };
}

/** Describes how the keys behaved like tokens, sessions or cache entries. Undefined if they did not. */
function counterEvidenceOf({ keys }: KeyFamily): string | undefined {
  const used = keys.filter((key) => total([key], 'released', 'renewed', 'regranted', 'replaced') > 0);
  if (used.length < keys.length / 2) return 'most were written once and left, like tokens';
  const isShort = leaseOf(keys) <= SHORT_LEASE_MS;
  const releases = total(keys, 'released');
  if (!isShort && releases === 0) return 'they live long, like sessions';
  const areMostHeld =
    keys.length >= MANY_KEYS && keys.filter(({ isHeld }) => isHeld).length > keys.length * 0.7;
  const isBusy = isShort && releases >= 2 * keys.length;
  if (areMostHeld && !isBusy && leaseOf(keys) > VERY_SHORT_LEASE_MS)
    return 'most exist all the time, like cache entries';
  return undefined;
}

function isProven({ category, keys }: KeyFamily): boolean {
  const leaseMs = leaseOf(keys);
  const releases = total(keys, 'released');
  const isReused = releases > 0 && total(keys, 'regranted', 'returned') > 0;
  if (category === 'flag') return isReused && releases >= 3 && leaseMs <= SHORT_LEASE_MS;
  // A cache entry is also set again after a deletion, with its old value. So a key that is set again proves a lock only
  // if its TTL is short or its values are new.
  if (isReused && (leaseMs <= SHORT_LEASE_MS || (releases >= 3 && total(keys, 'regranted') >= 2)))
    return true;
  const hasRandomNames = keys.some(({ name }) => mayHaveSecret(name));
  // Nearly all keys must have been released, because many one-time tokens expire unused.
  const isAllReleased =
    releases >= 5 && keys.filter(({ released }) => released > 0).length >= keys.length * 0.8;
  if (isAllReleased && !isReused && (!hasRandomNames || leaseMs <= SHORT_LEASE_MS)) return true;
  if (leaseMs > (hasRandomNames ? VERY_SHORT_LEASE_MS : SHORT_LEASE_MS)) return false;
  if (releases >= 3 || total(keys, 'renewed', 'regranted') >= 2) return true;
  return leaseMs <= VERY_SHORT_LEASE_MS && total(keys, 'replaced') >= 3;
}

/** The 90th percentile of the keys' TTLs. Unlike the maximum, it ignores a single unusually long lease. */
function leaseOf(keys: readonly KeyHistory[]): number {
  const leases = keys.map(({ leaseMs }) => leaseMs).sort((a, b) => a - b);
  return leases[Math.floor((leases.length - 1) * 0.9)] ?? 0;
}

function behaviourOf(keys: readonly KeyHistory[]): string {
  const counts = {
    released: total(keys, 'released'),
    renewed: total(keys, 'renewed'),
    'taken again': total(keys, 'regranted', 'returned', 'replaced'),
    expired: total(keys, 'expired'),
    'too short to read': total(keys, 'missed'),
  };
  const seen = Object.entries(counts).filter(([, times]) => times > 0);
  return seen.map(([change, times]) => `${times} ${change}`).join(', ') || 'unchanged';
}

export type Kind = 'mutex' | 'cron' | 'leader' | 'unknown';

/**
 * The alerting policy's `kind` that fits the locks of one resource. `cron` stops expiries from being reported, so it is
 * used only for libraries known to let locks expire. Other locks that expire and are never released get `unknown`: the
 * application may intend that, or may lose them every time.
 */
export function kindOf(families: readonly KeyFamily[]): Kind {
  if (families.every(({ library }) => library?.discover?.isLeader)) return 'leader';
  if (families.every(isMeantToExpire)) return 'cron';
  const keys = families.flatMap((family) => family.keys);
  if (total(keys, 'released') > 0 || families.some(({ library }) => library?.staysAfterRelease))
    return 'mutex';
  if (total(keys, 'expired') > 0) return 'unknown';
  if (total(keys, 'renewed') === 0) return 'mutex';
  // A lock that is renewed and never released is a leader election only if it is a single key, or its name says so.
  // With an id in its name it is more likely a long job.
  const isOneLock = families.every(({ shape }) => !shape.includes('*') || saysLeader(shape));
  return isOneLock && total(keys, 'replaced') === 0 ? 'leader' : 'mutex';
}

function isMeantToExpire({ library, keys }: KeyFamily): boolean {
  return keys.every(({ name }) => library?.discover?.neverReleased?.test(name));
}

/** The lock library that wrote a group of keys; undefined if none or several fit. */
export function libraryOf(family: KeyFamily): Library | undefined {
  if (family.category !== 'token') return family.library;
  const { shape, keys } = family;
  const tokens = keys.flatMap(({ token }) => token ?? []);
  const isTokenReused =
    total(keys, 'returned') > 0 || new Set(tokens.map(({ digest }) => digest)).size < tokens.length;
  const fitting = GUESSABLE.filter(
    (library) =>
      (library.discover?.fits?.({ shape, tokens, isTokenReused }) ?? true) &&
      keys.every(({ token }) => token?.writers.includes(library)),
  );
  return fitting.length === 1 ? fitting[0] : undefined;
}

/**
 * Whether the keys may be one-time tokens, which are deleted on use just as locks are on release. Such tokens have a
 * long TTL or a word like "ticket" in their name, and no key is set again after its deletion.
 */
export function isLikeToken({ shape, keys }: KeyFamily): boolean {
  if (saysLock(shape) || total(keys, 'regranted', 'returned') > 0) return false;
  return leaseOf(keys) > SHORT_LEASE_MS || dataWordOf(shape) !== undefined;
}

/**
 * Whether keys that a discovered lock pattern matches have turned out not to be locks. A few keys with values like
 * those of the known `locks` get the benefit of the doubt, because they may be long locks that are still held.
 */
export function isDataUnderLockPattern(family: KeyFamily, locks: readonly KeyFamily[]): boolean {
  const { category, keys, traced } = family;
  const lengths = new Set(
    locks.flatMap((one) => (one.category === category ? one.keys : [])).map(({ token }) => token?.length),
  );
  if (
    hasDataContent(family) ||
    traced === 'overwritten' ||
    !keys.some(({ token }) => lengths.has(token?.length))
  )
    return true;
  return keys.length >= MANY_KEYS || total(keys, 'expired') >= MANY_EXPIRIES;
}
