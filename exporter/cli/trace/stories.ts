import type { BlindSpot, Comeback, Conclusion, Lapse, TracedHold } from '../../inference/trace/events.js';

/** Everything that MONITOR showed about one hold, which is one holder's possession of a lock from grant to end. */
export interface HoldHistory {
  /** The state of the hold at its latest event. */
  hold: TracedHold;
  /** The lease at the hold's first event. */
  readonly firstLeaseMs: number | undefined;
  readonly firstUs: number;
  lastUs: number;
  waitMs?: number | undefined;
  renewedUs?: number;
  lapse?: Lapse | undefined;
  /** The holder's first command on the lock after `lapse`, the moment when the lock expired or was taken away. */
  comeback?: Extract<Conclusion, { kind: 'lost' }>;
  next?: Comeback['next'];
  releasedUs?: number;
  hiddenBy?: BlindSpot | undefined;
}

/** Keeps the individual histories of the first `maxHolds` holds of an audit. `Tally` keeps the totals of all holds. */
export class HoldHistories {
  readonly holds: HoldHistory[] = [];
  /** There were more holds than are kept. */
  isCut = false;
  readonly #maxHolds: number;
  readonly #open = new Map<string, HoldHistory>();

  constructor(maxHolds: number) {
    this.#maxHolds = maxHolds;
  }

  add(event: Conclusion): void {
    if (!('hold' in event) || (this.isCut && this.#open.size === 0)) return;
    const { hold, kind, atUs } = event;
    const id = `${hold.db} ${hold.owner} ${hold.grantedUs} ${hold.key}`;
    const story = this.#open.get(id) ?? this.#begin(id, hold, atUs);
    if (story === undefined) return;
    Object.assign(story, { hold, lastUs: atUs, lapse: 'lapse' in event ? event.lapse : undefined });
    if (kind === 'granted') story.waitMs = event.call?.waitMs;
    if (kind === 'renewed') story.renewedUs = atUs;
    if (kind === 'lost') story.comeback = event;
    if (kind === 'unfollowed') story.hiddenBy = event.hiddenBy;
    if ('next' in event) story.next = event.next;
    const isRelease = kind === 'released' || kind === 'late_release';
    if (isRelease) story.releasedUs = atUs;
    if (isRelease || kind === 'silent' || kind === 'unfollowed') this.#open.delete(id);
  }

  #begin(id: string, hold: TracedHold, atUs: number): HoldHistory | undefined {
    this.isCut ||= this.holds.length >= this.#maxHolds;
    if (this.isCut) return undefined;
    const story = { hold, firstLeaseMs: hold.leaseMs, firstUs: hold.grantedUs ?? atUs, lastUs: atUs };
    this.holds.push(story);
    this.#open.set(id, story);
    return story;
  }
}
