import { z } from 'zod';
import {
  type Envelope,
  envelopeSchema,
  type Hold,
  type RejectedEvent,
} from '../../../contract/wire/batch.js';
import { CONTRACT_VERSION, MAX_BATCH_EVENTS, MAX_BATCH_HOLDS } from '../../../contract/wire/constants.js';
import {
  type AcquireEvent,
  EVENT_KINDS,
  EVENT_SCHEMAS,
  type EventKind,
  type LockEvent,
  type ReleaseEvent,
} from '../../../contract/wire/event.js';
import { PAIR_COLUMNS, type Pair, pairSchema } from '../../../contract/wire/pair.js';
import { EVENTS_PER_PAIR } from '../../../contract/wire/pair-bounds.js';
import type { RejectReason } from '../../../contract/wire/refusals.js';

// Validates the batches that lock clients (producers) send over HTTP. The envelope is everything in a batch except its
// events. A pair is a compact array that stands for two events: an acquire and its release.

/** Metadata of a batch, shared by its events, holds and heartbeat. */
export interface BatchFacts extends Partial<Pick<Envelope, 'store' | 'db' | 'keys'>> {
  readonly producer: string;
  /** Number of the batch, from 1. */
  readonly seq: number;
  readonly app: string;
  readonly instance: string;
  /** Wall time of the producer's start, by its own clock: the same in all batches of one run. */
  readonly startedAtMs: number;
  /** Wall time at which the batch was built, by the producer's clock. */
  readonly sentAtMs: number;
  /** The Redis server from which times and fencing tokens come, unless an event or a hold names its own server. */
  readonly serverId: string | undefined;
  /** Monotonic time of the receipt, by this process's clock. */
  readonly receivedMonoMs: number;
  /**
   * The client's timeout for Redis commands. It may still report a hold for this long after it has sent the release.
   */
  readonly commandTimeoutMs: number;
  /** Events were lost since the previous batch, because the client dropped them or the exporter rejected them. */
  readonly eventsLost: boolean;
  /** The producer is shutting down cleanly. */
  readonly closing: boolean;
}

/** One batch's part of the list in which a client reports all its current holds. A long list spans several batches. */
export interface HoldsPart {
  readonly holds: readonly Hold[];
  /** This part continues a list that an earlier batch began. */
  readonly isContinued: boolean;
  /** This is the last part of the list. */
  readonly isLast: boolean;
}

/** A validation error. Names the expected value and never the sent one, which may be a secret. */
interface Problem {
  readonly reason: RejectReason;
  /** Dotted path of the field, empty for the whole. */
  readonly path: string;
  readonly message: string;
}

/** A value that could be read, or what is wrong with it. */
type Read<T> = { readonly data: T } | { readonly problem: Problem };

/** Reads a value by its schema. Fields that the schema does not know are left out. Never throws. */
type Reader<T> = (value: unknown) => Read<T>;

/** A batch whose envelope could be read, or what is wrong with it in one sentence. */
type EnvelopeRead = { envelope: Envelope } | { message: string };

/**
 * Maximum number of entries in a batch's `dropped` counts. Real clients have few reasons to drop events, and validating
 * very many entries would be costly.
 */
const MAX_DROP_REASONS = 64;
const MAX_LISTED_PROBLEMS = 3;

const compiledEnvelope = z.compile(envelopeSchema);

/** Checks everything but the events. Never throws. The work is bounded, whatever the size of the lists. */
export function readEnvelope(body: unknown): EnvelopeRead {
  if (typeof body !== 'object' || body === null || Array.isArray(body)) {
    return { message: 'The body must be one JSON object, a batch' };
  }
  const problem = versionProblem(body) ?? sizeProblem(body);
  if (problem !== undefined) return { message: problem };
  const read = compiledEnvelope.safeParse(withoutProtoReason(body));
  if (read.success) return { envelope: read.data };
  const { issues } = read.error;
  const problems = issues.slice(0, MAX_LISTED_PROBLEMS).map((issue) => describeIssue(issue, body));
  const listed = problems.map(({ path, message }) => `${path} ${message}`).join('; ');
  const more = issues.length > problems.length ? `; and ${issues.length - problems.length} more` : '';
  return { message: `The batch cannot be read: ${listed}${more}` };
}

/**
 * Renames the key `__proto__` in `dropped`, which zod would skip, so that its count is validated and counted like that
 * of any other unknown reason.
 */
function withoutProtoReason(body: { dropped?: unknown }): object {
  const { dropped } = body;
  if (!(dropped instanceof Object) || !Object.hasOwn(dropped, '__proto__')) return body;
  const entries = Object.entries(dropped).map(([name, total]) => [
    name === '__proto__' ? '_proto_' : name,
    total,
  ]);
  return { ...body, dropped: Object.fromEntries(entries) };
}

function versionProblem({ v }: { v?: unknown }): string | undefined {
  if (typeof v !== 'number' || v === CONTRACT_VERSION) return undefined;
  const older = v > CONTRACT_VERSION ? 'exporter' : 'client';
  return `The batch is of version ${v} of the event contract, this exporter reads version ${CONTRACT_VERSION}: upgrade the ${older}`;
}

/**
 * Returns an error message if a list is too long. It runs before the schema, which would validate every entry first.
 */
function sizeProblem(batch: {
  events?: unknown;
  holds?: unknown;
  keys?: unknown;
  dropped?: unknown;
}): string | undefined {
  const lists = [
    ['events', batch.events, MAX_BATCH_EVENTS],
    ['holds', batch.holds, MAX_BATCH_HOLDS],
    ['keys', batch.keys, MAX_BATCH_EVENTS],
    ['dropped', batch.dropped instanceof Object ? Object.keys(batch.dropped) : [], MAX_DROP_REASONS],
  ] as const;
  for (const [name, list, most] of lists)
    if (Array.isArray(list) && list.length > most)
      return `The batch has ${list.length} ${name}, but at most ${most} fit into one: split it`;
  return undefined;
}

/** The result of validating a batch's events. Each pair is expanded into its two events. */
export interface EventsRead {
  readonly accepted: readonly LockEvent[];
  /** Index and error of each invalid entry. An entry is an event or a pair. */
  readonly rejected: readonly RejectedEvent[];
  /** The reason for each rejected event, in the order of `rejected`. A rejected pair adds its reason twice. */
  readonly reasons: readonly RejectReason[];
}

const READERS = new Map<unknown, Reader<LockEvent>>(
  EVENT_KINDS.map((kind: EventKind) => [kind, createReader<LockEvent>(EVENT_SCHEMAS[kind])]),
);

/** Validates each entry on its own. Pure: the same entries give the same result. Never throws. */
export function readEvents(entries: readonly unknown[]): EventsRead {
  const accepted: LockEvent[] = [];
  const rejected: RejectedEvent[] = [];
  const reasons: RejectReason[] = [];
  const reject = (index: number, { path, message, reason }: Problem, events: number) => {
    rejected.push({ index, path, message });
    for (let event = 0; event < events; event += 1) reasons.push(reason);
  };
  for (const [index, entry] of entries.entries()) {
    if (Array.isArray(entry)) {
      const pair = readPair(entry);
      if ('problem' in pair) reject(index, pair.problem, EVENTS_PER_PAIR);
      else accepted.push(...pair.data);
    } else {
      const event = readEvent(entry);
      if ('problem' in event) reject(index, event.problem, 1);
      else accepted.push(event.data);
    }
  }
  return { accepted, rejected, reasons };
}

function readEvent(entry: unknown): Read<LockEvent> {
  if (typeof entry !== 'object' || entry === null) {
    return { problem: { reason: 'not_an_object', path: '', message: 'must be an object' } };
  }
  const kind = 'kind' in entry ? entry.kind : undefined;
  return READERS.get(kind)?.(entry) ?? { problem: describeKind(kind) };
}

function describeKind(kind: unknown): Problem {
  if (kind === undefined) return { reason: 'missing_field', path: 'kind', message: 'is missing' };
  return { reason: 'unknown_kind', path: 'kind', message: `must be one of ${EVENT_KINDS.join(', ')}` };
}

/** Makes a reader. The schema is compiled, because zod's ordinary parser would take longer than all the rest of ingest. */
export function createReader<T>(schema: z.ZodType<T>): Reader<T> {
  const compiled = z.compile(schema);
  return (value) => {
    const read = compiled.safeParse(value);
    return read.success ? { data: read.data } : { problem: describeIssue(read.error.issues[0], value) };
  };
}

type Granted = Extract<AcquireEvent, { outcome: 'acquired' }>;
type Released = Extract<ReleaseEvent, { outcome: 'released' }>;

const readColumns = createReader(pairSchema);

/** Expands a pair into its acquire and release events, so that no later code has to handle pairs. */
function readPair(entry: readonly unknown[]): Read<readonly [Granted, Released]> {
  if (entry.length !== PAIR_COLUMNS.length) {
    const message = `must hold ${PAIR_COLUMNS.length} values, as a pair does`;
    return { problem: { reason: 'bad_format', path: '', message } };
  }
  const read = readColumns(entry);
  if ('data' in read) return { data: [grantOf(read.data), releaseOf(read.data)] };
  return { problem: { ...read.problem, path: PAIR_COLUMNS[Number(read.problem.path.split('.')[0])] ?? '' } };
}

function grantOf(pair: Pair): Granted {
  const [resource, lock, owner, fenceOffset, mode, waitUs, attempts, leaseMs, watchdog, grantUs] = pair;
  const event: Granted = {
    kind: 'acquire',
    outcome: 'acquired',
    atMs: grantAtMs(pair),
    resource,
    lock,
    serverUs: grantUs,
    owner,
    mode,
    waitMs: waitUs / 1000,
    attempts,
    leaseMs,
    watchdog,
  };
  if (fenceOffset !== null) event.fence = grantUs + fenceOffset;
  return event;
}

function releaseOf(pair: Pair): Released {
  const [resource, lock, owner, fenceOffset, , , , leaseMs, , grantUs] = pair;
  const event: Released = {
    kind: 'release',
    outcome: 'released',
    atMs: grantAtMs(pair) + pair[14],
    resource,
    lock,
    serverUs: grantUs + pair[16],
    owner,
    holdMs: pair[11] / 1000,
    leaseMs,
    renewals: 0,
    peakUse: pair[12] / 1000,
    lost: false,
    settledUs: grantUs + pair[15],
    loopDelayMs: pair[13] / 1000,
  };
  if (fenceOffset !== null) event.fence = grantUs + fenceOffset;
  return event;
}

function grantAtMs(pair: Pair): number {
  return Math.floor(pair[9] / 1000) + pair[10];
}

type Issue = z.core.$ZodIssue;

/** Longest field path in an error message. A path can contain a key of `dropped`, which the sender chooses freely. */
const MAX_PATH_LENGTH = 100;
const TYPE_WORDS: Readonly<Record<string, string>> = {
  string: 'text',
  number: 'a number',
  int: 'a whole number',
  boolean: 'true or false',
  array: 'a list',
  object: 'an object',
  record: 'an object',
};

/** Describes an issue of zod in plain words. @param input the value that was checked */
function describeIssue(issue: Issue | undefined, input: unknown): Problem {
  if (!issue) return { reason: 'bad_format', path: '', message: 'cannot be read' };
  const path = issue.path.map(String).join('.').slice(0, MAX_PATH_LENGTH);
  return { path, ...describeValue(issue, readPath(input, issue.path)) };
}

function describeValue(issue: Issue, value: unknown): Omit<Problem, 'path'> {
  if (value === undefined) return { reason: 'missing_field', message: 'is missing' };
  // Use the schema's custom message if there is one. zod's default messages are recognised by these first words.
  const ownMessage = /^(Invalid|Too|Unrecognized)/.test(issue.message) ? undefined : issue.message;
  switch (issue.code) {
    case 'invalid_type': {
      const sent = value === null ? ', not null' : typeof value === 'string' ? ', not text' : '';
      const message = `must be ${TYPE_WORDS[issue.expected] ?? issue.expected}${sent}`;
      return { reason: 'wrong_type', message };
    }
    case 'invalid_value':
      return describeWord(issue.values, value);
    case 'invalid_union':
      return describeWord(('options' in issue && issue.options) || ['another word'], value);
    case 'too_small': {
      const { origin, minimum } = issue;
      const least = origin === 'string' ? `hold at least ${minimum} character(s)` : `be at least ${minimum}`;
      return { reason: 'out_of_range', message: ownMessage ?? `must ${least}` };
    }
    case 'too_big': {
      const { origin, maximum } = issue;
      const most = origin === 'string' ? `hold at most ${maximum} characters` : `be at most ${maximum}`;
      return { reason: 'out_of_range', message: ownMessage ?? `must ${most}` };
    }
    case 'invalid_key':
      return { reason: 'bad_format', message: 'must have names of 1 to 32 of a-z _' };
    default:
      return { reason: 'bad_format', message: ownMessage ?? 'cannot be read' };
  }
}

function describeWord(words: readonly unknown[], value: unknown): Omit<Problem, 'path'> {
  const message = `must be ${words.length === 1 ? words[0] : `one of ${words.join(', ')}`}`;
  return { reason: typeof value === 'string' ? 'unknown_word' : 'wrong_type', message };
}

function readPath(input: unknown, path: readonly PropertyKey[]): unknown {
  let value = input;
  for (const key of path) {
    if (typeof value !== 'object' || value === null || !Object.hasOwn(value, key)) return undefined;
    value = Reflect.get(value, key);
  }
  return value;
}
