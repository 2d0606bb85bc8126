import type { RedisReason } from '../../../contract/wire/outcomes.js';
import type { Deployment } from '../../redis/deployment.js';
import type { HeldKeyReading } from '../client/held-keys.js';
import { RepeatedSample, type RepeatOptions } from '../schedule.js';
import type { SamplePort } from '../sweep/sample.js';
import { HeldSampler, type HeldSamplerOptions } from './held-sampler.js';
import type { HeldSourceOptions } from './held-source.js';

interface HeldWatchOptions extends HeldSourceOptions, RepeatOptions {
  readonly samples: Pick<SamplePort, 'sampleError' | 'sampleSkipped'>;
}

/**
 * Reads the keys that clients hold between two periodic SCANs, and updates their known state. A failure is counted, but
 * unlike a failed SCAN it does not withdraw the published sample.
 */
export function watchHeldKeys(options: HeldWatchOptions): RepeatedSample {
  const { samples, view, heldKeys } = options;
  const sampler = new HeldSampler(options);
  const onBusy = () => samples.sampleSkipped('busy');
  return new RepeatedSample({ ...options, onBusy }, async () => {
    const locks = heldKeys.list();
    if (locks.length === 0) return;
    if (sampler.waitMs() > 0) {
      samples.sampleSkipped('duty');
      return;
    }
    const result = await sampler.sample(locks, (held, reading, time) => {
      if (reading.state === 'there') view.recheck(held.name, held.resource, reading, time);
      else if (reading.state === 'gone') view.recheckGone(held.name, time.serverUs);
    });
    const errors = new Set<RedisReason>(result.errors);
    if (result.counts.unreadable > 0) errors.add('no_permission');
    for (const reason of errors) samples.sampleError(reason);
  });
}

/** Supplies the locks whose leases are about to end, and receives the results of reading their keys. */
export interface LeaseEndPort {
  /** Lock ids of the keys to read now. */
  endingLocks(): readonly string[];
  /**
   * Whether `endingLocks` may return a lock before the next poll at the idle rate (`SLOW_TICK_MS`). Default always
   * true.
   */
  mayEndSoon?(): boolean;
  leaseEndsRead(readings: readonly HeldKeyReading[]): void;
}

/** Pause after a sample that no server answered, because each such sample may force a reconnect. */
const PAUSE_AFTER_FAILURE_MS = 5000;

interface LeaseEndWatchOptions extends Omit<HeldSamplerOptions, 'port' | 'deployment'>, RepeatOptions {
  readonly deployment: Pick<Deployment, 'nodes' | 'knownNodes'>;
  readonly leaseEnds: LeaseEndPort;
}

/**
 * Samples held keys whose leases are about to end. Failures are not reported, because the other samples report them.
 * Skipped ticks are not counted, because the next tick makes up for them.
 */
export function watchLeaseEnds(options: LeaseEndWatchOptions): RepeatedSample {
  const { clock, heldKeys, leaseEnds, deployment } = options;
  let pausedUntilMs = Number.NEGATIVE_INFINITY;
  let hadErrors = false;
  const readings: HeldKeyReading[] = [];
  const sampler = new HeldSampler({
    ...options,
    findsGhosts: false,
    port: { heldKeysRead: (some) => void readings.push(...some), heldSampleEnded: () => {} },
    // Use the cached cluster topology unless there were errors, because this sample runs up to ten times a second. The
    // other samples refresh the topology every few seconds.
    deployment: { nodes: () => (hadErrors ? deployment.nodes() : deployment.knownNodes()) },
  });
  return new RepeatedSample(options, async () => {
    const locks = leaseEnds.endingLocks().filter((lock) => heldKeys.find(lock));
    if (locks.length === 0 || clock.monoMs() < pausedUntilMs || sampler.waitMs() > 0) return;
    const { errors, hasFailed } = await sampler.sample(locks);
    hadErrors = errors.length > 0;
    if (hasFailed) pausedUntilMs = clock.monoMs() + PAUSE_AFTER_FAILURE_MS;
    leaseEnds.leaseEndsRead(readings.splice(0));
  });
}
