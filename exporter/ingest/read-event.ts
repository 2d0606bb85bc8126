import type { RejectedEvent } from '../../contract/wire/batch.js';
import { EVENT_KINDS, EVENT_SCHEMAS, type EventKind, type LockEvent } from '../../contract/wire/event.js';
import { EVENTS_PER_PAIR } from '../../contract/wire/pair.js';
import type { RejectReason } from '../../contract/wire/refusals.js';
import type { Fault } from './describe-issue.js';
import { readPair } from './read-pair.js';
import { createReader, type Read, type Reader } from './schema-reader.js';

/** The events of a batch. A pair is its two events. */
export interface EventsRead {
  readonly accepted: readonly LockEvent[];
  /** One for each entry that was refused. */
  readonly rejected: readonly RejectedEvent[];
  /** One for each event that was refused, in the order of `rejected`: a pair has its reason twice. */
  readonly reasons: readonly RejectReason[];
}

const READERS = new Map<unknown, Reader<LockEvent>>(
  EVENT_KINDS.map((kind: EventKind) => [kind, createReader<LockEvent>(EVENT_SCHEMAS[kind])]),
);

/** Checks each entry on its own. Pure: the same entries give the same answer. Never throws. */
export function readEvents(entries: readonly unknown[]): EventsRead {
  const accepted: LockEvent[] = [];
  const rejected: RejectedEvent[] = [];
  const reasons: RejectReason[] = [];
  const reject = (index: number, { path, message, reason }: Fault, events: number) => {
    rejected.push({ index, path, message });
    for (let event = 0; event < events; event += 1) reasons.push(reason);
  };
  for (const [index, entry] of entries.entries()) {
    if (Array.isArray(entry)) {
      const pair = readPair(entry);
      if ('fault' in pair) reject(index, pair.fault, EVENTS_PER_PAIR);
      else accepted.push(...pair.data);
    } else {
      const event = readEvent(entry);
      if ('fault' in event) reject(index, event.fault, 1);
      else accepted.push(event.data);
    }
  }
  return { accepted, rejected, reasons };
}

function readEvent(entry: unknown): Read<LockEvent> {
  if (typeof entry !== 'object' || entry === null) {
    return { fault: { reason: 'not_an_object', path: '', message: 'must be an object' } };
  }
  const kind = 'kind' in entry ? entry.kind : undefined;
  return READERS.get(kind)?.(entry) ?? { fault: describeKind(kind) };
}

function describeKind(kind: unknown): Fault {
  if (kind === undefined) return { reason: 'missing_field', path: 'kind', message: 'is missing' };
  return { reason: 'unknown_kind', path: 'kind', message: `must be one of ${EVENT_KINDS.join(', ')}` };
}
