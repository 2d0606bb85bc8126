import { MS_PER_SECOND } from '../../model/basics.js';
import { LAST_EVENT_METRIC } from '../../model/paging-events.js';
import { COUNT, RESOURCE } from './events.js';
import { type FamilyTable, OVERLAP_SECONDS } from './spec.js';

const LAZY = { ...COUNT, created: 'lazy' } as const;
const GAUGE = { ...LAZY, type: 'gauge' } as const;
const HOT = { ...GAUGE, labels: [...RESOURCE, 'lock'] } as const;
const HOT_OR_WATCHED = { ...HOT, sources: ['client', 'trace_always', 'watch'] } as const;

/** Metrics that the exporter derives by combining lock events with what it reads from Redis. */
export const LEDGER_FAMILIES = {
  holders: {
    ...GAUGE,
    help: 'Locks that clients report as held.',
    value: { holders: ({ holders }) => holders },
  },
  unsure_holders: {
    ...GAUGE,
    help: 'Holders of clients whose full set of holds is not known, after a restart of the exporter or a gap in their batches: ghosts among them are not found. Part of redis_lock_holders.',
    value: { holders: ({ unsure }) => unsure },
  },
  overlap_seconds: {
    type: 'histogram',
    ...LAZY,
    unit: 'seconds',
    buckets: OVERLAP_SECONDS,
    help: "Length of an overlap: from the first grant to another until the late work settled, by Redis's clock, also where the other settled before it; approximate where an end is not known. Observed when an overlap is over; fewer than redis_lock_overlaps_total where a holder never reported its end.",
    on: { overlap_end: ({ lengthMs }, series) => series.get().observe(lengthMs / MS_PER_SECOND) },
  },
  split_brains_total: {
    type: 'counter',
    ...COUNT,
    labels: ['store', 'certain'],
    seeds: [['true'], ['false']],
    help: "Times that two masters of the store granted the same lock to two holders: an old master still serves some clients. certain true: the order of the servers' replies proves it. false: only likely, since the clocks of the two servers may differ by more than the overlap was long; one that is proven only later counts as both.",
    on: { split_brain: ({ certain }, series) => series.get(String(certain)).inc() },
  },
  ghost_holders_total: {
    type: 'counter',
    ...COUNT,
    help: 'Locks that a client reported as held after Redis had lost them: found by a sample on the master before the client knew. Once per hold.',
    on: { ghost_holder: (_, series) => series.get().inc() },
  },
  overruns_total: {
    type: 'counter',
    ...LAZY,
    sources: ['watch'],
    help: 'Locks that no client reports and that expired while their holder was alive: its process used a lock afterwards or, with --watch-connections, no client of Redis went away. A lower bound. Absent where neither can be seen, and 0 for resources of the kinds cron and unknown.',
  },
  likely_lost_total: {
    type: 'counter',
    ...LAZY,
    sources: ['trace', 'watch'],
    help: 'Holds that were probably lost: they were open at a failover and missing on the new master, their traced connection came back after their end with a command that another caller may have sent, or their holder came back after its own release. None of these is proof, so no alert pages on it. A hold whose loss is proven later also counts in redis_lock_lost_total.',
  },
  release_unmatched_total: {
    type: 'counter',
    ...LAZY,
    sources: ['trace_always'],
    labels: ['store', 'resource', 'cause'],
    help: 'Traced releases that freed nothing although no lock was lost: "unlock returned 0" by a bug of the application. cause="wrong_token": the holder probably sent another token than it stored. cause="not_holder": the caller never had the lock, or had already released it. A library’s clean-up after a refusal does not count. No alert pages on it.',
  },
  orphan_keys: {
    ...GAUGE,
    help: 'Lock keys at the last sample whose owner was reported here, and whose client missed three heartbeats or shut down.',
    value: { standings: ({ orphans }) => orphans },
  },
  zombie_renewals_total: {
    type: 'counter',
    ...LAZY,
    help: "Times that a lock key's expiry was seen to rise, from the second rise on, after its owner had released it or shut down: a lower bound.",
    on: { zombie_renewal: (_, series) => series.get().inc() },
  },
  abandoned_total: {
    type: 'counter',
    ...COUNT,
    labels: [...RESOURCE, 'taken_over'],
    seeds: [['false'], ['true']],
    help: 'Holds whose client fell silent and stayed so beyond the end of the lease, without a release or a shutdown; not where the key was seen gone before the lease ended. taken_over true: another was granted the lock meanwhile, and the key was seen shortly before the lease ended, so that it was not given back; never without sampling. A hold that is taken over only after it was counted as false counts as true as well, so the two are not to be added. A dead client and one that cannot reach the exporter look alike.',
    on: { abandoned: ({ takenOver }, series) => series.get(String(takenOver)).inc() },
  },
  fence_regressions_total: {
    type: 'counter',
    ...COUNT,
    help: "Grants whose fencing token is not above that of an earlier grant, ordered by Redis's clock within one server.",
    on: { fence_regression: (_, series) => series.get().inc() },
  },
  [LAST_EVENT_METRIC]: {
    ...GAUGE,
    sources: ['client', 'trace', 'watch'],
    unit: 'timestamp_seconds',
    labels: [...RESOURCE, 'kind'],
    help: 'Time of the last event that pages, by the exporter’s own clock. Absent before the first one, and never held back, so one scrape is enough. The kinds are lost (not at maxHoldMs, and not with detected_by="failover"), failover, overrun, overlap, split_brain (if certain), fence_regression and duplicate (if not absorbed). A loss in a restart, failover, flush or outage of Redis is also shown with the kind incident. Two exporters may show the same event.',
  },
  // The `hot_*` gauges cover at most ten locks at a time. The help of `hot_busy_ratio` says how they are chosen.
  hot_attempts: {
    ...HOT,
    help: 'Commands sent in the last full minute to get one of the ten hottest locks. Above the true number by at most the share that /api/v1/hot shows.',
    value: { hotLock: ({ attempts }) => attempts ?? undefined },
  },
  hot_contended_ratio: {
    ...HOT,
    sources: ['client', 'trace_always'],
    unit: 'ratio',
    help: 'Share of the attempts on a hot lock in the last full minute that met a holder.',
    value: { hotLock: ({ contendedRatio }) => contendedRatio ?? undefined },
  },
  hot_holds: {
    ...HOT_OR_WATCHED,
    help: 'Holds of a hot lock that ended in the last full minute.',
    value: { hotLock: ({ holds }) => holds },
  },
  hot_busy_ratio: {
    ...HOT_OR_WATCHED,
    unit: 'ratio',
    help: 'Share of the last full minute in which a hot lock was held, running holds counted up to its end. The ten hot locks are chosen in turn by this share, by attempts or grants, by refused attempts, and by calls that gave up.',
    value: { hotLock: ({ busyRatio }) => busyRatio },
  },
  hot_key_info: {
    ...HOT_OR_WATCHED,
    unit: 'info',
    labels: [...RESOURCE, 'lock', 'key'],
    help: 'The key of a lock that has been among the ten hottest for three minutes in a row. Only for the resources of --publish-hot-keys. Session ids are masked, and a long key is cut.',
  },
  hot_hold_seconds: {
    ...HOT_OR_WATCHED,
    unit: 'seconds',
    help: 'Mean work of the holds of a hot lock that ended in the last full minute. Absent when none did.',
    value: { hotLock: ({ meanHoldMs }) => (meanHoldMs === null ? undefined : meanHoldMs / MS_PER_SECOND) },
  },
  hot_gave_up_calls: {
    ...HOT,
    help: 'Calls in the last full minute that did not get a hot lock because it was held, with or without waiting. Always 0 for a resource of the kind try.',
    value: { hotLock: ({ gaveUpCalls }) => gaveUpCalls },
  },
  hot_longest_hold_seconds: {
    ...HOT,
    unit: 'seconds',
    help: 'The longest hold of a hot lock that ran in the last full minute, counted from its grant. One that was not released counts only from 5 s on.',
    value: { hotLock: ({ longestHoldMs }) => longestHoldMs && longestHoldMs / MS_PER_SECOND },
  },
} as const satisfies FamilyTable;
