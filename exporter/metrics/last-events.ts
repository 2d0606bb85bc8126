import type { Clock } from '../../contract/clock.js';
import { MS_PER_SECOND } from '../model/basics.js';
import { RECENT_MS } from '../model/figures.js';
import { INCIDENT_SLOT_MS, JOINED_MS, JOINED_PAGE_OPEN_MS, PAGE_OPEN_MS } from '../model/paging.js';
import { type EventKind, INCIDENT, type PagingEvent } from '../model/paging-events.js';
import type { Occurrence } from './catalogue/spec.js';
import type { GaugeFamily, GaugeRow } from './families.js';

/** Events this close are announced by one page. The rules call this `sameLoss`. */
const SAME_PAGE_MS = 30_000;
/** The holders notice one incident of Redis within this time. The rules call this `massLostWindow`. */
const SAME_INCIDENT_MS = 5 * 60_000;

/** The last event of one kind. */
interface LastEvent {
  /** Monotonic, so that a correction of the wall clock cannot hide a later event. */
  readonly atMs: number;
  readonly wallMs: number;
  /** Monotonic time of the event that opened the page. */
  readonly firstMs: number;
  /** It came after its page was sent, so only the page's repeat announces it. */
  readonly hasJoined: boolean;
}

/** Returns the label `kind` for an event that should page the on-call, and undefined for any other event. */
export function pagingEventOf(occurrence: Occurrence): PagingEvent | undefined {
  switch (occurrence.kind) {
    case 'lost':
      return occurrence.by === 'max_hold' ? undefined : 'lost';
    case 'ghost_holder':
      return 'lost';
    case 'overlap':
    case 'fence_regression':
      return occurrence.kind;
    case 'split_brain':
      return occurrence.certain ? 'split_brain' : undefined;
    case 'duplicate':
      return occurrence.outcome === 'absorbed' ? undefined : 'duplicate';
    default:
      return undefined;
  }
}

/**
 * Maintains the gauge with the time of each resource's last paging event, such as a lost lock, by kind. An event pages
 * the on-call for `RECENT_MS`. One that joined an open page counts until that page is repeated, so that the status at the
 * page's link still shows it. Pass resource names as they appear in the label, so possibly `__other__`.
 */
export class LastEvents {
  readonly #family: GaugeFamily;
  readonly #clock: Pick<Clock, 'monoMs' | 'wallMs'>;
  readonly #byResource = new Map<string, Map<EventKind, LastEvent>>();
  readonly #onNews: () => void;

  /** @param onNews called when an event is recorded that is recent enough to page */
  constructor(family: GaugeFamily, clock: Pick<Clock, 'monoMs' | 'wallMs'>, onNews: () => void) {
    this.#family = family;
    this.#clock = clock;
    this.#onNews = onNews;
  }

  /**
   * Records the time of an event. A future time counts as now. A time before the last event of this kind is ignored.
   */
  mark(resource: string, kind: EventKind, atWallMs = Infinity): void {
    const wallMs = this.#clock.wallMs();
    const ageMs = atWallMs < wallMs ? wallMs - Math.max(0, atWallMs) : 0;
    const atMs = this.#clock.monoMs() - ageMs;
    const times = this.#byResource.get(resource) ?? new Map<EventKind, LastEvent>();
    const earlier = times.get(kind);
    if (earlier && atMs < earlier.atMs) return;
    this.#byResource.set(
      resource,
      times.set(kind, eventAfter(times, kind, { atMs, wallMs: wallMs - ageMs })),
    );
    this.#family.series(resource, kind).set((wallMs - ageMs) / MS_PER_SECOND);
    if (ageMs < RECENT_MS) this.#onNews();
  }

  /** The kinds of a resource's events that still page. */
  recentOf(resource: string): PagingEvent[] {
    return this.#pagingOf(resource)
      .filter(({ ageMs, hasJoined }) => ageMs < (hasJoined ? JOINED_PAGE_OPEN_MS : RECENT_MS))
      .map(({ kind }) => kind);
  }

  /** The series of the events that must keep their page open now. */
  joined(): GaugeRow[] {
    return [...this.#byResource.keys()].flatMap((resource) =>
      this.#pagingOf(resource)
        .filter(({ ageMs, hasJoined }) => hasJoined && ageMs < JOINED_MS)
        .map(({ kind, wallMs }) => ({ values: [resource, kind], value: wallMs / MS_PER_SECOND })),
    );
  }

  /** {@link recentOf} for all resources that have such events. */
  recent(): Map<string, PagingEvent[]> {
    const all = [...this.#byResource.keys()].map((resource) => [resource, this.recentOf(resource)] as const);
    return new Map(all.filter(([, kinds]) => kinds.length > 0));
  }

  remove(resource: string): void {
    this.#byResource.delete(resource);
    this.#family.removeAll(resource);
  }

  #pagingOf(resource: string): (LastEvent & { kind: PagingEvent; ageMs: number })[] {
    const events = this.#byResource.get(resource) ?? new Map<EventKind, LastEvent>();
    return [...events].flatMap(([kind, event]) => {
      if (kind === INCIDENT) return [];
      const { hasJoined } = (kind === 'lost' && incidentOfLastLoss(events)) || event;
      return { ...event, kind, hasJoined, ageMs: this.#clock.monoMs() - event.atMs };
    });
  }
}

/** The incident of Redis to which the last loss belongs, if any. Such losses have an alert of their own. */
function incidentOfLastLoss(events: ReadonlyMap<EventKind, LastEvent>): LastEvent | undefined {
  const [lost, incident] = [events.get('lost'), events.get(INCIDENT)];
  return lost && incident && lost.atMs < incident.atMs + SAME_PAGE_MS ? incident : undefined;
}

/** Decides whether a new event opens a page, shares the first message of one, or has to wait for its repeat. */
function eventAfter(
  events: ReadonlyMap<EventKind, LastEvent>,
  kind: EventKind,
  time: Pick<LastEvent, 'atMs' | 'wallMs'>,
): LastEvent {
  const earlier = events.get(kind);
  const slotOf = ({ wallMs }: typeof time) => Math.floor(wallMs / INCIDENT_SLOT_MS);
  const isNewPage =
    !earlier ||
    time.atMs - earlier.atMs >= (earlier.hasJoined ? JOINED_PAGE_OPEN_MS : PAGE_OPEN_MS) ||
    (kind === INCIDENT && slotOf(time) !== slotOf(earlier)) ||
    (kind === 'lost' && incidentOfLastLoss(events) !== undefined);
  if (isNewPage) return { ...time, firstMs: time.atMs, hasJoined: false };
  const isLater =
    kind === INCIDENT || kind === 'failover'
      ? time.atMs - earlier.atMs > SAME_INCIDENT_MS
      : time.atMs - earlier.firstMs > SAME_PAGE_MS;
  return { ...time, firstMs: earlier.firstMs, hasJoined: earlier.hasJoined || isLater };
}
