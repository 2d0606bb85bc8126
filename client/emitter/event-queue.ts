import type { EmitterSource, EventServer, PendingEvent } from './emitter.js';

/** Default bound of a queue: a minute of outage at 80 locks a second. */
export const DEFAULT_QUEUE_LIMIT = 10_000;
/**
 * Queue capacity for each held lock. All holds may emit an event, such as a renewal or release, in one turn of the
 * event loop, before anything can be sent. It is 2, because the next burst may arrive before the previous one is sent.
 */
const EVENTS_PER_HOLD = 2;
/** The list is compacted when it has this many more empty slots than events. */
const SPARE_SLOTS = 1000;

/**
 * An event that waits for a batch. A class, because V8 may allocate long-lived object literals in old space, where they
 * keep their events in memory until the next full garbage collection.
 */
class QueuedEvent {
  readonly event: PendingEvent;
  /**
   * The Redis server that the client was connected to at `emit`. The event belongs to it, unless it has its own
   * `serverId`.
   */
  readonly server: EventServer | undefined;
  /** Position among all events that the queue has ever had, from 1. */
  readonly seq: number;

  constructor(event: PendingEvent, server: EventServer | undefined, seq: number) {
    this.event = event;
    this.server = server;
    this.seq = seq;
  }
}

/**
 * Events waiting for a batch, in the order they were emitted. When the queue is full, the oldest event that is not urgent is
 * evicted, so that ordinary traffic cannot push out a loss. Every operation takes constant time on average.
 */
export class EventQueue {
  readonly #limit: number;
  /** Gives the number of held locks, with which the capacity grows. Undefined if the limit is fixed. */
  readonly #source: Pick<EmitterSource, 'holdCount'> | undefined;
  /** Current maximum number of events. */
  #capacity: number;
  /** A slot is empty once its event was taken or evicted. */
  #slots: (QueuedEvent | undefined)[] = [];
  /** Index at which the search for the oldest event starts. All earlier slots are empty. */
  #oldest = 0;
  /** Index at which the search for an event to evict starts. All earlier slots are empty or have urgent events. */
  #oldestOrdinary = 0;
  #length = 0;
  #urgentCount = 0;
  #lastSeq = 0;

  /** @param limit maximum number of events, at least 1. Undefined: the default, or `EVENTS_PER_HOLD` per hold if that is more */
  constructor(limit: number | undefined, source?: Pick<EmitterSource, 'holdCount'>) {
    this.#limit = limit ?? DEFAULT_QUEUE_LIMIT;
    this.#source = limit === undefined ? source : undefined;
    this.#capacity = this.#limit;
  }

  get length(): number {
    return this.#length;
  }

  get hasUrgent(): boolean {
    return this.#urgentCount > 0;
  }

  /** Sequence number of the latest event that was added, or 0. */
  get lastSeq(): number {
    return this.#lastSeq;
  }

  /** Whether an event with this sequence number or a lower one is still queued. */
  hasUpTo(seq: number): boolean {
    const { first } = this;
    return first !== undefined && first.seq <= seq;
  }

  /** The oldest event, left in the queue. */
  get first(): QueuedEvent | undefined {
    if (this.#length === 0) return undefined;
    while (this.#slots[this.#oldest] === undefined) this.#oldest += 1;
    return this.#slots[this.#oldest];
  }

  /** Up to `most` of the oldest events, without removing them. Stops at the first event of another server. */
  peek(server: EventServer | undefined, most: number): PendingEvent[] {
    const events: PendingEvent[] = [];
    for (let slot = this.#oldest; slot < this.#slots.length && events.length < most; slot += 1) {
      const queued = this.#slots[slot];
      if (queued === undefined) continue;
      if (queued.server !== server) break;
      events.push(queued.event);
    }
    return events;
  }

  /**
   * Adds an event. A full queue drops its oldest event that is not urgent. If all are urgent, it drops the oldest for a
   * new urgent event, and otherwise the new event.
   * @returns false if an event was dropped
   */
  push(event: PendingEvent, server?: EventServer): boolean {
    const isFull = this.#isFull();
    if (isFull && !this.#evictFor(event)) return false;
    if (this.#slots.length >= 2 * this.#length + SPARE_SLOTS) this.#compact();
    this.#lastSeq += 1;
    this.#slots.push(new QueuedEvent(event, server, this.#lastSeq));
    this.#length += 1;
    if (event.urgent) this.#urgentCount += 1;
    return !isFull;
  }

  /** Removes and returns the oldest event. */
  shift(): QueuedEvent | undefined {
    const { first } = this;
    if (first !== undefined) this.#remove(this.#oldest, first);
    return first;
  }

  clear(): void {
    this.#slots = [];
    this.#length = 0;
    this.#urgentCount = 0;
    this.#oldest = 0;
    this.#oldestOrdinary = 0;
    this.#capacity = this.#limit;
  }

  /**
   * Grows the capacity with the number of holds, and checks whether it is reached. The capacity shrinks only when the
   * queue is empty, because the release events of ended holds still need the space.
   */
  #isFull(): boolean {
    if (this.#source) this.#capacity = Math.max(this.#capacity, EVENTS_PER_HOLD * this.#source.holdCount());
    return this.#length >= this.#capacity;
  }

  /** @returns false when the queue has only urgent events, and the new one is not urgent */
  #evictFor(incoming: PendingEvent): boolean {
    for (; this.#oldestOrdinary < this.#slots.length; this.#oldestOrdinary += 1) {
      const found = this.#slots[this.#oldestOrdinary];
      if (found === undefined || found.event.urgent) continue;
      this.#remove(this.#oldestOrdinary, found);
      return true;
    }
    if (incoming.urgent) this.shift();
    return incoming.urgent;
  }

  #remove(slot: number, { event }: QueuedEvent): void {
    this.#slots[slot] = undefined;
    this.#length -= 1;
    if (event.urgent) this.#urgentCount -= 1;
    if (this.#length === 0) this.clear();
  }

  #compact(): void {
    this.#slots = this.#slots.filter((slot) => slot !== undefined);
    this.#oldest = 0;
    this.#oldestOrdinary = 0;
  }
}
