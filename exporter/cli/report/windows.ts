// Divides a period into windows. A recorded window is covered by a recording rule. For a raw window, the scraped series
// must be read.

import { RECORD_S, RECORD_STEP_S } from '../../model/report-series.js';
/** The interval of length `seconds` that ends at the Unix time `endS`. Both are whole seconds. */
export interface Period {
  readonly endS: number;
  readonly seconds: number;
}

export interface Window extends Period {
  readonly isRecorded: boolean;
}

export const DAY_S = 86_400;
/** Longest usual scrape interval. */
export const SCRAPE_S = 120;
/**
 * A period at least this long may start up to one rule interval early. It then needs no raw window at its start, which
 * halves the raw series to read.
 */
const LONG_S = 3 * DAY_S;
const JITTER_S = 5;
/** Fewest consecutive rule evaluations that form a recorded window. Shorter runs are not worth their own queries. */
const MIN_RUN = 4;
/** Number of subquery steps in a period when searching for its first data. */
const PERIOD_STEPS = 2000;

/**
 * Splits a period into windows without gaps or overlaps, the oldest first. Only evaluations that are `RECORD_S` apart
 * are used. Any other spacing, for example from two copies of a rule, would give wrong sums.
 * @param evaluations the times at which a rule ran within the period, ascending
 * @param maxRawS the longest raw window
 */
export function windowsOf(period: Period, evaluations: readonly number[], maxRawS: number): Window[] {
  const windows: Window[] = [];
  let doneS = period.endS - period.seconds;
  for (const run of regularRuns(evaluations)) {
    // Leave the first and last interval of a run to the neighbouring raw windows, so that these contain enough scrapes,
    // even next to an outage.
    const [firstS, secondS, endS] = [
      lastStep(Number(run[0])),
      lastStep(Number(run[1])),
      lastStep(Number(run.at(-2))),
    ];
    const coversStart = windows.length === 0 && period.seconds >= LONG_S && firstS - RECORD_S <= doneS;
    if (coversStart) doneS = firstS - RECORD_S;
    const fromS = coversStart ? doneS : secondS;
    windows.push(...rawWindows(doneS, fromS, maxRawS), { endS, seconds: endS - fromS, isRecorded: true });
    doneS = endS;
  }
  return [...windows, ...rawWindows(doneS, period.endS, maxRawS)];
}

function lastStep(timeS: number): number {
  return RECORD_STEP_S * Math.floor(timeS / RECORD_STEP_S);
}

function regularRuns(times: readonly number[]): number[][] {
  const runs: number[][] = [];
  for (const time of times) {
    const run = runs.at(-1);
    if (run && Math.abs(time - Number(run.at(-1)) - RECORD_S) <= JITTER_S) run.push(time);
    else runs.push([time]);
  }
  return runs.filter((run) => run.length >= MIN_RUN);
}

function rawWindows(fromS: number, toS: number, maxS: number): Window[] {
  const length = Math.ceil((toS - fromS) / maxS);
  const edge = (at: number) => fromS + Math.round(((toS - fromS) * at) / length);
  return Array.from({ length }, (_, at) => ({
    endS: edge(at + 1),
    seconds: edge(at + 1) - edge(at),
    isRecorded: false,
  }));
}

/** Step of a subquery that looks for the presence of a series. */
export function stepOf(seconds: number): number {
  return Math.ceil(seconds / PERIOD_STEPS);
}
