import type { StoreMetrics } from '../../metrics/recorder.js';
import { BoundedMap } from '../../model/bounded-map.js';
import type { HotLock } from '../../model/figures.js';
import type { KnownKey } from '../../sources/keys/known-key.js';
import type { ResourceRecord } from '../resources/record.js';
import { isHeldByDesign, longestHeld } from '../troubles/running-holds.js';
import { mayHaveSidecars, type SampledState, sampledStore } from '../troubles/sampled-store.js';
import { DEFAULT_HOT_KEYS, type HotContext, HotKeys, type HotReport } from './hot-locks.js';
import { PublishedKeys } from './published-keys.js';

/**
 * Maximum number of remembered keys of locks that had their own series. Users look up the key for a lock id from
 * Prometheus long after the lock was last used.
 */
const MAX_REMEMBERED_KEYS = 1000;
/** Redis and a client's reports give busy ratios for the same holds that differ by less than this. */
const SAME_BUSY_RATIO = 0.1;

interface HotState extends SampledState {
  readonly metrics: StoreMetrics;
  keyOf(lock: string): string | undefined;
  readonly lockOf: (key: string) => string;
}

/** Tracks the busiest locks of one Redis database in one-minute windows, and publishes their metrics. */
export class StoreHotKeys extends HotKeys {
  readonly #state: HotState;
  readonly keys: PublishedKeys;
  /**
   * Separate statistics, observed in Redis, for the locks of clients that report to another exporter. They appear in
   * the API, but not in this exporter's metrics.
   */
  readonly unpublished: HotKeys;
  /** Monotonic end of the first window, if that window began before the exporter. */
  readonly #partialEndMs: number | undefined;
  #published = this.report();
  readonly #remembered = new BoundedMap<string, string>(MAX_REMEMBERED_KEYS);

  constructor(state: HotState) {
    const { settings, clock, coverage } = state;
    // A sidecar exporter aligns its windows with wall-clock minutes, because the values of several sidecars for one
    // lock can be summed only if they cover the same minute.
    const intoWindowMs = settings.sampleMode === 'held' ? clock.wallMs() % DEFAULT_HOT_KEYS.windowMs : 0;
    const startMs = clock.monoMs() - intoWindowMs;
    super(
      startMs,
      DEFAULT_HOT_KEYS,
      contextOf(state, ({ facts }) => facts.reports !== 'yes'),
    );
    const isUnpublished = ({ resource, facts }: KnownKey) =>
      facts.reports === 'yes' &&
      isBusyElsewhere(state, coverage.of(resource)) &&
      !coverage.of(resource).delivery.standsIn;
    this.unpublished = new HotKeys(startMs, DEFAULT_HOT_KEYS, contextOf(state, isUnpublished));
    this.#state = state;
    this.#partialEndMs = intoWindowMs > 0 ? this.endsMonoMs : undefined;
    this.keys = new PublishedKeys({
      patterns: () => state.settings.publishHotKeys,
      keyOf: (lock) => state.keyOf(lock),
    });
  }

  /**
   * Returns the report of the last complete window. Also updates the metrics, so that they and the API show the same
   * window.
   */
  publish(): HotReport & { readonly nextMonoMs: number } {
    const { clock, metrics, policies } = this.#state;
    this.tick(clock.monoMs());
    const report = this.report();
    // A lock that is meant to stay held, like a leader's, gets series only if its resource's kind says so. A PromQL
    // query could not otherwise tell it from a saturated lock.
    const fitsKind = (hot: HotLock) => !hot.isHeldByDesign || isHeldByDesign(policies.of(hot.resource));
    if (report !== this.#published) {
      const hottest = this.hottest(fitsKind);
      metrics.publishHotLocks(hottest);
      for (const { lock } of hottest) {
        const key = this.#checkedKeyOf(lock);
        if (key !== undefined) this.#remembered.setNewest(lock, key);
      }
      this.keys.minuteEnded(hottest, { isCrowded: report.locks.length > DEFAULT_HOT_KEYS.shown });
    }
    metrics.publishHotKeys(this.keys.read());
    this.#published = report;
    return { ...this.#withUnpublished(report), nextMonoMs: this.endsMonoMs };
  }

  /**
   * Like {@link publish}, but skips a sidecar's first window, in which a key looks less busy than it was. The metrics
   * keep that window, because they are summed over all sidecars.
   */
  fullMinute(): ReturnType<StoreHotKeys['publish']> {
    const report = this.publish();
    const { endedMonoMs, nextMonoMs, windowMs } = report;
    if (nextMonoMs === this.#partialEndMs) return { ...report, nextMonoMs: nextMonoMs + windowMs };
    if (endedMonoMs !== this.#partialEndMs || endedMonoMs === undefined) return report;
    return { ...report, endedMonoMs: undefined, attempts: 0, errorBound: 0, locks: [] };
  }

  override waitedFor(lock: string): void {
    super.waitedFor(lock);
    this.unpublished.waitedFor(lock);
  }

  override keyOf(lock: string): string | undefined {
    return super.keyOf(lock) ?? this.unpublished.keyOf(lock) ?? this.#checkedKeyOf(lock);
  }

  /**
   * The key that a client has reported for a lock, if it hashes to the lock id. Otherwise the remembered key, if any.
   */
  #checkedKeyOf(lock: string): string | undefined {
    const reported = this.reportedKeyOf(lock);
    const key = reported && Buffer.from(reported, 'base64').toString('latin1');
    return key && this.#state.lockOf(key) === lock ? key : this.#remembered.get(lock);
  }

  /**
   * Adds the locks of {@link unpublished} to a report. For a lock that is in both, the reported entry is kept because it
   * has the calls, unless Redis shows that the lock is clearly busier.
   */
  #withUnpublished(report: HotReport): HotReport {
    const { clock, coverage } = this.#state;
    this.unpublished.tick(clock.monoMs());
    const reported = new Map(report.locks.map(({ lock, busyRatio }) => [lock, busyRatio]));
    const more = this.unpublished
      .report()
      .locks.filter(({ resource }) => isBusyElsewhere(this.#state, coverage.all.get(resource)))
      .filter(({ lock, busyRatio }) => busyRatio > (reported.get(lock) ?? -Infinity) + SAME_BUSY_RATIO)
      .map((one) =>
        coverage.of(one.resource).hasUntimedHolds(clock.monoMs()) ? { ...one, meanHoldMs: null } : one,
      );
    if (more.length === 0) return report;
    const all = [...report.locks, ...more].sort((a, b) => a.busyRatio - b.busyRatio);
    const locks = [...new Map(all.map((one) => [one.lock, one])).values()];
    return { ...report, attempts: report.attempts || null, locks };
  }
}

/** Whether some or all of a resource's lock clients report elsewhere, so that only Redis shows how busy its locks are. */
export function isBusyElsewhere(state: SampledState, record: ResourceRecord | undefined): boolean {
  return record?.delivery.isUnheard === true && (!record.hasClient || mayHaveSidecars(state));
}

/** Builds the context of one `HotKeys` instance. @param isChosen whether that instance tracks this held key */
function contextOf(state: HotState, isChosen: (key: KnownKey) => boolean): HotContext {
  const isWatched = (resource: string) =>
    state.coverage.all.get(resource)?.sources?.includes('watch') ?? false;
  return {
    longestHeld: () => longestHeld(sampledStore(state), (key) => isWatched(key.resource) && isChosen(key)),
    knowsAttempts: (resource) => state.inference?.reach.knowsAttempts(resource) ?? false,
    isSkippingMeant: (resource) => state.policies.of(resource).kind === 'try',
    isHeldByDesign: (resource, lock) => isMeantToStay(state, resource, lock),
  };
}

/**
 * Whether a lock is meant to stay held. Checks how its key is used as well as the resource's policy, because a leader's
 * lock may share its resource with mutexes.
 */
function isMeantToStay(state: HotState, resource: string, lock: string): boolean {
  if (isHeldByDesign(state.policies.of(resource))) return true;
  const key = state.coverage.all.has(resource) ? state.keyOf(lock) : undefined;
  const use = key && state.uses.ofName(resource, key);
  return use === 'leader' || use === 'expiring';
}
