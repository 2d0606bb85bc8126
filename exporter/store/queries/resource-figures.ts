import { isGuess } from '../../libraries/advice.js';
import { sharedNames } from '../../libraries/fixed-names.js';
import { sumBy } from '../../model/basics.js';
import type { CountedFigures, FixedName, ResourceFigures } from '../../model/figures.js';
import { keepKey } from '../../model/revealed.js';
import { PAGING_COUNTS } from '../../model/verdict.js';
import { pagingOf } from '../resources/paging-report.js';
import type { StoreState } from '../state.js';
import type { Store } from '../store.js';
import { callsElsewhere, withoutFalseZeros } from './calls-elsewhere.js';

/**
 * The statistics of each monitored resource. Also lists unmonitored resources that recently had an event that pages,
 * such as a reported loss.
 */
export function describeResources(store: Store, monoMs: number): ResourceFigures[] {
  const { coverage, history, metrics } = store.state;
  const events = metrics.lastEvents.recent();
  const listed = new Map(coverage.shown());
  for (const resource of events.keys()) listed.set(resource, coverage.of(resource));
  const elsewhere = callsElsewhere(store.state, monoMs);
  return history.figures(monoMs, [...listed]).map((counted) => {
    const figures = withoutFalseZeros(counted, elsewhere.get(counted.resource));
    // Show at least one loss if a loss is paging. The counts miss a loss from before the exporter started.
    const hasLoss = events.get(figures.resource)?.some((kind) => PAGING_COUNTS[kind] === 'lost');
    return describeResource(store, hasLoss ? { ...figures, lost: figures.lost || 1 } : figures);
  });
}

/**
 * Adds to a resource's counts its library, its longest hold, any problem with MONITOR, and whether a loss would page.
 */
function describeResource({ state, reportedLosses }: Store, figures: CountedFigures): ResourceFigures {
  const { clock, inference, policies } = state;
  const { resource, notOwned, lost, expired } = figures;
  // Locks that expired because their release had the wrong token are added to `expired` here. They are kept out of the
  // Prometheus counters, because the alerts could page for them.
  const unfreed = inference?.wrongTokens.recent(clock.monoMs()) ?? [];
  const reason = inference?.tracing?.state().reason ?? 'ok';
  const record = state.coverage.of(resource);
  const { library } = record;
  const longest = state.leaseUse.longest(resource, clock.wallMs());
  const { reason: _, ...paging } = pagingOf(state, resource);
  const fixedNames = fixedNamesOf(state, resource);
  return {
    ...figures,
    ...(inference?.reach.hasUnfollowed(resource) && { notOwned: notOwned || null, lost: lost || null }),
    expired: expired === null ? null : expired + sumBy(unfreed, (name) => Number(name === resource)),
    traceProblem: reason === 'ok' ? null : reason,
    library: library ?? null,
    ...(isGuess(library, state.settings.locksOf) && { isLibraryGuessed: true }),
    longestHold: record.hasUntimedHolds(clock.monoMs()) && !longest?.hasExpired ? null : longest,
    paging: policies.of(resource).page ? reportedLosses.amendPaging(resource, paging) : paging,
    uses: state.uses.ofResource(resource),
    ...(fixedNames.length > 0 && { fixedNames }),
  };
}

/**
 * Lists a resource's fixed keys (those without an id, such as `jobs:backup`). Leaves out the keys that a reload of the
 * settings has moved to another resource.
 */
function fixedNamesOf(state: StoreState, resource: string): FixedName[] {
  const { uses, reportedNames, sampling, clientNames, settings } = state;
  const reported = reportedNames.of(resource).filter(({ key }) => clientNames.resourceOf(key) === resource);
  const seen = uses.fixedNames(resource).filter(({ key }) => sampling?.resourceOf(key) === resource);
  const byKey = new Map([...reported, ...seen].map((one) => [one.key, one]));
  return sharedNames(resource, [...byKey.values()], settings)
    .map(({ key, ...facts }) => ({
      lock: state.lockOf(key),
      ...(state.settings.revealKeys && keepKey(key)),
      ...facts,
    }))
    .sort((a, b) => (a.key ?? a.lock).localeCompare(b.key ?? b.lock));
}
