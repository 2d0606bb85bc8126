import { entryOfObserved } from '../../findings/timeline.js';
import type { DroppedEvent, ExpiredEvent, ObservedEvent, ReleaseEvent } from '../../model/events.js';
import { PUNCTUAL_USE } from '../../model/late-renewals.js';
import type { RefusedAttempt } from '../../model/traced-events.js';
import { TROUBLE_LIMITS } from '../../model/verdict.js';
import type { HotKeys } from '../hot/hot-locks.js';
import type { StoreState } from '../state.js';
import type { UnreleasedHolds } from '../unreleased/unreleased-holds.js';

/** Counts the holds that Redis shows and that no lock client reports here. */
export class ObservedHolds {
  readonly #state: StoreState;
  readonly #unreleased: UnreleasedHolds;

  constructor(state: StoreState, unreleased: UnreleasedHolds) {
    this.#state = state;
    this.#unreleased = unreleased;
  }

  /** Applies an event that only a sample has shown. The inference takes the same steps, as far as its sources allow. */
  apply(event: ObservedEvent): void {
    this.learn(event);
    if (event.kind === 'dropped' || (event.kind === 'unwatched' && event.hasEnded))
      this.#state.metrics.countUnknownEnd(event.resource);
    if (event.kind === 'expired') {
      this.endBusyTime(event);
      this.#unreleased.addExpiry(event);
      this.learnExpiry(event);
    } else if (event.kind !== 'dropped') this.count(event);
  }

  /** Learns how the event's resource is used. */
  learn(event: ObservedEvent): void {
    const { uses, coverage, clock } = this.#state;
    uses.observed(event);
    if (event.kind !== 'release') return;
    const record = coverage.of(event.resource);
    record.ended('released');
    if (event.holdMs !== undefined) record.habits.measured(event.holdMs, clock.wallMs());
  }

  /** Call it after the expiry was judged, so that it does not excuse itself. */
  learnExpiry({ resource, mayBeRelease, disturbedBy }: ExpiredEvent): void {
    if (!mayBeRelease && !disturbedBy) this.#state.coverage.of(resource).ended('expired');
  }

  /** Counts an attempt that met a holder. */
  refused(attempt: RefusedAttempt): void {
    const state = this.#state;
    this.#hotKeysOf(attempt)?.applyRefused(state.lockOf(attempt.key), attempt.resource, state.clock.monoMs());
  }

  /** Ends the busy time of a hot lock that was not released. */
  endBusyTime(end: ExpiredEvent | DroppedEvent): void {
    const state = this.#state;
    this.#hotKeysOf(end)?.applyWatched(end, state.lockOf(end.key), state.clock.monoMs());
  }

  /** @param isPartial its source covers only some masters, so it counts only in the series that the watch has too */
  count(event: Exclude<ObservedEvent, ExpiredEvent | DroppedEvent>, { isPartial = false } = {}): void {
    const state = this.#state;
    const { clock, metrics, hotKeys, leaseUse, coverage, refused } = state;
    const isHere = coverage.isMeasuredHere(event);
    if (event.kind === 'release')
      coverage.of(metrics.nameOf(event.resource)).inTime[isHere ? 'here' : 'elsewhere'] += 1;
    if (!isHere) {
      if (event.source !== 'sweep') this.#countUnpublished(event);
      return;
    }
    if (isPartial) metrics.recordAsWatched(event);
    else metrics.recordEvent(event);
    if (event.kind === 'acquire' && event.source !== 'sweep') refused.granted(event.key);
    if (event.kind === 'release') {
      leaseUse.add(event, clock.wallMs());
      this.#noteLeaseUse(event);
      refused.released(event.key, event.holdMs ?? 0, clock.monoMs());
    }
    // A sweep misses holds and their beginnings, so it stays out of hot locks and timelines. An event with a lease is
    // kept, because it ends a hold that the watch had shown.
    if (event.source === 'sweep' && event.leaseMs === undefined) return;
    hotKeys.applyWatched(event, state.lockOf(event.key), clock.monoMs());
    this.#note(event);
  }

  #countUnpublished(event: Exclude<ObservedEvent, ExpiredEvent | DroppedEvent>): void {
    const state = this.#state;
    const { clock, metrics, hotKeys, leaseUse, coverage } = state;
    const { delivery, showsUnpublished } = coverage.of(event.resource);
    if (delivery.isUnheard) this.#note(event);
    if (!coverage.isUnpublished(event)) return;
    metrics.unpublished.record(event);
    hotKeys.unpublished.applyWatched(event, state.lockOf(event.key), clock.monoMs());
    if (event.kind === 'release' && showsUnpublished) leaseUse.add(event, clock.wallMs());
  }

  #hotKeysOf(event: Pick<ObservedEvent, 'reports' | 'resource'>): HotKeys | undefined {
    const { coverage, hotKeys } = this.#state;
    if (coverage.isMeasuredHere(event)) return hotKeys;
    return coverage.isUnpublished(event) ? hotKeys.unpublished : undefined;
  }

  #note(event: Exclude<ObservedEvent, DroppedEvent>): void {
    const state = this.#state;
    if (event.kind !== 'unwatched')
      state.note(state.lockOf(event.key), entryOfObserved(event, state.clock.wallMs()), event.key);
  }

  #noteLeaseUse({ resource, library, renewals, peakUse = 0 }: ReleaseEvent): void {
    if (peakUse <= TROUBLE_LIMITS.nearLease) return;
    const record = this.#state.coverage.of(resource);
    const isPunctual = Boolean(renewals) && peakUse <= (PUNCTUAL_USE.get(library ?? record.library) ?? 0);
    record.nearLeaseMs[isPunctual ? 'punctual' : 'other'] = this.#state.clock.monoMs();
  }
}
