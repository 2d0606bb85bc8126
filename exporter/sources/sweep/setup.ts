import type { Clock, Random } from '../../../contract/clock.js';
import { writeRedisAddress } from '../../config/redis-url.js';
import type { Settings } from '../../config/settings.js';
import { CAUSES } from '../../findings/causes.js';
import type { LockKeys } from '../../libraries/patterns.js';
import { type Log, type LogFields, MESSAGES } from '../../model/log.js';
import type { Deployment } from '../../redis/deployment.js';
import { failureHint } from '../../redis/failure-hint.js';
import type { HeldSamplePort, HeldSamplerOptions } from '../held/held-sampler.js';
import { HeldSource } from '../held/held-source.js';
import { type LeaseEndPort, watchHeldKeys, watchLeaseEnds } from '../held/held-watches.js';
import type { KeyspaceView } from '../keys/keyspace.js';
import { cronSchedule, intervalSchedule, PacedSchedule } from '../schedule.js';
import type { ServerShare } from '../shared-servers.js';
import { KeyspaceSource } from './keyspace-source.js';
import type { SamplePort } from './sample.js';
import { type LastSample, Sampler, type SamplerOptions, type SamplerState } from './sampler.js';
import type { SweepLimits } from './sweep.js';

const SWEEP_DEADLINE_MS = 10_000;

/** Held keys are sampled this often: well within the usual lease of an important lock. */
const HELD_INTERVAL_MS = 5000;

interface SweepContext {
  readonly deployment: Deployment;
  readonly view: KeyspaceView;
  readonly lockKeys: LockKeys;
  readonly heldKeys: HeldSamplerOptions['heldKeys'];
  readonly port: SamplePort;
  readonly heldPort: HeldSamplePort & LeaseEndPort;
  readonly duty: ServerShare['duty'];
  /**
   * Maximum number of lock keys to remember for this Redis database: its current share of the limit for the whole
   * process.
   */
  readonly maxKeys: () => number;
  readonly isFound?: SweepLimits['isFound'];
  /** Text of the last connection error. */
  readonly lastError: () => string | undefined;
  /** Called before each sample is published. */
  readonly onSwept: () => void;
  /** Called when sampling starts to fail or to work, or when the reasons why it misses keys change. */
  readonly onChange: () => void;
  readonly scheduleSweeps?: typeof cronSchedule;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly onInternalError: (error: unknown) => void;
}

export interface Sweeping {
  readonly sampler: Sampler;
  start(): void;
  /**
   * Checks whether a lease is about to end, and if so polls sooner. Call it after each batch from a lock client,
   * because a newly reported lease may be short.
   */
  holdsReported(): void;
  /** Waits for the running samples. Never rejects. */
  stop(): Promise<void>;
}

/**
 * Builds three periodic readers: of all lock keys, of the keys that clients hold, and of keys whose leases end soon.
 */
export function makeSweep(settings: Settings, context: SweepContext): Sweeping {
  const { deployment, view, lockKeys, heldKeys, heldPort, duty, clock, random, onInternalError } = context;
  const shared = { deployment, view, heldKeys, clock, onInternalError };
  const held = {
    ...shared,
    port: heldPort,
    duty: duty('held'),
    schedule: intervalSchedule(HELD_INTERVAL_MS, clock, random),
  };
  const limits: SweepLimits = {
    deadlineMs: SWEEP_DEADLINE_MS,
    isFound: context.isFound,
    get maxKeys() {
      return context.maxKeys();
    },
  };
  const scans = settings.sampleMode !== 'held';
  const source = scans
    ? new KeyspaceSource({ ...shared, lockKeys, limits, duty: duty('sweep') })
    : new HeldSource(held);
  const { scheduleSweeps = cronSchedule } = context;
  const schedule = scans ? scheduleSweeps(settings.sampleSchedule, clock, random) : held.schedule;
  const sampler = makeSampler(settings, context, { source, schedule });
  const leaseEndPace = new PacedSchedule(clock, () => heldPort.mayEndSoon?.() ?? true);
  const samples = [
    sampler,
    ...(scans ? [watchHeldKeys({ ...held, samples: context.port })] : []),
    watchLeaseEnds({
      ...shared,
      duty: duty('lease_end'),
      schedule: leaseEndPace.start,
      leaseEnds: heldPort,
    }),
  ];
  return {
    sampler,
    holdsReported: () => leaseEndPace.review(),
    start: () => {
      for (const one of samples) one.start();
    },
    stop: async () => {
      await Promise.all(samples.map((one) => one.stop()));
    },
  };
}

function makeSampler(
  settings: Settings,
  context: SweepContext,
  options: Pick<SamplerOptions, 'source' | 'schedule'>,
): Sampler {
  const { deployment, port, clock, log, onInternalError } = context;
  return new Sampler({
    ...options,
    store: settings.store,
    onReady: (callback) => deployment.onReady(callback),
    deadlineMs: SWEEP_DEADLINE_MS,
    clock,
    port: {
      ...port,
      publishSample: (report) => {
        context.onSwept();
        port.publishSample(report);
      },
    },
    onInternalError,
    onChange: (state, before, refusal) => {
      logSampling(log, { state, before }, settings, { refusal, lastError: context.lastError() });
      context.onChange();
    },
  });
}

const CLUSTER_HINT =
  'name the cluster with --redis-url redis+cluster://host:port, so that every master is sampled';

const NODE_HINT =
  'the locks of the failed nodes are not sampled until the nodes answer, or a replica takes over; all others are';

const MAX_KEYS_HINT = 'there are more lock keys than --sample-max-keys: raise it';

/** Logs a change of the sampler's state. The last connection error is logged only if it can be the reason. */
function logSampling(
  log: Log,
  { state, before }: Readonly<Record<'state' | 'before', SamplerState>>,
  settings: Settings,
  { refusal, lastError }: Readonly<Record<'refusal' | 'lastError', string | undefined>>,
): void {
  const { status, reason, last, failedNodes } = state;
  if (status === 'ok') {
    const after = before.status === 'starting' ? undefined : before.reason;
    const facts = { after, keys: last?.known, truncated: last?.truncated };
    const isSingleNode =
      settings.redisUrl.address.kind !== 'cluster' && last?.faults.includes('moved') === true;
    if (isSingleNode) log.warn('sampling sees one node of a cluster only', { ...facts, hint: CLUSTER_HINT });
    else if (last?.incomplete.some((reason) => reason !== 'time_limit')) {
      log.warn('sampling does not see every lock', { ...facts, ...describeGaps(last, settings) });
    } else log.info(MESSAGES.sampling, facts);
    const policy = last?.evictionPolicy;
    if (policy !== undefined && policy !== before.last?.evictionPolicy)
      log.warn('Redis may evict held locks when its memory is full', { policy, hint: CAUSES.eviction.fix });
    return;
  }
  const redisReason = reason === 'starting' || reason === 'stale' ? undefined : reason;
  const isConnectionReason = reason === 'connection' || reason === 'no_auth' || reason === 'command_timeout';
  // A refused SELECT is an error of the connection too, and the sample then sends no command.
  const maySelectFail = reason === 'other' || reason === 'no_permission';
  const error = isConnectionReason ? lastError : (refusal ?? (maySelectFail ? lastError : undefined));
  log.warn(MESSAGES.notSampling, {
    status,
    reason,
    redis: writeRedisAddress(settings.redisUrl),
    failedNodes: failedNodes?.join(' ') || undefined,
    error,
    hint: failureHint(redisReason, settings, { error, hasWorked: last !== undefined }),
  });
}

function describeGaps({ incomplete, failedNodes, unreadable }: LastSample, settings: Settings): LogFields {
  const reason = unreadable > 0 ? 'no_permission' : undefined;
  const otherHint = failedNodes.length > 0 ? NODE_HINT : undefined;
  return {
    incomplete: incomplete.join(' '),
    failedNodes: failedNodes.join(' ') || undefined,
    unreadableKeys: unreadable || undefined,
    reason,
    hint: incomplete.includes('max_keys') ? MAX_KEYS_HINT : (failureHint(reason, settings) ?? otherHint),
  };
}
