import type { Socket } from 'node:net';
import type { Cluster, Redis } from 'ioredis';

const ignore = (): void => {};

/**
 * Keeps the process alive when a connection, or a copy of it, is closed during its TLS handshake. The socket can then emit
 * several errors, and ioredis listens only for the first.
 */
export function ignoreErrorsAfterDisconnect(connection: Redis | Cluster): void {
  if ('nodes' in connection) connection.on('+node', protect);
  else protect(connection);
}

function protect(redis: Redis): Redis {
  const { disconnect, duplicate } = redis;
  redis.disconnect = (reconnect) => {
    // The connector has a new socket a moment before `redis.stream` does.
    const { connector } = redis as unknown as { connector?: { stream?: Socket } };
    (connector?.stream ?? redis.stream)?.off('error', ignore).on('error', ignore);
    disconnect.call(redis, reconnect);
  };
  redis.duplicate = ((options) => protect(duplicate.call(redis, options) as Redis)) as Redis['duplicate'];
  return redis;
}
