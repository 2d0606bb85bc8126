// Apart from the schemas, so that the client can use these values without loading zod.

/** Version of the contract. It grows only when an old exporter could misread a new batch. */
export const CONTRACT_VERSION = 1;
/** A producer that holds a lock sends a batch at least this often, or `BEATS_PER_LEASE` times in its shortest lease, whichever is longer. */
export const MIN_HEARTBEAT_MS = 1000;
/** Several, so that one lost heartbeat does not look like a dead holder. */
export const BEATS_PER_LEASE = 5;
/** A producer's time limit for one Redis command, in ms, unless its batches state another. */
export const DEFAULT_COMMAND_TIMEOUT_MS = 1000;
/** Largest time limit for one Redis command, in ms. */
export const MAX_COMMAND_TIMEOUT_MS = 600_000;
/** Where batches are posted. */
export const EVENTS_PATH = '/v1/events';
/** Maximum entries of `events` in one batch. A pair is one entry. */
export const MAX_BATCH_EVENTS = 1000;
/** Maximum holds in one batch. A larger set continues in the next batch (`holdsMore`). */
export const MAX_BATCH_HOLDS = 2000;
/** Largest body, after inflation, in bytes. */
export const MAX_BODY_BYTES = 1_048_576;
/** Name of the store when none is configured, on both sides. */
export const DEFAULT_STORE = 'default';
/** Where the exporter listens for events when nothing else is configured, and where the client posts. */
export const DEFAULT_INGEST_ADDRESS = '127.0.0.1:9723';
/** Valid names of a store. */
export const STORE_PATTERN = /^[A-Za-z0-9_.-]{1,64}$/;
/** Longest `epoch` of an answer. */
export const MAX_EPOCH_LENGTH = 64;

/** Longest duration that an event may report: about 115 days. */
export const MAX_DURATION_MS = 10_000_000_000;
/** Longest `keyBase64`: a key of 768 bytes. Longer keys are not sent; such a lock is seen by sweeps only. */
export const MAX_KEY_BASE64_LENGTH = 1024;
/** Large enough for any count of one hold or call, and small enough that sums stay exact. */
export const MAX_COUNT = 1_000_000_000;
