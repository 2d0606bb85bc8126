import type { ResourcePolicy } from '../../config/policy.js';
import type { KeyUse } from './uses.js';

/**
 * Whether the expiry of a key is a fault or intended. In every case, a holder that uses its token after the expiry
 * proves a loss.
 * - `unreleased`: the holder should have released the lock. If it is still alive, its work outlasted the lease.
 * - `unexplained`: the expiry is listed, but too few releases were seen to conclude anything from a live holder.
 * - `in_question`: all keys of the resource may be meant to expire, and the user was asked to set its `kind`.
 * - `guessed`: these keys may be meant to expire, but the alert rules may treat the resource as a mutex. It is counted
 *   as an unknown end, not as an expiry.
 * - `learned`: keys like this one are normally left to expire, while other keys of the resource are released.
 * - `meant`: the lock library or the settings say that the key is meant to expire.
 */
export type ExpiryMeaning = 'unreleased' | 'unexplained' | 'in_question' | 'guessed' | 'learned' | 'meant';

interface ExpiryFacts {
  readonly kind: ResourcePolicy['kind'];
  /** `--discover` decides the kind, and not the user. */
  readonly isKindLearned: boolean;
  /** `--discover` has asked the user for the kind. */
  readonly isKindInQuestion: boolean;
  /**
   * The resource had the kind `mutex` so recently that the alert rules, which look back in time, still treat it as one.
   */
  readonly wasMutex: boolean;
  readonly isNormallyReleased: boolean;
}

export function meaningOfExpiry({ use, isKnown }: KeyUse, facts: ExpiryFacts): ExpiryMeaning {
  const { kind, isKindLearned, wasMutex, isNormallyReleased } = facts;
  if (kind === 'cron' || (use === 'expiring' && isKnown)) return 'meant';
  if (facts.isKindInQuestion) return wasMutex && use === 'expiring' ? 'guessed' : 'in_question';
  if (isKindLearned && use === 'expiring') return kind === 'unknown' ? 'guessed' : 'learned';
  return kind === 'unknown' || (isKindLearned && !isNormallyReleased) ? 'unexplained' : 'unreleased';
}
