// Schemas of the batches of events that a lock client posts to the exporter, and of the exporter's responses. A
// producer is one run of one lock client. The envelope is all fields of a batch except its events.

import { z } from 'zod';
import { plainTextPattern } from '../text.js';
import {
  CONTRACT_VERSION,
  DEFAULT_COMMAND_TIMEOUT_MS,
  MAX_BATCH_EVENTS,
  MAX_BATCH_HOLDS,
  MAX_COMMAND_TIMEOUT_MS,
  MAX_EPOCH_LENGTH,
  MIN_HEARTBEAT_MS,
  STORE_PATTERN,
} from './constants.js';
import { eventSchema, field } from './event.js';
import { pairSchema } from './pair.js';

/**
 * Largest count of dropped events that a producer may report. No real client reaches it, and sums over many producers
 * stay exact.
 */
const MAX_DROPPED = 1_000_000_000_000;

/** One lock that the producer believes it holds at `sentAtMs`. */
export const holdSchema = z.object({
  lock: field.digest.describe('Lock id'),
  owner: field.digest.describe('Digest of the owner token'),
  resource: field.resource.describe('The lock’s group in the metrics'),
  fence: field.fence.optional().describe('Fencing token of the grant'),
  form: field.form,
  grantUs: field.redisUs.describe('Redis’s clock at the grant'),
  serverId: field.serverId.optional().describe('The server that gave grantUs, if not the batch’s serverId'),
  leaseMs: field.leaseMs,
  leftMs: field.durationMs.describe('Remaining lease by the holder’s clock; 0 once it has ended'),
  renewals: field.count.describe('Confirmed extensions so far'),
  maxHold: field.maxHold,
  keyBase64: field.keyBase64
    .optional()
    .describe(
      'The key’s bytes. The exporter never logs them, and shows or saves them only with --reveal-keys',
    ),
  isResourceGuessed: z
    .boolean()
    .optional()
    .describe('The client guessed the resource, so the exporter may rename it'),
  isResourceChosen: z
    .boolean()
    .optional()
    .describe('The user chose the resource, so the exporter keeps it even if it looks like personal data'),
});
export type Hold = z.infer<typeof holdSchema>;

const batchKeySchema = z.object({
  keyBase64: field.keyBase64.describe('The key’s bytes'),
  guessedResource: field.resource
    .optional()
    .describe('The resource that the client guessed. The exporter may replace it in this key’s events'),
  isResourceChosen: holdSchema.shape.isResourceChosen,
});
export type BatchKey = z.infer<typeof batchKeySchema>;

const name = z.string().min(1).max(64).regex(plainTextPattern(), 'must hold no control characters');

/**
 * Name of a store, which is one Redis deployment and database. Plain ASCII, because it is hashed into every lock id.
 */
export const storeSchema = z.string().regex(STORE_PATTERN, 'must be 1 to 64 of A-Z a-z 0-9 _ . -');

const envelope = {
  v: z.literal(CONTRACT_VERSION).describe('Version of the contract'),
  producer: z
    .string()
    .regex(/^[A-Za-z0-9_-]{8,64}$/, 'must be 8 to 64 of A-Z a-z 0-9 _ -')
    .describe('Random id of the client, new after each restart'),
  startedAtMs: field.wallMs.describe('Wall time at which the producer began'),
  seq: z.int().min(1).describe('Number of this batch, from 1. A resend keeps its number and body'),
  sentAtMs: field.wallMs.describe('Wall time at which the batch was built'),
  store: storeSchema.describe('Configured name of the Redis database with the locks'),
  isStoreSet: z.boolean().optional().describe('The user set store explicitly, so db does not override it'),
  db: z
    .int()
    .min(0)
    .optional()
    .describe(
      'Database of the locks. If it is above 0 and store is default, the exporter uses that database’s store',
    ),
  keys: z
    .array(batchKeySchema)
    .max(MAX_BATCH_EVENTS)
    .optional()
    .describe(
      'The keyBase64 of each lock that a call found held, or whose store or resource the exporter may change. If an item has guessedResource, the exporter may replace that resource in the key’s events',
    ),
  serverId: field.serverId
    .optional()
    .describe(
      'Run id of the Redis server that the events’ serverUs come from, unless an event says otherwise',
    ),
  app: name.describe('Name of the application'),
  instance: name.describe('Name of the process: host and pid, or the pod’s name'),
  commandTimeoutMs: z
    .int()
    .min(1)
    .max(MAX_COMMAND_TIMEOUT_MS)
    .optional()
    .describe(
      `The producer’s timeout for Redis commands, ${DEFAULT_COMMAND_TIMEOUT_MS} by default. The producer may still report a hold for this long after Redis released it`,
    ),
  dropped: z
    .record(z.string().regex(/^[a-z_]{1,32}$/), z.int().min(0).max(MAX_DROPPED))
    .describe(
      'Number of events dropped since startedAtMs, by reason. Zeros may be left out. A reason outside DROP_REASONS counts as other',
    ),
  holds: z
    .array(holdSchema)
    .max(MAX_BATCH_HOLDS)
    .optional()
    .describe('All locks that the producer holds. If it is absent, the earlier reports stay valid'),
  holdsMore: z.boolean().optional().describe('The list of holds continues in the next batch'),
  holdsContinued: z.boolean().optional().describe('These holds continue the list of the previous batch'),
  closing: z
    .boolean()
    .optional()
    .describe('Set in the last batch of a clean shutdown, so that the producer does not look dead'),
} as const;

/** A whole batch. The exporter uses `envelopeSchema` and checks events one by one, so that it rejects only the bad ones. */
export const batchSchema = z.object({
  ...envelope,
  events: z
    .array(z.union([eventSchema, pairSchema]))
    .max(MAX_BATCH_EVENTS)
    .describe(
      'The events in order; empty in a heartbeat. An entry may be a pair, if the exporter accepts pairs',
    ),
});
export type Batch = z.infer<typeof batchSchema>;

/** A batch whose events are not validated yet. */
export const envelopeSchema = z.object({ ...envelope, events: z.array(z.unknown()).max(MAX_BATCH_EVENTS) });
export type Envelope = z.infer<typeof envelopeSchema>;

const rejectedSchema = z.object({
  index: z.int().min(0).describe('Position in events'),
  path: z
    .string()
    .describe(
      'Dotted path of the invalid field, or the name of a pair’s value. Empty if the whole entry is invalid',
    ),
  message: z.string().describe('Why the exporter rejected the entry'),
});
export type RejectedEvent = z.infer<typeof rejectedSchema>;

/** The response to a batch that could be read. A resent batch gets the same counts as the first time. */
export const answerSchema = z.object({
  epoch: z
    .string()
    .min(1)
    .max(MAX_EPOCH_LENGTH)
    .describe('Random id that changes when the exporter restarts. Send holds when it changes'),
  accepted: field.count.describe('Events accepted; a pair is two'),
  rejected: z
    .array(rejectedSchema)
    .describe('Entries refused, each with the reason; the others were accepted'),
  duplicate: z.boolean().describe('This (producer, seq) was seen before; nothing was counted again'),
  wantsHolds: z
    .boolean()
    .optional()
    .describe('The exporter has missed events. Send holds with the next batch'),
  wantsBeat: z
    .boolean()
    .optional()
    .describe(
      `Redis seems to have lost a lock that the producer reports as held. While you hold any lock, send the next batch within ${MIN_HEARTBEAT_MS} ms, even if it is empty`,
    ),
  pairs: z
    .boolean()
    .optional()
    .describe(
      'If true, you may send pairs. If false, send whole events for now. If absent, the exporter rejects pairs',
    ),
});
export type Answer = z.infer<typeof answerSchema>;
/** The fields of a response with which the exporter asks the producer to change what it sends. */
export type Wishes = Pick<Answer, 'wantsHolds' | 'wantsBeat' | 'pairs'>;

/** The response to a batch that was refused as a whole; `REFUSALS` has the status of each id. */
export const refusalSchema = z.object({
  error: z
    .object({
      id: z.string().describe('Which refusal it is. Handle an unknown id by its status'),
      message: z.string().describe('What is wrong and what to do'),
    })
    .describe('Why the batch was refused as a whole'),
});
export type Refusal = z.infer<typeof refusalSchema>;
