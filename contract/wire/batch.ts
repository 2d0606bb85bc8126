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
  resource: field.resource.describe('Bounded class of locks'),
  fence: field.fence.optional().describe('Fencing token of the grant'),
  form: field.form,
  grantUs: field.redisUs.describe('Redis’s clock at the grant'),
  serverId: field.serverId.optional().describe('Server of grantUs, where it differs from the envelope’s'),
  leaseMs: field.leaseMs,
  leftMs: field.durationMs.describe('Lease left by the holder’s own deadline; 0 once it has passed'),
  renewals: field.count.describe('Confirmed extensions so far'),
  keyBase64: field.keyBase64
    .optional()
    .describe(
      'The key’s bytes, so that the exporter can sample this key without a scan. Never logged; shown and saved only with --reveal-keys',
    ),
  isResourceGuessed: z
    .boolean()
    .optional()
    .describe('Nobody chose the resource, so the exporter may name it by the key'),
});
export type Hold = z.infer<typeof holdSchema>;

const batchKeySchema = z.object({
  keyBase64: field.keyBase64.describe('The key’s bytes'),
  guessedResource: field.resource
    .optional()
    .describe('Nobody chose this resource, so the exporter may replace it in the events of this key'),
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
    .describe('Random name of one client’s run; a restart makes a new one'),
  startedAtMs: field.wallMs.describe('Wall time at which the producer began'),
  seq: z
    .int()
    .min(1)
    .describe('Number of this batch, from 1. A resend has the same number and the same body'),
  sentAtMs: field.wallMs.describe('Wall time at which the batch was built'),
  store: storeSchema.describe('Configured name of the Redis (deployment and database) that the locks are in'),
  isStoreSet: z.boolean().optional().describe('The user chose the store, so db does not change it'),
  db: z
    .int()
    .min(0)
    .optional()
    .describe(
      'Database of the locks. Above 0, a batch of the store default goes to the store of that database',
    ),
  keys: z
    .array(batchKeySchema)
    .max(MAX_BATCH_EVENTS)
    .optional()
    .describe(
      'Keys of the events whose store or resource the exporter may change, and of calls that met a holder, each as keyBase64. With guessedResource, it may replace that resource in the key’s events',
    ),
  serverId: field.serverId
    .optional()
    .describe(
      'Run id of the Redis server that the events’ serverUs come from, unless an event says otherwise',
    ),
  app: name.describe('Name of the application'),
  instance: name.describe('Which process of it: host and pid, or the pod’s name'),
  commandTimeoutMs: z
    .int()
    .min(1)
    .max(MAX_COMMAND_TIMEOUT_MS)
    .optional()
    .describe(
      `Longest time that the producer waits for a reply from Redis, ${DEFAULT_COMMAND_TIMEOUT_MS} when left out. For this time it may report a hold whose release Redis has carried out`,
    ),
  dropped: z
    .record(z.string().regex(/^[a-z_]{1,32}$/), z.int().min(0).max(MAX_DROPPED))
    .describe(
      'Events emitted but never delivered, by reason, since startedAtMs. Reasons without drops may be left out; a reason that is not one of DROP_REASONS is counted as other',
    ),
  holds: z
    .array(holdSchema)
    .max(MAX_BATCH_HOLDS)
    .optional()
    .describe(
      'The full set of holds. Sent first, after the exporter’s epoch changed and after a drop; a batch without it says that the producer is alive and what it reported before still stands',
    ),
  holdsMore: z
    .boolean()
    .optional()
    .describe('The set of holds is not complete yet: it continues in the next batch'),
  holdsContinued: z.boolean().optional().describe('These holds continue the set of the previous batch'),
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
      'What happened, in order; may be empty (a heartbeat). An entry is an event, or a pair: two events as one list of values, for exporters whose response has pairs',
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
    .describe('Dotted path of the field, of a pair the column’s name; empty for the entry itself'),
  message: z.string().describe('What is wrong'),
});
export type RejectedEvent = z.infer<typeof rejectedSchema>;

/** The response to a batch that could be read. A resent batch gets the same counts as the first time. */
export const answerSchema = z.object({
  epoch: z
    .string()
    .min(1)
    .max(MAX_EPOCH_LENGTH)
    .describe(
      'Random name of this exporter’s run. When it changes, the exporter has forgotten everything: send holds',
    ),
  accepted: field.count.describe('Events accepted; a pair is two'),
  rejected: z
    .array(rejectedSchema)
    .describe('Entries refused, each with the reason; the others were accepted'),
  duplicate: z.boolean().describe('This (producer, seq) was seen before; nothing was counted again'),
  wantsHolds: z
    .boolean()
    .optional()
    .describe(
      'This exporter does not know all that the producer holds, since batches or events were lost: send holds with the next batch',
    ),
  wantsBeat: z
    .boolean()
    .optional()
    .describe(
      `Redis seems to have lost a lock that the producer reports as held: send the next batch within ${MIN_HEARTBEAT_MS} ms, even if it is empty, as long as anything is held`,
    ),
  pairs: z
    .boolean()
    .optional()
    .describe(
      'This exporter reads pairs. false: it needs the key of a hot lock, so send whole events for now. Absent: it would reject pairs',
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
