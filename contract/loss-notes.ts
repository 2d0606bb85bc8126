// The stream in which lock clients leave a note of each loss. wire/note.ts has the content of a note.

/** One key in each database, whatever the `keyPrefix`. The clients' rights for fences cover it, and samples leave it out. */
export const NOTES_KEY = 'redis-lock-fence:losses';
/** Field of a stream entry that has the note, as JSON. Readers ignore other fields. */
export const NOTE_FIELD = 'note';
/** With `MAX_NOTE_BYTES`, this keeps the stream below 1 MB. */
export const MAX_NOTES = 256;
export const MAX_NOTE_BYTES = 3000;
/** The stream expires this long after its last note. */
export const NOTES_TTL_MS = 86_400_000;
