import { sumBy } from '../../model/basics.js';
import { RECENT_MS } from '../../model/figures.js';
import type { StoreState } from '../../store/state.js';
import { StoreDiscovery } from './store-discovery.js';

/**
 * Builds the `--discover` state of one store (monitored database), wired so that the store monitors the locks that are
 * found.
 * @param onReport called each time a search result has been applied
 */
export function makeDiscovery(state: StoreState, onReport: () => void): StoreDiscovery {
  const { clock, log, coverage, metrics, uses, policies } = state;
  return new StoreDiscovery(state.settings, {
    clock,
    log,
    coverage,
    onDropped: () => metrics.count('exporter_ledger_evicted_total', 1, 'finds'),
    onSelection: (found) => state.sampling?.setFound(found),
    kindOf: (resource) => (coverage.all.has(resource) ? uses.kindOf(resource) : undefined),
    onEvicted: (resource) => removeEvicted(state, resource),
    onPolicies: () => policies.publish(),
    countOpen: (resource) =>
      sumBy([...(state.sampling?.view.all() ?? [])], (key) => Number(key.resource === resource)),
    onReport: () => {
      retireSiblings(state);
      onReport();
    },
  });
}

/**
 * Removes the series of resources that were merged into one because their key names differ in only one word. A resource
 * with a recent finding keeps its series for now, so that its alert can fire.
 */
function retireSiblings({ clock, metrics, coverage, findings, sampling, found }: StoreState): void {
  if (found.siblings.length === 0) return;
  const recent = findings.shown().filter(({ foundAtMs }) => clock.wallMs() - foundAtMs < RECENT_MS);
  const troubled = new Set(recent.map(({ resource }) => resource));
  for (const [resource, { key, hasClient }] of coverage.all) {
    const joined = key === undefined || hasClient ? undefined : sampling?.joinedResourceOf(key);
    if (joined === undefined || joined === resource || troubled.has(resource)) continue;
    metrics.retire(resource, joined);
    coverage.retire(resource, joined);
  }
}

/**
 * Removes the name, series and state of an unused resource that discovery has evicted to stay within its limits. Its
 * recorded incidents (findings) stay.
 */
function removeEvicted({ settings, metrics, coverage, leaseUse }: StoreState, resource: string): void {
  if (settings.policies.has(resource) || coverage.hasClient(resource)) return;
  for (const table of [metrics, coverage, leaseUse]) table.remove(resource);
}
