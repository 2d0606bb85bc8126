import { databaseOf, type LockConnection } from '../redis/lock-connection.js';
import { explainFailure } from '../redis/redis-errors.js';
import type { LockWarning, Warnings } from '../warnings.js';

/** The settings that decide whether a connection is safe for locks, of `Redis` and `Cluster` alike. */
interface Settings {
  readonly enableOfflineQueue?: unknown;
  readonly autoResendUnfulfilledCommands?: unknown;
  readonly retryStrategy?: unknown;
  readonly clusterRetryStrategy?: unknown;
  readonly enableAutoPipelining?: unknown;
  readonly autoPipeliningIgnoredCommands?: unknown;
  readonly role?: unknown;
  readonly redisOptions?: Settings;
}

type Fault = (settings: Settings, connection: LockConnection) => string | undefined;

/** The checks, by warning code. Each returns why a setting is unsafe and what to set, or undefined if it is safe. */
const FAULTS: Readonly<Record<string, Fault>> = {
  offline_queue: ({ enableOfflineQueue }) =>
    enableOfflineQueue !== false
      ? 'The connection has its offline queue on: a command that meets a breaking connection is kept, and may take a lock later, for a caller who gave up. The client takes such a lock back, but others wait for it meanwhile. Set enableOfflineQueue to false.'
      : undefined,
  no_auto_resend: ({ autoResendUnfulfilledCommands }) =>
    autoResendUnfulfilledCommands === false
      ? 'The connection has autoResendUnfulfilledCommands off: ioredis then never settles a command whose reply was lost with the connection, so that every lost reply costs the whole command time-out. Leave it on; the owner token makes a resend harmless.'
      : undefined,
  no_reconnect: ({ retryStrategy, clusterRetryStrategy }, { isCluster }) =>
    typeof (isCluster ? clusterRetryStrategy : retryStrategy) === 'function'
      ? undefined
      : 'The connection has no retry strategy: once lost, it never comes back. Set retryStrategy (clusterRetryStrategy for a Cluster) to a function that always returns a delay.',
  replica_role: ({ role }) =>
    role === 'slave'
      ? 'The connection asks Sentinel for a replica, which refuses every lock. Set role to "master".'
      : undefined,
  cluster_auto_pipelining: (_, { isCluster, options }) =>
    isCluster && misroutesScripts(options as Settings)
      ? 'The Cluster has enableAutoPipelining on: an older ioredis then groups scripts without regard to their keys, so that concurrent locks fail. Upgrade to ioredis 5.11.1 or later, or set autoPipeliningIgnoredCommands to ["eval", "evalsha"].'
      : undefined,
  cluster_database: (_, connection) =>
    connection.isCluster && databaseOf(connection)
      ? `The Cluster selects database ${databaseOf(connection)}: the exporter reads only database 0 of a Cluster, so a lost lock does not page if its pod dies. Give the locks a connection without db, in all processes at once, because locks in different databases do not exclude each other.`
      : undefined,
};

/**
 * Whether auto-pipelining may send scripts to the wrong cluster node, as it does before ioredis 5.11.1. A connection
 * does not expose its version, so fixed versions are recognised by `clusterNodeRetryStrategy`, an option that came with
 * 5.11.1.
 */
function misroutesScripts(settings: Settings): boolean {
  if (!settings.enableAutoPipelining || 'clusterNodeRetryStrategy' in settings) return false;
  const ignored = settings.autoPipeliningIgnoredCommands;
  return !(Array.isArray(ignored) && ignored.includes('eval') && ignored.includes('evalsha'));
}

/**
 * Warns of each setting of a connection that is unsafe for locks, once per setting. A connection made by
 * `createLockConnection` gets none.
 */
export function adviseOnConnection(connection: LockConnection, warnings: Warnings): void {
  for (const warning of judgeConnection(connection)) warnings.give(warning.code, warning);
}

/** Returns one warning for each unsafe setting of a connection. */
export function judgeConnection(connection: LockConnection): LockWarning[] {
  const own = connection.options as Settings;
  const settings = connection.isCluster ? { ...own.redisOptions, ...own } : own;
  return Object.entries(FAULTS).flatMap(([code, fault]) => {
    const message = fault(settings, connection);
    return message === undefined ? [] : [{ code, message }];
  });
}

/** Warns once for each reason why Redis refuses SELECT. */
export function warnOfRefusedSelect(refusal: Error, db: number, warnings: Warnings): void {
  const { reason, cause } = explainFailure(refusal);
  const message = `Redis refused SELECT ${db}, so no lock is taken, renewed or released on this connection. The client repeats the SELECT until Redis accepts it. If the refusal lasts, check the database number and the ACL permission +select. Redis replied: ${(cause as Error).message}`;
  warnings.give(`select_refused ${reason}`, { code: 'select_refused', message });
}
