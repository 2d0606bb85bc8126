// Lock clients record each lost lock as an entry, called a note, in a Redis stream that the exporter reads.
// wire/note.ts has the schema of a note.

/**
 * Key of the stream: one in each database, without the connection's `keyPrefix`. It has the prefix of the keys that
 * store fencing tokens, so the clients' ACL key pattern covers it, and the exporter does not sample it as a lock.
 */
export const NOTES_KEY = 'redis-lock-fence:losses';
/** Field of a stream entry that has the note, as JSON. Readers ignore other fields. */
export const NOTE_FIELD = 'note';
/** Maximum length of the stream. Together with `MAX_NOTE_BYTES`, it keeps the stream below the 16 MiB that exporters read. */
export const MAX_NOTES = 4000;
export const MAX_NOTE_BYTES = 3000;
/** The stream expires this long after its last note. */
export const NOTES_TTL_MS = 86_400_000;
/**
 * When lost work ends, the client repeats its note with the field `work` and this `delayMs`, which is too long for the
 * note to count as a new loss. After the reply to its release, the client repeats this "end" as an "answer", whose
 * `work` says whether anybody else had the lock.
 */
export const END_DELAY_MS = 2 * NOTES_TTL_MS;
