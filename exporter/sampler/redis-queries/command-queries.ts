import type { Clock } from '../../../contract/clock.js';
import { ownerDigest } from '../../../contract/lock-id.js';
import { type ContentReply, isContentReply } from '../../../lua/exporter/key-content.js';
import type { KeyReading, NamedReading } from '../../../lua/exporter/sampling-scripts.js';
import type { BatchCommand, SampleRedis } from '../connection/connection.js';
import type { ReadServerInfo } from '../connection/server-info.js';
import { ContentRights } from './content-rights.js';
import { stateOfRefusal } from './key-refusal.js';
import { type Answers, MeteredCommands } from './metered-commands.js';
import { KEYS_PER_QUERY, MAX_ITEMS, MAX_VALUE_BYTES, type Queries, StepFailure } from './queries.js';

/** For each Redis type, a command that reads a bounded part of the key, enough for every holder of a lock. */
const READ_PART = new Map<string, (key: Buffer) => BatchCommand>([
  ['string', (key) => ['GETRANGE', key, 0, MAX_VALUE_BYTES]],
  // The lock may have been granted since TYPE was sent.
  ['none', (key) => ['GETRANGE', key, 0, MAX_VALUE_BYTES]],
  ['hash', (key) => ['HSCAN', key, 0, 'COUNT', MAX_ITEMS]],
  ['set', (key) => ['SSCAN', key, 0, 'COUNT', MAX_ITEMS]],
  ['zset', (key) => ['ZRANGE', key, 0, MAX_ITEMS - 1, 'WITHSCORES']],
]);

/** Queries by plain commands, for servers that refuse scripts. A request takes several round trips. */
export function createCommandQueries(
  redis: Pick<SampleRedis, 'batch' | 'connections'>,
  clock: Clock,
  readServerInfo: ReadServerInfo,
): Queries {
  const rights = new ContentRights(redis);
  return {
    step: async ({ cursor, lockKeys, count }) => {
      const commands = new MeteredCommands(redis, clock);
      const scan = await commands.send([['SCAN', cursor, 'MATCH', lockKeys.pattern, 'COUNT', count]]);
      const found = readScan(scan.replies[0]);
      const names = found.names.filter(lockKeys.matches);
      const keys: NamedReading[] = [];
      for (let at = 0; at < names.length; at += KEYS_PER_QUERY) {
        const some = names.slice(at, at + KEYS_PER_QUERY);
        const { readings, timeUs } = await readKeys(commands, some.map(bytesOf), rights);
        const laterMs = (timeUs - scan.timeUs) / 1000;
        for (const [index, name] of some.entries()) {
          const reading = readings[index];
          if (reading !== undefined) keys.push({ name, reading: backdateTtl(reading, laterMs) });
        }
      }
      const { costUs } = commands;
      return { cursor: found.cursor, serverUs: scan.timeUs, costUs, found: keys.length, keys };
    },
    query: async (keys) => {
      const { id: serverId } = await readServerInfo();
      const commands = new MeteredCommands(redis, clock);
      const { readings, timeUs, isServerTime } = await readKeys(commands, keys, rights);
      const { costUs } = commands;
      return { serverUs: timeUs, serverId: isServerTime ? serverId : null, costUs, readings };
    },
    ask: async (asked) => {
      const commands = new MeteredCommands(redis, clock);
      const { replies } = await commands.send(asked);
      return { replies, costUs: commands.costUs };
    },
  };
}

function readScan(reply: unknown): { cursor: string; names: string[] } {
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

function backdateTtl(reading: KeyReading, laterMs: number): KeyReading {
  if (reading.state !== 'there' || reading.leftMs === null) return reading;
  return { ...reading, leftMs: reading.leftMs + laterMs };
}

/**
 * Reads the types first, because a command for the wrong type counts as an error in the server's statistics. Then reads
 * TTL and content of each key back to back, so that both usually belong to the same holder. A key of type `none` may
 * have been granted in between, so only the TTL decides whether it exists.
 */
async function readKeys(
  commands: MeteredCommands,
  keys: readonly Buffer[],
  rights: ContentRights,
): Promise<Omit<Answers, 'replies'> & { readonly readings: readonly KeyReading[] }> {
  const { replies: types } = await commands.send(keys.map((key) => ['TYPE', key]));
  const readers = types.map((type) => readerOf(type, rights));
  const ask = keys.flatMap((key, at): BatchCommand[] => {
    const readPart = readers[at];
    return readPart ? [['PTTL', key], readPart(key)] : [['PTTL', key]];
  });
  const { replies, timeUs, isServerTime } = await commands.send(ask);
  const next = replies.values();
  const readings = types.map((type, at) =>
    readingOf(type, next.next().value, readers[at] && next.next().value),
  );
  rights.refused(replies.filter(isPartRefused).length);
  return { readings, timeUs, isServerTime };
}

function readerOf(type: unknown, rights: ContentRights): ((key: Buffer) => BatchCommand) | undefined {
  const name = Buffer.isBuffer(type) ? type.toString('latin1') : '';
  const isString = name === 'string' || name === 'none';
  return isString || rights.allowed === 'all' ? READ_PART.get(name) : undefined;
}

/** Redis names the refused command in its error. */
function isPartRefused(reply: unknown): boolean {
  return reply instanceof Error && /NOPERM.*\b(hscan|sscan|zrange)\b/i.test(reply.message);
}

function readingOf(type: unknown, left: unknown, reply: unknown): KeyReading {
  const refusal = [type, left].find((one) => one instanceof Error);
  if (refusal !== undefined) return { state: stateOfRefusal(refusal) };
  if (typeof left !== 'number' || !Buffer.isBuffer(type)) throw new StepFailure('bad_reply');
  if (left === -2) return { state: 'gone' };
  const typeName = Buffer.isBuffer(reply) ? 'string' : type.toString('latin1');
  return {
    state: 'there',
    leftMs: left < 0 ? null : left,
    type: typeName === 'none' ? null : typeName,
    ...contentOf(typeName, reply),
  };
}

/** An empty reply may also mean that the key did not exist at that moment, so it has no owner. */
function contentOf(type: string, reply: unknown): { owner: string | null; reply?: ContentReply | undefined } {
  if (Buffer.isBuffer(reply)) {
    const isReadable = reply.length > 0 && reply.length <= MAX_VALUE_BYTES;
    return isReadable ? { owner: ownerDigest(reply), reply } : { owner: null };
  }
  const items: unknown = type === 'zset' || !Array.isArray(reply) ? reply : reply[1];
  return { owner: null, reply: isContentReply(items) ? items : undefined };
}
