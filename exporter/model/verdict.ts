import { MS_PER_SECOND } from './basics.js';
import type { CountName } from './counts.js';
import type { PagingEvent } from './paging-events.js';

// Defines the verdict: whether the locks of a resource were safe, and if not, why. `store/queries/verdict.ts` applies
// these tables to the last 15 minutes, and `reasons.ts` ranks the reasons. A `trouble` is a problem other than a lost
// lock.

/**
 * The possible verdicts, the worst first. `safe`: no loss was seen, and monitoring had no gap. `trouble`: like `safe`,
 * but another problem needs attention. `unjudged`: the settings say that the locks are meant to expire.
 */
export const ANSWERS = ['unsafe', 'unknown', 'trouble', 'safe', 'unjudged'] as const;
export type Answer = (typeof ANSWERS)[number];

/** The words for one thing that the verdict reports. */
export interface Wording {
  /** A clause to use within a sentence, such as "a holder lost its lock". */
  readonly statement: string;
  /** The same in a few words, for a tile or a table cell. */
  readonly brief: string;
  readonly advice: string;
}

/**
 * A count that makes the verdict `unsafe` or `unknown` when it is above 0. For a resource whose locks are meant to
 * expire, only the `unsafe` counts apply.
 */
export interface VerdictCounter extends Wording {
  readonly count: CountName;
  /** Its key in `REASONS` in `reasons.ts`. */
  readonly code: string;
  readonly answer: 'unsafe' | 'unknown';
}

const CHECK_WRITES = 'Open the finding in the exporter for the cause, and check the writes of the resource.';
const LOST = {
  code: 'lost',
  answer: 'unsafe',
  statement: 'a holder lost its lock',
  brief: 'locks were lost',
  advice: CHECK_WRITES,
} as const;
const CUT_OFF = 'Cut clients off from the old master, then check what both holders wrote.';

/**
 * The counts that decide the verdict, the most serious first. Any hold that is not released in time raises one of them.
 */
export const VERDICT_COUNTERS = [
  {
    count: 'overlaps',
    code: 'overlap',
    answer: 'unsafe',
    statement: 'two holders overlapped in one lock',
    brief: 'two held one lock',
    advice: CHECK_WRITES,
  },
  {
    count: 'splitBrains',
    code: 'split_brain',
    answer: 'unsafe',
    statement: 'two Redis masters granted the same lock',
    brief: 'two masters granted it',
    advice: CUT_OFF,
  },
  {
    count: 'duplicates',
    code: 'duplicate',
    answer: 'unsafe',
    statement: 'an action ran twice',
    brief: 'an action ran twice',
    advice: 'Reconcile the data of the resource, then make the action idempotent.',
  },
  { count: 'lost', ...LOST },
  { count: 'notOwned', ...LOST },
  {
    count: 'overruns',
    code: 'lost',
    answer: 'unsafe',
    statement: 'a holder outlived its lock',
    brief: LOST.brief,
    advice: CHECK_WRITES,
  },
  {
    count: 'fenceRegressions',
    code: 'fence_regression',
    answer: 'unsafe',
    statement: 'a fencing token went back',
    brief: 'a fencing token went back',
    advice: 'Look for a failover or lost data in Redis, and check the fenced writes.',
  },
  {
    count: 'likelySplitBrains',
    code: 'likely_split_brain',
    answer: 'unknown',
    statement: 'two Redis masters probably granted the same lock',
    brief: 'two masters were likely',
    advice: CUT_OFF,
  },
  {
    count: 'likelyLost',
    code: 'likely_lost',
    answer: 'unknown',
    statement: 'a holder probably lost its lock',
    brief: 'a loss is likely',
    advice: 'Look for its evidence in the exporter’s findings.',
  },
  {
    count: 'expired',
    code: 'expired',
    answer: 'unknown',
    statement: 'a lock expired, and its holder may have kept working',
    brief: 'locks expired',
    advice: 'Find out whether the holders were killed.',
  },
  {
    count: 'abandoned',
    code: 'abandoned',
    answer: 'unknown',
    statement: 'a holder stopped reporting while it held a lock',
    brief: 'a holder fell silent',
    advice: 'Find out whether its process died or cannot reach the exporter.',
  },
  {
    count: 'zombieRenewals',
    code: 'zombie_renewal',
    answer: 'unknown',
    statement: 'a lock was renewed after its release',
    brief: 'renewed after release',
    advice: 'Find the timer that still renews it, or restart the holder’s process.',
  },
  {
    count: 'missingEvents',
    code: 'missing_events',
    answer: 'unknown',
    statement: 'events of lock clients were dropped or refused',
    brief: 'events are missing',
    advice: 'Read the logs of the exporter and of the clients, which say why.',
  },
  {
    count: 'unknownEnds',
    code: 'unknown_ends',
    answer: 'unknown',
    statement: 'a lock disappeared, and may have been released or lost',
    brief: 'some ends were missed',
    advice: 'Check whether Redis restarted or evicted keys, and whether the exporter is short of CPU.',
  },
  {
    count: 'unwatchedS',
    code: 'gap',
    answer: 'unknown',
    statement: 'locks were not monitored for a while, and some may have been lost',
    brief: 'not monitored for a while',
    advice: 'Read in the exporter’s log why Redis was not monitored.',
  },
] as const satisfies readonly VerdictCounter[];

/** The row of {@link VERDICT_COUNTERS} for each event that pages. */
export const PAGING_COUNTS = {
  lost: 'lost',
  failover: 'lost',
  overrun: 'overruns',
  overlap: 'overlaps',
  split_brain: 'splitBrains',
  fence_regression: 'fenceRegressions',
  duplicate: 'duplicates',
} as const satisfies Record<PagingEvent, CountName>;

/** Limits that the verdict shares with the alerts. `alerts/source/thresholds.ts` gives their reasons. */
export const TROUBLE_LIMITS = {
  /**
   * A hold is too long once it lasts this many times the longest released hold, and at least `longHoldMs`. This rule
   * applies after `usualHolds` releases have been seen.
   */
  longHoldFactor: 10,
  longHoldMs: 60_000,
  usualHolds: 18,
  /** Until `usualHolds` releases have been seen, a renewed mutex is held too long after this many leases. */
  stuckLeases: 30,
  refusingMs: 120_000,
  /**
   * Share of a lease above which a hold is near its end, for the exporter, the rules and the dashboards. It leaves a fifth
   * for one pause, and a punctual watchdog uses a third. It must be a bound of `PEAK_USE_RATIO`.
   */
  nearLease: 0.8,
  /** Share of failed calls above which the rate is high, and above which most calls fail. */
  highFailureShare: 0.2,
  failingShare: 0.5,
  failingCalls: 20,
  failingWindowMs: 300_000,
} as const;

/**
 * Problems other than a lost lock, the most urgent first. With any of them, the verdict is not `safe`. A problem that
 * is computed over the last 15 minutes is worded in the past tense, because it may be over.
 */
export const TROUBLES = {
  refusing: {
    statement: 'Redis refuses locks',
    brief: 'Redis refuses locks',
    advice: 'Look at the memory, the role, the replicas and the disk of Redis.',
  },
  deadlock: {
    statement: 'threads are in a deadlock, each waiting for a lock that one of them holds',
    brief: 'threads are in a deadlock',
    advice:
      'Restart one holder of each cycle. Take these locks in one order everywhere, or with a wait time. A longer lease does not help.',
  },
  stuck: {
    statement: 'a holder keeps renewing its lock, and may be stuck',
    brief: 'a holder may have hung',
    advice:
      'Its process is alive, so its work hangs or it never unlocked. Restart it. Then look in its log for the call that it waited for, and in its code for a path that does not release the lock. If the lock is meant to be kept, give its resource the kind leader, or a hold-limit.',
  },
  left_over: {
    statement: 'a holder has stopped renewing its lock, which still has long to live',
    brief: 'a lock is left over',
    advice:
      'Its holder was probably killed, and nobody gets the lock until it expires. First confirm that the holder is dead, and then release the lock. A shorter lease would free it sooner.',
  },
  overdue: {
    statement: 'a lock is held far longer than usual',
    brief: 'a lock is held far too long',
    advice:
      'Its holder hangs, was killed or never unlocked. Stop the holder if it still runs, then release the lock. If such holds are normal, give its resource a hold-limit.',
  },
  dead_waiters: {
    statement: 'a lock is free, but dead waiters block its queue',
    brief: 'dead waiters block a lock',
    advice:
      'New callers wait until each dead waiter has timed out. Delete the queue to end that now, and stop processes gracefully so that they leave it.',
  },
  wrong_token: {
    statement: 'unlocks returned 0 because their token did not match, so locks stayed until they expired',
    brief: 'unlocks freed nothing',
    advice:
      'The release sends another value than the lock has. Use the same token and the same serializer for both: a serializer often wraps the value of SET, but not the arguments of a script.',
  },
  saturated: {
    statement: 'a saturated lock is nearly always held, while callers are refused or wait',
    brief: 'a lock is saturated',
    advice: 'Split the lock into several keys, or shorten the work under it.',
  },
  failing_calls: {
    statement: 'most calls to acquire a lock failed',
    brief: 'most calls failed',
    advice:
      'If Redis is down, check it first. Otherwise look for a holder that keeps the lock, or for bursts of calls.',
  },
  blocking: {
    statement: 'a lock may be left over, because nothing shows that its holder lives',
    brief: 'a lock may be left over',
    advice:
      'Its usual holds are not known, so this opens no ticket. If the work is not running, confirm that the holder is dead, and then release the lock. If it is meant to stay until it expires, give its resource the kind cron.',
  },
  no_expiry: {
    statement: 'a lock has no expiry, so it stays forever if its holder dies',
    brief: 'a lock has no expiry',
    advice: 'Give the lock a lease. If it is meant to have none, set "expiry: none" for its resource.',
  },
  near_lease: {
    statement: 'holds used nearly all of their lease',
    brief: 'leases nearly ran out',
    advice: 'Lengthen the lease, because one pause would lose the lock.',
  },
} as const satisfies Readonly<Record<string, Wording>>;

export type TroubleKind = keyof typeof TROUBLES;
/** The troubles of a lock that is held. */
export type LockTrouble = Extract<
  TroubleKind,
  'deadlock' | 'stuck' | 'left_over' | 'overdue' | 'blocking' | 'no_expiry'
>;

/** Whether this problem keeps callers from getting a lock now. The other problems are only risks. */
export function blocksWork(kind: TroubleKind): boolean {
  return kind !== 'no_expiry' && kind !== 'near_lease';
}

export const NOT_SEEN = 'Work that runs without a lock is not seen.';
/** The exporter knows neither address. A notification has the dashboard's, if the rules were given it. */
export const WHERE_CALLS_ARE =
  'To see the calls, open the resource’s dashboard, or the web UI of the sidecar in the pod that the notification names.';
export const UNJUDGED = 'expires by your setting';

/**
 * Age above which a renewed lock is taken to be a leader's or stuck. It is used when the usual hold time is unknown.
 */
export function stuckMsOf(leaseMs: number | null | undefined): number {
  return TROUBLE_LIMITS.stuckLeases * Math.max(leaseMs ?? 0, MS_PER_SECOND);
}
