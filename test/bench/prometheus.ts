import { ruleGroups, starterGroups } from '../../alerts/source/groups.js';
import { DEFAULT_OPTIONS } from '../../alerts/source/rule.js';
import { THRESHOLDS } from '../../alerts/source/thresholds.js';
import { buildDashboard } from '../../dashboards/source/build-dashboard.js';
import { dashboardSources } from '../../dashboards/source/dashboards.js';
import { groupBy, sumBy } from '../../exporter/model/basics.js';
import { replayRule, samplesOf, startHistory, writeHistory } from '../support/history.js';
import { type Layout, SCRAPE_S, type Scraped, scrapeLayout } from './prometheus-fleet.js';
import {
  type History,
  heldByDashboard,
  readByDashboard,
  readByReport,
  readByRules,
  secondsOf,
} from './prometheus-reads.js';
import { judgeValue, type ValueResult } from './value-result.js';

const PODS = 100;
const SHARDS = 3;
const HISTORY_S = 4 * 3600;
const STARTER = starterGroups(THRESHOLDS, DEFAULT_OPTIONS);
const ALL = [...ruleGroups(THRESHOLDS, DEFAULT_OPTIONS).values()].flat();
const BARS: Readonly<Record<string, number>> = {
  'one exporter: new': 0,
  'shards: new': 0,
  'sidecars: new': 0,
  'sidecars: rules': 1_500_000,
  'sidecars: redis-lock-overview': 25_000_000,
};

const HELD = 'samples held at once';
/** Prometheus refuses a query above this default of `--query.max-samples`. */
const MAX_HELD = 50_000_000;

/** Of several figures with one name, the largest counts. */
type Figure = readonly [name: string, unit: string, value: number];

/** Counts what 100 pods with 20 resources cost Prometheus in each layout. It scales up from two real pods. */
export async function* runPrometheusBench(): AsyncIterable<ValueResult> {
  const layouts = [
    ['one exporter', 0],
    ['shards', SHARDS],
    ['sidecars', PODS],
  ] as const;
  const scraped = await Promise.all(layouts.map(([layout]) => scrapeLayout(layout)));
  for (const [at, [layout, count]] of layouts.entries())
    yield* await measureLayout(layout, count, scraped[at] ?? []);
}

/** @param count the sidecars or shards to scale up to */
export async function measureLayout(
  layout: Layout,
  count: number,
  [central, ...parts]: readonly Scraped[],
): Promise<ValueResult[]> {
  if (!central) throw new Error('no exporter was scraped');
  const total = (of: (one: Scraped) => number) =>
    of(central) + (count * sumBy(parts, of)) / (parts.length || 1);
  const figures: Figure[] = [
    ['scraped', 'series', total(({ series }) => series.length)],
    ['new', 'series an hour', total(({ newPerHour }) => newPerHour)],
    ...(await scaledReads(central, parts[0], count)),
  ];
  const method = `scaled up from 2 pods and ${HISTORY_S / 3600} hours, to ${PODS} pods and ${count + 1} exporters`;
  return [...groupBy(figures, ([figure]) => figure)].map(([figure, all]) => {
    const [[, unit]] = all;
    const value = Math.max(...all.map(([, , one]) => one));
    const name = `${layout}: ${figure}`;
    const target = {
      bench: 'prometheus',
      case: name,
      unit,
      bar: unit === HELD ? MAX_HELD : (BARS[name] ?? null),
    };
    return judgeValue({ ...target, direction: 'at_most' }, [Math.round(value)], { method });
  });
}

/** Only the difference between one sidecar and two is multiplied, because recorded sums do not grow with the pods. */
async function scaledReads(central: Scraped, part: Scraped | undefined, count: number): Promise<Figure[]> {
  const { url, stop } = await startHistory();
  const history = { url, endS: 60 * Math.floor(Date.now() / 60_000), seconds: HISTORY_S };
  const recorded = new Set<string>();
  try {
    await writeScrapes(history, 'central', central);
    if (!part) return await measureReads(history, recorded);
    await writeScrapes(history, 'first', part);
    const one = await measureReads(history, recorded);
    await writeScrapes(history, 'second', part);
    const two = await measureReads(history, recorded);
    return one.map(([name, unit, value], at) => [
      name,
      unit,
      value + (count - 1) * (Number(two[at]?.[2]) - value),
    ]);
  } finally {
    await stop();
  }
}

/** Continues a real page into the past, at its own rates. */
async function writeScrapes(
  { url, endS, seconds }: History,
  instance: string,
  { series }: Scraped,
): Promise<void> {
  const steps = { start: endS - seconds + 7, end: endS, step: SCRAPE_S };
  const up = { labels: { __name__: 'up' }, value: 1, perSecond: 0 };
  const written = [...series, up].map(({ labels, value, perSecond }) => {
    const isTime = perSecond > 0 && labels.__name__?.endsWith('_timestamp_seconds');
    const samples = samplesOf(steps, (atS) => (isTime ? atS : value + perSecond * (atS - steps.start)));
    return { labels: { ...labels, job: DEFAULT_OPTIONS.job, instance }, samples };
  });
  await writeHistory(url, written);
}

/** @param recorded the recorded series that were written before; the new ones are added */
async function measureReads(history: History, recorded: Set<string>): Promise<Figure[]> {
  await recordRules(history, recorded);
  const figures: Figure[] = [
    ['recorded by rules --all', 'series', recorded.size],
    ['rules', 'samples a second', await readByRules(history, STARTER)],
    ['rules --all', 'samples a second', await readByRules(history, ALL)],
    ['report --days 7', 'samples', await readByReport(history)],
  ];
  for (const dashboard of dashboardSources().map(buildDashboard)) {
    figures.push([dashboard.uid, 'samples', await readByDashboard(history, dashboard)]);
    for (const peak of await heldByDashboard(history, dashboard))
      figures.push([`${dashboard.uid}, 30 days`, HELD, peak]);
  }
  return figures;
}

/** The recording rules with their intervals, each after those that it reads. */
export function orderedRecordings() {
  const rules = ALL.flatMap(({ rules, interval }) =>
    rules.flatMap((rule) => ('record' in rule ? [{ ...rule, step: secondsOf(interval) }] : [])),
  );
  const visited = new Set<unknown>();
  const withInputs = (rule: (typeof rules)[number]): typeof rules => {
    if (visited.has(rule)) return [];
    visited.add(rule);
    return [...rules.filter(({ record }) => rule.expr.includes(record)).flatMap(withInputs), rule];
  };
  return rules.flatMap(withInputs);
}

async function recordRules({ url, endS, seconds }: History, recorded: Set<string>): Promise<void> {
  for (const rule of orderedRecordings()) {
    const all = await replayRule(url, rule, { start: endS - seconds + 40, end: endS, step: rule.step });
    const fresh = all.filter(({ labels }) => !recorded.has(JSON.stringify(labels)));
    for (const { labels } of fresh) recorded.add(JSON.stringify(labels));
    await writeHistory(url, fresh);
  }
}
