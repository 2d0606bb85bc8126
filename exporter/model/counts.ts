import { ABORT_REASONS } from '../../contract/wire/outcomes.js';

/** Defines one count, such as "failed calls", in terms of metrics, so that every consumer computes it the same way. */
export interface Count {
  /** Counters without their prefix, which are added up. */
  readonly metrics: readonly [string, ...string[]];
  /** Label filter: count only the series that have one of the values in `is`, or none of those in `isNot`. */
  readonly where?: { readonly label: string } & (
    | { readonly is: string | readonly string[] }
    | { readonly isNot: readonly string[] }
  );
  /**
   * Where the count comes from, which decides how to combine several exporters:
   * - `client`: each lock client reports to one exporter, so add the counts up.
   * - `redis`: all exporters that read a Redis see the same events, so take the largest count.
   * - `both`: an event may be reported by a client and also seen in Redis.
   */
  readonly from: 'client' | 'redis' | 'both';
}

/**
 * Reasons of calls that failed without waiting: a try that found the lock held, or a call rejected by load shedding.
 */
const REFUSED_AT_ONCE = ['contended', 'shed'] as const;

/** In resources of these kinds, a call that waits in vain for a held lock has not failed. Errors still count. */
export const EXPECTED_TIMEOUTS = {
  kinds: ['leader', 'cron', 'try'],
  reasons: ['wait_limit', 'deadline'],
} as const;

/** In resources of these kinds, the calls that find the lock held are meant to get no lock, whether they wait or not. */
export const STANDBYS = {
  kinds: ['leader', 'cron'],
  reasons: ['contended', ...EXPECTED_TIMEOUTS.reasons],
} as const;

/** The definitions of all counts. The web UI, the dashboards, the alerts and the report share them. */
export const COUNTS = {
  calls: { metrics: ['acquire_total'], from: 'both' },
  /** Calls that were refused at once. Together with `gaveUpCalls`, these are all calls that got no lock. */
  refusedCalls: {
    metrics: ['acquire_failures_total'],
    where: { label: 'reason', is: REFUSED_AT_ONCE },
    from: 'both',
  },
  gaveUpCalls: {
    metrics: ['acquire_failures_total'],
    where: { label: 'reason', isNot: REFUSED_AT_ONCE },
    from: 'both',
  },
  /**
   * Time-outs and errors. A try that finds the lock held is left out because that is normal, and an aborted call because
   * the lock is not at fault. The failure rate also leaves out {@link EXPECTED_TIMEOUTS}.
   */
  failedCalls: {
    metrics: ['acquire_failures_total'],
    where: { label: 'reason', isNot: ['contended', ...ABORT_REASONS] },
    from: 'both',
  },
  /** The part of `refusedCalls` that found the lock held. */
  contendedCalls: {
    metrics: ['acquire_failures_total'],
    where: { label: 'reason', is: 'contended' },
    from: 'both',
  },
  /** The part of `failedCalls` that reached its wait limit or its deadline. */
  timedOutCalls: {
    metrics: ['acquire_failures_total'],
    where: { label: 'reason', is: EXPECTED_TIMEOUTS.reasons },
    from: 'both',
  },
  renewals: { metrics: ['renewals_total'], from: 'both' },
  notOwned: { metrics: ['release_not_owned_total'], from: 'both' },
  /** Unlocks that returned 0 by a bug of the application, and not after a loss. */
  unmatched: { metrics: ['release_unmatched_total'], from: 'redis' },
  /** Lost locks. Reaching `maxHoldMs` is no loss. Work that then outlives its key counts under another `detected_by`. */
  lost: { metrics: ['lost_total'], where: { label: 'detected_by', isNot: ['max_hold'] }, from: 'both' },
  givenUp: { metrics: ['lost_total'], where: { label: 'detected_by', is: 'max_hold' }, from: 'client' },
  /** Holds whose lease ended before their client had released them. */
  ranOut: { metrics: ['lost_total'], where: { label: 'detected_by', is: 'deadline' }, from: 'client' },
  overlaps: { metrics: ['overlaps_total'], from: 'client' },
  splitBrains: { metrics: ['split_brains_total'], where: { label: 'certain', is: 'true' }, from: 'client' },
  likelySplitBrains: {
    metrics: ['split_brains_total'],
    where: { label: 'certain', is: 'false' },
    from: 'client',
  },
  duplicates: {
    metrics: ['duplicate_executions_total'],
    where: { label: 'absorbed', is: 'false' },
    from: 'client',
  },
  fenceRegressions: { metrics: ['fence_regressions_total'], from: 'client' },
  abandoned: { metrics: ['abandoned_total'], from: 'client' },
  zombieRenewals: { metrics: ['zombie_renewals_total'], from: 'client' },
  missingEvents: {
    metrics: ['exporter_producer_dropped_total', 'exporter_seq_gaps_total', 'exporter_events_rejected_total'],
    from: 'client',
  },
  overruns: { metrics: ['overruns_total'], from: 'redis' },
  likelyLost: { metrics: ['likely_lost_total'], from: 'redis' },
  expired: { metrics: ['observed_unreported_expired_total'], from: 'redis' },
  allExpired: { metrics: ['observed_expired_total'], from: 'redis' },
  released: { metrics: ['observed_released_total'], from: 'redis' },
  unknownEnds: { metrics: ['observed_unknown_ends_total'], from: 'redis' },
  unwatchedS: { metrics: ['unwatched_seconds_total'], from: 'redis' },
} as const satisfies Readonly<Record<string, Count>>;

/** Hold time against the lease: the share of a lease that passed before the next renewal or the release. */
export const LEASE_USE = { metric: 'lease_peak_use_ratio', quantile: 0.99 } as const;

export type CountName = keyof typeof COUNTS;
export const COUNT_NAMES = Object.keys(COUNTS) as readonly CountName[];

/** The value of each count. A count is absent if its metrics have no series. */
export type Counts = Partial<Record<CountName, number>>;

/** Whether a series with these labels belongs to the count. */
export function isCounted({ where }: Count, labels: Readonly<Record<string, string | undefined>>): boolean {
  if (where === undefined) return true;
  const value = labels[where.label] ?? '';
  if ('isNot' in where) return !where.isNot.includes(value);
  return typeof where.is === 'string' ? value === where.is : where.is.includes(value);
}

/** {@link isCounted} as matchers of PromQL. */
export function matchersOf({ where }: Count): string[] {
  if (where === undefined) return [];
  if ('is' in where)
    return [
      typeof where.is === 'string'
        ? `${where.label}="${where.is}"`
        : `${where.label}=~"${where.is.join('|')}"`,
    ];
  return [`${where.label}${where.isNot.length > 1 ? '!~' : '!='}"${where.isNot.join('|')}"`];
}

/** Why a call got no lock. Each such call has exactly one of these outcomes, and the failure rate counts only `failed`. */
export const CALL_OUTCOMES = ['failed', 'refused', 'aborted', 'standby'] as const;
export type CallOutcomes = Readonly<Record<(typeof CALL_OUTCOMES)[number], number>>;

/**
 * Splits the calls that got no lock by their outcome.
 * @param isKind whether the resource has this kind
 */
export function callOutcomes(
  countOf: (name: CountName) => number,
  isKind: (kind: string) => boolean,
): CallOutcomes {
  const refusals = STANDBYS.kinds.some(isKind) ? countOf('contendedCalls') : 0;
  const timeouts = EXPECTED_TIMEOUTS.kinds.some(isKind) ? countOf('timedOutCalls') : 0;
  // Counts that were combined over several exporters need not add up exactly.
  const without = (name: CountName, part: number) => Math.max(0, countOf(name) - part);
  return {
    failed: without('failedCalls', timeouts),
    refused: without('refusedCalls', refusals),
    aborted: without('gaveUpCalls', countOf('failedCalls')),
    standby: refusals + timeouts,
  };
}
