import type { Clock, Random, Timer } from '../../../contract/clock.js';
import type { Answer } from '../../../contract/wire/batch.js';
import { MAX_BATCH_EVENTS } from '../../../contract/wire/constants.js';
import { clearImmediate, clearTimeout, setImmediate, setTimeout } from '../../scheduling/real-time.js';
import { withinTime } from '../../scheduling/within-time.js';
import type { Warnings } from '../../warnings.js';
import { DEFAULT_CLOSE_MS, type EmitterSource, type EventChannel, type PendingEvent } from '../emitter.js';
import { DEFAULT_QUEUE_LIMIT, EventQueue } from '../event-queue.js';
import { type ChannelStats, EventTally } from '../event-tally.js';
import { Overflow } from '../overflow.js';
import { BatchEncoder, type EncodedBatch, type ProducerIdentity } from './batch-encoder.js';
import { BatchSender, type PostPort } from './batch-sender.js';
import { Heartbeat } from './heartbeat.js';
import { HoldsReport } from './holds-report.js';
import { quote } from './response.js';

/** Longest time that an ordinary event waits to be batched with others. */
const GATHER_MS = 250;
/** Longest time for which a flush keeps the process alive, even if its timeout is longer. */
const MAX_ALIVE_MS = 600_000;

/** A channel that also reports its event counts. */
export interface HttpEventChannel extends EventChannel {
  stats(): ChannelStats;
}

interface FlushGoal {
  isReached(): boolean;
  readonly endsAtFailure: boolean;
}

export interface HttpChannelParts {
  readonly identity: ProducerIdentity;
  readonly source: EmitterSource;
  readonly port: PostPort;
  /** Maximum queued events. Undefined: the default, which grows with the number of holds. */
  readonly queueLimit: number | undefined;
  /** Time limit of `flushUrgent`. Default 0. */
  readonly exitFlushMs?: number;
  readonly clock: Clock;
  readonly random: Random;
  readonly warnings: Warnings<string>;
  /** The exporter's address, for warnings. */
  readonly address: string;
  /** Called once, when the channel is closed. */
  onClosed(): void;
}

/**
 * Delivers one lock client's events to the exporter. `emit` queues them; `#send` builds a batch, posts it until it is
 * answered, and counts the results.
 *
 * - *idle*: nothing is due. Ordinary events wait to be batched, for `GATHER_MS` at most.
 * - *due*: an urgent event came, ordinary ones waited long enough or fill a batch or half of the queue, the holds need a heartbeat,
 *   or the exporter must be notified. The batch is built in the next turn of the event loop.
 * - *sending*: one batch is in flight. The next batch is built only after this one is done, so each batch has the
 *   newest state, and only the bounded queue grows.
 * - *closed*: final. Unsent events are counted as dropped.
 */
export class HttpChannel implements HttpEventChannel {
  readonly #parts: HttpChannelParts;
  readonly #tally = new EventTally();
  readonly #overflow: Overflow;
  readonly #queue: EventQueue;
  /** Queue length at which a batch is due: a full batch, or half of a smaller queue. */
  readonly #dueCount: number;
  readonly #holds: HoldsReport;
  readonly #encoder: BatchEncoder;
  readonly #sender: BatchSender;
  readonly #heartbeat: Heartbeat;
  readonly #flushes = new Set<FlushGoal & { end(): void }>();
  #isDue = false;
  #gathering: Timer | undefined;
  #scheduled: NodeJS.Immediate | undefined;
  /** The batch in flight. */
  #batch: EncodedBatch | undefined;
  /** The batch in flight may have an urgent event. */
  #isBatchUrgent = false;
  #dropsReported = 0;
  #flushedAtExit = 0;
  #needsClosingBatch = false;
  #closing: Promise<void> | undefined;
  #isClosed = false;

  constructor(parts: HttpChannelParts) {
    const { identity, source, port, clock, random, queueLimit = DEFAULT_QUEUE_LIMIT } = parts;
    this.#parts = parts;
    this.#queue = new EventQueue(parts.queueLimit, source);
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
    const server = this.#readSource(() => this.#parts.source.server());
    if (!this.#queue.push(event, server)) this.#overflow.drop(this.#queue.length);
    if (event.urgent || this.#queue.length >= this.#dueCount) this.#wantBatch();
    else this.#gather();
  }

  /** Starts the batching timer, which all ordinary events share. */
  #gather(): void {
    if (this.#isDue || this.#gathering) return;
    this.#gathering = this.#parts.clock.setTimer(() => this.#wantBatch(), GATHER_MS);
  }

  #stopGathering(): void {
    this.#gathering?.cancel();
    this.#gathering = undefined;
  }

  /** Builds the batch in a later turn, so that the lock operation is not delayed and events of one turn share a batch. */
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
      this.#isBatchUrgent = this.#queue.hasUrgent;
      const batch = this.#buildBatch();
      this.#batch = batch;
      this.#heartbeat.sent();
      this.#overflow.posted();
      const verdict = await this.#sender.send(batch.body, (text) => this.#onFailed(text));
      if (verdict === undefined) return;
      this.#batch = undefined;
      this.#overflow.settled(batch.events, this.#queue.length);
      if (batch.closing) this.#needsClosingBatch = false;
      if (verdict.kind === 'done') this.#onAccepted(batch, verdict.answer);
      else this.#onRefused(batch, verdict.text);
      for (const flush of this.#flushes) {
        if (flush.isReached()) flush.end();
        else this.#isDue = true;
      }
    }
  }

  /** Decides what the next batch is to carry, and whether another is due after it. */
  #buildBatch(): EncodedBatch {
    this.#isDue = false;
    this.#stopGathering();
    const batch = this.#encodeBatch();
    // The remaining events are due at once if they fill a batch or one is urgent. Otherwise they wait as usual.
    const { length, hasUrgent } = this.#queue;
    if (this.#holds.unfinished || hasUrgent || length >= this.#dueCount) this.#isDue = true;
    else if (length > 0) this.#gather();
    return batch;
  }

  #encodeBatch(): EncodedBatch {
    const server = this.#readSource(() => this.#parts.source.server());
    // A batch names only one Redis server, so events from before a reconnect are sent first, in their own batch. The
    // exception is a list of held locks that is partly sent: it is completed before them.
    const { first } = this.#queue;
    const isOlder = first !== undefined && first.server !== server;
    if (isOlder && !this.#holds.unfinished) {
      this.#isDue = true;
      return this.#encoder.encode({ server: first.server, events: 'now' });
    }
    const holds = this.#readSource(() => this.#holds.take(this.#tally.dropTotal));
    // An event of an older server waits until the set of holds is sent.
    const includesEvents = !holds || !(isOlder || this.#holds.alone);
    return this.#encoder.encode({ server, events: includesEvents ? 'now' : 'later', holds });
  }

  /**
   * Reads state from the lock client. That should never throw; if it does, this warns and returns undefined, so that
   * events are still sent and locks are not affected.
   */
  #readSource<T>(read: () => T | undefined): T | undefined {
    try {
      return read();
    } catch (error) {
      this.#warn(
        `source: ${String(error)}`,
        'gets incomplete reports: the lock client failed to list its holds or to name its server',
      );
      return undefined;
    }
  }

  #onAccepted(batch: EncodedBatch, answer: Answer): void {
    // Counted from the batch, so that wrong counts in a response cannot corrupt the totals.
    const indexes = new Set(answer.rejected.map(({ index }) => index));
    const rejected = [...indexes].reduce((sum, index) => sum + (batch.sizes[index] ?? 0), 0);
    this.#tally.rejected += rejected;
    this.#tally.accepted += batch.events - rejected;
    this.#dropsReported = batch.dropTotal;
    this.#encoder.readsPairs = answer.pairs === true;
    if (answer.wantsBeat) this.#heartbeat.hurry();
    // A restarted exporter needs this client's list of held locks, even if the list is empty.
    if (this.#holds.answered(batch.holds, answer)) this.#isDue = true;
    for (const { path, message } of answer.rejected) {
      const fault = `rejected an event (${quote(`${path}: ${message}`)})`;
      this.#warn(fault, `${fault}; client and exporter may be of different versions`);
    }
  }

  #onRefused(batch: EncodedBatch, text: string): void {
    this.#holds.refused(batch.holds);
    this.#tally.drop('refused', batch.events);
    // Send another batch at once to report the dropped events. If the refused batch had no events, treat its drop
    // counts as reported, so that it is not repeated forever.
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

  resendHolds(): void {
    this.#holds.invalidate();
  }

  stats(): ChannelStats {
    return this.#tally.stats();
  }

  flush(timeoutMs: number, { endsAtFailure = false } = {}): Promise<void> {
    const { lastSeq } = this.#queue;
    let dropTotal: number | undefined;
    const isReached = () => {
      if (this.#isClosed) return true;
      if (this.#batch !== undefined || this.#queue.hasUpTo(lastSeq)) return false;
      // Some of the awaited events may have been dropped, so the drops until now must be reported too.
      dropTotal ??= this.#tally.dropTotal;
      return this.#hasReported(dropTotal);
    };
    return this.#flush(timeoutMs, { isReached, endsAtFailure });
  }

  /** Unlike `flush`, also waits for the events that are emitted meanwhile. */
  #drain(timeoutMs: number, { endsAtFailure }: Pick<FlushGoal, 'endsAtFailure'>): Promise<void> {
    return this.#flush(timeoutMs, { isReached: () => this.#isSettled, endsAtFailure });
  }

  flushUrgent(): Promise<void> {
    const isReached = () =>
      this.#isClosed || !(this.#queue.hasUrgent || (this.#batch && this.#isBatchUrgent));
    return this.#flush(this.#parts.exitFlushMs ?? 0, { isReached, endsAtFailure: true });
  }

  async #flush(timeoutMs: number, goal: FlushGoal): Promise<void> {
    if (goal.isReached() || timeoutMs <= 0) return;
    const flush = { ...goal, end: () => {} };
    const over = new Promise<void>((resolve) => {
      flush.end = resolve;
    });
    this.#flushes.add(flush);
    // This timer keeps the process alive during the flush, because the channel's socket and other timers do not.
    const alive = setTimeout(() => {}, Math.min(timeoutMs, MAX_ALIVE_MS));
    this.#sender.hurry();
    if (this.#batch === undefined) this.#wantBatch();
    await withinTime(over, timeoutMs, this.#parts.clock);
    clearTimeout(alive);
    this.#flushes.delete(flush);
  }

  close(timeoutMs: number = DEFAULT_CLOSE_MS): Promise<void> {
    this.#closing ??= this.#sendClosingBatch(timeoutMs).then(() => this.#shut());
    return this.#closing;
  }

  /**
   * Sends the remaining events before the process exits, for at most `timeoutMs`, and gives up at the first failure.
   * Does nothing when nothing was emitted since the last call, so that the process does end.
   */
  flushAtExit(timeoutMs: number): void {
    const { emitted } = this.#tally;
    if (this.#flushes.size > 0 || this.#isSettled || this.#flushedAtExit === emitted) return;
    this.#flushedAtExit = emitted;
    void this.#drain(timeoutMs, { endsAtFailure: true });
  }

  /**
   * Sends a last batch that reports a clean shutdown, so that the exporter does not consider this client dead. If there
   * is nothing else to report, one failure ends the flush, because an exporter that is down must not delay the exit.
   */
  #sendClosingBatch(timeoutMs: number): Promise<void> {
    const wasSettled = this.#isSettled;
    if (!this.#encoder.started && wasSettled) return Promise.resolve();
    this.#needsClosingBatch = true;
    this.#encoder.markClosing();
    return this.#drain(timeoutMs, { endsAtFailure: wasSettled });
  }

  /** Nothing is left to report. */
  get #isSettled(): boolean {
    const isIdle = this.#batch === undefined && this.#queue.length === 0;
    return isIdle && this.#hasReported(this.#tally.dropTotal);
  }

  /** Whether the exporter knows of this many drops, and lacks neither a part of the holds nor the closing batch. */
  #hasReported(dropTotal: number): boolean {
    return this.#dropsReported >= dropTotal && !this.#holds.unfinished && !this.#needsClosingBatch;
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
      this.#warn('shutdown', `never got the last ${left} events, so they are missing from its metrics`);
    this.#parts.onClosed();
  }

  #warn(subject: string, message: string): void {
    this.#parts.warnings.give(subject, `redis-lock-exporter at ${this.#parts.address} ${message}`);
  }
}
