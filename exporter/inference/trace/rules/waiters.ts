import { US_PER_MS } from '../../../model/basics.js';
import type { TracedParties, TracedWaiter } from '../../../model/source-states.js';
import type { Lock, OpenCall } from './state.js';
import { digestOf } from './tokens.js';

/** A waiter that sleeps until the holder's lease ends retries at most this long after that end. */
const LATE_US = 5_000_000;
/**
 * Two attempts less than this far apart count as an immediate retry, such as a waiter makes right after it subscribes.
 */
const AT_ONCE_US = 1_000_000;
/** A caller that only polls counts as blocked after this time. */
const POLLING_MS = 10_000;

/** The holders of a lock, and the callers that still wait for it. */
export function partiesOf(lock: Lock, nowUs: number): TracedParties {
  const { live, calls } = lock;
  const leaseUs = Math.max(0, ...live.map(({ leaseMs = Infinity }) => leaseMs)) * US_PER_MS || Infinity;
  const waiting = [...(calls?.values() ?? [])].filter(
    (call) =>
      (call.hasBegunToWait || call.refusedAttempts > 1) &&
      nowUs < Math.min(call.endsUs, call.lastUs + leaseUs + LATE_US),
  );
  return {
    holders: live.map(({ owner, client, grantedUs }) => ({
      owner,
      address: client,
      heldMs: grantedUs === undefined ? undefined : (nowUs - grantedUs) / US_PER_MS,
    })),
    waiters: waiting.map(
      (call): TracedWaiter => ({
        owner: digestOf(call.token),
        ownerInfo: call.ownerInfo,
        address: call.client,
        waitedMs: (nowUs - call.firstUs) / US_PER_MS,
        askedMs: (nowUs - call.lastUs) / US_PER_MS,
        isListening: call.isListening ?? false,
        isBlocked: isBlocked(call, leaseUs),
      }),
    ),
  };
}

/**
 * Whether a caller is really blocked on the lock, and is not just trying it now and then between other work.
 * `isListening` alone does not show that, because another thread's subscription sets it too. A real subscriber tries
 * twice in quick succession, and then sleeps for most of a lease.
 */
function isBlocked({ isListening, lastGapUs, waitMs }: OpenCall, leaseUs: number): boolean {
  if (!isListening) return lastGapUs < AT_ONCE_US && waitMs >= POLLING_MS;
  return lastGapUs < AT_ONCE_US || lastGapUs >= leaseUs / 2;
}
