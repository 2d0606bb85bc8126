import type { StatusAnswer } from '../../exporter/main.js';
import type { LastSample, SamplerState } from '../../exporter/sources/sweep/sampler.js';
import { type Fields, STORE, STORE_OR_ALL } from './http-fields.js';

export const STATUS_FIELDS: Fields<StatusAnswer> = {
  store: STORE_OR_ALL,
  epoch: [
    'text',
    'Random name of this run: another one means that the exporter was restarted, and has forgotten all.',
  ],
  version: ['text', 'Version of this package.'],
  startedAtMs: ['wall time', 'When it started.'],
  uptimeS: ['s', 'How long it has been running, by the monotonic clock.'],
  sampler: [
    'object',
    'State of sampling; below. Of several stores, that of the first without a good sample.',
  ],
  producers: ['number', 'Producers known now.'],
  ingest: ['object', 'Counts of what clients posted; below.'],
  ledger: ['object', 'How full the memory for holds is; below.'],
  listeners: ['object', 'Where it listens; below.'],
  stores: ['list', 'Each store by itself; below.'],
};

export const STORE_FIELDS: Fields<StatusAnswer['stores'][number]> = {
  store: STORE,
  sampler: ['object', 'As above.'],
  watchesAll: ['true or false', 'Every change of every selected lock is seen now.'],
  trace: [
    'object',
    '`setting` is the value of `--trace`. `mode` and `reason` say what the trace does now, as in `redis_lock_tracing`. `cost` estimates an open stream on the busiest master, as a mean of the last minute: the `share` of a core that it adds to Redis, and its `bytesPerS`. It is absent until it is known.',
  ],
  producers: ['number', 'As above.'],
  ledger: ['object', 'As above.'],
};

export const INGEST_FIELDS: Fields<StatusAnswer['ingest']> = {
  batches: [
    'object',
    'Batches since the start, by result: the words of `redis_lock_exporter_batches_total`, those that occurred.',
  ],
  events: [
    'object',
    'Events since the start: `received`, `accepted`, `rejected`, `duplicate`. The first is the sum of the others.',
  ],
};

export const LEDGER_FIELDS: Fields<StatusAnswer['ledger']> = {
  holds: ['number', 'Holds that are on, by their clients’ reports.'],
  ended: ['number', 'Holds that have ended and are kept for late reports.'],
  locks: ['number', 'Locks of these holds.'],
  producers: ['number', 'Producers of these holds.'],
  evicted: ['object', 'Evicted since the start, by table: `holds`, `ended`, `producers`.'],
};

export const LISTENERS_FIELDS: Fields<StatusAnswer['listeners']> = {
  metrics: ['URL', 'Address of `/metrics`.'],
  local: ['URL', 'Address of this listener; `unix:/path` for a socket.'],
};

export const SAMPLER_FIELDS: Fields<SamplerState & { readonly mode: string }> = {
  mode: ['word', '`--sample-mode`. With `off` it is the only field.'],
  status: [
    'word',
    '`starting`, `ok`, `failed`, `stale` (no sample ended when one should have) or `stopped`.',
  ],
  reason: [
    'word',
    'Why there is no good sample: a word of the label `reason` of `redis_lock_up`. Absent when there is one.',
  ],
  failedNodes: [
    'list',
    'With reason `cluster_down`: addresses of the servers that did not answer. Empty with other reasons of a failed sample; else absent.',
  ],
  last: ['object', 'The last good sample, also while later ones fail. Absent before the first.'],
  skippedTicks: ['number', 'Ticks of the schedule that were left out.'],
  failedLooks: ['number', 'Samples that failed.'],
};

export const SAMPLE_FIELDS: Fields<LastSample> = {
  takenAtMs: ['wall time', 'When it was taken.'],
  durationMs: ['ms', 'How long it took.'],
  truncated: ['true or false', 'The sample did not read every key itself.'],
  incomplete: ['list', 'Why not: words of the label `reason` of `redis_lock_sample_incomplete`.'],
  failedNodes: ['list', 'Addresses of the servers of a cluster that did not answer.'],
  faults: ['list', 'Words of what failed in a part of it.'],
  evictionPolicy: ['text', 'The `maxmemory-policy` of Redis, if it lets Redis evict locks.'],
  known: ['number', 'Lock keys known, those of earlier samples of the same round included.'],
  keys: ['number', 'Distinct lock keys met.'],
  ignored: ['number', 'Keys under a prefix that are no locks by their type.'],
  vanished: ['number', 'Keys that were gone before they were read.'],
  moved: ['number', 'Keys that another node of the cluster has.'],
  unreadable: ['number', 'Keys that the user has no permission to read.'],
  steps: ['number', 'Steps that it took, each one command or a few.'],
  costUs: ['µs', 'Server time that the sample used.'],
};
