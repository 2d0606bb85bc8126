import type { Clock } from '../../contract/clock.js';
import { MS_PER_SECOND } from '../model/basics.js';
import { RECENT_MS } from '../model/figures.js';
import { type EventKind, INCIDENT, type PagingEvent } from '../model/paging-events.js';
import type { Occurrence } from './catalogue/spec.js';
import type { GaugeFamily } from './families.js';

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
 * the on-call for `RECENT_MS`. Pass resource names as they appear in the label, so possibly `__other__`.
 */
export class LastEvents {
  readonly #family: GaugeFamily;
  readonly #clock: Pick<Clock, 'monoMs' | 'wallMs'>;
  /** Monotonic times, so that a correction of the wall clock cannot hide a later event. */
  readonly #byResource = new Map<string, Map<EventKind, number>>();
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
    const times = this.#byResource.get(resource) ?? new Map<EventKind, number>();
    if (atMs < (times.get(kind) ?? -Infinity)) return;
    this.#byResource.set(resource, times.set(kind, atMs));
    this.#family.series(resource, kind).set((wallMs - ageMs) / MS_PER_SECOND);
    if (ageMs < RECENT_MS) this.#onNews();
  }

  /** The kinds of a resource's events that still page. */
  recentOf(resource: string): PagingEvent[] {
    const sinceMs = this.#clock.monoMs() - RECENT_MS;
    return [...(this.#byResource.get(resource) ?? [])].flatMap(([kind, atMs]) =>
      kind !== INCIDENT && atMs > sinceMs ? [kind] : [],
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
}
