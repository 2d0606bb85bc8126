// PromQL for the hot locks of one window. A recorded window is read from recording rules, and a raw window from the
// scraped series.

import { hotMean, hotTotal, settled } from '../../model/across-exporters.js';
import {
  ADVICE,
  badMinutesQuery,
  callsQuery,
  GIVING_UP,
  gaveUpMinutesQuery,
  NEARLY_FULL,
  worstMinutesQuery,
} from '../../model/hot-advice.js';
import { SATURATED_BUSY } from '../../model/hot-choice.js';
import { HOT_RULES } from '../../model/report-series.js';
import { BY_ROW, selecting } from './promql.js';
import { type Labels, rowKey } from './series.js';
import type { Window } from './windows.js';

export const MINUTE_S = 60;
const BY_LOCK = `${BY_ROW}, lock`;
const GAUGES = {
  busy: 'hot_busy_ratio',
  attempts: 'hot_attempts',
  holds: 'hot_holds',
  contended: 'hot_contended_ratio',
  longest: 'hot_longest_hold_seconds',
  gaveUp: 'hot_gave_up_calls',
} as const;
export type Figure = keyof typeof GAUGES;

/** Builds PromQL queries that return one value for each selected lock in one window. */
export class LockQueries {
  readonly #matchers: readonly string[];
  readonly #window: Window;

  constructor(matchers: readonly string[], window: Window) {
    this.#matchers = matchers;
    this.#window = window;
  }

  /** A ranking score that is proportional to the time for which the lock was held. */
  held(): string {
    return `sum by (${BY_LOCK}) (sum_over_time(${this.#samples('busy')}))`;
  }

  used(): string {
    return this.#most('holds', 'sum');
  }

  longHolds(): string {
    return `(${this.#most('busy')} >= ${SATURATED_BUSY} and ${this.#most('holds')} <= 1)`;
  }

  /**
   * Selects the candidates for saturation, which include every saturated lock. It leaves out locks that never changed
   * hands, such as a leader with standbys, and locks that a single hold kept busy for only part of the window.
   */
  maybeSaturated(): string {
    const total = `sum by (${BY_LOCK}) (${this.#raw('busy')})`;
    const peak = this.#window.isRecorded
      ? this.#most('busy')
      : largest(...this.#peaks(total), this.#most('busy'));
    const holds = this.#most('holds', 'sum');
    const isBrief = `${this.held()} < scalar(max(${this.held()})) / 2`;
    return `${peak} >= ${SATURATED_BUSY} and ${this.#most('contended')} > 0 unless ${holds} == 0 unless (${holds} <= 1 and ${isBrief})`;
  }

  /**
   * A figure's value in its highest minute, over all exporters. In a raw window, the highest value of a single exporter
   * serves as a lower bound of the total. That does not hold for the ratio `contended`, where a single exporter's value
   * is used only if the overall ratio is missing or 0.
   */
  peak(figure: Figure): string {
    const own = this.#most(figure);
    if (this.#window.isRecorded) return own;
    const totals = this.#peaks(this.#total(figure));
    return figure === 'contended' ? `${largest(...totals)} > 0 or ${own}` : largest(...totals, own);
  }

  /**
   * Minutes for which each lock was held. The recording rule is preferred even in a raw window, because it also
   * estimates the last minute of a pod that has ended.
   */
  heldMinutes(): string {
    const recorded = `max by (${BY_LOCK}) (${this.#recorded('busy')})`;
    const busy = this.#window.isRecorded ? recorded : `${recorded} or ${this.#total('busy')}`;
    return `sum_over_time(${this.#eachMinute(`clamp_max(${busy}, 1)`)})`;
  }

  /** A ranking score for the locks whose callers may have given up too often. */
  givingUp(): string {
    const sum = (figure: Figure) => `sum by (${BY_LOCK}) (sum_over_time(${this.#samples(figure)}))`;
    return `${sum('gaveUp')} > ${GIVING_UP.share} * ${sum('holds')} or ${this.#most('gaveUp', 'sum')} >= ${GIVING_UP.calls}`;
  }

  /** A ranking score for the locks that were at least nearly full in some minute. */
  nearlyFull(): string {
    if (this.#window.isRecorded) return `${this.mostRecorded('level')} >= ${ADVICE.nearly_full.level}`;
    return `${this.#most('busy', 'sum')} >= ${NEARLY_FULL} unless ${this.#most('holds', 'sum')} <= 1`;
  }

  /** The highest value of a recording rule. */
  mostRecorded(figure: 'level' | 'usualBusy'): string {
    return `max by (${BY_LOCK}) (max_over_time(${this.#recorded(figure)}[${this.#window.seconds}s]))`;
  }

  /** The calls that gave up, or that got the lock, in the recorded minutes that have both counts and no stall. */
  recordedCalls(figure: 'gaveUp' | 'holds'): string {
    const count = (offset: string) =>
      `${this.#recorded(figure)}${offset} and ${this.#recorded('gaveUp')}${offset}`;
    return `max by (${BY_LOCK}) (${callsQuery(count, this.#recorded('level'), this.#range)})`;
  }

  /** Counts of recorded minutes; see `Judged`. */
  recordedMinutes(): Record<'levelMinutes' | 'gaveUpMinutes' | 'badMinutes', string> {
    const series = {
      gaveUp: this.#recorded('gaveUp'),
      holds: this.#recorded('holds'),
      level: this.#recorded('level'),
    };
    return {
      levelMinutes: `max by (${BY_LOCK}) (${worstMinutesQuery(series.level, this.#range)})`,
      gaveUpMinutes: `max by (${BY_LOCK}) (${gaveUpMinutesQuery(series, this.#range)})`,
      badMinutes: `max by (${BY_LOCK}) (${badMinutesQuery(series, this.#range)})`,
    };
  }

  /** A subquery with a figure of each minute, from the scraped series. */
  minutes(figure: Figure): string {
    return this.#eachMinute(this.#total(figure));
  }

  /** A subquery with the minutes that the rules have recorded as saturated. */
  saturatedMinutes(): string {
    return this.#eachMinute(`max by (${BY_LOCK}) (${this.#recorded('level')}) == ${ADVICE.saturated.level}`);
  }

  latest(figure: Figure): string {
    return settled(this.#total(figure));
  }

  latestBusy(): string {
    return `clamp_max(${settled(this.#total('busy'))} or ${this.#total('busy')}, 1)`;
  }

  #peaks(total: string): string[] {
    return [`max_over_time(${this.#eachMinute(total)})`, settled(total)];
  }

  /** A figure over all exporters, from the scraped series. */
  #total(figure: Figure): string {
    const select = selecting(this.#matchers);
    const scope = { by: BY_LOCK, select };
    if (figure === 'longest') return `max by (${BY_LOCK}) (${select(GAUGES[figure])})`;
    return figure === 'contended' ? hotMean(GAUGES[figure], scope) : hotTotal(GAUGES[figure], scope);
  }

  #most(figure: Figure, join: 'max' | 'sum' = 'max'): string {
    return `${join} by (${BY_LOCK}) (max_over_time(${this.#samples(figure)}))`;
  }

  #eachMinute(figure: string): string {
    return `(${figure})[${this.#range}:${MINUTE_S}s]`;
  }

  /**
   * The range of a subquery. It is 1 ms short, because Prometheus 2 includes the start of a range, and would count that
   * step in the previous window too.
   */
  get #range(): string {
    return `${this.#window.seconds * 1000 - 1}ms`;
  }

  #samples(figure: Figure): string {
    return `${this.#window.isRecorded ? this.#recorded(figure) : this.#raw(figure)}[${this.#window.seconds}s]`;
  }

  #raw(figure: Figure): string {
    return selecting(this.#matchers)(GAUGES[figure]);
  }

  #recorded(figure: keyof typeof HOT_RULES): string {
    return `${HOT_RULES[figure]}{${this.#matchers.join(',')}}`;
  }
}

/**
 * The maximum of several expressions for each lock. The temporary label `part` keeps `or` from dropping any of them.
 */
function largest(...values: readonly string[]): string {
  const apart = values.map((value, at) => `label_replace(${value}, "part", "${at}", "", "")`);
  return `max by (${BY_LOCK}) (${apart.join(' or ')})`;
}

export function lockKey(labels: Labels): string {
  return `${rowKey(labels)}${labels.lock}`;
}
