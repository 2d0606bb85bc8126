import { MAX_NOTE_BYTES } from '../../../contract/loss-notes.js';
import { type Note, noteSchema } from '../../../contract/wire/note.js';
import type { RejectReason } from '../../../contract/wire/refusals.js';
import { parseJson } from '../../findings/state-format.js';
import { createReader } from '../client/read-batch.js';

/** Compiled for the first note, because most exporters never see one. */
let reader: ReturnType<typeof createReader<Note>> | undefined;

/** Checks a note like a posted event. Never throws. */
export function readNote(json: Buffer | undefined): Note | RejectReason {
  if (json === undefined) return 'missing_field';
  if (json.length > MAX_NOTE_BYTES) return 'out_of_range';
  const value = parseJson(json.toString());
  if (typeof value !== 'object' || value === null) return 'not_an_object';
  reader ??= createReader(noteSchema);
  const read = reader(value);
  if ('problem' in read) return read.problem.reason;
  // A hold that is given up at `maxHoldMs` is no loss, and must not page.
  return read.data.event.by === 'max_hold' ? 'unknown_word' : read.data;
}
