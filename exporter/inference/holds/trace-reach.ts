import { libraryById } from '../../libraries/all.js';
import type { StoreMetrics } from '../../metrics/recorder.js';
import { BoundedMap } from '../../model/bounded-map.js';
import type { ObservedEvent, Source, TraceMode } from '../../model/events.js';
import { RECENT_MS } from '../../model/figures.js';
import { PAGE_OPEN_MS } from '../../model/paging.js';
import type { InferenceReach } from '../../store/inference-port.js';
import type { Coverage } from '../../store/resources/coverage.js';
import type { TraceRecord } from '../../store/resources/record.js';
import { sendsToken } from '../../store/watch/late-holders.js';

/**
 * If change notifications show this many acquisitions of a resource's locks in a row and MONITOR shows none, we
 * conclude that our MONITOR parser does not recognise the commands of that lock library.
 */
const MAX_MISSED_GRANTS = 5;
/** How much later than the change notification MONITOR may show the same acquisition, under load. */
const MAX_LAG_MS = 3000;
/**
 * How long MONITOR is distrusted for a resource after it showed a release without a lock token, or a write that we
 * cannot interpret. The distrust ends, because the cause may be a person who changed a key by hand.
 */
const BLIND_MS = 3_600_000;
/**
 * MONITOR must be disconnected for this long before the series that depend on it are removed, so that a reconnect does
 * not reset those counters.
 */
const RECONNECT_MS = 5000;
/** Limit of remembered server ids, because each restart of a server adds one. */
const MAX_SERVERS = 1000;
const MAX_LEFT_OPEN = 10_000;

export interface TraceReachContext {
  readonly coverage: Coverage;
  readonly metrics: Pick<StoreMetrics, 'tracedCalls' | 'tracedLosses' | 'withdrawTracedHolds'>;
  readonly monoMs: () => number;
  readonly needsNoWindow: (resource: string) => boolean;
}

interface TracedRelease {
  readonly resource: string;
  readonly hasToken?: boolean | undefined;
}

/**
 * Tracks for each resource whether MONITOR reveals its acquire calls, its holds and its lost locks. Removes the series
 * for those that it does not reveal, so that they do not show a false 0.
 */
export class TraceReach implements InferenceReach {
  readonly #context: TraceReachContext;
  /** Redis server time of the last event from continuous MONITOR, by server id. */
  readonly #tracedUntilUs = new BoundedMap<string | undefined, number>(MAX_SERVERS);
  /**
   * The holds that were still open when a MONITOR session ended, by owner and key. MONITOR has missed their later
   * changes.
   */
  readonly #leftOpen = new BoundedMap<string, true>(MAX_LEFT_OPEN);
  #offSinceMs: number | undefined;
  #isPartial = false;

  constructor(context: TraceReachContext) {
    this.#context = context;
  }

  /**
   * Whether some master is without continuous MONITOR. Acquire calls and releases are then not counted in the series
   * that only MONITOR feeds, because the counts would be incomplete.
   */
  get isPartial(): boolean {
    return this.#isPartial;
  }

  /** Records that the locks were watched without MONITOR until now, when a reload has switched the inference on. */
  wasOff(): void {
    this.#offSinceMs = Number.NEGATIVE_INFINITY;
    for (const record of this.#context.coverage.all.values()) if (record.key !== undefined) record.traced();
    this.modeIs('off');
  }

  /** Removes the series that MONITOR cannot measure in this mode. Call it when the mode changes, and every second. */
  modeIs(mode: TraceMode): void {
    const { metrics, monoMs, coverage } = this.#context;
    this.#offSinceMs = mode === 'off' ? (this.#offSinceMs ?? monoMs()) : undefined;
    const isLongOff = monoMs() - (this.#offSinceMs ?? Infinity) >= RECONNECT_MS;
    if (mode !== 'off' || isLongOff) this.#isPartial = mode !== 'always';
    if (!this.#isPartial) return;
    for (const [resource, { trace, hasClient }] of coverage.all) {
      if (trace === undefined || hasClient) continue;
      trace.partialMs = monoMs();
      metrics.tracedCalls.withdraw(resource);
      metrics.withdrawTracedHolds(resource);
      if (isLongOff && !this.#hasOpenPage(trace)) metrics.tracedLosses.withdraw(resource);
    }
  }

  /**
   * Whether MONITOR also shows this change, which came from a change notification or the periodic SCAN. If so, the
   * caller must not count it again. Call it only once for each change, because it counts acquisitions.
   * @param sinceUs Redis server time since which MONITOR has shown every command for the key
   */
  covers(event: ObservedEvent, sinceUs: number | undefined): boolean {
    const { kind, source, resource, serverId, serverUs, notBeforeUs = serverUs } = event;
    const trace = this.#of(resource);
    if (kind === 'release' && this.#wasLeftOpen(event) && sinceUs === undefined) return false;
    const isTraced =
      sinceUs === undefined
        ? // MONITOR is off now, but may have shown this change before it stopped: notifications can lag.
          trace.hasGrant && notBeforeUs <= (this.#tracedUntilUs.get(serverId) ?? 0)
        : serverUs >= sinceUs;
    if (!isTraced) return false;
    if (kind === 'acquire' && source === 'watch' && ++trace.missedGrants === MAX_MISSED_GRANTS)
      trace.missedSinceMs = this.#context.monoMs();
    return !this.#isMissed(trace);
  }

  /** Records that continuous MONITOR has shown this server's commands up to `atUs`, in Redis server time. */
  reached(serverId: string | undefined, atUs: number): void {
    this.#tracedUntilUs.set(serverId, Math.max(atUs, this.#tracedUntilUs.get(serverId) ?? 0));
  }

  /** Records that MONITOR will not show the end of this hold. */
  leftOpen({ owner, key }: Pick<ObservedEvent, 'owner' | 'key'>): void {
    this.#leftOpen.set(`${owner} ${key}`, true);
  }

  /** Whether continuous MONITOR recognises the grants and releases of this resource. */
  showsHolds(resource: string): boolean {
    return !this.#isMissed(this.#of(resource));
  }

  /**
   * Records that a grant of one of the resource's locks was recognised in MONITOR.
   * @param isCounted false if the lock client's report counts the grant instead. The grant then does not make MONITOR a
   *   source of the resource's acquire calls
   */
  granted(resource: string, { isCounted = true } = {}): void {
    const trace = this.#of(resource);
    trace.hasGrant ||= isCounted;
    trace.missedGrants = 0;
  }

  /**
   * Records how a release seen in MONITOR identified its holder: by lock token, or by connection.
   * @param isKnownByConnection whether the connection identifies the holder; called only if tokens do not
   */
  released({ resource, hasToken = false }: TracedRelease, isKnownByConnection: () => boolean): void {
    const trace = this.#of(resource);
    trace.releasesByToken = hasToken;
    trace.isKnownByConnection = !(hasToken && this.#hasTokens(trace)) && isKnownByConnection();
  }

  lostWithToken(resource: string): void {
    const trace = this.#of(resource);
    trace.tokenProofUntilMs = this.#context.monoMs() + BLIND_MS;
    trace.releasesByToken = true;
  }

  lost(resource: string): void {
    this.#of(resource).lossMs = this.#context.monoMs();
  }

  /** Records that one of the resource's locks was used without a token that identifies its holder. */
  tokenless(resource: string): void {
    this.#of(resource).tokenlessUntilMs = this.#context.monoMs() + BLIND_MS;
  }

  /** Whether MONITOR would identify, by its lock token, a holder of this resource that comes back after an expiry. */
  knowsTokens({ resource, library }: Pick<ObservedEvent, 'resource' | 'library'>): boolean {
    const trace = this.#of(resource);
    return sendsToken({ library, trace }) && !this.#isMissed(trace) && this.#hasTokens(trace);
  }

  /**
   * Whether the exporter would have noticed a forced unlock (someone else deleting a held lock) in the last 15 minutes.
   * That needs continuous MONITOR for the whole time, and holders that release with their token.
   */
  seesForcedUnlocks(resource: string): boolean {
    const { coverage, monoMs } = this.#context;
    const { sources = [], trace } = coverage.all.get(resource) ?? {};
    const isTraced = sources.includes('trace_always') && sources.includes('trace');
    return (
      isTraced && trace?.releasesByToken === true && monoMs() - (trace.partialMs ?? -Infinity) >= RECENT_MS
    );
  }

  /**
   * Records that MONITOR showed a write to one of the resource's locks that we cannot interpret. For `BLIND_MS`, the
   * resource's holds are then counted from change notifications instead.
   */
  misread(resource: string): void {
    this.#of(resource).misreadUntilMs = this.#context.monoMs() + BLIND_MS;
  }

  isMisread(resource: string): boolean {
    return this.#context.monoMs() < this.#of(resource).misreadUntilMs;
  }

  /**
   * Records that one of the resource's locks expired, and MONITOR could not be kept open to see its holder come back.
   */
  unfollowed(resource: string): void {
    this.#of(resource).unfollowedMs = this.#context.monoMs();
  }

  /**
   * Whether a lost lock of this resource may have gone unnoticed in the last 15 minutes, because MONITOR could not be
   * kept open after an expiry.
   */
  hasUnfollowed(resource: string): boolean {
    const { coverage, monoMs } = this.#context;
    return monoMs() - (coverage.all.get(resource)?.trace?.unfollowedMs ?? -Infinity) < RECENT_MS;
  }

  /** Whether MONITOR shows the acquire calls of this resource that failed because the lock was held. */
  knowsCalls(resource: string): boolean {
    const trace = this.#of(resource);
    return !this.#isPartial && this.#context.monoMs() >= trace.callsUnknownUntilMs && !this.#isMissed(trace);
  }

  /** Whether MONITOR shows single failed attempts to acquire a lock, even if it cannot group the retries into calls. */
  knowsAttempts(resource: string): boolean {
    const isHidden = libraryById(this.#context.coverage.of(resource).library)?.trace?.hidesCalls;
    return !this.#isPartial && !isHidden && !this.#isMissed(this.#of(resource));
  }

  /**
   * Records that MONITOR cannot count the resource's acquire calls, and stops counting them on all masters for 15
   * minutes. It is called again for as long as the cause lasts.
   */
  callsUnknown(resource: string): void {
    const { coverage, metrics, monoMs } = this.#context;
    this.#of(resource).callsUnknownUntilMs = monoMs() + RECENT_MS;
    if (!coverage.hasClient(resource)) metrics.tracedCalls.withdraw(resource);
  }

  /**
   * What MONITOR currently shows of a resource: `trace_always` for every hold, `trace` for holders that come back after
   * an expiry. Also creates or removes the resource's MONITOR series to match, so call it regularly.
   * @param isSpent no budget is left to open MONITOR after an expiry, so most losses are missed
   */
  sourcesOf(
    resource: string,
    mode: TraceMode,
    { isWatched, isSpent }: { readonly isWatched: boolean; readonly isSpent: boolean },
  ): Source[] {
    const { metrics, coverage, needsNoWindow } = this.#context;
    const { trace, hasClient } = coverage.of(resource);
    if (mode === 'off' || trace === undefined) return [];
    // Remove the series of acquire calls if we do not recognise successful ones in MONITOR, because the series would
    // count only failures.
    if (this.#isMissed(trace) && !hasClient) metrics.tracedCalls.withdraw(resource);
    const isAlways = mode === 'always' && trace.hasGrant && !this.#isMissed(trace);
    const isLookedFor =
      mode === 'always'
        ? !this.#isMissed(trace)
        : isWatched && !needsNoWindow(resource) && !this.isMisread(resource);
    const seesLosses = isLookedFor && (this.#hasTokens(trace) || (isAlways && trace.isKnownByConnection));
    if (seesLosses && !isSpent) metrics.tracedLosses.admit(resource);
    else if (!this.#hasOpenPage(trace) && !hasClient) metrics.tracedLosses.withdraw(resource);
    return [...(isAlways ? ['trace_always' as const] : []), ...(seesLosses ? ['trace' as const] : [])];
  }

  #wasLeftOpen({ owner, key }: ObservedEvent): boolean {
    return this.#leftOpen.size > 0 && this.#leftOpen.delete(`${owner} ${key}`);
  }

  #hasTokens({ tokenProofUntilMs = -Infinity, tokenlessUntilMs }: TraceRecord): boolean {
    const nowMs = this.#context.monoMs();
    return nowMs < tokenProofUntilMs || nowMs >= tokenlessUntilMs;
  }

  /**
   * Whether the alert for a recent loss may still be firing. If so, the loss series must stay, even if MONITOR can no
   * longer detect losses.
   */
  #hasOpenPage({ lossMs = Number.NEGATIVE_INFINITY }: TraceRecord): boolean {
    return this.#context.monoMs() - lossMs < PAGE_OPEN_MS;
  }

  #isMissed({ missedGrants, missedSinceMs, misreadUntilMs }: TraceRecord): boolean {
    const nowMs = this.#context.monoMs();
    return (
      nowMs < misreadUntilMs || (missedGrants >= MAX_MISSED_GRANTS && nowMs - missedSinceMs > MAX_LAG_MS)
    );
  }

  #of(resource: string): TraceRecord {
    return this.#context.coverage.of(resource).traced();
  }
}
