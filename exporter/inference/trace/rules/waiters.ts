import { US_PER_MS } from '../../../model/basics.js';
import type { TracedParties, TracedWaiter } from '../../../model/source-states.js';
import type { Lock, OpenCall } from './state.js';
import { digestOf } from './tokens.js';

/** A caller that sleeps until the end of the lease asks again at most this much later. */
const LATE_US = 5_000_000;
/** A listening caller asks again right after it has subscribed. */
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
 * A thread that tries a lock now and then, and works in between, looks like a listener while another listens. A real
 * listener asks twice at once, and then sleeps for most of a lease.
 */
function isBlocked({ isListening, lastGapUs, waitMs }: OpenCall, leaseUs: number): boolean {
  if (!isListening) return lastGapUs < AT_ONCE_US && waitMs >= POLLING_MS;
  return lastGapUs < AT_ONCE_US || lastGapUs >= leaseUs / 2;
}
