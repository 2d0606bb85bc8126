import type { Redis } from 'ioredis';

/**
 * Gives each TLS socket of a new connection a lasting listener for errors. ioredis listens for only the first, so a second
 * would end the process. A handshake that is cut short can have two: the server's alert, and a refused certificate.
 */
export function survivingTlsErrors(redis: Redis): Redis {
  if (!redis.options.tls) return redis;
  let socket: Redis['stream'] | undefined = redis.stream;
  return Object.defineProperty(redis, 'stream', {
    get: () => socket,
    set: (next: typeof socket) => {
      socket = next?.on('error', () => {});
    },
  });
}
