import {
  BEATS_PER_LEASE,
  contractJsonSchemas,
  DEFAULT_INGEST_ADDRESS,
  DEFAULT_STORE,
  DROP_REASONS,
  EVENT_DOCS,
  EVENT_KINDS,
  EVENTS_PATH,
  EVENTS_PER_PAIR,
  type EventKind,
  eventJsonSchema,
  type JsonSchema,
  lockId,
  MAX_BATCH_EVENTS,
  MAX_BATCH_HOLDS,
  MAX_BODY_BYTES,
  MIN_HEARTBEAT_MS,
  PAIR_COLUMNS,
  REFUSALS,
  shardOf,
} from '../../contract/index.js';
import { MAX_NOTE_BYTES, MAX_NOTES, NOTE_FIELD, NOTES_KEY } from '../../contract/loss-notes.js';
import { toJsonSchema } from '../../contract/wire/json-schema.js';
import { noteSchema } from '../../contract/wire/note.js';
import { EVENT_STORIES } from './event-stories.js';
import { code, page, table } from './markdown.js';

/** A batch that the exporter accepts unchanged. The tests post it. */
export const EXAMPLE_BATCH = {
  v: 1,
  producer: 'checkout-7f9c-1796000000',
  startedAtMs: 1_796_000_000_000,
  seq: 1,
  sentAtMs: 1_796_000_001_000,
  store: 'default',
  app: 'checkout',
  instance: 'checkout-7f9c',
  dropped: {},
  events: [
    {
      kind: 'release',
      outcome: 'expired',
      atMs: 1_796_000_000_950,
      resource: 'stock',
      lock: '0123456789abcdef',
      owner: 'fedcba9876543210',
      holdMs: 5_400,
      leaseMs: 5_000,
      renewals: 0,
      peakUse: 1.08,
      lost: true,
      loopDelayMs: 12,
    },
  ],
};

/** `docs/reference/events.md`: the contract, from its schemas. */
export function eventsPage(): string {
  const { batch, answer, refusal } = contractJsonSchemas();
  return page(
    'Events',
    'What a lock client posts to the exporter, in any language. The JSON Schemas are in [schema/](schema/). Names that end in `Us` are microseconds on Redis’s clock, `atMs` and names in `AtMs` are wall time in milliseconds since the epoch, and all other names in `Ms` are durations in milliseconds, measured on a monotonic clock.',
    '## Protocol',
    protocol(),
    '### Example',
    `\`\`\`sh\ncurl -sS http://${DEFAULT_INGEST_ADDRESS}${EVENTS_PATH} -H 'content-type: application/json' -d '${JSON.stringify(EXAMPLE_BATCH)}'\n\`\`\``,
    '## Shards',
    ...shardSection(),
    '## Events of one lock',
    table(['what happens', 'events'], EVENT_STORIES),
    'A release may reach Redis long after the work has ended. It proves an overlap only if the later grant came before that end, by the clock of the same server. So an overlap shorter than one round trip may stay unreported. Redis also knows only the latest of several later grants: an overlap with an earlier one is found only if that process reports to the same exporter.',
    '## Batch',
    fieldTable([batch]),
    `Reasons of ${code('dropped')}: ${DROP_REASONS.map(code).join(', ')}; any other is counted as ${code('other')}.`,
    '### Hold',
    'An item of `holds`: one lock that the producer believes that it holds at `sentAtMs`.',
    fieldTable([itemsOf(batch, 'holds')]),
    '## Pair',
    ...pairSection(batch),
    '## Answer (200)',
    fieldTable([answer]),
    'An item of `rejected`:',
    fieldTable([itemsOf(answer, 'rejected')]),
    '## Refusal (any other status)',
    fieldTable([propertiesOf(refusal).error ?? {}]),
    'The fields stand inside `error`. **final**: give the batch up and count its events as `refused`. **retry**: send the same bytes again later, after Retry-After where the answer has one.',
    table(['id', 'status', 'the sender', 'meaning'], refusalRows()),
    '## Loss note',
    `A client also adds each ${code('lost')} event, except one by ${code('max_hold')}, to the stream ${code(NOTES_KEY)} in the database of its locks. The entry has an id from Redis (${code('*')}), and JSON of at most ${MAX_NOTE_BYTES} bytes in its field ${code(NOTE_FIELD)}. The writer trims the stream to ${MAX_NOTES} entries, and lets it expire a day after the last. A note may be written twice. [The exporter beside Redis reads it](layouts.md#loss-notes).`,
    fieldTable([toJsonSchema(noteSchema)]),
    ...EVENT_KINDS.map(kindSection),
  );
}

function protocol(): string {
  const rules = [
    `Post to ${code(EVENTS_PATH)} of the local listener (${code(`http://${DEFAULT_INGEST_ADDRESS}`)} or a unix socket) as ${code('application/json')}, plain or gzip; with ${code('--token-file')}, also ${code('Authorization: Bearer …')}.`,
    `At most ${MAX_BATCH_EVENTS} entries in ${code('events')} (a [pair](#pair) is one entry) and ${MAX_BATCH_HOLDS} holds in a batch, and ${MAX_BODY_BYTES} bytes after inflation.`,
    `One batch is under way at a time. Number batches from 1 in ${code('seq')}; a resend has the same number and the same bytes. The exporter counts each (${code('producer')}, ${code('seq')}) once and repeats its first answer.`,
    `A bad event costs only itself: it is listed in ${code('rejected')}, the others count. A bad pair costs both its events, and is listed once. Unknown fields are ignored. An unknown kind, outcome or reason is rejected, so upgrade the exporter first.`,
    `While anything is held, send a batch (empty, if need be) at least every ${MIN_HEARTBEAT_MS} ms or ${BEATS_PER_LEASE} times in the shortest lease, whichever is longer. Every 5 s at the latest is better: that a holder still believes in a lock which Redis has lost is only known by its next batches. An answer with ${code('wantsBeat')} waits for the next one: send it within ${MIN_HEARTBEAT_MS} ms.`,
    `When ${code('epoch')} in the answer has changed, the exporter was restarted and knows nothing: send the full set of ${code('holds')} with the next batch. Do the same with the first batch, after events were dropped, and when the answer has ${code('wantsHolds')}. A set too large for one batch continues in the next ones: mark all parts but the last with ${code('holdsMore')}, all but the first with ${code('holdsContinued')}. Events may travel with the parts if each part lists what is held when it is built; if you read the whole set at the beginning, let no event overtake its parts.`,
    `Never wait for the exporter in the way of a lock. What cannot be kept is dropped and counted in ${code('dropped')}; the counts only grow.`,
    `When the process ends in order, mark the last batch with ${code('closing')}.`,
  ];
  return rules.map((rule, index) => `${index + 1}. ${rule}`).join('\n');
}

function shardSection(): string[] {
  const counts = [2, 3, 4, 10, 100];
  const rows = ['lock:stock:1', 'lock:stock:2', 'lock:order:42', 'lock:report:daily'].map((key) => {
    const lock = lockId(DEFAULT_STORE, key);
    return [code(key), code(lock), ...counts.map((count) => String(shardOf(lock, count)))];
  });
  const steps = [
    'def shard_of(lock_id, shard_count):',
    '    key, jump = int(lock_id, 16), 0',
    '    while jump < shard_count:',
    '        shard = jump',
    '        key = (key * 2862933555777941757 + 1) % 2**64',
    '        jump = int((shard + 1) * (2**31 / ((key >> 33) + 1)))  # 64-bit floating point',
    '    return shard',
  ];
  return [
    `With a list of exporters, send every event and every hold to the exporter whose index, from 0, this function returns. It is the [jump consistent hash](https://arxiv.org/abs/1406.2294), with the lock id as an unsigned 64-bit key. ${code('redis-lock-exporter/contract')} exports it as ${code('shardOf')}.`,
    ['```python', ...steps, '```'].join('\n'),
    `Test vectors, for the store ${code(DEFAULT_STORE)}:`,
    table(['key', 'lock id', ...counts.map((count) => `${count} shards`)], rows),
    `Follow the protocol with each shard separately, with its own ${code('producer')}, ${code('seq')}, ${code('dropped')} and queue. The full set of ${code('holds')} is the set of that shard’s locks. While a shard is down, keep its events for it: another shard would not know the other holders.`,
  ];
}

function pairSection(batch: JsonSchema): string[] {
  return [
    `An entry of ${code('events')} that is a list stands for ${EVENTS_PER_PAIR} events of one hold: its ${code('acquire')} with the outcome ${code('acquired')}, then its ${code('release')} with the outcome ${code('released')}. It is read, counted and answered for as these two events (${code('accepted')} and ${code('dropped')} count it as ${EVENTS_PER_PAIR}), and takes about a fifth of their bytes.`,
    `Pairs need never be sent. A producer may send one when the latest answer of this exporter had ${code('pairs')}, and this hold has nothing else to report: no renewal (${code('renewals')} is 0), no loss (${code('lost')} is false), no ${code('traceId')}, no event between the two, and both ${code('serverUs')} of the envelope’s ${code('serverId')}. After an answer without ${code('pairs')}, send the events apart again; a batch that was built with pairs stays as it is when it is sent again.`,
    `Don’t keep an acquire back for long to make a pair of it: until it is sent, the exporter knows of the hold by ${code('holds')} alone. Exactly ${PAIR_COLUMNS.length} values, in this order:`,
    columnTable(batch),
  ];
}

function columnTable(batch: JsonSchema): string {
  const entries = (itemsOf(batch, 'events').anyOf ?? []) as JsonSchema[];
  const pair = entries.find((entry) => Array.isArray(entry.prefixItems));
  const columns = (pair?.prefixItems ?? []) as JsonSchema[];
  const rows = PAIR_COLUMNS.map((name, index) => {
    const column = columns[index] ?? {};
    return [String(index), code(name), typeText(column), String(column.description ?? '')];
  });
  return table(['index', 'value', 'type', 'meaning'], rows);
}

function refusalRows(): string[][] {
  return Object.entries(REFUSALS).map(([id, { status, after, meaning }]) => [
    code(id),
    String(status),
    after,
    meaning,
  ]);
}

function kindSection(kind: EventKind): string {
  const { tells, emitted, notEmitted } = EVENT_DOCS[kind];
  const schema = eventJsonSchema(kind);
  const variants = (schema.oneOf ?? schema.anyOf ?? [schema]) as JsonSchema[];
  return [
    `## ${kind}`,
    `${tells} **Emitted:** ${emitted} **Not emitted:** ${notEmitted}`,
    fieldTable(variants),
    ...(variants.length > 1 ? [outcomeTable(variants)] : []),
  ].join('\n\n');
}

/** All fields of the variants. One that only some variants have is marked with their outcomes. */
function fieldTable(variants: readonly JsonSchema[]): string {
  const names = [...new Set(variants.flatMap((variant) => Object.keys(propertiesOf(variant))))];
  const rows = names.map((name) => {
    const owners = variants.filter((variant) => propertiesOf(variant)[name] !== undefined);
    const found = owners.map((variant) => propertiesOf(variant)[name] ?? {});
    const described = found.find((schema) => typeof schema.description === 'string');
    return [
      code(name),
      mergedType(found),
      requiredText(name, owners, variants),
      String(described?.description ?? ''),
    ];
  });
  return table(['field', 'type', 'required', 'meaning'], rows);
}

function requiredText(name: string, owners: readonly JsonSchema[], variants: readonly JsonSchema[]): string {
  const required = owners.every((variant) => ((variant.required ?? []) as string[]).includes(name));
  if (owners.length === variants.length) return required ? 'yes' : 'no';
  const outcomes = owners.map((variant) => String(propertiesOf(variant).outcome?.const)).join(', ');
  return `${required ? 'yes' : 'no'}, with ${outcomes}`;
}

function outcomeTable(variants: readonly JsonSchema[]): string {
  const rows = variants.map((variant) => {
    const { outcome, reason } = propertiesOf(variant);
    return [typeText(outcome ?? {}), reason ? typeText(reason) : '–'];
  });
  return table(['outcome', 'its reasons'], rows);
}

/** One text for a field whose variants differ: all their words, each once. */
function mergedType(schemas: readonly JsonSchema[]): string {
  const words = schemas.flatMap((schema) =>
    'const' in schema ? [schema.const] : Array.isArray(schema.enum) ? schema.enum : [],
  );
  if (words.length === 0) return [...new Set(schemas.map(typeText))].join(', ');
  return [...new Set(words)].map((word) => code(JSON.stringify(word))).join(', ');
}

function typeText(schema: JsonSchema): string {
  if ('const' in schema) return code(JSON.stringify(schema.const));
  if (Array.isArray(schema.enum)) return schema.enum.map((value) => code(JSON.stringify(value))).join(', ');
  if (Array.isArray(schema.anyOf)) return schema.anyOf.map(typeText).join(', or ');
  const type = String(schema.type ?? 'any');
  const pattern = typeof schema.pattern === 'string' ? `, ${code(schema.pattern)}` : '';
  const bounds = [
    bound('minimum', '≥ '),
    bound('maximum', '≤ '),
    bound('minLength', 'at least '),
    bound('maxLength', 'at most '),
    bound('maxItems', 'at most '),
  ];
  const text = bounds.filter((part) => part !== '').join(', ');
  return text === '' ? `${type}${pattern}` : `${type} (${text})${pattern}`;

  function bound(name: string, sign: string): string {
    const value = schema[name];
    return typeof value === 'number' && value !== Number.MAX_SAFE_INTEGER ? `${sign}${value}` : '';
  }
}

function propertiesOf(schema: JsonSchema): Record<string, JsonSchema> {
  return (schema.properties ?? {}) as Record<string, JsonSchema>;
}

function itemsOf(schema: JsonSchema, name: string): JsonSchema {
  return (propertiesOf(schema)[name]?.items ?? {}) as JsonSchema;
}
