import { MS_PER_SECOND } from '../../model/basics.js';
import { JOINED_METRIC, LAST_EVENT_METRIC } from '../../model/paging-events.js';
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
    help: 'Locks that lock clients report as held.',
    value: { holders: ({ holders }) => holders },
  },
  unsure_holders: {
    ...GAUGE,
    help: 'The part of redis_lock_holders whose client’s list of holds is incomplete, after an exporter restart or a missing batch. Samples cannot detect the loss of these locks.',
    value: { holders: ({ unsure }) => unsure },
  },
  overlap_seconds: {
    type: 'histogram',
    ...LAZY,
    unit: 'seconds',
    buckets: OVERLAP_SECONDS,
    help: 'Time from the grant to a second holder until the first holder’s work ended, even if the second finished earlier. The time can be approximate. An overlap is left out if a holder never reports its end.',
    on: { overlap_end: ({ lengthMs }, series) => series.get().observe(lengthMs / MS_PER_SECOND) },
  },
  split_brains_total: {
    type: 'counter',
    ...COUNT,
    labels: ['store', 'certain'],
    seeds: [['true'], ['false']],
    help: 'Times that two masters granted the same lock to two holders. certain="true": the order of their replies proves it. certain="false": a difference between their clocks could also explain it. A case that is proven later counts under both values.',
    on: { split_brain: ({ certain }, series) => series.get(String(certain)).inc() },
  },
  ghost_holders_total: {
    type: 'counter',
    ...COUNT,
    help: 'Lost locks that a sample of the master found before their lock client noticed, counted once per hold.',
    on: { ghost_holder: (_, series) => series.get().inc() },
  },
  overruns_total: {
    type: 'counter',
    ...LAZY,
    sources: ['watch'],
    help: 'Locks that expired while their holder seemed alive, and that no lock client reports. A lower bound. Absent if the exporter cannot tell whether holders are alive, and 0 for the kinds cron and unknown.',
  },
  likely_lost_total: {
    type: 'counter',
    ...LAZY,
    sources: ['trace', 'watch'],
    help: 'Locks that were probably lost, which does not page. If the loss is proven later, it also counts in redis_lock_lost_total.',
  },
  release_unmatched_total: {
    type: 'counter',
    ...LAZY,
    sources: ['trace_always'],
    labels: ['store', 'resource', 'cause'],
    help: 'Traced releases that returned 0 because of a bug in the application, although no lock was lost. They do not page. cause="wrong_token": the holder probably sent a different token than it stored. cause="not_holder": the caller did not have the lock.',
  },
  orphan_keys: {
    ...GAUGE,
    help: 'Lock keys at the last sample whose lock client reported to this exporter, and then shut down or missed three heartbeats.',
    value: { standings: ({ orphans }) => orphans },
  },
  zombie_renewals_total: {
    type: 'counter',
    ...LAZY,
    help: 'Renewals of a lock after its holder had released it or shut down. A lower bound.',
    on: { zombie_renewal: (_, series) => series.get().inc() },
  },
  abandoned_total: {
    type: 'counter',
    ...COUNT,
    labels: [...RESOURCE, 'taken_over'],
    seeds: [['false'], ['true']],
    help: 'Holds whose lock client stayed silent past the end of the lease, because it died or cannot reach the exporter. taken_over="true": a sample saw the key shortly before it expired, and another holder then got the lock. A hold can count under both values, so do not add them.',
    on: { abandoned: ({ takenOver }, series) => series.get(String(takenOver)).inc() },
  },
  fence_regressions_total: {
    type: 'counter',
    ...COUNT,
    help: 'Grants whose fencing token was not higher than that of an earlier grant.',
    on: { fence_regression: (_, series) => series.get().inc() },
  },
  [LAST_EVENT_METRIC]: {
    ...GAUGE,
    sources: ['client', 'trace', 'watch'],
    unit: 'timestamp_seconds',
    labels: [...RESOURCE, 'kind'],
    help: 'Time of the last event that pages, by the exporter’s clock. It appears with the first event, without delay. The kinds are lost (except at maxHoldMs or with detected_by="failover"), failover, overrun, overlap, split_brain (if certain), fence_regression and duplicate (if not absorbed). A loss in a restart, failover, flush or outage of Redis also has the kind incident. Two exporters may show the same event.',
  },
  [JOINED_METRIC]: {
    ...GAUGE,
    sources: ['client', 'trace', 'watch'],
    unit: 'timestamp_seconds',
    labels: [...RESOURCE, 'kind'],
    help: 'Time of the last event that pages, if it came while the page of an earlier one was open. It is published for 41 minutes, which keeps that alert firing until Alertmanager repeats it.',
  },
  recent_loss_rank: {
    ...GAUGE,
    sources: ['client', 'trace', 'watch'],
    unit: 'rank',
    labels: [...RESOURCE, 'kind', 'holder_service', 'cause', 'cause_text'],
    help: 'Describes the latest loss that still pages, for the text of its page. One series for each resource and kind (lost, failover, overrun or overlap). holder_service is the app of the holder’s lock client, and cause is that of the finding. Each is absent if unknown, and so is an app that looks like personal data. The series with the greatest value is the one to show. The value is the loss’s Unix time, plus up to 90 for what this exporter knows about it, and it rises with each correction.',
  },
  recent_service_rank: {
    ...GAUGE,
    unit: 'rank',
    labels: [...RESOURCE, 'kind', 'holder_service', 'holder_instance', 'reason'],
    help: 'Names the services that have a problem other than a loss, for the text of its alert. At most four series for each resource and kind, of which the greatest is shown first. The kinds are failure (with its reason), wait, near_lease, renewals, duplicate, fence_regression, split_brain and run (the last one of a job with an interval). The kinds hang, early_hang, no_expiry and max_hold also have holder_instance. A name that looks like personal data is absent.',
  },
  // The `hot_*` gauges cover at most ten locks at a time. The help of `hot_busy_ratio` says how they are chosen.
  hot_attempts: {
    ...HOT,
    help: 'Attempts to acquire one of the ten hottest locks in the last full minute. /api/v1/hot shows the largest possible overcount.',
    value: { hotLock: ({ attempts }) => attempts ?? undefined },
  },
  hot_contended_ratio: {
    ...HOT,
    sources: ['client', 'trace_always'],
    unit: 'ratio',
    help: 'Share of the attempts in the last full minute that found a hot lock held.',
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
    help: 'Share of the last full minute in which a hot lock was held, including unfinished holds.',
    value: { hotLock: ({ busyRatio }) => busyRatio },
  },
  hot_key_info: {
    ...HOT_OR_WATCHED,
    unit: 'info',
    labels: [...RESOURCE, 'lock', 'key'],
    help: 'The key of a lock that has been among the ten hottest for three minutes in a row. Only resources in --publish-hot-keys have it. Session ids and tokens are masked, and long keys are shortened.',
  },
  hot_hold_seconds: {
    ...HOT_OR_WATCHED,
    unit: 'seconds',
    help: 'Mean length of a hot lock’s holds that ended in the last full minute. Absent if none ended.',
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
    help: 'Longest hold of a hot lock in the last full minute, measured from its grant. An unreleased hold counts once it has lasted 5 s.',
    value: { hotLock: ({ longestHoldMs }) => longestHoldMs && longestHoldMs / MS_PER_SECOND },
  },
} as const satisfies FamilyTable;
