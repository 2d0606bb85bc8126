import { type Answer, MAX_BATCH_EVENTS } from '../../contract/batch.js';
import type { Clock, Random, Timer } from '../../contract/clock.js';
import { withinTime } from '../scheduling/within-time.js';
import type { Warnings } from '../warnings.js';
import { BatchEncoder, type EncodedBatch, type ProducerIdentity } from './batch-encoder.js';
import { BatchSender, type PostPort } from './batch-sender.js';
import type { EmitterSource, EventChannel, PendingEvent } from './emitter.js';
import { DEFAULT_QUEUE_LIMIT, EventQueue } from './event-queue.js';
import { type ChannelStats, EventTally } from './event-tally.js';
import { Heartbeat } from './heartbeat.js';
import { HoldsReport } from './holds-report.js';
import { Overflow } from './overflow.js';
import { quote } from './verdict.js';

/** Longest time that an event which is not urgent waits for company. */
export const GATHER_MS = 250;
/** Default time that `close` may take. */
export const DEFAULT_CLOSE_MS = 1000;
/** No flush keeps a process alive for longer, whatever time it was given. */
const MAX_ALIVE_MS = 600_000;

/** A channel that also reports what became of its events. */
export interface HttpEventChannel extends EventChannel {
  stats(): ChannelStats;
}

/** The parts of a channel. */
export interface HttpChannelParts {
  readonly identity: ProducerIdentity;
  readonly source: EmitterSource;
  readonly port: PostPort;
  /** Most events in the queue; undefined: the default, or some for each hold. */
  readonly queueLimit: number | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly warnings: Warnings<string>;
  /** Where it posts, for warnings. */
  readonly address: string;
  /** Called once, when the channel is closed. */
  onClosed(): void;
}

/**
 * The way of one lock client's events to the exporter: `emit` puts them into the queue, `#send` takes a batch out, posts it
 * until it has an answer, and counts what became of the events.
 *
 * - *idle*: nothing is due. Ordinary events wait for company, for `GATHER_MS` at most.
 * - *due*: an urgent event came, ordinary ones waited long enough or fill a batch or half of the queue, the holds need a heartbeat,
 *   or the exporter must be notified. The batch is built in the next turn of the event loop.
 * - *sending*: one batch is on its way. What is due meanwhile goes into the next one, which is built when this one is
 *   settled: so each has the newest state, and nothing piles up but the bounded queue.
 * - *closed*: for good. What is left is counted as dropped.
 */
export class HttpChannel implements HttpEventChannel {
  readonly #parts: HttpChannelParts;
  readonly #tally = new EventTally();
  readonly #overflow: Overflow;
  readonly #queue: EventQueue;
  /** Events that make a batch due: those that fill it, or half of a smaller queue. */
  readonly #dueCount: number;
  readonly #holds: HoldsReport;
  readonly #encoder: BatchEncoder;
  readonly #sender: BatchSender;
  readonly #heartbeat: Heartbeat;
  readonly #flushes = new Set<{ readonly endsAtFailure: boolean; end(): void }>();
  #isDue = false;
  #gathering: Timer | undefined;
  #scheduled: NodeJS.Immediate | undefined;
  /** The batch on its way. */
  #batch: EncodedBatch | undefined;
  #dropsReported = 0;
  #flushedAtExit = 0;
  #goodbyeOwed = false;
  #closing: Promise<void> | undefined;
  #isClosed = false;

  constructor(parts: HttpChannelParts) {
    const { identity, source, port, clock, random, queueLimit = DEFAULT_QUEUE_LIMIT } = parts;
    const holdCount = parts.queueLimit === undefined ? () => source.holdCount() : undefined;
    this.#parts = parts;
    this.#queue = new EventQueue(queueLimit, holdCount);
    this.#dueCount = Math.min(MAX_BATCH_EVENTS, queueLimit / 2);
    this.#overflow = new Overflow(this.#tally, parts);
    this.#holds = new HoldsReport(source, clock);
    this.#encoder = new BatchEncoder(identity, source, this.#queue, this.#tally, clock);
    this.#sender = new BatchSender(port, clock, random);
    this.#heartbeat = new Heartbeat(clock, source, () => this.#wantBatch());
  }

  emit(event: PendingEvent): void {
    this.#tally.emitted += 1;
    if (this.#isClosed) {
      this.#tally.drop('shutdown');
      return;
    }
    const server = this.#ask(() => this.#parts.source.server());
    if (!this.#queue.push(event, server)) this.#overflow.drop(1, this.#queue.length);
    if (event.urgent || this.#queue.length >= this.#dueCount) this.#wantBatch();
    else this.#gather();
  }

  /** Lets ordinary events wait for company; one timer for all of them. */
  #gather(): void {
    if (this.#isDue || this.#gathering) return;
    this.#gathering = this.#parts.clock.setTimer(() => this.#wantBatch(), GATHER_MS);
  }

  #stopGathering(): void {
    this.#gathering?.cancel();
    this.#gathering = undefined;
  }

  /** The batch is built in a turn of its own: the lock operation goes on first, and events of one turn travel together. */
  #wantBatch(): void {
    this.#isDue = true;
    if (this.#batch || this.#scheduled || this.#isClosed) return;
    this.#scheduled = setImmediate(() => {
      this.#scheduled = undefined;
      if (!this.#batch) void this.#send();
    });
  }

  /** Sends one batch after another, as long as one is due. Never rejects. */
  async #send(): Promise<void> {
    while (this.#isDue && !this.#isClosed) {
      const batch = this.#buildBatch();
      this.#batch = batch;
      this.#heartbeat.sent();
      this.#overflow.posted();
      const verdict = await this.#sender.send(batch.body, (text) => this.#onFailed(text));
      if (verdict === undefined) return;
      this.#batch = undefined;
      this.#overflow.settled(batch.events, this.#queue.length);
      if (batch.closing) this.#goodbyeOwed = false;
      if (verdict.kind === 'done') this.#onTaken(batch, verdict.answer);
      else this.#onRefused(batch, verdict.text);
      if (this.#flushes.size === 0) continue;
      if (this.#isSettled) for (const flush of this.#flushes) flush.end();
      else this.#isDue = true;
    }
  }

  /** Decides what the next batch is to carry, and whether another is due after it. */
  #buildBatch(): EncodedBatch {
    this.#isDue = false;
    this.#stopGathering();
    const batch = this.#encodeBatch();
    // What did not fit is due as well when it fills a batch or cannot wait; else it waits for company like any other.
    const { length, hasUrgent } = this.#queue;
    if (this.#holds.unfinished || hasUrgent || length >= this.#dueCount) this.#isDue = true;
    else if (length > 0) this.#gather();
    return batch;
  }

  #encodeBatch(): EncodedBatch {
    const server = this.#ask(() => this.#parts.source.server());
    // What was emitted before the connection changed goes first and alone: a batch names one server for all that names
    // none. Other reports follow. A set of holds that was begun is sent to its end before.
    const { first } = this.#queue;
    const isOlder = first !== undefined && first.server !== server;
    if (isOlder && !this.#holds.unfinished) {
      this.#isDue = true;
      return this.#encoder.encode({ server: first.server, events: 'now' });
    }
    const holds = this.#ask(() => this.#holds.take(this.#tally.dropTotal));
    // An event of an older server waits until the set of holds is sent.
    const eventsMayTravel = !holds || !(isOlder || this.#holds.alone);
    return this.#encoder.encode({ server, events: eventsMayTravel ? 'now' : 'later', holds });
  }

  /** The lock client promises not to throw when it is asked. Should it do so, events go on, and the lock never learns. */
  #ask<T>(question: () => T | undefined): T | undefined {
    try {
      return question();
    } catch (error) {
      this.#warn(
        `source: ${String(error)}`,
        'is not told all: the lock client failed to list its holds, or to name its server',
      );
      return undefined;
    }
  }

  #onTaken(batch: EncodedBatch, answer: Answer): void {
    // Counted from the batch: an answer of wrong counts must not unbalance the books.
    const indexes = new Set(answer.rejected.map(({ index }) => index));
    const rejected = [...indexes].reduce((sum, index) => sum + (batch.sizes[index] ?? 0), 0);
    this.#tally.rejected += rejected;
    this.#tally.accepted += batch.events - rejected;
    this.#dropsReported = batch.dropTotal;
    this.#encoder.readsPairs = answer.pairs === true;
    if (answer.wantsBeat) this.#heartbeat.hurry();
    // A new run of the exporter is unsure about this producer until it has the set, also when the set is empty.
    if (this.#holds.answered(batch.holds, answer)) this.#isDue = true;
    for (const { path, message } of answer.rejected) {
      const fault = `rejected an event (${quote(`${path}: ${message}`)})`;
      this.#warn(fault, `${fault}; client and exporter may be of different versions`);
    }
  }

  #onRefused(batch: EncodedBatch, text: string): void {
    this.#holds.refused(batch.holds);
    this.#tally.drop('refused', batch.events);
    // The drop is reported without waiting for another event; one that was refused on its own is not reported again.
    if (batch.events > 0) this.#isDue = true;
    else this.#dropsReported = batch.dropTotal;
    this.#warn(
      `refused: ${text}`,
      `refused a batch of ${batch.events} events, which are dropped: it ${text}`,
    );
  }

  #onFailed(text: string): void {
    this.#overflow.failed();
    this.#warn(`failed: ${text}`, `takes no events now (${text}); they wait in a bounded queue`);
    for (const flush of this.#flushes) if (flush.endsAtFailure) flush.end();
  }

  holdsChanged(): void {
    if (!this.#isClosed) this.#heartbeat.holdsChanged();
  }

  stats(): ChannelStats {
    return this.#tally.stats();
  }

  async flush(timeoutMs: number, { endsAtFailure = false } = {}): Promise<void> {
    if (this.#isSettled || timeoutMs <= 0) return;
    const flush = { endsAtFailure, end: () => {} };
    const over = new Promise<void>((resolve) => {
      flush.end = resolve;
    });
    this.#flushes.add(flush);
    // Nothing else that a channel does keeps the process alive.
    const alive = setTimeout(() => {}, Math.min(timeoutMs, MAX_ALIVE_MS));
    this.#sender.hurry();
    if (this.#batch === undefined) this.#wantBatch();
    await withinTime(over, timeoutMs, this.#parts.clock);
    clearTimeout(alive);
    this.#flushes.delete(flush);
  }

  close(timeoutMs: number = DEFAULT_CLOSE_MS): Promise<void> {
    this.#closing ??= this.#sayGoodbye(timeoutMs).then(() => this.#shut());
    return this.#closing;
  }

  /**
   * For the end of the process: sends what is left, for at most `timeoutMs`, and gives up at the first failure.
   * Does nothing when nothing was emitted since the last call, so that the process does end.
   */
  flushAtExit(timeoutMs: number): void {
    const { emitted } = this.#tally;
    if (this.#flushes.size > 0 || this.#isSettled || this.#flushedAtExit === emitted) return;
    this.#flushedAtExit = emitted;
    void this.flush(timeoutMs, { endsAtFailure: true });
  }

  /**
   * The last batch reports that the producer ends in order, so that it does not look dead. When that is all there is
   * to report, one failure is enough to give it up: an exporter that is down must not delay the end of a process.
   */
  #sayGoodbye(timeoutMs: number): Promise<void> {
    const onlyGoodbye = this.#isSettled;
    if (!this.#encoder.started && onlyGoodbye) return Promise.resolve();
    this.#goodbyeOwed = true;
    this.#encoder.sayGoodbye();
    return this.flush(timeoutMs, { endsAtFailure: onlyGoodbye });
  }

  /** Nothing is left to report. */
  get #isSettled(): boolean {
    const isIdle = this.#batch === undefined && this.#queue.length === 0;
    const isTold = !this.#holds.unfinished && this.#dropsReported === this.#tally.dropTotal;
    return isIdle && isTold && !this.#goodbyeOwed;
  }

  #shut(): void {
    this.#isClosed = true;
    this.#heartbeat.stop();
    this.#stopGathering();
    clearImmediate(this.#scheduled);
    this.#overflow.settled(0, 0);
    this.#sender.close();
    this.#queue.clear();
    const left = this.#tally.queued;
    this.#tally.drop('shutdown', left);
    if (left > 0)
      this.#warn('shutdown', `never got the last ${left} events: what they tell of locks is lost`);
    this.#parts.onClosed();
  }

  #warn(subject: string, message: string): void {
    this.#parts.warnings.give(subject, `redis-lock-exporter at ${this.#parts.address} ${message}`);
  }
}
