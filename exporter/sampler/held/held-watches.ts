import type { RedisReason } from '../../../contract/wire/outcomes.js';
import type { HeldKeyReading } from '../../ledger/ports.js';
import type { Deployment } from '../nodes/deployment.js';
import type { LeaseEndPort, SamplePort } from '../ports.js';
import { RepeatedSample, type RepeatOptions } from '../repeated-sample.js';
import { DutyBudget } from '../sweep/duty-budget.js';
import { type HeldSamplerOptions, sampleHeldKeys } from './held-sampler.js';
import type { HeldSourceOptions } from './held-source.js';

export interface HeldWatchOptions extends HeldSourceOptions, RepeatOptions {
  readonly samples: Pick<SamplePort, 'sampleError' | 'sampleSkipped'>;
}

/** Samples held keys between two sweeps, and updates the view. A failure withdraws nothing; only sweeps do that. */
export function watchHeldKeys(options: HeldWatchOptions): RepeatedSample {
  const { samples, clock, view, heldKeys, dutyShare } = options;
  const duty = new DutyBudget(dutyShare);
  const onBusy = () => samples.sampleSkipped('busy');
  return new RepeatedSample({ ...options, onBusy }, async () => {
    const locks = heldKeys.list();
    const startMs = clock.monoMs();
    if (locks.length === 0) return;
    if (duty.waitMs(startMs) > 0) {
      samples.sampleSkipped('duty');
      return;
    }
    const result = await sampleHeldKeys(options, locks, (held, reading, time) => {
      heldKeys.note(held, reading);
      if (reading.state === 'there') view.recheck(held.name, held.resource, reading, time);
      else if (reading.state === 'gone') view.recheckGone(held.name, time.serverUs);
    });
    duty.spend(startMs, result.costUs);
    const faults = new Set<RedisReason>(result.faults);
    if (result.counts.unreadable > 0) faults.add('no_permission');
    for (const reason of faults) samples.sampleError(reason);
  });
}

/** Pause after a sample that no server answered, because each such sample may force a reconnect. */
const PAUSE_AFTER_FAILURE_MS = 5000;

export interface LeaseEndWatchOptions extends Omit<HeldSamplerOptions, 'port' | 'deployment'>, RepeatOptions {
  readonly deployment: Pick<Deployment, 'nodes' | 'knownNodes'>;
  /** Largest share of a server's time: above 0, at most 1. */
  readonly dutyShare: number;
  readonly leaseEnds: LeaseEndPort;
}

/**
 * Samples held keys whose leases are about to end. Failures are not reported, because the other samples report them.
 * Skipped ticks are not counted, because the next tick makes up for them.
 */
export function watchLeaseEnds(options: LeaseEndWatchOptions): RepeatedSample {
  const { clock, heldKeys, leaseEnds, deployment, dutyShare } = options;
  const duty = new DutyBudget(dutyShare);
  let pausedUntilMs = Number.NEGATIVE_INFINITY;
  let hadFaults = false;
  return new RepeatedSample(options, async () => {
    const locks = heldKeys.pick(leaseEnds.endingLocks());
    const startMs = clock.monoMs();
    if (locks.length === 0 || startMs < pausedUntilMs || duty.waitMs(startMs) > 0) return;
    const all: HeldKeyReading[] = [];
    const port = {
      heldKeysRead: (readings: readonly HeldKeyReading[]) => void all.push(...readings),
      heldSampleEnded: () => {},
    };
    // Ten times a second is too often to ask a cluster for its slots. Other samples ask every few seconds.
    const nodes = () => (hadFaults ? deployment.nodes() : deployment.knownNodes());
    const sampled = await sampleHeldKeys({ clock, heldKeys, port, deployment: { nodes } }, locks, () => {});
    duty.spend(startMs, sampled.costUs);
    hadFaults = sampled.faults.length > 0;
    if (sampled.hasFailed) pausedUntilMs = clock.monoMs() + PAUSE_AFTER_FAILURE_MS;
    leaseEnds.leaseEndsRead(all);
  });
}
