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

/** The innermost first. Plain locks are not entered, because an async context slows all promises down before Node.js 24. */
const HOLDS = new AsyncLocalStorage<readonly EnclosingHold[]>();
const NONE: readonly EnclosingHold[] = [];

export function runInside<Result>(holds: readonly EnclosingHold[], work: () => Result): Result {
  return HOLDS.run([...holds, ...enclosingHolds()], work);
}

/** The entry of a reentrant lock around the running code, of any client. @param ownerDigest undefined for any owner */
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

/** The hold that the caller of an acquire already has of the same lock. It may be lost, but its work has not settled. */
export function callersHold(
  context: ClientContext,
  name: LockName,
  { ownerDigest }: AcquirePlan,
): HeldLock | undefined {
  if (ownerDigest !== undefined) {
    // Outside a lost `withLock`, the same owner is a new attempt of its task.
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

/** The holds around the running code. A timer or a promise that outlives its `withLock` keeps the context, but not the hold. */
function enclosingHolds(): readonly EnclosingHold[] {
  return HOLDS.getStore()?.filter(({ hold }) => !hold.isSettled) ?? NONE;
}

/** An owner has its lock as long as one of its entries is valid. */
function validFirst(entries: readonly HeldLock[]): HeldLock | undefined {
  return entries.find(({ loss }) => loss === undefined) ?? entries[0];
}
