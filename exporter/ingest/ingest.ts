import {
  type Answer,
  DEFAULT_COMMAND_TIMEOUT_MS,
  type Envelope,
  type Refusal,
  type Wishes,
} from '../../contract/batch.js';
import type { Clock } from '../../contract/clock.js';
import { EVENT_KINDS, type LockEvent } from '../../contract/event.js';
import type { BatchResult, RefusalId } from '../../contract/refusals.js';
import type { BatchFacts, HoldsPart } from '../ledger/ports.js';
import type { CountOwn } from '../metrics/recorder.js';
import type { DropIncrement } from './drop-counts.js';
import { type Producer, type ProducerLimits, ProducerTable } from './producers.js';
import { readEnvelope } from './read-envelope.js';
import { type EventsRead, readEvents } from './read-event.js';

/** Receives what was accepted, batch by batch: events in their order, then holds, then the heartbeat. */
export interface ReportPort {
  applyEvent(event: LockEvent, batch: BatchFacts): void;
  /** Not called for a batch without `holds`. */
  applyHolds(part: HoldsPart, batch: BatchFacts): void;
  heartbeat(batch: BatchFacts): void;
  /** What the answer is to ask for. */
  wishes(batch: BatchFacts): Wishes;
}

export interface IngestOptions {
  readonly store: string;
  readonly epoch: string;
  readonly clock: Clock;
  /** One that throws loses what it was handed, and nothing else. */
  readonly port: ReportPort;
  readonly count: CountOwn;
  /** Called with an error that the port threw: a fault of this program, never of the batch. */
  readonly reportFault: (error: unknown) => void;
  readonly limits?: Partial<ProducerLimits>;
}

/** The answer to a batch. A refusal is final: the same body would be refused again. */
export type IngestResult =
  | { readonly status: 200; readonly answer: Answer }
  | { readonly status: 400; readonly refusal: Refusal };

const DEFAULT_LIMITS: ProducerLimits = {
  /** About 3 KB each. More clients than that do not post to one exporter. */
  maxProducers: 10_000,
  /** A client that holds nothing and does nothing sends nothing; after an hour its resends are over for sure. */
  idleMs: 3_600_000,
};

/** Emitters that work their start out anew for each batch may differ by this much without being another run. */
const SAME_START_MS = 1000;

export class Ingest {
  readonly #options: IngestOptions;
  readonly #producers: ProducerTable;

  constructor(options: IngestOptions) {
    this.#options = options;
    const limits = { ...DEFAULT_LIMITS, ...options.limits };
    this.#producers = new ProducerTable(limits, ({ window }) => {
      options.count('exporter_producers_forgotten_total', 1);
      options.count('exporter_seq_gaps_total', window.openGaps());
    });
  }

  /**
   * Takes what `JSON.parse` made of a body.
   *
   * Events are checked one by one; a bad one costs only itself. A batch whose (producer, seq) was seen before is answered
   * with the first answer's counts and changes nothing; so is one that is too old to be recognised. A batch of another
   * store is refused as a whole: its locks would be counted under a wrong name.
   */
  receive(body: unknown): IngestResult {
    const read = readEnvelope(body);
    if (!('envelope' in read)) return this.#refuse('bad_envelope', read.message);
    const { envelope } = read;
    if (envelope.store !== this.#options.store)
      return this.#refuse('wrong_store', this.#describeStores(envelope.store));
    const nowMonoMs = this.#options.clock.monoMs();
    this.#producers.forgetIdle(nowMonoMs);
    const producer = this.#meet(envelope, nowMonoMs);
    const fresh = producer.window.isNew(envelope.seq) && !isOfEarlierRun(envelope, producer);
    const answer = fresh ? this.#take(envelope, producer, nowMonoMs) : this.#repeat(envelope);
    return { status: 200, answer };
  }

  /** Forgets producers that were silent for too long. Returns how many are left. */
  forgetIdle(): number {
    this.#producers.forgetIdle(this.#options.clock.monoMs());
    return this.#producers.size;
  }

  /** The batch's producer: known, or new by its name or by its start. */
  #meet(envelope: Envelope, nowMonoMs: number): Producer {
    const known = this.#producers.hear(envelope.producer, nowMonoMs);
    if (known && !isOfLaterRun(envelope, known)) return known;
    const { producer: name, startedAtMs, seq, dropped } = envelope;
    const producer = this.#producers.add(name, startedAtMs, seq, nowMonoMs);
    // Drops from before the first batch seen here may have been counted elsewhere: they are where counting starts.
    if (seq > 1) producer.drops.advance(dropped);
    return producer;
  }

  #take(envelope: Envelope, producer: Producer, nowMonoMs: number): Answer {
    const events = readEvents(envelope.events);
    const gaps = producer.window.take(envelope.seq);
    const drops = producer.drops.advance(envelope.dropped);
    this.#countTaken(events, gaps, drops);
    const eventsLost = drops.length > 0 || events.rejected.length > 0;
    const wishes = this.#handOn(
      envelope,
      events.accepted,
      factsOf(envelope, producer, eventsLost, nowMonoMs),
    );
    return { ...this.#answer(events, false), ...wishes };
  }

  /** A resend has the same body, so it is answered alike. */
  #repeat(envelope: Envelope): Answer {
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

  #handOn(envelope: Envelope, events: readonly LockEvent[], batch: BatchFacts): Wishes {
    const { port, reportFault } = this.#options;
    for (const event of events) {
      // As #guard does, but without a function for each event.
      try {
        port.applyEvent(event, batch);
      } catch (error) {
        reportFault(error);
      }
    }
    const { holds, holdsMore, holdsContinued } = envelope;
    if (holds) {
      const part = { holds, isContinued: holdsContinued === true, isLast: holdsMore !== true };
      this.#guard(() => port.applyHolds(part, batch));
    }
    this.#guard(() => port.heartbeat(batch));
    return this.#guard(() => port.wishes(batch)) ?? {};
  }

  #countTaken({ accepted, reasons }: EventsRead, gaps: number, drops: readonly DropIncrement[]): void {
    const { count } = this.#options;
    count('exporter_batches_total', 1, 'accepted');
    count('exporter_events_received_total', accepted.length + reasons.length);
    for (const kind of EVENT_KINDS) {
      let ofKind = 0;
      for (const event of accepted) if (event.kind === kind) ofKind += 1;
      if (ofKind > 0) count('exporter_events_total', ofKind, kind);
    }
    for (const reason of reasons) count('exporter_events_rejected_total', 1, reason);
    count('exporter_seq_gaps_total', gaps);
    for (const [reason, events] of drops) count('exporter_producer_dropped_total', events, reason);
  }

  #refuse(id: BatchResult & RefusalId, message: string): IngestResult {
    this.#options.count('exporter_batches_total', 1, id);
    return { status: 400, refusal: { error: { id, message } } };
  }

  /** Short, since clients quote it in their warnings. */
  #describeStores(other: string): string {
    const { store } = this.#options;
    return (
      `The batch is of store "${other}", this exporter keeps "${store}": ` +
      `set the client's store to "${store}", or start the exporter with --store ${other}`
    );
  }

  #guard<T>(call: () => T): T | undefined {
    try {
      return call();
    } catch (error) {
      this.#options.reportFault(error);
      return undefined;
    }
  }
}

/** An emitter that keeps its name over a restart numbers from 1 again: without this all would look like resends. */
function isOfLaterRun(envelope: Envelope, known: Producer): boolean {
  return envelope.startedAtMs - known.startedAtMs >= SAME_START_MS && envelope.seq <= known.window.highest;
}

/** The next number belongs to the run that is known: its emitter works its start out anew, and its clock was set back. */
function isOfEarlierRun(envelope: Envelope, known: Producer): boolean {
  return (
    known.startedAtMs - envelope.startedAtMs >= SAME_START_MS && envelope.seq !== known.window.highest + 1
  );
}

function factsOf(
  envelope: Envelope,
  { startedAtMs }: Producer,
  eventsLost: boolean,
  receivedMonoMs: number,
): BatchFacts {
  const { producer, seq, app, instance, sentAtMs, serverId } = envelope;
  const { commandTimeoutMs = DEFAULT_COMMAND_TIMEOUT_MS } = envelope;
  const closing = envelope.closing === true;
  const sender = { producer, seq, app, instance, startedAtMs, sentAtMs, serverId };
  return { receivedMonoMs, commandTimeoutMs, eventsLost, closing, ...sender };
}
