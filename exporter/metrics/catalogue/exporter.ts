import { EVENT_KINDS } from '../../../contract/wire/event.js';
import { DROP_REASONS } from '../../../contract/wire/outcomes.js';
import { BATCH_RESULTS, REJECT_REASONS } from '../../../contract/wire/refusals.js';
import { PARTS } from '../../model/internal-errors.js';
import { OBSTACLES } from '../../model/paging.js';
import type { FamilyTable } from './spec.js';

const OWN = { sources: [], created: 'eager' } as const;
/**
 * Reasons for which an HTTP request is refused, by listener. Refused event batches count in `exporter_batches_total`.
 */
const REFUSALS_OF = {
  metrics: ['overloaded', 'not_ready'],
  local: ['bad_query', 'shutting_down'],
  both: [
    'unauthorized',
    'forbidden',
    'too_many_connections',
    'request_timeout',
    'headers_too_large',
    'bad_request',
    'not_found',
    'method_not_allowed',
    'internal',
  ],
} as const;
const COUNTER = { ...OWN, type: 'counter', unit: 'count', labels: [] } as const;
const GAUGE = { ...OWN, type: 'gauge', unit: 'count', labels: [] } as const;

/**
 * The exporter's own metrics. Unlike the lock metrics, they show their first increments without a delay, because they
 * start at 0 with the process, before the first scrape.
 */
export const EXPORTER_FAMILIES = {
  exporter_build_info: {
    ...GAUGE,
    unit: 'info',
    labels: ['version'],
    help: 'Always 1. The label shows the exporter’s version.',
  },
  exporter_sampling_info: {
    ...GAUGE,
    created: 'lazy',
    unit: 'info',
    labels: ['mode'],
    help: 'Always 1, with one series for each --sample-mode in use: sweep (also for watch), held or off.',
  },
  exporter_config_last_reload_successful: {
    ...GAUGE,
    unit: 'boolean',
    help: '0 if the settings were invalid at the last SIGHUP, so that the earlier settings still apply. Otherwise 1.',
  },
  exporter_config_last_reload_success_timestamp_seconds: {
    ...GAUGE,
    unit: 'timestamp_seconds',
    help: 'Time at which the current settings were read.',
  },
  exporter_batches_total: {
    ...COUNTER,
    labels: ['result'],
    seeds: BATCH_RESULTS.map((result) => [result]),
    help: 'Batches of events that lock clients posted, by result.',
  },
  exporter_requests_refused_total: {
    ...COUNTER,
    labels: ['listener', 'reason'],
    seeds: (['metrics', 'local'] as const).flatMap((listener) =>
      [...REFUSALS_OF[listener], ...REFUSALS_OF.both].map((reason) => [listener, reason]),
    ),
    help: 'Refused HTTP requests and connections. Refused batches of events count in redis_lock_exporter_batches_total instead.',
  },
  exporter_events_received_total: {
    ...COUNTER,
    help: 'Events in readable batches: the sum of accepted, rejected and duplicate events.',
  },
  exporter_events_total: {
    ...COUNTER,
    labels: ['kind'],
    seeds: EVENT_KINDS.map((kind) => [kind]),
    help: 'Events accepted, by kind.',
  },
  exporter_events_duplicate_total: {
    ...COUNTER,
    help: 'Events that were ignored because their batch had arrived before.',
  },
  exporter_events_rejected_total: {
    ...COUNTER,
    labels: ['reason'],
    seeds: REJECT_REASONS.map((reason) => [reason]),
    help: 'Events that were rejected because their format is invalid.',
  },
  exporter_producer_dropped_total: {
    ...COUNTER,
    labels: ['reason'],
    seeds: [...DROP_REASONS, 'other'].map((reason) => [reason]),
    help: 'Events that lock clients say they dropped without delivering them.',
  },
  exporter_seq_gaps_total: {
    ...COUNTER,
    help: 'Batches missing from a lock client’s sequence.',
  },
  exporter_producers: {
    ...GAUGE,
    help: 'Lock clients that posted within the last hour.',
  },
  exporter_producers_forgotten_total: {
    ...COUNTER,
    help: 'Lock clients that the exporter forgot, because they were silent for too long or there were too many.',
  },
  exporter_resources: {
    ...GAUGE,
    help: 'Distinct pairs of store and resource since the exporter started, up to 50,000. Resources counted as "__other__" are included.',
  },
  exporter_label_overflow_total: {
    ...COUNTER,
    labels: ['label'],
    seeds: [['store'], ['resource']],
    help: 'Events, findings and sampled resources counted under "__other__" or a shortened name because there are too many distinct names.',
  },
  exporter_ledger_evicted_total: {
    ...COUNTER,
    labels: ['table'],
    // `overruns` has the expiries and processes that are kept to find lost locks, `finds` the discovered locks,
    // `interrupted` the holds that wait for the watch to resume, and `connections` the expiries that wait for CLIENT LIST.
    seeds: [
      'holds',
      'ended',
      'producers',
      'timeline',
      'findings',
      'overruns',
      'trace',
      'resources',
      'finds',
      'interrupted',
      'connections',
    ].map((table) => [table]),
    help: 'Entries that the exporter evicted from a full table in its memory. Findings may be missed as a result.',
  },
  exporter_values_refused_total: {
    ...COUNTER,
    created: 'lazy',
    labels: ['family'],
    help: 'Values that were left out of a metric because they were negative or not finite.',
  },
  exporter_internal_errors_total: {
    ...COUNTER,
    labels: ['part'],
    seeds: PARTS.map((part) => [part]),
    help: 'Bugs that the exporter caught in its own code. The log has the stack traces.',
  },
  exporter_render_errors_total: {
    ...COUNTER,
    created: 'lazy',
    labels: ['family'],
    help: 'Metrics that were left out of a /metrics response because they could not be rendered.',
  },
} as const satisfies FamilyTable;

type OwnTable = typeof EXPORTER_FAMILIES;
/** Names of the counters of what the exporter does itself. */
export type OwnCounter = {
  [K in keyof OwnTable]: OwnTable[K]['type'] extends 'counter' ? K : never;
}[keyof OwnTable];
/**
 * Adds `amount` to one of the exporter's own counters.
 * @param labels the label values, in the order of the metric's `labels`
 */
export type CountOwn = (counter: OwnCounter, amount: number, ...labels: readonly string[]) => void;

/** The exporter's own metrics that exist once for each store (one monitored Redis database). */
export const STORE_FAMILIES = {
  store_info: {
    ...GAUGE,
    created: 'lazy',
    unit: 'info',
    labels: ['store', 'mode', 'team'],
    help: 'Always 1, with one series for each store. mode is the --sample-mode: sweep (also for watch), held or off. team is absent without --team.',
  },
  notes_up: {
    ...GAUGE,
    created: 'lazy',
    unit: 'boolean',
    labels: ['store', 'databases'],
    help: '1 while the exporter reads the loss notes of this store (databases="own"), or checks the server’s other databases for notes ("others"). Both are absent in sidecars and shards. Any exporter shows 0 with databases="clients" if a lock client of this store uses another database.',
  },
  missing_events_info: {
    ...GAUGE,
    created: 'lazy',
    unit: 'info',
    labels: ['store', 'resource', 'reason', 'holder_service'],
    help: 'Always 1, while the events of a lock client are missing. If its batches are refused, reason is their result in redis_lock_exporter_batches_total, and resource is absent. If Redis shows holds that were not reported to this exporter, reason is "not_arriving", or "not_here" if a sidecar may get the reports. Then holder_service is the app in the value of the last such lock.',
  },
  verdict: {
    sources: [],
    type: 'gauge',
    created: 'lazy',
    unit: 'rank',
    labels: ['store', 'resource', 'reason'],
    help: 'The web UI’s status for the last 15 minutes, with one series for each reason. Values from 500 mean unsafe, from 400 work is blocked, from 300 not known, from 200 at risk, from 100 safe, and 0 not judged. The label resource is absent if a reason concerns no known resource.',
  },
  state_file_up: {
    ...GAUGE,
    created: 'lazy',
    unit: 'boolean',
    labels: ['store', 'reason'],
    help: '1 with reason="ok" while findings are saved in --state-dir. Otherwise 0, with the reason "disk_full", "not_writable", "not_readable" (also for another program’s file), "newer_format" or "in_use" (by another exporter). Absent without --state-dir.',
  },
  findings_unsaved_total: {
    ...COUNTER,
    created: 'lazy',
    labels: ['store'],
    help: 'Findings that were evicted before they were saved in --state-dir, because too many came at once or saving failed. Absent without --state-dir.',
  },
} as const satisfies FamilyTable;

const RESOURCE = ['store', 'resource'] as const;
const POLICY = { sources: [], type: 'gauge' } as const;

/**
 * Gauges that show the settings of each resource and how it is monitored, so that Prometheus rules can join on them.
 */
export const POLICY_FAMILIES = {
  resource_info: {
    ...POLICY,
    created: 'eager',
    unit: 'info',
    labels: [...RESOURCE, 'kind', 'page', 'expiry', 'events', 'team'],
    help: 'Always 1, for every resource. The labels show the resource’s policy, whether configured or default.',
  },
  resource_source_info: {
    ...POLICY,
    created: 'lazy',
    unit: 'info',
    labels: [...RESOURCE, 'source'],
    help: 'Always 1, with one series for each source that now monitors a resource. The source "client" stays from a lock client’s first report until the exporter restarts.',
  },
  refusals_expected: {
    ...POLICY,
    created: 'lazy',
    unit: 'boolean',
    labels: [...RESOURCE, 'mode'],
    help: '1 if it is harmless that traced calls give up waiting, as for a leader’s standbys or a scheduled job. 0 if they give up on a mutex that is no longer released or is nearly always busy. Absent after 15 minutes without such calls.',
  },
  loss_would_page: {
    ...POLICY,
    created: 'lazy',
    unit: 'boolean',
    labels: [...RESOURCE, 'reason'],
    help: `1 with reason="ok" if a holder that outlives its lock would page now with the shipped alerts. Otherwise 0, with the reason "settings" (they ask for no page) or one of these obstacles: ${Object.keys(
      OBSTACLES,
    )
      .map((reason) => `"${reason}"`)
      .join(', ')}. Absent until the exporter knows whether the resource’s lock client reports to it.`,
  },
  resource_library_info: {
    ...POLICY,
    created: 'lazy',
    unit: 'info',
    labels: [...RESOURCE, 'library', 'guessed'],
    help: 'Always 1. Names the library of the resource’s latest lock. guessed="true" means that only the token format suggests this library. Absent if the library is unknown, or a lock client reports the resource.',
  },
  resource_listed: {
    ...POLICY,
    created: 'lazy',
    unit: 'boolean',
    labels: RESOURCE,
    help: '1 for each resource that has its own policy, from the settings or from discovery.',
  },
  resource_overruns_only: {
    ...POLICY,
    created: 'lazy',
    unit: 'boolean',
    labels: RESOURCE,
    help: '1 for each configured or discovered resource with page-on: overruns, the default. Its expiries page only if the holder was alive.',
  },
  resource_interval_seconds: {
    ...POLICY,
    created: 'lazy',
    unit: 'seconds',
    labels: RESOURCE,
    help: 'Longest time between two acquisitions that the policy of a scheduled job allows.',
  },
} as const satisfies FamilyTable;

const TRACED = { sources: ['trace'], created: 'lazy', labels: ['store'] } as const;

/** Metrics about the state and the cost of tracing with MONITOR. Absent with `--trace off`. */
export const TRACE_FAMILIES = {
  tracing: {
    type: 'gauge',
    ...TRACED,
    unit: 'boolean',
    labels: ['store', 'mode', 'reason'],
    help: '1 with reason="ok" while the trace runs as --trace asks. Otherwise 0, with the reason "starting", "refused" (MONITOR is not allowed), "no_server_limit", "low_memory", "over_budget" (Redis is too busy), "overloaded" (the exporter is short of CPU), "connection" or "internal_error". The label mode is the mode now in use, so --trace auto shows "always" or "after-expiry". Absent with --trace off.',
  },
  trace_open_seconds_total: {
    type: 'counter',
    ...TRACED,
    unit: 'seconds',
    help: 'Time for which MONITOR was open.',
  },
  trace_bytes_total: {
    type: 'counter',
    ...TRACED,
    unit: 'bytes',
    help: 'Bytes that MONITOR sent.',
  },
  trace_cpu_seconds_total: {
    type: 'counter',
    ...TRACED,
    unit: 'seconds',
    help: 'Estimated CPU time that MONITOR has cost Redis, on all masters together.',
  },
  trace_unfollowed_expiries_total: {
    type: 'counter',
    ...TRACED,
    unit: 'count',
    labels: ['store', 'reason'],
    seeds: [
      'time_share',
      'over_budget',
      'moved',
      'connection',
      'starting',
      'refused',
      'no_server_limit',
      'low_memory',
      'internal_error',
    ].map((reason) => [reason]),
    help: 'Expiries after which the trace did not run for the whole --trace-window, so a loss may have been missed. reason="time_share": too little of --trace-share was left, or the resource is never released (not counted for the kind unknown). "moved": the key’s slot moved to another master. The other reasons are those of redis_lock_tracing.',
  },
} as const satisfies FamilyTable;
