import type { Random } from '../contract/clock.js';
import type { LoadShedding } from './acquire/load-shedding.js';
import type { QueueLimits } from './acquire/queue.js';
import type { TokenSource } from './acquire/tokens.js';
import type { WaitingLines } from './acquire/waiting-lines.js';
import type { EventSink } from './events/event-sink.js';
import type { HoldRegistry } from './hold/hold-registry.js';
import type { LossNotes } from './notes/loss-notes.js';
import type { CleanUp } from './redis/clean-up.js';
import type { CommandContext } from './redis/command.js';
import type { Roster, RosterMember } from './roster.js';
import type { LoopDelay } from './scheduling/loop-delay.js';
import type { Warnings } from './warnings.js';

/** A pending acquire call. */
export interface OpenCall extends RosterMember {
  /**
   * Aborts the call because the client is closing. A call that re-enters a lock which its caller still holds may
   * continue.
   */
  close(): void;
}

/** Parts and settings that all locks of one client share. */
export interface ClientContext extends CommandContext {
  readonly tokens: TokenSource;
  /** The emitter's `app` and `instance`, encoded for owner tokens. Empty without them. */
  readonly senderTag: string;
  readonly random: Random;
  readonly events: EventSink;
  /** Records lost locks in a Redis stream. Undefined with `lossNotes: false`, or if the emitter has no `sender`. */
  readonly notes: LossNotes | undefined;
  readonly holds: HoldRegistry;
  readonly calls: Roster<OpenCall>;
  readonly lines: WaitingLines;
  readonly loopDelay: LoopDelay;
  readonly cleanUp: CleanUp;
  readonly warnings: Warnings;
  /** Undefined when load shedding is off. */
  readonly shedding: LoadShedding | undefined;
  readonly fenceTtlMs: number;
  /**
   * True if the user set `fenceTtlMs`. A release then does not shorten the TTL of the key that stores the fencing
   * token.
   */
  readonly isFenceTtlFixed: boolean;
  readonly traceId: () => string | undefined;
  readonly queue: QueueLimits;
  /** Detaches the client from its connections, so that it no longer affects when they reconnect. */
  readonly detach: () => void;
}
