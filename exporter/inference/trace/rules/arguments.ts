import { digestOf, isRandom, MAX_TOKEN_BYTES, packedTokensOf } from './tokens.js';

const NUMBER = /^\d+(?:\.\d+)?$/;
const TOKEN_GOES_ON = /[\w:]/;
/** Joins the arguments for a search. No byte has this code, so a match can never span two arguments. */
const SEPARATOR = '\u0100';
/** An index is built only after this many plain searches, because building it costs about as much as they do. */
const SEARCHES_BEFORE_INDEX = 64;
/** No further index is built beyond this many entries in all. */
const MAX_INDEXED = 250_000;

/**
 * Searches the arguments of one command for lock tokens. A token is either a whole argument, or packed: embedded in a
 * longer argument. A search runs once for each key of a script, so it uses indexes that are built on first use.
 * Otherwise a script with many keys would cost quadratic time.
 */
export class Arguments {
  readonly #all: readonly string[];
  #indexes: Map<string, number> | undefined;
  #random: readonly string[] | undefined;
  #lastNumberAt: number | undefined;
  #byDigest: Map<string, string> | undefined;
  #packed: PackedTokens | undefined;

  constructor(all: readonly string[]) {
    this.#all = all;
  }

  /** The arguments that look like random tokens, without duplicates. */
  get random(): readonly string[] {
    this.#random ??= [...new Set(this.#all)].filter(isRandom);
    return this.#random;
  }

  /** Index of the last number, or -1. */
  get lastNumberAt(): number {
    this.#lastNumberAt ??= this.#all.findLastIndex((one) => NUMBER.test(one));
    return this.#lastNumberAt;
  }

  /** Returns the index of the first argument that equals this text, or -1. */
  indexOf(argument: string): number {
    if (this.#all.length === 1) return this.#all.indexOf(argument);
    this.#indexes ??= new Map(this.#all.map((one, at) => [one, at] as const).reverse());
    return this.#indexes.get(argument) ?? -1;
  }

  has(argument: string): boolean {
    return this.indexOf(argument) >= 0;
  }

  /** Whether an argument has the token inside. `id:7` is not inside `id:70`. */
  hasPacked(token: string): boolean {
    this.#packed ??= new PackedTokens(this.#all.join(SEPARATOR));
    return this.#packed.has(token);
  }

  /** Finds the token with this digest, as an argument or packed in one. */
  withDigest(digest: string): string | undefined {
    this.#byDigest ??= new Map(
      this.#all
        .filter((one) => one.length <= MAX_TOKEN_BYTES)
        .flatMap((one) => [...new Set([one, ...packedTokensOf(one)])])
        .map((token) => [digestOf(token), token]),
    );
    return this.#byDigest.get(digest);
  }
}

/** Finds tokens inside a text. The tokens of one script have few lengths, so each length gets its own index. */
class PackedTokens {
  readonly #text: string;
  readonly #byLength = new Map<number, Set<string>>();
  #searches = 0;
  #indexed = 0;

  constructor(text: string) {
    this.#text = text;
  }

  has(token: string): boolean {
    const index = this.#byLength.get(token.length);
    if (index) return index.has(token);
    this.#searches += 1;
    if (this.#searches % SEARCHES_BEFORE_INDEX === 0 && this.#indexed < MAX_INDEXED)
      this.#index(token.length);
    for (let at = this.#text.indexOf(token); at >= 0; at = this.#text.indexOf(token, at + 1))
      if (this.#mayEndAt(at + token.length)) return true;
    return false;
  }

  #index(length: number): void {
    const index = new Set<string>();
    for (let end = length; end <= this.#text.length; end += 1)
      if (this.#mayEndAt(end)) index.add(this.#text.slice(end - length, end));
    this.#byLength.set(length, index);
    this.#indexed += index.size;
  }

  #mayEndAt(end: number): boolean {
    return !TOKEN_GOES_ON.test(this.#text.charAt(end));
  }
}
