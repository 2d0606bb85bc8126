import type { OwnerInfo } from '../../model/events.js';
import { type NamedHolder, namedHolder } from '../../model/named-holder.js';
import type { TracedParties, TracedWaiter } from '../../model/source-states.js';
import { type KnownKey, storedWaiters } from '../../sources/keys/known-key.js';
import type { RedisSources } from '../../sources/redis-sources.js';
import type { TraceSource } from '../inference-port.js';

/** Maximum number of waiters listed for one lock in an API response. Further ones are only counted. */
const MAX_NAMED = 10;
/** Time that a caller may need to subscribe to the lock's channel after a failed attempt. */
const SUBSCRIBING_MS = 2000;

/** A caller that waits for a lock, as seen in MONITOR. */
export type Waiter = NamedHolder & Pick<TracedWaiter, 'owner' | 'address' | 'waitedMs'>;

/** A lock's holder and waiters, from its keys and from MONITOR. */
export interface LockParties extends NamedHolder {
  readonly address: string | undefined;
  readonly waiters: number | null;
  readonly waiting: readonly Waiter[];
}

export interface PartySources extends Pick<RedisSources, 'names'> {
  readonly tracing: Pick<TraceSource, 'partiesOf'> | undefined;
}

/**
 * Lower bound of the current hold's age. Uses the age from MONITOR if that is lower, because change notifications miss
 * a release when the same holder takes the lock again at once.
 */
export function heldMsOf(key: KnownKey, sources: PartySources, monoMs: number): number {
  return Math.min(monoMs - key.heldSince.monoMs, tracedHolderOf(key, sources)?.heldMs ?? Infinity);
}

/**
 * Returns the key's current holder according to MONITOR. The holder's client address is known only if MONITOR has shown
 * its acquire or a renewal.
 */
export function tracedHolderOf(
  key: KnownKey,
  { tracing }: PartySources,
): TracedParties['holders'][number] | undefined {
  return tracing?.partiesOf(key.name)?.holders.find(({ owner }) => owner === key.owner);
}

/**
 * The callers that MONITOR showed waiting for the lock, and that still wait. Those that wait on the lock's Pub/Sub
 * channel are dropped once it has no subscribers, because MONITOR shows nothing when a caller is killed.
 */
export function waitersOf(key: KnownKey, { tracing }: PartySources, monoMs: number): readonly TracedWaiter[] {
  const emptyForMs = key.listeners?.count === 0 ? monoMs - key.listeners.readMs : Infinity;
  return (tracing?.partiesOf(key.name)?.waiters ?? []).filter(
    ({ isListening, askedMs }) => !isListening || askedMs < emptyForMs + SUBSCRIBING_MS,
  );
}

/**
 * Number of callers that wait for a lock: the higher of the count from MONITOR and the count read from Redis. Undefined
 * if MONITOR shows none and Redis has no count.
 */
export function countWaiters(key: KnownKey, sources: PartySources, monoMs: number): number | undefined {
  const stored = storedWaiters(key);
  return Math.max(waitersOf(key, sources, monoMs).length, stored ?? 0) || stored;
}

export function partiesOf(key: KnownKey, sources: PartySources, monoMs: number): LockParties {
  const { name, facts, lastSeen } = key;
  const named = (ownerInfo: OwnerInfo | undefined, address: string | undefined) =>
    namedHolder(
      sources.names.named({ kind: 'held', key: name, serverId: lastSeen.serverId, ownerInfo, address })
        .ownerInfo,
    );
  const { address } = tracedHolderOf(key, sources) ?? {};
  const longest = waitersOf(key, sources, monoMs).toSorted((a, b) => b.waitedMs - a.waitedMs);
  return {
    ...named(facts.owner, address),
    address,
    waiters: countWaiters(key, sources, monoMs) ?? null,
    waiting: longest.slice(0, MAX_NAMED).map((waiter) => ({
      owner: waiter.owner,
      ...named(waiter.ownerInfo, waiter.address),
      address: waiter.address,
      waitedMs: Math.round(waiter.waitedMs),
    })),
  };
}
