import type { StoreMetrics } from '../../metrics/recorder.js';
import type { ObservedEvent, Source, TraceMode } from '../../model/events.js';
import { RECENT_MS } from '../../model/figures.js';
import type { Coverage } from './coverage.js';
import type { TraceRecord } from './record.js';

/** The rules do not know this way to lock if the watch has seen so many grants in a row, and the trace none. */
const MAX_MISSED_GRANTS = 5;
/** A trace that is busy reports a grant later than the watch, by less than this. */
const MAX_LAG_MS = 3000;
/** A person may delete a key by hand, so a release without a token, or an unknown write, counts only for this long. */
const BLIND_MS = 3_600_000;
/** A new stream opens within this time after a lost connection, and counters need not start again for that. */
const RECONNECT_MS = 5000;
/** Each restart of a server brings a new id. */
const MAX_SERVERS = 1000;

export interface TraceReachContext {
  readonly coverage: Coverage;
  readonly metrics: Pick<StoreMetrics, 'tracedCalls' | 'tracedLosses' | 'withdrawTracedHolds'>;
  readonly monoMs: () => number;
  readonly needsNoWindow: (resource: string) => boolean;
}

/** Writes into each resource's record how much the trace can know of it, and withdraws the other metrics. */
export class TraceReach {
  readonly #context: TraceReachContext;
  /** Redis's clock at the last event of an unbroken stream, by server. */
  readonly #tracedUntilUs = new Map<string | undefined, number>();
  #offSinceMs: number | undefined;
  #isPartial = false;

  constructor(context: TraceReachContext) {
    this.#context = context;
  }

  /** Whether some or all masters are not traced all the time, so that calls and releases are not counted. */
  get isPartial(): boolean {
    return this.#isPartial;
  }

  /** Withdraws the series that the trace does not measure in this mode. Call it at each change, and every second. */
  modeIs(mode: TraceMode): void {
    const { metrics, monoMs, coverage } = this.#context;
    this.#offSinceMs = mode === 'off' ? (this.#offSinceMs ?? monoMs()) : undefined;
    const isLongOff = monoMs() - (this.#offSinceMs ?? Infinity) >= RECONNECT_MS;
    if (mode !== 'off' || isLongOff) this.#isPartial = mode !== 'always';
    if (!this.#isPartial) return;
    for (const [resource, { trace, hasClient }] of coverage.all) {
      if (trace === undefined || hasClient) continue;
      metrics.tracedCalls.withdraw(resource);
      metrics.withdrawTracedHolds(resource);
      if (isLongOff && !trace.hasLoss) metrics.tracedLosses.withdraw(resource);
    }
  }

  /**
   * Whether the trace counts this change in place of the watch or the sweep. Call it once for each.
   * @param sinceUs Redis's clock since which its key is traced without a gap
   */
  covers(event: ObservedEvent, sinceUs: number | undefined): boolean {
    const { kind, source, resource, serverId, serverUs, notBeforeUs = serverUs } = event;
    const trace = this.#of(resource);
    const isTraced =
      sinceUs === undefined
        ? // The watch may read a change after the stream that showed it has ended.
          trace.hasGrant && notBeforeUs <= (this.#tracedUntilUs.get(serverId) ?? 0)
        : serverUs >= sinceUs;
    if (!isTraced) return false;
    if (kind === 'acquire' && source === 'watch' && ++trace.missedGrants === MAX_MISSED_GRANTS)
      trace.missedSinceMs = this.#context.monoMs();
    return !this.#isMissed(trace);
  }

  /** An unbroken stream has reached this time. */
  reached(serverId: string | undefined, atUs: number): void {
    if (this.#tracedUntilUs.size >= MAX_SERVERS) this.#tracedUntilUs.clear();
    this.#tracedUntilUs.set(serverId, Math.max(atUs, this.#tracedUntilUs.get(serverId) ?? 0));
  }

  granted(resource: string): void {
    const trace = this.#of(resource);
    trace.hasGrant = true;
    trace.missedGrants = 0;
  }

  lostWithToken(resource: string): void {
    this.#of(resource).hasLoss = true;
  }

  /** A lock of it was used without a token that names its holder. */
  tokenless(resource: string): void {
    this.#of(resource).tokenlessUntilMs = this.#context.monoMs() + BLIND_MS;
  }

  /** Whether a holder of it that comes back would be recognised. */
  knowsTokens(resource: string): boolean {
    const trace = this.#of(resource);
    return !this.#isMissed(trace) && (trace.hasLoss || this.#context.monoMs() >= trace.tokenlessUntilMs);
  }

  /** The rules did not understand a write to a lock of it, so the watch counts its holds. */
  misread(resource: string): void {
    this.#of(resource).misreadUntilMs = this.#context.monoMs() + BLIND_MS;
  }

  isMisread(resource: string): boolean {
    return this.#context.monoMs() < this.#of(resource).misreadUntilMs;
  }

  /** The holder of an expired lock of it was not waited for. */
  unfollowed(resource: string): void {
    this.#of(resource).unfollowedMs = this.#context.monoMs();
  }

  /** Whether the trace may have missed a loss in the period of the figures. */
  hasUnfollowed(resource: string): boolean {
    const { coverage, monoMs } = this.#context;
    return monoMs() - (coverage.all.get(resource)?.trace?.unfollowedMs ?? -Infinity) < RECENT_MS;
  }

  knowsCalls(resource: string): boolean {
    const trace = this.#of(resource);
    return !this.#isPartial && !trace.areCallsUnknown && !this.#isMissed(trace);
  }

  callsUnknown(resource: string): void {
    const { coverage, metrics } = this.#context;
    this.#of(resource).areCallsUnknown = true;
    if (!coverage.hasClient(resource)) metrics.tracedCalls.withdraw(resource);
  }

  /** The sources of a resource by the trace. Also creates or withdraws its series, so call it regularly. */
  sourcesOf(resource: string, mode: TraceMode, { isWatched }: { readonly isWatched: boolean }): Source[] {
    const { metrics, monoMs, coverage, needsNoWindow } = this.#context;
    const { trace, hasClient } = coverage.of(resource);
    if (mode === 'off' || trace === undefined) return [];
    // Without the grants, the calls that are left are all failures.
    if (this.#isMissed(trace) && !hasClient) metrics.tracedCalls.withdraw(resource);
    const isAlways = mode === 'always' && trace.hasGrant && !this.#isMissed(trace);
    const isLookedFor =
      mode === 'always'
        ? !this.#isMissed(trace)
        : isWatched && !needsNoWindow(resource) && !this.isMisread(resource);
    const seesLosses = isLookedFor && (trace.hasLoss || monoMs() >= trace.tokenlessUntilMs);
    if (seesLosses) metrics.tracedLosses.admit(resource);
    else if (!trace.hasLoss && !hasClient) metrics.tracedLosses.withdraw(resource);
    return [...(isAlways ? ['trace_always' as const] : []), ...(seesLosses ? ['trace' as const] : [])];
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
