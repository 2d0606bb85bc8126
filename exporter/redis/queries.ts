// Reads lock keys from one server, either by a step (one SCAN call plus the reads of the keys it found) or by a query
// (keys given by name). To keep each request short, large keys beyond its byte budget are deferred, which means that a
// follow-up query reads them.

import type { Clock } from '../../contract/clock.js';
import type { SampleConnection } from '../../lua/connection.js';
import type {
  CommandGroup,
  KeyReading,
  NamedReading,
  SamplingScripts,
  ScriptFacts,
} from '../../lua/exporter/sampling-scripts.js';
import type { LockKeys } from '../libraries/patterns.js';
import type { BatchCommand, SampleRedis } from './connection.js';
import { isTransient, StepFailure } from './errors.js';
import type { ReadServerInfo } from './info.js';
import { MeteredCommands } from './metered-commands.js';

interface StepRequest {
  /** SCAN cursor; `'0'` to start. */
  readonly cursor: string;
  /** Selects the keys to read. No other key is read, because the user may lack permission for it. */
  readonly lockKeys: LockKeys;
  /** COUNT of SCAN. */
  readonly count: number;
}

export interface StepReply {
  /** Where the next step starts; `'0'` after the last. */
  readonly cursor: string;
  /** Redis's clock; this machine's if TIME is not allowed. */
  readonly serverUs: number;
  /** Server time of the step, in µs; an upper bound if it could not be measured on the server. */
  readonly costUs: number;
  /** How many keys were read: all lock keys, and perhaps a few others. */
  readonly found: number;
  /** Only the keys that match `lockKeys`. Iterating may throw a {@link StepFailure}. */
  readonly keys: Iterable<NamedReading>;
  /**
   * Some keys were deferred: their content was left unread to keep the request short. {@link withDeferredKeys} reads
   * them before the caller gets the reply.
   */
  readonly hasDeferred?: boolean;
}

export interface QueryReply {
  readonly serverUs: number;
  /** Run id of the server. `null` if INFO or TIME is not allowed: then `serverUs` must not be compared with other times. */
  readonly serverId: string | null;
  /** As in {@link StepReply}. */
  readonly costUs: number;
  /** In the order in which the keys were asked for. */
  readonly readings: readonly KeyReading[];
}

/** Requests to one server. All reject only with {@link StepFailure}. */
export interface Queries {
  /** Reads the lock keys in one part of the keyspace. */
  step(request: StepRequest): Promise<StepReply>;
  /** Reads keys by name, at most {@link KEYS_PER_QUERY}. Without keys it checks that the server answers. */
  query(keys: readonly Buffer[]): Promise<QueryReply>;
  /** Sends plain commands. A refused command has an Error as its reply. */
  ask(
    commands: readonly BatchCommand[],
  ): Promise<{ readonly replies: readonly unknown[]; readonly costUs: number }>;
}

/**
 * Maximum number of keys in one query. Keeps each query short, so that the server can serve other clients in between.
 */
export const KEYS_PER_QUERY = 100;

/** Longest value that is read to find the holder. Libraries write far shorter ones. */
export const MAX_VALUE_BYTES = 1024;

/** Queries by scripts: one round trip for each request, and its keys are read atomically unless some are deferred. */
export function createScriptQueries(
  redis: Pick<SampleRedis, 'batch' | 'connections'>,
  scripts: SamplingScripts,
  clock: Clock,
  readServerInfo: ReadServerInfo,
  refused = new RefusedCommands(redis),
): Omit<Queries, 'ask'> {
  const measure = async <Reply extends ScriptFacts>(
    run: (connection: SampleConnection) => Promise<Reply>,
  ) => {
    const commands = new MeteredCommands(redis, clock);
    const reply = await commands.run(run);
    for (const group of reply.refused) refused.add(group);
    return { costUs: commands.costUs, ...reply };
  };
  return withDeferredKeys({
    step: async ({ cursor, lockKeys, count }) => {
      const { pattern, luaPatterns: names, matches } = lockKeys;
      const args = {
        cursor,
        pattern,
        count,
        without: refused.groups,
        maxValueBytes: MAX_VALUE_BYTES,
        names,
      };
      const reply = await measure((connection) => scripts.step(connection, args));
      return { ...reply, keys: lockKeysAmong(reply.keys, matches) };
    },
    query: async (keys) => {
      const { id: serverId } = await readServerInfo();
      const args = { without: refused.groups, maxValueBytes: MAX_VALUE_BYTES, keys };
      const reply = await measure((connection) => scripts.query(connection, args));
      return { serverId, ...reply };
    },
  });
}

function* lockKeysAmong(
  keys: Iterable<NamedReading>,
  matches: (name: string) => boolean,
): Iterable<NamedReading> {
  try {
    for (const key of keys) if (matches(key.name)) yield key;
  } catch (error) {
    throw StepFailure.of(error);
  }
}

/**
 * Tracks which optional commands the server refuses, because it is too old or the user's ACL lacks them. Retrying them
 * would fill its ACL LOG and error statistics. They are retried on a new connection, which may have other permissions.
 */
export class RefusedCommands {
  readonly #redis: Pick<SampleRedis, 'connections'>;
  readonly #onRefused: (group: CommandGroup) => void;
  #groups: readonly CommandGroup[] = [];
  #connection: number | undefined;

  constructor(redis: Pick<SampleRedis, 'connections'>, onRefused: (group: CommandGroup) => void = () => {}) {
    this.#redis = redis;
    this.#onRefused = onRefused;
  }

  /** The groups that were refused on the current connection. */
  get groups(): readonly CommandGroup[] {
    return this.#connection === this.#redis.connections() ? this.#groups : [];
  }

  has(group: CommandGroup): boolean {
    return this.groups.includes(group);
  }

  add(group: CommandGroup): void {
    if (this.has(group)) return;
    this.#groups = [...this.groups, group];
    this.#connection = this.#redis.connections();
    this.#onRefused(group);
  }
}

type Reads = Omit<Queries, 'ask'>;

/**
 * Completes replies in which keys were deferred. It reads these keys with further queries, so that the server can serve
 * other clients in between.
 */
export function withDeferredKeys({ step, query }: Reads): Reads {
  return {
    step: async (request) => {
      const reply = await step(request);
      if (!reply.hasDeferred) return reply;
      const found = [...reply.keys];
      const names = found.map(({ name }) => Buffer.from(name, 'latin1'));
      const first = { ...reply, readings: found.map(({ reading }) => reading) };
      const { readings, costUs } = await readDeferred(query, names, first);
      const keys = found.map(
        ({ name, reading }, at): NamedReading => ({ name, reading: readings[at] ?? reading }),
      );
      return { ...reply, keys, costUs, hasDeferred: false };
    },
    query: async (keys) => {
      const reply = await query(keys);
      return reply.readings.some(isDeferred)
        ? { ...reply, ...(await readDeferred(query, keys, reply)) }
        : reply;
    },
  };
}

export function isDeferred(reading: KeyReading): boolean {
  return reading.state === 'there' && reading.unread === 'deferred';
}

/** Adds `laterMs` to a reading's TTL, as if the key had been read that much earlier. The expiry time stays the same. */
export function backdateTtl(reading: KeyReading, laterMs: number): KeyReading {
  if (reading.state !== 'there' || reading.leftMs === null) return reading;
  return { ...reading, leftMs: reading.leftMs + laterMs };
}

async function readDeferred(
  query: Reads['query'],
  keys: readonly Buffer[],
  first: { readonly readings: readonly KeyReading[]; readonly serverUs: number; readonly costUs: number },
): Promise<{ readings: KeyReading[]; costUs: number }> {
  const readings = [...first.readings];
  let { costUs } = first;
  const pending = keys
    .map((key, at) => ({ key, at }))
    .filter(({ at }) => readings[at] && isDeferred(readings[at]));
  let count = 2;
  while (pending.length > 0) {
    const some = pending.splice(0, count);
    const reply = await query(some.map(({ key }) => key));
    costUs += reply.costUs;
    const again = some.filter(({ at }, index) => {
      const reading = reply.readings[index];
      if (reading === undefined || isDeferred(reading)) return true;
      readings[at] = backdateTtl(reading, (reply.serverUs - first.serverUs) / 1000);
      return false;
    });
    // No progress means a bad reply, because the first key of a request is never deferred.
    if (again.length === some.length) throw new StepFailure('bad_reply');
    pending.unshift(...again);
    // Next, ask for twice as many keys as this query could read. With many more, the server would measure the sizes of
    // the deferred keys again and again.
    count = Math.min(KEYS_PER_QUERY, 2 * (some.length - again.length));
  }
  return { readings, costUs };
}

interface FallbackOptions<Request> {
  /** Number of connects so far. A new connection may reach another server, or have other permissions. */
  readonly connections: () => number;
  /** Called with the server's error when plain commands succeeded after the script was refused. */
  readonly onFallback: (refusal: unknown, request: Request) => void;
}

/**
 * Queries by script, and falls back to plain commands once the server refuses the script for any reason. The script is
 * retried on a new connection, and after the plain commands have failed too.
 */
export function createFallback<Request, Reply>(
  byScript: (request: Request) => Promise<Reply>,
  byCommands: (request: Request) => Promise<Reply>,
  { connections, onFallback }: FallbackOptions<Request>,
): (request: Request) => Promise<Reply> {
  let fallbackConnection: number | undefined;
  return async (request) => {
    const connection = connections();
    if (fallbackConnection !== connection) {
      try {
        return await byScript(request);
      } catch (error) {
        if (!(error instanceof StepFailure) || isTransient(error.reason)) throw error;
        const reply = await byCommands(request);
        fallbackConnection = connection;
        onFallback(error.cause, request);
        return reply;
      }
    }
    try {
      return await byCommands(request);
    } catch (error) {
      fallbackConnection = undefined;
      throw error;
    }
  };
}
