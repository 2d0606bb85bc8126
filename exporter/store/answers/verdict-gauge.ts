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
 * Publishes the web UI's verdict as `redis_lock_verdict`, so that the dashboards need no rules of their own for it.
 * @param producers the number of connected lock clients, by store
 */
export function publishVerdicts(
  stores: Pick<Stores, 'byName' | 'isAdded'>,
  producers: ReadonlyMap<string, number>,
  clock: Pick<Clock, 'monoMs' | 'wallMs'>,
): void {
  const all = [...stores.byName.values()];
  // If judging fails, no old "safe" may stay behind.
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

/** A reason of the whole store stands with each of its resources, and alone only if it concerns none. */
function reasonsByResource(verdict: Verdict, store: Store, monoMs: number): [string, ReasonCode][] {
  const { reasons, resources } = verdict;
  const ofResources = resources.flatMap(({ resource, answer }) => {
    // The sidecars' own hold times decide this, because Redis shows no length of short holds.
    const skipped = store.state.coverage.of(resource).showsUnpublished && 'near_lease';
    const codes = reasons
      .filter((one) => concerns(one, one.store, resource) && one.code !== skipped)
      .map(({ code }) => code);
    if (answer === 'safe') codes.push(isNew(store, resource, monoMs) ? 'safe_since_start' : 'safe');
    if (answer === 'unjudged') codes.push('unjudged');
    return codes.map((code): [string, ReasonCode] => [resource, code]);
  });
  const others = reasons
    .filter((one) => !resources.some(({ resource }) => concerns(one, one.store, resource)))
    // Findings may name resources beyond the limit on series.
    .map(({ resource = WHOLE_STORE, code }): [string, ReasonCode] => [
      store.state.coverage.all.has(resource) ? resource : WHOLE_STORE,
      code,
    ]);
  return [...groupBy([...ofResources, ...others], String).values()].map(([first]) => first);
}

/** Whether "safe" covers less than the usual period. */
function isNew({ state: { history, coverage } }: Store, resource: string, monoMs: number): boolean {
  const followedMs = monoMs - (coverage.of(resource).watchedSinceMs ?? monoMs);
  return Math.min(history.periodMs(monoMs), followedMs) < RECENT_MS - STEP_MS;
}
