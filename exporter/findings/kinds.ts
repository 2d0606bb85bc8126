// The texts, log lines and severities of each kind of finding. A finding is an incident that the exporter has detected,
// such as a lost lock. Some kinds have variants with texts of their own, which `rowOf` selects.

import { libraryById } from '../libraries/all.js';
import type { FailoverEffect } from '../model/events.js';
import { causeRow, isDropCause } from './causes.js';
import { type LeaseFacts, leaseAdvice, mayHaveSkippedUnlock, missingUnlockAdvice } from './lease-advice.js';
import { adviseOnReportedLoss, mayStillWork, type ReportedFacts, STOP_THE_WORK } from './loss-answers.js';

/** The meaning of a finding for the safety of its resource. */
interface Judgement {
  /** `unsafe` only with proof that a holder was alive without its lock, or that a guarantee of the lock broke. */
  readonly answer: 'unsafe' | 'unknown';
  /** A clause that says what happened. */
  readonly statement: string;
  readonly advice: string;
}

/** How a kind of finding is shown, logged, kept and judged. */
export interface KindRow extends Judgement {
  /** Human-readable name, for lists and headings. */
  readonly title: string;
  readonly severity: Severity;
  /** Level and message of the log line. Left out for kinds that need no action, which are not logged. */
  readonly log?: { readonly level: 'warn' | 'info'; readonly msg: string };
  /** The advice includes the fix for the finding's probable cause. */
  readonly advisesByCause?: true;
}

/**
 * Retention for each severity, the most severe first. A new finding evicts only findings of the same `list`, so that
 * expiries never push out more severe ones. `before` and `after` are the numbers of timeline entries that are kept from
 * before and after the finding.
 */
export const SEVERITIES = {
  /** Mutual exclusion was broken. */
  violation: { list: 'grave', before: 64, after: 32 },
  /** A holder lost its lock, or its lock client misbehaved or stopped reporting. */
  loss: { list: 'grave', before: 64, after: 32 },
  /** A lock ended without a release, which is harmless if its holder was dead. */
  expiry: { list: 'expiries', before: 16, after: 4 },
} as const;
type Severity = keyof typeof SEVERITIES;

/** Each page and each scrape judges all recent findings. A finding is replaced when it changes. */
const JUDGED = new WeakMap<JudgedFacts, Judgement>();

const CHECK_WRITES = 'Check what the holder wrote after its lock had ended.';
const WAS_KILLED = 'Find out whether the holder was killed, as in a deploy. If it was alive:';
const BY_TOKEN = 'Release locks by their token, because a plain DEL can remove the next holder’s lock.';

/** Every kind of finding, the gravest first. */
export const FINDING_KINDS = {
  overlap: {
    title: 'Two holders overlapped',
    severity: 'violation',
    log: { level: 'warn', msg: 'overlap: another was granted the lock before the work settled' },
    answer: 'unsafe',
    statement: 'two holders overlapped in one lock',
    advice: 'Check what both holders wrote while they overlapped.',
    advisesByCause: true,
  },
  split_brain: {
    title: 'Two masters granted it',
    severity: 'violation',
    log: { level: 'warn', msg: 'split brain: two masters granted the same lock' },
    answer: 'unsafe',
    statement: 'two Redis masters granted the same lock',
    advice: 'Cut clients off from the old master, then check what both holders wrote.',
  },
  fence_regression: {
    title: 'Fencing token went back',
    severity: 'violation',
    log: {
      level: 'warn',
      msg: 'fence regression: a grant has a fencing token that is not above an earlier one',
    },
    answer: 'unsafe',
    statement: 'a fencing token went back',
    advice:
      'Find out whether Redis lost data in a restart or failover. Until fencing tokens are higher again, your storage may refuse new writes or accept stale ones.',
  },
  lost: {
    title: 'Lock lost during the work',
    severity: 'loss',
    log: { level: 'warn', msg: 'lost: a lease was over or gone while the work went on' },
    answer: 'unsafe',
    statement: 'a holder lost its lock before it was done',
    advice: CHECK_WRITES,
    advisesByCause: true,
  },
  ghost_holder: {
    title: 'Holder does not know that its lock is gone',
    severity: 'loss',
    log: { level: 'warn', msg: 'ghost holder: a client believes to hold a lock that Redis has lost' },
    answer: 'unsafe',
    statement: 'a holder did not know that its lock was gone',
    advice: CHECK_WRITES,
    advisesByCause: true,
  },
  likely_lost: {
    title: 'Probably lost during the work',
    severity: 'expiry',
    log: { level: 'info', msg: 'likely lost: the connection of an expired lock came back for it' },
    answer: 'unknown',
    statement: 'a holder probably lost its lock before it was done',
    advice: CHECK_WRITES,
    advisesByCause: true,
  },
  abandoned: {
    title: 'Holder fell silent',
    severity: 'loss',
    log: { level: 'warn', msg: 'taken over: a silent holder was replaced' },
    answer: 'unknown',
    statement: 'a holder stopped reporting while it held a lock',
    advice:
      'Find out whether its process died or cannot reach the exporter. If it died, check for half-done work.',
  },
  zombie_renewal: {
    title: 'Renewed after its release',
    severity: 'loss',
    answer: 'unknown',
    statement: 'a lock was renewed after its release',
    advice: 'Find the timer that still renews it, or restart the holder’s process.',
  },
  expired: {
    title: 'Expired without a release',
    severity: 'expiry',
    log: { level: 'info', msg: 'expired: a lock ended without a release' },
    answer: 'unknown',
    statement: 'a lock expired, and its holder may have kept working',
    advice: CHECK_WRITES,
    advisesByCause: true,
  },
} as const satisfies Readonly<Record<string, KindRow>>;

export type FindingKind = keyof typeof FINDING_KINDS;

/** An expiry whose holder was seen alive afterwards. Its kind stays `expired`. */
const OVERRUN: KindRow = {
  title: 'Expired while its holder was alive',
  severity: 'expiry',
  log: { level: 'warn', msg: 'overrun: a lock expired while its holder was alive' },
  answer: 'unsafe',
  statement: 'a lock expired while its holder was alive',
  advice: CHECK_WRITES,
  advisesByCause: true,
};

/**
 * An expiry that may have been a release, because the lease ended while change notifications were interrupted. Its kind
 * stays `expired`.
 */
const UNSEEN_EXPIRY: KindRow = {
  ...FINDING_KINDS.expired,
  title: 'Probably expired without a release',
  log: { level: 'info', msg: 'expired: a lock ended without a release while it was not watched' },
  statement: 'a lock probably expired while it was not monitored',
};

/**
 * Variants of `lost` and `likely_lost` for a lock that Redis itself dropped, as in a flush. Only the texts differ; the
 * kind stays the same.
 */
const DROPPED: Readonly<Record<string, KindRow>> = {
  lost: {
    ...FINDING_KINDS.lost,
    title: 'Redis dropped the lock',
    log: { level: 'warn', msg: 'lost: Redis dropped a lock that was held' },
    statement: 'Redis dropped a lock that was held',
  },
  likely_lost: {
    ...FINDING_KINDS.likely_lost,
    title: 'Probably lost by Redis',
    log: { level: 'info', msg: 'likely lost: Redis dropped a lock that was held' },
    statement: 'Redis probably dropped a lock that was held',
  },
};

const STAYED_CONNECTED: KindRow = {
  ...FINDING_KINDS.likely_lost,
  log: { level: 'info', msg: 'likely lost: a lock expired while all connections stayed open' },
};

/** Whether an expiry counts as a probable loss, with open connections as the only sign of a live holder. */
export function restsOnConnections({ kind, holderSeemedAlive, holderSeenAlive }: JudgedFacts): boolean {
  return kind === 'expired' && holderSeemedAlive === true && !holderSeenAlive;
}

const RELEASED_EARLY: KindRow = {
  ...FINDING_KINDS.likely_lost,
  title: 'Probably released during the work',
  log: { level: 'info', msg: 'likely lost: a holder came back after its own release' },
  statement: 'a holder probably released its lock before it was done',
};

const LOST_IN_FAILOVER: KindRow = {
  ...FINDING_KINDS.lost,
  title: 'Lost in a failover',
  log: { level: 'warn', msg: 'lost: a lock that was held was lost in a failover' },
  statement: 'a lock was lost in a failover',
};

const FREED: KindRow = {
  ...FINDING_KINDS.lost,
  title: 'Freed while its holder was alive',
  log: { level: 'warn', msg: 'lost: a person freed a lock whose holder was alive' },
  statement: 'a person freed a lock whose holder was alive',
};

const REPORTED_BACK: KindRow = {
  ...FINDING_KINDS.abandoned,
  title: 'Holder was silent, and has reported back',
  statement: 'a holder stopped reporting for a while, and has reported back',
  advice:
    'Its process did not die. Look for a pause, or for a broken connection to the exporter. If it lost the lock meanwhile, that has its own finding.',
};

const ONE_MASTER: KindRow = {
  title: 'One master dropped a Redlock’s key',
  severity: 'expiry',
  log: { level: 'info', msg: 'dropped: one master of a Redlock lost the key' },
  answer: 'unknown',
  statement: 'one master of a Redlock dropped the key, and its holder has reported no loss',
  advice:
    'Check the holder’s writes only if other masters failed too. Keep a master that lost its data down for the longest lease.',
};

/** Whether a master dropped the key of a Redlock whose holder reports its losses, and has reported none. */
export function isDropOnOneMaster({ kind, cause, library, hasEmitter }: JudgedFacts): boolean {
  const isRedlock = libraryById(library ?? undefined)?.isOnManyMasters === true;
  return kind === 'likely_lost' && isDropCause(cause) && isRedlock && hasEmitter === true;
}

const GRANTED_TWICE: KindRow = {
  ...LOST_IN_FAILOVER,
  title: FINDING_KINDS.split_brain.title,
  statement: FINDING_KINDS.split_brain.statement,
  advice: 'Check what both holders wrote.',
};

/**
 * Variants of `expired` for an expiry after a failover or a Redis stall, by cause. The caller's acquire or release may
 * have timed out, so perhaps no work was running.
 */
const EXPIRIES_AFTER_OUTAGE: Readonly<Record<string, KindRow>> = Object.fromEntries(
  ['failover', 'stall'].map((cause) => [
    cause,
    {
      ...FINDING_KINDS.expired,
      title: `Expired after a ${cause}`,
      statement: `a lock expired after a ${cause}, perhaps with no work under it`,
      advice:
        'Look in the holder’s log for a timeout of its lock or unlock. Only if it worked on, check its writes.',
    },
  ]),
);

/** The fields of a finding that decide how it is shown and judged. */
interface JudgedFacts extends LeaseFacts, ReportedFacts {
  readonly kind: string;
  readonly cause?: string | null;
  readonly hasEmitter?: true;
  readonly hasReportedBack?: true;
  readonly holderSeemedAlive?: true;
  readonly failover?: FailoverEffect | undefined;
}

/**
 * The row of a kind. An unknown kind gets a generic row with the severity `loss`, because the CLI may query a newer
 * exporter, and a newer exporter may have written the state file.
 */
export function kindRow(kind: string): KindRow {
  if (isKnown(kind)) return FINDING_KINDS[kind];
  return {
    title: kind,
    severity: 'loss',
    answer: 'unknown',
    statement: 'something was found',
    advice: 'Update this program.',
  };
}

const KINDS = Object.keys(FINDING_KINDS);

/** Orders findings by their kind, the gravest first. */
export function kindRank(kind: string): number {
  return KINDS.indexOf(kind);
}

/** The row by which one finding is shown and logged. */
export function rowOf(finding: JudgedFacts): KindRow {
  const { kind, holderSeenAlive, cause, certain, failover } = finding;
  if (isDropOnOneMaster(finding)) return ONE_MASTER;
  if (kind === 'abandoned' && finding.hasReportedBack) return REPORTED_BACK;
  if (kind === 'lost' && finding.isFreed) return FREED;
  if (kind === 'lost' && failover) return failover === 'granted_twice' ? GRANTED_TWICE : LOST_IN_FAILOVER;
  if (kind === 'likely_lost' && cause === 'early_release') return RELEASED_EARLY;
  if (kind === 'expired' && certain === false) return UNSEEN_EXPIRY;
  if (kind === 'expired' && cause) return EXPIRIES_AFTER_OUTAGE[cause] ?? kindRow(kind);
  if (isDropCause(cause) && failover !== 'expired') return DROPPED[kind] ?? kindRow(kind);
  if (restsOnConnections(finding)) return STAYED_CONNECTED;
  return holderSeenAlive && kind === 'expired' ? OVERRUN : kindRow(kind);
}

/** Whether a client gave its hold up at `maxHoldMs`, which is no loss. */
export function isGivenUp({
  kind,
  loss,
}: {
  readonly kind: string;
  readonly loss: { readonly by: string } | null;
}): boolean {
  return kind === 'lost' && loss?.by === 'max_hold';
}

/** Judges one finding. The web UI and the `findings` command give the same advice. */
export function judgeFinding(finding: JudgedFacts): Judgement {
  return JUDGED.getOrInsertComputed(finding, judge);
}

function judge(finding: JudgedFacts): Judgement {
  const { holderSeenAlive, ...others } = finding;
  const { kind, certain } = finding;
  const own = rowOf(others);
  const row = holderSeenAlive && own.answer === 'unknown' && isKnown(kind) ? OVERRUN : own;
  const { answer, statement } = row;
  const advice = `${mayStillWork(finding) ? `${STOP_THE_WORK} ` : ''}${adviceOf(row, finding)}`;
  if (kind === 'split_brain' && certain === false)
    return { answer: 'unknown', statement: 'two Redis masters probably granted the same lock', advice };
  return { answer, statement, advice };
}

/** Builds the advice for a finding. Each sentence is included only if the finding's facts support it. */
function adviceOf(row: KindRow, finding: JudgedFacts): string {
  const measured = adviseOnReportedLoss(finding);
  if (measured) return `${measured.why} ${measured.change} ${row.advice}`;
  const { cause, trace, library, isLibraryGuessed } = finding;
  const fix = causeRow(cause)?.fix;
  const noUnlock = missingUnlockAdvice(finding);
  const steps = fix ? [row.advice, fix] : [noUnlock ?? leaseAdvice(finding), row.advice];
  const isExpiry = row === FINDING_KINDS.expired || row === UNSEEN_EXPIRY;
  const isSilent = !fix && !noUnlock && mayHaveSkippedUnlock(finding);
  return [
    isExpiry && isSilent && WAS_KILLED,
    ...(row.advisesByCause ? steps : [row.advice]),
    row === OVERRUN && isSilent && 'Make sure that every path releases the lock.',
    trace?.isPlainDelete && (!library || isLibraryGuessed) && BY_TOKEN,
    row === FINDING_KINDS.expired &&
      !trace &&
      !isOfOwnClient(finding) &&
      '--trace auto shows whether a holder comes back.',
  ]
    .filter(Boolean)
    .join(' ');
}

/** Whether the holder used our lock client, whose users need no trace. */
export function isOfOwnClient({ source, hasEmitter, library }: JudgedFacts): boolean {
  return (
    source === 'client' || hasEmitter === true || libraryById(library ?? undefined)?.isOwnClient === true
  );
}

function isKnown(kind: string): kind is FindingKind {
  return Object.hasOwn(FINDING_KINDS, kind);
}
