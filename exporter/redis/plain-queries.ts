import type { Clock } from '../../contract/clock.js';
import { ownerDigest } from '../../contract/lock-id.js';
import {
  FIELD_LOCKS,
  ITEM_BYTES,
  MAX_BYTES,
  MAX_ITEMS,
  PART_ITEMS,
  SMALL_BYTES,
} from '../../lua/exporter/collection-limits.js';
import { isContentReply } from '../../lua/exporter/key-content.js';
import type { KeyReading, LiveKey, NamedReading } from '../../lua/exporter/sampling-scripts.js';
import type { BatchCommand, SampleRedis } from './connection.js';
import { isCommandRefused, StepFailure, stateOfRefusal } from './errors.js';
import { IS_SENTINEL } from './failure-hint.js';
import type { ReadServerInfo } from './info.js';
import { type Answers, MeteredCommands } from './metered-commands.js';
import {
  backdateTtl,
  isDeferred,
  KEYS_PER_QUERY,
  MAX_VALUE_BYTES,
  type Queries,
  RefusedCommands,
  withDeferredKeys,
} from './queries.js';

/** The command that counts the items of each type of collection. */
const COUNT_COMMANDS = { hash: 'HLEN', set: 'SCARD', zset: 'ZCARD' } as const;

/** A hash, set or sorted set. */
interface Collection {
  readonly key: Buffer;
  readonly type: keyof typeof COUNT_COMMANDS;
}

/**
 * Result of measuring a collection. `fits`: it can be read now. `too_large`: it is not read. `deferred`: this request
 * has used up its byte budget, so a later request reads it.
 */
type SizeCheck = 'fits' | 'too_large' | 'deferred';

type Readings = Omit<Answers, 'replies'> & { readonly readings: readonly KeyReading[] };

const NO_EXPIRY = -1;
const NO_KEY = -2;

/** Queries by plain commands, for servers that refuse scripts. A request takes several round trips. */
export function createCommandQueries(
  redis: Pick<SampleRedis, 'batch' | 'connections'>,
  clock: Clock,
  readServerInfo: ReadServerInfo,
  refused = new RefusedCommands(redis),
): Queries {
  const reads = withDeferredKeys({
    step: async ({ cursor, lockKeys, count }) => {
      const commands = new MeteredCommands(redis, clock);
      const scan = await commands.send([['SCAN', cursor, 'MATCH', lockKeys.pattern, 'COUNT', count]]);
      const found = readScan(scan.replies[0]);
      const names = found.names.filter(lockKeys.matches);
      const keys: NamedReading[] = [];
      for (let at = 0; at < names.length; at += KEYS_PER_QUERY) {
        const some = names.slice(at, at + KEYS_PER_QUERY);
        const { readings, timeUs } = await readKeys(commands, some.map(bytesOf), refused);
        const laterMs = (timeUs - scan.timeUs) / 1000;
        for (const [index, name] of some.entries()) {
          const reading = readings[index];
          if (reading !== undefined) keys.push({ name, reading: backdateTtl(reading, laterMs) });
        }
      }
      const { costUs } = commands;
      const hasDeferred = keys.some(({ reading }) => isDeferred(reading));
      return { cursor: found.cursor, serverUs: scan.timeUs, costUs, found: keys.length, keys, hasDeferred };
    },
    query: async (keys) => {
      const { id: serverId, section } = await readServerInfo();
      if (section?.isSentinel) throw new StepFailure('other', { refusal: IS_SENTINEL });
      const commands = new MeteredCommands(redis, clock);
      const { readings, timeUs, isServerTime } = await readKeys(commands, keys, refused);
      const { costUs } = commands;
      return { serverUs: timeUs, serverId: isServerTime ? serverId : null, costUs, readings };
    },
  });
  return {
    ...reads,
    ask: async (asked) => {
      const commands = new MeteredCommands(redis, clock);
      const { replies } = await commands.send(asked);
      return { replies, costUs: commands.costUs };
    },
  };
}

/** Reads the reply to SCAN. @throws StepFailure */
export function readScan(reply: unknown): { cursor: string; names: string[] } {
  if (reply instanceof Error) throw StepFailure.of(reply);
  const [next, keys]: unknown[] = Array.isArray(reply) ? reply : [];
  if (!Buffer.isBuffer(next) || !Array.isArray(keys) || !keys.every(Buffer.isBuffer)) {
    throw new StepFailure('bad_reply');
  }
  return { cursor: next.toString('latin1'), names: keys.map((key) => key.toString('latin1')) };
}

function bytesOf(name: string): Buffer {
  return Buffer.from(name, 'latin1');
}

/**
 * Reads keys by plain commands. Reads the types first, because a command for the wrong type counts as an error in the
 * server's statistics, and then the sizes of collections. Then reads TTL and content of each key back to back, so that
 * both usually belong to the same holder. A key of type `none` may have been granted in between, so only the TTL decides
 * whether it exists.
 */
async function readKeys(
  commands: MeteredCommands,
  keys: readonly Buffer[],
  refused: RefusedCommands,
): Promise<Readings> {
  const { replies: types } = await commands.send(keys.map((key) => ['TYPE', key]));
  const typed = keys.map((key, at) => ({
    key,
    type: Buffer.isBuffer(types[at]) ? types[at].toString('latin1') : '',
  }));
  const collections = refused.has('contents') ? [] : typed.filter(isCollection);
  const checks = await checkSizes(commands, collections, refused);
  const readers = typed.map(({ key, type }) => contentCommand(key, type, checks.get(key), refused));
  const ask = keys.flatMap((key, at): BatchCommand[] =>
    readers[at] ? [['PTTL', key], readers[at]] : [['PTTL', key]],
  );
  const { replies, timeUs, isServerTime } = await commands.send(ask);
  const next = replies.values();
  const readings = keys.map((key, at) =>
    readingOf(types[at], next.next().value, readers[at] && next.next().value, checks.get(key)),
  );
  if (replies.some(isPartRefused)) refused.add('contents');
  return withFieldTtls(commands, keys, { readings, timeUs, isServerTime }, refused);
}

/**
 * Decides which collections can be read without blocking Redis, as readings.lua does. A collection that could not be
 * measured is left out.
 */
async function checkSizes(
  commands: MeteredCommands,
  collections: readonly Collection[],
  refused: RefusedCommands,
): Promise<Map<Buffer, SizeCheck>> {
  const measure = async (some: readonly Collection[], commandOf: (one: Collection) => BatchCommand) => {
    if (some.length === 0 || refused.has('sizes')) return new Map<Buffer, number>();
    const { replies } = await commands.send(some.map(commandOf));
    if (replies.some(isCommandRefused)) refused.add('sizes');
    return new Map(
      some.flatMap(({ key }, at) => (typeof replies[at] === 'number' ? [[key, replies[at]]] : [])),
    );
  };
  const estimates = await measure(collections, ({ key }) => ['MEMORY', 'USAGE', key, 'SAMPLES', PART_ITEMS]);
  const larger = collections.filter(({ key }) => (estimates.get(key) ?? 0) > SMALL_BYTES);
  const counts = await measure(larger, ({ key, type }) => [COUNT_COMMANDS[type], key]);

  const checks = new Map<Buffer, SizeCheck>();
  for (const [key, bytes] of estimates) if (bytes <= SMALL_BYTES) checks.set(key, 'fits');
  let budgetBytes = MAX_BYTES;
  for (const [key, items] of counts) {
    const bytes = estimates.get(key) ?? 0;
    if (items > MAX_ITEMS || (items <= PART_ITEMS && bytes > MAX_BYTES)) checks.set(key, 'too_large');
    else if (budgetBytes <= 0) checks.set(key, 'deferred');
    else {
      checks.set(key, 'fits');
      budgetBytes -= bytes + items * ITEM_BYTES;
    }
  }

  // Measure again with all items where MEMORY USAGE sampled only some, because it may have missed one huge item.
  const sampled = larger.filter(
    ({ key }) => checks.get(key) === 'fits' && (counts.get(key) ?? 0) > PART_ITEMS,
  );
  const sizes = await measure(sampled, ({ key }) => ['MEMORY', 'USAGE', key, 'SAMPLES', MAX_ITEMS]);
  for (const [key, bytes] of sizes) if (bytes > MAX_BYTES) checks.set(key, 'too_large');
  return checks;
}

function isCollection(key: { readonly key: Buffer; readonly type: string }): key is Collection {
  return Object.hasOwn(COUNT_COMMANDS, key.type);
}

function hasFieldLocks(key: Buffer): boolean {
  return key.toString('latin1', 0, FIELD_LOCKS.keyPrefix.length) === FIELD_LOCKS.keyPrefix;
}

/** The command that reads a bounded part of a key, enough for every holder of a lock. */
function contentCommand(
  key: Buffer,
  type: string,
  size: SizeCheck | undefined,
  refused: RefusedCommands,
): BatchCommand | undefined {
  if (type === 'string' || type === 'none') return ['GETRANGE', key, 0, MAX_VALUE_BYTES];
  if (refused.has('contents') || size === 'too_large' || size === 'deferred') return undefined;
  if (type === 'set') return ['SSCAN', key, 0, 'COUNT', PART_ITEMS];
  if (type === 'zset') return ['ZRANGE', key, 0, PART_ITEMS - 1, 'WITHSCORES'];
  if (type !== 'hash') return undefined;
  return size === 'fits' && hasFieldLocks(key)
    ? ['HSCAN', key, 0, 'MATCH', `*${FIELD_LOCKS.mark}*`, 'COUNT', 4 * MAX_ITEMS]
    : ['HSCAN', key, 0, 'COUNT', PART_ITEMS];
}

/** Whether the reply is a NOPERM error that names one of the commands for reading a collection. */
function isPartRefused(reply: unknown): boolean {
  return reply instanceof Error && /NOPERM.*\b(hscan|sscan|zrange)\b/i.test(reply.message);
}

function readingOf(type: unknown, left: unknown, reply: unknown, size: SizeCheck | undefined): KeyReading {
  const refusal = [type, left].find((one) => one instanceof Error);
  if (refusal !== undefined) return { state: stateOfRefusal(refusal) };
  if (typeof left !== 'number' || !Buffer.isBuffer(type)) throw new StepFailure('bad_reply');
  if (left === NO_KEY) return { state: 'gone' };
  const typeName = Buffer.isBuffer(reply) ? 'string' : type.toString('latin1');
  return {
    state: 'there',
    leftMs: left < 0 ? null : left,
    type: typeName === 'none' ? null : typeName,
    ...(size === 'too_large' || size === 'deferred'
      ? { owner: null, unread: size }
      : contentOf(typeName, reply)),
  };
}

/**
 * Converts the reply to {@link contentCommand}. An empty string yields no owner, because GETRANGE also returns it for a
 * key that did not exist at that moment.
 */
function contentOf(type: string, reply: unknown): Pick<LiveKey, 'owner' | 'reply' | 'unread'> {
  if (Buffer.isBuffer(reply)) {
    if (reply.length > MAX_VALUE_BYTES) return { owner: null, unread: 'too_large' };
    return reply.length > 0 ? { owner: ownerDigest(reply), reply } : { owner: null };
  }
  if (!Array.isArray(reply)) return { owner: null };
  const items: unknown = type === 'zset' ? reply : reply[1];
  const hasMore = type === 'zset' ? reply.length === 2 * PART_ITEMS : String(reply[0]) !== '0';
  return {
    owner: null,
    reply: isContentReply(items) ? items : undefined,
    unread: hasMore ? 'part' : undefined,
  };
}

/** For each hash whose fields are locks, reads the fields' TTLs and reports the longest as the TTL of the hash. */
async function withFieldTtls(
  commands: MeteredCommands,
  keys: readonly Buffer[],
  read: Readings,
  refused: RefusedCommands,
): Promise<Readings> {
  const hashes = keys.flatMap((key, at) => {
    const reading = read.readings[at];
    if (reading?.state !== 'there' || reading.type !== 'hash' || !hasFieldLocks(key)) return [];
    const items: readonly Buffer[] = Array.isArray(reading.reply) ? reading.reply : [];
    const fields = items.filter((item, index) => index % 2 === 0 && item.includes(FIELD_LOCKS.mark));
    return fields.length > 0 && fields.length <= MAX_ITEMS ? [{ key, at, reading, fields }] : [];
  });
  if (hashes.length === 0 || refused.has('field_ttls')) return read;
  const { replies, timeUs } = await commands.send(
    hashes.map(({ key, fields }) => ['HPTTL', key, 'FIELDS', fields.length, ...fields]),
  );
  if (replies.some(isCommandRefused)) refused.add('field_ttls');
  const readings = [...read.readings];
  for (const [index, { at, reading }] of hashes.entries()) {
    const ttls = replies[index];
    if (!Array.isArray(ttls) || ttls.includes(NO_EXPIRY)) continue;
    const lastMs = Math.max(...ttls.map(Number));
    // If all lock fields have disappeared since they were read, report the hash as empty. A TTL of 0 would make a
    // release look like an expiry.
    if (!(lastMs >= 0)) readings[at] = { ...reading, reply: [] };
    else {
      const leftMs = lastMs + (timeUs - read.timeUs) / 1000;
      readings[at] = { ...reading, leftMs: Math.min(leftMs, reading.leftMs ?? leftMs) };
    }
  }
  return { ...read, readings };
}
