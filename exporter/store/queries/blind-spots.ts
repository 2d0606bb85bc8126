import { TROUBLE_LIMITS } from '../../model/verdict.js';
import { holdLimitMs } from '../troubles/hold-limits.js';
import { runningMs } from '../troubles/troubled-locks.js';
import { type SampledStore, showLock } from '../troubles/troubles.js';
import type { Verdict, Warning } from './verdict.js';

const FORCED_UNLOCKS = {
  statement: 'forced unlocks are not seen, because a deletion by somebody else looks like a release',
  advice: 'The lock client or a constant trace of random tokens shows them.',
};
const POSSIBLE_HANG = {
  statement: 'a lock has been held for over a minute, and a hang cannot be told from long work yet',
  advice: 'If you know how long the work may take, give its resource a hold-limit.',
};

/**
 * Lists, for the resources that are shown as `safe`, the kinds of failure that the exporter could not have detected.
 * @param isTraced whether MONITOR would have shown somebody other than the holder deleting a lock of this resource
 */
export function blindSpotsOf(
  { resources }: Verdict,
  sampled: SampledStore,
  isTraced: (resource: string) => boolean,
): Warning[] {
  const { store } = sampled;
  const safe = resources.filter(({ answer }) => answer === 'safe').map(({ resource }) => resource);
  const untraced = safe.filter((resource) => !isReported(resource, sampled) && !isTraced(resource));
  return [
    ...untraced.map((resource) => ({ store, resource, ...FORCED_UNLOCKS })),
    ...longHolds(safe, sampled),
  ];
}

function isReported(resource: string, { records, mayHaveSidecars }: SampledStore): boolean {
  const { sources = [], isMarked = false } = records.get(resource) ?? {};
  return sources.includes('client') || (isMarked && mayHaveSidecars);
}

/**
 * Finds for each resource at most one long-running hold that could be either hung or just slow. This warning appears
 * only in JSON output, because the displayed counts already include the oldest hold.
 */
function longHolds(resources: readonly string[], sampled: SampledStore): Warning[] {
  const { store, sources, uses, records, policyOf, monoMs } = sampled;
  const { longHoldMs } = TROUBLE_LIMITS;
  const open = new Set(resources);
  const found: Warning[] = [];
  for (const key of sources.view.values()) {
    if (open.size === 0) break;
    if (monoMs - key.heldSince.monoMs <= longHoldMs || !open.has(key.resource)) continue;
    const [use, heldMs] = [uses.ofKey(key), runningMs(key, sampled)];
    if (use.isKnown || use.use === 'expiring' || heldMs <= longHoldMs) continue;
    if (heldMs > holdLimitMs(key, use, records.get(key.resource), policyOf(key.resource))) continue;
    open.delete(key.resource);
    const held = { ...showLock(key, sampled), locks: 1 };
    found.push({ store, resource: key.resource, ...POSSIBLE_HANG, held });
  }
  return found;
}
