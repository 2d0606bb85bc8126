import type { Clock } from '../../../contract/clock.js';
import type { Settings } from '../../config/settings.js';
import type { Evidence } from '../../inference/holds/evidence.js';
import type { TraceReach } from '../../inference/holds/trace-reach.js';
import type { StoreMetrics } from '../../metrics/recorder.js';
import { sumBy } from '../../model/basics.js';
import { type Log, MESSAGES } from '../../model/log.js';
import type { RedisSources } from '../../sources/redis-sources.js';
import type { CountHistory } from './count-history.js';
import type { Coverage } from './coverage.js';
import { judgePaging, type PolicyFacts } from './paging.js';

/**
 * Interval for updating the gauge that says whether a lost lock would page. It is not updated every second, because
 * evaluating the client connections for each resource is costly. A change in how resources are monitored updates it at
 * once.
 */
const PUBLISH_MS = 5000;

interface JudgedStore {
  readonly settings: Settings;
  readonly coverage: Coverage;
  readonly history: CountHistory;
  readonly sampling: RedisSources | undefined;
  policyFacts(resource: string): PolicyFacts;
}

interface ReportContext {
  readonly clock: Pick<Clock, 'monoMs' | 'wallMs'>;
  readonly log: Log;
  readonly metrics: Pick<StoreMetrics, 'publishPaging'>;
  readonly reach: Pick<TraceReach, 'hasUnfollowed'>;
}

/**
 * Reports whether a lost lock would page: in the web UI, as a gauge, and once in the log for each discovered resource.
 */
export class PagingReport {
  readonly #store: JudgedStore;
  readonly #context: ReportContext;
  readonly #logged = new Set<string>();
  #published = { sources: 0, dueMs: Number.NEGATIVE_INFINITY };

  constructor(store: JudgedStore, context: ReportContext) {
    this.#store = store;
    this.#context = context;
  }

  of(resource: string): Evidence {
    const { settings, coverage, history, sampling } = this.#store;
    const { clock, reach } = this.#context;
    return judgePaging(coverage.of(resource), {
      ...this.#store.policyFacts(resource),
      isTraceAsked: settings.trace !== 'off',
      isWatchAsked: settings.sampleMode === 'watch',
      isReplica: sampling?.watch.isOnReplica === true,
      windowReach: sampling?.tracing.reach(),
      isNormallyReleased: coverage
        .of(resource)
        .habits.all.some((one) => one.isNormallyReleased(clock.wallMs())),
      periodMs: history.periodMs(clock.monoMs()),
      connections: sampling?.connections,
      hasUnfollowed: reach.hasUnfollowed(resource),
    });
  }

  /** Updates the gauge and the log. Call it every second. */
  tick(nowMs: number): void {
    const { log, metrics } = this.#context;
    // A resource of our lock client is left out until it is known whether its reports arrive.
    const known = this.#store.coverage
      .shown()
      .filter(([, { reportsElsewhere, hearing }]) => !reportsElsewhere || hearing.isUnheard);
    const sources = sumBy(known, ([, record]) => 1 + (record.sources?.length ?? 0));
    if (nowMs < this.#published.dueMs && sources === this.#published.sources) return;
    this.#published = { sources, dueMs: nowMs + PUBLISH_MS };
    const judged = known.map(([resource]) => ({ resource, ...this.of(resource) }));
    metrics.publishPaging(judged.map(({ resource, reason }) => [resource, reason]));
    for (const { resource, pages, text } of judged) {
      if (pages !== 'yes' || this.#logged.has(resource) || !this.#store.policyFacts(resource).isFound)
        continue;
      this.#logged.add(resource);
      log.info(MESSAGES.wouldPage, { resource, condition: text });
    }
  }
}
