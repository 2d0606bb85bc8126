import type { SheddingOptions } from '../acquire/load-shedding.js';
import type { QueueOptions } from '../acquire/queue.js';
import type { RetryOptions } from '../acquire/retry.js';
import type { AcquireDefaults, AcquireOptions, CloseOptions, LockClientOptions } from './options.js';
import type { KnownOptions } from './unknown-options.js';

const DEFAULTS: KnownOptions<AcquireDefaults> = {
  leaseMs: true,
  waitMs: true,
  retry: { baseMs: true, capMs: true } satisfies KnownOptions<RetryOptions>,
  watchdog: true,
  holdAtLeastMs: true,
  maxHoldMs: true,
  fence: true,
  workTimeoutMs: true,
};

export const ACQUIRE_OPTIONS: KnownOptions<AcquireOptions> = {
  ...DEFAULTS,
  deadline: true,
  signal: true,
  resource: true,
};

export const REENTRANT_OPTIONS = { ...ACQUIRE_OPTIONS, owner: true } as const;

export const CLOSE_OPTIONS: KnownOptions<CloseOptions> = { workMs: true, timeoutMs: true };

export const CLIENT_OPTIONS: KnownOptions<LockClientOptions> = {
  redis: true,
  store: true,
  emitter: true,
  lossNotes: true,
  resourceRules: true,
  keyPrefixes: true,
  defaults: DEFAULTS,
  commandTimeoutMs: true,
  fenceTtlMs: true,
  shedding: {
    startAt: true,
    stopAt: true,
    minHolds: true,
    probeEveryMs: true,
    resources: true,
  } satisfies KnownOptions<SheddingOptions>,
  queue: { maxWaiters: true, waiterTimeoutMs: true } satisfies KnownOptions<QueueOptions>,
  onWarning: true,
  tracer: true,
  traceId: true,
  clock: true,
  random: true,
  fillRandom: true,
  jointCommands: true,
  scripts: true,
};
