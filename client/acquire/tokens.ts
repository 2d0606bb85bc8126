import { randomFillSync } from 'node:crypto';

/** Random bytes in one token: 144 bits, a multiple of 3 so that base64 needs no padding. */
const TOKEN_BYTES = 18;
/** Tokens per call of the system's generator, whose cost barely depends on the number of bytes. */
const TOKENS_PER_DRAW = 128;

/** Fills `bytes` with cryptographically secure random data. */
export type FillRandom = (bytes: Buffer) => void;

/** Makes unique owner tokens: the fixed prefix `mark`, then 24 characters of base64url with 144 random bits. */
export class TokenSource {
  readonly #mark: string;
  readonly #fill: FillRandom;
  readonly #pool = Buffer.alloc(TOKEN_BYTES * TOKENS_PER_DRAW);
  #offset = this.#pool.length;

  constructor(fill: FillRandom = randomFillSync, mark = '') {
    this.#mark = mark;
    this.#fill = fill;
  }

  /** Returns a new token. @param prefix replaces the first random characters, at a cost of 6 random bits each */
  next(prefix = ''): string {
    if (this.#offset >= this.#pool.length) this.#draw();
    const end = this.#offset + TOKEN_BYTES;
    const token =
      this.#mark + prefix + this.#pool.toString('base64url', this.#offset, end).slice(prefix.length);
    this.#offset = end;
    return token;
  }

  #draw(): void {
    this.#fill(this.#pool);
    this.#offset = 0;
  }
}
