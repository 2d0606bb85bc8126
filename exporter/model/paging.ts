// Defines when a lost lock pages the on-call. The alert rules, the web UI and the texts about each loss share these
// tables.

/**
 * The alerts that page for a single lost lock, and the resource settings that each requires. `needsPage`: the resource
 * must have `page: true`. `listedAs`: it must be configured or discovered, and have this kind.
 */
export const LOSS_ALERTS = {
  RedisLockSplitBrain: { needsPage: false, listedAs: undefined },
  RedisLockOverlap: { needsPage: true, listedAs: undefined },
  RedisLockFenceRegression: { needsPage: true, listedAs: undefined },
  RedisLockLost: { needsPage: true, listedAs: undefined },
  RedisLockFailover: { needsPage: true, listedAs: undefined },
  RedisLockOverrun: { needsPage: true, listedAs: 'mutex' },
} as const;
export type LossAlert = keyof typeof LOSS_ALERTS;

/** The least time for which an alert fires after the last loss: its rule's window plus its `keep_firing_for`. */
export const PAGE_OPEN_MS = 35 * 60_000;
/** The same time after a loss that joined an open page. It includes the hourly repeat, which announces that loss. */
export const JOINED_PAGE_OPEN_MS = 61 * 60_000;
/** How long such a loss is published as joined. The alert's `keep_firing_for` of 20 minutes adds the rest. */
export const JOINED_MS = JOINED_PAGE_OPEN_MS - 20 * 60_000;
/** An incident of Redis in another period of this length is a new alert, with another label `time_slot`. */
export const INCIDENT_SLOT_MS = 30 * 60_000;

const ADD_TRACE = 'use --trace auto';

/** Why a loss would not page although the settings ask for it, each with its fix. */
export const OBSTACLES = {
  not_selected: 'select these locks with --key-pattern, and leave other keys out with --ignore',
  not_watched: 'the log says why changes of their keys are not followed',
  no_evidence: 'the library shows no late holder, so count losses in the application',
  needs_trace: ADD_TRACE,
  unfollowed: 'see the log for why the trace had gaps',
  budget_spent:
    'expiries have used up the budget of the trace, so give kind: cron to keys that are meant to expire',
  replica: 'give the exporter the address of the master',
  starting: 'see the log for why Redis does not answer',
  refused: `give the Redis user +info +client|list, or ${ADD_TRACE}`,
  too_many_clients: `Redis has too many clients to list them, so ${ADD_TRACE}`,
  incomplete_list: `CLIENT LIST leaves out clients, so ${ADD_TRACE}`,
  idle_timeout: `raise the timeout of Redis above the lease, or ${ADD_TRACE}`,
  silent_host: `a host has only connections that can show no life, so ${ADD_TRACE}`,
  churn: `connections come and go, so ${ADD_TRACE}`,
  few_releases: `too few releases were seen, so wait or ${ADD_TRACE}`,
} as const;
export type Obstacle = keyof typeof OBSTACLES;

/** Reasons that need no action. `settings`: the policy or `--sample-mode` does not ask for a page. */
export const INTENDED = ['ok', 'settings'] as const;

/** The label `reason` of `redis_lock_loss_would_page`. */
export type PagingReason = (typeof INTENDED)[number] | Obstacle;
