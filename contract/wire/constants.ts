// Limits and defaults of the protocol in which lock clients post batches of events to the exporter. They are kept apart
// from the schemas, so that the client can use them without loading zod.

/** Version of the contract. It grows only when a reader of the current version could misread a batch. */
export const CONTRACT_VERSION = 1;
/**
 * Shortest heartbeat interval. A client that holds locks must send a batch at least every max(`MIN_HEARTBEAT_MS`,
 * shortest lease / `BEATS_PER_LEASE`).
 */
export const MIN_HEARTBEAT_MS = 1000;
/** Heartbeats per lease. There are several, so that one lost heartbeat does not look like a dead holder. */
export const BEATS_PER_LEASE = 5;
/** A client's time limit for one Redis command, in ms, unless its batches state another. */
export const DEFAULT_COMMAND_TIMEOUT_MS = 1000;
/** Largest time limit for one Redis command, in ms. */
export const MAX_COMMAND_TIMEOUT_MS = 600_000;
/** Where batches are posted. */
export const EVENTS_PATH = '/v1/events';
/**
 * Maximum entries of `events` in one batch. An acquire and its release that are packed as a pair count as one entry.
 */
export const MAX_BATCH_EVENTS = 1000;
/** Maximum held locks that one batch lists. A longer list continues in the next batch (`holdsMore`). */
export const MAX_BATCH_HOLDS = 2000;
/** Largest request body, after decompression, in bytes. */
export const MAX_BODY_BYTES = 1_048_576;
/** Default name of a store (one Redis deployment and database), in both client and exporter. */
export const DEFAULT_STORE = 'default';
/** Where the exporter listens for events when nothing else is configured, and where the client posts. */
export const DEFAULT_INGEST_ADDRESS = '127.0.0.1:9723';
/** Valid names of a store. */
export const STORE_PATTERN = /^[A-Za-z0-9_.-]{1,64}$/;
/** Maximum length of `epoch`, the field of a response that identifies the exporter's run. */
export const MAX_EPOCH_LENGTH = 64;

/** Longest duration that an event may report: about 115 days. */
export const MAX_DURATION_MS = 10_000_000_000;
/** Longest `keyBase64`: a key of 768 bytes. Longer keys are not sent, so the exporter finds them only by scanning. */
export const MAX_KEY_BASE64_LENGTH = 1024;
/**
 * Largest value of a count, such as the renewals of a hold or the attempts of a call. Small enough that sums stay
 * exact.
 */
export const MAX_COUNT = 1_000_000_000;
