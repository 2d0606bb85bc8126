import type { AcquireEvent, LockEvent } from '../../../contract/wire/event.js';
import { US_PER_MS } from '../../model/basics.js';
import type { BatchFacts } from './read-batch.js';

/**
 * Maximum time that one call of `AwakeTime.advance` adds. It is called at least every second, so a longer interval
 * means that the exporter's process was paused.
 */
const MAX_STEP_MS = 2500;

/**
 * Awake time: the exporter's monotonic time, not counting pauses of its own process. It measures how long a lock client
 * has been silent. With ordinary time every client would look silent after a pause of the exporter, because the batches
 * that arrived meanwhile are still unread.
 */
export class AwakeTime {
  #lastMonoMs: number | undefined;
  #awakeMs = 0;

  /** Returns the awake time at `monoMs`. It never decreases. */
  advance(monoMs: number): number {
    if (this.#lastMonoMs !== undefined) {
      this.#awakeMs += Math.min(Math.max(0, monoMs - this.#lastMonoMs), MAX_STEP_MS);
    }
    this.#lastMonoMs = Math.max(monoMs, this.#lastMonoMs ?? monoMs);
    return this.#awakeMs;
  }
}

/**
 * Tracks up to which time a client's events have all arrived, as of the current batch. A client sends events in order,
 * but a batch may not contain all that are queued. A long queue takes several batches, and events also wait while the
 * client sends its full list of holds in parts. So a hold may already be released although the batch has no release.
 */
export class EmittedUntil {
  #isAll = true;
  #isPart = false;
  #us = Number.NEGATIVE_INFINITY;
  #serverId: string | undefined = undefined;

  /** Resets the state for a new batch. */
  begin(): void {
    this.#isAll = true;
    this.#isPart = false;
    this.#us = Number.NEGATIVE_INFINITY;
  }

  /**
   * Records an event of the batch. If a batch has events, the client may have more queued.
   * @param serverId the Redis server whose clock gave the event's time
   */
  applyEvent({ serverUs }: LockEvent, serverId: string | undefined): void {
    this.#isAll = false;
    if (serverUs === undefined) return;
    this.#us = serverId === this.#serverId ? Math.max(this.#us, serverUs) : serverUs;
    this.#serverId = serverId;
  }

  /**
   * Records that the batch has only a part of the client's full list of holds, so events may be queued behind the list.
   */
  applyPart(): void {
    this.#isPart = true;
  }

  /** Whether the client certainly had no events queued when it built the batch. */
  get isAll(): boolean {
    return this.#isAll && !this.#isPart;
  }

  /**
   * Whether the client has sent all its events from before the time `us` on this server's clock. Events that were lost
   * on the way are not considered, because the client's full list of holds makes up for them.
   */
  isAfter(us: number, serverId: string): boolean {
    return !this.#isPart && this.#serverId === serverId && this.#us >= us;
  }
}

/** Lower and upper bound of a clock's offset, in ms. A time on that clock plus the offset is our monotonic time. */
export interface Offset {
  readonly leastMs: number;
  readonly mostMs: number;
}

const UNKNOWN: Offset = Object.freeze({
  leastMs: Number.NEGATIVE_INFINITY,
  mostMs: Number.POSITIVE_INFINITY,
});
/** Rounding error of a client's timestamps, which are whole milliseconds. */
const ROUNDING_MS = 1;
/** Assumed drift of a clock, in ms for each ms. It is the fastest rate at which NTP slews a clock. */
const DRIFT = 0.0005;
/**
 * Maximum number of Redis servers that are remembered. More server ids than this in one deployment suggest forged
 * events.
 */
const MAX_SERVERS = 256;

/**
 * Computes bounds for the offsets of one client's wall clock, and of the clock of the Redis server that it uses.
 *
 * Two facts give the bounds. The client built a batch after the exporter had responded to the previous one, and before
 * the batch arrived. Redis granted a lock between the start and the end of the client's acquire call. A slow network or
 * a pause makes these bounds wider, but never wrong.
 */
export class ClientClock {
  #receivedMs = Number.NEGATIVE_INFINITY;
  #client = UNKNOWN;
  #serverId: string | undefined;
  /** Bounds of the offset that converts a time on the server's clock to the client's clock. */
  #leastMs = 0;
  #mostMs = 0;

  /**
   * Records the arrival of a batch.
   * @param isNext whether the batch directly follows the previous one, with none missing in between
   */
  hear({ sentAtMs, receivedMonoMs }: BatchFacts, isNext: boolean): void {
    const builtAfterMs = isNext ? this.#receivedMs : Number.NEGATIVE_INFINITY;
    this.#client = { leastMs: builtAfterMs - sentAtMs - ROUNDING_MS, mostMs: receivedMonoMs - sentAtMs };
    this.#receivedMs = receivedMonoMs;
  }

  /** Updates the offset between the server's clock and the client's, from a grant in the current batch. */
  granted({ atMs, waitMs, serverUs }: AcquireEvent, serverId: string | undefined): void {
    if (serverUs === undefined) return;
    const serverMs = serverUs / US_PER_MS;
    this.#serverId = serverId;
    this.#leastMs = atMs - waitMs - serverMs;
    this.#mostMs = atMs + ROUNDING_MS - serverMs;
  }

  /** Reports to `clocks` the offset between our monotonic clock and the server that made this client's latest grant. */
  shareWith(clocks: ServerClocks, nowMs: number): void {
    if (this.#serverId === undefined) return;
    const { leastMs, mostMs } = this.#client;
    clocks.learn(this.#serverId, { leastMs: leastMs + this.#leastMs, mostMs: mostMs + this.#mostMs }, nowMs);
  }
}

/** The offset of each Redis server's clock from our monotonic clock, combined from the reports of all clients. */
export class ServerClocks {
  readonly #known = new Map<string, Offset & { readonly atMs: number }>();

  /**
   * Intersects the known bounds of a server's offset with new ones. If the two ranges do not overlap, a clock was
   * changed, and the bounds are widened to cover both.
   */
  learn(serverId: string, offset: Offset, nowMs: number): void {
    if (!this.#known.has(serverId) && this.#known.size >= MAX_SERVERS) return;
    const before = this.offsetOf(serverId, nowMs);
    const leastMs = Math.max(before.leastMs, offset.leastMs);
    const mostMs = Math.min(before.mostMs, offset.mostMs);
    const wasSet = leastMs > mostMs;
    this.#known.set(serverId, {
      leastMs: wasSet ? Math.min(before.leastMs, offset.leastMs) : leastMs,
      mostMs: wasSet ? Math.max(before.mostMs, offset.mostMs) : mostMs,
      atMs: nowMs,
    });
  }

  /** The current bounds of a server's offset. They widen with the time since the last report, to allow for drift. */
  offsetOf(serverId: string, nowMs: number): Offset {
    const known = this.#known.get(serverId);
    if (known === undefined) return UNKNOWN;
    const driftMs = Math.max(0, nowMs - known.atMs) * DRIFT;
    return { leastMs: known.leastMs - driftMs, mostMs: known.mostMs + driftMs };
  }
}

/** Remembers when each Redis server's id first appeared. Servers beyond `MAX_SERVERS` count as known from the start. */
export class ServerHistory {
  readonly #firstMs = new Map<string, number>();
  #last: string | undefined;

  /** Records that a report or sample named this server. */
  name(serverId: string | undefined, nowMs: number): void {
    if (serverId === undefined || serverId === this.#last) return;
    this.#last = serverId;
    if (!this.#firstMs.has(serverId) && this.#firstMs.size < MAX_SERVERS) this.#firstMs.set(serverId, nowMs);
  }

  /** Whether a server's id first appeared after the time `ms`, which is an {@link AwakeTime}. */
  isNewerThan(serverId: string, ms: number): boolean {
    return (this.#firstMs.get(serverId) ?? Number.NEGATIVE_INFINITY) > ms;
  }
}
