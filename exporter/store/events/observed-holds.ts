import { entryOfObserved } from '../../findings/timeline.js';
import type { DroppedEvent, ExpiredEvent, ObservedEvent, ReleaseEvent } from '../../model/events.js';
import { PUNCTUAL_USE } from '../../model/late-renewals.js';
import type { RefusedAttempt } from '../../model/traced-events.js';
import { TROUBLE_LIMITS } from '../../model/verdict.js';
import type { HotKeys } from '../hot/hot-locks.js';
import { isBusyElsewhere } from '../hot/store-hot-keys.js';
import type { UnreleasedHolds } from '../losses/unreleased-holds.js';
import type { StoreState } from '../state.js';

/**
 * Counts the holds that the exporter observes in Redis, and that no lock client reports to it. An event's `source` is
 * the periodic scan (`sweep`), change notifications (`watch`) or MONITOR (`trace`).
 */
export class ObservedHolds {
  readonly #state: StoreState;
  readonly #unreleased: UnreleasedHolds;

  constructor(state: StoreState, unreleased: UnreleasedHolds) {
    this.#state = state;
    this.#unreleased = unreleased;
  }

  /**
   * Applies an event when only the periodic scan runs. With change notifications or MONITOR, the code in `store/watch/`
   * calls the single steps below instead.
   */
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

  /** Updates the usage statistics of the event's resource, such as its releases and hold times. */
  learn(event: ObservedEvent): void {
    const { uses, coverage, clock } = this.#state;
    uses.observed(event);
    if (event.kind !== 'release') return;
    const record = coverage.of(event.resource);
    record.ended('released');
    if (event.holdMs !== undefined) record.habits.measured(event.holdMs, clock.wallMs());
  }

  /**
   * Adds an expiry to its resource's statistics. Call it after deciding whether the expiry was intended, so that the
   * expiry is not taken as evidence that such keys normally expire.
   */
  learnExpiry({ resource, mayBeRelease, mayBeMinimumHold, disturbedBy }: ExpiredEvent): void {
    if (!mayBeRelease && !mayBeMinimumHold && !disturbedBy)
      this.#state.coverage.of(resource).ended('expired');
  }

  /** Counts in the hot-lock statistics an acquire attempt that failed because the lock was held. */
  refused(attempt: RefusedAttempt): void {
    const state = this.#state;
    this.#hotKeysOf(attempt)?.applyRefused(state.lockOf(attempt.key), attempt.resource, state.clock.monoMs());
  }

  /** Stops counting a lock as busy in the hot-lock statistics, because its key expired or Redis dropped it. */
  endBusyTime(end: ExpiredEvent | DroppedEvent): void {
    const state = this.#state;
    this.#hotKeysOf(end)?.applyWatched(end, state.lockOf(end.key), state.clock.monoMs());
  }

  /**
   * Counts an event in the metrics and the hot-lock statistics, and adds it to its lock's timeline.
   * @param isPartial the event's source covers only some masters, so update only the series that change notifications
   *   also feed
   */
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
    // Keep scan events out of hot locks and timelines, because a scan misses short holds and the start of each hold.
    // The exception is an event with a lease, because it ends a hold that change notifications had shown.
    if (event.source === 'sweep' && event.leaseMs === undefined) return;
    hotKeys.applyWatched(event, state.lockOf(event.key), clock.monoMs());
    this.#addToTimeline(event);
  }

  /**
   * Counts the busy time of a lock whose resource only some clients report here, as during a move to sidecars. Their
   * reports alone would leave out the hot locks of the other clients.
   */
  countIfPartlyReported(event: ObservedEvent): void {
    const state = this.#state;
    const record = state.coverage.of(event.resource);
    if (event.source === 'watch' && record.hasClient && isBusyElsewhere(state, record))
      state.hotKeys.unpublished.applyWatched(event, state.lockOf(event.key), state.clock.monoMs());
  }

  /** Records that a hold which sidecars measure has ended unread, and drops the hold times that are incomplete now. */
  untimed(resource: string): void {
    const { coverage, clock, metrics } = this.#state;
    const [record, nowMs] = [coverage.of(resource), clock.monoMs()];
    if (!record.hasUntimedHolds(nowMs)) metrics.unpublished.remove(resource);
    record.untimedMs = nowMs;
  }

  #countUnpublished(event: Exclude<ObservedEvent, ExpiredEvent | DroppedEvent>): void {
    const state = this.#state;
    const { clock, metrics, hotKeys, leaseUse, coverage } = state;
    const record = coverage.of(event.resource);
    if (record.delivery.isUnheard || record.delivery.hasUnreleasedEnd) this.#addToTimeline(event);
    if (!coverage.isUnpublished(event)) return;
    hotKeys.unpublished.applyWatched(event, state.lockOf(event.key), clock.monoMs());
    if (event.kind === 'acquire') state.turns.granted(state.lockOf(event.key), event, clock.monoMs());
    if (record.hasUntimedHolds(clock.monoMs())) return;
    metrics.unpublished.record(event);
    if (event.kind === 'release' && record.showsUnpublished) leaseUse.add(event, clock.wallMs());
  }

  #hotKeysOf(event: Pick<ObservedEvent, 'reports' | 'resource'>): HotKeys | undefined {
    const { coverage, hotKeys } = this.#state;
    if (coverage.isMeasuredHere(event)) return hotKeys;
    return coverage.isUnpublished(event) ? hotKeys.unpublished : undefined;
  }

  #addToTimeline(event: Exclude<ObservedEvent, DroppedEvent>): void {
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
