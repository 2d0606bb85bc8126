import type { ScriptConnection } from '../../lua/connection.js';
import { invalidOption } from '../options/option-checks.js';

/**
 * The connection of a lock client: a `Redis` or `Cluster` of ioredis 5 or later, to one server, through Sentinel, or to a
 * Cluster. Typed by shape, because the classes of two ioredis versions are incompatible, and an application may use a
 * different version than this package.
 */
export interface LockConnection extends ScriptConnection {
  readonly status: string;
  readonly isCluster: boolean;
  readonly options: { readonly keyPrefix?: string | undefined };
  connect(): Promise<unknown>;
  info(section: string): Promise<unknown>;
  on(event: string, listener: (error: Error) => void): unknown;
  off(event: string, listener: (error: Error) => void): unknown;
}

/**
 * Checks that the value is an ioredis connection. With the client of another library, every call would fail as if its
 * reply were lost.
 * @throws RedisLockError `invalid_option`
 */
export function checkConnection(option: string, connection: LockConnection): void {
  const given: Readonly<Record<string, unknown>> = Object(connection);
  const missing =
    ['on', 'info', 'connect'].find((method) => typeof given[method] !== 'function') ??
    (given.options ? undefined : 'options');
  const isNodeRedis = typeof given.EVALSHA === 'function';
  if (missing === undefined && !isNodeRedis) return;
  const reason = isNodeRedis
    ? 'This is a client of node-redis, which sends scripts differently. Keep it for your data, and give the locks createLockConnection({ url })'
    : `This value has no "${missing}"`;
  throw invalidOption(
    `${option} must be a connection: from createLockConnection, or your own of ioredis. ${reason}`,
  );
}

/**
 * The database that the connection's options select. A later SELECT is not seen. A Cluster selects only the `db` of its
 * `redisOptions`.
 */
export function databaseOf({ options, isCluster }: LockConnection): number | undefined {
  const given = options as { readonly db?: unknown; readonly redisOptions?: { readonly db?: unknown } };
  const db = Number((isCluster ? given.redisOptions : given)?.db);
  return Number.isSafeInteger(db) && db >= 0 ? db : undefined;
}

/** Text that ioredis puts in front of every key; empty without one. */
export function keyPrefixOf(connection: LockConnection): string {
  return connection.options.keyPrefix ?? '';
}

/** True when the connection is permanently closed, so that no command can reach Redis. */
export function isEnded(connection: LockConnection): boolean {
  return connection.status === 'end';
}

/**
 * As {@link isEnded}, but also true after `disconnect()` was called between two reconnect attempts. ioredis 5 does not
 * set the status to `end` in that case.
 */
export function isClosedForGood(connection: LockConnection): boolean {
  const { status, manuallyClosing } = connection as { status: string; manuallyClosing?: boolean };
  return status === 'end' || (manuallyClosing === true && ['reconnecting', 'disconnecting'].includes(status));
}

/** True when a command would be written at once. False for a socket that has ended, even before ioredis notices. */
export function isConnected(connection: LockConnection): boolean {
  if (!isMock(connection) && connection.status !== 'ready') return false;
  // A Cluster has a socket for each node, and none of its own.
  const { stream } = connection as { stream?: { writable?: boolean } };
  return stream?.writable !== false;
}

/** True while ioredis moves the connection to another endpoint for an announced maintenance, and sends nothing. */
export function isInHandoff(connection: LockConnection): boolean {
  const { maintenanceManager } = connection as { maintenanceManager?: { isWritePaused?(): boolean } };
  return maintenanceManager?.isWritePaused?.() === true;
}

/** Recognises ioredis-mock, which has no status and is always ready. */
export function isMock(connection: LockConnection): boolean {
  return connection.status === undefined;
}
