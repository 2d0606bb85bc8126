import type { TroubledHolder } from '../../metrics/recent-services.js';
import type { StoreMetrics } from '../../metrics/recorder.js';
import { groupBy, MS_PER_SECOND, sumBy } from '../../model/basics.js';
import { expiryMonoMs } from '../../sources/keys/known-key.js';
import { MUCH_LEFT_MS } from './hold-limits.js';
import { countWaiters, partiesOf } from './lock-parties.js';
import { findTroubledLocks, type Troubled } from './troubled-locks.js';
import { type SampledStore, showLock } from './troubles.js';

/**
 * For this many stuck or otherwise troubled locks, the names of holder and waiters are looked up in advance, so that
 * the first API response has them.
 */
const PREFETCHED_LOCKS = 20;

/**
 * Publishes the gauges of waiters, of locks that are stuck or otherwise troubled, and of commands that Redis refuses.
 * Locks without expiry are included where their policy excuses them, because the alert rules filter those out.
 * @param sampled undefined removes the series
 */
export function publishTroubles(
  sampled: SampledStore | undefined,
  metrics: Pick<StoreMetrics, 'publishBlocked' | 'publishRefusals' | 'services'>,
): void {
  const troubled = sampled ? findTroubledLocks(sampled) : [];
  metrics.services.setHolders(sampled ? troubled.flatMap((one) => holderOf(one, sampled)) : []);
  metrics.publishRefusals(sampled?.sources.blocks.refusals() ?? []);
  metrics.publishBlocked(
    sampled ? [...troubledKeys(troubled, sampled), ...waiters(sampled), ...oldestMutexes(sampled)] : [],
  );
}

/** The holder that an alert about this lock names. Another exporter may know more runs, and alert on an early hang. */
function holderOf(troubled: Troubled, sampled: SampledStore): TroubledHolder[] {
  const { kind, resource, heldMs } = troubled;
  if (!('hold' in troubled) && troubled.key.facts.reports === 'no') return [];
  const holder =
    'hold' in troubled
      ? troubled.hold
      : (sampled.ledger.holderOf(troubled.key.owner ?? '') ?? showLock(troubled.key, sampled));
  const common = { resource, heldMs, app: holder.app, instance: holder.instance };
  if (kind === 'no_expiry') return [{ ...common, kind }];
  return [{ ...common, kind: needsOperator(troubled, sampled) ? 'hang' : 'early_hang' }];
}

function troubledKeys(locks: readonly Troubled[], sampled: SampledStore) {
  const { sources, monoMs } = sampled;
  const held = locks.filter((troubled) => needsOperator(troubled, sampled));
  for (const { key } of held.slice(0, PREFETCHED_LOCKS)) if (key) partiesOf(key, sources, monoMs);
  const all = [
    ...held,
    ...sampled.wrongTokens.recent(monoMs).map((resource) => ({ kind: 'wrong_token', resource })),
    ...sources.blocks
      .deadQueues()
      .map(({ key }) => ({ kind: 'dead_waiters', resource: sources.view.resourceOf(key) })),
  ];
  return [...groupBy(all, ({ kind, resource }) => `${kind} ${resource}`).values()].map((group) => ({
    resource: group[0].resource,
    troubled: { [group[0].kind]: group.length },
  }));
}

/**
 * Whether a problem needs an operator, and so counts in the gauge. Three cases are only shown in the API: `blocking`
 * and an early hang, because a lock with too little history may be healthy, and `overdue` without a `hold-limit` if the
 * lock will soon expire by itself.
 */
function needsOperator(troubled: Troubled, { policyOf, monoMs }: SampledStore): boolean {
  const { kind, resource, isEarly } = troubled;
  if (kind === 'blocking' || isEarly) return false;
  if (kind !== 'overdue' || policyOf(resource).holdLimitMs !== undefined) return true;
  const leftMs =
    'hold' in troubled ? troubled.hold.leftMs : (expiryMonoMs(troubled.key) ?? Infinity) - monoMs;
  return leftMs >= MUCH_LEFT_MS;
}

function waiters({ sources, monoMs }: SampledStore) {
  const known = [];
  for (const key of sources.view.values()) {
    const count = countWaiters(key, sources, monoMs);
    if (count !== undefined) known.push({ resource: key.resource, count });
  }
  return [...groupBy(known, ({ resource }) => resource)].map(([resource, locks]) => ({
    resource,
    waiters: sumBy(locks, ({ count }) => count),
  }));
}

function oldestMutexes({ sources, uses, monoMs }: SampledStore) {
  const sinceMs = new Map<string, number>();
  for (const key of sources.view.values())
    if (
      key.heldSince.monoMs < (sinceMs.get(key.resource) ?? Infinity) &&
      uses.ofKey(key).use === 'mutex' &&
      sources.view.holdStateOf(key) === 'held'
    )
      sinceMs.set(key.resource, key.heldSince.monoMs);
  return [...sinceMs].map(([resource, ms]) => ({
    resource,
    oldestMutexHoldS: Math.max(0, monoMs - ms) / MS_PER_SECOND,
  }));
}
