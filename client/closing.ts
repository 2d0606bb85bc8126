import { RedisLockError } from '../contract/errors.js';
import type { ClientContext } from './client-context.js';
import type { HeldLock } from './hold/held-lock.js';
import type { CloseLimits } from './options/options.js';
import { leaveConnection } from './redis/shared-connection.js';
import { clearInterval, nextTick, setInterval } from './scheduling/real-time.js';
import { withinTime } from './scheduling/within-time.js';

/** Interval of the timer that keeps the process alive. The value does not matter. */
const ALIVE_MS = 60_000;

/** Extra time that an emitter gets beyond its time limit. */
const EMITTER_GRACE_MS = 100;

/**
 * Closes a lock client that already refuses acquires. It releases no lock, because it cannot know that the work has
 * stopped. After `workMs` it aborts the signals of leases from `acquire`, and waits for their holders. The client stays
 * active while a lock is held, because the work needs renewals, a release and events.
 */
export async function closeClient(context: ClientContext, limits: CloseLimits): Promise<void> {
  const { calls, holds, cleanUp, clock, events } = context;
  const { workMs, timeoutMs } = limits;
  // Yield first, so that the caller has stored this promise before a listener that runs below can call `close()` again.
  await Promise.resolve();
  // Keeps the process alive, because the timers of the waits below do not.
  const alive = setInterval(() => {}, ALIVE_MS);
  try {
    cleanUp.removeLimit();
    for (const call of calls.list()) call.close();
    for (const hold of holds.list()) hold.forgetAtExpiry();
    const allReleased = holds.whenEmpty().then(() => cleanUp.whenDone());
    if (workMs > 0) await withinTime(allReleased, workMs, clock);
    const ending = holds
      .list()
      .filter((hold) => hold.isSettled || (hold.isHeld && !isInWithLock(hold, context)));
    const reason = new RedisLockError('client_closed', 'The lock client is closing', {
      remedy: 'End the work and release the lease.',
    });
    for (const hold of ending) if (!hold.isSettled) hold.stopWork(reason);
    if (timeoutMs > 0) await withinTime(holds.whenGone(ending), timeoutMs, clock);
    const running = holds.list().filter(({ isSettled }) => !isSettled).length;
    if (running === 0) {
      await endClient(context, timeoutMs);
      return;
    }
    warnOfRunningWork(context, running);
    await withinTime(events.flush(timeoutMs), timeoutMs + EMITTER_GRACE_MS, clock);
    void endAfterWork(context, timeoutMs);
    // Wait one tick, because Node prints the warning only then, and the caller may exit as soon as `close()` resolves.
    await new Promise<void>((resolve) => nextTick(resolve));
  } finally {
    clearInterval(alive);
  }
}

/**
 * Whether a hold belongs to a `withLock`, or is a reentrant hold whose owner has a running `withLock` on that lock.
 */
function isInWithLock({ identity, grant: { plan } }: HeldLock, { holds }: ClientContext): boolean {
  if (plan.isScoped || plan.ownerDigest === undefined) return plan.isScoped;
  return holds.entriesOf(identity.name.lock, plan.ownerDigest).some(({ grant }) => grant.plan.isScoped);
}

async function endAfterWork(context: ClientContext, timeoutMs: number): Promise<void> {
  await context.holds.whenEmpty();
  // Wait for background retries, because the last release may have failed with a transient error.
  await withinTime(context.cleanUp.whenDone(), timeoutMs, context.clock);
  await endClient(context, timeoutMs);
}

async function endClient(context: ClientContext, timeoutMs: number): Promise<void> {
  const { events, holds, redis, cleanUp, deadlines, loopDelay, clock, detach, notes } = context;
  await withinTime(
    Promise.all([events.close(timeoutMs), notes?.whenWritten()]),
    timeoutMs + EMITTER_GRACE_MS,
    clock,
  );
  notes?.stop();
  cleanUp.stop();
  deadlines.retire();
  loopDelay.stop();
  detach();
  // Keep the connection listeners until all holds have ended, because a release in flight must notice a reconnect.
  void holds.whenEmpty().then(() => leaveConnection(redis));
}

function warnOfRunningWork({ warnings }: ClientContext, count: number): void {
  const message =
    `The lock client was closed while ${count} of its locks were held. It keeps these locks, because releasing them would let ` +
    'two holders work at once. Release every lease from acquire(), or raise workMs so that close() waits longer';
  warnings.give('closed_at_work', { code: 'closed_at_work', message });
}
