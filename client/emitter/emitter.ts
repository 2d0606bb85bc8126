import type { Hold } from '../../contract/batch.js';
import type { LockEvent } from '../../contract/event.js';

/** An emitter warns of the same trouble at most this often. */
export const REPEAT_WARNING_MS = 600_000;

/** An event that was emitted and is not built yet. */
export interface PendingEvent {
  /** Sent at once (losses, not-owned answers); the rest may wait a quarter of a second for company. */
  readonly urgent: boolean;
  /** Builds the event. Deferred, so that the lock operation goes on first. May be called more than once; never throws. */
  encode(): LockEvent;
  /** @deprecated Not set: use {@link PendingEvent.encode}. */
  encodeJson?(): string;
  /** @deprecated Not set. */
  readonly hold?: EventHold;
  /** @deprecated Not set: use {@link PendingEvent.encode}. */
  encodeGrantHalf?(): GrantHalf | undefined;
  /** @deprecated Not set: use {@link PendingEvent.encode}. */
  encodeReleaseHalf?(grant: GrantHalf): string | undefined;
}

/** @deprecated Events do not have it any more. */
export interface EventHold {
  waiting?: object | undefined;
}

/** @deprecated Events do not have it any more. */
export interface GrantHalf {
  readonly columns: string;
  readonly atMs: number;
  readonly serverUs: number;
}

/** One connection to one Redis process: another object says that it may be another process. */
export interface EventServer {
  /** Run id of the server, once known. */
  readonly id: string | undefined;
}

/** What an emitter asks of the lock client while it builds batches. No member ever throws. */
export interface EmitterSource {
  /** Name of the store that the locks live in. */
  readonly store: string;
  /** How long an ended hold may stay among `holds()`, since its release waits for an answer of Redis. */
  readonly commandTimeoutMs: number;
  /** The server that is current now. An event that names no server means the one that was current when it was emitted. */
  server(): EventServer;
  /**
   * The full set of locks held now. A reader may take several turns of the event loop, so it has each hold as it is when it is asked
   * for, without those that have ended by then. One that was granted after the call may be missing.
   */
  holds(): Iterable<Hold>;
  holdCount(): number;
  /** Shortest lease among the holds; undefined when nothing is held. Walks over all of them: once for a heartbeat. */
  shortestLeaseMs(): number | undefined;
}

/** The way out for the events of one lock client. No member throws, blocks, or has to be awaited. */
export interface EventChannel {
  emit(event: PendingEvent): void;
  /**
   * To be called when heartbeats may be due sooner than before: at the grant of a first hold, and when a hold has a shorter
   * lease than all others. Not called when a hold ends.
   */
  holdsChanged(): void;
  /** Sends what was emitted so far, for at most `timeoutMs`, and goes on. Left out where events never wait. Never rejects. */
  flush?(timeoutMs: number): Promise<void>;
  /**
   * Flushes once more, for at most `timeoutMs` (default 1,000; 0: not at all), and counts what is left as dropped (`shutdown`).
   * Never rejects. Repeated calls give the same promise; events emitted after it has settled are dropped.
   */
  close(timeoutMs?: number): Promise<void>;
}

/** Where the events of lock clients go. Each lock client opens one channel. */
export interface Emitter {
  open(source: EmitterSource): EventChannel;
}

/** Sends nothing, keeps nothing, encodes nothing. */
export function noEmitter(): Emitter {
  return {
    open: () => ({ emit: () => {}, holdsChanged: () => {}, close: () => Promise.resolve() }),
  };
}
