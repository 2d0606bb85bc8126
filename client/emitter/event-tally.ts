import { DROP_REASONS, type DropReason } from '../../contract/wire/outcomes.js';

/**
 * Event counts of one channel since it was opened. At every moment
 * `emitted = accepted + rejected + sum(dropped) + queued`.
 */
export interface ChannelStats {
  /** Calls of `emit`. */
  readonly emitted: number;
  /** Accepted by the exporter. */
  readonly accepted: number;
  /** Delivered, but rejected by the exporter as invalid. */
  readonly rejected: number;
  /** Never delivered, by reason. Reasons without drops are left out. */
  readonly dropped: Readonly<Partial<Record<DropReason, number>>>;
  /** Not yet accepted, rejected or dropped. Includes the batch in flight. */
  readonly queued: number;
}

/** Adds up the counts of several channels. */
export function sumStats(all: readonly ChannelStats[]): ChannelStats {
  const sum = new EventTally();
  for (const { emitted, accepted, rejected, dropped } of all) {
    sum.emitted += emitted;
    sum.accepted += accepted;
    sum.rejected += rejected;
    for (const reason of DROP_REASONS) sum.drop(reason, dropped[reason] ?? 0);
  }
  return sum.stats();
}

/** Counts events by their delivery result. Counts only grow. */
export class EventTally {
  emitted = 0;
  accepted = 0;
  rejected = 0;
  #dropped: Partial<Record<DropReason, number>> = {};
  #dropTotal = 0;

  /** Events dropped, whatever the reason. */
  get dropTotal(): number {
    return this.#dropTotal;
  }

  /** Events not yet accepted, rejected or dropped. */
  get queued(): number {
    return this.emitted - this.accepted - this.rejected - this.#dropTotal;
  }

  drop(reason: DropReason, count = 1): void {
    if (count === 0) return;
    this.#dropped[reason] = (this.#dropped[reason] ?? 0) + count;
    this.#dropTotal += count;
  }

  /** Cumulative drops by reason, for the `dropped` field of a batch. */
  dropped(): Partial<Record<DropReason, number>> {
    return { ...this.#dropped };
  }

  stats(): ChannelStats {
    const { emitted, accepted, rejected, queued } = this;
    return { emitted, accepted, rejected, dropped: this.dropped(), queued };
  }
}
