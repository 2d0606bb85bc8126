import { keepSlotErrors } from './cluster-errors.js';
import type { LockConnection } from './lock-connection.js';
import { ReadyGate } from './ready-gate.js';
import { RedisRuns } from './redis-run.js';

interface Shared {
  readonly redisRuns: RedisRuns;
  readonly gate: ReadyGate;
  readonly stopKeepingErrors: () => void;
  clients: number;
}

/** All lock clients on a connection share one set of listeners, because Node warns of a leak above ten listeners. */
const SHARED = new WeakMap<LockConnection, Shared>();

/** State shared by all lock clients of one connection. Each of them calls {@link leaveConnection} once. */
export function shareConnection(
  redis: LockConnection,
  servers: readonly LockConnection[],
): Pick<Shared, 'redisRuns' | 'gate'> {
  const shared = SHARED.get(redis) ?? {
    redisRuns: new RedisRuns(redis),
    gate: new ReadyGate(redis, servers),
    stopKeepingErrors: keepSlotErrors(redis),
    clients: 0,
  };
  SHARED.set(redis, shared);
  shared.clients += 1;
  return shared;
}

/** The last lock client that leaves removes the listeners. */
export function leaveConnection(redis: LockConnection): void {
  const shared = SHARED.get(redis);
  if (shared === undefined) return;
  shared.clients -= 1;
  if (shared.clients > 0) return;
  SHARED.delete(redis);
  shared.redisRuns.stop();
  shared.stopKeepingErrors();
}
