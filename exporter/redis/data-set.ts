import { MS_PER_SECOND } from '../model/basics.js';
import type { BatchCommand, SampleRedis } from './connection.js';
import { redisReasonOf, StepFailure } from './errors.js';
import { Info } from './info.js';
import type { InfoReader } from './info-reader.js';

/** A server's position in a history of writes, which a master shares with its replicas. Offsets count bytes. */
export interface Replication {
  readonly id: string;
  /** Undefined while the server has no replicas and keeps no writes for them. */
  readonly offset?: number | undefined;
  /** Set on a promoted replica: the history of its old master, and how much of it the replica had. */
  readonly parent?: { readonly id: string; readonly offset: number } | undefined;
}

export interface DataSet {
  /** Changes with a restart, a new role or SWAPDB. `null`: INFO is not allowed. */
  readonly name: string | null;
  readonly replication?: Replication | undefined;
  /** Set once this master was seen as a replica: the offset of its last own write. */
  readonly finalOffset?: number | undefined;
  /** Calls of FLUSHALL. */
  readonly fullFlushes: number;
  /** Calls of FLUSHDB, on any database. */
  readonly flushes: number;
  /** False if the server shows no calls of commands, so that both counts say nothing. */
  readonly countsFlushes: boolean;
  readonly isReplica?: boolean;
  /** Calls of MIGRATE. Set only for a cluster node. */
  readonly migrations?: number;
  /** Keys of the database that is sampled. */
  readonly keys: number;
  /** Keys that the server has evicted, from any database. Undefined if it does not say. */
  readonly evicted: number | undefined;
  /** The `maxmemory-policy`, if it lets the server evict locks. */
  readonly evictionPolicy?: string | undefined;
  /** Number of the connection over which this was read. */
  readonly connection: number;
}

/** Identifies the data set of a server. Rejects only with {@link StepFailure}. @param maxAgeMs see {@link InfoReader.read} */
export type ReadDataSet = (maxAgeMs?: number) => Promise<DataSet>;

/** One section per call, because servers before version 7 accept only one. */
const infoCommand = (section: string): BatchCommand => ['INFO', section];

/** @param db number of the database that is sampled */
export function dataSetReader(
  redis: Pick<SampleRedis, 'connections'>,
  reader: InfoReader,
  db: number,
): ReadDataSet {
  return async (maxAgeMs) => {
    const connection = redis.connections();
    const { info, error } = await reader.read(maxAgeMs);
    failIfUnavailable([error]);
    if (info === undefined)
      return {
        name: null,
        fullFlushes: 0,
        flushes: 0,
        countsFlushes: false,
        keys: 0,
        evicted: undefined,
        connection,
      };
    const data = {
      name: nameOf(info),
      replication: replicationOf(info),
      fullFlushes: info.calls('flushall'),
      flushes: info.calls('flushdb'),
      countsFlushes: info.hasCalls,
      isReplica: info.isReplica,
      keys: info.keysByDatabase().get(db) ?? 0,
      evicted: info.number('evicted_keys'),
      evictionPolicy: info.evictionPolicy,
      connection,
    };
    return info.isCluster ? { ...data, migrations: info.calls('migrate') } : data;
  };
}

/** The present offset of a master; undefined if it does not say. Never rejects. */
export async function readOffset(redis: Pick<SampleRedis, 'batch'>): Promise<number | undefined> {
  const [reply] = await redis.batch([infoCommand('replication')]);
  const info = Info.of(reply);
  return info && !info.isReplica ? replicationOf(info)?.offset : undefined;
}

/** Adds the final offset if the master has become a replica. A full sync erases that offset. */
export function withFinalOffset(master: DataSet, { name, isReplica, replication }: DataSet): DataSet {
  if (!isReplica || master.isReplica || runOf(master) !== runOf({ name })) return master;
  const own = [replication, replication?.parent].find((history) => history?.id === master.replication?.id);
  return { finalOffset: own?.offset, ...master };
}

export function runOf({ name }: Pick<DataSet, 'name'>): string | undefined {
  return name?.split(' ')[0];
}

/**
 * Whether one server has kept its data, apart from writes and flushes. A master also begins a new history when its first
 * replica or a backup connects, and some time after the last has left. Only a promotion gives that history a parent.
 */
export function isSameData(before: DataSet, now: DataSet): boolean {
  if (before.name !== now.name) return false;
  return before.replication?.id === now.replication?.id || (!now.isReplica && !now.replication?.parent);
}

/**
 * Whether the server's data was replaced between two readings. FLUSHDB may have hit another database, so it counts only
 * when the server has fewer keys than the sampler knows.
 */
export function wasReplaced(before: DataSet, now: DataSet, knownKeys: () => number): boolean {
  if (before.name === null || now.name === null) return before.connection !== now.connection;
  if (!isSameData(before, now) || before.fullFlushes !== now.fullFlushes) return true;
  return before.flushes !== now.flushes && now.keys < knownKeys();
}

/** Whether any database was flushed between two readings. */
export function wasFlushed(before: DataSet, now: DataSet): boolean {
  return before.fullFlushes !== now.fullFlushes || before.flushes !== now.flushes;
}

/** How the present run of a server came by its data. */
export interface Origin {
  /** `empty`: it is a master that has loaded and synced nothing. `promoted`: it was a replica. */
  readonly kind: 'empty' | 'promoted' | 'other';
  /** Up to a second too high or too low. */
  readonly uptimeMs: number;
}

/** Rejects only with {@link StepFailure}. */
export async function readOrigin(redis: Pick<SampleRedis, 'batch'>): Promise<Origin> {
  const replies = await redis.batch(['server', 'replication', 'persistence'].map(infoCommand));
  failIfUnavailable(replies);
  const info = new Info(replies.filter(Buffer.isBuffer).join('\n'));
  const uptimeMs = (info.number('uptime_in_seconds') ?? Number.NaN) * MS_PER_SECOND;
  if (info.id('role') !== 'master') return { kind: 'other', uptimeMs };
  if (replicationOf(info)?.parent) return { kind: 'promoted', uptimeMs };
  // Servers before version 7 do not report what they have loaded, and none counts the keys from its AOF.
  const sources = ['loading', 'aof_enabled', 'rdb_last_load_keys_loaded', 'rdb_last_load_keys_expired'];
  return { kind: sources.every((field) => info.number(field) === 0) ? 'empty' : 'other', uptimeMs };
}

/** The name does not reveal evictions or mass deletion of single keys. */
function nameOf(info: Info): string | null {
  const { runId } = info;
  return runId && [runId, info.id('role'), info.calls('swapdb')].join(' ');
}

function replicationOf(info: Info): Replication | undefined {
  const [id, parentId = ''] = [info.id('master_replid'), info.id('master_replid2')];
  if (id === undefined) return undefined;
  // Redis shows the first byte that is not of the parent's history.
  const parent = { id: parentId, offset: (info.number('second_repl_offset') ?? Number.NaN) - 1 };
  return {
    id,
    offset: info.number('repl_backlog_active') === 1 ? info.number('master_repl_offset') : undefined,
    parent: /[^0]/.test(parentId) ? parent : undefined,
  };
}

/** A server that does not answer cannot be swept. One that only refuses INFO may be. */
function failIfUnavailable(replies: readonly unknown[]): void {
  for (const reply of replies) {
    const reason = reply instanceof Error ? redisReasonOf(reply) : undefined;
    if (reason === 'connection' || reason === 'command_timeout')
      throw new StepFailure(reason, { cause: reply });
  }
}
