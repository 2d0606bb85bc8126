import {
  CONTRACT_VERSION,
  type Envelope,
  envelopeSchema,
  holdSchema,
  MAX_BATCH_EVENTS,
  MAX_BATCH_HOLDS,
} from '../../contract/wire/batch.js';
import { compileSchema } from './compile-schema.js';
import { describeIssue } from './describe-issue.js';

/** A batch whose envelope could be read, or what is wrong with it in one sentence. */
export type EnvelopeRead = { envelope: Envelope } | { message: string };

/** A batch has few reasons for drops: more are nonsense, and would be costly to check one by one. */
const MAX_DROP_REASONS = 64;
const MAX_LISTED_FAULTS = 3;

const isHold = compileSchema(holdSchema);
const isFacts = compileSchema(envelopeSchema.omit({ events: true, holds: true }));

/** Checks everything but the events. Never throws. The work is bounded, whatever the size of the lists. */
export function readEnvelope(body: unknown): EnvelopeRead {
  if (typeof body !== 'object' || body === null || Array.isArray(body)) {
    return { message: 'The body must be one JSON object, a batch' };
  }
  const fault = versionFault(body) ?? sizeFault(body);
  if (fault !== undefined) return { message: fault };
  if (isEnvelope(body)) return { envelope: body };
  const read = readBySchema(body);
  if (read.success) return { envelope: read.data };
  const { issues } = read.error;
  const faults = issues.slice(0, MAX_LISTED_FAULTS).map((issue) => describeIssue(issue, body));
  const listed = faults.map(({ path, message }) => `${path} ${message}`).join('; ');
  const more = issues.length > faults.length ? `; and ${issues.length - faults.length} more` : '';
  return { message: `The batch cannot be read: ${listed}${more}` };
}

function isEnvelope(body: object): body is Envelope {
  const { events, holds, ...facts }: { events?: unknown; holds?: unknown } = body;
  const areHolds = holds === undefined || (Array.isArray(holds) && holds.every(isHold));
  return Array.isArray(events) && areHolds && isFacts(facts);
}

/** Events are checked later, one by one. Neither they nor valid holds are given to zod, which would copy them. */
function readBySchema(body: object): ReturnType<typeof envelopeSchema.safeParse> {
  const { events, holds }: { events?: unknown; holds?: unknown } = body;
  const lists: Partial<Pick<Envelope, 'events' | 'holds'>> = {};
  if (Array.isArray(events)) lists.events = events;
  if (Array.isArray(holds) && holds.every(isHold)) lists.holds = holds;
  const emptied = { ...body, ...(lists.events && { events: [] }), ...(lists.holds && { holds: [] }) };
  const read = envelopeSchema.safeParse(emptied);
  return read.success ? { ...read, data: { ...read.data, ...lists } } : read;
}

function versionFault({ v }: { v?: unknown }): string | undefined {
  if (typeof v !== 'number' || v === CONTRACT_VERSION) return undefined;
  const older = v > CONTRACT_VERSION ? 'exporter' : 'client';
  return `The batch is of version ${v} of the event contract, this exporter reads version ${CONTRACT_VERSION}: upgrade the ${older}`;
}

/** Checked before the schema, which would check every entry first. */
function sizeFault(batch: { events?: unknown; holds?: unknown; dropped?: unknown }): string | undefined {
  const lists = [
    ['events', batch.events, MAX_BATCH_EVENTS],
    ['holds', batch.holds, MAX_BATCH_HOLDS],
    ['dropped', batch.dropped instanceof Object ? Object.keys(batch.dropped) : [], MAX_DROP_REASONS],
  ] as const;
  for (const [name, list, most] of lists)
    if (Array.isArray(list) && list.length > most)
      return `The batch has ${list.length} ${name}, but at most ${most} fit into one: split it`;
  return undefined;
}
