import { sampledBy } from '../../config/settings.js';
import type { TraceState } from '../../model/source-states.js';
import type { LedgerSize } from '../../sources/client/ledger.js';
import type { Store } from '../store.js';

/** One element of the `stores` array in `/api/v1/status`. */
export type StoreStatus = ReturnType<typeof statusOf>;

/**
 * Builds the part of `/api/v1/status` that describes the stores (monitored Redis databases): each store, and the
 * totals.
 */
export function statusOfStores(chosen: readonly Store[], producers: ReadonlyMap<string, number>) {
  const stores = chosen.map((store) => statusOf(store, producers));
  const sum = (of: (ledger: LedgerSize) => number) =>
    stores.reduce((total, one) => total + of(one.ledger), 0);
  const sampled = stores.filter(({ sampler }) => sampler.mode !== 'off');
  const worst = sampled.find(({ sampler }) => sampler.status !== 'ok') ?? sampled[0] ?? stores[0];
  const ledger: LedgerSize = {
    holds: sum((one) => one.holds),
    ended: sum((one) => one.ended),
    locks: sum((one) => one.locks),
    producers: sum((one) => one.producers),
    evicted: {
      holds: sum((one) => one.evicted.holds),
      ended: sum((one) => one.evicted.ended),
      producers: sum((one) => one.evicted.producers),
    },
  };
  return {
    store: stores.length === 1 ? (worst?.store ?? null) : null,
    sampler: worst?.sampler ?? { mode: 'off' as const },
    producers: stores.reduce((total, one) => total + one.producers, 0),
    ledger,
    stores,
  };
}

function statusOf({ state }: Store, producers: ReadonlyMap<string, number>) {
  const { settings, sampling, ledger } = state;
  const tracing = state.inference?.tracing;
  const cost = tracing?.cost();
  const trace: TraceState = tracing?.state() ?? { mode: 'off', reason: 'ok' };
  return {
    store: settings.store,
    sampler: { mode: sampledBy(settings), ...sampling?.sampler.state() },
    /** Whether the exporter sees every change of every selected lock. */
    watchesAll: sampling?.watch?.isComplete ?? false,
    /**
     * `setting` is the value of `--trace`; `mode` and `reason` are the labels of `redis_lock_tracing`. The optional
     * `cost` estimates the load of `MONITOR` on the busiest master, as a `share` of a core and in `bytesPerS`.
     */
    trace: { setting: settings.trace, ...trace, ...(cost && { cost }) },
    producers: producers.get(settings.store) ?? 0,
    ledger: ledger.size(),
  };
}
