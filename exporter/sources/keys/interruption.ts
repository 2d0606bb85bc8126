import { type DataSet, isSameData, type Origin, wasFlushed } from '../../redis/data-set.js';
import type { KnownKey } from './known-key.js';

/** The end of a server's stream of changes. Times are monotonic. */
export interface Interruption {
  /** The server's data shortly before; undefined if it was never read. */
  readonly data: DataSet | undefined;
  /** Every change up to this time was reported. */
  readonly heardMs: number;
  /** The stream worked until its connection was closed from outside, as when the server's process ends. */
  readonly isSudden: boolean;
}

/**
 * What has become of the data since an interruption. `same`: the server has dropped nothing. `restart`: it has
 * certainly dropped everything. `failover`: a replica has taken over, which may lack the latest locks.
 */
export type Continuity = 'same' | 'restart' | 'failover' | 'unknown';

/** A hold that was followed when its stream ended, and that the next stream has yet to read. */
export interface InterruptedHold {
  /** A copy of the lock's state at that time. */
  readonly key: KnownKey;
  readonly interruption: Interruption;
  /** No change of it was waiting to be read, so it was open at `heardMs`. */
  readonly wasOpen: boolean;
  continuity: Continuity;
  /** After a failover: how much of the old master's history the new master has, if that is known. */
  inheritedOffset?: number | undefined;
  /** It waits for a stream until this time. */
  readonly untilMs: number;
}

/** The server behind a new stream. */
export interface ServerNow {
  readonly data: DataSet;
  readonly origin: Origin;
  /** When both were read. */
  readonly monoMs: number;
}

/** A hold waits this long for the next stream. Sentinels need more than 30 s for a failover by default. */
export const INTERRUPTED_MS = 90_000;
/** A run that begins later may have followed a time in which only the exporter was cut off, and holders released. */
const RESTART_MS = 30_000;
/** A server counts its uptime in whole seconds. */
const UPTIME_ERROR_MS = 1100;

/** Compares the server with the one from before an interruption. */
export function continuityOf({ data, heardMs, isSudden }: Interruption, now: ServerNow): Continuity {
  if (!data?.name || !now.data.name) return 'unknown';
  if (isSameData(data, now.data)) return hasKeptAll(data, now.data) ? 'same' : 'unknown';
  // A Sentinel that is behind may lead back to the old master.
  if (runOf(data) === runOf(now.data) || inheritedOffsetOf(now.data, data) !== undefined) return 'unknown';
  const downMs = startMsOf(now) - heardMs;
  if (now.origin.kind === 'promoted' && !data.isReplica && downMs <= UPTIME_ERROR_MS) return 'failover';
  const isNewRun = downMs >= -UPTIME_ERROR_MS && downMs <= RESTART_MS;
  return now.origin.kind === 'empty' && isNewRun && isSudden ? 'restart' : 'unknown';
}

/** How much of the history of `old` the server has that was promoted in its place. Undefined for any other server. */
export function inheritedOffsetOf(old: DataSet | undefined, { replication }: DataSet): number | undefined {
  return replication?.parent?.id === old?.replication?.id ? replication?.parent?.offset : undefined;
}

/**
 * Whether the new master got a hold from the old one. `yes`: with its last renewal. `no`: not even its grant. The offset
 * of a write is read just after it, so `no` is wrong only if the replication broke within those milliseconds.
 */
export function wasReplicated({
  key: { hold, heldSince },
  interruption: { data },
  inheritedOffset = Number.NaN,
}: InterruptedHold): 'yes' | 'no' | 'unknown' {
  if (hold?.state === 'granted' && (heldSince.offset ?? 0) > inheritedOffset) return 'no';
  return (hold?.offset ?? data?.replication?.offset ?? Infinity) <= inheritedOffset ? 'yes' : 'unknown';
}

/** Monotonic time at which the server's run began, to within a second. */
export function startMsOf({ origin, monoMs }: ServerNow): number {
  return monoMs - origin.uptimeMs;
}

/** A count that the server leaves out proves nothing. */
function hasKeptAll(before: DataSet, now: DataSet): boolean {
  const mayHaveEvicted =
    now.evicted === undefined ? now.evictionPolicy !== undefined : now.evicted !== before.evicted;
  return now.countsFlushes && !wasFlushed(before, now) && !mayHaveEvicted;
}

function runOf({ name }: DataSet): string | undefined {
  return name?.split(' ')[0];
}
