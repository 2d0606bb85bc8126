// A holder that uses its token long after its own release has probably worked on without the lock. A nested helper or a
// missing `await` releases too early like this.
import { describe } from './holds.js';
import { isUsual } from './release-styles.js';
import { keyOf } from './state.js';
import type { Step } from './step.js';

/** Within this time, a second release is only a repeat, and a renewal may have been in flight. */
const REPEAT_US = 1_000_000;

/**
 * Handles a release or renewal whose token belongs to no tracked holder, and may emit `early_release`. Returns whether
 * that token has recently released this lock.
 */
export function applyAfterRelease(step: Step, token: string, by: 'release' | 'renew'): boolean {
  const { lock, calls, groups, atUs } = step;
  const { group } = lock;
  const release = calls.releases.get(token);
  if (release?.hold.key !== lock.key || release.hold.db !== lock.db) return false;
  // A process that uses one token for all its locks may send it at any time, as at shutdown, which proves nothing. So
  // wait until a few releases were seen, which would have revealed reused tokens.
  const isTokenUnique = isUsual(group, 'script') && !group.reusesTokens;
  const next = lock.live.find(({ isShared, grantedUs = 0 }) => !isShared && grantedUs >= release.atUs);
  if (!isTokenUnique || next === undefined || atUs - release.atUs <= REPEAT_US) return true;
  calls.releases.delete(token);
  groups.emit(lock, {
    ...keyOf(lock, next.library),
    kind: 'early_release',
    atUs,
    by,
    released: release.hold,
    releasedUs: release.atUs,
    next: describe(lock, next),
  });
  return true;
}
