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
    help: 'Always 1; the version of the exporter is in the label.',
  },
  exporter_sampling_info: {
    ...GAUGE,
    created: 'lazy',
    unit: 'info',
    labels: ['mode'],
    help: 'Always 1; the label is the --sample-mode: sweep (also for watch), held or off. With several stores there is one series for each mode in use.',
  },
  exporter_config_last_reload_successful: {
    ...GAUGE,
    unit: 'boolean',
    help: '0 if the settings had faults at the last SIGHUP, so that the earlier ones are still in force; else 1.',
  },
  exporter_config_last_reload_success_timestamp_seconds: {
    ...GAUGE,
    unit: 'timestamp_seconds',
    help: 'When the settings in force were read.',
  },
  exporter_batches_total: {
    ...COUNTER,
    labels: ['result'],
    seeds: BATCH_RESULTS.map((result) => [result]),
    help: 'Batches of events that were posted, by their response.',
  },
  exporter_requests_refused_total: {
    ...COUNTER,
    labels: ['listener', 'reason'],
    seeds: (['metrics', 'local'] as const).flatMap((listener) =>
      [...REFUSALS_OF[listener], ...REFUSALS_OF.both].map((reason) => [listener, reason]),
    ),
    help: 'Requests and connections refused, by listener and reason. Batches that were read far enough to be known as such are in redis_lock_exporter_batches_total instead.',
  },
  exporter_events_received_total: {
    ...COUNTER,
    help: 'Events in batches that could be read. Equals accepted + rejected + duplicate events.',
  },
  exporter_events_total: {
    ...COUNTER,
    labels: ['kind'],
    seeds: EVENT_KINDS.map((kind) => [kind]),
    help: 'Events accepted, by kind.',
  },
  exporter_events_duplicate_total: {
    ...COUNTER,
    help: 'Events in batches that had been seen before. They were not counted again.',
  },
  exporter_events_rejected_total: {
    ...COUNTER,
    labels: ['reason'],
    seeds: REJECT_REASONS.map((reason) => [reason]),
    help: 'Events refused one by one because they break the contract.',
  },
  exporter_producer_dropped_total: {
    ...COUNTER,
    labels: ['reason'],
    seeds: [...DROP_REASONS, 'other'].map((reason) => [reason]),
    help: 'Events that clients had to drop and never delivered, as they report it.',
  },
  exporter_seq_gaps_total: {
    ...COUNTER,
    help: 'Batches missing between two batches of one client.',
  },
  exporter_producers: {
    ...GAUGE,
    help: 'Clients that posted within the last hour.',
  },
  exporter_producers_forgotten_total: {
    ...COUNTER,
    help: 'Clients forgotten: silent for too long, or the least recent when there were too many.',
  },
  exporter_resources: {
    ...GAUGE,
    help: 'Distinct pairs of store and resource seen since the start, those folded into "__other__" included (up to 50,000 of them).',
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
    help: 'Entries evicted at a size limit, by table: running and ended holds, clients, timeline entries, findings, expiries and processes kept to find lost locks, keys and holds of the trace, records of resources, finds of the search, holds that wait for the watch to return, and expiries that wait for a list of connections. Findings may be missed.',
  },
  exporter_values_refused_total: {
    ...COUNTER,
    created: 'lazy',
    labels: ['family'],
    help: 'Values that are not finite or below 0 and were left out of a family.',
  },
  exporter_internal_errors_total: {
    ...COUNTER,
    labels: ['part'],
    seeds: PARTS.map((part) => [part]),
    help: 'Bugs of the exporter that it has caught, by the part in which they happened. The log has the stack.',
  },
  exporter_render_errors_total: {
    ...COUNTER,
    created: 'lazy',
    labels: ['family'],
    help: 'Families left out of a page of metrics because they could not be rendered.',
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
    help: 'Always 1; one series for each store of this exporter, with its --sample-mode: sweep (also for watch), held or off. The label team is absent without --team.',
  },
  verdict: {
    sources: [],
    type: 'gauge',
    created: 'lazy',
    unit: 'rank',
    labels: ['store', 'resource', 'reason'],
    help: 'The verdict of the web UI on the last 15 minutes, with one series for each reason. The value ranks the reason: from 500 unsafe, from 400 work is blocked, from 300 not known, from 200 at risk, from 100 safe, and 0 not judged. A reason that concerns no known resource lacks that label.',
  },
  state_file_up: {
    ...GAUGE,
    created: 'lazy',
    unit: 'boolean',
    labels: ['store', 'reason'],
    help: '1 with reason="ok" while findings are saved in --state-dir, else 0 with the reason: "disk_full", "not_writable", "not_readable" (the file cannot be read, or is not one of ours), "newer_format", "in_use" (another exporter has the file). Absent without --state-dir.',
  },
  findings_unsaved_total: {
    ...COUNTER,
    created: 'lazy',
    labels: ['store'],
    help: 'Findings that were evicted before they could be saved in --state-dir: in a storm, or while saving did not work. Absent without --state-dir.',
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
    help: 'Always 1; the policy of a resource is in the labels: what it is for, whether its alerts page, whether its keys must expire, whether clients report events about it, and its team if it has one. Every resource has it, by the configuration or by default.',
  },
  resource_source_info: {
    ...POLICY,
    created: 'lazy',
    unit: 'info',
    labels: [...RESOURCE, 'source'],
    help: 'Always 1; one series for each source that a resource has. "client": a lock client has reported it since the start. "trace": MONITOR looks for the holders of its expired locks. "trace_always": MONITOR shows all its commands. "watch": every change of its keys is seen now. "sweep": scans work, and have found its keys. A metric that none of these sources can know is absent.',
  },
  refusals_expected: {
    ...POLICY,
    created: 'lazy',
    unit: 'boolean',
    labels: [...RESOURCE, 'mode'],
    help: '1 if the traced calls that give up waiting do no harm, as with the standbys of a leader or the losers of a scheduled job. 0 while they give up on a mutex that is no longer released, or that changing holders keep nearly always busy. Its mode is that of those calls. Absent after 15 minutes without any.',
  },
  loss_would_page: {
    ...POLICY,
    created: 'lazy',
    unit: 'boolean',
    labels: [...RESOURCE, 'reason'],
    help: `1 with reason="ok" if a holder that outlives its lock would page now, by the shipped alerts. Else 0, with "settings" if the settings ask for no page, or with the obstacle: ${Object.keys(
      OBSTACLES,
    )
      .map((reason) => `"${reason}"`)
      .join(', ')}. Absent until it is known whether the reports of the resource’s lock client arrive here.`,
  },
  resource_library_info: {
    ...POLICY,
    created: 'lazy',
    unit: 'info',
    labels: [...RESOURCE, 'library', 'guessed'],
    help: 'Always 1; names the library of the last lock of a resource, for the texts of alerts. "guessed" is "true" if only the form of its tokens suggests the library. Absent if the library is not known, or a lock client reports the resource.',
  },
  resource_listed: {
    ...POLICY,
    created: 'lazy',
    unit: 'boolean',
    labels: RESOURCE,
    help: '1 for each resource that has a policy of its own, from the settings or from discovery.',
  },
  resource_overruns_only: {
    ...POLICY,
    created: 'lazy',
    unit: 'boolean',
    labels: RESOURCE,
    help: '1 for each resource whose policy has page-on: overruns, so that other expiries open a ticket.',
  },
  resource_interval_seconds: {
    ...POLICY,
    created: 'lazy',
    unit: 'seconds',
    labels: RESOURCE,
    help: 'Longest time between two acquires that the policy of a cron resource allows.',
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
    help: '1 with reason="ok" while the store is traced as --trace asks. With --trace auto, the mode is "always" where that is cheap and "after-expiry" elsewhere. Else 0, with the mode that it has fallen back to, and the reason: "starting", "refused" (MONITOR is not allowed), "no_server_limit", "low_memory", "over_budget" (too much traffic, or with auto too little CPU of Redis or slower replies), "overloaded" (the exporter is short of CPU), "connection" or "internal_error" (a bug of the exporter). Absent with --trace off.',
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
    help: 'Bytes that MONITOR sent. Its cost for Redis grows with them.',
  },
  trace_cpu_seconds_total: {
    type: 'counter',
    ...TRACED,
    unit: 'seconds',
    help: 'CPU time that MONITOR has added to Redis, on all masters together. It is estimated from the traffic, and corrected by the rise of used_cpu. Its rate is a share of a core.',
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
    help: 'Expiries whose holder was not waited for, without a gap, until the end of --trace-window, so that a loss may have been missed. "time_share": --trace-share was spent or short, or the resource is never released; not counted for the kind unknown. "moved": the slot of the key went to another master. Other reasons as in redis_lock_tracing.',
  },
} as const satisfies FamilyTable;
