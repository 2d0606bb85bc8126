import { BEATS_PER_LEASE, MIN_HEARTBEAT_MS } from '../../../../contract/wire/constants.js';
import type { Abandoned, Finding } from '../../../findings/finding.js';
import type { KeyStanding, SeenKey } from '../held-keys.js';
import { type Hold, partyOf } from '../hold.js';
import type { HoldTable } from '../hold-table.js';
import type { Producer } from '../producers.js';
import { isWithinLease } from './lease-ends.js';

/** A lock client (`Producer`) counts as silent after it has missed this many heartbeats. */
const SILENT_BEATS = 3;

/** A silent client's holds are kept this long after their leases, in case it comes back. */
const KEEP_SILENT_MS = 600_000;

/**
 * Maximum number of abandoned holds that one tick reports; later ticks report the rest. This bounds the work when a
 * network failure silences all clients at once.
 */
const MAX_ABANDONED_IN_TICK = 1000;

/** Ends a hold that nobody reports any more. */
interface HoldEnds {
  end(hold: Hold): void;
}

/**
 * Finds the abandoned holds of silent clients. A hold whose key was gone before its lease ended is not abandoned: it
 * was released, and the process exited or froze before it could report that.
 */
export class Silence {
  readonly #table: HoldTable;
  readonly #reports: HoldEnds;

  constructor(table: HoldTable, reports: HoldEnds) {
    this.#table = table;
    this.#reports = reports;
  }

  /** Makes a silent client's holds live again, because the client has sent another batch. */
  wakeUp(producer: Producer): void {
    producer.hasSilent = false;
    for (const hold of this.#table.activeOf(producer)) {
      if (hold.state === 'silent') hold.state = 'live';
    }
  }

  /** Judges the holds of a client that may have fallen silent. */
  tick(producer: Producer, nowMs: number, findings: Finding[]): void {
    if (!mayBeSilent(producer, nowMs)) return;
    for (const hold of this.#table.activeOf(producer)) {
      if (hold.state === 'live' && isSilentSinceKeyGone(hold, nowMs)) silence(hold);
      const isOverdue = nowMs > hold.leaseEndMs && isSilent(hold, nowMs);
      if (!isOverdue) continue;
      if (nowMs > Math.max(hold.leaseEndMs, producer.heardMs) + KEEP_SILENT_MS) this.#reports.end(hold);
      else if (findings.length < MAX_ABANDONED_IN_TICK) this.#judge(hold, findings);
    }
  }

  #judge(hold: Hold, findings: Finding[]): void {
    if (hold.state === 'live') silence(hold);
    if (hold.state !== 'silent' || !hold.producer.hasFullSet || hold.is('takenOver')) return;
    const holds = this.#table.holdsOf(hold.lock);
    if (wasFreed(hold, holds)) return;
    // A later grant is a takeover only if the key was seen to stay until its lease ended. Otherwise it may have been
    // released.
    const takenOver = hold.is('keptToEnd') && isTakenOver(hold, holds);
    if (takenOver || !hold.is('abandoned')) findings.push(this.#abandon(hold, takenOver));
  }

  #abandon(hold: Hold, takenOver: boolean): Abandoned {
    hold.mark('abandoned');
    if (takenOver) hold.mark('takenOver');
    const { lock, resource } = hold;
    const certain = hold.is('keptToEnd');
    return {
      kind: 'abandoned',
      resource,
      lock,
      holder: partyOf(hold),
      takenOver,
      certain,
    };
  }
}

/**
 * Classifies a key that was read from Redis, by what is known about its owner:
 * - `orphan`: the owner's client has reported to this exporter, but has been silent for three heartbeats, not counting
 *   pauses of the exporter. The client may be dead, or only unable to reach this exporter.
 * - `foreign`: the owner is unknown. The key may belong to another library or to a client of another exporter, or its
 *   hold was evicted from the table.
 * - `held`: any other key.
 */
export function standingOf(key: SeenKey, table: HoldTable, nowMs: number): KeyStanding {
  const hold = key.owner === null ? undefined : table.find(key.owner);
  if (!hold) return 'foreign';
  // The key was read before its owner released it, so it is not an orphan.
  if (hold.releasedUs !== undefined && key.seenUs <= hold.releasedUs) return 'held';
  // The key still exists after a successful release, because its owner asked for a minimum hold time. It is not an
  // orphan.
  if (hold.is('returned')) return 'held';
  return isSilent(hold, nowMs) ? 'orphan' : 'held';
}

/**
 * How long a client with this lease may send nothing before it counts as silent. Pauses of the exporter do not count.
 */
export function silenceMs(leaseMs: number): number {
  return SILENT_BEATS * Math.max(MIN_HEARTBEAT_MS, leaseMs / BEATS_PER_LEASE);
}

/**
 * Quick check for whether the client has shut down, or has been quiet long enough to be silent with the shortest lease.
 */
function mayBeSilent({ closed, heardMs }: Producer, nowMs: number): boolean {
  return closed || nowMs - heardMs >= silenceMs(0);
}

/** Whether the hold's client has missed three heartbeats or has shut down. */
export function isSilent({ producer, leaseMs }: Hold, nowMs: number): boolean {
  return producer.closed || nowMs - producer.heardMs >= silenceMs(leaseMs);
}

function silence(hold: Hold): void {
  hold.state = 'silent';
  hold.producer.hasSilent = true;
}

/**
 * Whether a sample found the hold's key gone or with another owner, and the client has since sent nothing for three of
 * the shortest heartbeat intervals.
 */
function isSilentSinceKeyGone({ suspicion, producer }: Hold, nowMs: number): boolean {
  if (suspicion === undefined) return false;
  return nowMs - Math.max(suspicion.sinceMs, producer.heardMs) >= silenceMs(0);
}

/**
 * Whether the lock became free before its lease ended, as shown by a read of its key or a later grant on the same
 * server.
 */
function wasFreed(hold: Hold, holds: readonly Hold[]): boolean {
  const { suspicion, serverId } = hold;
  if (hold.is('freed')) return true;
  if (serverId === undefined) return false;
  if (suspicion?.serverId === serverId && isWithinLease(hold, suspicion.seenUs)) return true;
  return holds.some((other) => isGrantedAfter(other, hold) && isWithinLease(hold, other.grantUs ?? 0));
}

/**
 * Whether someone else was granted the lock after the silent `hold`, according to a sample or to a grant by the same
 * server. Grants of different servers cannot be ordered, by their clocks or by the arrival of their reports.
 * @param holds all holds of the lock
 */
function isTakenOver(hold: Hold, holds: readonly Hold[]): boolean {
  if (hold.suspicion?.found !== undefined) return true;
  return holds.some((other) => isGrantedAfter(other, hold));
}

/** Whether the same server granted `one` after `other`, and the two may not hold the lock together as readers may. */
function isGrantedAfter(one: Hold, other: Hold): boolean {
  if (one.grantUs === undefined || other.grantUs === undefined || one.sharesWith(other)) return false;
  if (one.serverId === undefined || one.serverId !== other.serverId || one.grantUs <= other.grantUs)
    return false;
  // The fencing tokens must confirm the order, because a clock that was set back makes an earlier grant look later.
  return one.fence === undefined || other.fence === undefined || one.fence > other.fence;
}
