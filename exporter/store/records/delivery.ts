import { RECENT_MS } from '../../model/figures.js';

/** A grant that is not reported within this time counts as unheard. Clients need a quarter of a second. */
const UNHEARD_MS = 10_000;
/** Longer than a client pauses between two attempts, so that one which has waited for this exporter comes first. */
const STAND_IN_MS = 30_000;

/** Whether the reports of a resource's lock clients arrive here, judged by one marked grant at a time. */
export class ReportDelivery {
  /** Some recent grant was not reported. */
  isUnheard = false;
  /** The grant whose report is awaited, with the monotonic time at which Redis showed it. */
  awaited: { readonly owner: string; readonly sinceMs: number } | undefined;
  /** Wall times between which the exporter has counted the clients' calls and holds itself. */
  #stoodIn: { readonly fromMs: number; untilMs: number } | undefined;

  /** No exporter gets the reports, so this one counts the locks like those of any library. */
  get standsIn(): boolean {
    return this.#stoodIn?.untilMs === Infinity;
  }

  /** Whether an event of this wall time was counted before its report came. */
  stoodInAt(atMs: number): boolean {
    return this.#stoodIn !== undefined && this.#stoodIn.fromMs <= atMs && atMs < this.#stoodIn.untilMs;
  }

  /** Whether a new grant should be awaited, because the client of the last one may be gone. */
  needsGrant(nowMs: number): boolean {
    return nowMs - (this.awaited?.sinceMs ?? -Infinity) >= RECENT_MS;
  }

  heard(wallMs: number): void {
    this.awaited = undefined;
    this.isUnheard = false;
    this.standDown(wallMs);
  }

  standDown(wallMs: number): void {
    if (this.#stoodIn?.untilMs === Infinity) this.#stoodIn.untilMs = wallMs;
  }

  /** @param mayStandIn nobody else can be counting the resource */
  tick(nowMs: number, wallMs: number, { mayStandIn }: { readonly mayStandIn: boolean }): void {
    const waitedMs = nowMs - (this.awaited?.sinceMs ?? nowMs);
    this.isUnheard ||= waitedMs >= UNHEARD_MS;
    if (!mayStandIn) this.standDown(wallMs);
    else if (waitedMs >= STAND_IN_MS && !this.standsIn) this.#stoodIn = { fromMs: wallMs, untilMs: Infinity };
  }
}
