import { observedParty } from '../../findings/shown-finding.js';
import { entryOfObserved } from '../../findings/timeline.js';
import { libraryById } from '../../libraries/all.js';
import { lateHolderSigns } from '../../libraries/late-holder.js';
import {
  asExpiry,
  type DroppedEvent,
  type ExpiredEvent,
  type ObservedEvent,
  type PossibleExpiry,
} from '../../model/events.js';
import type { TraceAnswer } from '../../model/traced-events.js';
import type { RedisEvents } from '../events/redis-events.js';
import type { OpenConnections } from '../inference-port.js';
import type { StoreState } from '../state.js';
import { LiveHolders } from './live-holders.js';
import type { UnknownEnds } from './unknown-ends.js';

export interface HoldsContext {
  readonly state: StoreState;
  readonly events: RedisEvents;
  readonly unknownEnds: UnknownEnds;
}

/**
 * Records the lock changes that the exporter found by reading keys, after a change notification or in the periodic
 * SCAN. While MONITOR (`trace`) shows all commands for a key, only MONITOR's events are counted for that key, so that
 * no hold counts twice.
 */
export class WatchedHolds {
  readonly #context: HoldsContext;
  readonly liveHolders: LiveHolders;

  constructor(context: HoldsContext) {
    this.#context = context;
    this.liveHolders = new LiveHolders(context.state, context.events.unreleased);
  }

  apply(event: ObservedEvent, trace: TraceAnswer): void {
    const { state, events, unknownEnds } = this.#context;
    const { clock, metrics, coverage, inference } = state;
    const { resource } = event;
    // For a key that was either released or evicted, check whether MONITOR covered the time of the possible release.
    // The event itself has the time of the key's last read, which may be before MONITOR started.
    const change = (event.kind === 'unwatched' && event.early?.release) || event;
    const isTraced = inference?.reach.covers(change, trace.tracedSinceUs) ?? false;
    const hadWrongToken = event.kind === 'expired' && inference?.wrongTokens.expired(event, clock.monoMs());
    if (!hadWrongToken) events.observed.learn(event);
    this.liveHolders.changeRead(event);
    const connections = this.#connectionsFor(event);
    if (connections?.state === 'ok' && connections.pages) metrics.countOverruns(resource, 0);
    // Create the counter of failover losses in advance. A new counter stays at 0 for `--first-increment-hold`, which
    // would delay the page after a failover. Do so only with MONITOR, because a `lost_total` of 0 suggests that the
    // exporter can detect holders that outlive their lock.
    if (event.kind === 'acquire' && event.hasReplicas && coverage.of(resource).sources?.includes('trace'))
      metrics.countLost(resource, 'failover', 0);
    if (event.kind === 'unwatched' && event.hasEnded) {
      const early = trace.mayExplain ? event.early : undefined;
      unknownEnds.add(event, isTraced ? trace.tracedSinceUs : undefined, clock.monoMs(), early);
    }
    if (event.kind === 'unwatched' && event.lapse) this.#mayHaveExpired(event, event.lapse, trace);
    if (event.kind === 'dropped') this.#dropped(event, trace);
    else if (event.kind === 'expired') {
      if (!isTraced) events.observed.endBusyTime(event);
      this.#expired(
        event,
        { ...trace, isFollowed: isTraced || trace.isFollowed },
        connections && this.#afterNote(event, connections),
      );
      if (!hadWrongToken) events.observed.learnExpiry(event);
    } else if (!isTraced) events.observed.count(event);
  }

  /**
   * Records an expiry only if Redis's client connections show that the holder is alive, and `isUnexplained` still
   * returns true after that check.
   */
  applyIfAlive(expiry: ExpiredEvent, trace: TraceAnswer, isUnexplained: () => boolean): void {
    if (expiry.mayBeRelease || expiry.disturbedBy) return;
    const connections = this.#connectionsFor(expiry);
    if (connections === undefined) return;
    this.#afterNote(expiry, connections).ask(expiry.lastWrite, (evidence) => {
      if (evidence === 'open' && isUnexplained())
        this.#expired(expiry, trace, { pages: connections.pages, ask: (_, answer) => answer(evidence) });
    });
  }

  /**
   * Wraps the connection check so that its result waits for any loss report that our lock client has written to Redis
   * (a "note"). Otherwise one loss could raise two alerts.
   */
  #afterNote(expiry: ExpiredEvent, connections: OpenConnections): Pick<OpenConnections, 'ask' | 'pages'> {
    const { state, events } = this.#context;
    if (expiry.reports !== 'yes' || state.sampling?.notes?.state !== 'ok') return connections;
    return {
      pages: connections.pages,
      ask: (lastWrite, answer) =>
        connections.ask(lastWrite, (evidence) =>
          events.marked.afterReport(expiry, () => answer(evidence), { awaitsNote: true }),
        ),
    };
  }

  #expired(
    expiry: ExpiredEvent,
    trace: TraceAnswer,
    connections?: Pick<OpenConnections, 'ask' | 'pages'>,
  ): void {
    const unfollowed = trace.isUnfollowed ? 'unfollowed' : undefined;
    const { events, state } = this.#context;
    const hold = events.unreleased.addExpiry(expiry, trace.isFollowed ? 'awaited' : unfollowed);
    const { resource, library } = expiry;
    const isAwaited = trace.isFollowed && state.inference?.canTrace() === true;
    const awaitsToken = () =>
      isAwaited &&
      !hold.facts.wasTraceOff &&
      state.inference?.reach.knowsTokens({ resource, library }) === true;
    this.liveHolders.check(hold, expiry, { connections, awaitsToken });
  }

  #mayHaveExpired(
    event: ObservedEvent,
    { expiry, openMs }: PossibleExpiry,
    { isFollowed }: TraceAnswer,
  ): void {
    const { state, events } = this.#context;
    const mayHaveExpired = openMs > state.uses.ofEvent(event).habit.longestMs;
    const hold = events.unreleased.holdOf(expiry);
    events.unreleased.add(hold, {
      end: expiry,
      facts: { mayHaveExpired, disturbedBy: expiry.disturbedBy },
      details: isFollowed && mayHaveExpired ? { trace: hold.details.trace ?? { holder: 'awaited' } } : {},
    });
  }

  #dropped(drop: DroppedEvent, { isFollowed }: TraceAnswer): void {
    const { state, events } = this.#context;
    const { resource, cause, failover, rival, holdMs = 0, outageMs } = drop;
    events.observed.endBusyTime(drop);
    const isJudgedHere = !events.marked.isJudgedByHolder(drop);
    const awaitsToken = isJudgedHere && isFollowed && state.inference?.reach.knowsTokens(drop) === true;
    const hadHolder =
      isJudgedHere &&
      state.uses.hadHolder(drop) &&
      state.policies.of(resource).kind === 'mutex' &&
      !drop.mayBeOrphan;
    const mayHaveFinished =
      outageMs !== undefined && state.coverage.of(resource).habits.mayEndWithin(holdMs, outageMs);
    const other =
      rival && observedParty({ ...rival, kind: 'acquire', outcome: 'acquired', isHandover: false });
    const end = asExpiry(drop);
    const hold = events.unreleased.holdOf(end, { isDrop: true });
    hold.endUs = end.serverUs;
    const isNews = !hold.counted.has('lost');
    const entry = entryOfObserved(end, state.clock.wallMs());
    if (isNews) state.note(hold.lock, { ...entry, kind: 'lost', outcome: 'dropped', cause }, drop.key);
    events.unreleased.add(hold, {
      end,
      facts: {
        drop: { cause, failover },
        hadHolder,
        isDropCertain: hadHolder && failover !== 'missing' && failover !== 'not_replicated',
        outlastedFailover: hadHolder && failover === 'not_replicated' && !mayHaveFinished,
        // Wait for MONITOR to show the holder's token only if there was a period without a master, because the holder
        // may have finished its work in that period.
        isUntraced: !awaitsToken || outageMs === undefined,
      },
      details: awaitsToken && isNews ? { trace: hold.details.trace ?? { holder: 'awaited' } } : {},
      parties: other && { other, others: [other] },
    });
  }

  /**
   * Redis's connections, if they can show that this lock's holder is alive. They cannot if the key may be meant to
   * expire, or if the library's connections do not close when the holder exits.
   */
  #connectionsFor(event: ObservedEvent): OpenConnections | undefined {
    const { policies, uses, inference } = this.#context.state;
    const connections = inference?.connections;
    if (connections === undefined || policies.of(event.resource).kind !== 'mutex') return undefined;
    const isJudged = uses.isNormallyReleased(event);
    return isJudged && lateHolderSigns(libraryById(event.library)).connections ? connections : undefined;
  }
}
