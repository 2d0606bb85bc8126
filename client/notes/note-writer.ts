// Writes notes, which are records of lost locks, to a Redis stream that the exporter reads. A process often exits right
// after a loss, so notes must reach the socket synchronously. With TLS or a Cluster, that needs a second, spare
// connection.

import type { Clock, Timer } from '../../contract/clock.js';
import { END_DELAY_MS, MAX_NOTE_BYTES, NOTES_KEY } from '../../contract/loss-notes.js';
import type { Note } from '../../contract/wire/note.js';
import { NOTE_SCRIPT } from '../../lua/note-script.js';
import { duration } from '../events/client-event.js';
import { guarded, isReady } from '../redis/database-check.js';
import { isEnded, type LockConnection } from '../redis/lock-connection.js';
import { explainFailure, isTransient, type RedisFailure } from '../redis/redis-errors.js';
import { IdleWaiters } from '../scheduling/idle-waiters.js';
import type { Warnings } from '../warnings.js';
import { SpareConnection } from './spare-connection.js';

/**
 * Maximum notes that wait to be written. Once half of it is used, a note is accepted only if its resource has none
 * waiting.
 */
export const MAX_WAITING_NOTES = 200;
/** Maximum ends and answers that wait besides the notes. */
const MAX_WAITING_ENDS = 60;
/** Age at which an unwritten note is dropped, because so old a loss would no longer page anybody. */
const GIVE_UP_MS = 900_000;
/** First and longest pause between two attempts. */
const FIRST_PAUSE_MS = 100;
const LONGEST_PAUSE_MS = 2000;
/**
 * Maximum notes in the first of the two commands of `#sendAll`. This many fit into the send buffer of a new socket, so
 * they arrive even if the process exits before the rest is sent.
 */
const FIRST_COMMAND_NOTES = 50;

interface PendingNote {
  readonly group: string;
  readonly note: Omit<Note, 'delayMs'>;
  readonly lostMs: number;
  /** It only says how the work of an earlier note ended, so it is sent after all notes, and may be dropped. */
  readonly isEnd: boolean;
  /** The text that was sent, while its reply is awaited. */
  inFlight: string | undefined;
}

/** The writers of this process with notes that Redis has not confirmed. */
const BUSY_WRITERS = new Set<NoteWriter>();

/** Passes the notes that were added since the last call to their sockets. */
export function sendNewNotes(): void {
  for (const writer of BUSY_WRITERS) writer.sendNew();
}

function sendAtExit(): void {
  sendNewNotes();
  // Cork the sockets to combine all notes into one write. Several writers may share a spare connection, and with TLS
  // only its first write is sent before the exit.
  const sockets = [...BUSY_WRITERS].map(({ spare }) => spare?.atExit?.stream);
  for (const socket of sockets) socket?.cork();
  for (const writer of BUSY_WRITERS) writer.repeatOnSpare();
  for (const socket of sockets) socket?.uncork();
}

/**
 * Writes notes to one Redis, and retries while it is unavailable. Never throws, and does not keep the process alive.
 */
export class NoteWriter {
  dropped = 0;
  readonly spare: SpareConnection | undefined;
  readonly #redis: LockConnection;
  readonly #clock: Clock;
  readonly #warnings: Warnings;
  readonly #pending = new Set<PendingNote>();
  readonly #idleWaiters = new IdleWaiters();
  /** The pending notes that have had no attempt yet. */
  readonly #new: PendingNote[] = [];
  #retry: Timer | undefined;
  #pauseMs = FIRST_PAUSE_MS;
  #isStopped = false;

  constructor(redis: LockConnection, clock: Clock, warnings: Warnings) {
    this.#redis = redis;
    this.#clock = clock;
    this.#warnings = warnings;
    this.spare = SpareConnection.share(redis);
  }

  /** Queues a note, or drops it if the queue is full. @param group identifies the note's resource, for the limits */
  add(group: string, note: PendingNote['note']): void {
    const notes = this.#notes();
    const isWaiting = notes.some((other) => other.group === group);
    if (notes.length >= MAX_WAITING_NOTES / (isWaiting ? 2 : 1)) this.dropped += 1;
    else this.#new.push(this.#queue({ group, note, isEnd: false }));
  }

  /** Sends an end or an answer at once, because the process may exit next. It waits only behind unsent notes. */
  addEnd(group: string, note: PendingNote['note']): void {
    const notes = this.#notes();
    if (this.#pending.size - notes.length >= MAX_WAITING_ENDS) return;
    const end = this.#queue({ group, note, isEnd: true });
    if (notes.every(({ inFlight }) => inFlight))
      void this.#send([end], this.spare?.inPlaceOfCluster ?? this.#redis);
  }

  #notes(): PendingNote[] {
    return [...this.#pending].filter(({ isEnd }) => !isEnd);
  }

  #notesThenEnds(): PendingNote[] {
    return [...this.#pending].sort((a, b) => Number(a.isEnd) - Number(b.isEnd));
  }

  #queue(entry: Pick<PendingNote, 'group' | 'note' | 'isEnd'>): PendingNote {
    const pending = { ...entry, lostMs: this.#clock.monoMs(), inFlight: undefined };
    this.#pending.add(pending);
    if (BUSY_WRITERS.size === 0) process.on('exit', sendAtExit);
    BUSY_WRITERS.add(this);
    return pending;
  }

  sendNew(): void {
    this.#sendAll(this.#new.splice(0), this.spare?.inPlaceOfCluster ?? this.#redis);
  }

  /**
   * At exit, resends every unconfirmed note on the spare connection, because the first copy may still be in Node's TLS
   * buffer.
   */
  repeatOnSpare(): void {
    const connection = this.spare?.atExit;
    if (connection) this.#sendAll(this.#notesThenEnds(), connection);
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
    this.spare?.leave();
    for (const pending of this.#pending) this.#settle(pending, 'dropped');
  }

  /**
   * Sends the notes in at most two commands. Further commands could be lost at exit, because Redis stops reading from a
   * connection once it fails to write a reply to it.
   */
  #sendAll(notes: readonly PendingNote[], connection: LockConnection): void {
    for (const some of [notes.slice(0, FIRST_COMMAND_NOTES), notes.slice(FIRST_COMMAND_NOTES)])
      if (some.length > 0) void this.#send(some, connection);
  }

  async #send(notes: readonly PendingNote[], connection: LockConnection): Promise<void> {
    if (!isReady(connection)) return this.#retryLater(notes);
    const args = notes.flatMap((pending) => this.#argumentsOf(pending));
    try {
      const taken = Number(await evalAtOnce(connection, args));
      for (const [at, pending] of notes.filter((one) => this.#pending.has(one)).entries())
        this.#settle(pending, at < taken ? 'written' : 'dropped');
      this.#pauseMs = FIRST_PAUSE_MS;
    } catch (error) {
      const failure = explainFailure(error);
      // Always retry a failure on the spare connection. The retry uses the main connection, which follows a Cluster's
      // redirects.
      const mayRetry =
        isTransient(failure.reason) || stopsLocksToo(failure, notes) || connection !== this.#redis;
      if (!mayRetry || failure.reason === 'out_of_memory' || failure.reason === 'other') this.#warn(failure);
      if (mayRetry) return this.#retryLater(notes);
      for (const pending of notes) this.#settle(pending, 'dropped');
    }
    this.#sendWaiting();
  }

  /**
   * The script's arguments for one note; none if it is too large. A note in flight is resent with the same text, so
   * that the script recognises the duplicate.
   */
  #argumentsOf(pending: PendingNote): string[] {
    const delayMs = pending.isEnd ? END_DELAY_MS : duration(this.#clock.monoMs() - pending.lostMs);
    pending.inFlight ??= JSON.stringify({ ...pending.note, delayMs });
    if (Buffer.byteLength(pending.inFlight) <= MAX_NOTE_BYTES) return [pending.group, pending.inFlight];
    this.#settle(pending, 'dropped');
    return [];
  }

  /**
   * Schedules a retry with backoff. Retries send one note at a time, so that they add little load to a struggling
   * server.
   */
  #retryLater(notes: readonly PendingNote[]): void {
    for (const pending of notes) pending.inFlight = undefined;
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
    for (const pending of this.#notesThenEnds()) {
      if (this.#clock.monoMs() - pending.lostMs > GIVE_UP_MS) this.#settle(pending, 'dropped');
      else if (!pending.inFlight) return void this.#send([pending], this.#redis);
    }
  }

  #settle(pending: PendingNote, outcome: 'written' | 'dropped'): void {
    if (this.#pending.delete(pending) && outcome === 'dropped' && !pending.isEnd) this.dropped += 1;
    if (this.#pending.size === 0 && BUSY_WRITERS.delete(this) && BUSY_WRITERS.size === 0)
      process.off('exit', sendAtExit);
    this.#idleWaiters.notify(this.#pending.size);
  }

  #warn({ reason, redisCode }: RedisFailure): void {
    const message = `Redis refused the note of a lost lock (${redisCode ?? reason}), so a loss may not page if this process or its sidecar ends. Locks are not affected. A note needs the ACL permissions +xadd +xrevrange ~${NOTES_KEY} and a server that takes writes; lossNotes: false turns notes off.`;
    this.#warnings.give('loss_note_refused', { code: 'loss_note_refused', message });
  }
}

/**
 * Whether a refusal also stops the locks themselves. Somebody will then correct the ACL soon, whereas a permission that
 * only notes need may never be granted.
 */
function stopsLocksToo({ reason, cause }: RedisFailure, notes: readonly PendingNote[]): boolean {
  return /'eval' command/.test(String(cause)) || notes.some(({ note }) => note.event.renewalError === reason);
}

/**
 * Runs the script with EVAL and not EVALSHA, because an exiting process cannot retry after NOSCRIPT. Two ioredis
 * options are turned off for this call: `keyPrefix` would hide the stream from the exporter, and auto-pipelining would
 * delay the write.
 */
function evalAtOnce(connection: LockConnection, args: readonly string[]): Promise<unknown> {
  const { sendCommand } = connection as { sendCommand?: () => unknown };
  const options = { ...connection.options, keyPrefix: '', enableAutoPipelining: false };
  const view: LockConnection = sendCommand
    ? Object.create(connection, {
        options: { value: options },
        sendCommand: { value: sendCommand.bind(connection) },
      })
    : connection;
  return guarded(connection, view).eval(NOTE_SCRIPT, 1, NOTES_KEY, ...args);
}
