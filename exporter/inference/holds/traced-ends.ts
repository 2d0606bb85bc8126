import type { Cause } from '../../findings/causes.js';
import { observedParty, type ShownFinding, showFinding } from '../../findings/shown-finding.js';
import type { TimelineEntry } from '../../findings/timeline.js';
import { US_PER_MS } from '../../model/basics.js';
import type { ExpiredEvent, TimeSpan } from '../../model/events.js';
import type { LateCommand, TracedEvent, UnreleasedEvent } from '../../model/traced-events.js';
import { STALL_MS } from '../../sources/keys/disturbances.js';
import type { StoreState } from '../../store/state.js';
import type { UnreleasedHold } from '../../store/unreleased/hold.js';
import { cameBack, type HoldFacts, isDropped, isProvenByCommand } from '../../store/unreleased/outcome.js';
import type { UnreleasedHolds } from '../../store/unreleased/unreleased-holds.js';
import { TRACE_LAG_MS } from './unknown-ends.js';

interface TracedEndsContext {
  readonly state: StoreState;
  readonly unreleased: UnreleasedHolds;
  readonly isMutex: (end: ExpiredEvent) => boolean;
  readonly lastStallOf: (key: string) => TimeSpan | undefined;
  /** Called when a late command has proven a loss. */
  readonly onProven: (resource: string) => void;
}

type OfKind<Kind> = TracedEvent & UnreleasedEvent & { readonly kind: Kind };

/** Turns the trace's events from the end of a hold on into evidence about that hold. */
export class TracedEnds {
  readonly #context: TracedEndsContext;
  /** Expiries that only the trace has shown so far, the oldest first. */
  #unsettled: { readonly hold: UnreleasedHold; readonly end: ExpiredEvent; readonly dueMs: number }[] = [];

  constructor(context: TracedEndsContext) {
    this.#context = context;
  }

  apply(event: TracedEvent & UnreleasedEvent): void {
    const { unreleased } = this.#context;
    const wasStranded = 'isStranded' in event && event.isStranded === true;
    const hold = unreleased.holdOf(event.end, { isDrop: wasStranded });
    unreleased.add(hold, { end: event.end, facts: { wasStranded, wasEvicted: event.isEvicted === true } });
    switch (event.kind) {
      case 'ended':
        this.#ended(hold, event);
        break;
      case 'lost':
        if (event.endedBy === 'expired') this.#expired(hold, event.end);
        this.#cameBack(hold, event);
        break;
      case 'renew':
      case 'release':
        this.#sentLate(hold, event);
        break;
      case 'wait_ended':
        this.#waitEnded(hold, event);
        break;
      default:
        event satisfies never;
    }
  }

  /**
   * Settles the expiries that the watch has not shown, as when a waiter took the lock before it could be read. The watch
   * gets some seconds to come first, because only it knows of a stall or a failover.
   */
  tick(nowMs: number): void {
    const expiries = this.#unsettled;
    this.#unsettled = expiries.filter(({ dueMs }) => dueMs > nowMs);
    for (const { hold, end, dueMs } of expiries)
      if (dueMs <= nowMs && !isDropped(hold.facts) && !hold.facts.isExpirySettled)
        this.#context.unreleased.add(hold, { end, facts: { isExpirySettled: true } });
  }

  #ended(hold: UnreleasedHold, { end, endedBy, streamMode }: OfKind<'ended'>): void {
    const { state, unreleased } = this.#context;
    hold.details = { trace: { holder: 'awaited' }, ...hold.details };
    // A window misses a part of the hold, so it confirms no end.
    if (streamMode !== 'always') return;
    if (endedBy === 'removed') {
      unreleased.add(hold, { end, facts: { wasRemoved: true } });
      return;
    }
    this.#expired(hold, end);
    if (!hold.facts.isExpirySettled)
      this.#unsettled.push({ hold, end, dueMs: state.clock.monoMs() + TRACE_LAG_MS });
  }

  #expired(hold: UnreleasedHold, end: ExpiredEvent): void {
    const facts = { hasExpired: true, mayBeRelease: end.mayBeRelease };
    const parties = hold.finding?.kind === 'expired' ? exactFields(end, hold.finding) : undefined;
    this.#context.unreleased.add(hold, { end, facts, parties });
  }

  #factsOf({ proof, isOnlySender = false, end }: LateCommand): Partial<HoldFacts> {
    return {
      hasLateCommand: true,
      hasLateToken: proof === 'token',
      isOnlySender: proof !== 'token' && isOnlySender && this.#context.isMutex(end),
    };
  }

  #cameBack(hold: UnreleasedHold, late: LateCommand & { readonly kind: 'lost' }): void {
    const { state, unreleased, lastStallOf, onProven } = this.#context;
    const { by, end } = late;
    const facts = this.#factsOf(late);
    if (!cameBack({ ...hold.facts, ...facts })) return;
    const isProven = isProvenByCommand({ ...hold.facts, ...facts });
    if (isProven) onProven(hold.resource);
    state.note(hold.lock, entryOfLate(late, state.clock.wallMs(), { isProven }), late.key);
    // Every library that can be guessed releases by its token.
    const isGuessWrong = hold.details.isLibraryGuessed && by === 'release' && late.proof === 'connection';
    const details: Partial<ShownFinding> = {
      ...(isGuessWrong && { library: null }),
      cause: causeOfLoss(late, lastStallOf(late.key), state.clock.monoMs()),
      ...(isProven && { provenBy: by }),
      trace: { holder: 'came_back', by, backUs: late.serverUs },
      ...(by === 'release' && { suspectUntilUs: late.serverUs }),
    };
    unreleased.add(hold, { end, late, facts, details, parties: nextHolder(late) });
  }

  #sentLate(hold: UnreleasedHold, event: OfKind<'renew' | 'release'> & LateCommand): void {
    const { state, unreleased } = this.#context;
    const { metrics, coverage, clock } = state;
    const isProven = isProvenByCommand({ ...hold.facts, ...this.#factsOf(event) });
    // An earlier command has made the loss only likely.
    if (isProven && !isProvenByCommand(hold.facts))
      this.#cameBack(hold, { ...event, kind: 'lost', by: event.kind });
    if (isProven) metrics.tracedLosses.record(event);
    state.note(hold.lock, entryOfLate(event, clock.wallMs(), { isProven }), event.key);
    const trace = { ...hold.details.trace, holder: 'came_back' } as const;
    const parties = nextHolder(event);
    if (event.kind === 'renew') {
      unreleased.add(hold, { details: { trace }, parties });
      return;
    }
    // A window sees the failed releases but not the successful ones, so it counts none.
    if (isProven && event.streamMode === 'always' && coverage.isMeasuredHere(event))
      metrics.recordEvent({ ...event, holdMs: undefined });
    unreleased.add(hold, {
      details: {
        trace: { ...trace, releasedUs: event.serverUs, ...(event.isPlainDelete && { isPlainDelete: true }) },
        suspectUntilUs: event.serverUs,
      },
      parties,
      // Without proof the release may be another thread's, and too long a hold time can page.
      released: isProven ? event : event.end,
    });
  }

  #waitEnded(hold: UnreleasedHold, event: OfKind<'wait_ended'>): void {
    const { unreleased } = this.#context;
    const { end, holder, serverUs: untilUs } = event;
    const details = hold.details.trace?.holder === 'came_back' ? {} : { trace: { holder, untilUs } };
    const facts = { wasTraceOff: event.wasTraceOff === true };
    unreleased.add(hold, { ...(event.endedBy === 'expired' && { end }), facts, details, isWaitOver: true });
    if (event.isUntraced)
      unreleased.add(hold, { end: { ...end, source: 'watch' }, facts: { isUntraced: true } });
  }
}

/** The fields of an expiry that the trace knows better than the watch: exact times, and the holder's address. */
function exactFields(end: ExpiredEvent, finding: ShownFinding): Partial<ShownFinding> {
  const { source, library, holder, suspectFromUs, hold } = showFinding(
    { ...end, lock: finding.lock },
    finding,
  );
  return { source, library, holder, suspectFromUs, hold };
}

/** An expiry without a renewal or a stall is blamed on slow work. The trace cannot show why renewals stopped. */
function causeOfLoss(late: LateCommand, stall: TimeSpan | undefined, nowMs: number): Cause {
  const { endedBy, isOverwritten, end, serverUs } = late;
  if (endedBy === 'removed') return isOverwritten ? 'overwritten' : 'deleted';
  const lateMs = (serverUs - end.serverUs) / US_PER_MS;
  const endMs = nowMs - lateMs;
  // A holder that is later than the stall was long may have been slow, or may have met several stalls.
  if (stall && stall.fromMs < endMs && stall.untilMs > endMs - (end.leaseMs ?? 0))
    return lateMs <= stall.untilMs - stall.fromMs + STALL_MS ? 'stall' : 'unknown';
  return end.renewals ? 'unknown' : 'slow_work';
}

function nextHolder({ next, serverUs }: LateCommand): Partial<ShownFinding> | undefined {
  if (next === undefined) return undefined;
  const other = { ...observedParty(next), grantUs: next.serverUs < serverUs ? next.serverUs : undefined };
  return { other, others: [other] };
}

function entryOfLate(
  event: LateCommand,
  atMs: number,
  { isProven }: { readonly isProven: boolean },
): TimelineEntry {
  const { kind, source, serverUs, serverId, owner, ownerInfo, address, library: app, holdMs: spanMs } = event;
  const outcome = event.kind === 'lost' ? event.by : event.outcome;
  const reason = kind === 'lost' && !isProven ? 'by_connection' : undefined;
  return { kind, source, outcome, reason, serverUs, serverId, atMs, spanMs, owner, app, address, ownerInfo };
}
