import { busyLocks, growing, lastDays } from './capacity-history.js';
import { fullestKeys, hiddenLocks, keysToSplit } from './fullest-keys.js';
import { leases, leasesToLengthen } from './leases.js';
import type { DashboardSource } from './panel-source.js';

/**
 * The capacity dashboard. Its first screen says which keys to split and which leases to change; the rest is collapsed.
 */
export function capacityReview(): DashboardSource {
  return {
    uid: 'redis-lock-capacity',
    description:
      'For the review: which keys are fullest, how much more traffic each can take, and which lease should change.',
    from: 'now-7d',
    refresh: '',
    hiddenVariables: hiddenLocks(),
    sections: [
      { panels: [keysToSplit(), leasesToLengthen(), fullestKeys(), leases()] },
      busyLocks(),
      growing(),
      lastDays(),
    ],
  };
}
