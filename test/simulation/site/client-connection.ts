import type { LockConnection } from '../../../client/index.js';
import { DEAD_SOCKET_TIMEOUTS } from '../../../client/redis/connection-limits.js';
import { ReconnectPace } from '../../../client/redis/reconnect-pace.js';
import type { Clock } from '../../../contract/clock.js';
import { DEFAULT_COMMAND_TIMEOUT_MS } from '../../../contract/wire/constants.js';
import { connectionOf } from '../apps/our-client.js';
import type { Words } from '../redis/protocol.js';
import { Connection } from './connection.js';
import type { Site } from './site.js';

/** Stands in for `createLockConnection` with its defaults. @param clock delays its replies and timers while its process is paused */
export function lockConnection(
  site: Site,
  host: string,
  clock: Clock = site.clock,
  keyPrefix = '',
): LockConnection {
  const pace = new ReconnectPace();
  const connection = new Connection({
    site,
    host,
    clock,
    findServer: () => site.masterFor(host),
    commandTimeoutMs: DEFAULT_COMMAND_TIMEOUT_MS,
    pauseMs: pace.pauseMs,
    // The ready check is on only with Sentinels. Otherwise any reply completes the handshake.
    isReadyAfter: (reply) => !site.hasSentinels || !(reply instanceof Error),
    resends: true,
  });
  const closeIfSilent = () => {
    const { socket } = connection;
    const replies = socket?.replies;
    clock.setTimer(
      () => {
        if (connection.socket === socket && socket?.replies === replies)
          connection.reconnect(new Error('Socket timeout: Redis sends no data'));
      },
      DEFAULT_COMMAND_TIMEOUT_MS * (DEAD_SOCKET_TIMEOUTS - 1),
    );
  };
  const send = async (...words: Words) => {
    const reply = await connection.send(words);
    if (reply instanceof Error && reply.message === 'Command timed out') closeIfSilent();
    if (reply instanceof Error && reply.message.startsWith('READONLY')) connection.reconnect();
    return reply;
  };
  const redis: LockConnection = {
    ...connectionOf({ send }, keyPrefix),
    get status() {
      return connection.status;
    },
    on: (event, listener) => connection.on(event, listener),
    off: (event, listener) => connection.off(event, listener),
  };
  ReconnectPace.set(redis, pace);
  site.onSwitch.set(host, () => connection.reconnect());
  return redis;
}
