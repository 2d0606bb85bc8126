import type { StoreMetrics } from '../../metrics/recorder.js';
import type { HotLock } from '../../model/figures.js';
import { isHeldByDesign, longestHeld } from '../troubles/running-holds.js';
import { type SampledState, sampledStore } from '../troubles/sampled-store.js';
import { DEFAULT_HOT_KEYS, HotKeys, type HotReport } from './hot-locks.js';
import { PublishedKeys } from './published-keys.js';

interface HotState extends SampledState {
  readonly metrics: StoreMetrics;
  keyOf(lock: string): string | undefined;
}

/** The hot locks of one store, and their metrics. */
export class StoreHotKeys extends HotKeys {
  readonly #state: HotState;
  readonly keys: PublishedKeys;
  #published = this.report();

  constructor(state: HotState) {
    const { settings, clock, coverage } = state;
    // Sidecars' shares of a lock add up only if they are about the same minute.
    const intoWindowMs = settings.sampleMode === 'held' ? clock.wallMs() % DEFAULT_HOT_KEYS.windowMs : 0;
    const isWatched = (resource: string) => coverage.all.get(resource)?.sources?.includes('watch') ?? false;
    super(clock.monoMs() - intoWindowMs, DEFAULT_HOT_KEYS, {
      longestHeld: () => longestHeld(sampledStore(state), isWatched),
      knowsAttempts: (resource) => state.inference?.reach.knowsAttempts(resource) ?? false,
      isHeldByDesign: (resource, lock) => isMeantToStay(state, resource, lock),
    });
    this.#state = state;
    this.keys = new PublishedKeys({
      patterns: () => state.settings.publishHotKeys,
      keyOf: (lock) => state.keyOf(lock),
    });
  }

  /** The last complete window. Also updates the metrics, so that they and the API show the same one. */
  publish(): HotReport & { readonly nextMonoMs: number } {
    const { clock, metrics, policies } = this.#state;
    this.tick(clock.monoMs());
    const report = this.report();
    // A query can tell a leader from a busy lock only by the kind of its resource.
    const fitsKind = (hot: HotLock) => !hot.isHeldByDesign || isHeldByDesign(policies.of(hot.resource));
    if (report !== this.#published) {
      const hottest = this.hottest(fitsKind);
      metrics.publishHotLocks(hottest);
      this.keys.minuteEnded(hottest, { isCrowded: report.locks.length > DEFAULT_HOT_KEYS.shown });
    }
    metrics.publishHotKeys(this.keys.read());
    this.#published = report;
    return { ...report, nextMonoMs: this.endsMonoMs };
  }
}

/** Asks about the key too, because a leader may share its resource with mutexes. */
function isMeantToStay(state: HotState, resource: string, lock: string): boolean {
  if (isHeldByDesign(state.policies.of(resource))) return true;
  const key = state.coverage.all.has(resource) ? state.keyOf(lock) : undefined;
  const use = key && state.uses.ofName(resource, key);
  return use === 'leader' || use === 'expiring';
}
