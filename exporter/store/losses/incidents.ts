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
/** Reports of one kind within this time are one incident of a server, which several of its stores have noticed. */
const SAME_INCIDENT_MS = 2000;

/** Times are monotonic. */
interface Incident {
  readonly kind: IncidentKind;
  readonly seenMs: number;
  readonly atMs: number;
}

/** The restarts and outages of one Redis server, which hit all of its databases. */
export class ServerIncidents {
  /** The oldest first. */
  all: readonly Incident[] = [];

  add(incident: Incident): void {
    const isKnown = this.all.some(
      ({ kind, seenMs }) => kind === incident.kind && incident.seenMs - seenMs < SAME_INCIDENT_MS,
    );
    if (!isKnown) this.all = withIncident(this.all, incident);
  }
}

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
 *
 * A store knows what it noticed itself, and what the other stores of its server noticed. Otherwise a store that opened
 * later, or that only reads loss notes, would judge a loss differently than the holder's sidecar, and both would page.
 */
export class Incidents {
  readonly #clock: Pick<Clock, 'monoMs' | 'wallMs'>;
  readonly #server: () => ServerIncidents | undefined;
  /** The incidents that this store noticed, the oldest first. */
  #own: readonly Incident[] = [];

  /** @param server returns the incidents of the store's present server, which a reload can change */
  constructor(
    clock: Pick<Clock, 'monoMs' | 'wallMs'>,
    server: () => ServerIncidents | undefined = () => undefined,
  ) {
    this.#clock = clock;
    this.#server = server;
  }

  get #all(): Incident[] {
    return [...this.#own, ...(this.#server()?.all ?? [])];
  }

  /**
   * Records that an incident begins now. Its end does not matter: a lease that was granted or renewed later shows that
   * its holder could reach Redis, even if the exporter cannot.
   * @param agoMs for a restart, the uptime of the new server. After a failover it lies far back, and explains no loss
   */
  begin(kind: IncidentKind, agoMs = 0): void {
    const seenMs = this.#clock.monoMs();
    const incident = { kind, seenMs, atMs: seenMs - agoMs };
    this.#own = withIncident(this.#own, incident);
    // A flush may have emptied only this database.
    if (kind !== 'flush') this.#server()?.add(incident);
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

function withIncident(all: readonly Incident[], incident: Incident): Incident[] {
  return [...all.slice(1 - MAX_REMEMBERED), incident];
}
