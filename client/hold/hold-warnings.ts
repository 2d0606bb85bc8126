import type { RedisReason } from '../../contract/wire/outcomes.js';
import type { Warnings } from '../warnings.js';
import type { HeldLock } from './held-lock.js';

/** Warns, once per client, of a lease that expired and was not released. */
export function warnOfUnreleased({ identity }: HeldLock, warnings: Warnings): void {
  const message = `A lease of resource "${identity.name.resource}" has expired and was not released, which counts as a lost lock. If the key is meant to stay until it expires, set holdAtLeastMs and release the lease when the work ends.`;
  warnings.give('lease_not_released', { code: 'lease_not_released', message });
}

/** Warns, once per resource, of a commit that was reported after the release of its lock. */
export function warnOfCommitAfterRelease({ identity }: HeldLock, warnings: Warnings): void {
  const { resource } = identity.name;
  const message = `committed() was called after the release of a lock of resource "${resource}", so another holder may have worked at the same time. Await all work before the release: Promise.race and Promise.all can return while other steps still run. If the write did end under the lock, call committed() right after it.`;
  warnings.give(`commit_after_release ${resource}`, { code: 'commit_after_release', message });
}

/** Warns, once per resource and cause, of a lock that stays in Redis because its release failed for good. */
export function warnOfFailedRelease(
  { identity }: HeldLock,
  cause: RedisReason | 'closed',
  warnings: Warnings,
): void {
  const { resource } = identity.name;
  const why =
    cause === 'closed'
      ? 'The connection was closed first. Await the work and close() of the lock client before you close its connection.'
      : `The release failed with the reason "${cause}". Check the connection to Redis and the ACL permissions.`;
  const message = `A lock of resource "${resource}" could not be released, so it may keep other callers out until its lease ends. ${why}`;
  warnings.give(`release_failed ${cause} ${resource}`, { code: 'release_failed', message });
}
