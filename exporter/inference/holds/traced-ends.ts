import type { Cause } from '../../findings/causes.js';
import { observedParty, type ShownFinding, showFinding } from '../../findings/shown-finding.js';
import type { TimelineEntry } from '../../findings/timeline.js';
import { US_PER_MS } from '../../model/basics.js';
import type { ExpiredEvent, TimeSpan } from '../../model/events.js';
import { namedHolder } from '../../model/named-holder.js';
import type { LateCommand, TracedEvent, UnreleasedEvent } from '../../model/traced-events.js';
import { STALL_MS } from '../../sources/keys/disturbances.js';
import { cameBack, type HoldFacts, isDropped, isProvenByCommand } from '../../store/losses/outcome.js';
import type { UnreleasedHold } from '../../store/losses/unreleased-hold.js';
import type { UnreleasedHolds } from '../../store/losses/unreleased-holds.js';
import type { StoreState } from '../../store/state.js';
import { TRACE_LAG_MS } from '../../store/watch/unknown-ends.js';

interface TracedEndsContext {
  readonly state: StoreState;
  readonly unreleased: UnreleasedHolds;
  readonly isMutex: (end: ExpiredEvent) => boolean;
  readonly lastStallOf: (key: string) => TimeSpan | undefined;
  /** Called when a holder's command, sent after its lock was gone, has proven that the lock was lost. */
  readonly onProven: (resource: string) => void;
}

type OfKind<Kind> = TracedEvent & UnreleasedEvent & { readonly kind: Kind };

/**
 * Collects evidence from MONITOR about holds that ended without a release: the expiry or removal of the key, any late
 * renewal or release by the holder, and the end of the wait for such a command.
 */
export class TracedEnds {
  readonly #context: TracedEndsContext;
  /** Expiries that MONITOR has shown and change notifications have not shown yet, oldest first. */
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
   * Lets expiries be counted that only MONITOR has shown, as when a waiter took the lock before the exporter could read
   * the key. Each expiry first waits a few seconds for the reader of change notifications, because only that reader
   * knows whether a Redis stall or a failover caused it.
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
    // Only continuous MONITOR can confirm how a hold ended. A temporary MONITOR session has missed part of the hold.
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
    // A release without a token disproves a guessed library, because every library that the exporter can guess sends
    // its token.
    const isGuessWrong = hold.details.isLibraryGuessed && by === 'release' && late.proof === 'connection';
    const details: Partial<ShownFinding> = {
      ...(isGuessWrong && { library: null }),
      cause: causeOfLateCommand(late, lastStallOf(late.key), state.clock.monoMs()),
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
    // If this command is the first to prove the loss, upgrade the hold from likely lost to proven lost.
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
    // Count the failed release only under continuous MONITOR. Temporary sessions report failed releases but not
    // successful ones, which would distort the failure rate.
    if (isProven && event.streamMode === 'always' && coverage.isMeasuredHere(event))
      metrics.recordEvent({ ...event, holdMs: undefined });
    unreleased.add(hold, {
      details: {
        trace: { ...trace, releasedUs: event.serverUs, ...(event.isPlainDelete && { isPlainDelete: true }) },
        suspectUntilUs: event.serverUs,
      },
      parties,
      // Measure the hold up to this release only if it is proven to be the holder's. Otherwise another thread may have
      // sent it, and an overstated hold time could page.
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

/**
 * The fields of an expiry that MONITOR gives more precisely than change notifications: exact times, and the holder's
 * address.
 */
function exactFields(end: ExpiredEvent, finding: ShownFinding): Partial<ShownFinding> {
  const { source, library, holder, suspectFromUs, hold } = showFinding(
    { ...end, lock: finding.lock },
    finding,
  );
  return { source, library, holder, suspectFromUs, hold };
}

/**
 * Decides why a lock was lost. An expiry is blamed on slow work if the lock was never renewed and Redis did not stall.
 * If it was renewed, the cause is `unknown`, because MONITOR cannot show why the renewals stopped.
 */
function causeOfLateCommand(late: LateCommand, stall: TimeSpan | undefined, nowMs: number): Cause {
  const { endedBy, isOverwritten, end, serverUs } = late;
  if (endedBy === 'removed') return isOverwritten ? 'overwritten' : 'deleted';
  const lateMs = (serverUs - end.serverUs) / US_PER_MS;
  const endMs = nowMs - lateMs;
  // Redis stalled during the lease. Blame the stall only if it was long enough to explain the holder's delay. Otherwise
  // the holder may have been slow, or may have met several stalls.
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
  return {
    kind,
    source,
    outcome,
    reason,
    serverUs,
    serverId,
    atMs,
    spanMs,
    owner,
    app,
    address,
    ...namedHolder(ownerInfo),
  };
}
