import { writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { GROUP_NAMES } from '../../alerts/source/alert-groups.js';
import { groupsText } from '../../alerts/source/rule-text.js';
import { LAST_EVENT_METRIC } from '../../exporter/model/paging-events.js';
import { promtool } from '../support/promtool.js';
import { makeTempDir } from '../support/temp-dir.js';
import { groupsOf } from '../unit/alerts/shipped.js';
import { HOUR, SECOND, START_MS } from './clock.js';
import { labelsOf, SCRAPE_MS, type Scrapes } from './scrapes.js';

/** The alerts that the README installs. The other groups serve only the dashboards, and would slow promtool down. */
export const STARTER_RULES = groupsText(
  groupsOf('starter-rules.yml').filter(({ rules }) => rules.some((rule) => 'alert' in rule)),
);

/** A time in which one alert fired without a break. */
export interface Firing {
  readonly alert: string;
  readonly pages: boolean;
  /** Undefined if it concerns the whole store. */
  readonly resource: string | undefined;
  readonly fromMs: number;
  untilMs: number;
}

const GROUP_ORDER = GROUP_NAMES.map((name) => `redis-lock-starter-${name}`);
const TARGET = 'job="redis-lock",instance="exporter:9905"';
/** promtool keeps its input in memory, so it gets a long run in pieces. Each begins early, to cover the longest rule. */
const PIECE = { scrapes: (12 * HOUR) / SCRAPE_MS, earlier: (2 * HOUR) / SCRAPE_MS };
const MAX_PIECES_AT_ONCE = 4;

export function metricsIn(rules: string): string[] {
  return [...new Set(rules.match(/\bredis_lock_\w+/g))];
}

/** Lets promtool evaluate the rules after each scrape. Returns the alerts in the order in which they began. */
export async function alertsOf(scrapes: Scrapes, rules: string): Promise<Firing[]> {
  const firings: Firing[] = [];
  const latest = new Map<string, Firing>();
  const pieces = Math.ceil(scrapes.up.length / PIECE.scrapes);
  const starts = Array.from({ length: pieces }, (_, piece) => piece * PIECE.scrapes);
  while (starts.length > 0) {
    const batch = starts.splice(0, Math.min(MAX_PIECES_AT_ONCE, availableParallelism()));
    const results = await Promise.all(batch.map((first) => evaluate(scrapes, rules, first)));
    for (const { scrape, labels } of results.flat()) {
      const atMs = scrape * SCRAPE_MS;
      const running = latest.get(labels);
      if (running?.untilMs === atMs - SCRAPE_MS) {
        running.untilMs = atMs;
      } else {
        const { alertname = '', page, resource } = labelsOf(labels);
        const firing = { alert: alertname, pages: page === 'true', resource, fromMs: atMs, untilMs: atMs };
        firings.push(firing);
        latest.set(labels, firing);
      }
    }
  }
  return firings;
}

/** promtool prints the result of a query only if it is not the expected one, so the test expects that nothing fires. */
async function evaluate(scrapes: Scrapes, rules: string, first: number) {
  const [from, until] = [
    Math.max(0, first - PIECE.earlier),
    Math.min(scrapes.up.length, first + PIECE.scrapes),
  ];
  const interval = `${SCRAPE_MS / SECOND}s`;
  const queries = Array.from({ length: until - first }, (_, at) => ({
    // The value of each result is the number of its scrape.
    expr: `ALERTS{alertstate="firing"} * ${first + at}`,
    eval_time: `${((first + at - from) * SCRAPE_MS) / SECOND}s`,
    exp_samples: [],
  }));
  const test = {
    interval,
    input_series: inputOf(scrapes, metricsIn(rules), from, until),
    promql_expr_test: queries,
  };
  const dir = makeTempDir('rules');
  try {
    const file = join(dir.path, 'test.json');
    writeFileSync(join(dir.path, 'rules.yml'), rules);
    writeFileSync(
      file,
      JSON.stringify({
        rule_files: ['rules.yml'],
        evaluation_interval: interval,
        group_eval_order: GROUP_ORDER,
        tests: [test],
      }),
    );
    const { ok, output } = await promtool(['test', 'rules', file]);
    const results = [...output.matchAll(/(\{[^{}]*alertname=[^{}]*\}) ([\d.E+-]+)/g)];
    if (!ok && results.length === 0) throw new Error(`promtool could not evaluate the rules:\n${output}`);
    return results.map(([, labels = '', scrape]) => ({ labels, scrape: Number(scrape) }));
  } finally {
    dir.remove();
  }
}

function inputOf(scrapes: Scrapes, metrics: readonly string[], from: number, until: number) {
  // promtool's clock begins at 0 in each piece.
  const startS = (START_MS + from * SCRAPE_MS) / SECOND;
  const scraped = scrapes
    .all()
    .filter(({ metric }) => metrics.includes(metric))
    .map((one) =>
      one.metric.endsWith(LAST_EVENT_METRIC)
        ? { ...one, values: one.values.map((atS) => atS - startS) }
        : one,
    );
  const input = scraped.map(({ text, values }) => ({
    series: text.includes('{') ? text.replace('{', `{${TARGET},`) : `${text}{${TARGET}}`,
    values: Array.from({ length: until - from }, (_, at) => sampleText(values, from + at)).join(' '),
  }));
  return [...input, { series: `up{${TARGET}}`, values: scrapes.up.slice(from, until).map(Number).join(' ') }];
}

/** Prometheus marks a series as stale at the first scrape without it. */
function sampleText(values: readonly number[], at: number): string {
  const [before = Number.NaN, value = Number.NaN] = [values[at - 1], values[at]];
  if (!Number.isNaN(value)) return String(value);
  return Number.isNaN(before) ? '_' : 'stale';
}
