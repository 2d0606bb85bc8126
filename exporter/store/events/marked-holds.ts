import { libraryById } from '../../libraries/all.js';
import { US_PER_MS } from '../../model/basics.js';
import type { ExpiredEvent, Observation, ObservedEvent, ObservedGrant } from '../../model/events.js';
import type { FollowedEvent } from '../inference-port.js';
import type { StoreState } from '../state.js';
import type { Reported } from './client-reports.js';

/** An end that Redis shows waits this long for its client's report, which has more detail. */
const REPORT_MS = 2000;
/** An end is applied at most this long after it happened. */
const APPLIED_WITHIN_MS = 60_000;
/** Beyond this, the oldest end is applied early. */
const MAX_PENDING = 10_000;

type SeenHold = Pick<Observation, 'resource' | 'owner' | 'key'>;

/**
 * Decides what counts of the holds whose tokens have the mark of a lock client with an emitter. The mark does not show
 * that any report arrives, so these holds are followed like all others. An end without a release then counts
 * by what the client has reported here:
 *
 * - Its end: nothing more counts.
 * - Only its grant: the ledger reports a holder that falls silent. Evidence that the holder worked on still counts.
 * - Nothing: it counts like that of any library. A note, or a report that comes later, joins its finding.
 *
 * Calls, hold times and renewals are left to the client, because a sidecar may count them. See `ReportDelivery.standsIn`.
 */
export class MarkedHolds {
  readonly #state: StoreState;
  readonly #follow: (event: ObservedEvent) => FollowedEvent;
  /** The oldest first. */
  readonly #pending = new Set<{ readonly dueMs: number; readonly apply: () => void }>();
  /** Keys with a pending end, whose finding needs the next grant. */
  readonly #awaitingNext = new Set<string>();
  /** The ended holds that the ledger has evicted, and when that number last rose. */
  #evicted = { count: 0, atMs: Number.NEGATIVE_INFINITY };

  #lastEndMs = Number.NEGATIVE_INFINITY;

  constructor(state: StoreState, follow: (event: ObservedEvent) => FollowedEvent) {
    this.#state = state;
    this.#follow = follow;
  }

  apply(event: ObservedEvent): void {
    const { coverage, reports, uses } = this.#state;
    const isEnd = event.kind === 'expired' || event.kind === 'dropped';
    const isExplained = isEnd && reports.of(event.owner) === 'end';
    // An explained end is followed as a release, so that nobody waits for its holder.
    const followed = this.#follow(isExplained ? { ...event, kind: 'release', outcome: 'released' } : event);
    if (event.kind === 'acquire') this.#granted(event);
    if (isEnd || (event.kind === 'unwatched' && event.hasEnded))
      this.afterReport(event, () => this.#ended(event, followed));
    else if (coverage.hasClient(event.resource)) uses.observed(event, { isReported: true });
    else followed.apply(event);
    followed.done?.();
  }

  /** Whether a release with `holdAtLeastMs` may have set this expiry. */
  mayBeMinimumHold(expiry: ExpiredEvent): boolean {
    const { reports, source, isLeaseCertain, isUnseen, resource, leaseMs, owner } = expiry;
    if (expiry.mayBeMinimumHold) return true;
    // The tokens of older clients do not show `holdAtLeastMs`.
    if (reports !== 'yes' || source === 'trace' || isLeaseCertain || isUnseen) return false;
    const isUsual = this.#state.coverage.of(resource).isUsualLease(leaseMs);
    return !isUsual && this.#state.reports.of(owner) === 'nothing';
  }

  /** Whether a hold has just ended without a release, so that its client may be writing a note. */
  get expectsNote(): boolean {
    return this.#state.clock.monoMs() - this.#lastEndMs < REPORT_MS;
  }

  /** Call it every second. */
  tick(nowMs: number): void {
    const { clock, coverage, reports, inference, sampling } = this.#state;
    const others = inference?.reach.status().otherExporters;
    const isAlone = others === 'none';
    for (const { delivery, hasClient, isMarked, key } of coverage.all.values()) {
      if (others === undefined && isMarked && delivery.isUnheard && key) sampling?.names.searchExporters(key);
      const owner = delivery.awaited?.owner;
      if (owner === undefined) continue;
      if (reports.of(owner) !== 'nothing') reports.heard(owner, clock.wallMs());
      else delivery.tick(nowMs, clock.wallMs(), { mayStandIn: isAlone && !hasClient });
    }
    this.#lastEvictionMs();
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
    const { clock, coverage, reports, findings } = this.#state;
    const { delivery, hasClient } = coverage.of(grant.resource);
    // A sweep also finds the keys of clients that ended before this exporter began.
    // Nobody reports the grants of a Redlock that got no majority.
    const shouldBeReported =
      !hasClient || (grant.source === 'watch' && !libraryById(grant.library)?.isOnManyMasters);
    const { owner } = grant;
    if (owner && shouldBeReported && delivery.needsGrant(clock.monoMs()))
      reports.await(delivery, owner, clock.monoMs());
    if (owner && owner === delivery.awaited?.owner && reports.of(owner) !== 'nothing')
      reports.heard(owner, clock.wallMs());
    if (this.#awaitingNext.delete(grant.key)) this.#later(() => findings.holderSeen(grant));
  }

  /**
   * Calls `apply` when the report of this hold's end has had time to arrive.
   * @param awaitsNote it may page, so the note should come first, which has the resource that the client chose
   */
  afterReport({ resource, key }: SeenHold, apply: () => void, { awaitsNote = false } = {}): void {
    const { coverage, clock, sampling } = this.#state;
    const { delivery, hasClient } = coverage.of(resource);
    this.#lastEndMs = clock.monoMs();
    if (delivery.isUnheard && !hasClient && !(awaitsNote && sampling?.notes?.state === 'ok')) {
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
    this.#pending.add({ dueMs: this.#state.clock.monoMs() + REPORT_MS, apply });
    this.applyDue(-Infinity);
  }

  reportedOf({ key, owner, sinceUs = 0 }: SeenHold & { readonly sinceUs?: number }): Reported {
    const { reports } = this.#state;
    const reported = reports.of(owner);
    if (reported !== 'nothing') return reported;
    return reports.mayBeUnused(this.#state.lockOf(key), sinceUs / US_PER_MS) ? 'end' : reported;
  }

  #ended(event: ObservedEvent, followed: FollowedEvent): void {
    const { reports, uses } = this.#state;
    const reported = this.reportedOf(event);
    if (reported === 'nothing' && !this.#mayBeForgotten(event)) {
      followed.apply(event);
      return;
    }
    if (event.kind === 'expired' && (reported === 'grant' || reported === 'given_up'))
      followed.applyIfAlive?.(this.asReported(event), () => reports.of(event.owner) !== 'end');
    uses.observed(event, { isReported: true });
  }

  /** Whether a client that is heard may have released this hold: before the exporter began, or too many holds ago. */
  #mayBeForgotten(event: ObservedEvent): boolean {
    const { coverage, clock } = this.#state;
    const { hasClient, delivery } = coverage.of(event.resource);
    if (event.kind === 'unwatched') return hasClient;
    if (event.kind === 'expired' && event.isLeaseCertain) return false;
    if (!hasClient || delivery.isUnheard) return false;
    const heldMs = 'sinceUs' in event ? (event.serverUs - event.sinceUs) / US_PER_MS : 0;
    return (
      event.leaseMs === undefined || clock.monoMs() - this.#lastEvictionMs() < heldMs + APPLIED_WITHIN_MS
    );
  }

  /** Dates a new eviction by the time of this call, so it is called at every tick. */
  #lastEvictionMs(): number {
    const count = this.#state.ledger.size().evicted.ended;
    if (count > this.#evicted.count) this.#evicted = { count, atMs: this.#state.clock.monoMs() };
    return this.#evicted.atMs;
  }

  /** The client may have chosen another resource than the key suggests. */
  asReported<T extends SeenHold>(event: T): T {
    return { ...event, resource: this.#state.ledger.resourceOf(event.owner ?? '') ?? event.resource };
  }
}
