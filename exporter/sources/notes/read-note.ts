import { MAX_NOTE_BYTES } from '../../../contract/loss-notes.js';
import { parseJson } from '../../../contract/text.js';
import { type Note, noteSchema } from '../../../contract/wire/note.js';
import type { RejectReason } from '../../../contract/wire/refusals.js';
import { createReader } from '../client/read-batch.js';

/** The validator for notes. It is compiled only when the first note arrives, because most exporters never see one. */
let reader: ReturnType<typeof createReader<Note>> | undefined;

/**
 * Parses a note: the record of a lost lock that a client writes to a Redis stream. Validates it like an event that
 * arrives over HTTP, and returns the reason if it is invalid. Never throws.
 */
export function readNote(json: Buffer | undefined): Note | RejectReason {
  if (json === undefined) return 'missing_field';
  if (json.length > MAX_NOTE_BYTES) return 'out_of_range';
  const value = parseJson(json.toString());
  if (typeof value !== 'object' || value === null) return 'not_an_object';
  reader ??= createReader(noteSchema);
  const read = reader(value);
  if ('problem' in read) return read.problem.reason;
  // Reject a note about a hold that the client gave up at `maxHoldMs`. That is not a loss, and must not page anybody.
  return read.data.event.by === 'max_hold' ? 'unknown_word' : read.data;
}
