import { sumBy } from '../../model/basics.js';
import { MESSAGES } from '../../model/log.js';
import type { StoreState } from '../state.js';
import { mayHaveSidecars } from '../troubles/sampled-store.js';
import { type Evidence, judgePaging } from './paging.js';
import type { ResourceRecord } from './record.js';

/**
 * Interval for updating the gauge that says whether a lost lock would page. It is not updated every second, because
 * evaluating the client connections for each resource is costly. A change in how resources are monitored updates it at
 * once.
 */
const PUBLISH_MS = 5000;

/** Whether a lost lock of this resource would page now. */
export function pagingOf(state: StoreState, resource: string): Evidence {
  const { settings, coverage, policies, clock, watched, sampling } = state;
  const record = coverage.of(resource);
  return judgePaging(record, {
    ...policies.factsOf(resource),
    isTraceAsked: settings.trace !== 'off',
    isWatchAsked: settings.sampleMode === 'watch',
    isNormallyReleased: record.habits.isAnyReleased(clock.wallMs()),
    notes: sampling?.notes?.state,
    ownNotes: sampling?.ownNotes?.state,
    mayHaveSidecars: record.reportsElsewhere && mayHaveSidecars(state),
    hasClientElsewhere: state.clientDatabases.others.length > 0,
    lateHolders: watched?.lateHolders(resource),
  });
}

/**
 * Reports whether a lost lock would page: as a gauge, and once in the log for each discovered resource.
 */
export class PagingReport {
  readonly #state: StoreState;
  readonly #logged = new WeakSet<ResourceRecord>();
  #published = { sources: 0, dueMs: Number.NEGATIVE_INFINITY };

  constructor(state: StoreState) {
    this.#state = state;
  }

  /** Updates the gauge and the log. Call it every second. */
  tick(nowMs: number): void {
    const { log, metrics, coverage, policies } = this.#state;
    // A resource of our lock client is left out until it is known whether its reports arrive.
    const known = coverage
      .shown()
      .filter(([, { reportsElsewhere, delivery }]) => !reportsElsewhere || delivery.isUnheard);
    const sources = sumBy(known, ([, record]) => 1 + (record.sources?.length ?? 0));
    if (nowMs < this.#published.dueMs && sources === this.#published.sources) return;
    this.#published = { sources, dueMs: nowMs + PUBLISH_MS };
    const judged = known.map(([resource, record]) => ({
      resource,
      record,
      ...pagingOf(this.#state, resource),
    }));
    metrics.publishPaging(judged.map(({ resource, reason }) => [resource, reason]));
    for (const { resource, record, pages, text } of judged) {
      if (pages !== 'yes' || this.#logged.has(record) || !policies.factsOf(resource).isFound) continue;
      this.#logged.add(record);
      log.info(MESSAGES.wouldPage, { resource, condition: text });
    }
  }
}
