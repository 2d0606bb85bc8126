import { MS_PER_DAY, MS_PER_SECOND } from '../../model/basics.js';
import { measuredTime, shortTime } from '../../model/durations.js';
import { TROUBLE_LIMITS } from '../../model/verdict.js';
import { countText, percentText } from '../../text/plain.js';
import type { ResourceNumbers } from './figures.js';
import { longestText } from './quantiles.js';
import type { Bucket, CountedSeries } from './series.js';

/** Whether to change the lease of a resource. */
export interface LeaseAdvice {
  /** `null`: keep the lease, or no single lease can be advised. */
  readonly suggestedLeaseMs: number | null;
  /** The advice in words, including the number of holds and the length of time that it is based on. */
  readonly leaseAdvice: string;
}

/** The advice without the numbers of one resource, so that several can share it. */
export interface AdviceSummary {
  readonly words: string;
  /** The advice asks the user to change or to check something. */
  readonly needsAction: boolean;
}

/** How complete the measurements of a resource's holds are. A hold lasts from a lock's grant to its end. */
export interface HoldStatistics {
  /** Length of time for which there is data, including data from before the report's period. */
  readonly dataMs: number;
  readonly measuredMs: number;
  /** False if Prometheus returned a warning, or if none of the resource's listed data sources measures hold times. */
  readonly isComplete: boolean;
}

interface Holds extends ResourceNumbers {
  /** Upper bound of the longest hold by its histogram; `Infinity` beyond the last bucket. */
  readonly boundMs: number;
  /**
   * Estimate of the longest hold: `boundMs`, tightened by {@link tightenedBoundMs} if it exceeds the time covered by data.
   */
  readonly longestMs: number;
  /** Largest share of a lease that a hold is known to have used. */
  readonly usedAtLeast: number;
  /** Holds that expired, were lost or were abandoned. */
  readonly cutShort: number;
}

type LeaseUse = Pick<Holds, 'leaseMs' | 'longestMs' | 'usedAtLeast' | 'expired'> &
  Partial<Pick<Holds, 'lostWhileAlive'>>;

interface Advice {
  readonly words: string;
  /** `words` without its numbers, for {@link AdviceSummary}. It refers to the lease by its table column, SUGGESTED. */
  readonly general?: string;
  readonly leaseMs?: number;
  readonly needsAction?: boolean;
}

/** A lease should be this many times the longest hold, to allow for a GC pause, a slow disk or a noisy neighbour. */
const MARGIN = 2;
/**
 * Conditions for suggesting a shorter lease: the least holds and days of data, the factor over the longest hold, and
 * the shortest lease. They are strict, because a lease that is too short loses locks, while one that is too long only
 * delays others after a crash.
 */
const SHORTEN = { holds: 10_000, days: 7, margin: 4, floorMs: 5000 };
/**
 * Share of `SHORTEN.days` that must have data, so that a default 7-day report qualifies despite a few missed scrapes.
 */
const WHOLE_PERIOD = 0.98;
/** A renewal is late once this share of the lease is used. Watchdogs renew after a third to two thirds of it. */
const LATE_RENEWAL = 0.8;
/**
 * Ratio of expiries to measured holds from which no lease is suggested. An expiry whose holder was seen alive counts as
 * both an expiry and a hold.
 */
const MANY_EXPIRIES = 0.9;
/** Holds that used at most this share of their lease were far from expiring. It is a bucket bound of lease use. */
const LOW_LEASE_USE = 0.25;
const LEASES_S = [1, 2, 5, 10, 15, 20, 30, 45, 60, 90, 120, 180, 300, 600, 900, 1800, 3600];
const RENAMED =
  'not known: the buckets were renamed in this period, as by an upgrade to Prometheus 3; choose fewer --days';
const USE = 'lease_peak_use_ratio';

/** Judges the lease by the longest hold. A quantile would ignore the very holds that lose their lock. */
export function leaseAdvice(
  counted: CountedSeries,
  numbers: ResourceNumbers,
  evidence: HoldStatistics,
): LeaseAdvice & { readonly summary: AdviceSummary } {
  const longest = counted.highest('hold_seconds');
  if (longest === null)
    return fieldsOf(
      adviceOnExpiries(counted, numbers) ?? {
        words: 'not known: no hold was seen from its grant to its end',
      },
    );
  if (counted.hasRenamedBounds('hold_seconds')) return fieldsOf({ words: RENAMED });
  const abandoned = Math.round(counted.sum('abandoned_total'));
  const bounds = {
    above: longest.above * 1000,
    upTo: upperBoundMs(longest, counted.sum('hold_seconds_sum')),
  };
  const mostUsed = counted.highest(USE);
  const share = mostUsed?.upTo ?? Infinity;
  const byLeaseMs =
    numbers.leases === 'same' && numbers.leaseMs !== null ? share * numbers.leaseMs : Infinity;
  const holds = {
    ...numbers,
    boundMs: bounds.upTo,
    longestMs: tightenedBoundMs(bounds, byLeaseMs, evidence.dataMs),
    usedAtLeast: mostUsed?.above ?? 0,
    cutShort: (numbers.lost ?? 0) + abandoned,
  };
  const advice =
    onHungHolds(counted, holds) ??
    onMaxHold(counted, holds) ??
    onScheduledJob(counted, holds) ??
    noSingleLease(counted, holds) ??
    adviceToLengthen(holds) ??
    adviceToShorten(holds, evidence);
  // Also state the share of the lease that was used if it is the tighter bound. The coarse buckets of hold time alone
  // could suggest that most of the lease was used.
  const margin = byLeaseMs < bounds.upTo ? `, and none used over ${percentText(share)} of its lease` : '';
  const unfinished = (numbers.expired ?? 0) + abandoned;
  const length =
    unfinished > 0
      ? `${unfinished} expired, so the work may take longer than any hold that was measured`
      : `the longest${isRunningLonger(counted, holds) ? ' that ended' : ''} took ${longestText(bounds, numbers.periodMs)}${margin}`;
  const basis = `${countText(numbers.holds ?? 0, 'hold')} in ${daysText(evidence.measuredMs)}`;
  return { ...fieldsOf(advice), leaseAdvice: `${advice.words}. Based on ${basis}; ${length}` };
}

/** Like {@link leaseAdvice}, for a few individually traced holds. They are never enough to suggest a shorter lease. */
export function adviceOnHolds(holds: LeaseUse & { readonly isRenewed: boolean }): LeaseAdvice {
  const { words, leaseMs = null } = holds.isRenewed
    ? onRenewed(holds)
    : (adviceToLengthen(holds) ?? { words: 'keep it' });
  return { suggestedLeaseMs: leaseMs, leaseAdvice: words };
}

function fieldsOf({ words, general = words, leaseMs, needsAction = false }: Advice) {
  return { suggestedLeaseMs: leaseMs ?? null, leaseAdvice: words, summary: { words: general, needsAction } };
}

function action(words: string, general = words): Advice {
  return { words, general, needsAction: true };
}

function suggestion(leaseMs: number, wordsFor: (lease: string) => string): Advice {
  return { ...action(wordsFor(measuredTime(leaseMs)), wordsFor('SUGGESTED')), leaseMs };
}

/**
 * Upper bound of the longest hold: its bucket's bound, or the sum of all hold times if lower, as for a rarely used
 * lock.
 */
function upperBoundMs({ above, upTo }: Bucket, sumS: number): number {
  return (Number.isFinite(upTo) && sumS > above ? Math.min(upTo, sumS) : upTo) * 1000;
}

/**
 * Lowers the upper bound of the longest hold, if its histogram bucket ends above `dataMs`, the time for which there is
 * data. It takes the smaller of `dataMs` and `byLeaseMs`, which is computed from the share of the lease that holds
 * used. Either is ignored if it lies below the bucket, because a hold may have begun before the data.
 */
function tightenedBoundMs({ above, upTo }: Bucket, byLeaseMs: number, dataMs: number): number {
  if (upTo <= dataMs || !Number.isFinite(upTo)) return upTo;
  return Math.min(upTo, ...[byLeaseMs, dataMs].filter((limit) => limit > above));
}

/** Whether an unfinished hold has lasted longer than any in the histograms, which count only holds that have ended. */
function isRunningLonger(counted: CountedSeries, { boundMs }: Holds): boolean {
  const isByDesign = ['cron', 'leader'].some((kind) => counted.has('resource_info', { kind }));
  const oldestMs = counted.most('oldest_hold_seconds') * MS_PER_SECOND;
  return !isByDesign && oldestMs > Math.max(boundMs, TROUBLE_LIMITS.longHoldMs);
}

/**
 * Returns advice to investigate, instead of a lease, if some holders seem to have hung or died. Their holds do not show
 * how long the work takes, and advice from the other holds alone would ignore them.
 */
function onHungHolds(counted: CountedSeries, holds: Holds): Advice | undefined {
  if (isRunningLonger(counted, holds)) {
    const time = shortTime(counted.most('oldest_hold_seconds') * MS_PER_SECOND);
    // The long hold may be a leader lock. Kinds apply per resource, so a leader among mutexes is not recognised as one.
    const unless =
      holds.leases === 'renewed' ? ', unless it is a leader that needs a resource of its own' : '';
    const words = (length: string) =>
      `no suggestion: one hold lasted ${length} and was not seen released, so find out why it hung${unless}`;
    return action(words(time), words('longer than all others'));
  }
  // Count the holds that used much of their lease. They include lost holds whose holder was seen alive.
  const long = Math.round(counted.above(LOW_LEASE_USE, USE));
  const cut = Math.max(long, holds.expired ?? 0);
  const cameBack = holds.lateReleases || counted.largest('lost');
  const needed = cameBack ? TROUBLE_LIMITS.usualHolds * cut : TROUBLE_LIMITS.usualHolds + long;
  const hasUsual = (holds.holds ?? 0) >= needed;
  if (cut === 0 || long > (holds.lostWhileAlive ?? 0) || !hasUsual || counted.sum('renewals_total') > 0)
    return undefined;
  if (counted.has('resource_info', { kind: 'cron' })) return undefined;
  const ifAlive = cameBack ? 'may have hung' : 'hung or never unlocked';
  const what = long === cut ? ifAlive : 'died, hung or never unlocked';
  const words = (who: string) =>
    `${cameBack ? 'no suggestion' : 'no unlock arrived in time'}: ${who} ${what}, while all others used at most a quarter of the lease`;
  return action(words(countText(cut, 'holder')), words('one or more holders'));
}

/** Advice if `maxHoldMs` can explain every loss, so that no other lease would help. A leader may reach it by design. */
function onMaxHold(counted: CountedSeries, { lostWhileAlive }: Holds): Advice | undefined {
  const reached = Math.round(counted.largest('givenUp'));
  if (reached === 0 || reached < (lostWhileAlive ?? 0)) return undefined;
  if (!lostWhileAlive && counted.has('resource_info', { kind: 'leader' })) return undefined;
  const words = (who: string) =>
    `no suggestion: ${who} reached maxHoldMs; find out why the work hung or raise that limit`;
  return action(words(countText(reached, 'hold')), words('one or more holds'));
}

/** Judges a `cron` resource by its released holds. Its other locks expire by design. */
function onScheduledJob(counted: CountedSeries, holds: Holds): Advice | undefined {
  // The long holds may be the expired ones, unless there are more of them.
  const isReleased = Math.round(counted.above(1 / MARGIN, USE)) > (holds.expired ?? 0);
  if (!isReleased || holds.leases !== 'same' || !counted.has('resource_info', { kind: 'cron' }))
    return undefined;
  return adviceToLengthen({ ...holds, expired: 0 });
}

/**
 * Advice for the cases in which suggesting one lease would mislead: renewed or mixed leases, many expiries, or a hold
 * too long to measure.
 */
function noSingleLease(counted: CountedSeries, holds: Holds): Advice | undefined {
  const { usedAtLeast, longestMs, leases } = holds;
  if (leases === 'renewed') return onRenewed(holds);
  const onExpiries = adviceOnExpiries(counted, holds);
  if (onExpiries) return onExpiries;
  if (!Number.isFinite(longestMs))
    return action('no suggestion: a hold was too long to measure, so renew the lease');
  if (leases === 'mixed') {
    const needsAction = usedAtLeast >= 1 / MARGIN;
    const risk = needsAction ? 'a hold used over half of its own, so lengthen that one' : 'keep them';
    return {
      words: `the holds have different leases: ${risk}. Give each kind of work its own resource`,
      needsAction,
    };
  }
  return undefined;
}

function onRenewed({ usedAtLeast, expired, lostWhileAlive }: LeaseUse): Advice {
  if (lostWhileAlive)
    return action(
      'it is renewed, but a lease ran out under a live holder: find out why its renewals stopped',
    );
  if (usedAtLeast >= LATE_RENEWAL)
    return action(
      'it is renewed, but a lease nearly or wholly ran out: unless its holder died, renew earlier or lengthen it',
    );
  return expired
    ? action('no suggestion: it is renewed, but some locks expired, so find out whether their holders died')
    : { words: 'keep it: it is renewed, so it need not cover the whole hold' };
}

/**
 * Advice for a resource whose locks expire often, or by design. The measured holds then do not show how long the work
 * takes.
 */
function adviceOnExpiries(counted: CountedSeries, { expired, holds }: ResourceNumbers): Advice | undefined {
  if (!expired) return undefined;
  if (counted.has('resource_info', { kind: 'cron' }))
    return { words: 'no suggestion: locks of this kind expire by design, and a longer lease may skip a run' };
  if (expired < MANY_EXPIRIES * (holds ?? 0)) return undefined;
  return action(
    'locks expired: unless that is by design, release them, or lengthen the lease and review again',
  );
}

/** Suggests a longer lease if a lock expired, or if even one hold used more than half of its lease. */
function adviceToLengthen({
  leaseMs,
  longestMs,
  usedAtLeast,
  expired,
  lostWhileAlive,
}: LeaseUse): Advice | undefined {
  if (leaseMs === null || (usedAtLeast < 1 / MARGIN && !expired)) return undefined;
  const lease = commonLease(MARGIN * Math.max(longestMs, expired ? leaseMs : 0));
  if (lease === undefined) return action('a hold used over half of the lease: lengthen it, or renew it');
  if (lease <= leaseMs)
    return action('a hold used over half of a shorter lease than the others have: lengthen that one');
  return suggestion(lease, (text) => {
    if (!expired)
      return `lengthen it to at least ${text}, or renew it; callers with a longer lease keep theirs`;
    return lostWhileAlive
      ? `a live holder outlasted it: lengthen it to at least ${text}, and review again`
      : `unless the holders of the expired locks died, lengthen it to at least ${text}, and review again`;
  });
}

function adviceToShorten(
  { leaseMs, longestMs, holds, cutShort }: Holds,
  { measuredMs, isComplete }: HoldStatistics,
): Advice {
  // If no lease is known, suggesting one needs the same evidence as shortening one, because both can cause lost locks.
  const keep = leaseMs === null ? 'no hold had a known lease' : 'keep it';
  const lease = commonLease(Math.max(SHORTEN.floorMs, SHORTEN.margin * longestMs));
  if (lease === undefined || (leaseMs !== null && lease > leaseMs / 2)) return { words: keep };
  const because = (reason: string) => ({ words: `${keep}: ${reason}`, general: keep });
  if (cutShort > 0) return because(`${countText(cutShort, 'hold')} did not end with a release in time`);
  if (!isComplete) return because('some holds may be missing from the data');
  if ((holds ?? 0) < SHORTEN.holds || measuredMs < SHORTEN.days * MS_PER_DAY * WHOLE_PERIOD)
    return because(`advice to shorten needs ${SHORTEN.holds} holds and ${SHORTEN.days} days`);
  return suggestion(
    lease,
    (text) => `${text} would do, unless rarer work, such as a monthly run, takes longer`,
  );
}

function commonLease(atLeastMs: number): number | undefined {
  return LEASES_S.map((seconds) => seconds * 1000).find((lease) => lease >= atLeastMs);
}

function daysText(ms: number): string {
  return ms < MS_PER_DAY
    ? `less than a day (${shortTime(ms)})`
    : countText(Number((ms / MS_PER_DAY).toFixed(1)), 'day');
}
