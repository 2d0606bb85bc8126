import type { Clock } from '../../../contract/clock.js';
import type { Answer, Envelope, Refusal, Wishes } from '../../../contract/wire/batch.js';
import { DEFAULT_COMMAND_TIMEOUT_MS, DEFAULT_STORE } from '../../../contract/wire/constants.js';
import type { EventKind, LockEvent } from '../../../contract/wire/event.js';
import type { BatchResult, RefusalId } from '../../../contract/wire/refusals.js';
import type { RefusedBatch } from '../../model/missing-events.js';
import { DropCounts, type DropIncrement, SeqWindow } from './batch-counts.js';
import { ProducerTable, SAME_START_MS } from './producers.js';
import { type BatchFacts, type EventsRead, type HoldsPart, readEnvelope, readEvents } from './read-batch.js';

// Receives the batches of events that lock clients send over HTTP. A producer is one sending client, which numbers its
// batches (`seq`). A store is one monitored Redis database with its own state; each batch is for one store.

/** Receives each accepted batch: its events in order, then its holds, then the heartbeat. */
export interface ReportPort {
  applyEvents(events: readonly LockEvent[], batch: BatchFacts): void;
  /** Not called for a batch without `holds`. */
  applyHolds(part: HoldsPart, batch: BatchFacts): void;
  heartbeat(batch: BatchFacts): void;
  /** Returns the requests to include in the HTTP response, such as asking the client for its full list of holds. */
  wishes(batch: BatchFacts): Wishes;
}

export interface StorePort {
  readonly store: string;
  readonly port: ReportPort;
}

/** The metrics that ingest counts. */
type IngestCounter =
  | 'exporter_batches_total'
  | 'exporter_events_received_total'
  | 'exporter_events_total'
  | 'exporter_events_rejected_total'
  | 'exporter_events_duplicate_total'
  | 'exporter_seq_gaps_total'
  | 'exporter_producer_dropped_total'
  | 'exporter_producers_forgotten_total';

export interface IngestOptions {
  readonly epoch: string;
  readonly clock: Clock;
  /**
   * The receiver of each store, by store name. The map may change at runtime. If a receiver's method throws, only the
   * data of that call is lost.
   */
  readonly ports: Pick<ReadonlyMap<string, ReportPort>, 'get' | 'keys'>;
  /**
   * Finds the store for a Redis database number, for clients that have no store configured. If it returns undefined,
   * the batch goes to the store that it names.
   */
  readonly portOfDatabase?: (db: number) => StorePort | undefined;
  /** Increases a counter. @param labels label values, in the order in which the metric catalogue lists the labels */
  readonly count: (counter: IngestCounter, amount: number, ...labels: readonly string[]) => void;
  /** Receives the number of events in each accepted batch. */
  readonly onEvents?: ((events: number) => void) | undefined;
  readonly onRefused?: (batch: RefusedBatch) => void;
  /** Called when a `ReportPort` throws. That means a bug in the exporter, not an invalid batch. */
  readonly onInternalError: (error: unknown) => void;
  readonly limits?: Partial<typeof DEFAULT_LIMITS>;
}

/** The HTTP response to a batch. A refusal is final: the same body would be refused again. */
export type IngestResult =
  { readonly status: 200; readonly answer: Answer } | { readonly status: 400; readonly refusal: Refusal };

const DEFAULT_LIMITS = {
  /** Maximum number of producers that are remembered. Each takes about 3 KB. */
  maxProducers: 10_000,
  /**
   * A producer is forgotten after this long without a batch, when it can no longer be resending any. It need not be
   * dead, because an idle client that holds no locks sends nothing.
   */
  idleMs: 3_600_000,
};

/** The sequence numbers and the counts of dropped events of one producer, since the producer last started. */
interface ProducerRun {
  /** The store's name and the producer's name, because a client may use one producer name for several stores. */
  readonly name: string;
  /** The store that got its last batch. */
  store: string;
  readonly startedAtMs: number;
  readonly window: SeqWindow;
  readonly drops: DropCounts;
  seenMonoMs: number;
}

/** Checks posted batches, drops resends, and passes the others to their stores. */
export class Ingest {
  readonly #options: IngestOptions;
  readonly #producers: ProducerTable<ProducerRun>;
  readonly #idleMs: number;

  constructor(options: IngestOptions) {
    this.#options = options;
    const limits = { ...DEFAULT_LIMITS, ...options.limits };
    this.#idleMs = limits.idleMs;
    this.#producers = new ProducerTable(limits.maxProducers, ({ window }) => {
      options.count('exporter_producers_forgotten_total', 1);
      options.count('exporter_seq_gaps_total', window.openGaps());
    });
  }

  /**
   * Accepts or refuses a parsed body.
   *
   * Events are validated one by one, so an invalid event does not affect the others. A batch whose (producer, seq) is
   * known, or too old to be recognised, is answered as a duplicate and changes nothing. A batch of an unknown store is
   * refused as a whole, because its locks would be counted under a wrong name.
   */
  receive(body: unknown): IngestResult {
    const read = readEnvelope(body);
    if (!('envelope' in read)) return this.#refuse('bad_envelope', read.message);
    const { envelope } = read;
    const { store, port } = this.#route(envelope);
    if (port === undefined)
      return this.#refuse('wrong_store', this.#describeStores(envelope.store), envelope.app);
    const nowMonoMs = this.#options.clock.monoMs();
    this.forgetIdle();
    const known = this.#producers.get(nameOf(envelope));
    const producer = known && !isOfLaterRun(envelope, known) ? known : createRun(envelope);
    producer.store = store;
    producer.seenMonoMs = nowMonoMs;
    this.#producers.put(producer);
    const fresh = producer.window.isNew(envelope.seq) && !isOfEarlierRun(envelope, producer);
    const answer = fresh ? this.#accept(envelope, producer, port) : this.#answerDuplicate(envelope);
    return { status: 200, answer };
  }

  /** Forgets producers that were silent for too long. Returns how many are left. */
  forgetIdle(): number {
    const nowMonoMs = this.#options.clock.monoMs();
    for (const producer of this.#producers.values()) {
      if (nowMonoMs - producer.seenMonoMs <= this.#idleMs) break;
      this.#producers.forget(producer);
    }
    return this.#producers.size;
  }

  /** The number of known producers of each store. */
  producersByStore(): ReadonlyMap<string, number> {
    this.forgetIdle();
    const counts = new Map<string, number>();
    for (const { store } of this.#producers.values()) counts.set(store, (counts.get(store) ?? 0) + 1);
    return counts;
  }

  #route({ store, isStoreSet, db }: Envelope): {
    readonly store: string;
    readonly port: ReportPort | undefined;
  } {
    const { ports, portOfDatabase } = this.#options;
    const routed = db && store === DEFAULT_STORE && !isStoreSet ? portOfDatabase?.(db) : undefined;
    return routed ?? { store, port: ports.get(store) };
  }

  #accept(envelope: Envelope, producer: ProducerRun, port: ReportPort): Answer {
    const events = readEvents(envelope.events);
    const gaps = producer.window.add(envelope.seq);
    const drops = producer.drops.advance(envelope.dropped);
    this.#countAccepted(events, gaps, drops);
    const eventsLost = drops.length > 0 || events.rejected.length > 0;
    const wishes = this.#forward(
      port,
      envelope,
      events.accepted,
      factsOf(envelope, producer, eventsLost, producer.seenMonoMs),
    );
    return { ...this.#answer(events, false), ...wishes };
  }

  /**
   * Responds to a resent batch without applying it. Its events are validated again, to give the same result as before.
   */
  #answerDuplicate(envelope: Envelope): Answer {
    const events = readEvents(envelope.events);
    const received = events.accepted.length + events.reasons.length;
    const { count } = this.#options;
    count('exporter_batches_total', 1, 'duplicate');
    count('exporter_events_received_total', received);
    count('exporter_events_duplicate_total', received);
    return this.#answer(events, true);
  }

  #answer({ accepted, rejected }: EventsRead, duplicate: boolean): Answer {
    const { epoch } = this.#options;
    return { epoch, accepted: accepted.length, rejected: [...rejected], duplicate, pairs: true };
  }

  #forward(port: ReportPort, envelope: Envelope, events: readonly LockEvent[], batch: BatchFacts): Wishes {
    this.#guard(() => port.applyEvents(events, batch));
    const { holds, holdsMore, holdsContinued } = envelope;
    if (holds) {
      const part = { holds, isContinued: holdsContinued === true, isLast: holdsMore !== true };
      this.#guard(() => port.applyHolds(part, batch));
    }
    this.#guard(() => port.heartbeat(batch));
    return this.#guard(() => port.wishes(batch)) ?? {};
  }

  #countAccepted({ accepted, reasons }: EventsRead, gaps: number, drops: readonly DropIncrement[]): void {
    const { count, onEvents } = this.#options;
    onEvents?.(accepted.length);
    count('exporter_batches_total', 1, 'accepted');
    count('exporter_events_received_total', accepted.length + reasons.length);
    const byKind = new Map<EventKind, number>();
    for (const { kind } of accepted) byKind.set(kind, (byKind.get(kind) ?? 0) + 1);
    for (const [kind, events] of byKind) count('exporter_events_total', events, kind);
    for (const reason of reasons) count('exporter_events_rejected_total', 1, reason);
    count('exporter_seq_gaps_total', gaps);
    for (const [reason, events] of drops) count('exporter_producer_dropped_total', events, reason);
  }

  #refuse(id: BatchResult & RefusalId, message: string, app?: string): IngestResult {
    this.#options.onRefused?.({ id, app });
    this.#options.count('exporter_batches_total', 1, id);
    return { status: 400, refusal: { error: { id, message } } };
  }

  /**
   * Builds the error message for a batch of an unknown store. It is short, because clients quote it in their warnings.
   */
  #describeStores(other: string): string {
    const [store, ...more] = this.#options.ports.keys();
    if (more.length > 0)
      return `The batch is of store "${other}", which is not among the ${more.length + 1} stores of this exporter: correct the client's store, or add it to the settings`;
    return (
      `The batch is of store "${other}", this exporter keeps "${store}": ` +
      `set the client's store to "${store}", or start the exporter with --store ${other}`
    );
  }

  #guard<T>(call: () => T): T | undefined {
    try {
      return call();
    } catch (error) {
      this.#options.onInternalError(error);
      return undefined;
    }
  }
}

function nameOf({ store, producer }: Envelope): string {
  return `${store} ${producer}`;
}

function createRun(envelope: Envelope): ProducerRun {
  const { store, startedAtMs, seq, dropped } = envelope;
  const drops = new DropCounts();
  // If this is not the producer's first batch, take its totals of dropped events as the baseline without counting them,
  // because another exporter may have counted them already.
  if (seq > 1) drops.advance(dropped);
  return { name: nameOf(envelope), store, startedAtMs, window: new SeqWindow(seq), drops, seenMonoMs: 0 };
}

/**
 * Whether the producer has restarted under the same name. It then numbers from 1 again, and its batches are not
 * resends.
 */
function isOfLaterRun(envelope: Envelope, known: ProducerRun): boolean {
  return envelope.startedAtMs - known.startedAtMs >= SAME_START_MS && envelope.seq <= known.window.highest;
}

/**
 * Whether this is a late batch from before the producer's restart, as an earlier start time suggests. A batch with the
 * next sequence number is not: its producer only recomputed its start time after its clock was set back.
 */
function isOfEarlierRun(envelope: Envelope, known: ProducerRun): boolean {
  return (
    known.startedAtMs - envelope.startedAtMs >= SAME_START_MS && envelope.seq !== known.window.highest + 1
  );
}

function factsOf(
  envelope: Envelope,
  { startedAtMs }: ProducerRun,
  eventsLost: boolean,
  receivedMonoMs: number,
): BatchFacts {
  const { producer, seq, app, instance, sentAtMs, serverId, store, db, keys } = envelope;
  const { commandTimeoutMs = DEFAULT_COMMAND_TIMEOUT_MS } = envelope;
  const closing = envelope.closing === true;
  const sender = { producer, seq, app, instance, startedAtMs, sentAtMs, serverId };
  return { receivedMonoMs, commandTimeoutMs, eventsLost, closing, store, db, keys, ...sender };
}
