import type { Clock } from '../../contract/clock.js';
import { MS_PER_SECOND } from '../model/basics.js';
import { RECENT_MS } from '../model/figures.js';
import { JOINED_PAGE_OPEN_MS, PAGE_OPEN_MS } from '../model/paging.js';
import { type EventKind, INCIDENT, type PagingEvent } from '../model/paging-events.js';
import type { Occurrence } from './catalogue/spec.js';
import type { GaugeFamily } from './families.js';

/** Events this close are announced by one page. The rules call this `sameLoss`. */
const SAME_PAGE_MS = 30_000;
/** The holders notice one incident of Redis within this time. The rules call this `massLostWindow`. */
const SAME_INCIDENT_MS = 5 * 60_000;

/** The last event of one kind. Its times are monotonic, so that a correction of the wall clock cannot hide a later event. */
interface LastEvent {
  readonly atMs: number;
  /** Time of the event that opened the page. */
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
    this.#byResource.set(resource, times.set(kind, eventAfter(earlier, kind, atMs)));
    this.#family.series(resource, kind).set((wallMs - ageMs) / MS_PER_SECOND);
    if (ageMs < RECENT_MS) this.#onNews();
  }

  /** The kinds of a resource's events that still page. */
  recentOf(resource: string): PagingEvent[] {
    const events = this.#byResource.get(resource);
    const incident = events?.get(INCIDENT);
    return [...(events ?? [])].flatMap(([kind, event]) => {
      if (kind === INCIDENT) return [];
      const isInIncident = kind === 'lost' && incident && event.atMs < incident.atMs + SAME_PAGE_MS;
      const { hasJoined } = isInIncident ? incident : event;
      return this.#clock.monoMs() - event.atMs < (hasJoined ? JOINED_PAGE_OPEN_MS : RECENT_MS) ? [kind] : [];
    });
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
}

function eventAfter(earlier: LastEvent | undefined, kind: EventKind, atMs: number): LastEvent {
  if (!earlier || atMs - earlier.atMs >= (earlier.hasJoined ? JOINED_PAGE_OPEN_MS : PAGE_OPEN_MS))
    return { atMs, firstMs: atMs, hasJoined: false };
  const { firstMs } = earlier;
  const isLater =
    kind === INCIDENT || kind === 'failover'
      ? atMs - earlier.atMs > SAME_INCIDENT_MS
      : atMs - firstMs > SAME_PAGE_MS;
  return { atMs, firstMs, hasJoined: earlier.hasJoined || isLater };
}
