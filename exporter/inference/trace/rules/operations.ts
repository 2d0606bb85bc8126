// Translates the commands that MONITOR shows (the stream) into operations on keys, and finds the role of each script:
// whether it acquires, renews, releases or only checks a lock.

import { createHash } from 'node:crypto';
import { LIBRARIES } from '../../../libraries/all.js';
import type { ScriptCall, ScriptRole } from '../../../libraries/library.js';
import { US_PER_MS } from '../../../model/basics.js';
import { BoundedMap } from '../../../model/bounded-map.js';
import { copyOf } from '../../../model/cached.js';
import type { ClientCommand, Command } from '../events.js';
import { Arguments } from './arguments.js';
import { isRandom } from './tokens.js';

/**
 * A write of a string value. `does` gives its condition: `take` if the key is missing (NX), `rewrite` if it exists
 * (XX), `renewIf` if it has this token (IFEQ), and none for `write`.
 */
interface ValueWrite<Does> {
  readonly does: Does;
  readonly token: string;
  readonly leaseMs: number | undefined;
}

/** The effect of a command on one key. A lease is undefined if the command sets no expiry. */
export type Operation = { readonly key: string; readonly name: string } & (
  | ValueWrite<'take'>
  | ValueWrite<'write'>
  | ValueWrite<'rewrite'>
  | ValueWrite<'renewIf'>
  | { readonly does: 'field'; readonly token: string; readonly value: string }
  | { readonly does: 'member'; readonly token: string; readonly score: number; readonly mustExist: boolean }
  | { readonly does: 'expire'; readonly leaseMs: number }
  | { readonly does: 'remove'; readonly token: string }
  | { readonly does: 'read'; readonly token?: string | undefined }
  | { readonly does: 'delete' | 'watch' | 'count' | 'unknown' }
);

export type OperationOf<Does extends Operation['does']> = Operation & { readonly does: Does };

type Parse = (command: Command, nowMs: number) => readonly Operation[];
type ToLease = (amount: number, nowMs: number) => number;

const SECONDS: ToLease = (amount) => amount * 1000;
const MS: ToLease = (amount) => amount;
const AT_SECONDS: ToLease = (amount, nowMs) => Math.round(amount * 1000 - nowMs);
const AT_MS: ToLease = (amount, nowMs) => Math.round(amount - nowMs);
const SET_EXPIRIES = new Map(Object.entries({ ex: SECONDS, px: MS, exat: AT_SECONDS, pxat: AT_MS }));

const parseSet: Parse = ({ name, args }, nowMs) => {
  const [key = '', token = ''] = args;
  let does: 'take' | 'write' | 'rewrite' = 'write';
  let leaseMs: number | undefined;
  let expected: string | undefined;
  for (let at = 2; at < args.length; at += 1) {
    const flag = args[at]?.toLowerCase() ?? '';
    const toLease = SET_EXPIRIES.get(flag);
    if (toLease) leaseMs = toLease(Number(args[++at]), nowMs);
    else if (flag === 'ifeq') expected = args[++at];
    else if (flag === 'nx') does = 'take';
    else if (flag === 'xx') does = 'rewrite';
    else if (flag !== 'get' && flag !== 'keepttl') return [{ key, name, does: 'unknown' }];
  }
  // Ignore a SET with an invalid expiry, such as 0. Redis rejects it, but MONITOR still shows it.
  if (leaseMs !== undefined && !isLease(leaseMs)) return [];
  return [{ key, name, does: expected === undefined ? does : 'renewIf', token: expected ?? token, leaseMs }];
};

function isLease(ms: number): boolean {
  return ms > 0 && ms <= Number.MAX_SAFE_INTEGER;
}

function expire(toLease: ToLease): Parse {
  return ({ name, args: [key = '', amount] }, nowMs) => {
    const leaseMs = toLease(Number(amount), nowMs);
    if (leaseMs <= 0) return [{ key, name, does: 'delete' }];
    return isLease(leaseMs) ? [{ key, name, does: 'expire', leaseMs }] : [];
  };
}

function setWithExpiry(toLease: ToLease): Parse {
  return ({ name, args: [key = '', amount, token = ''] }, nowMs) => {
    const leaseMs = toLease(Number(amount), nowMs);
    return isLease(leaseMs) ? [{ key, name, does: 'write', token, leaseMs }] : [];
  };
}

function pairsOf(args: readonly string[]): readonly (readonly [string, string])[] {
  return args.flatMap((first, at) => (at % 2 === 0 ? [[first, args[at + 1] ?? ''] as const] : []));
}

function setPairs(does: 'take' | 'write'): Parse {
  return ({ name, args }) =>
    pairsOf(args).map(([key, token]) => ({ key, name, does, token, leaseMs: undefined }));
}

function everyKey(does: 'delete' | 'watch' | 'read' | 'unknown'): Parse {
  return ({ name, args }) => args.map((key) => ({ key, name, does }));
}

function firstKey(does: 'read' | 'count' | 'unknown'): Parse {
  return ({ name, args: [key = ''] }) => [{ key, name, does }];
}

const setFields: Parse = ({ name, args: [key = '', ...rest] }) =>
  pairsOf(rest).map(([token, value]) => ({ key, name, does: 'field', token, value }));

const remove: Parse = ({ name, args: [key = '', ...tokens] }) =>
  tokens.map((token) => ({ key, name, does: 'remove', token }));

const readMember: Parse = ({ name, args: [key = '', token] }) => [{ key, name, does: 'read', token }];

const addMember: Parse = ({ name, args }) => [
  {
    key: args[0] ?? '',
    name,
    does: 'member',
    token: args.at(-1) ?? '',
    score: Number(args.at(-2)),
    mustExist: name === 'zadd' && args.slice(1, -2).some((flag) => flag.toLowerCase() === 'xx'),
  },
];

const deleteIf: Parse = ({ name, args: [key = '', condition, token = ''] }) => {
  if (condition === undefined) return [{ key, name, does: 'delete' }];
  return condition.toLowerCase() === 'ifeq'
    ? [{ key, name, does: 'remove', token }]
    : [{ key, name, does: 'unknown' }];
};

const COMMANDS: readonly (readonly [names: string, parse: Parse])[] = [
  ['set', parseSet],
  ['setnx msetnx', setPairs('take')],
  ['getset mset', setPairs('write')],
  ['setex', setWithExpiry(SECONDS)],
  ['psetex', setWithExpiry(MS)],
  ['expire', expire(SECONDS)],
  ['pexpire', expire(MS)],
  ['expireat', expire(AT_SECONDS)],
  ['pexpireat', expire(AT_MS)],
  ['hset hmset hsetnx hincrby hincrbyfloat', setFields],
  ['zadd sadd', addMember],
  ['hdel zrem srem delifeq', remove],
  ['delex', deleteIf],
  ['del unlink getdel', everyKey('delete')],
  ['watch', everyKey('watch')],
  ['get mget exists', everyKey('read')],
  ['hexists hget zscore zrank sismember', readMember],
  [
    'type getrange pttl ttl hlen hmget hgetall scard zcard zcount zrangebyscore zremrangebyscore',
    firstKey('read'),
  ],
  ['incr incrby incrbyfloat decr decrby', firstKey('count')],
  ['rename renamenx copy smove', everyKey('unknown')],
];

const PARSERS = new Map(COMMANDS.flatMap(([names, parse]) => names.split(' ').map((name) => [name, parse])));

/** Reads that no lock depends on, and commands whose first argument is no key. */
const HARMLESS =
  /^(?:strlen|substr|pfcount|bitcount|getbit|[lx]len|lrange|lindex|x(?:rev)?range|dump|digest|touch|h?p?expiretime|hp?ttl|hkeys|hvals|hstrlen|[hsz]?scan|[hsz]rand\w+|smembers|smismember|zmscore|zlexcount|z(?:rev)?range(?:by\w+)?|zrevrank|keys|echo|ping|s?publish|p(?:un)?subscribe)$/;
const UNKNOWN = firstKey('unknown');

/**
 * Returns the operations of a command. One that is in neither `COMMANDS` nor `HARMLESS` gives `unknown`, because it may
 * have changed its key in any way.
 */
export function operationsOf(command: Command, nowMs: number): readonly Operation[] {
  const parse = PARSERS.get(command.name) ?? (HARMLESS.test(command.name) ? undefined : UNKNOWN);
  return parse?.(command, nowMs) ?? [];
}

export interface KeyOperations {
  readonly id: string;
  readonly db: number;
  readonly key: string;
  readonly operations: Operation[];
}

/** The commands of a script for each key. Keys that it wrote come first, because they show whether it succeeded. */
export function operationsByKey(command: ClientCommand): KeyOperations[] {
  const byKey = new Map<string, KeyOperations>();
  let { db } = command;
  for (const inner of command.inner) {
    if (inner.name === 'select') db = Number(inner.args[0]) || 0;
    for (const operation of operationsOf(inner, command.atUs / US_PER_MS)) {
      const id = `${db} ${operation.key}`;
      const entry = byKey.get(id);
      // Replace a leading TYPE with the next operation. TYPE says nothing about a script's role, unless the script
      // stops there because the key is missing.
      if (entry?.operations[0]?.name === 'type') entry.operations[0] = operation;
      else if (entry) entry.operations.push(operation);
      else byKey.set(id, { id, db, key: operation.key, operations: [operation] });
    }
  }
  const all = [...byKey.values()];
  if (all.length <= 1) return all;
  const isRead = ({ operations }: KeyOperations) => operations.every(({ does }) => does === 'read');
  return [...all.filter((one) => !isRead(one)), ...all.filter(isRead)];
}

const MAX_SCRIPTS = 2000;
const MAX_TEXTS = 200;
const MAX_ID_LENGTH = 200;
export const RUNS_SCRIPT = /^(?:eval(?:sha)?|fcall)(?:_ro)?$/;
/** Matches a first argument that selects the action, in a script that has several roles. */
const VERB = /^(?:acquire|renew|extend|release|check|lock|unlock)$/;
export const COUNTS_HOLDERS = /^(?:[zs]card|zcount|hlen)$/;
const LIBRARY_ROLES = LIBRARIES.flatMap(({ trace }) => trace?.roleOf ?? []);

/** One run of a script or function. */
export interface Script extends ScriptCall {
  readonly id: string;
  /** Indexed versions of `keys` and `args`. Code that runs once per key must search these, to avoid quadratic time. */
  readonly inKeys: Arguments;
  readonly inArgs: Arguments;
  /** The role according to the script's library or source text. It is used until the script is seen to succeed. */
  readonly knownRole: ScriptRole | undefined;
}

/** Facts from the runs in which a script wrote to a lock. */
export interface Learnt {
  role?: ScriptRole;
  /**
   * The role is uncertain: the write that looked like an acquire may have renewed a lock taken before the stream began.
   */
  isTentative?: boolean;
  /** Index of the token among the arguments. */
  tokenAt?: number;
  /**
   * Whether the script's SETNX was seen with a following expiry and, for `skipsExpiry`, without one. If both are true,
   * the script sets the expiry only when SETNX succeeds.
   */
  setsExpiry?: boolean;
  skipsExpiry?: boolean;
}

/**
 * Remembers the role of each script. MONITOR shows no results, so the role is what explains a run that wrote nothing:
 * if the script normally releases a lock, that run was a failed release.
 */
export class Scripts {
  readonly #learnt = new BoundedMap<string, Learnt>(MAX_SCRIPTS);
  readonly #textRoles = new BoundedMap<string, ScriptRole | undefined>(MAX_SCRIPTS);
  readonly #idOfText = new BoundedMap<string, string>(MAX_TEXTS);
  /**
   * The last EVALSHA that ran no commands, probably because of NOSCRIPT. The EVAL that repeats it gets the same SHA as
   * its id, because a saved log may have truncated the script's text.
   */
  #missed: ClientCommand | undefined;

  /** Parses the call of a script or function. Undefined for any other command. */
  read(command: ClientCommand): Script | undefined {
    const { name, args, inner } = command;
    if (name === 'script' && args[0]?.toLowerCase() === 'load') this.#readText(args[1] ?? '');
    if (!RUNS_SCRIPT.test(name)) return undefined;
    const [first = '', keyCount] = args;
    const hasText = name === 'eval' || name === 'eval_ro';
    if (!hasText && inner.length === 0) this.#missed = command;
    const keysEnd = 2 + (Number(keyCount) || 0);
    const id = hasText ? this.#idOfEval(command) : first.slice(0, MAX_ID_LENGTH).toLowerCase();
    const [keys, rest] = [args.slice(2, keysEnd), args.slice(keysEnd)];
    const knownRole = this.#knownRoleOf(id, { keys, args: rest });
    return { id, keys, args: rest, inKeys: new Arguments(keys), inArgs: new Arguments(rest), knownRole };
  }

  /**
   * Returns the mutable record of what is known about a script. There is a separate record for each first command on a
   * key, because one script may release one key and acquire another.
   */
  learntOf({ id, args }: Script, [first]: readonly Operation[]): Learnt {
    const verb = VERB.test(args[0] ?? '') ? args[0] : '';
    const name = `${id} ${args.length} ${first?.name} ${verb}`;
    const known = this.#learnt.get(name);
    if (known) return known;
    const learnt = {};
    this.#learnt.set(copyOf(name), learnt);
    return learnt;
  }

  #knownRoleOf(id: string, call: ScriptCall): ScriptRole | undefined {
    for (const roleOf of LIBRARY_ROLES) {
      const role = roleOf(call);
      if (role) return role;
    }
    return this.#textRoles.get(id);
  }

  #idOfEval({ args }: ClientCommand): string {
    const missed = this.#missed?.args;
    if (missed?.length !== args.length || !args.every((one, at) => at === 0 || one === missed[at]))
      return this.#readText(args[0] ?? '');
    this.#missed = undefined;
    this.#readText(args[0] ?? '');
    return (missed[0] ?? '').slice(0, MAX_ID_LENGTH).toLowerCase();
  }

  #readText(text: string): string {
    const known = this.#idOfText.get(text);
    if (known !== undefined) return known;
    const id = createHash('sha1').update(text, 'latin1').digest('hex');
    this.#idOfText.set(copyOf(text), id);
    this.#textRoles.set(id, roleOfText(text));
    return id;
  }
}

function roleOfText(text: string): ScriptRole | undefined {
  const called = new Set(
    Array.from(text.matchAll(/call\s{0,9}\(\s{0,9}['"](\w+)/g), ([, name]) => name?.toLowerCase()),
  );
  const calls = (...names: string[]) => names.some((name) => called.has(name));
  const deletes = calls('del', 'unlink', 'hdel', 'zrem', 'srem');
  // These writes can acquire as well as renew, so the text does not show the role. `roleOfShape` has to guess it.
  if (calls('set', 'setex', 'psetex', 'setnx', 'msetnx', 'hset', 'hmset', 'zadd', 'sadd')) return undefined;
  if (deletes) return 'release';
  if (calls('hincrby')) return 'acquire';
  if (calls('expire', 'pexpire', 'expireat', 'pexpireat')) return 'renew';
  return called.size > 0 && !/call\s{0,9}\(\s{0,9}[^'"\s]/.test(text) ? 'check' : undefined;
}

/**
 * Guesses the role of a script that wrote nothing, from its reads and arguments. An acquire checks whether the lock is
 * free, whereas a renewal or a release checks who holds it. Only a release has no lease among its arguments.
 */
export function roleOfShape(
  { args, inArgs }: Script,
  reads: readonly Operation[],
  token: string,
): ScriptRole | undefined {
  const names = reads.map(({ name }) => name);
  const hasNumber = inArgs.lastNumberAt >= 0;
  if (hasNumber && (names[0] === 'exists' || names.some((name) => COUNTS_HOLDERS.test(name))))
    return 'acquire';
  // A final PTTL indicates a refused acquire, which returns how long the caller has to wait.
  if (hasNumber && names.length > 1 && names.at(-1) === 'pttl') return 'acquire';
  if (names.length > 1 || !inArgs.has(token)) return undefined;
  if (names[0] === 'hexists' ? hasNumber : inArgs.lastNumberAt > inArgs.indexOf(token)) return 'renew';
  return args.at(-1) === token ? 'release' : undefined;
}

/**
 * Picks the caller's token out of a script run, for a caller that is not known yet. Undefined if no single argument
 * fits.
 */
export function tokenOf(
  script: Script,
  { tokenAt }: Learnt,
  operations: readonly Operation[],
): string | undefined {
  if (tokenAt !== undefined) return script.args[tokenAt];
  for (const operation of operations)
    if ('token' in operation && operation.token && isRandom(operation.token)) return operation.token;
  const { random } = script.inArgs;
  return random.length === 1 ? random[0] : undefined;
}
