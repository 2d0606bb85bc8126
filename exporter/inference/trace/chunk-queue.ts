import type { Clock } from '../../../contract/clock.js';

/**
 * After this much work on the stream, the queue yields to the event loop for scrapes, clients' events and Redis's
 * replies.
 */
const TURN_MS = 10;
/** Chunks are cut into pieces at the first line break after this many bytes. */
const PIECE_BYTES = 8192;
const LINE_FEED = 0x0a;

/** The bytes of a MONITOR stream that are received but not yet processed, and the age of the oldest of them. */
export interface Backlog {
  readonly bytes: number;
  readonly lagMs: number;
}

export const NO_BACKLOG: Backlog = { bytes: 0, lagMs: 0 };

/** Passes on the chunks of a stream in small pieces, so that a backlog never holds up the rest of the process. */
export class ChunkQueue {
  readonly #clock: Pick<Clock, 'monoMs'>;
  readonly #onPiece: (piece: Buffer) => void;
  readonly #chunks: { rest: Buffer; readonly arrivedMs: number }[] = [];
  /** Time spent on pieces since the queue last yielded to the event loop. */
  #workedMs = 0;
  #bytes = 0;
  #isWaiting = false;
  #isDropped = false;
  #onEmpty = () => {};

  constructor(clock: Pick<Clock, 'monoMs'>, onPiece: (piece: Buffer) => void) {
    this.#clock = clock;
    this.#onPiece = onPiece;
  }

  get backlog(): Backlog {
    const [oldest] = this.#chunks;
    return oldest ? { lagMs: this.#clock.monoMs() - oldest.arrivedMs, bytes: this.#bytes } : NO_BACKLOG;
  }

  push(chunk: Buffer): void {
    if (this.#isDropped) return;
    this.#chunks.push({ rest: chunk, arrivedMs: this.#clock.monoMs() });
    this.#bytes += chunk.length;
    if (!this.#isWaiting) this.#work();
  }

  /** Discards the queued chunks, and ignores all later ones. */
  drop(): void {
    this.#isDropped = true;
    this.#chunks.length = 0;
  }

  /** Resolves when the queue is empty; undefined if it is empty already. Call it once, after the last chunk. */
  whenEmpty(): Promise<void> | undefined {
    if (this.#chunks.length === 0) return undefined;
    return new Promise((resolve) => {
      this.#onEmpty = resolve;
    });
  }

  #work(): void {
    this.#isWaiting = false;
    for (let [oldest] = this.#chunks; oldest; [oldest] = this.#chunks) {
      if (this.#workedMs >= TURN_MS) {
        this.#workedMs = 0;
        this.#isWaiting = true;
        setImmediate(() => this.#work());
        return;
      }
      const startMs = this.#clock.monoMs();
      const { rest } = oldest;
      const length = rest.indexOf(LINE_FEED, PIECE_BYTES) + 1 || rest.length;
      this.#bytes -= length;
      this.#onPiece(rest.subarray(0, length));
      if (length === rest.length) this.#chunks.shift();
      else oldest.rest = rest.subarray(length);
      this.#workedMs += this.#clock.monoMs() - startMs;
    }
    this.#onEmpty();
  }
}
