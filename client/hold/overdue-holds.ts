// One stall of the process can end many leases at once, and the first abort listener may exit the process. So before
// any signal aborts, every overdue hold (one whose lease has ended) is reported, and a note of its loss is written to a
// Redis stream. This covers all lock clients of the process.
import type { Clock } from '../../contract/clock.js';
import { sendNewNotes } from '../notes/note-writer.js';
import { Roster, type RosterMember } from '../roster.js';

export interface HoldingClient extends RosterMember {
  /** Reports the loss of each hold whose lease is over. */
  reportOverdue(): void;
  /** Aborts the signal of each running `withLock`, because the process is about to exit. */
  abortIdleWork(): void;
}

const BY_CLOCK = new WeakMap<Clock, Roster<HoldingClient>>();

/**
 * The lock clients that use this clock and hold locks now. They are grouped by clock, because a stall does not affect a
 * client with a test's clock.
 */
export function holdingClients(clock: Clock): Roster<HoldingClient> {
  const clients = BY_CLOCK.get(clock) ?? new Roster<HoldingClient>();
  BY_CLOCK.set(clock, clients);
  return clients;
}

/** The aborts that wait while overdue holds are being reported. */
let postponed: (() => void)[] | undefined;

/** Reports all overdue holds, writes the notes, and then runs the aborts, all without yielding to the event loop. */
export function abortAfterNotes(clock: Clock, abort: () => void): void {
  if (postponed !== undefined) {
    postponed.push(abort);
    return;
  }
  const aborts = [abort];
  postponed = aborts;
  try {
    for (const client of holdingClients(clock).list()) client.reportOverdue();
    sendNewNotes();
  } finally {
    postponed = undefined;
    for (const next of aborts) next();
  }
}
