import type { RefusalId } from '../../../contract/wire/refusals.js';
import { RECENT_MS } from '../../model/figures.js';
import { MISSING_MS, type RefusedBatch } from '../../model/missing-events.js';

/** So many refusals over so much time show a service that keeps trying, and not a stray request. */
const LEAST = { batches: 3, spanMs: 10_000 };
/** Refusals that need no fix, because the client soon sends the batch again. */
const TRANSIENT: readonly RefusalId[] = ['shutting_down', 'overloaded'];
const MAX_SENDERS = 3;

/** The refusals of one kind, with no pause of 15 minutes between them. */
export interface RefusalSeries {
  readonly id: RefusalId;
  /** The latest distinct senders, as far as they are known. Their names are not verified. */
  readonly senders: readonly string[];
  readonly batches: number;
  readonly firstMs: number;
  readonly lastMs: number;
}

/** Notices services whose batches of events the exporter refuses as a whole. It keeps one entry for each kind of refusal. */
export class RefusedBatches {
  readonly #byId = new Map<RefusalId, RefusalSeries>();

  add({ id, app, address }: RefusedBatch, nowMs: number): void {
    if (TRANSIENT.includes(id)) return;
    const known = this.#byId.get(id);
    const earlier = known && nowMs - known.lastMs < RECENT_MS ? known : undefined;
    const { senders = [], batches = 0, firstMs = nowMs } = earlier ?? {};
    const sender = app === undefined ? address : `service ${app}`;
    const latest = sender === undefined || senders.includes(sender) ? senders : [...senders, sender];
    this.#byId.set(id, {
      id,
      senders: latest.slice(-MAX_SENDERS),
      batches: batches + 1,
      firstMs,
      lastMs: nowMs,
    });
  }

  /** The series of the last 15 minutes, each with whether it still goes on. */
  recent(nowMs: number): (RefusalSeries & { readonly isOngoing: boolean })[] {
    return [...this.#byId.values()]
      .filter(({ batches, firstMs, lastMs }) => batches >= LEAST.batches && lastMs - firstMs >= LEAST.spanMs)
      .filter(({ lastMs }) => nowMs - lastMs < RECENT_MS)
      .map((series) => ({ ...series, isOngoing: nowMs - series.lastMs < MISSING_MS }));
  }
}
