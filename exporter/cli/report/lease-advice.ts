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
  /** The advice in words, with the holds and the time that it rests on. */
  readonly leaseAdvice: string;
}

/** The advice without the numbers of one resource, so that several can share it. */
export interface AdviceSummary {
  readonly words: string;
  /** It asks to change or to check something. */
  readonly needsAction: boolean;
}

/** How well the holds of a resource were seen. */
export interface HoldStatistics {
  /** Length of the data, with that before the period. */
  readonly dataMs: number;
  readonly measuredMs: number;
  /** False if Prometheus warned, or if the source of the holds is gone. */
  readonly isComplete: boolean;
}

interface Holds extends ResourceNumbers {
  /** Upper bound of the longest hold by its histogram; `Infinity` beyond the last bucket. */
  readonly boundMs: number;
  /** That bound, or a closer one where it exceeds the data. */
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
  /** For {@link AdviceSummary}, if the words have numbers. SUGGESTED is the column with `leaseMs`. */
  readonly general?: string;
  readonly leaseMs?: number;
  readonly needsAction?: boolean;
}

/** Allows for a GC pause, a slow disk or a noisy neighbour. */
const MARGIN = 2;
/** A lease that is too short loses locks, while one that is too long only delays others after a crash. */
const SHORTEN = { holds: 10_000, days: 7, margin: 4, floorMs: 5000 };
/** A default report must suffice, although a few scrapes are missing. */
const WHOLE_PERIOD = 0.98;
/** Watchdogs renew after a third to two thirds of the lease. */
const LATE_RENEWAL = 0.8;
/** Expiries for each measured hold. An expiry whose holder was seen alive counts as both. */
const MANY_EXPIRIES = 0.9;
/** A bound of the histogram of lease use. Holds below it are far from their lease. */
const FAR_BELOW = 0.25;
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
    longestMs: withinData(bounds, byLeaseMs, evidence.dataMs),
    usedAtLeast: mostUsed?.above ?? 0,
    cutShort: (numbers.lost ?? 0) + abandoned,
  };
  const advice =
    onHungHolds(counted, holds) ?? noSingleLease(counted, holds) ?? longer(holds) ?? shorter(holds, evidence);
  // The bound in seconds may be most of the lease, although the finer buckets of lease use show a margin.
  const margin = byLeaseMs < bounds.upTo ? `, and none used over ${percentText(share)} of its lease` : '';
  const unfinished = (numbers.expired ?? 0) + abandoned;
  const length =
    unfinished > 0
      ? `${unfinished} expired, so the work may take longer than any hold that was measured`
      : `the longest${isRunningLonger(counted, holds) ? ' that ended' : ''} took ${longestText(bounds, numbers.periodMs)}${margin}`;
  const basis = `${countText(numbers.holds ?? 0, 'hold')} in ${daysText(evidence.measuredMs)}`;
  return { ...fieldsOf(advice), leaseAdvice: `${advice.words}. Based on ${basis}; ${length}` };
}

/** The same rule for a few holds that were seen one by one, which are never enough to shorten a lease. */
export function adviceOnHolds(holds: LeaseUse & { readonly isRenewed: boolean }): LeaseAdvice {
  const { words, leaseMs = null } = holds.isRenewed
    ? onRenewed(holds)
    : (longer(holds) ?? { words: 'keep it' });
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

/** No hold is longer than all holds together, which is the closer bound for a rare lock. */
function upperBoundMs({ above, upTo }: Bucket, sumS: number): number {
  return (Number.isFinite(upTo) && sumS > above ? Math.min(upTo, sumS) : upTo) * 1000;
}

/**
 * Replaces an upper bound that exceeds the data by the length of the data, or by the used share of the lease. A limit
 * below the bucket is wrong: a lock client also reports a hold that began before the data.
 */
function withinData({ above, upTo }: Bucket, byLeaseMs: number, dataMs: number): number {
  if (upTo <= dataMs || !Number.isFinite(upTo)) return upTo;
  return Math.min(upTo, ...[byLeaseMs, dataMs].filter((limit) => limit > above));
}

/** The histograms have only holds that have ended. */
function isRunningLonger(counted: CountedSeries, { boundMs }: Holds): boolean {
  const isByDesign = ['cron', 'leader'].some((kind) => counted.has('resource_info', { kind }));
  const oldestMs = counted.most('oldest_hold_seconds') * MS_PER_SECOND;
  return !isByDesign && oldestMs > Math.max(boundMs, TROUBLE_LIMITS.longHoldMs);
}

/** A hold that hangs says nothing about how long the work takes, and the other holds leave it out. */
function onHungHolds(counted: CountedSeries, holds: Holds): Advice | undefined {
  if (isRunningLonger(counted, holds)) {
    const time = shortTime(counted.most('oldest_hold_seconds') * MS_PER_SECOND);
    // A leader that shares its resource with mutexes has no kind of its own.
    const unless =
      holds.leases === 'renewed' ? ', unless it is a leader that needs a resource of its own' : '';
    const words = (length: string) =>
      `no suggestion: one hold lasted ${length} and was not seen released, so find out why it hung${unless}`;
    return action(words(time), words('longer than all others'));
  }
  // A lost hold is in the histogram if its holder was seen alive.
  const long = Math.round(counted.above(FAR_BELOW, USE));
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

/** The cases in which one number would mislead. */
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

/** Where many locks expire, the holds that were measured do not show how long the work takes. */
function adviceOnExpiries(counted: CountedSeries, { expired, holds }: ResourceNumbers): Advice | undefined {
  if (!expired) return undefined;
  if (counted.has('resource_info', { kind: 'cron' }))
    return { words: 'no suggestion: locks of this kind expire by design, and a longer lease may skip a run' };
  if (expired < MANY_EXPIRIES * (holds ?? 0)) return undefined;
  return action(
    'locks expired: unless that is by design, release them, or lengthen the lease and review again',
  );
}

/** One hold without the margin is evidence enough. */
function longer({ leaseMs, longestMs, usedAtLeast, expired, lostWhileAlive }: LeaseUse): Advice | undefined {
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

function shorter(
  { leaseMs, longestMs, holds, cutShort }: Holds,
  { measuredMs, isComplete }: HoldStatistics,
): Advice {
  // A first lease can lose locks as a shorter one can.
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
