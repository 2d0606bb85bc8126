// Measures how much Redis prints for MONITOR without a break. Printing blocks all its clients and fills the buffer of
// the stream, so a transaction or a script counts as one request, however small its commands are.

import { MS_PER_SECOND } from '../../model/basics.js';
import { MB } from './stopped.js';

/** Printing a request of this size for MONITOR blocks Redis for about `BLOCKING_MS`. */
export const BLOCKING_BYTES = 2 * MB;
const BLOCKING_MS = 300;
/**
 * Commands of this size count as one request if they follow each other without a pause, as in a pipeline. Smaller ones
 * do not, because Redis serves its other clients between them, and a busy cache of pages must keep its trace.
 */
export const LARGE_COMMAND_BYTES = 128 * 1024;
/** A client can disconnect within a transaction, so the list of open transactions is cleared at this length. */
const MAX_OPEN_TRANSACTIONS = 1000;

const TRANSACTION_COMMAND = /\] "(?:(multi)|exec|discard|reset)"/iy;

/** Finds the largest request among the lines of a stream. Sizes are without MONITOR's headers and escapes. */
export class RequestSizes {
  #largestBytes = 0;
  /** Size so far of the last command, script or transaction. */
  #requestBytes = 0;
  /** Whether the last line was part of a script or a transaction, which may go on. */
  #isInBatch = false;
  /** The clients that have sent MULTI. Redis prints their commands later, all together. */
  readonly #inTransaction = new Set<string>();
  #lastClient: string | undefined;
  /** Size of the latest run of large commands, and Redis's time until which a further one continues it. */
  #run = { bytes: 0, untilMs: 0 };

  /** @param lineBytes size of the whole line without escapes, of which `text` may be only a part */
  add(text: string, lineBytes: number): void {
    const headerEnd = text.indexOf('] "');
    if (headerEnd < 0) return;
    const bytes = lineBytes - headerEnd;
    this.#isInBatch = text.endsWith(' lua', headerEnd) || this.#continuesTransaction(text, headerEnd);
    this.#requestBytes = bytes + (this.#isInBatch ? this.#requestBytes : 0);
    this.#largestBytes = Math.max(this.#largestBytes, this.#requestBytes);
    if (bytes >= LARGE_COMMAND_BYTES)
      this.#addToRun(Number.parseFloat(text.slice(0, headerEnd)) * MS_PER_SECOND, bytes);
  }

  /** Size so far of the script or transaction that the last line belongs to; 0 if there is none. */
  get unfinishedBytes(): number {
    return this.#isInBatch ? this.#requestBytes : 0;
  }

  /** The size of the largest request since the last call. */
  takeLargestBytes(): number {
    const bytes = this.#largestBytes;
    this.#largestBytes = 0;
    return bytes;
  }

  #continuesTransaction(text: string, headerEnd: number): boolean {
    TRANSACTION_COMMAND.lastIndex = headerEnd;
    const command = TRANSACTION_COMMAND.exec(text);
    if (command === null && this.#inTransaction.size === 0) return false;
    // The database is left out, because a transaction may select another one.
    const client = text.slice(text.indexOf(' ', text.indexOf('[')) + 1, headerEnd);
    const isSameClient = client === this.#lastClient;
    this.#lastClient = client;
    if (command === null) return isSameClient && this.#inTransaction.has(client);
    if (this.#inTransaction.size >= MAX_OPEN_TRANSACTIONS) this.#inTransaction.clear();
    if (command[1] === undefined) this.#inTransaction.delete(client);
    else this.#inTransaction.add(client);
    return false;
  }

  /** A run counts only once it blocks Redis. It needs less memory than a transaction, because it is sent as it comes. */
  #addToRun(atMs: number, bytes: number): void {
    const runBytes = bytes + (atMs <= this.#run.untilMs ? this.#run.bytes : 0);
    this.#run = { bytes: runBytes, untilMs: atMs + (2 * BLOCKING_MS * bytes) / BLOCKING_BYTES };
    if (runBytes > BLOCKING_BYTES) this.#largestBytes = Math.max(this.#largestBytes, runBytes);
  }
}
