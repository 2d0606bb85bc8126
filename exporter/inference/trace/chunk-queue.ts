import type { Clock } from '../../../contract/clock.js';

/** After this much work on the stream, the event loop gets a turn for scrapes, clients' events and Redis's answers. */
const TURN_MS = 10;
/** A piece ends with the line that exceeds this size. */
const PIECE_BYTES = 8192;
const LINE_FEED = 0x0a;

/** The part of a stream that waits for this process, and for how long its oldest chunk has. */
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
  /** Work since the last turn that was given away. */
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

  /** Passes on nothing more. */
  drop(): void {
    this.#isDropped = true;
    this.#chunks.length = 0;
  }

  /** Call it once, after the last chunk. */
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
