import { afterAll, beforeAll, expect, it } from 'vitest';
import { reportRules } from '../../../alerts/source/report-rules.js';
import { fetchAnswer } from '../../../exporter/cli/ask.js';
import type { ResourceReport } from '../../../exporter/cli/report/review.js';
import { replayRule, samplesOf, startHistory, writeHistory } from '../../support/history.js';
import type { PrometheusServer } from '../../support/prometheus-server.js';
import { runCli } from '../../unit/exporter/cli/run-cli.js';

const DAY_S = 86_400;
const END_S = 3600 * Math.floor(Date.now() / 3_600_000);
const ageOf = (atS: number) => (END_S - atS) / DAY_S;

/** The review is early on a Monday, and weekends are quiet. */
const weekly = (age: number) => (age % 7 < 2 ? 30 : 100);
/** Calls in each scrape, by its age in days. */
const CALLS: Readonly<Record<string, (age: number) => number | undefined>> = {
  steady: weekly,
  growing: (age) => weekly(age) * (age < 7 ? 1.2 : 1),
  young: (age) => (age < 11 ? weekly(age) : undefined),
};

const JOBS = {
  'one exporter': { mode: 'sweep', hasRules: () => false },
  'sidecars without rules': { mode: 'held', hasRules: () => false },
  'sidecars with rules': { mode: 'held', hasRules: () => true },
  'sidecars with a gap in the rules': { mode: 'held', hasRules: (age: number) => age < 6 || age > 9 },
};

/** The series of one pod, which runs between these ages. */
function pod(job: string, mode: string, from: number, until: number) {
  const steps = { start: END_S - from * DAY_S + 7, end: END_S - until * DAY_S + 7, step: 120 };
  const series = (name: string, labels: object, valueAt: (age: number) => number | undefined) => ({
    labels: { __name__: `redis_lock_${name}`, job, instance: String(from), store: 's', ...labels },
    samples: samplesOf(steps, (atS) => (atS < steps.end ? valueAt(ageOf(atS)) : undefined)),
  });
  const ofResources = Object.entries(CALLS).flatMap(([resource, calls]) => [
    series('resource_source_info', { resource, source: 'client' }, (age) => calls(age) && 1),
    ...['acquire_total', 'hold_seconds_sum'].map((name) => {
      let total = 0;
      return series(name, { resource }, (age) => {
        total += calls(age) ?? 0;
        return total || undefined;
      });
    }),
  ]);
  return [
    series('exporter_build_info', {}, () => 1),
    series('store_info', { mode }, () => 1),
    ...ofResources,
  ];
}

let prometheus: PrometheusServer;

beforeAll(async () => {
  prometheus = await startHistory();
  const { url } = prometheus;
  for (const [job, { mode }] of Object.entries(JOBS))
    await writeHistory(url, [...pod(job, mode, 15, 10), ...pod(job, mode, 10, 0)]);
  const steps = { start: END_S - 15 * DAY_S + 40, end: END_S, step: 600 };
  for (const rule of reportRules().rules)
    await writeHistory(
      url,
      await replayRule(url, rule, steps, ({ job }, atS) =>
        JOBS[job as keyof typeof JOBS].hasRules(ageOf(atS)),
      ),
    );
});
afterAll(() => prometheus?.stop());

it.each(Object.keys(JOBS).flatMap((job) => ['1', '7'].map((days) => ({ job, days }))))(
  'report --days $days on data from $job computes each resource’s growth from the last two weeks, and omits it for a younger resource',
  async ({ job, days }) => {
    const { out } = await runCli(
      ['report', '--prometheus', prometheus.url, '--json', '--job', job, '--days', days],
      {
        fetchAnswer: (url, headers) => fetchAnswer(`${url}&time=${END_S}`, headers),
      },
    );
    const growth = JSON.parse(out).resources.map((row: ResourceReport) => [row.resource, row.growth]);
    expect(Object.fromEntries(growth)).toEqual({ steady: 0, growing: expect.closeTo(0.2, 2), young: null });
  },
);
