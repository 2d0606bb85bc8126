// Writes notes, which are records of lost locks, to a Redis stream that the exporter reads. A process often exits right
// after a loss, so notes must reach the socket synchronously. With TLS or a Cluster, that needs a second, spare
// connection.

import type { Clock, Timer } from '../../contract/clock.js';
import { END_DELAY_MS, MAX_NOTE_BYTES, NOTES_KEY } from '../../contract/loss-notes.js';
import type { WorkEnd } from '../../contract/wire/event.js';
import type { Note } from '../../contract/wire/note.js';
import { budgetKey, LOSSES_AT_ONCE, NOTE_SCRIPT, REFILL_MS } from '../../lua/note-script.js';
import { duration } from '../events/client-event.js';
import { guarded, isReady } from '../redis/database-check.js';
import { isEnded, keyPrefixOf, type LockConnection } from '../redis/lock-connection.js';
import { ConnectionRecovery } from '../redis/recovery.js';
import { explainFailure, isTransient, type RedisFailure } from '../redis/redis-errors.js';
import { IdleWaiters } from '../scheduling/idle-waiters.js';
import type { Warnings } from '../warnings.js';
import { SpareConnection } from './spare-connection.js';

/**
 * Maximum notes that wait to be written. Once half of it is used, a note is accepted only if its resource has none
 * waiting.
 */
export const MAX_WAITING_NOTES = 2000;
/** Age at which an unwritten note is dropped, because so old a loss would no longer page anybody. */
const GIVE_UP_MS = 900_000;
/** First and longest pause between two attempts. */
const FIRST_PAUSE_MS = 100;
const LONGEST_PAUSE_MS = 2000;
/**
 * Maximum entries in the first command of a batch. This many fit into the send buffer of a new socket, so they arrive
 * even if the process exits before the rest is sent.
 */
const FIRST_COMMAND_NOTES = 50;
/** Maximum entries in each further command, so that no call blocks Redis for long. */
const COMMAND_NOTES = 100;
/** Refusals that the declared key of a budget can cause: by an ACL, by a proxy, or while a Cluster moves the slot. */
const KEY_REFUSAL = /NOPERM|CROSSSLOT|TRYAGAIN/;

interface PendingNote {
  /** The key of its resource's budget. */
  readonly budget: string;
  readonly note: Omit<Note, 'delayMs'>;
  readonly lostMs: number;
  /** Set if this entry only says how the work of that earlier note ended. It is written only if that note was. */
  readonly endOf?: PendingNote;
  /** Number of its resource's notes that waited when it was added; Infinity for an end. Low ranks are sent first. */
  readonly rank: number;
  /** The text that was sent, while its reply is awaited. */
  inFlight?: string | undefined;
  /** The socket of an attempt that timed out. Redis will still run it, before any retry on the same socket. */
  timedOutOn?: unknown;
  outcome?: 'written' | 'dropped';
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
  for (const writer of BUSY_WRITERS) writer.repeatAtExit();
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
  /** Number of pending notes, without ends, in all and by budget. */
  #waiting = 0;
  readonly #waitingOf = new Map<string, number>();
  /** Whether Redis accepts the keys of budgets in KEYS, as some servers require. Undefined before its first reply. */
  #acceptsKeys: boolean | undefined;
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

  /**
   * Queues a note, or drops it if the queue is full.
   * @param group identifies the note's resource
   * @returns a function that adds an end or an answer to the note
   */
  add(group: string, note: PendingNote['note']): ((work: WorkEnd) => void) | undefined {
    const budget = budgetPrefixOf(this.#redis) + budgetKey(group);
    const rank = this.#waitingOf.get(budget) ?? 0;
    if (rank >= LOSSES_AT_ONCE || this.#waiting >= MAX_WAITING_NOTES / (rank > 0 ? 2 : 1)) {
      this.dropped += 1;
      return undefined;
    }
    const pending = this.#queue({ budget, note, rank });
    this.#count(budget, 1);
    this.#new.push(pending);
    return (work) => this.#addEnd(pending, work);
  }

  /** Sends an end or an answer at once, because the process may exit next. It waits only for its note to be sent. */
  #addEnd(endOf: PendingNote, work: WorkEnd): void {
    // A note usually has at most an end and an answer.
    if (endOf.outcome === 'dropped' || this.#pending.size - this.#waiting >= 2 * MAX_WAITING_NOTES) return;
    const end = this.#queue({ budget: endOf.budget, note: { ...endOf.note, work }, endOf, rank: Infinity });
    if (endOf.outcome || endOf.inFlight) void this.#send([end], this.#connection);
  }

  #queue(entry: Omit<PendingNote, 'lostMs'>): PendingNote {
    const pending = { ...entry, lostMs: this.#clock.monoMs() };
    this.#pending.add(pending);
    if (BUSY_WRITERS.size === 0) process.on('exit', sendAtExit);
    BUSY_WRITERS.add(this);
    return pending;
  }

  #count(budget: string, change: number): void {
    this.#waiting += change;
    const count = (this.#waitingOf.get(budget) ?? 0) + change;
    if (count > 0) this.#waitingOf.set(budget, count);
    else this.#waitingOf.delete(budget);
  }

  get #connection(): LockConnection {
    return this.spare?.inPlaceOfCluster ?? this.#redis;
  }

  sendNew(): void {
    this.#sendAll(this.#new.splice(0), this.#connection);
  }

  /**
   * At exit, resends every unconfirmed note on the spare connection, because the first copy may still be in Node's TLS
   * buffer. Without TLS, it resends the first notes only if Redis may yet refuse the keys of their budgets.
   */
  repeatAtExit(): void {
    const isUnproven = this.#acceptsKeys === undefined;
    this.#acceptsKeys ??= false;
    const all = byRank(this.#pending).filter(({ endOf }) => endOf?.outcome !== 'dropped');
    if (this.spare?.atExit) this.#sendAll(all, this.spare.atExit);
    else if (isUnproven) this.#sendAll(all.slice(0, FIRST_COMMAND_NOTES), this.#connection);
  }

  /** Repeats the waiting notes at once, and resolves when none is left. */
  whenWritten(): Promise<void> {
    this.#sendWaiting(FIRST_COMMAND_NOTES);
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
   * Sends the first note of each resource first. Later commands could be lost at exit, because Redis stops reading from
   * a connection once it fails to write a reply to it.
   */
  #sendAll(notes: readonly PendingNote[], connection: LockConnection): void {
    const rest = byRank(notes);
    for (let count = FIRST_COMMAND_NOTES; rest.length > 0; count = COMMAND_NOTES)
      void this.#send(rest.splice(0, count), connection);
  }

  async #send(all: readonly PendingNote[], connection: LockConnection): Promise<void> {
    if (!isReady(connection)) return this.#retryLater(all);
    const { stream } = connection as { stream?: unknown };
    const args = all.flatMap((pending) => this.#argumentsOf(pending, stream));
    const notes = all.filter(({ outcome }) => !outcome);
    const keys = this.#acceptsKeys === false ? [] : [...new Set(notes.map(({ budget }) => budget))];
    try {
      const taken = (await evalAtOnce(connection, keys, args)) as readonly unknown[];
      this.#acceptsKeys ??= true;
      for (const [at, pending] of notes.entries()) {
        if (Number(taken[at]) === 1) this.#settle(pending, 'written');
        // A refused end stays, because its note may have got the last of the budget.
        else if (pending.endOf && args[3 * at] !== '') pending.inFlight = undefined;
        else this.#settle(pending, 'dropped');
      }
      this.#pauseMs = FIRST_PAUSE_MS;
    } catch (error) {
      if (keys.length > 0 && KEY_REFUSAL.test(String(error))) {
        this.#acceptsKeys = false;
        return this.#send(notes, connection);
      }
      const failure = explainFailure(error);
      if (failure.reason === 'command_timeout') for (const pending of notes) pending.timedOutOn = stream;
      // Always retry a failure on the spare connection. The retry uses the main connection, which follows a Cluster's
      // redirects.
      const mayRetry =
        isTransient(failure.reason) || stopsLocksToo(failure, notes) || connection !== this.#redis;
      if (!mayRetry || failure.reason === 'out_of_memory' || failure.reason === 'other') this.#warn(failure);
      if (mayRetry) return this.#retryLater(notes);
      for (const pending of notes) this.#settle(pending, 'dropped');
    }
    this.#sendWaiting(FIRST_COMMAND_NOTES);
  }

  /**
   * The script's arguments for one note; none if it is too large. A note in flight is resent with the same text, so
   * that the script recognises the duplicate.
   */
  #argumentsOf(pending: PendingNote, socket: unknown): string[] {
    const { budget, endOf } = pending;
    const delayMs = endOf ? END_DELAY_MS : duration(this.#clock.monoMs() - pending.lostMs);
    pending.inFlight ??= JSON.stringify({ ...pending.note, delayMs });
    // A loss is charged once. Until its note is confirmed, an end is taken only while the budget would take a note.
    const isCharged = endOf !== undefined || (socket !== undefined && socket === pending.timedOutOn);
    if (!pending.outcome && Buffer.byteLength(pending.inFlight) <= MAX_NOTE_BYTES)
      return [
        endOf?.outcome === 'written' ? '' : budget,
        String(isCharged ? 0 : REFILL_MS),
        pending.inFlight,
      ];
    this.#settle(pending, 'dropped');
    return [];
  }

  /**
   * Schedules a retry with backoff. A retry begins with one note, so that it adds little load to a struggling server.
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
      this.#sendWaiting(1);
    }, this.#pauseMs);
  }

  #sendWaiting(count: number): void {
    const oldestMs = this.#clock.monoMs() - GIVE_UP_MS;
    const ready: PendingNote[] = [];
    for (const pending of this.#pending) {
      const { lostMs, endOf, inFlight } = pending;
      if (lostMs < oldestMs || endOf?.outcome === 'dropped') this.#settle(pending, 'dropped');
      else if (!inFlight && (!endOf || endOf.outcome)) ready.push(pending);
    }
    if (ready.length > 0) void this.#send(byRank(ready).slice(0, count), this.#redis);
  }

  #settle(pending: PendingNote, outcome: 'written' | 'dropped'): void {
    pending.outcome ??= outcome;
    if (this.#pending.delete(pending) && !pending.endOf) {
      this.#count(pending.budget, -1);
      if (outcome === 'dropped') this.dropped += 1;
    }
    if (this.#pending.size === 0 && BUSY_WRITERS.delete(this) && BUSY_WRITERS.size === 0)
      process.off('exit', sendAtExit);
    this.#idleWaiters.notify(this.#pending.size);
  }

  #warn({ reason, redisCode }: RedisFailure): void {
    const message = `Redis refused the note of a lost lock (${redisCode ?? reason}), so a loss may not page if this process or its sidecar ends. Locks are not affected. A note needs the ACL permissions +xadd +xrevrange ~${NOTES_KEY} and a server that takes writes; lossNotes: false turns notes off.`;
    this.#warnings.give('loss_note_refused', { code: 'loss_note_refused', message });
  }
}

function byRank(notes: Iterable<PendingNote>): PendingNote[] {
  return [...notes].sort((a, b) => (a.rank === b.rank ? 0 : a.rank - b.rank));
}

/**
 * The key of a budget gets the connection's `keyPrefix`, because the client's ACL may allow no other key beside the
 * stream. The exception is a prefix with a hash tag in a Cluster, which would move the key out of the stream's slot.
 */
function budgetPrefixOf(connection: LockConnection): string {
  const prefix = keyPrefixOf(connection);
  return connection.isCluster && prefix.includes('{') ? '' : prefix;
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
function evalAtOnce(
  connection: LockConnection,
  keys: readonly string[],
  args: readonly string[],
): Promise<unknown> {
  const { sendCommand } = connection as { sendCommand?: () => unknown };
  const options = { ...connection.options, keyPrefix: '', enableAutoPipelining: false };
  const view: LockConnection = sendCommand
    ? Object.create(connection, {
        options: { value: options },
        sendCommand: { value: sendCommand.bind(connection) },
      })
    : connection;
  const reply = guarded(connection, view).eval(NOTE_SCRIPT, 1 + keys.length, NOTES_KEY, ...keys, ...args);
  ConnectionRecovery.of(connection)?.follow(reply);
  return reply;
}
