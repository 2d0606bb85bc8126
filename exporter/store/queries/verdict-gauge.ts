import type { Clock } from '../../../contract/clock.js';
import { WHOLE_STORE } from '../../metrics/totals.js';
import { groupBy } from '../../model/basics.js';
import { RECENT_MS, STEP_MS } from '../../model/figures.js';
import type { ReasonCode } from '../../model/reasons.js';
import type { Store } from '../store.js';
import type { Stores } from '../stores.js';
import { createAnswers } from './answers.js';
import { statusOfStores } from './status.js';
import { concerns, type Verdict, withoutEmpty } from './verdict.js';

/**
 * Publishes the web UI's verdict (whether each resource is safe, and why not) as `redis_lock_verdict`, so that the
 * dashboards need not compute it themselves.
 * @param producers the number of connected lock clients, by store (monitored database)
 */
export function publishVerdicts(
  stores: Pick<Stores, 'byName' | 'isAdded'>,
  producers: ReadonlyMap<string, number>,
  clock: Pick<Clock, 'monoMs' | 'wallMs'>,
): void {
  const all = [...stores.byName.values()];
  // Clear the gauge first, so that no stale "safe" remains if the code below throws.
  for (const store of all) store.state.metrics.publishVerdict([]);
  const each = all.flatMap((store) =>
    statusOfStores([store], producers).stores.map((status) => createAnswers(store, clock).verdict(status)),
  );
  const verdicts = all.some((store) => stores.isAdded(store)) ? withoutEmpty(each) : each;
  for (const [at, store] of all.entries()) {
    const verdict = verdicts[at];
    if (verdict) store.state.metrics.publishVerdict(reasonsByResource(verdict, store, clock.monoMs()));
  }
}

/**
 * Lists the (resource, reason) label pairs of the gauge. A reason about the whole store is repeated for each resource,
 * and gets a series of its own only if it applies to no resource.
 */
function reasonsByResource(verdict: Verdict, store: Store, monoMs: number): [string, ReasonCode][] {
  const { reasons, resources, troubles } = verdict;
  const ofResources = resources.flatMap(({ resource, answer }) => {
    // Leave `near_lease` to the sidecar exporters that get this resource's reports, because the duration of short holds
    // cannot be measured from Redis.
    const skipped = store.state.coverage.of(resource).showsUnpublished && 'near_lease';
    // Leave out an inferred saturation too, because Prometheus has the calls that prove or refute it.
    const inferred = troubles.find((one) => one.resource === resource && one.hot?.isInferred)?.kind;
    const own = reasons.filter((one) => concerns(one, one.store, resource) && one.code !== inferred);
    const codes = own.map(({ code }) => code).filter((code) => code !== skipped);
    if (answer !== 'unjudged' && own.length === 0)
      codes.push(isNew(store, resource, monoMs) ? 'safe_since_start' : 'safe');
    if (answer === 'unjudged') codes.push('unjudged');
    return codes.map((code): [string, ReasonCode] => [resource, code]);
  });
  const others = reasons
    .filter((one) => !resources.some(({ resource }) => concerns(one, one.store, resource)))
    // Publish the reason of an unknown resource under the whole store, because that resource may be beyond the
    // cardinality limit.
    .map(({ resource = WHOLE_STORE, code }): [string, ReasonCode] => [
      store.state.coverage.all.has(resource) ? resource : WHOLE_STORE,
      code,
    ]);
  return [...groupBy([...ofResources, ...others], String).values()].map(([first]) => first);
}

/** Whether the resource has been monitored for less than the 15 minutes that a "safe" verdict normally covers. */
function isNew({ state: { history, coverage } }: Store, resource: string, monoMs: number): boolean {
  const followedMs = monoMs - (coverage.of(resource).watchedSinceMs ?? monoMs);
  return Math.min(history.periodMs(monoMs), followedMs) < RECENT_MS - STEP_MS;
}
