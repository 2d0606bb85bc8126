import type { Cluster, Redis } from 'ioredis';
import { connectionNameOf, DEFAULT_CONNECTION_NAME, type Sender } from '../../contract/connection-name.js';

/** Connections of `createLockConnection` that neither the user nor a lock client has named. */
const UNNAMED = new WeakMap<object, Redis | Cluster>();

export function allowNaming(connection: Redis | Cluster): void {
  UNNAMED.set(connection, connection);
}

/**
 * Names a connection in `UNNAMED` after its application and instance. An exporter that gets no events from this process
 * can then still identify a lock's holder. Never throws.
 */
export function nameAfter(given: object, sender: Sender | undefined): void {
  const connection = UNNAMED.get(given);
  if (connection === undefined || sender === undefined) return;
  UNNAMED.delete(given);
  const name = (server: Redis) => nameServer(server, connectionNameOf(sender));
  if ('nodes' in connection) connection.on('+node', name).nodes().forEach(name);
  else name(connection);
}

function nameServer(redis: Redis, name: string): void {
  // Keep a name that the user gave in the connection's URL.
  if (redis.options.connectionName !== DEFAULT_CONNECTION_NAME) return;
  if (redis.status === 'connect') redis.once('ready', () => nameServer(redis, name));
  else if (redis.status === 'ready') renameOpen(redis, name).catch(() => {});
  else redis.options.connectionName = name;
}

/**
 * Renames an open connection, unless the user has sent CLIENT SETNAME meanwhile. If Redis refuses CLIENT GETNAME, the
 * name stays.
 */
async function renameOpen(redis: Redis, name: string): Promise<void> {
  if ((await redis.client('GETNAME')) !== DEFAULT_CONNECTION_NAME) return;
  redis.options.connectionName = name;
  await redis.client('SETNAME', name);
}
