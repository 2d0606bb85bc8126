import type { Clock } from '../../../contract/clock.js';
import { CONTRACT_VERSION, MAX_BATCH_EVENTS, MAX_BODY_BYTES } from '../../../contract/wire/constants.js';
import type { EmitterSource, EventServer } from '../emitter.js';
import type { EventQueue } from '../event-queue.js';
import type { EventTally } from '../event-tally.js';
import { type EncodedEvents, encodeEvents } from './encode-events.js';
import type { HoldsPart } from './holds-report.js';

/** Bytes reserved for the envelope, which is the metadata of a batch. Its fields are bounded, and need much less. */
const ENVELOPE_BYTES = 16_384;
const NO_EVENTS = encodeEvents([]);

/** A serialized batch. Every attempt sends the same bytes. */
export interface EncodedBatch {
  readonly body: Buffer;
  /** Number of events in it. */
  readonly events: number;
  /** Number of events in each entry of the batch: 2 for an acquire and release packed as a pair, otherwise 1. */
  readonly sizes: readonly number[];
  readonly holds: HoldsPart | undefined;
  /** True for the last batch of a closing client. */
  readonly closing: boolean;
  /** Total of dropped events that this batch reports. */
  readonly dropTotal: number;
}

/** The sender, as named in the envelope of each batch. */
export interface ProducerIdentity {
  readonly producer: string;
  readonly startedAtMs: number;
  readonly app: string;
  readonly instance: string;
}

/** Settings of the lock client that each batch reports. */
type ProducerSettings = Pick<EmitterSource, 'store' | 'isStoreSet' | 'db' | 'commandTimeoutMs'>;

/** Content of the next batch. */
export interface BatchContent {
  /** The Redis server that the batch's events and holds belong to, unless they name another. */
  readonly server: EventServer | undefined;
  /** Whether queued events go into this batch. With `later`, it carries only the list of held locks. */
  readonly events: 'now' | 'later';
  readonly holds?: HoldsPart | undefined;
}

/** Builds consecutively numbered batches within the contract's limits. */
export class BatchEncoder {
  readonly #identity: ProducerIdentity;
  readonly #settings: ProducerSettings;
  readonly #queue: EventQueue;
  readonly #tally: EventTally;
  readonly #clock: Clock;
  /** Whether the exporter's latest response allowed pairs, which pack an acquire and its release into one entry. */
  readsPairs = false;
  #seq = 0;
  #closing = false;

  constructor(
    identity: ProducerIdentity,
    settings: ProducerSettings,
    queue: EventQueue,
    tally: EventTally,
    clock: Clock,
  ) {
    this.#identity = identity;
    this.#settings = settings;
    this.#queue = queue;
    this.#tally = tally;
    this.#clock = clock;
  }

  /** Whether any batch has been built, so that the exporter may know of this client. */
  get started(): boolean {
    return this.#seq > 0;
  }

  /** From now on, a batch that leaves nothing to send is marked as `closing`. */
  markClosing(): void {
    this.#closing = true;
  }

  /** Builds the next batch, and moves as many of the server's events from the queue into it as fit. */
  encode({ server, events: when, holds }: BatchContent): EncodedBatch {
    const freeBytes = MAX_BODY_BYTES - ENVELOPE_BYTES - (holds?.bytes ?? 0);
    const events = when === 'now' ? this.#takeEvents(server, freeBytes) : NO_EVENTS;
    const closing = this.#closing && this.#queue.length === 0 && (holds?.last ?? true);
    this.#seq += 1;
    const envelope = JSON.stringify({ ...this.#envelope(server?.id), closing: closing || undefined });
    const body = `${envelope.slice(0, -1)}${holds ? holdsMembers(holds) : ''}${events.keysMember},"events":${events.json}}`;
    return {
      body: Buffer.from(body),
      events: events.sizes.reduce((sum, size) => sum + size, 0),
      sizes: events.sizes,
      holds,
      closing,
      dropTotal: this.#tally.dropTotal,
    };
  }

  /** Halves the number of events until they fit. Only very long keys or many holds make this necessary. */
  #takeEvents(server: EventServer | undefined, freeBytes: number): EncodedEvents {
    let pending = this.#queue.peek(server, MAX_BATCH_EVENTS);
    let encoded = encodeEvents(pending, { asPairs: this.readsPairs });
    while (encoded.bytes > freeBytes) {
      pending = pending.slice(0, pending.length / 2);
      encoded = encodeEvents(pending, { asPairs: this.readsPairs });
    }
    for (const _ of pending) this.#queue.shift();
    for (const reason of encoded.dropped) this.#tally.drop(reason);
    return encoded;
  }

  #envelope(serverId: string | undefined): object {
    const { producer, startedAtMs, app, instance } = this.#identity;
    const { store, isStoreSet, db, commandTimeoutMs } = this.#settings;
    return {
      v: CONTRACT_VERSION,
      producer,
      startedAtMs,
      seq: this.#seq,
      sentAtMs: this.#clock.wallMs(),
      store,
      isStoreSet,
      db,
      serverId,
      app,
      instance,
      commandTimeoutMs,
      dropped: this.#tally.dropped(),
    };
  }
}

/** The JSON members of a batch that describe its holds. */
function holdsMembers({ json, first, last }: HoldsPart): string {
  return `,"holds":${json}${first ? '' : ',"holdsContinued":true'}${last ? '' : ',"holdsMore":true'}`;
}
