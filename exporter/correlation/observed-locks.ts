import type { Clock } from '../../contract/clock.js';
import { lockId } from '../../contract/lock-id.js';
import type { LockEvent } from '../../contract/wire/event.js';
import type { Metrics } from '../metrics/recorder.js';
import type { FollowedEnd, FollowedLock, FollowPort } from '../sampler/ports.js';
import { localBatch } from './local-batch.js';
import type { LockTracker } from './lock-tracker.js';

export interface ObservedLocksOptions {
  readonly store: string;
  readonly clock: Clock;
  readonly metrics: Pick<Metrics, 'recordObserved'>;
  readonly tracker: Pick<LockTracker, 'holderOf' | 'note'>;
}

/** Fields of an event other than lock, owner and time. */
type Facts<E> = E extends LockEvent ? Omit<E, 'lock' | 'resource' | 'owner' | 'atMs' | 'serverUs'> : never;

/** The longest lease: a lock that never expires uses up next to nothing of it. */
const ENDLESS_MS = 86_400_000;

/**
 * Makes events of the contract from locks as they change in Redis, so that locks of every library reach the same metrics and
 * timelines as those of our client. A lock whose client reports for itself is left out.
 */
export class ObservedLocks implements FollowPort {
  readonly #options: ObservedLocksOptions;

  constructor(options: ObservedLocksOptions) {
    this.#options = options;
  }

  granted(lock: FollowedLock): void {
    const leaseMs = lock.leaseMs || ENDLESS_MS;
    const call = { mode: 'wait', waitMs: 0, attempts: 1, watchdog: false, leaseMs } as const;
    this.#report(lock, { kind: 'acquire', outcome: 'acquired', ...call });
  }

  renewed(lock: FollowedLock, leftMs: number): void {
    this.#report(lock, { kind: 'renew', outcome: 'renewed', leaseMs: lock.leaseMs, leftMs });
  }

  ended(lock: FollowedLock, { how, holdMs, renewals, peakUse }: FollowedEnd): void {
    const lost = how === 'expired';
    const lease = { leaseMs: lock.leaseMs || ENDLESS_MS, loopDelayMs: 0 };
    const hold = { ...lease, holdMs, renewals, peakUse, lost };
    const release = { kind: 'release', outcome: 'released', ...hold } as const;
    // Nobody released an expired lock: its timeline says that the lease ended.
    const loss = { kind: 'lost', by: 'deadline', sinceGrantMs: holdMs, ...lease } as const;
    this.#report(lock, release, lost ? loss : release);
  }

  /** @param noted the event for the timeline, if it differs from the counted one */
  #report(lock: FollowedLock, counted: Facts<LockEvent>, noted = counted): void {
    const { store, clock, metrics, tracker } = this.#options;
    const { owner, key, resource, library = 'unknown library', atUs } = lock;
    if (lock.reports === 'yes' || (owner !== null && tracker.holderOf(owner) !== undefined)) return;
    const times = { atMs: clock.wallMs(), serverUs: atUs };
    const common = { lock: lockId(store, key), resource, owner: owner ?? '', ...times };
    metrics.recordObserved({ ...common, ...counted } as LockEvent);
    tracker.note({ ...common, ...noted } as LockEvent, localBatch(library, clock));
  }
}
