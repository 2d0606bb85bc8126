/** Most buffers kept for the next bodies: more large ones at a time are rare. */
const MAX_SPARE = 4;
/** Bodies up to this size get a buffer of their own. */
const SMALL_BYTES = 65_536;

/** Pool of buffers for large bodies. A new buffer for each would trigger a full garbage collection every few batches. */
export class BodyBuffers {
  readonly #maxBytes: number;
  readonly #spare: Buffer[] = [];

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** A buffer with any content. @param bytes length of the body; undefined when it is not known before its end */
  take(bytes: number | undefined): Buffer {
    if (bytes !== undefined && bytes <= SMALL_BYTES) return Buffer.allocUnsafe(bytes);
    return this.#spare.pop() ?? Buffer.allocUnsafeSlow(this.#maxBytes);
  }

  giveBack(buffer: Buffer): void {
    if (buffer.length === this.#maxBytes && this.#spare.length < MAX_SPARE) this.#spare.push(buffer);
  }
}
