// Tracks which locks the running code holds through the `withLock` calls around it. The async context is only a hint,
// because a task queue can start a stranger in it. So it may change how a call waits or words its error, but it never
// lets a call in beside a writer. Each acquire of a reentrant lock is a separate hold, called an entry.

import { AsyncLocalStorage } from 'node:async_hooks';
import type { LockName } from '../events/lock-name.js';
import type { HeldLock } from '../hold/held-lock.js';
import type { LockConnection } from '../redis/lock-connection.js';

/** A lock of a `withLock` whose work has begun. */
export interface EnclosingHold {
  readonly redis: LockConnection;
  readonly hold: HeldLock;
}

/**
 * The holds around the running code, innermost first. Plain locks are not tracked, because a new async context would
 * add CPU time to every lock.
 */
const HOLDS = new AsyncLocalStorage<readonly EnclosingHold[]>();
const NONE: readonly EnclosingHold[] = [];

export function runInside<Result>(
  redis: LockConnection,
  holds: readonly HeldLock[],
  work: () => Result,
): Result {
  return HOLDS.run([...holds.map((hold) => ({ redis, hold })), ...enclosingHolds()], work);
}

/** Finds this owner's entry of a reentrant lock that encloses the running code, whichever lock client acquired it. */
export function enclosingEntry({ lock }: LockName, ownerDigest: string): HeldLock | undefined {
  return validFirst(
    enclosingHolds()
      .map(({ hold }) => hold)
      .filter(({ identity, grant }) => identity.name.lock === lock && grant.plan.ownerDigest === ownerDigest),
  );
}

/**
 * The holds around the running code. Finished holds are filtered out, because a timer or a promise that outlives its
 * `withLock` still has the async context.
 */
export function enclosingHolds(): readonly EnclosingHold[] {
  return HOLDS.getStore()?.filter(({ hold }) => !hold.isSettled) ?? NONE;
}

/** Picks an entry that is not lost, or else the first. An owner has its lock as long as any of its entries is valid. */
export function validFirst(entries: readonly HeldLock[]): HeldLock | undefined {
  return entries.find(({ loss }) => loss === undefined) ?? entries[0];
}
