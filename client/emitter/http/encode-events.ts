import type { BatchKey } from '../../../contract/wire/batch.js';
import type { LockEvent } from '../../../contract/wire/event.js';
import type { DropReason } from '../../../contract/wire/outcomes.js';
import { EVENTS_PER_PAIR } from '../../../contract/wire/pair-bounds.js';
import type { PendingEvent } from '../emitter.js';
import { joinPairs } from './join-pairs.js';

/** Longest entry in characters (UTF-16). The contract's bounds on single fields keep every valid entry below half of it. */
export const MAX_EVENT_LENGTH = 5000;

/** The events of one batch as text. */
export interface EncodedEvents {
  /** A JSON array. */
  readonly json: string;
  /** The JSON member `keys` with a comma before it, or nothing. */
  readonly keysMember: string;
  /** Size of `json` and `keysMember` together. */
  readonly bytes: number;
  /** Number of events in each entry of `json`: 2 for an acquire and release packed as a pair, otherwise 1. */
  readonly sizes: readonly number[];
  /** One reason for each event that cannot be sent. */
  readonly dropped: readonly DropReason[];
}

/** Builds events and serializes them as JSON. Never throws; an event that fails is dropped without affecting the others. */
export function encodeEvents(pending: readonly PendingEvent[], { asPairs = false } = {}): EncodedEvents {
  const dropped: DropReason[] = [];
  const events: LockEvent[] = [];
  const keys = new Set<BatchKey>();
  for (const one of pending) {
    const event = attempt(() => one.encode());
    if (event === undefined) dropped.push('encode_failed');
    else events.push(event);
    const key = event && one.batchKey;
    if (key) keys.add(key);
  }
  const texts: string[] = [];
  const sizes: number[] = [];
  for (const entry of asPairs ? joinPairs(events) : events) {
    const text = attempt(() => JSON.stringify(entry));
    const size = Array.isArray(entry) ? EVENTS_PER_PAIR : 1;
    if (text !== undefined && text.length < MAX_EVENT_LENGTH) {
      texts.push(text);
      sizes.push(size);
    } else {
      const reason = text === undefined ? 'encode_failed' : 'too_large';
      dropped.push(...Array<DropReason>(size).fill(reason));
    }
  }
  const json = `[${texts.join(',')}]`;
  const keysMember = keys.size > 0 ? `,"keys":${JSON.stringify([...keys])}` : '';
  return { json, keysMember, bytes: Buffer.byteLength(json) + Buffer.byteLength(keysMember), sizes, dropped };
}

function attempt<T>(build: () => T): T | undefined {
  try {
    return build();
  } catch {
    return undefined;
  }
}
