// The advice on a hot lock. The recording rules, the dashboard, `report`, `hot` and the web UI take its thresholds and
// words from here. Each minute is judged by itself, and a longer period gets the advice of its worst minute.

import { withValue } from './across-exporters.js';
import { SATURATED_BUSY } from './hot-choice.js';

/** The busy share up to which a key may grow. Callers that can wait for about ten holds still get it then. */
export const NEARLY_FULL = 0.7;

/** A minute is stalled if one of its holds lasted over this long, and over half of the minute's busy time. */
export const STALL_S = 20;

/** Callers suffer if over this share of the calls, and at least this many, gave up in one minute or in all. */
export const GIVING_UP = { share: 0.01, calls: 5 } as const;

/** Above this share of refused attempts, callers queue up although the key is not full, so it has no safe growth factor. */
export const BURSTY = 0.9;

/**
 * Long holds form a queue if this many of the last `within` minutes were full and contended, and saw a hold end. One stall
 * causes at most two such minutes.
 */
export const QUEUE = { minutes: 5, within: 60 } as const;

/** Each advice, the most urgent first. `level` is its value in PromQL. */
export const ADVICE = {
  saturated: { level: 6, finding: 'saturated', action: 'split this key, or shorten the work' },
  giving_up: { level: 5, finding: 'callers give up', action: 'raise waitMs, unless meant to skip' },
  nearly_full: { level: 4, finding: 'nearly full', action: 'plan a split' },
  long_hold: { level: 3, finding: 'one long hold', action: 'check that holder, if it is unusual' },
  room: { level: 2, finding: 'has room', action: '' },
  calls_unknown: { level: 1, finding: 'below 70 %; failed calls not known', action: '' },
} as const;

export type Advice = keyof typeof ADVICE;
export const ADVICE_NAMES = Object.keys(ADVICE) as Advice[];

export const IF_SKIPPING =
  'If callers skip a held lock on purpose, or retry by themselves, give its resource `kind: try`.';

/** The advice as a sentence without a full stop. */
export function adviceText(advice: Advice): string {
  const { finding, action } = ADVICE[advice];
  return `${finding.charAt(0).toUpperCase()}${finding.slice(1)}${action && `: ${action}`}`;
}

/** Whether the advice asks for a change of the key or its callers. */
export function needsChange(advice: Advice | undefined): boolean {
  return advice !== undefined && ADVICE[advice].level >= ADVICE.nearly_full.level;
}

/** One lock's figures for a minute. Other libraries lack the optional ones. */
export interface MinuteFigures {
  readonly busyRatio: number;
  readonly holds?: number | null | undefined;
  /** It was at least `SATURATED_BUSY` busy, while callers were refused or waited. */
  readonly isSaturated?: boolean | undefined;
  readonly isHeldByDesign?: boolean | undefined;
  readonly gaveUpCalls?: number | undefined;
  readonly longestHoldMs?: number | undefined;
}

type Calls = Pick<MinuteFigures, 'gaveUpCalls' | 'holds'>;

/** The share of the calls that gave up; undefined if that is not known, or if there were no calls. */
export function gaveUpShare({ gaveUpCalls, holds }: Calls): number | undefined {
  if (gaveUpCalls === undefined) return undefined;
  const calls = gaveUpCalls + (holds ?? 0);
  return calls > 0 ? gaveUpCalls / calls : undefined;
}

export function isGivingUp(calls: Calls): boolean {
  return (calls.gaveUpCalls ?? 0) >= GIVING_UP.calls && (gaveUpShare(calls) ?? 0) > GIVING_UP.share;
}

/**
 * Judges one minute. There is no advice for a lock that is held by design.
 * @param isPartial the figures cover only some pods, so they cannot show that a key has room
 */
export function adviceOfMinute(
  figures: MinuteFigures,
  { isPartial }: { readonly isPartial?: boolean | undefined } = {},
): Advice | undefined {
  const { busyRatio, holds, isSaturated, isHeldByDesign, gaveUpCalls, longestHoldMs = 0 } = figures;
  if (isHeldByDesign) return undefined;
  const isStalled = longestHoldMs / 1000 > Math.max(STALL_S, 30 * busyRatio);
  if (isStalled || (busyRatio >= NEARLY_FULL && (holds ?? Infinity) <= 1)) return 'long_hold';
  if (isSaturated) return 'saturated';
  if (isGivingUp(figures)) return 'giving_up';
  if (busyRatio >= NEARLY_FULL) return 'nearly_full';
  if (isPartial) return undefined;
  return gaveUpCalls === undefined ? 'calls_unknown' : 'room';
}

/** Whether many holds kept a lock busy enough to be saturated, but no caller is known to have waited or been refused. */
export function mayBeSaturated(figures: MinuteFigures): boolean {
  return figures.busyRatio >= SATURATED_BUSY && adviceOfMinute(figures) === 'nearly_full';
}

/** The factor by which a key's traffic can grow; undefined unless its advice asks for nothing. */
export function growthFactor(
  advice: Advice | undefined,
  peakBusy: number,
  peakContended = 0,
): number | undefined {
  if (advice === undefined || ADVICE[advice].action) return undefined;
  return peakBusy > 0 && peakContended <= BURSTY ? NEARLY_FULL / peakBusy : undefined;
}

/** PromQL for each lock's figures in one minute, over all exporters. */
type MinuteQueries = Readonly<Record<'busy' | 'holds' | 'contended' | 'longest', string>>;

/**
 * {@link adviceOfMinute} in PromQL, as a level. It also finds a queue of long holds. It leaves out `giving_up`, because
 * a stall in the next minute may still explain those calls.
 */
export function levelQuery({ busy, holds, contended, longest }: MinuteQueries): string {
  const full = `${busy} >= ${SATURATED_BUSY} and ${contended} > 0`;
  const handovers = `count_over_time((${full}\n  and ${holds} > 0)[${QUEUE.within}m:1m])`;
  const cases: [Advice, string][] = [
    ['saturated', `${busy} >= ${SATURATED_BUSY} and ${handovers} >= ${QUEUE.minutes}`],
    ['long_hold', `(${longest} > ${STALL_S}) / 60 > ${busy} / 2`],
    ['long_hold', `${busy} >= ${NEARLY_FULL} and ${holds} <= 1`],
    ['saturated', full],
    ['nearly_full', `${busy} >= ${NEARLY_FULL}`],
    ['room', longest],
    ['calls_unknown', busy],
  ];
  return cases.map(([advice, locks]) => `${ADVICE[advice].level} + 0 * (${locks})`).join('\nor ');
}

/**
 * PromQL that adds up a count of calls over `range`. It leaves out the minute before a stalled one, because the long hold
 * may have begun there. It reads one minute ahead, so that its last step includes the newest minute.
 * @param count the calls of a minute that is not stalled, with this `offset` on each selector
 * @param level the selector of the recorded {@link levelQuery}
 */
export function callsQuery(count: (offset: string) => string, level: string, range: string): string {
  return `sum_over_time(${apartFromStalls(count, level, range)})`;
}

function apartFromStalls(count: (offset: string) => string, level: string, range: string): string {
  return `(${count(' offset -1m')}\n  unless ${level} offset -2m == ${ADVICE.long_hold.level})[${range}:1m]`;
}

type CallSelectors = Readonly<Record<'gaveUp' | 'holds' | 'level', string>>;

/** PromQL that counts the minutes in which any caller gave up, apart from stalls. */
export function gaveUpMinutesQuery({ gaveUp, level }: Omit<CallSelectors, 'holds'>, range: string): string {
  return `count_over_time(${apartFromStalls((offset) => `${gaveUp}${offset} > 0`, level, range)})`;
}

/** PromQL that counts the minutes for which {@link isGivingUp} holds. Other locks have no result. */
export function badMinutesQuery({ gaveUp, holds, level }: CallSelectors, range: string): string {
  const holdsPerCall = 1 / GIVING_UP.share - 1;
  return callsQuery(
    (offset) =>
      withValue(1, `(${gaveUp}${offset} >= ${GIVING_UP.calls}) > ${holds}${offset} / ${holdsPerCall}`),
    level,
    range,
  );
}

/** PromQL for an instant query, which counts the minutes that had the worst level of the range. */
export function worstMinutesQuery(level: string, range: string): string {
  return `count_over_time((${level} offset -1m\n  == max_over_time(${level}[${range}] @ end()))[${range}:1m])`;
}
