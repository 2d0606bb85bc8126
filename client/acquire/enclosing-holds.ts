// Tracks which locks the running code holds through the `withLock` calls around it. A nested acquire uses this to
// re-enter a lock or to explain a self-deadlock. Each acquire of a reentrant lock is a separate hold, called an entry.

import { AsyncLocalStorage } from 'node:async_hooks';
import type { ClientContext } from '../client-context.js';
import type { LockName } from '../events/lock-name.js';
import type { HeldLock } from '../hold/held-lock.js';
import type { AcquirePlan } from '../options/options.js';
import type { LockConnection } from '../redis/lock-connection.js';

/** A lock of a `withLock` whose work has begun. */
export interface EnclosingHold {
  readonly redis: LockConnection;
  readonly hold: HeldLock;
}

/**
 * The holds around the running code, innermost first. Plain locks are not tracked, because using `AsyncLocalStorage`
 * slows all promises down before Node.js 24.
 */
const HOLDS = new AsyncLocalStorage<readonly EnclosingHold[]>();
const NONE: readonly EnclosingHold[] = [];

export function runInside<Result>(holds: readonly EnclosingHold[], work: () => Result): Result {
  return HOLDS.run([...holds, ...enclosingHolds()], work);
}

/**
 * Finds the entry of this reentrant lock that encloses the running code, whichever lock client acquired it.
 * @param ownerDigest undefined for any owner
 */
export function enclosingEntry({ lock }: LockName, ownerDigest: string | undefined): HeldLock | undefined {
  const isEntry = ({ identity, grant }: HeldLock): boolean =>
    identity.form === 'reentrant' &&
    identity.name.lock === lock &&
    (ownerDigest === undefined || ownerDigest === grant.plan.ownerDigest);
  return validFirst(
    enclosingHolds()
      .map(({ hold }) => hold)
      .filter(isEntry),
  );
}

/**
 * Finds the hold that the caller of an acquire already has on this lock. It may be lost, but its work is still running.
 */
export function callersHold(
  context: ClientContext,
  name: LockName,
  { ownerDigest }: AcquirePlan,
): HeldLock | undefined {
  if (ownerDigest !== undefined) {
    // Ignore the owner's lost `withLock` entries here. A call with the same owner from outside that `withLock` is a
    // retry of the task, and may acquire the lock again.
    const entries = context.holds
      .entriesOf(name.lock, ownerDigest)
      .filter(({ loss, grant }) => !(loss && grant.plan.isScoped));
    const entry = enclosingEntry(name, ownerDigest) ?? validFirst(entries);
    if (entry !== undefined) return entry;
  }
  return enclosingHolds().find(
    ({ redis, hold }) => redis === context.redis && hold.identity.name.lock === name.lock,
  )?.hold;
}

/** Finds the holds of this read lock around the running code that are not lost. */
export function enclosingReads(context: ClientContext, { lock }: LockName): HeldLock[] {
  return enclosingHolds()
    .filter(({ redis, hold }) => redis === context.redis && hold.identity.name.lock === lock)
    .map(({ hold }) => hold)
    .filter((hold) => hold.identity.form === 'read' && hold.loss === undefined);
}

/**
 * The holds around the running code. Finished holds are filtered out, because a timer or a promise that outlives its
 * `withLock` still has the async context.
 */
function enclosingHolds(): readonly EnclosingHold[] {
  return HOLDS.getStore()?.filter(({ hold }) => !hold.isSettled) ?? NONE;
}

/** Picks an entry that is not lost, or else the first. An owner has its lock as long as any of its entries is valid. */
function validFirst(entries: readonly HeldLock[]): HeldLock | undefined {
  return entries.find(({ loss }) => loss === undefined) ?? entries[0];
}
