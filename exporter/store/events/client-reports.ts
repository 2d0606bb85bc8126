import { BoundedMap } from '../../model/bounded-map.js';
import type { ClientEvent, TimeSpan } from '../../model/events.js';
import type { Ledger } from '../../sources/client/ledger.js';
import type { ReportDelivery } from '../records/delivery.js';

/** Owners whose unusual ends are remembered. A ledger soon evicts the ended holds of a busy lock. */
const MAX_ENDS = 10_000;
/** Allowed difference between the clocks of a client and of Redis. */
const CLOCKS_MS = 1000;

/**
 * How much a lock client has reported of one hold:
 * - `nothing`: no report has arrived, or it is forgotten.
 * - `grant`: its end is not reported.
 * - `given_up`: it reached `maxHoldMs`. That does not page, so Redis may still prove that its work went on.
 * - `end`: its release or its loss.
 */
export type Reported = 'nothing' | 'grant' | 'given_up' | 'end';

export interface LossRecord {
  readonly countedBy?: 'post' | 'note' | 'sample' | 'report' | 'redis';
  /** The lock client itself has stated the loss, in a post or a note. */
  readonly isConfirmed?: true;
  readonly isSampled?: true;
}

/**
 * The reports of lock clients by owner, over all stores of the process, because an older client may report to another
 * store than that of its database.
 */
export class ClientReports {
  readonly ledgers = new Set<Ledger>();
  readonly #ends = new BoundedMap<string, 'given_up' | 'end'>(MAX_ENDS);
  /** By lock id: the wall times of the last call that may have left a grant, and that names no owner. */
  readonly #unused = new BoundedMap<string, TimeSpan>(MAX_ENDS);
  readonly #awaited = new BoundedMap<string, ReportDelivery>(MAX_ENDS);
  /** The lost holds by owner. Only `Losses` reads and writes it. */
  readonly losses = new BoundedMap<string, LossRecord>(MAX_ENDS);
  /** Owners whose locks a person has freed, so that their losses are expected. */
  readonly freed = new BoundedMap<string, true>(MAX_ENDS);

  of(owner: string | undefined): Reported {
    if (owner === undefined) return 'nothing';
    const ledger = [...this.ledgers].find((one) => one.hasOwner(owner));
    if (ledger?.explainsEnd(owner)) return 'end';
    return this.#ends.get(owner) ?? (ledger ? 'grant' : 'nothing');
  }

  apply(event: ClientEvent, wallMs: number): void {
    if (event.kind === 'acquire') {
      if (mayLeaveGrant(event)) this.#gaveUp(event);
      return;
    }
    if (event.kind === 'lost') this.#ends.set(event.owner, event.by === 'max_hold' ? 'given_up' : 'end');
    else if (event.kind !== 'release') return;
    // If the event of its loss was dropped, only Redis can still show that loss.
    else if (event.outcome !== 'released' && !event.lost) this.#ends.set(event.owner, 'end');
    this.heard(event.owner, wallMs);
  }

  /** Notifies `delivery` when the end of this hold is reported. It replaces the grant that was awaited before. */
  await(delivery: ReportDelivery, owner: string, nowMs: number): void {
    if (delivery.awaited) this.#awaited.delete(delivery.awaited.owner);
    delivery.awaited = { owner, sinceMs: nowMs };
    this.#awaited.set(owner, delivery);
  }

  heard(owner: string, wallMs: number): void {
    const delivery = this.#awaited.get(owner);
    if (delivery === undefined) return;
    this.#awaited.delete(owner);
    delivery.heard(wallMs);
  }

  /** Whether a grant at this wall time may be that of a call which failed, so that no work ran under it. */
  mayBeUnused(lock: string, grantedAtMs: number): boolean {
    const call = this.#unused.get(lock);
    return call !== undefined && call.fromMs <= grantedAtMs && grantedAtMs <= call.untilMs;
  }

  #gaveUp(call: ClientEvent & { readonly kind: 'acquire' }): void {
    const { lock, atMs, waitMs } = call;
    if ('owner' in call && call.owner !== undefined) this.#ends.set(call.owner, 'end');
    else this.#unused.set(lock, { fromMs: atMs - waitMs - CLOCKS_MS, untilMs: atMs + CLOCKS_MS });
  }
}

/** Whether Redis may have granted a call that failed. Its clean-up can come after the expiry, like a late release. */
export function mayLeaveGrant(event: ClientEvent): boolean {
  if (event.kind !== 'acquire' || !('reason' in event)) return false;
  return event.outcome === 'unknown' || ['slow_reply', 'signal', 'closed'].includes(event.reason);
}
