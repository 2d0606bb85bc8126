import { type DataSet, isSameData, type Origin, runOf, wasFlushed } from '../../redis/data-set.js';
import type { KnownKey } from './known-key.js';

/** A break in the change notifications from one Redis server, as when the connection is lost. Times are monotonic. */
export interface Interruption {
  /** The server's identity and its flush and eviction counters shortly before the break; undefined if never read. */
  readonly data: DataSet | undefined;
  /** The exporter received the notifications for all key changes up to this time. */
  readonly heardMs: number;
  /** Notifications arrived until the other side closed the connection, as when the Redis process ends. */
  readonly isSudden: boolean;
  /** The settings were reloaded meanwhile, and may name another Redis now. */
  readonly isReload?: boolean;
}

/**
 * What happened to a server's data while its change notifications were interrupted:
 * - `same`: the server lost no keys.
 * - `restart`: the server certainly lost all keys.
 * - `failover`: a replica or another running server took over, and may lack the latest locks.
 */
export type Continuity = 'same' | 'restart' | 'failover' | 'unknown';

/**
 * A lock that was held when Redis's change notifications broke off. The exporter reads its key again once it has
 * resubscribed.
 */
export interface InterruptedHold {
  /** A copy of the lock's state when the notifications broke off. */
  readonly key: KnownKey;
  readonly interruption: Interruption;
  /** No notification for the key was waiting to be handled, so the lock was still held at `interruption.heardMs`. */
  readonly wasOpen: boolean;
  continuity: Continuity;
  /** After a failover: the old master's replication offset that the new master had reached, if known. */
  inheritedOffset?: number | undefined;
  /** Monotonic time at which the exporter stops waiting for change notifications to resume for this lock. */
  readonly untilMs: number;
}

/** The state of a Redis server when the exporter resubscribes to its change notifications. */
export interface ServerNow {
  readonly data: DataSet;
  readonly origin: Origin;
  /** When `data` and `origin` were read. */
  readonly monoMs: number;
}

/**
 * How long the exporter keeps a held lock's state while it waits for change notifications to resume. A Sentinel
 * failover takes more than 30 s by default.
 */
export const INTERRUPTED_MS = 90_000;
/**
 * Missing locks are blamed on a Redis restart only if Redis started within this time after its change notifications
 * broke off. After a longer gap, the exporter alone may have been cut off at first, while holders released their locks.
 */
const RESTART_MS = 30_000;
/**
 * Shortest break during a failover that counts as an outage. A shorter break is only the time that the exporter needs
 * to reconnect to a new master that was already available.
 */
const OUTAGE_MS = 2000;
/** Error of a server's start time, because INFO reports the uptime in whole seconds. */
const UPTIME_ERROR_MS = 1100;

/**
 * Decides whether Redis kept its keys, restarted or failed over while its change notifications were interrupted, by
 * comparing the server's INFO before and after.
 */
export function continuityOf(
  { data, heardMs, isSudden, isReload }: Interruption,
  now: ServerNow,
): Continuity {
  if (!data?.name || !now.data.name) return 'unknown';
  if (isSameData(data, now.data)) return hasKeptAll(data, now.data) ? 'same' : 'unknown';
  // No failover if this is the same process or the old master, which an outdated Sentinel may still point to.
  if (runOf(data) === runOf(now.data) || inheritedOffsetOf(now.data, data) !== undefined) return 'unknown';
  const downMs = startMsOf(now) - heardMs;
  const hasTakenOver =
    now.origin.kind === 'promoted'
      ? downMs <= UPTIME_ERROR_MS
      : downMs < -UPTIME_ERROR_MS && !isReload && mayBeSuccessor(now.data);
  if (hasTakenOver && !data.isReplica) return 'failover';
  const isNewRun = downMs >= -UPTIME_ERROR_MS && downMs <= RESTART_MS;
  return now.origin.kind === 'empty' && isNewRun && isSudden ? 'restart' : 'unknown';
}

/**
 * Whether a server that was already running may have replaced the master, although INFO does not show it as a promoted
 * replica. Some Redis services hide promotions. But if a cluster node does show its replication state and was not
 * promoted, the slot was only migrated to it.
 */
function mayBeSuccessor({ isReplica, migrations, replication }: DataSet): boolean {
  const isCluster = migrations !== undefined;
  return !isReplica && (!isCluster || replication === undefined);
}

/**
 * The replication offset that a promoted replica had reached on its former master `old`. Undefined if the server in the
 * second argument was not a replica of `old`.
 */
export function inheritedOffsetOf(old: DataSet | undefined, { replication }: DataSet): number | undefined {
  return replication?.parent?.id === old?.replication?.id ? replication?.parent?.offset : undefined;
}

/**
 * Whether a lock was replicated to the new master before a failover. `yes`: including its last renewal. `no`: not even
 * its grant. The exporter reads the replication offset just after each write, so `no` is wrong only if replication
 * broke in the milliseconds between the write and that read.
 */
export function wasReplicated({
  key: { hold, heldSince },
  interruption: { data },
  inheritedOffset = Number.NaN,
}: InterruptedHold): 'yes' | 'no' | 'unknown' {
  if ((data?.finalOffset ?? Infinity) <= inheritedOffset) return 'yes';
  if (hold?.state === 'granted' && (heldSince.leastOffset ?? heldSince.offset ?? 0) > inheritedOffset)
    return 'no';
  return (hold?.offset ?? data?.replication?.offset ?? Infinity) <= inheritedOffset ? 'yes' : 'unknown';
}

/** The longest possible time without a master, if the new one first answered at `nowMs`. Undefined if it was brief. */
export function outageMsOf({ heardMs }: Interruption, nowMs: number): number | undefined {
  return nowMs - heardMs >= OUTAGE_MS ? nowMs - heardMs : undefined;
}

/** Monotonic time at which the server process started, to within a second. */
export function startMsOf({ origin, monoMs }: ServerNow): number {
  return monoMs - origin.uptimeMs;
}

/** Whether the counters prove that there was no flush and no eviction. A counter that INFO omits proves nothing. */
function hasKeptAll(before: DataSet, now: DataSet): boolean {
  const mayHaveEvicted =
    now.evicted === undefined ? now.evictionPolicy !== undefined : now.evicted !== before.evicted;
  return now.countsFlushes && !wasFlushed(before, now) && !mayHaveEvicted;
}
