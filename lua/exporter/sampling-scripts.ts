// Calls and decodes the two scripts with which the exporter samples lock keys. step.lua runs one SCAN step, and
// query.lua takes a list of keys. Both return a reading of each key: its TTL, type and content.

import { ownerDigest } from '../../contract/lock-id.js';
import { nameScript, runKeylessScript, type SampleConnection, type ScriptArgument } from '../connection.js';
import { badReply, refusalOf } from '../decode.js';
import { TEXTS } from '../texts.js';
import type { ContentReply } from './key-content.js';

/** Reading of a key that exists. */
export interface LiveKey {
  readonly state: 'there';
  /**
   * TTL of the key; `null` without expiry. For locks that are fields of a hash, the time until the last field expires.
   */
  readonly leftMs: number | null;
  /** Redis's name of the type; `null` where it is not known. */
  readonly type: string | null;
  /** Digest of the value of a string; `null` for other types, and when it may not be read. */
  readonly owner: string | null;
  /** The raw content from Redis. Omitted if it is too long, or if the ACL user may not read it. */
  readonly reply?: ContentReply | undefined;
  /**
   * Why `reply` is not the whole content. `part`: it has only the first items. `too_large`: reading would block Redis.
   * `deferred`: the request had used up its byte budget, so the key must be read again.
   */
  readonly unread?: 'part' | 'too_large' | 'deferred' | undefined;
}

/**
 * Groups of commands that a server may refuse, and without which locks are still read. `contents`: HSCAN, SSCAN and
 * ZRANGE. `sizes`: MEMORY USAGE, HLEN, SCARD and ZCARD. `field_ttls`: HPTTL.
 */
export const COMMAND_GROUPS = ['contents', 'sizes', 'field_ttls'] as const;
export type CommandGroup = (typeof COMMAND_GROUPS)[number];

/**
 * Reading of one key. `elsewhere`: another node of the cluster has its slot. `unreadable`: the user may not read the
 * key.
 */
export type KeyReading =
  LiveKey | { readonly state: 'gone' } | { readonly state: 'elsewhere' } | { readonly state: 'unreadable' };

/** A key's name as stored, one character for each byte (`latin1`), and its reading. */
export interface NamedReading {
  readonly name: string;
  readonly reading: KeyReading;
}

export interface StepArgs {
  /** SCAN cursor; `'0'` to start. */
  readonly cursor: string;
  /** Pattern of SCAN MATCH, special characters escaped. */
  readonly pattern: string | Buffer;
  /** SCAN COUNT: how many slots of the table to go through, at least 1. */
  readonly count: number;
  /** Groups of commands that the script must not send. */
  readonly without: readonly CommandGroup[];
  /** Longer values are not read. 0 to 1,048,576 bytes. */
  readonly maxValueBytes: number;
  /** Lua patterns that filter the keys from SCAN: a key is read only if it matches one. If empty, all keys are read. */
  readonly names: readonly Buffer[];
}

export interface QueryArgs {
  /** Groups of commands that the script must not send. */
  readonly without: readonly CommandGroup[];
  /** Longer values are not read. 0 to 1,048,576 bytes. */
  readonly maxValueBytes: number;
  /** The keys to read, as Redis stores them. */
  readonly keys: readonly Buffer[];
}

/** Fields of every reply. */
export interface ScriptFacts {
  /** Redis's clock when the script ran. */
  readonly serverUs: number;
  /** Groups of commands that the server refused. After the first refusal, the script skipped the rest of that group. */
  readonly refused: readonly CommandGroup[];
}

/** One SCAN step. A key may come twice in one scan: SCAN allows duplicates. */
export interface StepReply extends ScriptFacts {
  /** Where the next step starts, `'0'` after the last. May exceed 2^53: keep it a string. */
  readonly cursor: string;
  /** Number of entries in `keys`. */
  readonly found: number;
  /** Whether the content of any key was deferred. */
  readonly hasDeferred: boolean;
  /**
   * The keys found. They are decoded lazily, so that the caller can send the next step first. Iterating may throw
   * RedisLockError `bad_reply`.
   */
  readonly keys: Iterable<NamedReading>;
}

export interface QueryReply extends ScriptFacts {
  /** One reading for each key, in the order of `QueryArgs.keys`. */
  readonly readings: readonly KeyReading[];
}

/**
 * The scripts of the sampler. They write nothing, and see the one node that they are sent to. They reject with what the
 * connection rejects with; with RedisLockError `bad_reply` when the reply is not the script's; with `invalid_option`
 * when the script refuses an argument.
 */
export interface SamplingScripts {
  /** One SCAN step with the readings of each key found. */
  step(connection: SampleConnection, args: StepArgs): Promise<StepReply>;
  /** Reads the given keys atomically. */
  query(connection: SampleConnection, args: QueryArgs): Promise<QueryReply>;
}

/** Creates the functions that run the sampling scripts. It hashes their sources, so call it once, at start. */
export function loadSamplingScripts(): SamplingScripts {
  const step = nameScript(TEXTS['exporter/readings'] + TEXTS['exporter/step']);
  const query = nameScript(TEXTS['exporter/readings'] + TEXTS['exporter/query']);
  return {
    step: (connection, args) => runKeylessScript(connection, step, stepArgv(args), decodeStep),
    query: (connection, args) =>
      runKeylessScript(connection, query, queryArgv(args), (reply) => decodeQuery(reply, args.keys.length)),
  };
}

/** ARGV of step.lua. */
export function stepArgv(args: StepArgs): ScriptArgument[] {
  const { cursor, pattern, count, without, maxValueBytes, names } = args;
  return [cursor, pattern, count, without.join(' '), maxValueBytes, ...names];
}

/** ARGV of query.lua. */
export function queryArgv({ without, maxValueBytes, keys }: QueryArgs): ScriptArgument[] {
  return [without.join(' '), maxValueBytes, ...keys];
}

/** First words of the replies. */
export const STEPPED = 'stepped';
export const QUERIED = 'queried';

/** @throws RedisLockError `bad_reply`, `invalid_option` */
export function decodeStep(reply: unknown): StepReply {
  const [cursor, serverUs, refused, keys, readings] = fieldsOf(STEPPED, reply);
  const next = textOf(cursor);
  if (!/^\d{1,20}$/.test(next)) throw badReply();
  const names = listOf(keys);
  const values = valuesOf(readings, names.length);
  return {
    cursor: next,
    ...factsOf(serverUs, refused),
    found: names.length,
    hasDeferred: values.some((value, at) => value === DEFERRED && at % READINGS_PER_KEY === CONTENT_AT),
    keys: decodeKeys(names, values),
  };
}

function* decodeKeys(names: readonly unknown[], values: readonly unknown[]): Iterable<NamedReading> {
  for (const [at, name] of names.entries()) {
    yield { name: stringOf(name), reading: decodeReading(values, at) };
  }
}

/** @param count how many keys were asked for. @throws RedisLockError `bad_reply`, `invalid_option` */
export function decodeQuery(reply: unknown, count: number): QueryReply {
  const [serverUs, refused, readings] = fieldsOf(QUERIED, reply);
  const values = valuesOf(readings, count);
  return {
    ...factsOf(serverUs, refused),
    readings: Array.from({ length: count }, (_, at) => decodeReading(values, at)),
  };
}

function fieldsOf(word: string, reply: unknown): unknown[] {
  if (!Array.isArray(reply)) throw refusalOf(textOf(reply));
  const [first, ...fields]: unknown[] = reply;
  if (textOf(first) !== word) throw badReply();
  return fields;
}

function factsOf(serverUs: unknown, refused: unknown): ScriptFacts {
  if (typeof serverUs !== 'number') throw badReply();
  const words = textOf(refused).split(' ');
  return { serverUs, refused: COMMAND_GROUPS.filter((group) => words.includes(group)) };
}

const READINGS_PER_KEY = 3;
const CONTENT_AT = 2;
const NO_EXPIRY = -1;
const DEFERRED = -2;
/** Negative codes that readings.lua sends instead of a TTL, and the state that each stands for. */
const STATES = new Map<unknown, KeyReading>([
  [-2, { state: 'gone' }],
  [-3, { state: 'elsewhere' }],
  [-4, { state: 'unreadable' }],
]);
/** Negative codes that readings.lua sends instead of a key's content, and why the content was not read. */
const UNREAD_CONTENTS = new Map<unknown, LiveKey['unread']>([
  [-1, 'too_large'],
  [DEFERRED, 'deferred'],
]);

function valuesOf(readings: unknown, count: number): readonly unknown[] {
  const values = listOf(readings);
  if (values.length !== count * READINGS_PER_KEY) throw badReply();
  return values;
}

/**
 * Parses a JSON list from Lua's cjson, which writes an empty list as `{}`. cjson does not escape bytes above 127, so
 * the strings in the result have one character for each byte.
 */
function listOf(json: unknown): readonly unknown[] {
  const text = textOf(json);
  if (text === '{}') return [];
  if (!text.startsWith('[')) throw badReply();
  try {
    return JSON.parse(text);
  } catch {
    throw badReply();
  }
}

/** The reading of one key. @param key its index */
function decodeReading(values: readonly unknown[], key: number): KeyReading {
  const at = key * READINGS_PER_KEY;
  return STATES.get(values[at]) ?? decodeLive(values[at], values[at + 1], values[at + CONTENT_AT]);
}

function decodeLive(left: unknown, type: unknown, content: unknown): LiveKey {
  if (typeof left !== 'number' || left < NO_EXPIRY) throw badReply();
  const name = type === true ? 'string' : type === false ? null : stringOf(type);
  const unread = unreadOf(content);
  const reply = contentOf(content);
  return {
    state: 'there',
    leftMs: left === NO_EXPIRY ? null : left,
    type: name,
    owner: Buffer.isBuffer(reply) ? ownerDigest(reply) : null,
    reply,
    unread,
  };
}

function unreadOf(content: unknown): LiveKey['unread'] {
  if (typeof content === 'string') return undefined;
  return isPart(content) ? 'part' : UNREAD_CONTENTS.get(content);
}

function isPart(content: unknown): content is { readonly part: unknown } {
  return content instanceof Object && 'part' in content;
}

function contentOf(content: unknown): ContentReply | undefined {
  if (typeof content === 'string') return bytesOf(content);
  if (content === false || UNREAD_CONTENTS.has(content)) return undefined;
  if (isPart(content)) return contentOf(content.part);
  if (!(content instanceof Object)) throw badReply();
  return Object.values(content).map(bytesOf);
}

function bytesOf(value: unknown): Buffer {
  return Buffer.from(stringOf(value), 'latin1');
}

function stringOf(value: unknown): string {
  if (typeof value !== 'string') throw badReply();
  return value;
}

/** Decodes a Buffer as `latin1`, which gives one character for each byte. */
function textOf(value: unknown): string {
  if (!Buffer.isBuffer(value)) throw badReply();
  return value.toString('latin1');
}
