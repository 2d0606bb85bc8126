import { saysLock } from '../../libraries/key-shape.js';
import { isLikeToken, libraryOf } from './judge.js';
import type { KeyFamily } from './seen-keys.js';

// Decides whether discovered keys are confirmed as locks. Until they are, an expired key pages only if MONITOR shows
// that its holder still tried to release or renew it with its token.

/**
 * Discovered keys are confirmed as locks after this many releases, if at least this share of all holds was released.
 * Keys whose name says "lock" (`named`) need fewer.
 */
const REQUIRED = { named: { releases: 3, share: 0.9 }, other: { releases: 20, share: 0.98 } };
const MANY_EXPIRIES = 3;

/** Numbers of releases and expiries of one resource's keys, from change notifications. Evictions are not releases. */
interface Ends {
  readonly released: number;
  readonly expired: number;
}

/**
 * Whether the keys are proven to be locks: by the commands seen in MONITOR, by a known library's key names or values,
 * or by a token format that only a lock library writes.
 */
export function isSureLock(family: KeyFamily): boolean {
  const { category, traced, keys } = family;
  if (category === 'library' || traced === 'lock') return true;
  const library = libraryOf(family);
  return (
    library !== undefined && !isLikeToken(family) && keys.every(({ token }) => token?.typicalOf === library)
  );
}

/**
 * Whether the keys could be ordinary data: they are not named like locks, and MONITOR showed them being deleted without
 * a check of their value.
 */
export function isDeletedLikeData({ release, shape }: KeyFamily): boolean {
  return release === 'plain' && !saysLock(shape);
}

/**
 * Whether enough of the keys were released (deleted before their expiry) to confirm them as locks. Keys that still
 * exist count as unreleased, because one-time tokens that nobody uses stay until they expire.
 * @param countOpen counts the keys that still exist; called only if the ended holds alone would confirm the locks
 */
export function areNearlyAllReleased(
  families: readonly KeyFamily[],
  { released, expired }: Ends,
  countOpen: () => number,
): boolean {
  const { releases, share } = REQUIRED[families.every(({ shape }) => saysLock(shape)) ? 'named' : 'other'];
  const isClean = (open: number) => released >= share * (released + expired + open);
  return released >= releases && !families.some(isLikeToken) && isClean(0) && isClean(countOpen());
}

/**
 * Whether keys not yet confirmed as locks have expired so often that the application may intend them to expire. One
 * expiry is enough if no key was ever released.
 */
export function mayBeMeantToExpire({ released, expired }: Ends): boolean {
  return expired >= (released === 0 ? 1 : MANY_EXPIRIES);
}
