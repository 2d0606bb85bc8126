import { toSeconds } from '../../../../alerts/source/routing.js';
import { longestWindow } from '../windows.js';
import { type Lint, withAlert } from './lint.js';

/** Alerts that fire at once: what they tell happened, and cannot un-happen. Kept firing at least as long as their window. */
const EVENTS = [
  ...[
    'Overlap',
    'SplitBrain',
    'Lost',
    'Failover',
    'MassLost',
    'LikelyLost',
    'FenceRegression',
    'DuplicateExecution',
    'ReleaseNotOwned',
  ],
  ...[
    'GhostHolder',
    'AbandonedTakenOver',
    'FenceRejections',
    'LastHoldNearLease',
    'WatchdogRunaway',
    'LocksExpired',
    'NotTraced',
    'Overrun',
  ],
].map((name) => `RedisLock${name}`);

/** It waits by counting minutes, because each quiet minute would restart a `for`. */
const COUNTS_MINUTES = 'RedisLockHotLockSaturated';

/** Every alert waits with `for`, or is on the short list and keeps firing. */
export const waits: Lint = {
  name: 'waits',
  check: ({ alerts }) =>
    alerts.flatMap((rule) => {
      if (rule.labels.signal === 'state')
        return rule.for === undefined && rule.alert !== COUNTS_MINUTES ? [`${rule.alert}: no for`] : [];
      if (!EVENTS.includes(rule.alert)) return [`${rule.alert}: not on the list of events`];
      const keep = toSeconds(rule.keep_firing_for ?? '0s');
      const longest = longestWindow(rule.expr);
      return keep >= longest && keep > 0 ? [] : [`${rule.alert}: keep_firing_for is shorter than the window`];
    }),
  broken: (pack) => withAlert(pack, 'RedisLockLost', { keep_firing_for: '1m' }),
};
