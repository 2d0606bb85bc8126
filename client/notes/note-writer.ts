import type { Clock, Timer } from '../../contract/clock.js';
import { MAX_NOTE_BYTES, NOTES_KEY } from '../../contract/loss-notes.js';
import type { Note } from '../../contract/wire/note.js';
import { NOTE_SCRIPT } from '../../lua/note-script.js';
import { duration } from '../events/client-event.js';
import { isEnded, isReady, type LockConnection } from '../redis/lock-connection.js';
import { explainFailure, isTransient, type RedisFailure } from '../redis/redis-errors.js';
import { IdleWaiters } from '../scheduling/idle-waiters.js';
import type { Warnings } from '../warnings.js';
import { StreamMaster } from './stream-master.js';

/** Notes that wait for Redis. The second half is kept for resources that have none waiting. */
export const MAX_WAITING_NOTES = 200;
/** An older loss would not page any more. */
const GIVE_UP_MS = 900_000;
/** First and longest pause between two attempts. */
const FIRST_PAUSE_MS = 100;
const LONGEST_PAUSE_MS = 2000;

interface PendingNote {
  readonly group: string;
  readonly note: Omit<Note, 'delayMs'>;
  readonly lostMs: number;
  isInFlight: boolean;
}

/** Writes notes to one Redis, and repeats them while it is away. Never throws, and does not keep the process alive. */
export class NoteWriter {
  dropped = 0;
  readonly #redis: LockConnection;
  readonly #clock: Clock;
  readonly #warnings: Warnings;
  readonly #master: StreamMaster | undefined;
  readonly #pending = new Set<PendingNote>();
  readonly #idleWaiters = new IdleWaiters();
  #retry: Timer | undefined;
  #pauseMs = FIRST_PAUSE_MS;
  #isStopped = false;

  constructor(redis: LockConnection, clock: Clock, warnings: Warnings) {
    this.#redis = redis;
    this.#clock = clock;
    this.#warnings = warnings;
    this.#master = StreamMaster.of(redis, clock);
  }

  prepare(): void {
    if (!this.#isStopped) this.#master?.connect();
  }

  /** @param group stands for the note's resource */
  write(group: string, note: PendingNote['note']): void {
    const isWaiting = [...this.#pending].some((other) => other.group === group);
    if (this.#pending.size >= MAX_WAITING_NOTES / (isWaiting ? 2 : 1)) {
      this.dropped += 1;
      return;
    }
    const pending = { group, note, lostMs: this.#clock.monoMs(), isInFlight: false };
    this.#pending.add(pending);
    void this.#send(pending, this.#master?.connection ?? this.#redis);
  }

  /** Repeats the waiting notes at once, and resolves when none is left. */
  whenWritten(): Promise<void> {
    this.#sendWaiting();
    return this.#idleWaiters.wait(this.#pending.size);
  }

  /** Drops the waiting notes. A later note gets one attempt. */
  stop(): void {
    this.#isStopped = true;
    this.#retry?.cancel();
    for (const pending of this.#pending) this.#settle(pending, 'dropped');
  }

  async #send(pending: PendingNote, connection: LockConnection): Promise<void> {
    if (!isReady(connection)) return this.#retryLater(pending);
    const text = JSON.stringify({
      ...pending.note,
      delayMs: duration(this.#clock.monoMs() - pending.lostMs),
    });
    if (Buffer.byteLength(text) > MAX_NOTE_BYTES) return this.#settle(pending, 'dropped');
    pending.isInFlight = true;
    try {
      const added = await evalAtOnce(connection, pending.group, text);
      this.#settle(pending, Number(added) === 1 ? 'written' : 'dropped');
      this.#pauseMs = FIRST_PAUSE_MS;
    } catch (error) {
      const failure = explainFailure(error);
      // The Cluster finds the new master of a slot that has moved.
      const mayRetry = isTransient(failure.reason) || connection !== this.#redis;
      if (!mayRetry || failure.reason === 'out_of_memory' || failure.reason === 'other') this.#warn(failure);
      if (mayRetry) return this.#retryLater(pending);
      this.#settle(pending, 'dropped');
    }
    this.#sendWaiting();
  }

  /** One note at a time finds out whether Redis is back, so that a server in trouble gets little more load. */
  #retryLater(pending: PendingNote): void {
    pending.isInFlight = false;
    if (this.#isStopped || isEnded(this.#redis)) {
      for (const other of this.#pending) this.#settle(other, 'dropped');
      return;
    }
    this.#retry ??= this.#clock.setTimer(() => {
      this.#retry = undefined;
      this.#pauseMs = Math.min(LONGEST_PAUSE_MS, 2 * this.#pauseMs);
      this.#sendWaiting();
    }, this.#pauseMs);
  }

  #sendWaiting(): void {
    for (const pending of this.#pending) {
      if (this.#clock.monoMs() - pending.lostMs > GIVE_UP_MS) this.#settle(pending, 'dropped');
      else if (!pending.isInFlight) return void this.#send(pending, this.#redis);
    }
  }

  #settle(pending: PendingNote, outcome: 'written' | 'dropped'): void {
    if (this.#pending.delete(pending) && outcome === 'dropped') this.dropped += 1;
    this.#idleWaiters.notify(this.#pending.size);
  }

  #warn({ reason, redisCode }: RedisFailure): void {
    const message = `Redis refused the note of a lost lock (${redisCode ?? reason}), so a loss may not page if this process or its sidecar ends. Locks are not affected. A note needs the rights +xadd +xrevrange ~${NOTES_KEY} and a server that takes writes; lossNotes: false turns notes off.`;
    this.#warnings.give('loss_note_refused', { code: 'loss_note_refused', message });
  }
}

/**
 * Sends the script's text, because a process that exits cannot answer NOSCRIPT. ioredis gets a view of the connection
 * without two options: `keyPrefix` would hide the stream from the exporter, and auto-pipelining would delay the write.
 */
function evalAtOnce(connection: LockConnection, group: string, note: string): Promise<unknown> {
  const { sendCommand } = connection as { sendCommand?: () => unknown };
  const options = { ...connection.options, keyPrefix: '', enableAutoPipelining: false };
  const view: LockConnection = sendCommand
    ? Object.create(connection, {
        options: { value: options },
        sendCommand: { value: sendCommand.bind(connection) },
      })
    : connection;
  return view.eval(NOTE_SCRIPT, 1, NOTES_KEY, group, note);
}
