import { lockId } from '../../../contract/lock-id.js';
import type { ResourcePolicy } from '../../config/policy.js';
import type { LongestHold, ResourceFigures } from '../../model/figures.js';
import { stuckMsOf } from '../../model/verdict.js';
import { expiryMonoMs, type KnownKey } from '../../sources/keys/known-key.js';
import type { CurrentHold } from '../hot/hot-locks.js';
import { countWaiters } from './lock-parties.js';
import { type LockJudge, runningMs } from './troubled-locks.js';
import type { SampledStore } from './troubles.js';

/** Number of longest running holds that are passed to the hot-lock report. */
const MAX_LONGEST = 64;

/** Whether a resource's keys are meant to stay held beyond any one piece of work, as with `leader` or `cron`. */
export function isHeldByDesign({ kind }: ResourcePolicy): boolean {
  return kind !== 'mutex' && kind !== 'try';
}

/** The mutexes that have been held the longest and are still held, among the keys that pass `isChosen`. */
export function longestHeld(
  sampled: SampledStore | undefined,
  isChosen: (key: KnownKey) => boolean,
): CurrentHold[] {
  if (sampled === undefined) return [];
  const { store, sources, policyOf, monoMs } = sampled;
  return [...sources.view.values()]
    .filter((key) => isChosen(key) && !isHeldByDesign(policyOf(key.resource)))
    .filter((key) => sampled.uses.ofKey(key).use === 'mutex')
    .sort((a, b) => a.heldSince.monoMs - b.heldSince.monoMs)
    .slice(0, MAX_LONGEST)
    .map((key) => ({
      lock: lockId(store, Buffer.from(key.name, 'latin1')),
      key: key.name,
      resource: key.resource,
      owner: key.owner ?? '',
      heldMs: runningMs(key, sampled),
      leftMs: (expiryMonoMs(key) ?? Infinity) - monoMs,
    }))
    .filter(({ heldMs }) => heldMs > 0);
}

/** Ids of the locks for which callers wait now. */
export function waitedLocks({ store, sources, monoMs }: SampledStore): string[] {
  return [...sources.view.values()]
    .filter((key) => countWaiters(key, sources, monoMs))
    .map(({ name }) => lockId(store, Buffer.from(name, 'latin1')));
}

/**
 * Adds the age of its oldest running hold to each resource's statistics. A running hold also replaces `longestHold` if
 * it is longer.
 */
export function withRunningHolds(
  resources: readonly ResourceFigures[],
  judge: LockJudge | undefined,
): readonly ResourceFigures[] {
  if (judge === undefined) return resources;
  const longest = new Map<string, LongestHold | null>(
    resources.map((one) => [one.resource, one.longestHold]),
  );
  const oldest = new Map<string, number>();
  for (const key of judge.sources.view.values()) {
    const { resource, heldSince, hold, longestLeftMs } = key;
    const oldestMs = oldest.get(resource) ?? 0;
    if (judge.monoMs - heldSince.monoMs > oldestMs)
      oldest.set(resource, Math.max(oldestMs, runningMs(key, judge)));
    const knownMs = longest.get(resource)?.holdMs ?? 0;
    // Skip keys that stay after the work has ended.
    if (judge.monoMs - heldSince.monoMs <= knownMs || judge.uses.ofKey(key).use === 'expiring') continue;
    const holdMs = runningMs(key, judge);
    const leaseMs = (hold && longestLeftMs) || null;
    if (holdMs > knownMs) longest.set(resource, { holdMs, leaseMs, hasExpired: false, isRunning: true });
  }
  // No sample has a key that the settings do not select, so only its client's reports show a long hold of it.
  for (const { key = '', resource, heldMs } of judge.ledger.runningHolds(() => stuckMsOf(0)))
    if (!judge.sources.view.find(key)) oldest.set(resource, Math.max(oldest.get(resource) ?? 0, heldMs));
  return resources.map((one) => ({
    ...one,
    longestHold: longest.get(one.resource) ?? null,
    ...(one.sources.length > 0 && { oldestHoldMs: oldest.get(one.resource) ?? 0 }),
  }));
}
