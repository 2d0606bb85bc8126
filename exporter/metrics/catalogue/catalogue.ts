import { EVENT_FAMILIES } from './events.js';
import { EXPORTER_FAMILIES, POLICY_FAMILIES, STORE_FAMILIES, TRACE_FAMILIES } from './exporter.js';
import { LEDGER_FAMILIES } from './ledger.js';
import { SAMPLE_FAMILIES } from './sample.js';
import { type FamilySpec, specsOf } from './spec.js';

const PROCESS = { sources: [], created: 'eager' } as const;
const GC_SECONDS = [0.001, 0.01, 0.1, 1, 2, 5] as const;

/**
 * Default metrics of prom-client that we do not export. Three are gauges whose names end in `_total`, which `promtool
 * check metrics` rejects; the same counts are still exported by type. The fourth, the minimum lag, shows 292 years when
 * two scrapes come close together.
 */
export const LEFT_OUT_PROCESS_FAMILIES = [
  'nodejs_active_resources_total',
  'nodejs_active_handles_total',
  'nodejs_active_requests_total',
  'nodejs_eventloop_lag_min_seconds',
] as const;

/** Our replacements for metrics of prom-client, under the same names. */
export const LOOP_DELAY_FAMILIES = {
  nodejs_eventloop_lag_seconds: 'How long a turn of the event loop took during this scrape.',
  nodejs_eventloop_lag_max_seconds: 'The longest event loop delay of the last one to two minutes.',
  nodejs_eventloop_lag_mean_seconds: 'The mean event loop delay of the last one to two minutes.',
  nodejs_eventloop_lag_stddev_seconds:
    'The standard deviation of the event loop delays of the last one to two minutes.',
  nodejs_eventloop_lag_p50_seconds:
    'The 50th percentile of the event loop delays of the last one to two minutes.',
  nodejs_eventloop_lag_p90_seconds:
    'The 90th percentile of the event loop delays of the last one to two minutes.',
  nodejs_eventloop_lag_p99_seconds:
    'The 99th percentile of the event loop delays of the last one to two minutes.',
} as const;

/**
 * Help texts of the other process defaults of prom-client on Linux. Other systems lack `process_virtual_memory_bytes`,
 * `process_heap_bytes` and the two of file descriptors.
 */
const HELP = {
  process_cpu_user_seconds_total: 'Total user CPU time spent in seconds.',
  process_cpu_system_seconds_total: 'Total system CPU time spent in seconds.',
  process_cpu_seconds_total: 'Total user and system CPU time spent in seconds.',
  process_start_time_seconds: 'Start time of the process since unix epoch in seconds.',
  process_resident_memory_bytes: 'Resident memory size in bytes.',
  process_virtual_memory_bytes: 'Virtual memory size in bytes.',
  process_heap_bytes: 'Process heap size in bytes.',
  process_open_fds: 'Number of open file descriptors.',
  process_max_fds: 'Maximum number of open file descriptors.',
  nodejs_active_resources:
    'Number of active resources that are currently keeping the event loop alive, grouped by async resource type.',
  nodejs_active_handles:
    'Number of active libuv handles grouped by handle type. Every handle type is C++ class name.',
  nodejs_active_requests:
    'Number of active libuv requests grouped by request type. Every request type is C++ class name.',
  nodejs_heap_size_total_bytes: 'Process heap size from Node.js in bytes.',
  nodejs_heap_size_used_bytes: 'Process heap size used from Node.js in bytes.',
  nodejs_external_memory_bytes: 'Node.js external memory size in bytes.',
  nodejs_heap_space_size_total_bytes: 'Process heap space size total from Node.js in bytes.',
  nodejs_heap_space_size_used_bytes: 'Process heap space size used from Node.js in bytes.',
  nodejs_heap_space_size_available_bytes: 'Process heap space size available from Node.js in bytes.',
  nodejs_version_info: 'Node.js version info.',
} as const;

const LABELS: Readonly<Record<string, readonly string[]>> = {
  nodejs_active_resources: ['type'],
  nodejs_active_handles: ['type'],
  nodejs_active_requests: ['type'],
  nodejs_heap_space_size_total_bytes: ['space'],
  nodejs_heap_space_size_used_bytes: ['space'],
  nodejs_heap_space_size_available_bytes: ['space'],
  nodejs_version_info: ['version', 'major', 'minor', 'patch'],
};

/** The process metrics, for docs and lints. A test compares them with those of prom-client. */
export const PROCESS_FAMILIES: readonly FamilySpec[] = [
  ...Object.entries(HELP).map(specOf),
  {
    ...PROCESS,
    name: 'nodejs_gc_duration_seconds',
    type: 'histogram',
    unit: 'seconds',
    labels: ['kind'],
    buckets: GC_SECONDS,
    help: 'Garbage collection duration by kind, one of major, minor, incremental or weakcb.',
  },
  ...Object.entries(LOOP_DELAY_FAMILIES).map(specOf),
];

function specOf([name, help]: readonly [string, string]): FamilySpec {
  const common = { ...PROCESS, name, help, labels: LABELS[name] ?? [] };
  if (name.endsWith('_total')) return { ...common, type: 'counter', unit: 'seconds' };
  if (name === 'process_start_time_seconds') return { ...common, type: 'gauge', unit: 'timestamp_seconds' };
  const unit = (['seconds', 'bytes', 'info'] as const).find((one) => name.endsWith(one)) ?? 'count';
  return { ...common, type: 'gauge', unit };
}

/**
 * Every metric on `/metrics`, in the order of the output. Names, types, help texts, units, labels and buckets are
 * defined only here: the series in memory, the reference page and the lints of rules and dashboards all use this list.
 */
export const CATALOGUE: readonly FamilySpec[] = [
  ...specsOf(EVENT_FAMILIES),
  ...specsOf(SAMPLE_FAMILIES),
  ...specsOf(TRACE_FAMILIES),
  ...specsOf(LEDGER_FAMILIES),
  ...specsOf(POLICY_FAMILIES),
  ...specsOf(STORE_FAMILIES),
  ...specsOf(EXPORTER_FAMILIES),
  ...PROCESS_FAMILIES,
];
