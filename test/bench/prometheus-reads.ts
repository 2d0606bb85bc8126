// Counts the samples that rules, dashboards and the report read, as Prometheus's own statistics give them.

import type { Rule, RuleGroup } from '../../alerts/source/rule.js';
import type { ClassicDashboard } from '../../dashboards/source/grafana-types.js';
import { fetchAnswer } from '../../exporter/cli/ask.js';
import { readFromPrometheus } from '../../exporter/cli/report/from-prometheus.js';
import { Prometheus } from '../../exporter/cli/report/prometheus.js';
import { sumBy } from '../../exporter/model/basics.js';
import { askHistory } from '../support/history.js';
import { hiddenQueries, substitute } from '../support/panel-queries.js';
import { SCRAPE_S, SHARED } from './prometheus-fleet.js';

/** A Prometheus, and the time for which it has samples. */
export interface History {
  readonly url: string;
  readonly endS: number;
  readonly seconds: number;
}

const UNIT_S: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600, d: 86_400 };
/** A screen of 1,920 pixels has 24 columns, and a graph has at most a point for each pixel. */
const COLUMN_PX = 80;

/** The first duration in a text, such as `now-7d`. Prometheus evaluates rules once a minute by default. */
export function secondsOf(text = '1m'): number {
  const [, count, unit = ''] = /(\d+)([smhd])/.exec(text) ?? [];
  return Number(count) * Number(UNIT_S[unit]);
}

/** Samples a second. */
export async function readByRules(history: History, groups: readonly RuleGroup<Rule>[]): Promise<number> {
  const { url, endS, seconds } = history;
  let total = 0;
  for (const { rules, interval } of groups)
    for (const { expr } of rules) {
      const at = async (time: number) =>
        (await askHistory(url, expr, { time })).stats.samples.totalQueryableSamples;
      const longestS = Math.max(0, ...(expr.match(/\[\d+[smhd]\b/g) ?? []).map((range) => secondsOf(range)));
      const read =
        longestS <= seconds ? at(endS) : overTime(history, longestS, (ageS) => at(endS - seconds + ageS));
      total += (await read) / secondsOf(interval);
    }
  return total;
}

/** Samples to open a dashboard with its default time: hidden variables, the panels of open rows, and annotations. */
export function readByDashboard(history: History, dashboard: ClassicDashboard): Promise<number> {
  const shownS = secondsOf(dashboard.time?.from);
  return overTime(history, shownS, async (seconds) =>
    sumBy(await open({ ...history, seconds }, dashboard, shownS), (one) => one.totalQueryableSamples),
  );
}

/** For each query that opening a dashboard with 30 days makes: the most samples that Prometheus holds at once. */
export async function heldByDashboard(history: History, dashboard: ClassicDashboard): Promise<number[]> {
  // Steps as long as those of a month would not fit into the history. Shorter ones only raise the figure.
  const [monthS, shownS] = [secondsOf('30d'), secondsOf('3d')];
  const runs = new Map<number, Statistics[]>();
  const peakOf = async (seconds: number, at: number) => {
    runs.set(seconds, runs.get(seconds) ?? (await open({ ...history, seconds }, dashboard, shownS)));
    return Number(runs.get(seconds)?.[at]?.peakSamples);
  };
  const peaks: number[] = [];
  for (const at of (await open({ ...history, seconds: 60 }, dashboard, shownS)).keys())
    peaks.push(await overTime(history, monthS, (seconds) => peakOf(seconds, at)));
  return peaks;
}

type Statistics = Awaited<ReturnType<typeof askHistory>>['stats']['samples'];

/** Asks every query over the whole history, with the steps that Grafana takes for a time of `shownS`. */
async function open(
  { url, endS, seconds }: History,
  dashboard: ClassicDashboard,
  shownS: number,
): Promise<Statistics[]> {
  const choice: Record<string, string[]> = {};
  const all: Statistics[] = [];
  const ask = async (expr: string, step: number, kind: 'instant' | 'range') => {
    const rateInterval = `${Math.max(step + SCRAPE_S, 4 * SCRAPE_S)}s`;
    const query = substitute(expr, { range: `${seconds}s`, intervalMs: step * 1000, rateInterval }, choice);
    const when = kind === 'instant' ? { time: endS } : { start: endS - seconds, end: endS, step };
    const { result, stats } = await askHistory(url, query, when);
    all.push(stats.samples);
    return result;
  };
  if (dashboard.templating.list.some(({ name, includeAll }) => name === 'resource' && !includeAll))
    choice.resource = SHARED.slice(0, 1);
  for (const { where, expr } of hiddenQueries(dashboard))
    choice[String(where.split(' / ')[1])] = (await ask(expr, SCRAPE_S, 'instant')).flatMap(({ metric }) =>
      Object.values(metric),
    );
  const stepOf = (points: number, least = `${SCRAPE_S}s`) =>
    Math.max(secondsOf(least), Math.ceil(shownS / points));
  for (const panel of dashboard.panels) {
    if (panel.type === 'row') continue;
    const step = stepOf(panel.maxDataPoints ?? COLUMN_PX * Number(panel.gridPos?.w), panel.interval);
    for (const { expr, instant } of panel.targets) await ask(expr, step, instant ? 'instant' : 'range');
  }
  for (const { enable, expr, step } of dashboard.annotations.list)
    if (enable) await ask(expr, stepOf(24 * COLUMN_PX, step), 'range');
  return all;
}

/** Samples for `report --days 7`. */
export function readByReport(history: History): Promise<number> {
  return overTime(history, secondsOf('7d'), async (seconds) => {
    let total = 0;
    const prometheus = new Prometheus(
      `${history.url}?stats=all&time=${history.endS}`,
      {},
      async (url, headers) => {
        const answer = await fetchAnswer(url, headers);
        total += JSON.parse(answer.text).data?.stats.samples.totalQueryableSamples;
        return answer;
      },
    );
    await readFromPrometheus(prometheus, seconds / secondsOf('1d'), { cluster: [], namespace: [], job: [] });
    return total;
  });
}

/** Measures a time that the history covers. A longer one is extrapolated from two shorter ones. */
async function overTime(
  history: History,
  wantedS: number,
  measure: (seconds: number) => Promise<number>,
): Promise<number> {
  if (wantedS <= history.seconds) return measure(wantedS);
  const [shortS, longS] = [history.seconds * 0.375, history.seconds * 0.75];
  const [short, long] = [await measure(shortS), await measure(longS)];
  return long + (Math.max(0, long - short) * (wantedS - longS)) / (longS - shortS);
}
