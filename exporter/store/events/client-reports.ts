import { BoundedMap } from '../../model/bounded-map.js';
import type { ClientEvent, TimeSpan } from '../../model/events.js';
import type { Ledger } from '../../sources/client/ledger.js';
import type { ReportDelivery } from '../records/delivery.js';

/** Owners whose unusual ends are remembered. A ledger soon evicts the ended holds of a busy lock. */
const MAX_ENDS = 10_000;
/** Owners whose locks a person has freed. */
const MAX_FREED = 100;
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
  /** Losses that a post or a note has shown. One that is only `listed` was not counted, so its post still counts. */
  readonly #losses = new BoundedMap<string, 'posted' | 'counted' | 'listed'>(MAX_ENDS);
  /** The losses of these owners are expected. */
  readonly freed = new BoundedMap<string, true>(MAX_FREED);

  /** Whether a note of this owner's loss would be news. */
  needsNote(owner: string): boolean {
    return !this.#losses.has(owner) && !this.freed.has(owner);
  }

  noted(owner: string, how: 'counted' | 'listed'): void {
    this.#losses.set(owner, how);
  }

  /** Undefined unless this owner's note came before its post. A note is no sign that the client's reports arrive. */
  noteOf(owner = ''): 'counted' | 'listed' | undefined {
    const how = this.#losses.get(owner);
    return how === 'posted' ? undefined : how;
  }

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
    if (event.kind === 'lost' && event.by !== 'max_hold' && !this.#losses.has(event.owner))
      this.#losses.set(event.owner, 'posted');
    if (event.kind === 'lost') this.#ended(event.owner, event.by === 'max_hold' ? 'given_up' : 'end');
    else if (event.kind !== 'release') return;
    // If the event of its loss was dropped, only Redis can still show that loss.
    else if (event.outcome !== 'released' && !event.lost) this.#ended(event.owner, 'end');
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
    if ('owner' in call && call.owner !== undefined) this.#ended(call.owner, 'end');
    else this.#unused.set(lock, { fromMs: atMs - waitMs - CLOCKS_MS, untilMs: atMs + CLOCKS_MS });
  }

  #ended(owner: string, how: 'given_up' | 'end'): void {
    this.#ends.set(owner, how);
  }
}

/** Whether Redis may have granted a call that failed. Its clean-up can come after the expiry, like a late release. */
export function mayLeaveGrant(event: ClientEvent): boolean {
  if (event.kind !== 'acquire' || !('reason' in event)) return false;
  return event.outcome === 'unknown' || ['slow_reply', 'signal', 'closed'].includes(event.reason);
}
