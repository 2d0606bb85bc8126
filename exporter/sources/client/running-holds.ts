import type { MaxHold } from '../../../contract/wire/event.js';
import type { Party } from '../../findings/finding.js';
import { US_PER_MS } from '../../model/basics.js';
import { isSilent } from './detectors/silence.js';
import type { HeldKeys } from './held-keys.js';
import type { Hold } from './hold.js';

/** A hold that its client has reported, and that has neither ended nor been lost. */
export interface RunningHold extends Pick<Party, 'app' | 'instance'> {
  readonly lock: string;
  readonly owner: string;
  readonly resource: string;
  /** One character for each byte. Undefined if the key is too long to be reported. */
  readonly key: string | undefined;
  readonly heldMs: number;
  readonly leaseMs: number;
  readonly leftMs: number;
  /** Redis's clock at the grant, and at the start of the current lease. */
  readonly grantUs: number | undefined;
  readonly confirmedUs: number | undefined;
  /** Set while a client that still reports renews the hold for work that is meant to end. */
  readonly maxHold: MaxHold | undefined;
  readonly isRenewed: boolean;
}

/**
 * Describes the holds that still run after `minAgeMs` of their resource.
 * @param nowMs monotonic time without the exporter's own pauses
 */
export function runningHolds(
  lists: Iterable<Iterable<Hold>>,
  keys: Pick<HeldKeys, 'keyOf'>,
  minAgeMs: (resource: string) => number,
  nowMs: number,
): RunningHold[] {
  const running: RunningHold[] = [];
  for (const holds of lists) {
    for (const hold of holds) {
      const { lock, owner, resource, leaseMs, grantUs, leaseEndUs, producer } = hold;
      const heldMs = ageMs(hold, nowMs);
      if (hold.state !== 'live' || heldMs < minAgeMs(resource)) continue;
      const maxHold = isSilent(hold, nowMs) ? undefined : hold.maxHold;
      // Only its renewals show that a hold goes on without its key, as a Redlock does on the other masters.
      if (!maxHold && (hold.is('freed') || hold.goneSamples > 0)) continue;
      running.push({
        lock,
        owner,
        resource,
        key: keys.keyOf(lock),
        app: producer.app,
        instance: producer.instance,
        heldMs,
        leaseMs,
        leftMs: Math.max(0, hold.leaseEndMs - nowMs),
        grantUs,
        confirmedUs: leaseEndUs && leaseEndUs - leaseMs * US_PER_MS,
        maxHold,
        isRenewed: hold.is('renewed'),
      });
    }
  }
  return running;
}

/** The age of a hold. Redis's clock gives it for a hold that began before this exporter started. */
function ageMs({ knownMs, grantUs, leaseEndUs, leaseEndMs }: Hold, nowMs: number): number {
  const isTimed = grantUs !== undefined && leaseEndUs !== undefined;
  const byRedisMs = isTimed ? (leaseEndUs - grantUs) / US_PER_MS - (leaseEndMs - nowMs) : 0;
  return Math.max(0, nowMs - knownMs, byRedisMs);
}
