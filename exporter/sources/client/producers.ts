import { ClientClock } from './clocks.js';
import type { BatchFacts } from './read-batch.js';

// A producer is a lock client that sends numbered batches of events to the exporter. Its "full set" is the list of all
// its current holds, which may span several batches. "Awake time" is the exporter's monotonic time, not counting pauses
// of its own process.

/**
 * A client counts as restarted only if the start time that it reports changes by at least this much, because some
 * clients recompute their start time for each batch.
 */
export const SAME_START_MS = 1000;

/** `evicted`: the table was full. `ended`: the client was idle for too long, or has restarted. */
export type ForgetReason = 'evicted' | 'ended';

/** Bounded table of state for each client, the least recently active first. `Ingest` and `Ledger` each have one. */
export class ProducerTable<State extends { readonly name: string }> {
  readonly #known = new Map<string, State>();
  readonly #limit: number;
  readonly #onForget: (state: State, reason: ForgetReason) => void;

  constructor(limit: number, onForget: (state: State, reason: ForgetReason) => void) {
    this.#limit = limit;
    this.#onForget = onForget;
  }

  get size(): number {
    return this.#known.size;
  }

  values(): Iterable<State> {
    return this.#known.values();
  }

  get(name: string): State | undefined {
    return this.#known.get(name);
  }

  /** Stores a state as the most recent one. Another state of the same name is forgotten. */
  put(state: State): void {
    const known = this.#known.get(state.name);
    if (known && known !== state) this.forget(known);
    this.#known.delete(state.name);
    this.#known.set(state.name, state);
    const [oldest] = this.#known.values();
    if (oldest && this.#known.size > this.#limit) this.forget(oldest, 'evicted');
  }

  forget(state: State, reason: ForgetReason = 'ended'): void {
    this.#known.delete(state.name);
    this.#onForget(state, reason);
  }
}

const NEVER = Number.NEGATIVE_INFINITY;

/** State of one client. */
export class Producer {
  readonly name: string;
  readonly app: string;
  readonly instance: string;
  readonly startedAtMs: number;
  /**
   * The client's timeout for Redis commands. It may still report a hold for this long after it has sent the release.
   */
  readonly commandTimeoutMs: number;
  readonly clock = new ClientClock();
  lastSeq = 0;
  /** Awake time at which the client's latest batch arrived. Out-of-order batches do not count. */
  heardMs = NEVER;
  /** The present batch was built after this awake time; -Infinity when that is not known. */
  builtAfterMs = NEVER;
  /** The current batch arrived after a later one. */
  isOutOfOrder = false;
  /** All its holds are known: no batch or event is missing since its first batch or its last full set. */
  hasFullSet = false;
  closed = false;
  /**
   * The client is known to use the Redis database that the exporter reads: it said so, or one of its locks was seen
   * there.
   */
  isInDatabase = false;
  /** Some of its holds are marked `silent`. */
  hasSilent = false;
  /**
   * Number of live holds by resource. An entry that drops to 0 is removed only when the counts are read, because most
   * holds are short and the entry would soon be added again.
   */
  readonly liveHolds = new Map<string, number>();
  /** Lower bound for the earliest end of a lease among the client's holds, in awake time. */
  leasesEndFromMs = Number.POSITIVE_INFINITY;
  /**
   * While a full set arrives in parts: the sequence number (`order`) of each hold that the parts have listed so far.
   */
  pendingSet: Set<number> | undefined = undefined;
  /** Sequence number of the newest hold that was known when `pendingSet` began. */
  pendingOrder = 0;
  /** Events were lost since `pendingSet` began, so its earlier parts may list holds that have ended. */
  isSetStale = false;

  constructor({ producer, app, instance, startedAtMs, commandTimeoutMs }: BatchFacts) {
    this.name = producer;
    this.app = app;
    this.instance = instance;
    this.startedAtMs = startedAtMs;
    this.commandTimeoutMs = commandTimeoutMs;
  }

  /** Records the arrival of a batch. */
  hear(batch: BatchFacts, nowMs: number): void {
    const { seq, eventsLost } = batch;
    this.isOutOfOrder = seq <= this.lastSeq;
    if (this.isOutOfOrder) {
      this.builtAfterMs = NEVER;
      return;
    }
    const inOrder = seq === this.lastSeq + 1;
    if (this.lastSeq === 0) this.hasFullSet = seq === 1 && !eventsLost;
    else if (!inOrder || eventsLost) this.hasFullSet = false;
    if (!inOrder) this.pendingSet = undefined;
    this.isSetStale ||= eventsLost;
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

  /** Starts receiving a full set. @param lastOrder sequence number of the newest known hold */
  beginSet(lastOrder: number): void {
    this.pendingSet = new Set();
    this.pendingOrder = lastOrder;
    this.isSetStale = false;
  }

  /**
   * Records that the pending set lists a hold, so that the hold is not ended when the set is complete. Holds newer than
   * the set are not ended anyway, and are skipped. This bounds the memory of a set that is never completed.
   */
  nameInSet({ order }: { readonly order: number }): void {
    if (order <= this.pendingOrder) this.pendingSet?.add(order);
  }
}
