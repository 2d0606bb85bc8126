import type { Clock } from '../../contract/clock.js';
import type { LockEvent } from '../../contract/wire/event.js';
import { REAL_CLOCK, setImmediate } from '../scheduling/real-time.js';
import { withinTime } from '../scheduling/within-time.js';
import { Warnings, warnThroughNode } from '../warnings.js';
import {
  DEFAULT_CLOSE_MS,
  type Emitter,
  type EmitterSource,
  type EventChannel,
  type PendingEvent,
  REPEAT_WARNING_MS,
} from './emitter.js';
import { EventQueue } from './event-queue.js';
import { type ChannelStats, EventTally } from './event-tally.js';

/** Maximum events per call of the sink, because they are encoded in one turn of the event loop. */
const CALL_EVENTS = 500;

/** Receives events in the order they were emitted. It is not called again while its returned promise is pending. */
export type EventHandler = (events: LockEvent[]) => void | Promise<void>;

/** The queue limit for a slow sink, and the handler for its failures. */
export interface InProcessEmitterOptions {
  /** Maximum events kept while the sink is busy. Default 10,000. The default rises to two events for each held lock. */
  readonly queueLimit?: number | undefined;
  /** A clock that replaces the machine's in tests. */
  readonly clock?: Clock | undefined;
  /** Called when the sink fails, at most once in ten minutes. Default: a process warning of type `RedisLockWarning`. */
  readonly onWarning?: ((message: string) => void) | undefined;
}

/** An emitter whose channels report their event counts; `accepted` means that the sink did not fail. */
export interface InProcessEmitter extends Emitter {
  open(source: EmitterSource): EventChannel & { stats(): ChannelStats };
}

/**
 * Hands events to a function of this process: for tests, logs, or a custom transport. The sink runs in a
 * turn of the event loop of its own, so it may be slow or fail without the lock noticing; the events of a call
 * that failed count as `refused`. Not called for heartbeats and holds.
 */
export function createInProcessEmitter(
  sink: EventHandler,
  options: InProcessEmitterOptions = {},
): InProcessEmitter {
  const { queueLimit, clock = REAL_CLOCK, onWarning = warnThroughNode } = options;
  const warnings = new Warnings(onWarning, clock, REPEAT_WARNING_MS);
  return {
    open: (source) => new InProcessChannel(sink, new EventQueue(queueLimit, source), clock, warnings),
  };
}

class InProcessChannel implements EventChannel {
  readonly #sink: EventHandler;
  readonly #clock: Clock;
  readonly #warnings: Warnings<string>;
  readonly #tally = new EventTally();
  readonly #queue: EventQueue;
  /** Pending flushes, each with the sequence number of the last event that it waits for. */
  readonly #flushes = new Set<{ readonly lastSeq: number; end(): void }>();
  #scheduled = false;
  #closed = false;
  #closing: Promise<void> | undefined;

  constructor(sink: EventHandler, queue: EventQueue, clock: Clock, warnings: Warnings<string>) {
    this.#sink = sink;
    this.#clock = clock;
    this.#warnings = warnings;
    this.#queue = queue;
  }

  emit(event: PendingEvent): void {
    this.#tally.emitted += 1;
    if (this.#closed) {
      this.#tally.drop('shutdown');
      return;
    }
    if (!this.#queue.push(event)) this.#tally.drop('queue_full');
    this.#schedule();
  }

  holdsChanged(): void {}

  stats(): ChannelStats {
    return this.#tally.stats();
  }

  flush(timeoutMs: number): Promise<void> {
    return this.#flushUpTo(this.#queue.lastSeq, timeoutMs);
  }

  async #flushUpTo(lastSeq: number, timeoutMs: number): Promise<void> {
    if (this.#tally.queued === 0) return;
    const flush = { lastSeq, end: () => {} };
    const over = new Promise<void>((resolve) => {
      flush.end = resolve;
    });
    this.#flushes.add(flush);
    await withinTime(over, timeoutMs, this.#clock);
    this.#flushes.delete(flush);
  }

  /** Ends the flushes whose events have left the queue. Call it only when no call of the sink is awaited. */
  #endFlushes(): void {
    for (const flush of this.#flushes) if (!this.#queue.hasUpTo(flush.lastSeq)) flush.end();
  }

  close(timeoutMs = DEFAULT_CLOSE_MS): Promise<void> {
    this.#closing ??= this.#flushUpTo(Number.POSITIVE_INFINITY, timeoutMs).then(() => {
      this.#closed = true;
      this.#queue.clear();
      this.#tally.drop('shutdown', this.#tally.queued);
      this.#endFlushes();
    });
    return this.#closing;
  }

  #schedule(): void {
    if (this.#scheduled) return;
    this.#scheduled = true;
    setImmediate(() => void this.#deliver());
  }

  /** Delivers until nothing is left. Never rejects. */
  async #deliver(): Promise<void> {
    while (this.#queue.length > 0) {
      const events = this.#take();
      const taken = events.length === 0 || (await this.#call(events));
      // `close` has already counted these events as dropped.
      if (this.#closed) return;
      if (taken) this.#tally.accepted += events.length;
      else this.#tally.drop('refused', events.length);
      this.#endFlushes();
    }
    this.#scheduled = false;
  }

  async #call(events: LockEvent[]): Promise<boolean> {
    try {
      await this.#sink(events);
      return true;
    } catch (error) {
      this.#warnings.give(
        'sink',
        `the sink of lock events failed, and its events are dropped: ${String(error)}`,
      );
      return false;
    }
  }

  #take(): LockEvent[] {
    const events: LockEvent[] = [];
    while (events.length < CALL_EVENTS) {
      const next = this.#queue.shift();
      if (next === undefined) break;
      try {
        events.push(next.event.encode());
      } catch {
        this.#tally.drop('encode_failed');
      }
    }
    return events;
  }
}
