import { RECENT_MS } from '../../model/figures.js';

/**
 * If an acquisition is not reported within this time, the reports are considered not to arrive. Clients normally need a
 * quarter of a second.
 */
const UNHEARD_MS = 10_000;
/**
 * After this long without the report, the exporter may count the locks itself. It exceeds a client's retry backoff, so
 * that a client which was waiting for this exporter to come up reports first.
 */
const STAND_IN_MS = 30_000;

/**
 * Tracks whether the reports of a resource's lock clients reach this exporter. It takes one acquisition seen in Redis
 * whose token shows that the client sends reports, and waits for the matching report. If no exporter gets the reports,
 * this one "stands in": it counts the calls and holds by observing Redis.
 */
export class ReportDelivery {
  /** A recent acquisition was not reported within `UNHEARD_MS`. */
  isUnheard = false;
  /** A hold has ended without a release before any report arrived, so its finding may need what Redis shows. */
  hasUnreleasedEnd = false;
  /** The grant whose report is awaited, with the monotonic time at which Redis showed it. */
  awaited: { readonly owner: string; readonly sinceMs: number } | undefined;
  /** Wall times between which the exporter has counted the clients' calls and holds itself. */
  #stoodIn: { readonly fromMs: number; untilMs: number } | undefined;

  /** No exporter gets the reports, so this one counts the locks like those of any library. */
  get standsIn(): boolean {
    return this.#stoodIn?.untilMs === Infinity;
  }

  /**
   * Whether the exporter was standing in at this wall time, and so has already counted an event that is reported only
   * now.
   */
  stoodInAt(atMs: number): boolean {
    return this.#stoodIn !== undefined && this.#stoodIn.fromMs <= atMs && atMs < this.#stoodIn.untilMs;
  }

  /**
   * Whether to pick a new acquisition to wait for: none is awaited, or the awaited one is so old that its client may
   * have exited.
   */
  needsGrant(nowMs: number): boolean {
    return nowMs - (this.awaited?.sinceMs ?? -Infinity) >= RECENT_MS;
  }

  heard(wallMs: number): void {
    this.awaited = undefined;
    this.isUnheard = false;
    this.hasUnreleasedEnd = false;
    this.standDown(wallMs);
  }

  standDown(wallMs: number): void {
    if (this.#stoodIn?.untilMs === Infinity) this.#stoodIn.untilMs = wallMs;
  }

  /**
   * Updates `isUnheard`, and starts or stops standing in.
   * @param mayStandIn no other exporter and no client's reports can be counting this resource
   */
  tick(nowMs: number, wallMs: number, { mayStandIn }: { readonly mayStandIn: boolean }): void {
    const waitedMs = nowMs - (this.awaited?.sinceMs ?? nowMs);
    this.isUnheard ||= waitedMs >= UNHEARD_MS;
    if (!mayStandIn) this.standDown(wallMs);
    else if (waitedMs >= STAND_IN_MS && !this.standsIn) this.#stoodIn = { fromMs: wallMs, untilMs: Infinity };
  }
}
