import type { Clock } from '../../../contract/clock.js';
import type { Cause } from '../../findings/causes.js';
import type { IncidentKind, TimeSpan } from '../../model/events.js';

/** Causes of a loss that hit all locks of a server at once. */
const INCIDENT_CAUSES: readonly string[] = [
  'flush',
  'restart',
  'failover',
  'server_changed',
] satisfies Cause[];
/** The exporter and a holder may notice the same incident this far apart, because each reconnects at its own pace. */
const TOLERANCE_MS = 5000;
const MAX_REMEMBERED = 32;

export interface LossCircumstances {
  readonly cause: string | null | undefined;
  /** The lease of the lost hold, if it is known. */
  readonly leaseMs?: number | undefined;
  /** Wall time at which the loss was found. Default: now. */
  readonly atMs?: number;
}

/**
 * Decides which losses belong to an incident of Redis: a restart, a failover, a flush or an outage. Alertmanager sends
 * those losses as one page. A wrong decision changes only the grouping, and never hides a loss.
 */
export class Incidents {
  readonly #clock: Pick<Clock, 'monoMs' | 'wallMs'>;
  /** The oldest first, with monotonic times. */
  #all: { readonly kind: IncidentKind; readonly seenMs: number; readonly atMs: number }[] = [];

  constructor(clock: Pick<Clock, 'monoMs' | 'wallMs'>) {
    this.#clock = clock;
  }

  /**
   * Records that an incident begins now. Its end does not matter: a lease that was granted or renewed later shows that
   * its holder could reach Redis, even if the exporter cannot.
   * @param agoMs for a restart, the uptime of the new server. After a failover it lies far back, and explains no loss
   */
  begin(kind: IncidentKind, agoMs = 0): void {
    const seenMs = this.#clock.monoMs();
    this.#all = [...this.#all.slice(1 - MAX_REMEMBERED), { kind, seenMs, atMs: seenMs - agoMs }];
  }

  /** Whether an incident of this kind began within this span of monotonic time. */
  has(kind: IncidentKind, { fromMs, untilMs }: TimeSpan): boolean {
    return this.#all.some((one) => one.kind === kind && one.atMs >= fromMs && one.atMs <= untilMs);
  }

  /** Whether a loss's cause is in `INCIDENT_CAUSES`, or an incident began during the hold's last lease. */
  includes({ cause, leaseMs = 0, atMs }: LossCircumstances): boolean {
    const lostMs = this.#clock.monoMs() - (atMs === undefined ? 0 : this.#clock.wallMs() - atMs);
    const isInLease = (ms: number) => ms >= lostMs - leaseMs - TOLERANCE_MS && ms <= lostMs + TOLERANCE_MS;
    return INCIDENT_CAUSES.includes(cause ?? '') || this.#all.some(({ seenMs }) => isInLease(seenMs));
  }
}
