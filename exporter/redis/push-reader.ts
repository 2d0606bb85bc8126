/** A parsed RESP3 value. Length-prefixed strings become Buffers, aggregates become arrays, and all else is `null`. */
export type PushValue = Buffer | null | PushValue[];

interface Aggregate {
  readonly isPush: boolean;
  readonly length: number;
  readonly items: PushValue[];
}

const CRLF = '\r\n';
/** First characters of the types whose header counts bytes: string, error and verbatim string. */
const STRINGS = '$!=';
/** Multiplier from an aggregate's header count to its number of items: 1 for array, set and push, and 2 for map. */
const AGGREGATES: Readonly<Record<string, number>> = { '*': 1, '~': 1, '>': 1, '%': 2 };

/** Reads the pushes in a RESP3 stream, and skips the replies. The stream must begin between two messages. */
export class PushReader {
  readonly #onPush: (push: PushValue[]) => void;
  /** Aggregates that still lack items, the innermost last. */
  readonly #open: Aggregate[] = [];
  /** The start of an incomplete value. */
  #chunks: Buffer[] = [];
  /** Bytes that an incomplete string still lacks. Waiting for them avoids copying it again for each chunk. */
  #missingBytes = 0;

  constructor(onPush: (push: PushValue[]) => void) {
    this.#onPush = onPush;
  }

  write(chunk: Buffer): void {
    this.#chunks.push(chunk);
    this.#missingBytes -= chunk.length;
    if (this.#missingBytes > 0) return;
    const data = Buffer.concat(this.#chunks);
    let start = 0;
    for (let lineEnd = data.indexOf(CRLF); lineEnd >= 0; lineEnd = data.indexOf(CRLF, start)) {
      const type = data.toString('latin1', start, start + 1);
      const count = Number(data.toString('latin1', start + 1, lineEnd));
      const isString = STRINGS.includes(type) && count >= 0;
      const bodyStart = lineEnd + CRLF.length;
      const end = isString ? bodyStart + count + CRLF.length : bodyStart;
      this.#missingBytes = end - data.length;
      if (this.#missingBytes > 0) break;
      start = end;
      const length = count * (AGGREGATES[type] ?? Number.NaN);
      if (isString) this.#add(data.subarray(bodyStart, bodyStart + count));
      else if (length > 0) this.#open.push({ isPush: type === '>', length, items: [] });
      else this.#add(length === 0 ? [] : null);
    }
    this.#chunks = [data.subarray(start)];
  }

  #add(value: PushValue): void {
    const parent = this.#open.at(-1);
    if (!parent || parent.items.push(value) < parent.length) return;
    this.#open.pop();
    if (parent.isPush) this.#onPush(parent.items);
    else this.#add(parent.items);
  }
}
