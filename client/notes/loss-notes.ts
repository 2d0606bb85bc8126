// Records each lost lock as an entry, called a note, in a Redis stream. The central exporter reads the stream, so it
// learns of the loss even if this process and its sidecar exporter die before they report it.

import type { Clock } from '../../contract/clock.js';
import { ownerDigest } from '../../contract/lock-id.js';
import { CONTRACT_VERSION } from '../../contract/wire/constants.js';
import type { LostEvent, WorkEnd } from '../../contract/wire/event.js';
import type { Note } from '../../contract/wire/note.js';
import { ANSWER_PREFIX, END_PREFIX } from '../../lua/note-script.js';
import { type LockName, resourceGroupOf } from '../events/lock-name.js';
import type { LockConnection } from '../redis/lock-connection.js';
import type { Warnings } from '../warnings.js';
import { NoteWriter } from './note-writer.js';

const WINDOW_MS = 10_000;
/** Maximum notes for one resource in each `WINDOW_MS`. */
export const NOTES_PER_RESOURCE = 20;
/**
 * Maximum notes in each `WINDOW_MS` for one resource name as this client knows it. It is higher than
 * `NOTES_PER_RESOURCE`, because the exporter may split a name such as `default` into several resources.
 */
const NOTES_PER_NAME = 100;
/**
 * Maximum number of rate-limit counters, to bound memory. Once it is reached, notes are dropped until the counters are
 * reset.
 */
const MAX_COUNTS = 1000;

/**
 * Maximum ends of lost work in each `WINDOW_MS`, and as many answers that name a second holder although their end was
 * left out. They do not use up the limits of the notes.
 */
const ENDS_PER_CLIENT = 20;

/** Adds to the note of a loss. */
export interface NoteEnd {
  /** Call it before the reply to the release, because the process may exit next. */
  ended(work: WorkEnd): void;
  /** Call it if the reply to the release has added facts. */
  answered(work: WorkEnd): void;
}

/** Fields that all notes of one client share. */
export type NoteSender = Pick<Note, 'store' | 'isStoreSet' | 'db' | 'app' | 'instance'>;

/** Builds and rate-limits the notes of one lock client, and passes them to a writer for each Redis server. */
export class LossNotes {
  readonly #sender: NoteSender;
  readonly #clock: Clock;
  readonly #writers: readonly NoteWriter[];
  readonly #counts = new Map<string, number>();
  #windowEndMs = Number.NEGATIVE_INFINITY;
  #limited = 0;
  #added = { ends: 0, others: 0 };

  /**
   * @param connections the servers to write to. For a Redlock these are all masters, because the exporter may read any
   *   of them
   */
  constructor(sender: NoteSender, connections: readonly LockConnection[], clock: Clock, warnings: Warnings) {
    this.#sender = sender;
    this.#clock = clock;
    this.#writers = connections.map((connection) => new NoteWriter(connection, clock, warnings));
  }

  /** Number of notes that exceeded a limit or could not be written. */
  get dropped(): number {
    return this.#writers.reduce((sum, { dropped }) => sum + dropped, this.#limited);
  }

  /**
   * Queues a note. `sendNewNotes` writes it later, together with the other losses that the same stall of the process
   * caused.
   * @returns undefined if the note was dropped, or already has that end
   */
  leave(
    event: LostEvent,
    name: LockName,
    hold: Pick<Note, 'serverId' | 'grantUs' | 'watchdog' | 'work'>,
  ): NoteEnd | undefined {
    const group = ownerDigest(resourceGroupOf(name));
    if (!this.#admits(group, name.resource)) {
      this.#limited += 1;
      return undefined;
    }
    const isResourceGuessed = name.batchKey?.guessedResource !== undefined;
    const note = {
      v: CONTRACT_VERSION,
      ...this.#sender,
      ...hold,
      event,
      keyBase64: name.keyBase64,
      isResourceGuessed,
      ...(name.batchKey?.isResourceChosen && { isResourceChosen: true }),
    } as const;
    for (const writer of this.#writers) writer.add(group, note);
    if (hold.work) return undefined;
    const add = (kind: string, work: WorkEnd): void => {
      for (const writer of this.#writers) writer.addEnd(kind, { ...note, work });
    };
    let hasEnd = false;
    return {
      ended: (work) => {
        hasEnd = this.#admitsAdded('ends');
        if (hasEnd) add(END_PREFIX + group, work);
      },
      answered: (work) => {
        if (hasEnd || (work.hadOtherHolder && this.#admitsAdded('others')))
          add(ANSWER_PREFIX[work.hadOtherHolder ? 'other' : 'rest'] + event.owner, work);
      },
    };
  }

  /** Resolves when no note waits for Redis. */
  async whenWritten(): Promise<void> {
    await Promise.all(this.#writers.map((writer) => writer.whenWritten()));
  }

  stop(): void {
    for (const writer of this.#writers) writer.stop();
  }

  #resetIfDue(): void {
    const nowMs = this.#clock.monoMs();
    if (nowMs < this.#windowEndMs) return;
    this.#counts.clear();
    this.#added = { ends: 0, others: 0 };
    this.#windowEndMs = nowMs + WINDOW_MS;
  }

  #admitsAdded(kind: 'ends' | 'others'): boolean {
    this.#resetIfDue();
    this.#added[kind] += 1;
    return this.#added[kind] <= ENDS_PER_CLIENT;
  }

  #admits(group: string, name: string): boolean {
    this.#resetIfDue();
    const [ofGroup = 0, ofName = 0] = [this.#counts.get(group), this.#counts.get(name)];
    if (ofGroup >= NOTES_PER_RESOURCE || ofName >= NOTES_PER_NAME || this.#counts.size >= MAX_COUNTS)
      return false;
    this.#counts.set(group, ofGroup + 1).set(name, ofName + 1);
    return true;
  }
}
