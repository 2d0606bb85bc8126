export * from './clock.js';
export * from './errors.js';
export * from './later-grant.js';
export * from './lock-id.js';
export * from './redis-reason.js';
export * from './resource.js';
export * from './shard.js';
export * from './wire/batch.js';
export {
  BEATS_PER_LEASE,
  CONTRACT_VERSION,
  DEFAULT_COMMAND_TIMEOUT_MS,
  DEFAULT_INGEST_ADDRESS,
  DEFAULT_STORE,
  EVENTS_PATH,
  MAX_BATCH_EVENTS,
  MAX_BATCH_HOLDS,
  MAX_BODY_BYTES,
  MAX_COMMAND_TIMEOUT_MS,
  MAX_DURATION_MS,
  MAX_KEY_BASE64_LENGTH,
  MIN_HEARTBEAT_MS,
} from './wire/constants.js';
export * from './wire/event.js';
export * from './wire/event-docs.js';
export * from './wire/json-schema.js';
export * from './wire/outcomes.js';
export * from './wire/pair.js';
export { EVENTS_PER_PAIR, fitsPair, isPairGrantUs } from './wire/pair-bounds.js';
export * from './wire/refusals.js';
