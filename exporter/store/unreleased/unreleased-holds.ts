import type { Clock } from '../../../contract/clock.js';
import type { ResourcePolicy } from '../../config/policy.js';
import type { Cause } from '../../findings/causes.js';
import type { Findings } from '../../findings/findings.js';
import type { FindingLog } from '../../findings/log.js';
import { observedParty, type ShownFinding, showFinding } from '../../findings/shown-finding.js';
import { entryOfObserved, type TimelineEntry } from '../../findings/timeline.js';
import type { TraceFacts } from '../../findings/trace-facts.js';
import { CLOSING_MS, type ConnectionWatch } from '../../inference/connections/connection-watch.js';
import { LiveRuns, type RunLimits, runOf } from '../../inference/holds/live-runs.js';
import { TRACE_LAG_MS } from '../../inference/holds/unknown-ends.js';
import type { StoreMetrics } from '../../metrics/recorder.js';
import { US_PER_MS } from '../../model/basics.js';
import {
  asExpiry,
  type ConnectionEvidence,
  type Disturbance,
  type DroppedEvent,
  type ExpiredEvent,
  type FailoverEffect,
  isSameExpiry,
  mayHaveHadNoHolder,
  type ObservedEnd,
  type ObservedEvent,
} from '../../model/events.js';
import { withoutNames } from '../../model/revealed.js';
import type { LateCommand, TraceAnswer, TracedEvent, UnreleasedEvent } from '../../model/traced-events.js';
import type { LeaseUseLog } from '../records/lease-use.js';
import type { ExpiryMeaning } from '../uses/expiry-meaning.js';

const DEFAULT_UNRELEASED_LIMITS = {
  /**
   * Maximum number of (lock, owner) pairs whose latest holds are kept. They are kept because change notifications and
   * MONITOR can both report one hold, and must update the same record.
   */
  owners: 10_000,
  /**
   * Maximum number of expired holds that wait for proof that their holder's process is alive. If the process is dead,
   * the hold waits until it is evicted.
   */
  waiting: 5000,
};
/** Limit of holds kept for one lock and owner, because some libraries reuse tokens. */
const MAX_PER_OWNER = 4;

export type UnreleasedLimits = Partial<typeof DEFAULT_UNRELEASED_LIMITS & RunLimits>;

export interface UnreleasedHoldsContext {
  readonly clock: Pick<Clock, 'monoMs' | 'wallMs'>;
  readonly metrics: StoreMetrics;
  readonly findings: Findings;
  readonly findingLog: FindingLog;
  readonly leaseUse: Pick<LeaseUseLog, 'add'>;
  readonly kindOf: (resource: string) => ResourcePolicy['kind'];
  readonly meaningOf: (expiry: ExpiredEvent) => ExpiryMeaning;
  /** Whether the keys may be data, so that a late command gives only a finding. */
  readonly mayBeData: (resource: string) => boolean;
  readonly isMutex: (expiry: ExpiredEvent) => boolean;
  /** False if the hold's release and length are left to its lock client. Default true. */
  readonly isMeasured?: (end: ObservedEnd) => boolean;
  /** Called when a late command has proven a loss. */
  readonly onProven: (resource: string) => void;
  readonly onGuessedExpiry: (resource: string) => void;
  /** Whether this library is only guessed from the token format. */
  readonly isGuess: (library: string | undefined) => boolean;
  /** Adds an entry to a lock's timeline. */
  readonly note: (lock: string, entry: TimelineEntry, key: string) => void;
}

/** State of one hold of a lock that ended without a release. {@link UnreleasedHolds} explains the states. */
interface UnreleasedHold {
  readonly lock: string;
  readonly resource: string;
  /**
   * Redis server time at which the hold ended. The time from change notifications overrides that from MONITOR, because
   * it is compared with the times at which notifications showed the holder alive.
   */
  endUs: number;
  readonly sinceUs: number;
  isLibraryGuessed: boolean;
  /** As of the time at which the hold ended. */
  readonly meaning: ExpiryMeaning;
  end: 'unconfirmed' | 'expired' | 'meant_to_expire' | 'removed' | 'dropped';
  /** Why Redis dropped the lock, or the stall or failover that preceded its expiry. */
  cause: DroppedEvent['cause'] | Disturbance | undefined;
  /** Set if `cause` is `failover`. */
  failover: FailoverEffect | undefined;
  /**
   * In a failover, the lock was certainly not replicated to the new master, and its work probably lasted until there was
   * one. The hold counts as lost, unless MONITOR on the new master can show whether the holder still uses the lock.
   */
  isLostUnlessTraced: boolean;
  shortenedToMs?: number | undefined;
  /** The hold's expiry is already counted, as expired or as an unknown end. */
  isExpiryCounted: boolean;
  /** The hold is already counted in `lost_total`. */
  isLost: boolean;
  holder: 'unknown' | 'likely_alive' | 'run_alive' | 'proven';
  /** Redis server time at which the holder's process was known to be alive after the expiry. Undefined until then. */
  aliveUs: number | undefined;
  length: 'pending' | 'withheld' | 'counted';
  /** The expiry event, kept to count the hold's length later. Key and holder details are removed. */
  expiry: ObservedEnd | undefined;
  /** Whether MONITOR has shown a command from the holder since the hold ended. Undefined if none is looked for. */
  trace: TraceFacts | undefined;
  /** What CLIENT LIST shows about whether the holder was alive. Undefined until {@link ConnectionWatch} answers. */
  connections: ConnectionEvidence | undefined;
  /**
   * Copy of the finding, without key and holder details. It is used for logging if a flood of findings evicts the
   * original.
   */
  finding: ShownFinding | undefined;
}

/** The facts that decide whether a dropped lock was lost. */
interface DropFacts {
  readonly isNormallyReleased: boolean;
  /** A usual hold of its resource would have ended while there was no master. */
  readonly mayHaveFinished: boolean;
  /** MONITOR runs on the new master, and would recognise the holder by its lock token. */
  readonly awaitsToken: boolean;
}

/** Evidence about a holder, the weakest first. */
const HOLDER_STATES: readonly UnreleasedHold['holder'][] = ['unknown', 'likely_alive', 'run_alive', 'proven'];

/**
 * Decides, for each hold that ended without a release, how it ended and whether its holder was still alive. Change
 * notifications and MONITOR may report the same hold in either order. Both update one record, so the hold counts once
 * and its finding does not depend on the order. A "late" command is one that the holder sends after its lock is gone.
 *
 * `end` begins as `unconfirmed`:
 * - `unconfirmed`: only a short MONITOR session has shown the hold, or its lease ended while change notifications were
 *   interrupted. A short session misses part of the hold, so the end is taken from a change notification, continuous
 *   MONITOR or the holder's late command, whichever comes first.
 * - `expired`: the lease ran out. The hold gets a timeline entry and a finding.
 * - `meant_to_expire`: its resource or library lets healthy holds expire, or the user was already asked whether it
 *   does. The hold gets only the timeline entry.
 * - `removed`: MONITOR showed the key being deleted or overwritten within the lease. This counts as an unknown end,
 *   because somebody other than the holder may have removed it. With change notifications, a removal just before the
 *   expiry looks like an expiry, so the state can still change to one of the two above.
 * - `dropped`: change notifications showed that Redis lost the key (flush, restart, eviction or failover). What MONITOR
 *   shows of the same hold only adds to its finding.
 *
 * `holder` only moves down this list, because stronger evidence wins:
 * - `unknown`: the holder died, or kept working without the lock.
 * - `likely_alive`: its connection sent a late command without a lock token. The finding becomes `likely_lost`.
 * - `run_alive`: its process used any lock after the expiry, or no connection to Redis closed. This counts as an
 *   overrun (work that outlasted its lease), and the finding says so. It is not checked if Redis stalled or failed over
 *   during the hold.
 * - `proven`: it sent a late command with its lock token, or one that nobody else can have sent. The finding
 *   becomes `lost`, whatever the end was.
 * Each kind of evidence has a counter, which is incremented even if stronger evidence came first.
 *
 * `length` says whether the hold's duration is in the metrics:
 * - `pending`: not yet, because MONITOR may still show a late release, which would lengthen the hold.
 * - `withheld`: no, because nothing shows that the holder was alive, and the lease of a killed process is not work
 *   time.
 * - `counted`: yes, because the holder was seen alive, or released late.
 *
 * `trace.holder` says whether MONITOR has shown a late command: `awaited`, then `came_back`, `not_seen` or `unfollowed`
 * (MONITOR could not be kept open for it).
 */
export class UnreleasedHolds {
  readonly #context: UnreleasedHoldsContext;
  readonly #limits: typeof DEFAULT_UNRELEASED_LIMITS;
  readonly runs: LiveRuns;
  /** Holds by lock and owner, the oldest first. */
  readonly #byOwner = new Map<string, UnreleasedHold[]>();
  /**
   * Expired holds that wait for proof that their holder's process outlived the lease, each with the id of that process.
   * The oldest first.
   */
  readonly #waiting = new Map<UnreleasedHold, string>();
  readonly #waitingByRun = new Map<string, Set<UnreleasedHold>>();
  /** Expiries that MONITOR has shown, the oldest first. At `dueMs` each is counted, unless it is by then. */
  #tracedExpiries: { readonly hold: UnreleasedHold; readonly end: ExpiredEvent; readonly dueMs: number }[] =
    [];

  constructor(context: UnreleasedHoldsContext, limits: UnreleasedLimits = {}) {
    this.#context = context;
    this.#limits = { ...DEFAULT_UNRELEASED_LIMITS, ...limits };
    this.runs = new LiveRuns({
      limits,
      onAlive: (run, aliveUs) => this.#runAlive(run, aliveUs),
      onEvicted: () => this.#countEvicted('overruns'),
    });
  }

  /**
   * Counts the expiries that only MONITOR has shown, as when a waiter took the lock before the exporter could read it.
   * Change notifications get some seconds to come first, because only they know of a stall or a failover.
   */
  tick(nowMs: number): void {
    this.runs.tick(nowMs);
    const expiries = this.#tracedExpiries;
    this.#tracedExpiries = expiries.filter(({ dueMs }) => dueMs > nowMs);
    for (const { hold, end, dueMs } of expiries)
      if (dueMs <= nowMs && hold.end !== 'dropped') this.#countExpiry(hold, end, hold.cause !== undefined);
  }

  /** What is counted of this owner's latest hold. Undefined if it is not known to have ended without a release. */
  countedOf(lock: string, owner: string | undefined): { loss: boolean; lateRelease: boolean } | undefined {
    const hold = this.#byOwner.get(`${lock} ${owner}`)?.at(-1);
    return (
      hold && {
        loss: hold.isLost,
        lateRelease: hold.holder === 'proven' && hold.trace?.releasedUs !== undefined,
      }
    );
  }

  /** Passes a change of a lock to {@link LiveRuns}, as possible proof that the holder's process is alive. */
  changeRead(event: ObservedEvent): void {
    const run = runOf(event);
    if (run === undefined) return;
    this.#context.metrics.countOverruns(event.resource, 0);
    this.runs.observed(run, event, this.#context.clock.monoMs());
  }

  /**
   * Counts a lock expiry that a change notification or the periodic SCAN has shown, makes its finding, and begins to
   * check whether the holder is alive.
   * @param connections does that check by Redis's CLIENT LIST; undefined where this method cannot be used for the lock
   */
  expiryRead(
    lock: string,
    expiry: ExpiredEvent,
    { isFollowed, isUnfollowed }: Pick<TraceAnswer, 'isFollowed' | 'isUnfollowed'>,
    connections?: Pick<ConnectionWatch, 'ask'>,
  ): void {
    const hold = this.#holdOf(lock, expiry);
    hold.endUs = expiry.serverUs;
    hold.shortenedToMs = expiry.shortenedToMs;
    if (hold.shortenedToMs !== undefined) this.#amend(hold);
    noteDisturbance(hold, expiry.disturbedBy);
    this.#countExpiry(hold, expiry, mayHaveHadNoHolder(expiry));
    if (isUnfollowed && !isFollowed) hold.trace ??= { holder: 'unfollowed' };
    if (isFollowed) hold.trace ??= { holder: 'awaited' };
    else this.#withholdLength(hold, expiry);
    this.#expire(hold, expiry);
    if (expiry.disturbedBy) {
      this.#amend(hold);
      return;
    }
    const run = runOf(expiry);
    // Do not check whether the holder is alive if the key may be meant to expire, because a live holder would then be
    // normal.
    if (hold.end !== 'expired' || hold.meaning !== 'unreleased') return;
    if (run !== undefined) this.#awaitRun(hold, run);
    connections?.ask(expiry.lastWrite, (evidence) => {
      if (hold.aliveUs !== undefined) return;
      hold.connections = evidence;
      this.#amend(hold);
      if (evidence === 'open') this.#overrun(hold, hold.endUs + CLOSING_MS * US_PER_MS);
    });
  }

  /**
   * Applies a hold whose lease ended while change notifications were interrupted, so it was either released or expired.
   * Only a later command with the holder's token can then prove a loss.
   * @param isOverdue the hold had outlasted every released hold of its resource; otherwise it gets no finding
   */
  mayHaveExpired(
    lock: string,
    expiry: ExpiredEvent,
    { isFollowed, isOverdue }: { readonly isFollowed: boolean; readonly isOverdue: boolean },
  ): void {
    const { clock, findings, findingLog, note } = this.#context;
    const hold = this.#holdOf(lock, expiry);
    noteDisturbance(hold, expiry.disturbedBy);
    if (hold.finding || !isOverdue || mayBeMeant(hold)) return;
    if (isFollowed) hold.trace ??= { holder: 'awaited' };
    hold.end = 'expired';
    note(lock, entryOfObserved(expiry, clock.wallMs()), expiry.key);
    const facts = { certain: false, ...holderFacts(hold) };
    const finding = findings.addEnded({ ...expiry, lock }, facts, clock.wallMs());
    findingLog.write(finding, clock.monoMs());
    hold.finding = withoutNames(finding);
  }

  /**
   * Restores an expired hold from a finding saved before the exporter restarted, so that the finding is updated if the
   * holder comes back.
   */
  restore(finding: ShownFinding, expiry: ExpiredEvent): void {
    Object.assign(this.#holdOf(finding.lock, expiry), {
      end: 'expired',
      length: 'counted',
      ...(finding.failover && { cause: 'failover', failover: finding.failover }),
      finding: withoutNames(finding),
    });
  }

  /**
   * Applies a lock that Redis lost in a flush, restart, eviction or failover. A holder is assumed to have been using it
   * only if the resource is a mutex whose locks are normally released.
   */
  dropped(
    lock: string,
    drop: DroppedEvent,
    { isNormallyReleased, mayHaveFinished, awaitsToken }: DropFacts,
  ): void {
    const { clock, metrics, findings, findingLog, note, kindOf } = this.#context;
    const { cause, failover, rival, resource, key } = drop;
    const end = asExpiry(drop);
    const hold = this.#holdOf(lock, end, 'dropped');
    const other =
      rival && observedParty({ ...rival, kind: 'acquire', outcome: 'acquired', isHandover: false });
    const rivalFacts = other && { other, others: [other] };
    Object.assign(hold, { end: 'dropped', cause, failover, endUs: end.serverUs });
    if (hold.length === 'pending') hold.length = 'withheld';
    if (hold.isLost) {
      this.#amend(hold, rivalFacts);
      return;
    }
    const hadHolder = isNormallyReleased && kindOf(resource) === 'mutex' && !drop.mayBeOrphan;
    if (awaitsToken) hold.trace ??= { holder: 'awaited' };
    hold.isLostUnlessTraced = hadHolder && failover === 'not_replicated' && !mayHaveFinished;
    const isCertain = failover !== 'missing' && failover !== 'not_replicated';
    // The token comes first only if there was a time without a master, in which the holder may have finished.
    const isLeftToToken = awaitsToken && drop.outageMs !== undefined;
    if ((hadHolder && isCertain) || (hold.isLostUnlessTraced && !isLeftToToken)) this.#countLost(hold);
    else if (hadHolder) metrics.countLikelyLost(resource);
    else metrics.countUnknownEnd(resource);
    note(lock, { ...entryOfObserved(end, clock.wallMs()), kind: 'lost', outcome: 'dropped', cause }, key);
    if (mayBeMeant(hold)) return;
    const kind = hold.isLost ? 'lost' : 'likely_lost';
    const facts = { kind, certain: hold.isLost, ...holderFacts(hold), ...rivalFacts } as const;
    const finding = findings.addEnded({ ...end, lock }, facts, clock.wallMs());
    findingLog.write(finding, clock.monoMs());
    hold.finding = withoutNames(finding);
  }

  traced(lock: string, event: TracedEvent & UnreleasedEvent): void {
    const isStranded = 'isStranded' in event && event.isStranded;
    const hold = this.#holdOf(lock, event.end, isStranded ? 'dropped' : undefined);
    if (isStranded && hold.end !== 'dropped')
      Object.assign(hold, { end: 'dropped', cause: 'failover', failover: 'old_master', length: 'withheld' });
    if (event.isEvicted) hold.cause ??= 'eviction';
    switch (event.kind) {
      case 'ended':
        hold.trace ??= { holder: 'awaited' };
        if (event.streamMode !== 'always') break;
        this.#endTraced(hold, event);
        if (hold.end === 'removed') this.#context.metrics.countUnknownEnd(hold.resource);
        else if (event.endedBy === 'expired' && !hold.isExpiryCounted)
          this.#tracedExpiries.push({
            hold,
            end: event.end,
            dueMs: this.#context.clock.monoMs() + TRACE_LAG_MS,
          });
        break;
      case 'lost':
        this.#endTraced(hold, event);
        this.#lose(hold, event);
        break;
      case 'renew':
      case 'release':
        this.#applyLate(hold, event);
        break;
      case 'wait_ended':
        if (hold.trace?.holder !== 'came_back')
          hold.trace = { holder: event.holder, untilUs: event.serverUs };
        this.#withholdLength(hold, event.endedBy === 'expired' ? event.end : undefined);
        this.#amend(hold);
        if (event.isUntraced && hold.isLostUnlessTraced) this.#loseUntraced(hold, event.end);
        break;
      default:
        event satisfies never;
    }
  }

  /**
   * Finds the record of the hold with this lock, owner and end time, or creates it. If Redis dropped the key, any
   * overlap in time is a match, because MONITOR may report a later end for the same hold.
   */
  #holdOf(lock: string, expiry: ExpiredEvent, end?: 'dropped'): UnreleasedHold {
    const { owner, resource, library, sinceUs, serverUs } = expiry;
    const name = `${lock} ${owner}`;
    const holds = this.#byOwner.get(name) ?? [];
    const known = holds.findLast(
      (one) =>
        isSameExpiry(one.endUs, serverUs) ||
        ((end ?? one.end) === 'dropped' && one.sinceUs <= serverUs && sinceUs <= one.endUs),
    );
    if (known) return this.#joinReport(known, expiry);
    const hold: UnreleasedHold = {
      ...{ lock, resource, sinceUs, endUs: serverUs, trace: undefined, finding: undefined },
      ...{ end: 'unconfirmed', holder: 'unknown', aliveUs: undefined, length: 'pending' },
      ...{ failover: undefined, isLostUnlessTraced: false },
      isLibraryGuessed: this.#context.isGuess(library),
      meaning: this.#context.meaningOf(expiry),
      ...{
        cause: undefined,
        isExpiryCounted: false,
        isLost: false,
        expiry: undefined,
        connections: undefined,
      },
    };
    this.#byOwner.delete(name);
    this.#byOwner.set(name, [...holds.slice(1 - MAX_PER_OWNER), hold]);
    const [oldest] = this.#byOwner.size > this.#limits.owners ? this.#byOwner : [];
    if (oldest?.[1].some(({ length }) => length === 'pending')) this.#countEvicted('trace');
    if (oldest) this.#byOwner.delete(oldest[0]);
    return this.#joinReport(hold, expiry);
  }

  /** Marks a hold as counted if an application has reported its loss, so that no other evidence counts it again. */
  #joinReport(hold: UnreleasedHold, expiry: ExpiredEvent): UnreleasedHold {
    if (hold.isLost) return hold;
    const finding = this.#context.findings.claimReport({ ...expiry, lock: hold.lock }, hold.finding?.id);
    if (finding === undefined) return hold;
    if (hold.cause === 'stall') hold.cause = undefined;
    return Object.assign(hold, { isLost: true, finding: withoutNames(finding) });
  }

  /** @param mayHaveNoHolder a stall or a failover may have left the lock behind, so that its end is unknown */
  #countExpiry(hold: UnreleasedHold, expiry: ExpiredEvent, mayHaveNoHolder: boolean): void {
    if (hold.isExpiryCounted) return;
    hold.isExpiryCounted = true;
    if (expiry.reports === 'yes' && expiry.mayBeRelease) return;
    const { metrics, kindOf, onGuessedExpiry } = this.#context;
    // The alerts know only the kind of the whole resource.
    if (hold.meaning === 'meant' && kindOf(hold.resource) !== 'cron') return;
    if (hold.meaning === 'guessed') onGuessedExpiry(hold.resource);
    if (mayHaveNoHolder || hold.meaning === 'guessed') metrics.countUnknownEnd(hold.resource);
    else if (expiry.source === 'trace') metrics.recordAsWatched(expiry);
    // As a sweep's, it creates no series for hold times.
    else
      metrics.recordEvent(
        this.#context.isMeasured?.(expiry) === false ? { ...expiry, source: 'sweep' } : expiry,
      );
  }

  #expire(hold: UnreleasedHold, expiry: ExpiredEvent): void {
    const { clock, findings, findingLog, note } = this.#context;
    if (hold.end !== 'unconfirmed' && hold.end !== 'removed') return;
    const isByDesign = expiry.mayBeRelease || mayBeMeant(hold);
    hold.end = isByDesign ? 'meant_to_expire' : 'expired';
    note(hold.lock, entryOfObserved(expiry, clock.wallMs()), expiry.key);
    if (hold.end !== 'expired' || hold.finding) return;
    const finding = findings.add({ ...expiry, lock: hold.lock }, clock.wallMs());
    if (finding === undefined) return;
    findingLog.write(finding, clock.monoMs());
    hold.finding = withoutNames(finding);
    this.#amend(hold);
  }

  #endTraced(hold: UnreleasedHold, { endedBy, end }: UnreleasedEvent): void {
    if (endedBy === 'removed') {
      if (hold.end === 'unconfirmed') hold.end = 'removed';
    } else if (hold.finding?.kind === 'expired') {
      // Overwrite the finding's details from change notifications with those from MONITOR, which has exact times and
      // the holder's address.
      const shown = showFinding({ ...end, lock: hold.lock }, hold.finding);
      const { source, library, holder, suspectFromUs } = shown;
      this.#amend(hold, { source, library, holder, suspectFromUs, hold: shown.hold });
    } else this.#expire(hold, end);
  }

  #proves({ meaning, failover }: UnreleasedHold, { proof, isOnlySender = false, end }: LateCommand): boolean {
    if (proof === 'token') return true;
    return isOnlySender && meaning === 'unreleased' && !failover && this.#context.isMutex(end);
  }

  #lose(hold: UnreleasedHold, event: LateCommand & { readonly kind: 'lost' }): void {
    const { clock, metrics, findings, findingLog, note } = this.#context;
    const { by, serverUs, key, end, endedBy } = event;
    const isProven = this.#proves(hold, event);
    if (mayBeMeant(hold) && hold.meaning !== 'meant' && !isProven) return;
    if (isProven) this.#context.onProven(hold.resource);
    // The cause `stall` assumes that Redis answered so late that the caller gave up and never used the lock. This
    // holder has sent a command for the lock since, so clear the cause.
    if (hold.cause === 'stall') hold.cause = undefined;
    if (hold.failover && (isProven || hold.isLostUnlessTraced)) this.#countLost(hold);
    else if (isProven && !hold.isLost) metrics.tracedLosses.record(event);
    else if (!hold.isLost && !this.#context.mayBeData(hold.resource)) metrics.countLikelyLost(hold.resource);
    hold.isLost ||= isProven;
    const certain = hold.isLost;
    strengthenEvidence(hold, isProven ? 'proven' : 'likely_alive');
    hold.trace = { holder: 'came_back', by, backUs: serverUs };
    note(hold.lock, entryOfLate(event, clock.wallMs(), { isProven }), key);
    // Every library that can be guessed releases by its token.
    const isGuessWrong = hold.isLibraryGuessed && by === 'release' && event.proof === 'connection';
    hold.isLibraryGuessed &&= !isGuessWrong;
    const facts: Partial<ShownFinding> = {
      ...(isGuessWrong && { library: null }),
      kind: certain ? 'lost' : 'likely_lost',
      certain,
      cause: endedBy === 'expired' ? causeOfExpiry(end) : 'deleted',
      provenBy: isProven ? by : null,
      ...holderFacts(hold),
      ...lateFacts(event),
    };
    const finding = findings.addTracedLoss(
      { ...end, lock: hold.lock },
      facts,
      clock.wallMs(),
      hold.finding?.id,
    );
    findingLog.write(finding, clock.monoMs());
    hold.finding = withoutNames(finding);
  }

  /**
   * Counts a lock that a failover did not replicate as lost, because MONITOR did not reach the new master in time to
   * show what its holder did.
   */
  #loseUntraced(hold: UnreleasedHold, end: ExpiredEvent): void {
    const { clock, findings, findingLog } = this.#context;
    if (hold.isLost) return;
    this.#countLost(hold);
    const facts = { kind: 'lost', certain: true, source: 'watch', ...holderFacts(hold) } as const;
    const finding = findings.addTracedLoss(
      { ...end, lock: hold.lock },
      facts,
      clock.wallMs(),
      hold.finding?.id,
    );
    findingLog.write(finding, clock.monoMs());
    hold.finding = withoutNames(finding);
  }

  #countLost(hold: UnreleasedHold): void {
    if (!hold.isLost) this.#context.metrics.countDropped(hold.resource, hold.failover ? 'failover' : 'watch');
    hold.isLost = true;
  }

  #applyLate(
    hold: UnreleasedHold,
    event: TracedEvent & Exclude<LateCommand, { readonly kind: 'lost' }>,
  ): void {
    const { clock, metrics, note } = this.#context;
    const isProven = this.#proves(hold, event);
    // An earlier command has made the loss only likely.
    if (isProven && hold.holder !== 'proven') this.#lose(hold, { ...event, kind: 'lost', by: event.kind });
    if (isProven) metrics.tracedLosses.record(event);
    note(hold.lock, entryOfLate(event, clock.wallMs(), { isProven }), event.key);
    hold.trace = { ...hold.trace, holder: 'came_back' };
    if (event.kind === 'release') {
      hold.trace = {
        ...hold.trace,
        releasedUs: event.serverUs,
        ...(event.isPlainDelete && { isPlainDelete: true }),
      };
      // Count the release only if MONITOR runs continuously. When it runs only after expiries, it sees the failed
      // releases but not the successful ones.
      if (isProven && event.streamMode === 'always' && this.#context.isMeasured?.(event) !== false)
        metrics.recordEvent({ ...event, holdMs: undefined });
      // Without proof, measure the hold only up to its expiry: the release may be another thread's,
      // and too long a hold time can trigger a page.
      this.#countLength(hold, isProven ? event : event.end);
    }
    this.#amend(hold, lateFacts(event));
  }

  /**
   * Stops waiting for the holder to release after the expiry. From now on, the hold's duration enters the metrics only
   * if the holder is seen alive.
   * @param expiry undefined if the key was removed before it expired
   */
  #withholdLength(hold: UnreleasedHold, expiry: ExpiredEvent | undefined): void {
    if (hold.length === 'counted') return;
    hold.length = 'withheld';
    if (hold.end !== 'dropped') hold.expiry = expiry && { ...expiry, key: '', ownerInfo: undefined };
    this.#countIfAlive(hold);
  }

  #countIfAlive(hold: UnreleasedHold): void {
    if (hold.length === 'withheld' && hold.holder !== 'unknown' && hold.expiry)
      this.#countLength(hold, hold.expiry);
  }

  #countLength(hold: UnreleasedHold, end: ObservedEnd): void {
    // Skip holds affected by a failover, because waiting for a new master says nothing about whether the lease is
    // long enough.
    if (hold.length === 'counted' || hold.failover || this.#context.mayBeData(hold.resource)) return;
    const { clock, metrics, leaseUse, isMeasured } = this.#context;
    if (isMeasured?.(end) === false) return;
    metrics.recordLength(end);
    leaseUse.add(end, clock.wallMs());
    hold.length = 'counted';
  }

  /**
   * Counts an overrun (the holder outlived its lease) if the holder's process, `run`, is already proven alive after the
   * expiry. Otherwise queues the hold until that proof comes.
   */
  #awaitRun(hold: UnreleasedHold, run: string): void {
    const aliveUs = this.runs.aliveUs(run);
    if (aliveUs > hold.endUs) {
      this.#overrun(hold, aliveUs);
      return;
    }
    this.#waiting.set(hold, run);
    this.#waitingByRun.set(run, (this.#waitingByRun.get(run) ?? new Set()).add(hold));
    const [oldest] = this.#waiting.size > this.#limits.waiting ? this.#waiting : [];
    if (oldest === undefined) return;
    this.#stopWaiting(...oldest);
    this.#countEvicted('overruns');
  }

  #runAlive(run: string, aliveUs: number): void {
    for (const hold of this.#waitingByRun.get(run) ?? []) {
      if (aliveUs <= hold.endUs) continue;
      this.#stopWaiting(hold, run);
      this.#overrun(hold, aliveUs);
    }
  }

  #stopWaiting(hold: UnreleasedHold, run: string): void {
    const ofRun = this.#waitingByRun.get(run);
    this.#waiting.delete(hold);
    ofRun?.delete(hold);
    if (ofRun?.size === 0) this.#waitingByRun.delete(run);
  }

  #overrun(hold: UnreleasedHold, aliveUs: number): void {
    const { clock, metrics, findings, findingLog } = this.#context;
    if (hold.aliveUs !== undefined) return;
    metrics.countOverruns(hold.resource, 1);
    strengthenEvidence(hold, 'run_alive');
    hold.aliveUs = aliveUs;
    this.#countIfAlive(hold);
    if (hold.holder !== 'run_alive' || hold.finding === undefined) return;
    const finding = findings.seenAlive({ ...hold.finding, ...holderFacts(hold) }, aliveUs);
    if (finding.kind === 'expired') findingLog.write(finding, clock.monoMs());
  }

  #amend(hold: UnreleasedHold, facts: Partial<ShownFinding> = {}): void {
    if (hold.finding) this.#context.findings.amend(hold.finding.id, { ...holderFacts(hold), ...facts });
  }

  #countEvicted(table: 'trace' | 'overruns'): void {
    this.#context.metrics.count('exporter_ledger_evicted_total', 1, table);
  }
}

/**
 * An expiry without any renewal is blamed on slow work. If there were renewals, MONITOR cannot show why they stopped.
 */
function causeOfExpiry({ renewals }: ExpiredEvent): Cause {
  return renewals ? 'unknown' : 'slow_work';
}

function mayBeMeant({ meaning }: UnreleasedHold): boolean {
  return meaning !== 'unreleased' && meaning !== 'unexplained';
}

function strengthenEvidence(hold: UnreleasedHold, holder: UnreleasedHold['holder']): void {
  if (HOLDER_STATES.indexOf(holder) > HOLDER_STATES.indexOf(hold.holder)) hold.holder = holder;
}

function noteDisturbance(hold: UnreleasedHold, by: Disturbance | undefined): void {
  hold.cause ??= by;
  if (hold.cause === 'failover') hold.failover ??= 'expired';
}

function holderFacts(hold: UnreleasedHold): Partial<ShownFinding> {
  const { holder, aliveUs, trace, connections, cause, failover } = hold;
  return {
    ...(hold.isLibraryGuessed && { isLibraryGuessed: true }),
    ...(hold.shortenedToMs !== undefined && { shortenedToMs: hold.shortenedToMs }),
    ...(cause && { cause }),
    ...(failover && { failover }),
    ...(trace && { trace }),
    ...(connections && { connections }),
    ...(holder === 'run_alive' && aliveUs !== undefined && { holderSeenAlive: true, holderAliveUs: aliveUs }),
  };
}

function lateFacts(event: LateCommand): Partial<ShownFinding> {
  const isRelease = (event.kind === 'lost' ? event.by : event.kind) === 'release';
  const other = event.next && observedParty(event.next);
  return { ...(isRelease && { suspectUntilUs: event.serverUs }), ...(other && { other, others: [other] }) };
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
