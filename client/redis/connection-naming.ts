import type { Cluster, Redis } from 'ioredis';
import { connectionNameOf, DEFAULT_CONNECTION_NAME, type Sender } from '../../contract/connection-name.js';

/** Connections of `createLockConnection` that neither the user nor a lock client has named. */
const UNNAMED = new WeakMap<object, Redis | Cluster>();

export function allowNaming(connection: Redis | Cluster): void {
  UNNAMED.set(connection, connection);
}

/** Names such a connection after its process, so that an exporter without its reports can name the holder. Never throws. */
export function nameAfter(given: object, sender: Sender | undefined): void {
  const connection = UNNAMED.get(given);
  if (connection === undefined || sender === undefined) return;
  UNNAMED.delete(given);
  const name = (server: Redis) => nameServer(server, connectionNameOf(sender));
  if ('nodes' in connection) connection.on('+node', name).nodes().forEach(name);
  else name(connection);
}

function nameServer(redis: Redis, name: string): void {
  // A URL can carry a name too.
  if (redis.options.connectionName !== DEFAULT_CONNECTION_NAME) return;
  if (redis.status === 'connect') redis.once('ready', () => nameServer(redis, name));
  else if (redis.status === 'ready') renameOpen(redis, name).catch(() => {});
  else redis.options.connectionName = name;
}

/** The user may have sent CLIENT SETNAME by now. If Redis refuses the question, the name stays. */
async function renameOpen(redis: Redis, name: string): Promise<void> {
  if ((await redis.client('GETNAME')) !== DEFAULT_CONNECTION_NAME) return;
  redis.options.connectionName = name;
  await redis.client('SETNAME', name);
}
