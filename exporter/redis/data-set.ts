import { MS_PER_SECOND } from '../model/basics.js';
import type { BatchCommand, SampleRedis } from './connection.js';
import { redisReasonOf, StepFailure } from './errors.js';
import { Info } from './info.js';
import type { InfoReader } from './info-reader.js';

/** A server's position in a history of writes, which a master shares with its replicas. Offsets count bytes. */
export interface Replication {
  readonly id: string;
  /** Undefined while the server has no replicas and no replication backlog. */
  readonly offset?: number | undefined;
  /** Set on a promoted replica: the replication id of its old master, and the offset that the replica had reached. */
  readonly parent?: { readonly id: string; readonly offset: number } | undefined;
}

/**
 * One reading of the INFO fields that identify a server's data. Comparing two readings shows whether a restart, a
 * failover or a flush has replaced the data.
 */
export interface DataSet {
  /**
   * Identity of the data, made of the run id, the role and the number of SWAPDB calls. `null` if INFO is not allowed.
   */
  readonly name: string | null;
  readonly replication?: Replication | undefined;
  /** The offset of this master's last own write. Set once the server is seen to have been demoted to a replica. */
  readonly finalOffset?: number | undefined;
  /** Calls of FLUSHALL. */
  readonly fullFlushes: number;
  /** Calls of FLUSHDB, on any database. */
  readonly flushes: number;
  /** False if INFO has no command statistics, in which case `fullFlushes` and `flushes` are meaningless. */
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

/**
 * Returns the earlier reading `master` with `finalOffset` added, if the second reading shows that the same server has
 * become a replica. The first offset found is kept, because a full sync erases it from the server.
 */
export function withFinalOffset(master: DataSet, { name, isReplica, replication }: DataSet): DataSet {
  if (!isReplica || master.isReplica || runOf(master) !== runOf({ name })) return master;
  const own = [replication, replication?.parent].find((history) => history?.id === master.replication?.id);
  return { finalOffset: own?.offset, ...master };
}

export function runOf({ name }: Pick<DataSet, 'name'>): string | undefined {
  return name?.split(' ')[0];
}

/**
 * Whether two readings show the same server with the same data, apart from writes and flushes. A new replication id
 * alone does not mean new data: a master also changes it when its first replica or a backup connects, and some time
 * after the last has left. So a new id counts only on a replica, or after a promotion, which sets `parent`.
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

/** Where the current server process got its data from. */
export interface Origin {
  /** `empty`: it is a master that has loaded and synced nothing. `promoted`: it was a replica. */
  readonly kind: 'empty' | 'promoted' | 'other';
  /** Up to a second too high or too low. */
  readonly uptimeMs: number;
}

/** Reads from INFO where the server got its data from. Rejects only with {@link StepFailure}. */
export async function readOrigin(redis: Pick<SampleRedis, 'batch'>): Promise<Origin> {
  const replies = await redis.batch(['server', 'replication', 'persistence'].map(infoCommand));
  failIfUnavailable(replies);
  const info = new Info(replies.filter(Buffer.isBuffer).join('\n'));
  const uptimeMs = (info.number('uptime_in_seconds') ?? Number.NaN) * MS_PER_SECOND;
  if (info.id('role') !== 'master') return { kind: 'other', uptimeMs };
  if (replicationOf(info)?.parent) return { kind: 'promoted', uptimeMs };
  // The server started empty only if all these fields are present and 0. Servers before version 7 do not report the
  // keys they have loaded, and no version counts the keys loaded from an AOF.
  const sources = ['loading', 'aof_enabled', 'rdb_last_load_keys_loaded', 'rdb_last_load_keys_expired'];
  return { kind: sources.every((field) => info.number(field) === 0) ? 'empty' : 'other', uptimeMs };
}

/** Builds {@link DataSet.name}. Evictions and mass deletion of single keys do not change it. */
function nameOf(info: Info): string | null {
  const { runId } = info;
  return runId && [runId, info.id('role'), info.calls('swapdb')].join(' ');
}

function replicationOf(info: Info): Replication | undefined {
  const [id, parentId = ''] = [info.id('master_replid'), info.id('master_replid2')];
  if (id === undefined) return undefined;
  // Subtract 1, because `second_repl_offset` is the first byte after the old master's history.
  const parent = { id: parentId, offset: (info.number('second_repl_offset') ?? Number.NaN) - 1 };
  return {
    id,
    offset: info.number('repl_backlog_active') === 1 ? info.number('master_repl_offset') : undefined,
    parent: /[^0]/.test(parentId) ? parent : undefined,
  };
}

/**
 * Throws on a lost connection or a timeout. Other errors pass, because a server that refuses INFO can still be scanned.
 */
function failIfUnavailable(replies: readonly unknown[]): void {
  for (const reply of replies) {
    const reason = reply instanceof Error ? redisReasonOf(reply) : undefined;
    if (reason === 'connection' || reason === 'command_timeout')
      throw new StepFailure(reason, { cause: reply });
  }
}
