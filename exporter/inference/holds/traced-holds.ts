import { observedParty } from '../../findings/shown-finding.js';
import { countingSource, type ExpiredEvent, type ReleaseEvent } from '../../model/events.js';
import type {
  CallEvent,
  EarlyRelease,
  RefusedAttempt,
  TracedEvent,
  UnmatchedRelease,
  UnreleasedEvent,
} from '../../model/traced-events.js';
import type { HoldsContext } from './context.js';
import { TracedEnds } from './traced-ends.js';

/** Applies the events of the trace. It leaves to our lock client what that reports. */
export class TracedHolds {
  readonly #context: HoldsContext;
  readonly ends: TracedEnds;

  constructor(context: HoldsContext) {
    this.#context = context;
    this.ends = new TracedEnds({
      state: context.state,
      unreleased: context.events.unreleased,
      isMutex: (end) => this.#isMutex(end),
      lastStallOf: context.lastStallOf,
      onProven: (resource) => context.reach.lost(resource),
    });
  }

  apply(traced: TracedEvent): void {
    const { state, events } = this.#context;
    if (traced.kind === 'refused') {
      events.observed.refused(traced);
      return;
    }
    const event = events.admit(traced);
    if (event.reports !== 'yes') {
      if (countingSource(event, state.coverage) === 'trace') this.#count(event);
    } else if ('end' in event)
      events.marked.afterReport(event, () => this.#endOfClient(event), {
        awaitsNote: event.kind !== 'ended',
      });
    else if (!state.coverage.hasClient(event.resource)) this.#count(event);
  }

  #count(event: Exclude<TracedEvent, RefusedAttempt>): void {
    const { state, events, reach, unknownEnds, wrongTokens } = this.#context;
    const { resource } = event;
    const isWindow = event.streamMode !== 'always';
    if (!isWindow) reach.reached(event.serverId, event.serverUs);
    // A window does not count an eviction, which therefore stays an unknown end of the watch.
    if (event.kind === 'release' || (event.kind === 'ended' && !(isWindow && event.isEvicted)))
      unknownEnds.traced(event);
    if (event.kind === 'release' || event.kind === 'renew') wrongTokens.usedAgain(event);
    if ('isKnownByConnection' in event && event.kind === 'release' && !isWindow)
      reach.released(event, () => event.isKnownByConnection === true && this.#isMutex(event));
    if ('end' in event) this.#afterEnd(event);
    else if (event.kind === 'unmatched_release') this.#countUnmatched(event);
    else if (event.kind === 'early_release') this.#countEarlyRelease(event);
    else if (isWindow && event.kind === 'release') return;
    else if ('attempts' in event) this.#countCall(event);
    else if (event.kind === 'blind_spot') {
      if (event.hides === 'calls') reach.callsUnknown(resource);
      else if (event.hides === 'holds') reach.misread(resource);
      else reach.tokenless(resource);
    } else if (event.kind === 'unwatched') reach.leftOpen(event);
    else {
      if (event.kind === 'acquire') {
        reach.granted(resource, { isCounted: state.coverage.isMeasuredHere(event) });
        state.findings.holderSeen(event);
      }
      if (!reach.isMisread(resource)) events.observed.count(event, reach);
    }
  }

  /** Applies the end of a hold of our lock client, unless its report explains that end. */
  #endOfClient(event: TracedEvent & UnreleasedEvent): void {
    const { state } = this.#context;
    const { marked } = this.#context.events;
    const { delivery, hasClient } = state.coverage.of(event.resource);
    const reported = marked.reportedOf(event);
    if (reported === 'end' || (reported === 'given_up' && event.kind !== 'lost')) return;
    // Only one grant of a resource is checked at a time, so a rare client that is not heard may have gone unnoticed.
    if (event.kind === 'lost' && reported === 'nothing' && event.owner !== undefined && !delivery.isUnheard)
      state.reports.await(delivery, event.owner, state.clock.monoMs());
    // The client always sends its token.
    const isRemoved = event.endedBy === 'removed' && reported === 'nothing' && !hasClient;
    const counts = 'proof' in event ? event.proof === 'token' : isRemoved || this.#isWatched(event);
    if (counts) this.#count({ ...marked.asReported(event), end: marked.asReported(event.end) });
  }

  #afterEnd(event: TracedEvent & UnreleasedEvent): void {
    const { state, events, reach } = this.#context;
    if (event.kind === 'ended' && event.streamMode === 'always') events.observed.endBusyTime(event.end);
    if (event.kind === 'lost') {
      state.uses.cameBack(event.end);
      if (event.proof === 'token') reach.lostWithToken(event.resource);
      else reach.tokenless(event.resource);
    }
    const mayBeRelease = event.hasMinimumHold && event.endedBy === 'expired' && !('proof' in event);
    if (!mayBeRelease || this.#isWatched(event)) this.ends.apply(event);
  }

  /** Whether this end is known already. Only the watch can tell an expiry from the end of `holdAtLeastMs`. */
  #isWatched({ key, owner }: UnreleasedEvent): boolean {
    const { state, events } = this.#context;
    return events.unreleased.has(state.lockOf(key), owner);
  }

  #countCall(call: CallEvent): void {
    const { state, reach } = this.#context;
    const { metrics, clock, uses, refused, coverage, sampling } = state;
    const { key, resource, outcome } = call;
    if (!reach.knowsCalls(resource) || !coverage.isMeasuredHere(call)) return;
    metrics.tracedCalls.record(call);
    if (outcome !== 'acquired') {
      const held = sampling?.view.find(key);
      refused.refused(call, held ? uses.ofKey(held) : uses.ofEvent(call), clock.monoMs());
    }
  }

  #countUnmatched(release: UnmatchedRelease): void {
    const { state, reach, wrongTokens } = this.#context;
    const { metrics, policies, coverage, clock } = state;
    const { resource, cause } = release;
    if (reach.isMisread(resource)) return;
    metrics.countUnmatched(resource, cause);
    // Of two plain DELs for one hold, the first may have freed the lock during the work.
    if (release.isPlainDelete) metrics.countUnknownEnd(resource);
    coverage.of(resource).unmatchedMs = clock.monoMs();
    if (cause === 'wrong_token' && policies.of(resource).kind !== 'cron') wrongTokens.add(release);
  }

  /** The command may also be that of a forgotten timer, so its token is no proof of a loss. */
  #countEarlyRelease({ resource, released, next, by, serverUs: backUs }: EarlyRelease): void {
    const { events, reach } = this.#context;
    if (reach.isMisread(resource)) return;
    const end = events.admit(released);
    const hold = events.unreleased.holdOf(end);
    const other = observedParty(next);
    // Its release has counted its length.
    hold.counted.add('length');
    events.unreleased.add(hold, {
      end,
      facts: { hasLateCommand: true },
      details: {
        cause: 'early_release',
        trace: { holder: 'came_back', by, backUs },
        ...(by === 'release' && { suspectUntilUs: backUs }),
      },
      parties: { other, others: [other] },
    });
  }

  /** Whether a release on the connection of the grant may page. A holder of other keys need not be at work. */
  #isMutex(end: ExpiredEvent | ReleaseEvent): boolean {
    const { uses, policies } = this.#context.state;
    if (this.#context.isDeletedLikeData(end.resource)) return false;
    return ['mutex', 'try'].includes(policies.of(end.resource).kind) && uses.ofEvent(end).use === 'mutex';
  }
}
