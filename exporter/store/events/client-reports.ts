import type { Publication } from '../../findings/shown-finding.js';
import { BoundedMap } from '../../model/bounded-map.js';
import type { ClientEvent, TimeSpan } from '../../model/events.js';
import type { Ledger } from '../../sources/client/ledger.js';
import type { ReportDelivery } from '../resources/delivery.js';

/**
 * Size limit of each map below. Holds that ended abnormally are remembered here, because a ledger soon evicts the ended
 * holds of a busy lock.
 */
const MAX_ENDS = 10_000;
/** Allowed difference between the clocks of a client and of Redis. */
const CLOCK_SKEW_MS = 1000;

/**
 * How much a lock client has reported of one hold:
 * - `nothing`: no report has arrived, or the reports were evicted.
 * - `grant`: the acquisition was reported, but not the end.
 * - `given_up`: the client stopped renewing at `maxHoldMs`. That alone does not page, so evidence from Redis that the
 *   work went on still counts.
 * - `end`: the release or the loss was reported.
 */
export type Reported = 'nothing' | 'grant' | 'given_up' | 'end';

export interface LossRecord {
  readonly countedBy?: 'post' | 'note' | 'sample' | 'report' | 'redis' | 'earlier_run';
  readonly publishedAs?: readonly Publication[];
  /** The lock client itself has reported the loss, over HTTP (`post`) or by a record in Redis (`note`). */
  readonly isConfirmed?: true;
  readonly isSampled?: true;
  /** The finding was evicted, so later evidence lists no other. */
  readonly isEvicted?: true;
}

/**
 * Records what lock clients have reported about each hold, by owner (the digest of the hold's token). It covers the
 * ledgers (tables of reported holds) of all monitored databases, because a client may report its holds under the
 * wrong store.
 */
export class ClientReports {
  readonly ledgers = new Set<Ledger>();
  readonly #ends = new BoundedMap<string, 'given_up' | 'end'>(MAX_ENDS);
  /**
   * By lock id: the period, in wall time, of the last failed acquire call that may have set the key anyway. Used only
   * for calls whose report has no owner.
   */
  readonly #unused = new BoundedMap<string, TimeSpan>(MAX_ENDS);
  readonly #awaited = new BoundedMap<string, ReportDelivery>(MAX_ENDS);
  /** Owners that Redis has shown, and whose reports have not arrived. */
  readonly #expected = new BoundedMap<string, true>(MAX_ENDS);
  /** The lost holds by owner. Only `Losses` reads and writes it. */
  readonly losses = new BoundedMap<string, LossRecord>(MAX_ENDS);
  /**
   * Owners whose locks a person has freed, so that their losses are expected. The wall time is absent if an earlier run
   * was notified.
   */
  readonly freed = new BoundedMap<string, { readonly atMs?: number }>(MAX_ENDS);

  of(owner: string | undefined): Reported {
    if (owner === undefined) return 'nothing';
    const ledger = [...this.ledgers].find((one) => one.hasOwner(owner));
    if (ledger?.explainsEnd(owner)) return 'end';
    return this.#ends.get(owner) ?? (ledger ? 'grant' : 'nothing');
  }

  apply(event: ClientEvent, wallMs: number): void {
    if (event.kind === 'acquire') {
      if (mayLeaveGrant(event)) this.#recordFailedAcquire(event);
      return;
    }
    if (event.kind === 'lost') this.#ends.set(event.owner, event.by === 'max_hold' ? 'given_up' : 'end');
    else if (event.kind !== 'release') return;
    // A failed release marks the end as reported, unless the hold was lost. The `lost` event may have been dropped on
    // its way, and evidence from Redis must then still be able to count the loss.
    else if (event.outcome !== 'released' && !event.lost) this.#ends.set(event.owner, 'end');
    this.heard(event.owner, wallMs);
  }

  /**
   * Notifies `delivery` when the end of this owner's hold is reported. A `delivery` waits for one hold at a time, so it
   * stops waiting for the previous one.
   */
  await(delivery: ReportDelivery, owner: string, nowMs: number): void {
    if (delivery.awaited) this.#awaited.delete(delivery.awaited.owner);
    delivery.awaited = { owner, sinceMs: nowMs };
    this.#awaited.set(owner, delivery);
  }

  /** Begins to wait for any report of this owner's hold. */
  expect(owner: string): void {
    this.#expected.set(owner, true);
  }

  stopExpecting(owner: string): void {
    this.#expected.delete(owner);
  }

  /** Whether an expected hold is still not reported. A reported one is no longer expected. */
  isOverdue(owner: string): boolean {
    if (this.of(owner) !== 'nothing') this.stopExpecting(owner);
    return this.#expected.has(owner);
  }

  heard(owner: string, wallMs: number): void {
    this.stopExpecting(owner);
    const delivery = this.#awaited.get(owner);
    if (delivery === undefined) return;
    this.#awaited.delete(owner);
    delivery.heard(wallMs);
  }

  /**
   * Whether a key that was set at this wall time may come from an acquire call that the client reported as failed. No
   * work ran under such a lock.
   */
  mayBeUnused(lock: string, grantedAtMs: number): boolean {
    const call = this.#unused.get(lock);
    return call !== undefined && call.fromMs <= grantedAtMs && grantedAtMs <= call.untilMs;
  }

  #recordFailedAcquire(call: ClientEvent & { readonly kind: 'acquire' }): void {
    const { lock, atMs, waitMs } = call;
    if ('owner' in call && call.owner !== undefined) this.#ends.set(call.owner, 'end');
    else this.#unused.set(lock, { fromMs: atMs - waitMs - CLOCK_SKEW_MS, untilMs: atMs + CLOCK_SKEW_MS });
  }
}

/**
 * Whether this is a failed acquire call that may have set the key anyway, for example because the reply came too late.
 * The client's clean-up can arrive after the key expired, and then looks like the release of a lost lock.
 */
export function mayLeaveGrant(event: ClientEvent): boolean {
  if (event.kind !== 'acquire' || !('reason' in event)) return false;
  return event.outcome === 'unknown' || ['slow_reply', 'signal', 'closed'].includes(event.reason);
}
