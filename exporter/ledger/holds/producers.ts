import { ClientClock } from '../clocks/server-clocks.js';
import type { BatchFacts } from '../ports.js';

/** Starts that differ by less are one run: some emitters work theirs out anew for each batch. */
const SAME_START_MS = 1000;

/** Awake times before everything. */
const NEVER = Number.NEGATIVE_INFINITY;

/** What the ledger knows of one client. */
export class Producer {
  readonly name: string;
  readonly app: string;
  readonly instance: string;
  readonly startedAtMs: number;
  /** Longest time that it reports a hold after it sent its release. */
  readonly commandTimeoutMs: number;
  readonly clock = new ClientClock();
  lastSeq = 0;
  /** Awake time of its last batch in order. */
  heardMs = NEVER;
  /** The present batch was built after this awake time; -Infinity when that is not known. */
  builtAfterMs = NEVER;
  /** The present batch came after a later one. */
  late = false;
  /** What it holds is known: from its first batch on, or since its last full set, without a gap and without lost events. */
  sure = false;
  closed = false;
  /** Some of its holds are marked `silent`. */
  hasSilent = false;
  /** Number of its live holds by resource. Zeros are removed when they are read, because most holds are short. */
  readonly liveHolds = new Map<string, number>();
  /** Awake time before which no lease of its holds ends. */
  leasesEndFromMs = Number.POSITIVE_INFINITY;
  /** Those of the holds known at its beginning that a set, which is not complete yet, has named so far, by their order. */
  pendingSet: Set<number> | undefined = undefined;
  /** Order of the youngest hold known when that set began. */
  pendingOrder = 0;

  constructor({ producer, app, instance, startedAtMs, commandTimeoutMs }: BatchFacts) {
    this.name = producer;
    this.app = app;
    this.instance = instance;
    this.startedAtMs = startedAtMs;
    this.commandTimeoutMs = commandTimeoutMs;
  }

  /** Takes in that a batch came. */
  hear(batch: BatchFacts, nowMs: number): void {
    const { seq, eventsLost } = batch;
    this.late = seq <= this.lastSeq;
    if (this.late) {
      this.builtAfterMs = NEVER;
      return;
    }
    const inOrder = seq === this.lastSeq + 1;
    if (this.lastSeq === 0) this.sure = seq === 1 && !eventsLost;
    else if (!inOrder || eventsLost) this.sure = false;
    if (!inOrder) this.pendingSet = undefined;
    this.builtAfterMs = inOrder ? this.heardMs : NEVER;
    this.clock.hear(batch, inOrder);
    this.lastSeq = seq;
    this.heardMs = nowMs;
  }

  /** A hold has become live (1), or is not live any more (-1). */
  countLive(resource: string, change: 1 | -1): void {
    this.liveHolds.set(resource, (this.liveHolds.get(resource) ?? 0) + change);
  }

  isOtherRun({ startedAtMs }: BatchFacts): boolean {
    return Math.abs(startedAtMs - this.startedAtMs) >= SAME_START_MS;
  }

  /** A full set of its holds begins. @param lastOrder of the youngest hold known */
  beginSet(lastOrder: number): void {
    this.pendingSet = new Set();
    this.pendingOrder = lastOrder;
  }

  /**
   * The set names a hold. One that became known since it began need not be remembered, as no set ends it: so a set that never
   * comes to its end needs no more memory than there were holds.
   */
  nameInSet({ order }: { readonly order: number }): void {
    if (order <= this.pendingOrder) this.pendingSet?.add(order);
  }
}

/** Clients in the order of their last batches. */
export class ProducerTable {
  readonly #known = new Map<string, Producer>();
  readonly #limit: number;
  readonly #onForget: (producer: Producer, isEvicted: boolean) => void;

  /** @param onForget called with each that is forgotten; `isEvicted` when the table was full */
  constructor(limit: number, onForget: (producer: Producer, isEvicted: boolean) => void) {
    this.#limit = limit;
    this.#onForget = onForget;
  }

  get size(): number {
    return this.#known.size;
  }

  values(): Iterable<Producer> {
    return this.#known.values();
  }

  /** The producer of a batch that has just come. */
  meet(facts: BatchFacts, nowMs: number): Producer {
    let producer = this.#known.get(facts.producer);
    if (producer?.isOtherRun(facts)) this.forget(producer);
    if (producer === undefined || producer.isOtherRun(facts)) producer = new Producer(facts);
    this.#known.delete(producer.name);
    this.#known.set(producer.name, producer);
    producer.hear(facts, nowMs);
    if (this.#known.size > this.#limit) this.#forgetOldest();
    return producer;
  }

  forget(producer: Producer, isEvicted = false): void {
    this.#known.delete(producer.name);
    this.#onForget(producer, isEvicted);
  }

  #forgetOldest(): void {
    for (const oldest of this.#known.values()) {
      this.forget(oldest, true);
      return;
    }
  }
}
