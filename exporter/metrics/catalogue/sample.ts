import { MS_PER_SECOND } from '../../model/basics.js';
import type { FamilyTable } from './spec.js';

const SAMPLED = { sources: ['sweep'], created: 'eager', unit: 'count' } as const;
const RESOURCE = ['store', 'resource'] as const;
const STORE = ['store'] as const;
const RESOURCE_GAUGE = { ...SAMPLED, type: 'gauge', labels: RESOURCE } as const;
const RESOURCE_COUNTER = { ...SAMPLED, labels: RESOURCE, sources: ['watch', 'sweep'] } as const;
const STORE_GAUGE = { ...SAMPLED, type: 'gauge', labels: STORE } as const;
const STORE_COUNTER = { ...SAMPLED, type: 'counter', labels: STORE } as const;
const BY_REASON = ['store', 'reason'] as const;

/**
 * Metrics that come from samples, the periodic reads of the lock keys in Redis. When a sample fails, the gauges of that
 * Redis disappear: they neither keep their last value nor show 0.
 */
export const SAMPLE_FAMILIES = {
  up: {
    ...STORE_GAUGE,
    unit: 'boolean',
    labels: BY_REASON,
    help: '1 with reason="ok" when the last sample of the store succeeded, else 0 with the reason: what Redis replied, "starting" before the first sample has ended, "stale" when none ended for too long. One series per store.',
    value: { sample: () => ({ ok: 1 }) },
  },
  watching: {
    ...STORE_GAUGE,
    sources: ['watch'],
    created: 'lazy',
    unit: 'boolean',
    labels: BY_REASON,
    help: '1 with reason="ok" while every change of a lock key is seen as it happens, else 0 with the reason: "starting", "refused" (no permission, or an older server), "lagging" (changes are read late), "overloaded" (the exporter is short of CPU, and does not count the healthy holds of the busiest resources, which the log names), "too_many_changes" (more than --watch-limit or the budget), "patterns" (no key has a literal beginning), "partly" (some keys are only scanned; the log names them), "learned" (a pattern begins with *, and the prefixes of the locks found so far are watched). Scans go on in any case. Absent unless --sample-mode is watch.',
  },
  watching_since_timestamp_seconds: {
    ...STORE_GAUGE,
    sources: ['watch'],
    created: 'lazy',
    unit: 'timestamp_seconds',
    help: 'Since when every change of a watched lock key was seen. Absent while that is not so.',
  },
  keys: {
    ...RESOURCE_GAUGE,
    help: 'Lock keys in Redis at the last sample; with --sample-mode held only those that clients of this exporter hold.',
    value: { resource: ({ keys }) => keys },
  },
  keys_without_expiry: {
    ...RESOURCE_GAUGE,
    help: 'Lock keys without an expiry at the last sample: nothing but a release or a person ends them.',
    value: { resource: ({ withoutExpiry }) => withoutExpiry },
  },
  troubled_keys: {
    ...RESOURCE_GAUGE,
    created: 'lazy',
    labels: [...RESOURCE, 'reason'],
    help: 'Locks at the last sample that need attention. reason="stuck": one holder has renewed it beyond the hold limit of its resource. reason="overdue": the same without a renewal, while three minutes of its lease are left or a hold-limit is set. reason="left_over": its holder has stopped renewing it, and much of its lease is left. reason="wrong_token": within the last 15 minutes it stayed until it expired, because the token of its release did not match. reason="deadlock": its holder is in a cycle of threads that wait for each other; only a trace that runs all the time shows that. reason="dead_waiters": it is free, and nobody in its queue takes it. reason="no_expiry": it has no expiry, although that is not usual for its library or its resource; also where the policy excuses that. Absent without any.',
    value: { blocked: ({ troubled }) => troubled },
  },
  refusing_seconds: {
    ...STORE_GAUGE,
    created: 'lazy',
    unit: 'seconds',
    labels: BY_REASON,
    help: 'Present while a master refuses writes, with the reason: out_of_memory, readonly, no_replicas or cannot_save. The value is the time for which its count of these errors has risen while it granted no lock; 0 if it has not.',
  },
  foreign_keys: {
    ...RESOURCE_GAUGE,
    created: 'lazy',
    help: 'Lock keys at the last sample about which nobody reports events, because they do not use our lock client. Also those of older clients that post to another exporter.',
    value: { standings: ({ unreported }) => unreported },
  },
  reporting_keys_without_expiry: {
    ...RESOURCE_GAUGE,
    created: 'lazy',
    help: 'Lock keys without an expiry at the last sample whose clients report events.',
    value: { standings: ({ reportingWithoutExpiry }) => reportingWithoutExpiry },
  },
  library_keys: {
    ...STORE_GAUGE,
    created: 'lazy',
    labels: ['store', 'library'],
    help: 'Lock keys at the last sample by the library that wrote them; "unknown" where the content does not say.',
    value: { sample: ({ libraries }) => libraries },
  },
  waiters: {
    ...RESOURCE_GAUGE,
    created: 'lazy',
    help: 'Callers that wait for a lock at the last sample. A lower bound, from the queues and channels of their library and from the trace. Absent where none of these shows any.',
    value: { blocked: ({ waiters }) => waiters },
  },
  earliest_expiry_timestamp_seconds: {
    ...RESOURCE_GAUGE,
    unit: 'timestamp_seconds',
    help: 'When the first of the sampled lock keys expires. Absent without a key that expires.',
    merge: Math.min,
    value: { resource: ({ earliestExpiryMs }) => toSeconds(earliestExpiryMs) },
  },
  latest_expiry_timestamp_seconds: {
    ...RESOURCE_GAUGE,
    unit: 'timestamp_seconds',
    help: 'When the last of the sampled lock keys expires. Absent without a key that expires.',
    merge: Math.max,
    value: { resource: ({ latestExpiryMs }) => toSeconds(latestExpiryMs) },
  },
  oldest_hold_seconds: {
    ...RESOURCE_GAUGE,
    unit: 'seconds',
    help: 'Time since the longest held of the sampled lock keys was first seen with its present owner: a lower bound of its age.',
    merge: Math.max,
    value: { resource: ({ oldestHoldS }) => oldestHoldS },
  },
  oldest_renewed_hold_seconds: {
    ...RESOURCE_GAUGE,
    created: 'lazy',
    unit: 'seconds',
    help: 'The same as redis_lock_oldest_hold_seconds of the locks that were seen to be renewed. Absent without any.',
    merge: Math.max,
    value: { resource: ({ oldestRenewedHoldS }) => oldestRenewedHoldS },
  },
  oldest_mutex_hold_seconds: {
    ...RESOURCE_GAUGE,
    created: 'lazy',
    unit: 'seconds',
    help: 'The same as redis_lock_oldest_hold_seconds of the keys that are taken for mutexes, so without leaders, throttles and markers. Absent without any.',
    merge: Math.max,
    value: { blocked: ({ oldestMutexHoldS }) => oldestMutexHoldS },
  },
  observed_renewals_total: {
    type: 'counter',
    ...RESOURCE_COUNTER,
    help: 'Lock keys whose expiry had moved up since they were read before, with the same owner: all renewals, whoever made them, while redis_lock_watching is 1; else a lower bound.',
    onObserved: { renew: (_, series) => series.get().inc() },
  },
  observed_handovers_total: {
    type: 'counter',
    ...RESOURCE_COUNTER,
    help: 'Lock keys that had another owner than in the previous sample: a lower bound of the locks that changed hands.',
    onObserved: { acquire: ({ isHandover }, series) => series.get().inc(Number(isHandover)) },
  },
  observed_reporting_handovers_total: {
    type: 'counter',
    ...RESOURCE_COUNTER,
    help: 'The part of redis_lock_observed_handovers_total whose new owner reports events, or may do so: an acquire should have come for each.',
    onObserved: {
      acquire: ({ isHandover, reports }, series) => series.get().inc(Number(isHandover && reports !== 'no')),
    },
  },
  observed_released_total: {
    type: 'counter',
    ...RESOURCE_COUNTER,
    help: 'Lock keys that were gone before the expiry they were last seen with: somebody deleted them. A lower bound: very short holds of one key may count as one, and not at all while another database has keys.',
    onObserved: { release: (_, series) => series.get().inc() },
  },
  observed_expired_total: {
    type: 'counter',
    ...RESOURCE_COUNTER,
    help: 'Lock keys that ended at their expiry: their holder died or overran. While redis_lock_watching is 1 these are all but the unknown ends after a stall or a failover; else those last seen with at most a tenth of their lease left, and locks last seen earlier are counted neither here nor as released.',
    onObserved: { expired: (_, series) => series.get().inc() },
  },
  observed_unknown_ends_total: {
    type: 'counter',
    ...RESOURCE_COUNTER,
    help: 'Holds whose end no source knows: they were read too late to tell, ended in a gap of the watch, may have been evicted or lost with the data of their server, expired after a stall or a failover, or were deleted by somebody else as the trace saw. Holds that a lock client reports are left out.',
    // The empty object only makes the series appear with its resource. The counter is incremented elsewhere, through
    // `countUnknownEnd`, because another source, such as MONITOR, may still show how the hold ended.
    onObserved: {},
  },
  unwatched_seconds_total: {
    type: 'counter',
    ...RESOURCE_COUNTER,
    sources: ['watch'],
    created: 'lazy',
    unit: 'seconds',
    help: 'Time in which locks of a watched resource may have been lost unseen, as while Redis could not be reached. Gaps shorter than a second are left out, and so is time in which a lock client or --trace always covered the resource. Appears with the first gap.',
  },
  observed_unreported_expired_total: {
    type: 'counter',
    ...RESOURCE_COUNTER,
    help: 'The part of redis_lock_observed_expired_total whose clients report no events, and the expiries that only the trace saw: their holders died, or worked on without the lock. Redis cannot say which. Of ShedLock, whose keys also expire by design, only holds that were watched from their grant and not written again.',
    onAny: { expired: ({ mayBeRelease }, series) => series.get().inc(Number(!mayBeRelease)) },
  },
  sample_timestamp_seconds: {
    ...STORE_GAUGE,
    unit: 'timestamp_seconds',
    help: 'When the last good sample was taken. Stays when later samples fail, so that its age can be alerted on.',
    value: { sample: ({ takenAtMs }) => takenAtMs / MS_PER_SECOND },
  },
  sample_duration_seconds: {
    ...STORE_GAUGE,
    unit: 'seconds',
    help: 'How long the last sample took.',
    value: { sample: ({ durationMs }) => durationMs / MS_PER_SECOND },
  },
  sample_truncated: {
    ...STORE_GAUGE,
    unit: 'boolean',
    help: '1 when the last sample did not read every key itself: it ran into a budget, went on where an earlier one had, or a part of it failed.',
    value: { sample: ({ truncated }) => Number(truncated) },
  },
  sample_incomplete: {
    ...STORE_GAUGE,
    created: 'lazy',
    unit: 'boolean',
    labels: BY_REASON,
    help: '1 for each reason why the last sample did not read every key itself: time_limit (its 10 s were up), max_keys (more lock keys than --sample-max-keys), unreadable_keys, node_failed (a server of the cluster did not answer), moved (another server has some keys), cluster_down (no server has them). Absent when the sample is complete.',
    value: { sample: ({ incomplete }) => Object.fromEntries(incomplete.map((reason) => [reason, 1])) },
  },
  sample_unreadable_keys: {
    ...STORE_GAUGE,
    help: 'Lock keys that the user had no permission to read at the last sample. No other metric counts them.',
    value: { sample: ({ unreadableKeys }) => unreadableKeys },
  },
  sample_failed_nodes: {
    ...STORE_GAUGE,
    help: 'Servers of a cluster that did not answer the last sample: their locks are in no number. The log names them.',
    value: { sample: ({ failedNodes }) => failedNodes },
  },
  sample_ignored_keys: {
    ...STORE_GAUGE,
    help: 'Keys with the name of a lock at the last sample that are none by their type or content, such as queues of waiters.',
    value: { sample: ({ ignoredKeys }) => ignoredKeys },
  },
  sample_skipped_total: {
    ...STORE_COUNTER,
    labels: BY_REASON,
    seeds: [['duty'], ['busy']],
    help: 'Samples that were skipped: their share of Redis’s time was spent (duty), or the previous one was still running (busy).',
  },
  sample_errors_total: {
    ...STORE_COUNTER,
    labels: BY_REASON,
    seeds: [['connection'], ['command_timeout']],
    help: 'Samples, or parts of one, that failed.',
  },
} as const satisfies FamilyTable;

function toSeconds(ms: number | undefined): number | undefined {
  return ms === undefined ? undefined : ms / MS_PER_SECOND;
}
