import { z } from 'zod';
import { envelopeSchema, holdSchema } from './batch.js';
import { EVENT_SCHEMAS, field, workEndSchema } from './event.js';

/** The record of a lost lock that a lock client adds to a Redis stream. The same record may be written twice. */
export const noteSchema = envelopeSchema
  .pick({ v: true, store: true, isStoreSet: true, db: true, serverId: true, app: true, instance: true })
  .extend({
    event: EVENT_SCHEMAS.lost.describe('The lost event, as it is also sent in a batch'),
    keyBase64: field.keyBase64.optional().describe('The key’s bytes as stored. Absent if it is too long'),
    isResourceGuessed: holdSchema.shape.isResourceGuessed,
    isResourceChosen: holdSchema.shape.isResourceChosen,
    grantUs: holdSchema.shape.grantUs,
    watchdog: z.boolean().describe('The lease was renewed while the work ran'),
    work: workEndSchema.optional().describe('How the work ended, if it has'),
    delayMs: field.durationMs.describe(
      'Time from detecting the loss until this note was sent. Two days if the entry only adds work to an earlier note',
    ),
  });
export type Note = z.infer<typeof noteSchema>;
