import { lockId } from '../../../contract/lock-id.js';
import { entryOfObserved } from '../../findings/timeline.js';
import type { ConnectionWatch } from '../../inference/connections/connection-watch.js';
import type { TraceReach } from '../../inference/holds/trace-reach.js';
import { UnknownEnds, type UnknownEndsContext } from '../../inference/holds/unknown-ends.js';
import { WrongTokens } from '../../inference/holds/wrong-tokens.js';
import { libraryById } from '../../libraries/all.js';
import { lateHolderSigns } from '../../libraries/late-holder.js';
import type {
  DroppedEvent,
  ExpiredEvent,
  Observation,
  ObservedEvent,
  ReleaseEvent,
} from '../../model/events.js';
import { PUNCTUAL_USE } from '../../model/late-renewals.js';
import type {
  CallEvent,
  TraceAnswer,
  TracedEvent,
  UnmatchedRelease,
  UnreleasedEvent,
} from '../../model/traced-events.js';
import { TROUBLE_LIMITS } from '../../model/verdict.js';
import type { KnownKey } from '../../sources/keys/known-key.js';
import type { HotKeys } from '../hot/hot-locks.js';
import type { Coverage } from '../records/coverage.js';
import { UnreleasedHolds, type UnreleasedHoldsContext } from '../unreleased/unreleased-holds.js';
import type { RefusedCallers } from '../uses/refused-callers.js';
import type { Uses } from '../uses/uses.js';

export interface ObservedHoldsContext
  extends Omit<UnreleasedHoldsContext, 'isMutex' | 'onProven' | 'isMeasured'>,
    Pick<UnknownEndsContext, 'tracedSinceUs'> {
  readonly store: string;
  readonly hotKeys: HotKeys;
  readonly coverage: Coverage;
  readonly uses: Uses;
  readonly refused: RefusedCallers;
  readonly heldKey: (key: string) => KnownKey | undefined;
  readonly reach: TraceReach;
  readonly isDeletedLikeData: (resource: string) => boolean;
  readonly connections: () => ConnectionWatch | undefined;
}

/**
 * Counts the holds that our lock client does not report, from the periodic SCAN, change notifications and MONITOR.
 * While MONITOR shows all commands for a key, only its events count for that key, so that no hold counts twice. Holds
 * that end without a release are passed to {@link UnreleasedHolds}.
 */
export class ObservedHolds {
  readonly #context: ObservedHoldsContext;
  readonly unreleased: UnreleasedHolds;
  readonly wrongTokens = new WrongTokens();
  readonly #unknownEnds: UnknownEnds;
  #last: { readonly key: string; readonly lock: string } | undefined;

  constructor(context: ObservedHoldsContext) {
    this.#context = context;
    this.unreleased = new UnreleasedHolds({
      ...context,
      meaningOf: (expiry) => (this.#hadWrongToken(expiry) ? 'meant' : context.meaningOf(expiry)),
      isMutex: (expiry) => this.#isMutex(expiry),
      isMeasured: (end) => this.#isMeasured(end),
      onProven: (resource) => context.reach.lost(resource),
    });
    this.#unknownEnds = new UnknownEnds({
      ...context,
      count: context.metrics.countUnknownEnd,
      onReleased: (release, { isTraced }) => {
        context.metrics.recordObserved(release);
        context.uses.observed(release);
        this.#learn(release);
        if (!isTraced) this.#count(release);
      },
    });
  }

  /**
   * Runs the delayed checks: whether a release proves its holder alive, and whether a hold's outcome stays unknown.
   * Call it every second.
   */
  tick(nowMs: number): void {
    this.unreleased.tick(nowMs);
    this.#unknownEnds.tick(nowMs);
  }

  /** Applies a change of a lock that was found through a change notification or the periodic SCAN. */
  read(event: ObservedEvent, trace: TraceAnswer): void {
    const { clock, metrics, coverage, reach, hotKeys } = this.#context;
    const record = coverage.of(event.resource);
    // An unknown end has the time of the last reading, which may be from before the stream that shows the release.
    const change = (event.kind === 'unwatched' && event.early?.release) || event;
    const isTraced = reach.covers(change, trace.tracedSinceUs);
    const hadWrongToken = event.kind === 'expired' && this.#hadWrongToken(event);
    if (!hadWrongToken) this.#context.uses.observed(event);
    this.unreleased.changeRead(event);
    const connections = this.#connectionsFor(event);
    if (connections?.state === 'ok') metrics.countOverruns(event.resource, 0);
    // A new counter stays at 0 for `--first-increment-hold`, which would delay the failover's page. Without the trace it
    // is not created early, because a `lost_total` of 0 would claim that late holders are seen.
    if (event.kind === 'acquire' && event.hasReplicas && record.sources?.includes('trace'))
      metrics.countDropped(event.resource, 'failover', 0);
    if (event.kind === 'release') this.#learn(event);
    if (event.kind === 'unwatched' && event.hasEnded) {
      const early = trace.mayExplain ? event.early : undefined;
      this.#unknownEnds.add(event, isTraced ? trace.tracedSinceUs : undefined, clock.monoMs(), early);
    }
    if (event.kind === 'unwatched' && event.lapse) {
      const isOverdue = event.lapse.openMs > this.#context.uses.ofEvent(event).habit.longestMs;
      this.unreleased.mayHaveExpired(this.#lockOf(event.key), event.lapse.expiry, { ...trace, isOverdue });
    }
    if (event.kind === 'dropped') this.#dropped(event, trace);
    else if (event.kind === 'expired') {
      const lock = this.#lockOf(event.key);
      if (!isTraced && this.#isMeasured(event)) hotKeys.applyWatched(event, lock, clock.monoMs());
      this.unreleased.expiryRead(
        lock,
        event,
        { ...trace, isFollowed: isTraced || trace.isFollowed },
        connections,
      );
      if (!event.mayBeRelease && !event.disturbedBy && !hadWrongToken) record.ended('expired');
    } else if (!isTraced) this.#count(event);
  }

  traced(event: TracedEvent): void {
    const { findings, reach } = this.#context;
    const { resource } = event;
    if (event.streamMode === 'always') reach.reached(event.serverId, event.serverUs);
    const isWindow = event.streamMode !== 'always';
    // A window does not count an eviction, which therefore stays an unknown end of the watch.
    if (event.kind === 'release' || (event.kind === 'ended' && !(isWindow && event.isEvicted)))
      this.#unknownEnds.traced(event);
    if (event.kind === 'release' || event.kind === 'renew') this.wrongTokens.acquit(event);
    if ('isKnownByConnection' in event && event.kind === 'release' && !isWindow)
      reach.released(resource, () => event.isKnownByConnection === true && this.#isMutex(event));
    if ('end' in event) this.#afterEnd(event);
    else if (event.kind === 'unmatched_release') this.#countUnmatched(event);
    else if (isWindow && event.kind === 'release') return;
    else if ('attempts' in event) {
      if (reach.knowsCalls(resource) && this.#isMeasured(event)) this.#countCall(event);
    } else if (event.kind === 'blind_spot') {
      if (event.hides === 'calls') reach.callsUnknown(resource);
      else if (event.hides === 'holds') reach.misread(resource);
      else reach.tokenless(resource);
    } else if (event.kind === 'acquire') {
      reach.granted(resource, { isCounted: this.#isMeasured(event) });
      findings.holderSeen(event);
      if (!reach.isMisread(resource)) this.#count(event);
    } else if (event.kind !== 'unwatched' && !reach.isMisread(resource)) this.#count(event);
  }

  /** Counts an expiry only if Redis's connections show that its holder lives, and if it is still `isUnexplained` then. */
  countIfAlive(expiry: ExpiredEvent, trace: TraceAnswer, isUnexplained: () => boolean): void {
    if (expiry.mayBeRelease || expiry.disturbedBy) return;
    this.#connectionsFor(expiry)?.ask(expiry.lastWrite, (evidence) => {
      if (evidence !== 'open' || !isUnexplained()) return;
      this.unreleased.expiryRead(this.#lockOf(expiry.key), expiry, trace, {
        ask: (_, answer) => answer(evidence),
      });
    });
  }

  knowsEnd({ key, owner }: Observation): boolean {
    return this.unreleased.countedOf(this.#lockOf(key), owner) !== undefined;
  }

  /** Whether the calls, hold time and renewals of this hold count here, and not where its lock client reports them. */
  #isMeasured({ reports, resource }: Pick<Observation, 'reports' | 'resource'>): boolean {
    return reports !== 'yes' || this.#context.coverage.of(resource).hearing.standsIn;
  }

  /** Whether a release on the connection of the grant may page. A holder of other keys need not be at work. */
  #isMutex(end: ExpiredEvent | ReleaseEvent): boolean {
    const { uses, kindOf } = this.#context;
    if (this.#context.isDeletedLikeData(end.resource)) return false;
    return ['mutex', 'try'].includes(kindOf(end.resource)) && uses.ofEvent(end).use === 'mutex';
  }

  #hadWrongToken(expiry: ExpiredEvent): boolean {
    return this.wrongTokens.expired(expiry, this.#context.clock.monoMs());
  }

  #countUnmatched(release: UnmatchedRelease): void {
    const { metrics, reach, kindOf, coverage, clock } = this.#context;
    const { resource, cause } = release;
    if (reach.isMisread(resource)) return;
    metrics.countUnmatched(resource, cause);
    // Of two plain DELs for one hold, the first may have freed the lock during the work.
    if (release.isPlainDelete) metrics.countUnknownEnd(resource);
    coverage.of(resource).unmatchedMs = clock.monoMs();
    if (cause === 'wrong_token' && kindOf(resource) !== 'cron') this.wrongTokens.add(release);
  }

  #learn(release: ReleaseEvent): void {
    const { coverage, clock } = this.#context;
    const record = coverage.of(release.resource);
    record.ended('released');
    if (release.holdMs !== undefined) record.measured(release.holdMs, clock.monoMs());
  }

  #noteLeaseUse({ resource, library, renewals, peakUse = 0 }: ReleaseEvent): void {
    if (peakUse <= TROUBLE_LIMITS.nearLease) return;
    const record = this.#context.coverage.of(resource);
    const isPunctual = Boolean(renewals) && peakUse <= (PUNCTUAL_USE.get(library ?? record.library) ?? 0);
    record.nearLeaseMs[isPunctual ? 'punctual' : 'other'] = this.#context.clock.monoMs();
  }

  #noteRefusal(call: CallEvent): void {
    const { uses, refused, heldKey, clock } = this.#context;
    const held = heldKey(call.key);
    refused.refused(call, held ? uses.ofKey(held) : uses.ofEvent(call), clock.monoMs());
  }

  #countCall(call: CallEvent): void {
    const { key, resource, attempts, outcome } = call;
    const granted = Number(outcome === 'acquired');
    const { metrics, hotKeys, clock } = this.#context;
    metrics.tracedCalls.record(call);
    if (outcome !== 'acquired') this.#noteRefusal(call);
    hotKeys.applyTraced(
      this.#lockOf(key),
      resource,
      { granted, refused: attempts - granted },
      clock.monoMs(),
    );
  }

  /**
   * Returns the tracker of Redis's client connections if they can show that this lock's holder is alive. They cannot if
   * the key may be meant to expire, or if the lock library's connections do not close when the holder exits.
   */
  #connectionsFor(event: ObservedEvent): ConnectionWatch | undefined {
    const { resource, library } = event;
    const connections = this.#context.connections();
    if (connections === undefined || this.#context.kindOf(resource) !== 'mutex') return undefined;
    const isJudged = this.#context.uses.isNormallyReleased(event);
    return isJudged && lateHolderSigns(libraryById(library)).connections ? connections : undefined;
  }

  #dropped(event: DroppedEvent, { isFollowed }: TraceAnswer): void {
    const { clock, coverage, reach, hotKeys } = this.#context;
    const { resource, library, holdMs = 0, outageMs } = event;
    const record = coverage.of(resource);
    const lock = this.#lockOf(event.key);
    if (this.#isMeasured(event)) hotKeys.applyWatched(event, lock, clock.monoMs());
    const awaitsToken =
      isFollowed && lateHolderSigns(libraryById(library)).token && reach.knowsTokens(resource);
    this.unreleased.dropped(lock, event, {
      isNormallyReleased: this.#context.uses.isNormallyReleased(event),
      mayHaveFinished: outageMs !== undefined && record.mayEndWithin(holdMs, outageMs),
      awaitsToken,
    });
  }

  #count(event: Exclude<ObservedEvent, ExpiredEvent | DroppedEvent>): void {
    const { clock, metrics, reach, hotKeys, leaseUse, note, coverage } = this.#context;
    if (!this.#isMeasured(event)) {
      if (
        coverage.of(event.resource).hearing.isUnheard &&
        event.kind !== 'unwatched' &&
        event.source !== 'sweep'
      )
        note(this.#lockOf(event.key), entryOfObserved(event, clock.wallMs()), event.key);
      return;
    }
    if (event.source === 'trace' && reach.isPartial) metrics.recordAsWatched(event);
    else metrics.recordEvent(event);
    if (event.kind === 'acquire' && event.source !== 'sweep') this.#context.refused.granted(event.key);
    if (event.kind === 'release') {
      leaseUse.add(event, clock.wallMs());
      this.#noteLeaseUse(event);
      this.#context.refused.released(event.key, event.holdMs ?? 0, clock.monoMs());
    }
    // Keep events from the periodic SCAN out of hot locks and timelines, because SCAN misses holds and their start
    // times. An event with a lease is kept: it ends a hold that change notifications had shown.
    if (event.source === 'sweep' && event.leaseMs === undefined) return;
    const lock = this.#lockOf(event.key);
    hotKeys.applyWatched(event, lock, clock.monoMs());
    if (event.kind !== 'unwatched') note(lock, entryOfObserved(event, clock.wallMs()), event.key);
  }

  #afterEnd(event: TracedEvent & UnreleasedEvent): void {
    const { clock, uses, reach, hotKeys } = this.#context;
    const lock = this.#lockOf(event.key);
    if (event.kind === 'ended' && event.streamMode === 'always' && this.#isMeasured(event))
      hotKeys.applyWatched(event.end, lock, clock.monoMs());
    if (event.kind === 'lost') uses.cameBack(event.end);
    if (event.kind === 'lost' && event.proof === 'token') reach.lostWithToken(event.resource);
    else if (event.kind === 'lost') reach.tokenless(event.resource);
    this.unreleased.traced(lock, event);
  }

  /**
   * Lock id (hash) of a key. The last one is cached, because MONITOR yields two events in a row for one successful
   * acquire.
   */
  #lockOf(key: string): string {
    if (this.#last?.key !== key)
      this.#last = { key, lock: lockId(this.#context.store, Buffer.from(key, 'latin1')) };
    return this.#last.lock;
  }
}
