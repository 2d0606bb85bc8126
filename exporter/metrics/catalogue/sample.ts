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
    help: '1 with reason="ok" if the store’s last sample succeeded. Otherwise 0, and the reason is the Redis error, "starting" (no sample has finished yet) or "stale" (none has finished for too long).',
    value: { sample: () => ({ ok: 1 }) },
  },
  watching: {
    ...STORE_GAUGE,
    sources: ['watch'],
    created: 'lazy',
    unit: 'boolean',
    labels: BY_REASON,
    help: '1 with reason="ok" while the exporter sees every change of a lock key as it happens. Otherwise 0, with the reason "starting", "refused" (no ACL permission, or Redis is too old), "lagging" (changes are read late), "overloaded" (the exporter is short of CPU, and skips the healthy holds of the busiest resources), "too_many_changes" (over --watch-limit or the budget), "patterns" (no key pattern has a fixed prefix), "partly" (some keys are only scanned) or "learned" (a pattern begins with *, so only the prefixes found so far are watched). The log names the skipped resources and keys. Absent unless --sample-mode is watch.',
  },
  watching_since_timestamp_seconds: {
    ...STORE_GAUGE,
    sources: ['watch'],
    created: 'lazy',
    unit: 'timestamp_seconds',
    help: 'Time since which the exporter has seen every change of the watched keys. Absent while it misses changes.',
  },
  keys: {
    ...RESOURCE_GAUGE,
    help: 'Lock keys in Redis at the last sample. With --sample-mode held, only the keys that this exporter’s lock clients hold.',
    value: { resource: ({ keys }) => keys },
  },
  keys_without_expiry: {
    ...RESOURCE_GAUGE,
    help: 'Lock keys without an expiry at the last sample.',
    value: { resource: ({ withoutExpiry }) => withoutExpiry },
  },
  troubled_keys: {
    ...RESOURCE_GAUGE,
    created: 'lazy',
    labels: [...RESOURCE, 'reason'],
    help: 'Locks that needed attention at the last sample, by reason. Absent if there are none.',
    value: { blocked: ({ troubled }) => troubled },
  },
  refusing_seconds: {
    ...STORE_GAUGE,
    created: 'lazy',
    unit: 'seconds',
    labels: BY_REASON,
    help: 'Time for which a master has kept returning write errors and has granted no lock, or else 0. The reason is out_of_memory, readonly, no_replicas or cannot_save. Present only while a master refuses writes.',
  },
  foreign_keys: {
    ...RESOURCE_GAUGE,
    created: 'lazy',
    help: 'Lock keys at the last sample that do not use our lock client.',
    value: { standings: ({ unreported }) => unreported },
  },
  reporting_keys_without_expiry: {
    ...RESOURCE_GAUGE,
    created: 'lazy',
    help: 'Lock keys at the last sample that have no expiry, and whose lock clients report events.',
    value: { standings: ({ reportingWithoutExpiry }) => reportingWithoutExpiry },
  },
  library_keys: {
    ...STORE_GAUGE,
    created: 'lazy',
    labels: ['store', 'library'],
    help: 'Lock keys at the last sample, by the library that wrote them, or "unknown".',
    value: { sample: ({ libraries }) => libraries },
  },
  waiters: {
    ...RESOURCE_GAUGE,
    created: 'lazy',
    help: 'Callers that were waiting for a lock at the last sample. A lower bound. Absent if none were seen.',
    value: { blocked: ({ waiters }) => waiters },
  },
  earliest_expiry_timestamp_seconds: {
    ...RESOURCE_GAUGE,
    unit: 'timestamp_seconds',
    help: 'Time at which the first sampled lock key expires. Absent if no key has an expiry.',
    merge: Math.min,
    value: { resource: ({ earliestExpiryMs }) => toSeconds(earliestExpiryMs) },
  },
  latest_expiry_timestamp_seconds: {
    ...RESOURCE_GAUGE,
    unit: 'timestamp_seconds',
    help: 'Time at which the last sampled lock key expires. Absent if no key has an expiry.',
    merge: Math.max,
    value: { resource: ({ latestExpiryMs }) => toSeconds(latestExpiryMs) },
  },
  oldest_hold_seconds: {
    ...RESOURCE_GAUGE,
    unit: 'seconds',
    help: 'Age of the oldest sampled hold. A lower bound, because it counts from when the exporter first saw the hold.',
    merge: Math.max,
    value: { resource: ({ oldestHoldS }) => oldestHoldS },
  },
  oldest_renewed_hold_seconds: {
    ...RESOURCE_GAUGE,
    created: 'lazy',
    unit: 'seconds',
    help: 'Like redis_lock_oldest_hold_seconds, but only for renewed locks. Absent if there are none.',
    merge: Math.max,
    value: { resource: ({ oldestRenewedHoldS }) => oldestRenewedHoldS },
  },
  oldest_mutex_hold_seconds: {
    ...RESOURCE_GAUGE,
    created: 'lazy',
    unit: 'seconds',
    help: 'Like redis_lock_oldest_hold_seconds, but without leaders, throttles and job markers. Absent if no mutex is held.',
    merge: Math.max,
    value: { blocked: ({ oldestMutexHoldS }) => oldestMutexHoldS },
  },
  observed_renewals_total: {
    type: 'counter',
    ...RESOURCE_COUNTER,
    help: 'Renewals seen in Redis, whoever sent them. A lower bound unless redis_lock_watching is 1.',
    onObserved: { renew: (_, series) => series.get().inc() },
  },
  observed_handovers_total: {
    type: 'counter',
    ...RESOURCE_COUNTER,
    help: 'Times that a lock key had a different holder than in the previous sample. A lower bound.',
    onObserved: { acquire: ({ isHandover }, series) => series.get().inc(Number(isHandover)) },
  },
  observed_reporting_handovers_total: {
    type: 'counter',
    ...RESOURCE_COUNTER,
    help: 'The part of redis_lock_observed_handovers_total whose new holder may report events.',
    onObserved: {
      acquire: ({ isHandover, reports }, series) => series.get().inc(Number(isHandover && reports !== 'no')),
    },
  },
  observed_released_total: {
    type: 'counter',
    ...RESOURCE_COUNTER,
    help: 'Lock keys that were deleted before their expiry. A lower bound: very short holds of one key may count as one, and are not counted while another database has keys.',
    onObserved: { release: (_, series) => series.get().inc() },
  },
  observed_expired_total: {
    type: 'counter',
    ...RESOURCE_COUNTER,
    help: 'Lock keys that expired, because their holder died or took too long. Expiries after a Redis stall or a failover count as unknown ends instead. Unless redis_lock_watching is 1, a key counts only if it was last seen in the final tenth of its lease. Other expired keys then count neither here nor as released.',
    onObserved: { expired: (_, series) => series.get().inc() },
  },
  observed_unknown_ends_total: {
    type: 'counter',
    ...RESOURCE_COUNTER,
    help: 'Holds whose outcome is unknown, for example because the key ended while it was not watched, may have been evicted, or was deleted by somebody else. Holds that a lock client reports are left out.',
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
    help: 'Time in which a watched resource may have lost locks unnoticed, for example while Redis was unreachable. Gaps under a second do not count, nor does time that a lock client or --trace always covered. Appears with the first gap.',
  },
  observed_unreported_expired_total: {
    type: 'counter',
    ...RESOURCE_COUNTER,
    help: 'Expired locks that no lock client reports, including those that only the trace saw. ShedLock’s keys also expire by design, so they count only if they were watched from their grant and never rewritten.',
    onAny: { expired: ({ mayBeRelease }, series) => series.get().inc(Number(!mayBeRelease)) },
  },
  sample_timestamp_seconds: {
    ...STORE_GAUGE,
    unit: 'timestamp_seconds',
    help: 'Time of the last successful sample. It stays when later samples fail, so you can alert on its age.',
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
    help: '1 if the last sample did not read every key.',
    value: { sample: ({ truncated }) => Number(truncated) },
  },
  sample_incomplete: {
    ...STORE_GAUGE,
    created: 'lazy',
    unit: 'boolean',
    labels: BY_REASON,
    help: '1 for each reason why the last sample did not read every key: time_limit (10 s), max_keys (--sample-max-keys), unreadable_keys, node_failed (a cluster node did not reply), moved (some keys are on another node) or cluster_down (no node serves some keys). Absent if the sample was complete.',
    value: { sample: ({ incomplete }) => Object.fromEntries(incomplete.map((reason) => [reason, 1])) },
  },
  sample_unreadable_keys: {
    ...STORE_GAUGE,
    help: 'Lock keys that the Redis user was not allowed to read at the last sample. No other metric counts them.',
    value: { sample: ({ unreadableKeys }) => unreadableKeys },
  },
  sample_failed_nodes: {
    ...STORE_GAUGE,
    help: 'Cluster nodes that did not reply at the last sample, so their locks are not counted. The log names the nodes.',
    value: { sample: ({ failedNodes }) => failedNodes },
  },
  sample_ignored_keys: {
    ...STORE_GAUGE,
    help: 'Keys at the last sample that are named like locks but hold other data, such as queues of waiters.',
    value: { sample: ({ ignoredKeys }) => ignoredKeys },
  },
  sample_skipped_total: {
    ...STORE_COUNTER,
    labels: BY_REASON,
    seeds: [['duty'], ['busy']],
    help: 'Samples that were skipped, because --sample-duty was used up (duty) or the previous sample was still running (busy).',
  },
  sample_errors_total: {
    ...STORE_COUNTER,
    labels: BY_REASON,
    seeds: [['connection'], ['command_timeout']],
    help: 'Samples that failed, wholly or in part.',
  },
} as const satisfies FamilyTable;

function toSeconds(ms: number | undefined): number | undefined {
  return ms === undefined ? undefined : ms / MS_PER_SECOND;
}
