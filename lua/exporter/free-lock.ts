// Calls free.lua, which releases a lock on an operator's request. It is a compare-and-set: the script repeats a list of
// reads, and runs the writes of the unlock only if every read still has the expected reply.

import { nameScript } from '../connection.js';
import { refusalOf } from '../decode.js';
import { TEXTS } from '../texts.js';

/** A Redis command and its arguments, as `latin1` strings (one character for each byte). */
export type Words = readonly [name: string, ...args: string[]];

/**
 * A read command and its expected reply. If `reply` is omitted, the script writes nothing and returns the current
 * reply.
 */
export interface Read {
  readonly command: Words;
  readonly reply?: readonly string[];
}

export interface Write {
  readonly command: Words;
  /** If true, the unlock continues when Redis refuses this write. Default false. */
  readonly isOptional?: boolean;
}

export const FREE_WORDS = ['read', 'refused', 'done'] as const;

/**
 * Reply of free.lua. `read`: a read did not have the expected reply, and this is its current reply. `refused`: the ACL
 * user may not run the write at `index`. In both cases nothing was written. `done`: all writes ran.
 */
export type FreeReply =
  | { readonly word: 'read'; readonly reply: readonly string[] }
  | { readonly word: 'refused'; readonly index: number }
  | { readonly word: 'done' };

const SCRIPT = nameScript(TEXTS['exporter/free']);

/** Commands whose first argument is not a key. */
const KEYLESS: ReadonlySet<string> = new Set(['TIME', 'PUBLISH', 'SPUBLISH', 'PUBSUB']);

/**
 * Builds the EVAL that checks the reads and runs the writes atomically. Each read or write may have at most one key.
 */
export function freeCommand(
  reads: readonly Read[],
  writes: readonly Write[],
): ['EVAL', string, number, ...Buffer[]] {
  const commands = [...reads, ...writes].map(({ command }) => command);
  const keys = new Set(commands.flatMap(([name, key]) => (KEYLESS.has(name) ? [] : (key ?? []))));
  const texts = [...keys, JSON.stringify(reads), JSON.stringify(writes)];
  return ['EVAL', SCRIPT.source, keys.size, ...texts.map((text) => Buffer.from(text, 'latin1'))];
}

/** Reads the reply, a Buffer. @throws RedisLockError `bad_reply`, `invalid_option` */
export function decodeFree(reply: unknown): FreeReply {
  const text = Buffer.isBuffer(reply) ? reply.toString('latin1') : String(reply);
  const rest = text.slice(text.indexOf(' ') + 1);
  if (text.startsWith('read ')) return { word: 'read', reply: JSON.parse(rest) };
  if (text.startsWith('refused ')) return { word: 'refused', index: Number(rest) };
  if (text === 'done') return { word: 'done' };
  throw refusalOf(text);
}
