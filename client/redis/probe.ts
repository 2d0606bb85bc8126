import type { Redis } from 'ioredis';
import { clearTimeout, setTimeout, withRealTicks } from '../scheduling/real-time.js';
import { ignoreErrorsAfterDisconnect } from './late-socket-errors.js';
import { explainFailure } from './redis-errors.js';

/** Longest life of a probe, besides the pauses that its user makes. */
export const PROBE_LIMIT_MS = 10_000;

/** Options in which a probe differs from the application's connection. It connects once, and sends keys as they are. */
const PROBE_OPTIONS = {
  lazyConnect: false,
  enableOfflineQueue: true,
  enableReadyCheck: false,
  enableAutoPipelining: false,
  retryStrategy: null,
  sentinelRetryStrategy: () => null,
  reconnectOnError: null,
  failoverDetector: false,
  maintNotifications: 'disabled',
  keyPrefix: '',
  connectionName: '',
} as const;

/**
 * Opens a new connection to the address of `redis`, passes it to `ask`, and closes it.
 * @returns undefined if `ask` fails, takes longer than `limitMs`, or is aborted
 */
export async function withProbe<Result>(
  redis: Redis,
  { signal, limitMs }: { readonly signal: AbortSignal; readonly limitMs: number },
  ask: (probe: Redis) => Promise<Result>,
): Promise<Result | undefined> {
  const probe = withRealTicks(() => redis.duplicate(PROBE_OPTIONS));
  ignoreErrorsAfterDisconnect(probe);
  probe.on('error', () => {});
  const done = new AbortController();
  try {
    const limit = pause(limitMs, AbortSignal.any([signal, done.signal]));
    return await Promise.race([ask(probe).catch(() => undefined), limit]);
  } finally {
    done.abort();
    probe.disconnect();
    // Destroy the socket too, because it would keep the process alive until the server has closed its side.
    probe.stream?.destroy();
  }
}

/**
 * Resolves when the server has run an empty script. Unlike PING, a script waits during CLIENT PAUSE WRITE, is refused
 * while another script runs, and is allowed for every lock client.
 * @param keys make a proxy choose the shard that has them
 */
export async function runEmptyScript(probe: Redis, keys: readonly (string | Buffer)[]): Promise<void> {
  await probe.eval('return 1', keys.length, ...keys).catch((error: unknown) => {
    if (explainFailure(error).reason !== 'moved') throw error;
  });
}

/** Asks for the server's role with INFO, or else with HELLO, which needs no ACL permission. Rejects without a reply. */
export async function roleOf(redis: Redis): Promise<'master' | 'replica' | 'unknown'> {
  for (const ask of [() => redis.info('replication'), () => redis.call('hello')]) {
    const reply = await ask().catch((error: Error) => {
      if (error.name !== 'ReplyError' || explainFailure(error).reason === 'no_auth') throw error;
    });
    const role = /role\W+(master|slave|replica)/.exec(JSON.stringify(reply) ?? '')?.[1];
    if (role !== undefined) return role === 'master' ? 'master' : 'replica';
  }
  return 'unknown';
}

/** Resolves after the delay, or at the abort. Does not keep the process alive. */
export function pause(delayMs: number, signal: AbortSignal): Promise<undefined> {
  const { promise, resolve } = Promise.withResolvers<undefined>();
  const end = (): void => {
    clearTimeout(timer);
    signal.removeEventListener('abort', end);
    resolve(undefined);
  };
  const timer = setTimeout(end, delayMs).unref();
  if (signal.aborted) end();
  else signal.addEventListener('abort', end);
  return promise;
}
