import type { Clock } from '../../../contract/clock.js';
import { causeOfLoss, isFoundByTimer, type LossFacts } from '../../../contract/loss-cause.js';
import type { RedisReason } from '../../../contract/wire/outcomes.js';
import type { Cause } from '../../findings/causes.js';
import type { Incident, IncidentKind } from '../../model/events.js';

/** Causes of a loss that hit all locks of a server at once. */
const INCIDENT_CAUSES: readonly string[] = [
  'flush',
  'restart',
  'failover',
  'server_changed',
  'stall',
] satisfies Cause[];
/** Errors of a renewal that may concern only its own key. Any other error hits every lock of the connection. */
const ERRORS_OF_A_KEY: readonly string[] = [
  'wrong_type',
  'cross_slot',
  'no_permission',
  'script',
  'bad_reply',
  'other',
] satisfies RedisReason[];
/** The exporter and a holder may notice the same incident this far apart, because each reconnects at its own pace. */
const TOLERANCE_MS = 5000;
const MAX_REMEMBERED = 32;
/** Reports of one kind within this time are one incident of a server, which several of its stores have noticed. */
const SAME_INCIDENT_MS = 2000;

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
  /** What our lock client measured, if it has reported the loss. */
  readonly loss?: LossFacts | undefined;
  /** The lease of the lost hold, if it is known. */
  readonly leaseMs?: number | undefined;
  /** Wall time at which the loss was found. Default: now. */
  readonly atMs?: number;
  /** Time by which `atMs` may be late, because the loss's note waited in a blocked Redis. Default 0. */
  readonly transitMs?: number;
}

/**
 * Decides which losses belong to an incident: a restart, a failover, a flush, or an outage of Redis or of a holder's
 * connection. Alertmanager sends those losses as one page. A wrong decision changes only the grouping, and never hides a
 * loss. But a loss pages twice if two exporters disagree, so the client's measurements, which they share, come first.
 *
 * A holder that renews nothing measures no outage. For its loss, a store goes by what it noticed itself, and by what the
 * other stores of its server noticed, because a store that only reads loss notes notices nothing.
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

  get all(): Incident[] {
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

  /** Whether the loss's client or its cause shows an incident, or the exporter noticed one during the hold's last lease. */
  includes({ cause, loss, leaseMs = 0, atMs, transitMs = 0 }: LossCircumstances): boolean {
    if (INCIDENT_CAUSES.includes(cause ?? '') || (loss && showsIncident(loss))) return true;
    const lostMs = this.#clock.monoMs() - (atMs === undefined ? 0 : this.#clock.wallMs() - atMs);
    // A lease that ran out began with a reply of Redis, so an incident just before or after it explains nothing.
    const toleranceMs = loss && isFoundByTimer(loss) ? 0 : TOLERANCE_MS;
    const fromMs = lostMs - transitMs - leaseMs - toleranceMs;
    return this.all.some(({ seenMs }) => seenMs >= fromMs && seenMs <= lostMs + toleranceMs);
  }
}

/** Whether the client met another server, or lost its lock while every renewal on its open connection was bound to fail. */
function showsIncident(loss: LossFacts): boolean {
  const { renewalError, isConnectionClosed } = loss;
  const cause = causeOfLoss(loss);
  if (cause !== 'renewal_failed' && cause !== 'deleted') return cause === 'server_changed';
  return renewalError !== undefined && !ERRORS_OF_A_KEY.includes(renewalError) && !isConnectionClosed;
}

function withIncident(all: readonly Incident[], incident: Incident): Incident[] {
  return [...all.slice(1 - MAX_REMEMBERED), incident];
}
