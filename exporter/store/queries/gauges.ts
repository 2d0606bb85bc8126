import { isGuess } from '../../libraries/advice.js';
import { PagingReport } from '../resources/paging-report.js';
import type { StoreState } from '../state.js';
import { missingEventSeries } from './missing-events.js';

/**
 * Publishes the metrics that are computed from the current state of one monitored database, rather than updated by a
 * single event or sample.
 */
export class StateGauges {
  readonly #state: StoreState;
  readonly #paging: PagingReport;
  /** Evictions already added to `exporter_ledger_evicted_total`, by table. */
  readonly #countedEvictions = new Map<string, number>();

  constructor(state: StoreState) {
    this.#state = state;
    this.#paging = new PagingReport(state);
  }

  /** Updates the metrics. Call it every second. */
  publish(nowMs: number): void {
    const { settings, metrics, ledger, refused, coverage, hotKeys } = this.#state;
    metrics.publishHolders(ledger.holders());
    metrics.publishExpectedRefusals(
      refused.resources(nowMs).map((name) => [name, !refused.suffers(name, nowMs)]),
    );
    metrics.publishSources(
      coverage.shown().flatMap(([name, { sources = [] }]) => sources.map((one) => [name, one] as const)),
      (resource) => coverage.of(resource).library,
      (library) => isGuess(library, settings.locksOf),
    );
    metrics.publishMissingEvents(missingEventSeries(this.#state, nowMs));
    this.#paging.tick(nowMs);
    hotKeys.publish();
    this.#publishNotes();
    this.#countEvicted();
  }

  #publishNotes(): void {
    const { metrics, notes, sampling, isSamplingBroken, clientDatabases } = this.#state;
    const own = notes && notes.state === 'ok' && !isSamplingBroken;
    const clients = clientDatabases.others.length > 0 ? false : undefined;
    metrics.publishReadingNotes({ own, others: sampling?.noteSearch?.isWorking, clients });
  }

  #countEvicted(): void {
    const { metrics, ledger, timelines } = this.#state;
    for (const [table, total] of Object.entries({ ...ledger.size().evicted, timeline: timelines.evicted })) {
      metrics.count('exporter_ledger_evicted_total', total - (this.#countedEvictions.get(table) ?? 0), table);
      this.#countedEvictions.set(table, total);
    }
  }
}
