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
import type { HoldsContext } from '../../store/watch/watched-holds.js';
import type { TraceReach } from './trace-reach.js';
import { TracedEnds } from './traced-ends.js';
import type { WrongTokens } from './wrong-tokens.js';

interface TracedContext extends HoldsContext {
  readonly reach: TraceReach;
  readonly wrongTokens: WrongTokens;
  /**
   * Whether `--discover` cannot distinguish the resource's keys from ordinary data: they are not named like locks, and
   * are deleted without a check of their value.
   */
  readonly isDeletedLikeData: (resource: string) => boolean;
}

/**
 * Records the lock events seen in MONITOR in the metrics and state of one monitored database. It skips events that our
 * lock client reports itself. MONITOR runs either continuously (`always`), or in "windows": temporary sessions that
 * wait for the holder of an expiring lock.
 */
export class TracedHolds {
  readonly #context: TracedContext;
  readonly ends: TracedEnds;

  constructor(context: TracedContext) {
    this.#context = context;
    this.ends = new TracedEnds({
      state: context.state,
      unreleased: context.events.unreleased,
      isMutex: (end) => this.#isMutex(end),
      lastStallOf: (key) => context.state.sampling?.watch?.lastStallOf(key),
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
    // MONITOR has shown how this hold ended, so it must not be counted as having an unknown outcome. The exception is
    // an eviction seen in a window: windows do not count evictions, so that hold would not be counted at all.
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

  /**
   * Handles a hold of our lock client that MONITOR saw end without a release. It is counted unless the client's own
   * report explains the end.
   */
  #endOfClient(event: TracedEvent & UnreleasedEvent): void {
    const { state } = this.#context;
    const { marked } = this.#context.events;
    const { delivery, hasClient } = state.coverage.of(event.resource);
    const reported = marked.reportedOf(event);
    if (reported === 'end' || (reported === 'given_up' && event.kind !== 'lost')) return;
    if ('proof' in event && marked.isJudgedByHolder(event) && !state.losses.isConfirmed(event.owner)) return;
    // The client has not reported this lost hold, so check whether its reports arrive at all. The regular check covers
    // only one grant of a resource at a time, and may have missed a client that seldom takes the lock.
    if (event.kind === 'lost' && reported === 'nothing' && event.owner !== undefined && !delivery.isUnheard)
      state.reports.await(delivery, event.owner, state.clock.monoMs());
    // A late command counts only if it has the hold's token, because our lock client always sends the token. Other
    // events count if the end is already recorded, or if the key was removed and no client reports on this resource.
    const isRemoved = event.endedBy === 'removed' && reported === 'nothing' && !hasClient;
    const counts = 'proof' in event ? event.proof === 'token' : isRemoved || this.#isEndRecorded(event);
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
    if (!mayBeRelease || this.#isEndRecorded(event)) this.ends.apply(event);
  }

  /**
   * Whether this hold is already recorded as ended without a release. A lock with `holdAtLeastMs` may be left to expire
   * after its release, and only change notifications, not MONITOR, can distinguish that from a real expiry.
   */
  #isEndRecorded({ key, owner }: UnreleasedEvent): boolean {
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
    // Count an extra DEL without a token as an unknown outcome too. Of two such DELs for one hold, the first may have
    // freed the lock while its holder was still working.
    if (release.isPlainDelete) metrics.countUnknownEnd(resource);
    coverage.of(resource).unmatchedMs = clock.monoMs();
    if (cause === 'wrong_token' && policies.of(resource).kind !== 'cron') wrongTokens.add(release);
  }

  /**
   * Records that a holder used its token again after its own release, while someone else had the lock. This does not
   * prove a loss, because a forgotten timer may have sent the command after the work was done.
   */
  #countEarlyRelease({ resource, released, next, by, serverUs: backUs }: EarlyRelease): void {
    const { events, reach } = this.#context;
    if (reach.isMisread(resource)) return;
    const end = events.admit(released);
    const hold = events.unreleased.holdOf(end);
    const other = observedParty(next);
    // The hold time was already counted at the release.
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

  /**
   * Whether the key is used as a mutex. Only then may a late release without a token page, if it comes on the
   * connection that took the lock. With other keys, a late DEL does not mean that the holder was still working.
   */
  #isMutex(end: ExpiredEvent | ReleaseEvent): boolean {
    const { uses, policies } = this.#context.state;
    if (this.#context.isDeletedLikeData(end.resource)) return false;
    return ['mutex', 'try'].includes(policies.of(end.resource).kind) && uses.ofEvent(end).use === 'mutex';
  }
}
