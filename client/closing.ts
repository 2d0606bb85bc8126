import type { ClientContext } from './client-context.js';
import type { HeldLock } from './hold/held-lock.js';
import type { CloseOptions } from './options/options.js';
import { leaveConnection } from './redis/shared-connection.js';
import { forEachLimited } from './scheduling/for-each-limited.js';
import { clearInterval, nextTick, setInterval } from './scheduling/real-time.js';
import { withinTime } from './scheduling/within-time.js';

/** Limits concurrent releases, because sending all at once would cause timeouts and block the event loop. */
const RELEASES_AT_ONCE = 500;
/** Interval of the timer that keeps the process alive. The value does not matter. */
const ALIVE_MS = 60_000;

/** Extra time that an emitter gets beyond its time limit. */
const EMITTER_GRACE_MS = 100;

/**
 * Closes a lock client that already refuses acquires. After `workMs` it releases the remaining locks, except those of
 * running work. The client stays active until that work ends, because the work needs renewals, a release and events.
 */
export async function closeClient(context: ClientContext, limits: Required<CloseOptions>): Promise<void> {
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
    const left = holds.list();
    const idle = left.filter((hold) => !isAtWork(hold, context));
    for (const hold of idle) hold.notifyClosing();
    // Count after the signals have aborted. A caller that releases in its abort listener has stopped its work, and
    // needs no warning.
    warnOfFreedLeases(context, idle.filter(({ isHeld }) => isHeld).length);
    const releases = forEachLimited(idle, RELEASES_AT_ONCE, (hold) => hold.release());
    await withinTime(releases, timeoutMs, clock);
    // Count again, because a reentrant acquire that was in flight may have started its work meanwhile.
    const running = Math.max(
      left.length - idle.length,
      holds.list().filter((hold) => isAtWork(hold, context)).length,
    );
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
 * Whether a hold belongs to a running `withLock`, or is a reentrant hold whose owner has a running `withLock` on that
 * lock.
 */
function isAtWork({ isSettled, identity, grant: { plan } }: HeldLock, { holds }: ClientContext): boolean {
  if (isSettled) return false;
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

function warnOfFreedLeases({ warnings }: ClientContext, count: number): void {
  if (count === 0) return;
  const message =
    `The closing lock client released ${count} of its leases that their callers still had. Work that ignores lease.signal goes on ` +
    'beside the next holder. Release leases before close(), raise workMs, or use withLock, whose locks close() keeps';
  warnings.give('closed_with_leases', { code: 'closed_with_leases', message });
}

function warnOfRunningWork({ warnings }: ClientContext, count: number): void {
  const message =
    `The lock client was closed while work was running under ${count} of its locks. It keeps these locks, because releasing ` +
    'them would let two holders work at once. Raise workMs so that close() waits longer';
  warnings.give('closed_at_work', { code: 'closed_at_work', message });
}
