import type { Clock } from '../../../contract/clock.js';
import { lockId } from '../../../contract/lock-id.js';
import type { Findings } from '../../findings/findings.js';
import { libraryById } from '../../libraries/all.js';
import { US_PER_MS } from '../../model/basics.js';
import type { ExpiredEvent, Observation, ObservedEvent, ObservedGrant } from '../../model/events.js';
import {
  NOT_TRACED,
  type TraceAnswer,
  type TracedEvent,
  type UnreleasedEvent,
} from '../../model/traced-events.js';
import type { Ledger } from '../../sources/client/ledger.js';
import type { RedisSources } from '../../sources/redis-sources.js';
import type { Coverage } from '../records/coverage.js';
import type { Uses } from '../uses/uses.js';
import type { ClientReports, Reported } from './client-reports.js';
import type { ObservedHolds } from './observed-holds.js';

/** An end that Redis shows waits this long for its client's report, which has more detail. */
const REPORT_MS = 2000;
/** Beyond this, the oldest end is applied early. */
const MAX_PENDING = 10_000;

interface MarkedHoldsContext {
  readonly store: string;
  readonly clock: Pick<Clock, 'monoMs' | 'wallMs'>;
  readonly coverage: Coverage;
  readonly ledger: Ledger;
  readonly reports: ClientReports;
  readonly observed: ObservedHolds;
  readonly findings: Pick<Findings, 'holderSeen'>;
  readonly uses: Uses;
  readonly sampling: () => RedisSources | undefined;
}

type SeenHold = Pick<Observation, 'resource' | 'owner' | 'key'>;

/**
 * Decides what counts of the holds whose tokens have the mark of a lock client with an emitter. The mark does not show
 * that any report arrives, so watch and trace follow these holds like all others. An end without a release then counts
 * by what the client has reported here:
 *
 * - Its end: nothing more counts.
 * - Only its grant: the ledger reports a holder that falls silent. Evidence that the holder worked on still counts.
 * - Nothing: it counts like that of any library. A report that comes later joins its finding.
 *
 * Calls, hold times and renewals are left to the client, because a sidecar may count them. See `Hearing.standsIn`.
 */
export class MarkedHolds {
  readonly #context: MarkedHoldsContext;
  /** The oldest first. */
  readonly #pending = new Set<{ readonly dueMs: number; readonly apply: () => void }>();
  /** Keys with a pending end, whose finding needs the next grant. */
  readonly #awaitingNext = new Set<string>();

  constructor(context: MarkedHoldsContext) {
    this.#context = context;
  }

  /** Applies a change that the watch or a sweep has read. Returns the events of the trace that it confirms. */
  read(event: ObservedEvent): readonly TracedEvent[] {
    const { coverage, reports, observed, uses, sampling } = this.#context;
    const record = coverage.of(event.resource);
    const isEnd = event.kind === 'expired' || event.kind === 'dropped';
    const isExplained = isEnd && reports.of(event.owner) === 'end';
    // As a release, so that the trace spends no window on its holder.
    const followed: ObservedEvent = isExplained ? { ...event, kind: 'release', outcome: 'released' } : event;
    const trace = sampling()?.tracing.observed(followed) ?? NOT_TRACED;
    if (event.kind === 'acquire') this.#granted(event);
    if (isEnd || (event.kind === 'unwatched' && event.hasEnded))
      this.#afterReport(event, () => this.#endRead(event, trace));
    else if (record.hasClient) uses.observed(event, { isReported: true });
    else observed.read(event, trace);
    return trace.confirmed;
  }

  traced(event: TracedEvent): void {
    const { coverage, observed } = this.#context;
    if ('end' in event) this.#afterReport(event, () => this.#endTraced(event));
    else if (!coverage.hasClient(event.resource)) observed.traced(event);
  }

  /** Whether a release with `holdAtLeastMs` may have set this expiry before the watch could read the key. */
  mayBeMinimumHold({
    reports,
    source,
    isLeaseCertain,
    isUnseen,
    resource,
    leaseMs,
    owner,
  }: ExpiredEvent): boolean {
    if (reports !== 'yes' || source === 'trace' || isLeaseCertain || isUnseen) return false;
    const isUsual = this.#context.coverage.of(resource).isUsualLease(leaseMs);
    return !isUsual && this.#context.reports.of(owner) === 'nothing';
  }

  /** Call it every second. */
  tick(nowMs: number): void {
    const { clock, coverage, reports, sampling } = this.#context;
    const isAlone = sampling()?.connections?.others === 'none';
    for (const { hearing, hasClient } of coverage.all.values()) {
      const owner = hearing.awaited?.owner;
      if (owner === undefined) continue;
      if (reports.of(owner) !== 'nothing') reports.heard(owner, clock.wallMs());
      else hearing.tick(nowMs, clock.wallMs(), { mayStandIn: isAlone && !hasClient });
    }
    this.applyDue(nowMs);
  }

  /** Applies the ends whose wait for a report is over at this time. */
  applyDue(nowMs: number): void {
    for (const next of this.#pending) {
      if (next.dueMs > nowMs && this.#pending.size <= MAX_PENDING) return;
      this.#pending.delete(next);
      next.apply();
    }
  }

  #granted(grant: ObservedGrant): void {
    const { clock, coverage, reports, findings } = this.#context;
    const { hearing, hasClient } = coverage.of(grant.resource);
    // A sweep also finds the keys of clients that ended before this exporter began.
    // Nobody reports the grants of a Redlock that got no majority.
    const isTelling =
      !hasClient || (grant.source === 'watch' && !libraryById(grant.library)?.isOnManyMasters);
    if (grant.owner !== undefined && isTelling && hearing.needsGrant(clock.monoMs()))
      reports.await(hearing, grant.owner, clock.monoMs());
    if (
      grant.owner !== undefined &&
      grant.owner === hearing.awaited?.owner &&
      reports.of(grant.owner) !== 'nothing'
    )
      reports.heard(grant.owner, clock.wallMs());
    if (this.#awaitingNext.delete(grant.key)) this.#later(() => findings.holderSeen(grant));
  }

  #afterReport({ resource, key }: SeenHold, apply: () => void): void {
    const { hearing, hasClient } = this.#context.coverage.of(resource);
    if (hearing.isUnheard && !hasClient) {
      apply();
      return;
    }
    this.#awaitingNext.add(key);
    this.#later(() => {
      this.#awaitingNext.delete(key);
      apply();
    });
  }

  #later(apply: () => void): void {
    this.#pending.add({ dueMs: this.#context.clock.monoMs() + REPORT_MS, apply });
    this.applyDue(-Infinity);
  }

  #reportedOf({ key, owner, sinceUs = 0 }: SeenHold & { readonly sinceUs?: number }): Reported {
    const { reports, store } = this.#context;
    const reported = reports.of(owner);
    if (reported !== 'nothing') return reported;
    return reports.mayBeUnused(lockId(store, Buffer.from(key, 'latin1')), sinceUs / US_PER_MS)
      ? 'end'
      : reported;
  }

  #endRead(event: ObservedEvent, trace: TraceAnswer): void {
    const { observed, uses } = this.#context;
    const reported = this.#reportedOf(event);
    if (reported === 'nothing' && !this.#mayBeForgotten(event)) {
      observed.read(event, trace);
      return;
    }
    if (event.kind === 'expired' && (reported === 'grant' || reported === 'given_up'))
      this.#askIfAlive(event, trace);
    uses.observed(event, { isReported: true });
  }

  #askIfAlive(expiry: ExpiredEvent, trace: TraceAnswer): void {
    const { reports, observed } = this.#context;
    observed.countIfAlive(this.#asReported(expiry), trace, () => reports.of(expiry.owner) !== 'end');
  }

  /** Whether a client that is heard may have released this hold: before the exporter began, or too many holds ago. */
  #mayBeForgotten(event: ObservedEvent): boolean {
    const { coverage, ledger } = this.#context;
    const { hasClient, hearing } = coverage.of(event.resource);
    if (event.kind === 'unwatched') return hasClient;
    if (event.kind === 'expired' && event.isLeaseCertain) return false;
    return (
      hasClient && !hearing.isUnheard && (event.leaseMs === undefined || ledger.size().evicted.ended > 0)
    );
  }

  #endTraced(event: TracedEvent & UnreleasedEvent): void {
    const { reports, observed, coverage, clock } = this.#context;
    const { hearing } = coverage.of(event.resource);
    const reported = this.#reportedOf(event);
    if (reported === 'end' || (reported === 'given_up' && event.kind !== 'lost')) return;
    // Beside clients that are heard, a rare one may never have been the one that is awaited.
    if (event.kind === 'lost' && reported === 'nothing' && event.owner !== undefined && !hearing.isUnheard)
      reports.await(hearing, event.owner, clock.monoMs());
    // The client always sends its token. Only the watch can tell an expiry from the end of `holdAtLeastMs`.
    const isRemoved =
      event.endedBy === 'removed' && reported === 'nothing' && !coverage.hasClient(event.resource);
    const counts = 'proof' in event ? event.proof === 'token' : isRemoved || observed.knowsEnd(event);
    if (counts) observed.traced({ ...this.#asReported(event), end: this.#asReported(event.end) });
  }

  /** The client may have chosen another resource than the key suggests. */
  #asReported<T extends SeenHold>(event: T): T {
    return { ...event, resource: this.#context.ledger.resourceOf(event.owner ?? '') ?? event.resource };
  }
}
