import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { reportRules } from '../../../alerts/source/report-rules.js';
import { readBy } from '../../../alerts/source/rule.js';
import { fetchAnswer } from '../../../exporter/cli/ask.js';
import type { ResourceReport } from '../../../exporter/cli/report/review.js';
import type { ReportedHotLock } from '../../../exporter/cli/report/series.js';
import { HOT_RULES, SIDECAR_RULES } from '../../../exporter/model/report-series.js';
import { replayRule, samplesOf, startHistory, writeHistory } from '../../support/history.js';
import type { PrometheusServer } from '../../support/prometheus-server.js';
import type { WrittenSeries } from '../../support/remote-write.js';
import { recordingsOf } from '../../unit/alerts/shipped.js';
import { runCli } from '../../unit/exporter/cli/run-cli.js';

type Labels = Record<string, string>;
type Values = (minute: number) => number | undefined;

const DAY = 1440;
/** The report is about the minutes from 0 to this one. The data begins earlier. */
const END = 2 * DAY;
const FIRST = -30;
const DEPLOY = 1003;
const ZERO_S = 3600 * Math.floor(Date.now() / 3_600_000) - 60 * END;
const secondOf = (minute: number) => ZERO_S + 60 * minute;
const minuteOf = (atS: number) => Math.floor((atS - ZERO_S) / 60);
/** At the first scrape after an evaluation, at a pod's last scrape, after a restart, and after the last evaluation. */
const LOSSES = [501, DEPLOY - 1, 1500, 2206, END - 2];
const RESTART = 2204;

/** Whether a rule ran in a minute, for each job. */
const RULES: Readonly<Record<string, (rule: string, minute: number) => boolean>> = {
  'all rules': () => true,
  'no rules': () => false,
  'an upgrade': (rule, minute) => minute > 1700 || rule === HOT_RULES.busy || rule === HOT_RULES.attempts,
  'a gap in the rules': (_, minute) => minute < 400 || minute > 800,
  'rules that were removed': (_, minute) => minute < 600,
  'rules that fail for a while': (rule, minute) =>
    minute < 400 || minute > 800 || ![SIDECAR_RULES.buckets, HOT_RULES.holds].some((name) => name === rule),
};

/** Returns a function that makes the series of one process. */
function scraped(target: Labels, from: number, to: number) {
  const steps = { start: secondOf(from) + 7, end: secondOf(to) + 7, step: 60 };
  return (name: string, labels: Labels, valueAt: Values = () => 1): WrittenSeries => ({
    labels: { __name__: `redis_lock_${name}`, store: 's', ...target, ...labels },
    samples: samplesOf(steps, (atS) => (minuteOf(atS) < to ? valueAt(minuteOf(atS)) : undefined)),
  });
}

function hot(
  series: ReturnType<typeof scraped>,
  lock: string,
  busy: number,
  holds: number,
  contended: number,
) {
  return Object.entries({ busy_ratio: busy, holds, attempts: holds + 1, contended_ratio: contended }).map(
    ([name, value]) => series(`hot_${name}`, { resource: 'sale', lock }, () => value),
  );
}

/** Calls of `sale` follow the time of day. */
function sidecar(job: string, pod: number, from: number, to: number): WrittenSeries[] {
  const target = { job, instance: `${from}-${pod}`, pod: `shop-${from}-${pod}` };
  const series = scraped(target, from, to);
  const since = (total: (minute: number) => number) => (minute: number) =>
    total(minute) - total(minute >= RESTART ? RESTART - 1 : from);
  const calls = since((minute) => Math.round(10 * minute + 2000 * Math.cos((2 * Math.PI * minute) / DAY)));
  const losses = since((minute) => (pod === 0 ? LOSSES.filter((at) => at <= minute).length : 0));
  const sale = { resource: 'sale' };
  return [
    series('exporter_build_info', {}),
    series('store_info', { mode: 'held' }),
    series('resource_source_info', { ...sale, source: 'client' }),
    series('acquire_total', { ...sale, mode: 'wait' }, calls),
    series('hold_seconds_sum', sale, (minute) => 0.6 * calls(minute)),
    series('hold_seconds_bucket', { ...sale, le: '1' }, (minute) => calls(minute) - losses(minute)),
    series('hold_seconds_bucket', { ...sale, le: '+Inf' }, calls),
    series('lost_total', { ...sale, detected_by: 'renew' }, losses),
    ...hot(series, 'steady', 0.1, 10, 0),
    ...(from === FIRST ? hot(scraped(target, 701, 702), 'rush', 0.45, 20, 0.5) : []),
  ];
}

/** The exporter beside Redis sees the same losses, and has the address that a sidecar gets too. */
function fleet(job: string): WrittenSeries[] {
  const central = scraped({ job, instance: `${DEPLOY}-0`, pod: 'central' }, FIRST, END);
  const application = scraped({ job, instance: 'java' }, FIRST, END);
  return [
    ...[0, 1].flatMap((pod) => [...sidecar(job, pod, FIRST, DEPLOY), ...sidecar(job, pod, DEPLOY, END)]),
    central('store_info', { mode: 'sweep' }),
    central('lost_total', { resource: 'sale', detected_by: 'note' }, (minute) => Number(minute > 1500)),
    central('acquire_total', { resource: 'java', mode: 'unknown' }, (minute) => minute - FIRST),
    application('resource_source_info', { resource: 'java', source: 'application' }),
    application('acquire_total', { resource: 'java' }, (minute) => minute - FIRST),
  ];
}

/** Fifteen keys are saturated for a minute each, among keys that are held longer or taken more often. */
function crowd(job: string): WrittenSeries[] {
  const each = (length: number, make: (n: number) => WrittenSeries[]) =>
    Array.from({ length }, (_, n) => make(n)).flat();
  return each(2, (pod) => {
    const target = { job, instance: String(pod) };
    const series = scraped(target, END - 90, END);
    const once = (n: number) => scraped(target, END - 90 + (n % 90), END - 89 + (n % 90));
    return [
      series('store_info', { mode: 'held' }),
      series('acquire_total', { resource: 'sale' }, (minute) => minute),
      ...each(15, (n) => hot(once(6 * n), `saturated${n}`, 0.45, 1, 0.5)),
      ...each(12, (n) => hot(series, `warm${n}`, 0.2, 10, 0.1)),
      ...each(6, (n) => hot(series, `often${pod}x${n}`, 0.01, 240, 0)),
      ...each(30, (n) => hot(series, `kept${pod}x${n}`, 1, 0, 1)),
      ...each(180, (n) => hot(once(n), `passing${pod}x${n}`, n % 2 ? 0.001 : 0.9, 1, 0.5)),
    ];
  });
}

let prometheus: PrometheusServer;

beforeAll(async () => {
  prometheus = await startHistory();
  const { url } = prometheus;
  await writeHistory(url, [...Object.keys(RULES).flatMap(fleet), ...crowd('crowd'), ...crowd('raw crowd')]);
  const hotRules = readBy(Object.values(HOT_RULES), recordingsOf('recording-rules.yml'));
  for (const rule of [...hotRules, ...reportRules().rules]) {
    const steps = {
      start: secondOf(FIRST) + 40,
      end: secondOf(END),
      step: hotRules.includes(rule) ? 60 : 600,
    };
    const isRunning = ({ job = '' }: Labels, atS: number) =>
      RULES[job]?.(rule.record, minuteOf(atS)) ?? job === 'crowd';
    await writeHistory(url, await replayRule(url, rule, steps, isRunning));
  }
});
afterAll(() => prometheus?.stop());

async function report(...flags: string[]) {
  const asked: { url: string; text: string }[] = [];
  const { out, error } = await runCli(['report', '--prometheus', prometheus.url, ...flags], {
    fetchAnswer: async (url, headers) => {
      const answer = await fetchAnswer(`${url}&time=${secondOf(END)}`, headers);
      asked.push({ url, text: answer.text });
      return answer;
    },
  });
  expect(error).toBe('');
  return { out, asked };
}

async function json(job: string, days = '2') {
  const { out } = await report('--json', '--job', job, '--days', days);
  const { resources, hotLocks } = JSON.parse(out) as {
    resources: ResourceReport[];
    hotLocks: ReportedHotLock[];
  };
  return { rows: Object.fromEntries(resources.map((row) => [row.resource, row])), hotLocks };
}

describe.each(Object.keys(RULES))(
  'the report command on sidecar metrics, when the history of Prometheus’s recording rules has %s,',
  (job) => {
    let shown: Awaited<ReturnType<typeof json>>;
    beforeAll(async () => {
      shown = await json(job);
    });

    it('counts the calls and holds of the whole period', () => {
      expect(shown.rows.sale).toMatchObject({
        // Within 50, where ten minutes have 200.
        calls: expect.closeTo(20 * END, -2),
        holds: expect.closeTo(20 * END, -2),
        heldAtOnce: expect.closeTo(0.2, 2),
        leaseAdvice: expect.stringContaining('in 2 days; the longest took over 1s'),
      });
    });

    it('counts a loss or a call once, even if two sources saw it', () => {
      expect(shown.rows).toMatchObject({ sale: { lost: LOSSES.length }, java: { calls: END } });
    });

    it('lists a key that two pods together saturated for one minute', () => {
      expect(shown.hotLocks).toMatchObject([
        { lock: 'steady', meanBusyRatio: expect.closeTo(0.2, 2), holds: 20, isSaturated: false },
        { lock: 'rush', busyRatio: 0.9, holds: 40, attempts: 42, contendedRatio: 0.5, isSaturated: true },
      ]);
    });
  },
);

it('the report shows no growth for two days of data, and says that it needs two whole weeks', async () => {
  const { out } = await report('--job', 'all rules');
  expect(out.match(/GROWTH.*/g)).toEqual([expect.stringContaining('two whole weeks')]);
});

it('the report counts each Prometheus job’s calls correctly when only some jobs have recording rules', async () => {
  const { out } = await report(
    '--json',
    '--days',
    '2',
    '--job',
    'all rules',
    '--job',
    'no rules',
    '--resource',
    'sale',
  );
  expect(JSON.parse(out).resources).toMatchObject(Array(2).fill({ calls: expect.closeTo(20 * END, -2) }));
});

it('the report reads at most 20 minutes of raw series from sidecars whose sums are recorded', async () => {
  const { asked } = await report('--job', 'all rules', '--days', '2');
  const raw = /(?<!:)redis_lock_(?:hold_|acquire_|lost_|hot_(?!key))\w+\{([^}]*)\}\[(\d+)s\]/g;
  const ranges = asked
    .flatMap(({ url }) => [...String(new URL(url).searchParams.get('query')).matchAll(raw)])
    .filter(([, matchers]) => !matchers?.includes('instance=~'))
    .map(([, , seconds]) => Number(seconds));
  expect(ranges).not.toEqual([]);
  expect(Math.max(...ranges)).toBeLessThanOrEqual(1200);
});

it.each(['crowd', 'raw crowd'])(
  'the report lists all saturated keys among hundreds of hot keys, and fetches at most 60 keys (job "%s"; a "raw" job has no recording rules)',
  async (job) => {
    const { out, asked } = await report('--job', job);
    expect(out.match(/^saturated\d+ .* 90% .* saturated(; \d+ min)?$/gm)).toHaveLength(15);
    expect(out.match(/^warm\d+ /gm)).toHaveLength(5);
    expect(new Set(asked.flatMap(({ text }) => text.match(/"lock":"\w+"/g) ?? [])).size).toBeLessThanOrEqual(
      60,
    );
    // The usual limit of a proxy.
    expect(Math.max(...asked.map(({ url }) => url.length))).toBeLessThan(8000);
  },
);
