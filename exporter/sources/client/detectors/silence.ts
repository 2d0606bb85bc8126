import { BEATS_PER_LEASE, MIN_HEARTBEAT_MS } from '../../../../contract/wire/constants.js';
import type { Abandoned, Finding } from '../../../findings/finding.js';
import type { KeyStanding, SeenKey } from '../held-keys.js';
import { type Hold, partyOf } from '../hold.js';
import type { HoldTable } from '../hold-table.js';
import type { Producer } from '../producers.js';
import { isWithinLease } from './lease-ends.js';

/** A producer that missed so many heartbeats is silent. */
const SILENT_BEATS = 3;

/** A silent client's holds are kept this long after their leases, in case it comes back. */
const KEEP_SILENT_MS = 600_000;

/** Bounds the work of one tick, because a network failure can silence all holds at once. Later ticks report the rest. */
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

  /** A silent producer has sent a batch again. */
  wakeUp(producer: Producer): void {
    producer.hasSilent = false;
    for (const hold of this.#table.activeOf(producer)) {
      if (hold.state === 'silent') hold.state = 'live';
    }
  }

  tick(producer: Producer, nowMs: number, findings: Finding[]): void {
    if (!mayBeSilent(producer, nowMs)) return;
    for (const hold of this.#table.activeOf(producer)) {
      if (hold.state === 'live' && isGoneSince(hold, nowMs)) silence(hold);
      if (nowMs <= hold.leaseEndMs || !isSilent(hold, nowMs)) continue;
      if (nowMs > Math.max(hold.leaseEndMs, producer.heardMs) + KEEP_SILENT_MS) this.#reports.end(hold);
      else if (findings.length < MAX_ABANDONED_IN_TICK) this.#judge(hold, findings);
    }
  }

  #judge(hold: Hold, findings: Finding[]): void {
    if (hold.state === 'live') silence(hold);
    if (hold.state !== 'silent' || !hold.producer.hasFullSet || hold.is('takenOver')) return;
    const holds = this.#table.holdsOf(hold.lock);
    if (wasFreed(hold, holds)) return;
    // Without `keptToEnd` the lock may have been released, so a later grant is no takeover.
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
 * Classifies a sampled key by its owner.
 *
 * An orphan's owner was reported here, and its client has been silent for three heartbeats of this process's own
 * uptime. That client may be dead, or only unable to reach this exporter. A foreign key may be another library's,
 * another exporter's client's, or one whose hold was evicted.
 */
export function standingOf(key: SeenKey, table: HoldTable, nowMs: number): KeyStanding {
  const hold = key.owner === null ? undefined : table.find(key.owner);
  if (!hold) return 'foreign';
  // Seen before its release: it is gone by now.
  if (hold.releasedUs !== undefined && key.seenUs <= hold.releasedUs) return 'held';
  // Given back, and still there: its owner keeps others out for a minimum time.
  if (hold.is('returned')) return 'held';
  return isSilent(hold, nowMs) ? 'orphan' : 'held';
}

/** Awake time after which a producer with such a lease counts as silent. */
export function silenceMs(leaseMs: number): number {
  return SILENT_BEATS * Math.max(MIN_HEARTBEAT_MS, leaseMs / BEATS_PER_LEASE);
}

/** Whether any hold of this client can be said to be silent, whatever its lease. */
function mayBeSilent({ closed, heardMs }: Producer, nowMs: number): boolean {
  return closed || nowMs - heardMs >= silenceMs(0);
}

/** Whether the hold's client has missed three heartbeats or has shut down. */
function isSilent({ producer, leaseMs }: Hold, nowMs: number): boolean {
  return producer.closed || nowMs - producer.heardMs >= silenceMs(leaseMs);
}

function silence(hold: Hold): void {
  hold.state = 'silent';
  hold.producer.hasSilent = true;
}

/** A sample found the key gone, or another's, and nothing was heard of the client for the shortest silence since. */
function isGoneSince({ suspicion, producer }: Hold, nowMs: number): boolean {
  if (suspicion === undefined) return false;
  return nowMs - Math.max(suspicion.sinceMs, producer.heardMs) >= silenceMs(0);
}

/** Whether the lock was free again before its lease ended, by what was seen or by a later grant of the same server. */
function wasFreed(hold: Hold, holds: readonly Hold[]): boolean {
  const { suspicion, serverId } = hold;
  if (hold.is('freed')) return true;
  if (serverId === undefined) return false;
  if (suspicion?.serverId === serverId && isWithinLease(hold, suspicion.seenUs)) return true;
  return holds.some((other) => isYounger(other, hold) && isWithinLease(hold, other.grantUs ?? 0));
}

/**
 * Whether someone else was granted the lock after the silent `hold`, according to a sample or to a grant by the same
 * server. Grants of different servers cannot be ordered, by their clocks or by the arrival of their reports.
 * @param holds all holds of the lock
 */
function isTakenOver(hold: Hold, holds: readonly Hold[]): boolean {
  if (hold.suspicion?.found !== undefined) return true;
  return holds.some((other) => isYounger(other, hold));
}

/** Whether one hold was granted after the other, by the same server, and excludes it. */
function isYounger(one: Hold, other: Hold): boolean {
  if (one.grantUs === undefined || other.grantUs === undefined || one.sharesWith(other)) return false;
  if (one.serverId === undefined || one.serverId !== other.serverId || one.grantUs <= other.grantUs)
    return false;
  // A clock that was set back puts an earlier grant after a later one: the fences decide.
  return one.fence === undefined || other.fence === undefined || one.fence > other.fence;
}
