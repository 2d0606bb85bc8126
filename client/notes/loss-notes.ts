// Records each lost lock as an entry, called a note, in a Redis stream. The central exporter reads the stream, so it
// learns of the loss even if this process and its sidecar exporter die before they report it.

import type { Clock } from '../../contract/clock.js';
import { ownerDigest } from '../../contract/lock-id.js';
import { CONTRACT_VERSION } from '../../contract/wire/constants.js';
import type { LostEvent, WorkEnd } from '../../contract/wire/event.js';
import type { Note } from '../../contract/wire/note.js';
import { type LockName, resourceGroupOf } from '../events/lock-name.js';
import type { LockConnection } from '../redis/lock-connection.js';
import type { Warnings } from '../warnings.js';
import { NoteWriter } from './note-writer.js';

/** Adds to the note of a loss. */
export interface NoteEnd {
  /** Call it before the reply to the release, because the process may exit next. */
  ended(work: WorkEnd): void;
  /** Call it if the reply to the release has added facts. */
  answered(work: WorkEnd): void;
}

/** Fields that all notes of one client share. */
export type NoteSender = Pick<Note, 'store' | 'isStoreSet' | 'db' | 'app' | 'instance'>;

/** Builds the notes of one lock client, and passes them to a writer for each Redis server. */
export class LossNotes {
  readonly #sender: NoteSender;
  readonly #writers: readonly NoteWriter[];

  /**
   * @param connections the servers to write to. For a Redlock these are all masters, because the exporter may read any
   *   of them
   */
  constructor(sender: NoteSender, connections: readonly LockConnection[], clock: Clock, warnings: Warnings) {
    this.#sender = sender;
    this.#writers = connections.map((connection) => new NoteWriter(connection, clock, warnings));
  }

  /** Number of notes that exceeded a limit or could not be written. */
  get dropped(): number {
    return this.#writers.reduce((sum, { dropped }) => sum + dropped, 0);
  }

  /**
   * Queues a note. `sendNewNotes` writes it later, together with the other losses that the same stall of the process
   * caused.
   */
  leave(
    event: LostEvent,
    name: LockName,
    hold: Pick<Note, 'serverId' | 'grantUs' | 'watchdog' | 'work'>,
  ): NoteEnd {
    const group = ownerDigest(resourceGroupOf(name));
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
    const endAdders = this.#writers.map((writer) => writer.add(group, note));
    const addEnd = (work: WorkEnd): void => {
      for (const add of endAdders) add?.(work);
    };
    return { ended: addEnd, answered: addEnd };
  }

  /** Resolves when no note waits for Redis. */
  async whenWritten(): Promise<void> {
    await Promise.all(this.#writers.map((writer) => writer.whenWritten()));
  }

  stop(): void {
    for (const writer of this.#writers) writer.stop();
  }
}
