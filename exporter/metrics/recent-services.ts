// Remembers which services have a problem in each resource, for the text of its alert. The other metrics have no label
// for the service, and a resource without a problem gets no series here unless it is a scheduled job.

import type { Clock } from '../../contract/clock.js';
import { isPersonal } from '../../contract/key-ids.js';
import type { ResourcePolicy } from '../config/policy.js';
import { groupBy, MS_PER_SECOND } from '../model/basics.js';
import { BoundedMap } from '../model/bounded-map.js';
import { COUNTS, EXPECTED_TIMEOUTS, isCounted } from '../model/counts.js';
import type { ClientEvent } from '../model/events.js';
import { RECENT_MS } from '../model/figures.js';
import { JOINED_MS } from '../model/paging.js';
import { TROUBLE_LIMITS } from '../model/verdict.js';
import { plainText } from '../text/plain.js';
import type { GaugeRow } from './families.js';

/** A hold with more renewals than this counts for the ticket about runaway watchdogs. It is a bound of `RENEWALS`. */
export const MANY_RENEWALS = 100;
/** The longest name that a lock client accepts. A name that was read from a connection in Redis may be longer. */
const MAX_NAME_LENGTH = 64;
const MAX_ENTRIES = 2000;
/** Series for one resource and kind. A summary names three, and the fourth shows that there are more. */
const MAX_ROWS = 4;
const HALF_LIFE_MS = 60_000;

/** How long a service is published after its last event of each kind. The rules look further back in Prometheus. */
const KEPT_MS = {
  failure: 2 * HALF_LIFE_MS,
  wait: 2 * HALF_LIFE_MS,
  near_lease: RECENT_MS,
  renewals: RECENT_MS,
  max_hold: RECENT_MS,
  duplicate: JOINED_MS,
  fence_regression: JOINED_MS,
  split_brain: JOINED_MS,
  run: Infinity,
} as const;

type EventKind = keyof typeof KEPT_MS;
/** An early hang is too long for the status, but not yet for this exporter's own ticket. */
type HoldKind = 'hang' | 'early_hang' | 'no_expiry';
/** The values of the label `kind`. */
export type ServiceKind = EventKind | HoldKind;

interface Subject<Kind> {
  readonly resource: string;
  readonly kind: Kind;
  readonly app: string | undefined;
  readonly instance?: string | undefined;
  readonly reason?: string;
}

/** A running hold that needs attention. */
export interface TroubledHolder extends Subject<HoldKind> {
  readonly heldMs: number;
}

interface Entry extends Subject<EventKind> {
  /** The number of events at `atMs`, of which each counts half as much after every minute. */
  readonly weight: number;
  readonly atMs: number;
}

/** Builds the series of `redis_lock_recent_service_rank`. */
export class RecentServices {
  readonly #clock: Pick<Clock, 'monoMs' | 'wallMs'>;
  readonly #nameOf: (resource: string) => string;
  readonly #entries = new BoundedMap<string, Entry>(MAX_ENTRIES);
  #holders: readonly (Subject<HoldKind> & { readonly value: number })[] = [];

  /** @param nameOf returns the label of a resource */
  constructor(clock: Pick<Clock, 'monoMs' | 'wallMs'>, nameOf: (resource: string) => string) {
    this.#clock = clock;
    this.#nameOf = nameOf;
  }

  /** Remembers the sender of an event, if an alert may be about that event. */
  addEvent(event: ClientEvent, sender: Record<'app' | 'instance', string>, policy: ResourcePolicy): void {
    const { resource } = event;
    const { app, instance } = sender;
    if (event.kind === 'acquire') {
      if (event.attempts > 1) this.add({ resource, kind: 'wait', app });
      if (event.outcome === 'acquired' && policy.intervalMs !== undefined)
        this.add({ resource, kind: 'run', app });
      if (event.outcome === 'acquired' || event.outcome === 'contended') return;
      if (isFailure(event.reason, policy)) this.add({ resource, kind: 'failure', app, reason: event.reason });
    } else if (event.kind === 'release') {
      if (event.peakUse > TROUBLE_LIMITS.nearLease) this.add({ resource, kind: 'near_lease', app });
      if (event.renewals > MANY_RENEWALS) this.add({ resource, kind: 'renewals', app });
    } else if (event.kind === 'lost' && event.by === 'max_hold')
      this.add({ resource, kind: 'max_hold', app, instance });
    else if (event.kind === 'duplicate' && event.outcome !== 'absorbed')
      this.add({ resource, kind: 'duplicate', app });
  }

  add(subject: Subject<EventKind>): void {
    const { resource, kind, app, instance, reason } = subject;
    // Only the service of a job's last run is kept, because this kind never expires.
    const id = [kind, resource, kind === 'run' ? '' : app, instance, reason].join('\0');
    const [atMs, earlier] = [this.#clock.monoMs(), this.#entries.get(id)];
    this.#entries.set(id, { ...subject, atMs, weight: 1 + (earlier ? weightAt(earlier, atMs) : 0) });
  }

  /** Replaces the holders of the previous sample. */
  setHolders(holders: readonly TroubledHolder[]): void {
    const wallMs = this.#clock.wallMs();
    this.#holders = holders.map((one) => ({
      ...one,
      value: Math.round((wallMs - one.heldMs) / MS_PER_SECOND),
    }));
  }

  /** Drops what is known of a resource whose series are removed. */
  forget(resource: string): void {
    for (const [id, entry] of this.#entries) if (entry.resource === resource) this.#entries.delete(id);
    this.#holders = this.#holders.filter((holder) => holder.resource !== resource);
  }

  rows(): GaugeRow[] {
    const nowMs = this.#clock.monoMs();
    for (const [id, { kind, atMs }] of this.#entries)
      if (nowMs - atMs >= KEPT_MS[kind]) this.#entries.delete(id);
    const events = this.#entries.values().map((entry) => ({ ...entry, value: weightAt(entry, nowMs) }));
    const rows = [...events, ...this.#holders]
      .map(({ resource, kind, app = '', instance = '', reason = '', value }) => ({
        values: [this.#nameOf(resource), kind, serviceLabel(app), instanceLabel(instance), reason],
        value,
      }))
      .filter(({ values }) => values.slice(2).some(Boolean))
      .sort((a, b) => b.value - a.value);
    const distinct = [...groupBy(rows, ({ values }) => values.join('\0')).values()].map(([first]) => first);
    const groups = groupBy(distinct, ({ values: [resource, kind] }) => `${kind} ${resource}`);
    return [...groups.values()].flatMap((group) => group.slice(0, MAX_ROWS));
  }
}

function weightAt({ weight, atMs }: Entry, nowMs: number): number {
  return weight * 2 ** ((atMs - nowMs) / HALF_LIFE_MS);
}

/** Whether the alerts on failed calls count a call that ended for this reason. */
function isFailure(reason: string, { kind }: ResourcePolicy): boolean {
  const isExpected =
    EXPECTED_TIMEOUTS.kinds.some((one) => one === kind) && isCounted(COUNTS.timedOutCalls, { reason });
  return !isExpected && isCounted(COUNTS.failedCalls, { reason });
}

/** The value of the label `holder_service`. It is empty for a name that looks like personal data. */
export function serviceLabel(app: string): string {
  const name = app.slice(0, MAX_NAME_LENGTH).toWellFormed();
  return isPersonal(name) ? '' : plainText(name);
}

/** Only an e-mail address is left out, because names of pods and hosts often contain an IP address or a long number. */
function instanceLabel(instance: string): string {
  return instance.includes('@') ? serviceLabel(instance) : plainText(instance.toWellFormed());
}
