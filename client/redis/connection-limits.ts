import type { Cluster, Command, Redis } from 'ioredis';
import { clearTimeout, setImmediate, setTimeout } from '../scheduling/real-time.js';
import { LIMIT_STEPS } from './command.js';

/** A socket with pending commands is closed when Redis has sent nothing for this many command timeouts. */
export const DEAD_SOCKET_TIMEOUTS = 3;

/**
 * Makes `commandTimeout` and `socketTimeout` read the socket before they give up. Node runs timers before it reads, so
 * after a stall of the event loop ioredis's own timers would discard replies that have long arrived. ioredis has no option
 * for this. If a later version stops calling the two methods that are replaced here, its own timers apply again.
 */
export function readBeforeTimeouts(connection: Redis | Cluster): void {
  if ('nodes' in connection) connection.on('+node', replaceTimers).nodes().forEach(replaceTimers);
  else replaceTimers(connection);
}

function replaceTimers(redis: Redis): void {
  const send = redis.sendCommand;
  redis.sendCommand = (command, stream) => {
    // A command that is sent again keeps its timer.
    if (!Object.hasOwn(command, 'setTimeout')) command.setTimeout = timerOf(command, redis);
    return send.call(redis, command, stream);
  };
  Object.assign(redis, { setSocketTimeout: () => {} });
}

function timerOf(command: Command, redis: Redis): Command['setTimeout'] {
  let timer: NodeJS.Timeout | undefined;
  const stop = (): void => {
    clearTimeout(timer);
    timer = undefined;
  };
  return (limitMs) => {
    if (timer !== undefined) return;
    command.promise.then(stop, stop);
    timer = afterReading(limitMs, () => {
      if (timer === undefined) return;
      command.reject(new Error('Command timed out'));
      closeIfSilent(redis, limitMs * (DEAD_SOCKET_TIMEOUTS - 1));
    });
  };
}

/**
 * Destroys the socket if Redis sends nothing for `silenceMs`. A command timeout alone would leave a dead socket in use
 * for minutes.
 */
function closeIfSilent({ stream, commandQueue }: Redis, silenceMs: number): void {
  if (commandQueue.length === 0) return;
  const { bytesRead } = stream;
  afterReading(silenceMs, () => {
    if (stream.bytesRead === bytesRead) stream.destroy(new Error('Socket timeout: Redis sends no data'));
  }).unref();
}

function afterReading(delayMs: number, callback: () => void): NodeJS.Timeout {
  let stepsLeft = LIMIT_STEPS;
  const timer = setTimeout(() => {
    stepsLeft -= 1;
    if (stepsLeft > 0) timer.refresh();
    else setImmediate(callback);
  }, delayMs / LIMIT_STEPS);
  return timer;
}
