import { REMEDIES } from '../../contract/remedies.js';

/** The texts that describe one probable cause of a lost lock, for the different places in which it is shown. */
interface CauseRow {
  /** Full description, for the reference of the HTTP API. */
  readonly meaning: string;
  /** Short phrase for the details of a loss. Left out if the cause is unknown. */
  readonly summary?: string;
  /** Phrase for the loss's line in the timeline of its lock. */
  readonly explanation: string;
  /** How to prevent such a loss. Left out if that depends on the hold's lease and its lock library. */
  readonly fix?: string;
}

/** Every probable cause of a loss. */
export const CAUSES = {
  pause: {
    meaning: 'The whole process stood still: its event loop was blocked for at least half of the last lease.',
    summary: 'the process stood still',
    explanation: 'probably a pause: the whole process stood still',
    fix: REMEDIES.findPause,
  },
  slow_work: {
    meaning:
      'The work, or a step between two calls of `renew()`, took longer than the lease. With a watchdog, it took longer than `maxHoldMs`. In a finding from the trace, a pause of the process can look the same.',
    summary: 'the work took longer than the lease',
    explanation: 'probably slow work: the process ran, and neither renewed nor released in time',
  },
  renewal_failed: {
    meaning:
      'The process was running, but Redis did not confirm the watchdog’s renewals in time. `loss.renewalError` says why.',
    summary: 'renewals failed',
    explanation: 'probably renewals that failed: the process ran, no renewal was confirmed in time',
    fix: REMEDIES.checkConnection,
  },
  server_changed: {
    meaning: 'The Redis server changed after the grant, by a failover or a restart.',
    summary: 'another Redis server replied',
    explanation: 'another Redis server replied than the one that had granted',
    fix: REMEDIES.fenceAfterFailover,
  },
  deleted: {
    meaning:
      'The key was gone or replaced before its lease ended: DEL, eviction, FLUSHALL, or a write of another value; the exporter cannot tell which.',
    summary: 'the key was deleted or evicted',
    explanation: 'the key was deleted, evicted or replaced before its lease ended',
    fix: REMEDIES.findDeleter,
  },
  early_release: {
    meaning:
      'The holder released the lock, but used its token again over a second later, when another holder had the lock.',
    summary: 'the holder released it too early',
    explanation: 'probably released before the work was done',
    fix: REMEDIES.releaseOnce,
  },
  overwritten: {
    meaning: 'The trace saw the next holder write the key within the lease, without NX or another condition.',
    summary: 'the next holder overwrote the key',
    explanation: 'the next holder overwrote the key',
    fix: REMEDIES.acquireWithNx,
  },
  flush: {
    meaning: 'Redis dropped the lock by FLUSHDB or FLUSHALL.',
    summary: 'Redis was flushed',
    explanation: 'Redis was flushed',
    fix: REMEDIES.findFlusher,
  },
  restart: {
    meaning: 'Redis dropped the lock by a restart without its data.',
    summary: 'Redis restarted without its data',
    explanation: 'Redis restarted without its data',
    fix: REMEDIES.persistLocks,
  },
  eviction: {
    meaning:
      'Redis evicted the lock because its memory was full. Either Redis reported that eviction, or the key vanished during evictions without a traced release.',
    summary: 'Redis evicted the key',
    explanation: 'Redis evicted the key',
    fix: REMEDIES.separateFromCache,
  },
  failover: {
    meaning: 'The lock was held during a failover. The field `failover` has the details.',
    summary: 'a failover',
    explanation: 'in a failover',
    fix: REMEDIES.refuseStaleWrites,
  },
  stall: {
    meaning:
      'Redis did not reply for a second or more after the grant or the last renewal. If the holder sent a late command, the stall accounts for its delay.',
    summary: 'Redis did not answer for a while',
    explanation: 'Redis did not answer for a while',
    fix: REMEDIES.findStall,
  },
  unknown: {
    meaning: 'The reports do not show the cause.',
    explanation: 'cause not known',
  },
} as const satisfies Readonly<Record<string, CauseRow>>;

export type Cause = keyof typeof CAUSES;

/** Whether this cause means that the exporter saw Redis itself drop the lock. */
export function isDropCause(cause: string | null | undefined): boolean {
  return cause === 'flush' || cause === 'restart' || cause === 'eviction' || cause === 'failover';
}

/** Whether the key is known to have gone before the end of its lease. An expiry near a failover does not count. */
export function wasSeenRemoved({
  cause,
  failover,
}: {
  readonly cause?: string | null | undefined;
  readonly failover?: string | undefined;
}): boolean {
  return (
    failover !== 'expired' &&
    (isDropCause(cause) || ['deleted', 'overwritten', 'server_changed'].includes(cause ?? ''))
  );
}

/** The texts of a cause. Undefined if no cause is given, or if it is unknown because it comes from a newer exporter. */
export function causeRow(cause: string | null | undefined): CauseRow | undefined {
  return cause && Object.hasOwn(CAUSES, cause) ? CAUSES[cause as Cause] : undefined;
}
