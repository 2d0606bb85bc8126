import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { leaseAlerts } from '../../../alerts/source/alerts-lease.js';
import { quantile } from '../../../alerts/source/promql.js';
import { dailyRules } from '../../../alerts/source/recording-rules.js';
import { THRESHOLDS } from '../../../alerts/source/thresholds.js';
import { fetchAnswer } from '../../../exporter/cli/ask.js';
import type { ResourceReport } from '../../../exporter/cli/report/review.js';
import type { ReportedHotLock } from '../../../exporter/cli/report/series.js';
import { LEASE_RATIO } from '../../../exporter/metrics/catalogue/spec.js';
import { type PrometheusServer, startPrometheus } from '../../support/prometheus-server.js';
import { runCli } from '../../unit/exporter/cli/run-cli.js';
import { isFineBucket, makeMetrics, readSeries } from '../../unit/exporter/metrics/page-reader.js';
import { release } from '../../unit/exporter/sources/client/events.js';

const LEASE_MS = 30_000;
const MINUTES = 40;
const END_S = Math.floor(Date.now() / 1000);
/** The share of the lease that the holds of each resource use. */
const SHARES = { order: 0.004, export: 0.37, slow: 0.55, tight: 0.85, late: 1.2 };
/** Both ends of each bucket, where the error is largest. */
const EDGES = [0.0001, ...LEASE_RATIO.flatMap((bound) => [bound, bound + 0.0001])].filter(
  (share) => share <= 1.5,
);

type Run = readonly [instance: string, version: 'old' | 'new', fromMinute: number, toMinute: number];
const inTurn = (first: Run[1], second: Run[1], instance = 'a'): Run[] => [
  ['a', first, 0, 19],
  [instance, second, 20, MINUTES],
];
/** The runs of exporters, by their job. */
const MIXED: Readonly<Record<string, readonly Run[]>> = {
  upgraded: inTurn('old', 'new'),
  'upgraded in a new pod': inTurn('old', 'new', 'b'),
  'rolled back': inTurn('new', 'old'),
  'side by side': [
    ['a', 'old', 0, MINUTES],
    ['b', 'new', 0, MINUTES],
  ],
};
const JOBS = { ...MIXED, old: inTurn('old', 'old'), new: inTurn('new', 'new') };

function line(series: string, job: string, instance: string, value: number, minute: number): string {
  return `${series.replace('{', `{job="${job}",instance="${instance}",`)} ${value} ${END_S - 60 * (MINUTES - minute)}`;
}

/** The scrapes of one run, with ten holds of each resource a minute. */
async function scrapes(job: string, [instance, version, from, to]: Run, shares: object): Promise<string[]> {
  const metrics = makeMetrics();
  const lines: string[] = [];
  for (let minute = from; minute <= to; minute += 1) {
    for (const [resource, peakUse] of Object.entries(shares))
      for (let n = 0; n < 10; n += 1)
        metrics.recordEvent(
          release({ resource, peakUse, holdMs: peakUse * LEASE_MS, leaseMs: LEASE_MS, renewals: 0 }),
        );
    for (const [series, value] of await readSeries(metrics))
      if (
        /^redis_lock_(hold_|lease_|acquire_total)/.test(series) &&
        (version === 'new' || !isFineBucket(series))
      )
        lines.push(line(series, job, instance, value, minute));
  }
  return lines;
}

/** Hot locks before and after a restart in a new pod. The leader has ended by then, and the job runs for two minutes. */
function hotScrapes(): string[] {
  return Array.from({ length: MINUTES + 1 }, (_, minute) => {
    const busy = { stock: 0.85, order: 0.2, job: Number(minute < 2), ...(minute < 30 && { leader: 1 }) };
    return Object.entries(busy).flatMap(([resource, share]) => {
      const at = `store="s",resource="${resource}"`;
      return Object.entries({
        [`acquire_total{${at}}`]: minute,
        [`resource_info{${at},kind="${resource === 'leader' && minute > 0 ? 'leader' : 'mutex'}"}`]: 1,
        // Imported samples have no staleness markers, so a 0 ends the job.
        ...((share > 0 || minute === 2) && {
          [`hot_busy_ratio{${at},lock="${resource}"}`]: share,
          [`hot_contended_ratio{${at},lock="${resource}"}`]: 0.5,
          [`hot_holds{${at},lock="${resource}"}`]: share % 1 > 0 ? 10 : share,
        }),
      }).map(([series, value]) =>
        line(`redis_lock_${series}`, 'hot', minute < 30 ? 'a' : 'b', value, minute),
      );
    });
  }).flat();
}

let prometheus: PrometheusServer;

beforeAll(async () => {
  const runs = await Promise.all([
    ...Object.entries(JOBS).flatMap(([job, all]) => all.map((run) => scrapes(job, run, SHARES))),
    scrapes('edges', ['a', 'new', MINUTES - 2, MINUTES], { ...EDGES }),
  ]);
  prometheus = await startPrometheus({ config: {}, history: [...runs.flat(), ...hotScrapes()] });
});
afterAll(() => prometheus?.stop());

/** The highest value that an expression had for each resource of a job. */
async function highest(expr: string, job: string): Promise<Record<string, number>> {
  const result = await prometheus.query(`max_over_time((${expr})[${MINUTES}m:1m] @ ${END_S})`);
  return Object.fromEntries(
    result.filter(({ labels }) => labels.job === job).map(({ labels, value }) => [labels.resource, value]),
  );
}

async function report(job: string): Promise<{ resources: ResourceReport[]; hotLocks: ReportedHotLock[] }> {
  const { out, error } = await runCli(['report', '--json', '--prometheus', prometheus.url, '--job', job], {
    fetchAnswer: (url, headers) => fetchAnswer(`${url}&time=${END_S}`, headers),
  });
  expect(error).toBe('');
  return JSON.parse(out);
}

it.each([
  ['hold_lease_ratio', 25],
  ['lease_peak_use_ratio', 30],
])(
  'any quantile of the %s histogram is within %d percent or 0.02 of the true value, up to 1.5 leases',
  async (family, percent) => {
    // Other holds can move a P99 anywhere in its bucket, as the lowest and the highest quantile do here.
    for (const share of [0.001, 0.99, 1]) {
      const shown = await highest(quantile(share, `${family}_bucket`, 300), 'edges');
      for (const [at, truth] of EDGES.entries())
        expect(Math.abs(Number(shown[at]) - truth)).toBeLessThanOrEqual(
          Math.max(0.02, (truth * percent) / 100),
        );
    }
  },
);

it('the report keeps its precise P99 hold time across an exporter restart without a version change', async () => {
  expect((await report('new')).resources.find(({ resource }) => resource === 'export')).toMatchObject({
    holdP99Ms: 11_985,
    holdP99AtMostMs: null,
  });
});

describe.each(Object.keys(MIXED))(
  'Prometheus data that mixes an old exporter’s coarse histogram buckets with a new one’s fine buckets (exporters: %s)',
  (job) => {
    it('the report gives the same P99 bounds and lease advice as with coarse buckets only', async () => {
      const rowsOf = async (name: string) =>
        (await report(name)).resources
          .map((row) => [
            row.resource,
            row.holdP99Ms,
            row.holdP99AtMostMs,
            row.leaseAdvice.replace(/Based on.*;/, ''),
          ])
          .sort();
      const rows = await rowsOf(job);
      expect(rows).toContainEqual(['export', 14_925, 15_000, expect.stringMatching(/^keep it/)]);
      expect(rows).toEqual(await rowsOf('old'));
    });

    it.each([300, 3600])(
      'a P99 query over %d s stays between the true value and the bound of the coarse bucket',
      async (window) => {
        const p99 = quantile(0.99, 'hold_lease_ratio_bucket', window);
        const [most, negated] = [await highest(p99, job), await highest(`-${p99}`, job)];
        const bounds = { order: 0.1, export: 0.5, slow: 0.7, tight: 0.9, late: 1.25 };
        for (const [resource, bound] of Object.entries(bounds))
          expect(most[resource]).toBeLessThanOrEqual(bound);
        for (const [resource, truth] of Object.entries(SHARES))
          expect(-Number(negated[resource])).toBeGreaterThanOrEqual(truth);
      },
    );

    it.each([
      ['HoldNearLease', ['late', 'tight']],
      ['HoldBeyondLease', ['late']],
    ])(
      'the expression of the alert %s matches only the test resources named %j',
      async (alert, resources) => {
        const { expr = '', reads = [] } =
          leaseAlerts(THRESHOLDS, job).find(({ name }) => name === alert) ?? {};
        // These streams are no job's runs, so that series stays empty.
        const inlined = reads
          .filter(({ record }) => !record.includes('last_hold'))
          .reduceRight(
            (text, rule) =>
              text
                .replace(new RegExp(`${rule.record}\\[(\\w+)\\]`, 'g'), `(${rule.expr})[$1:1m]`)
                .replaceAll(rule.record, `(${rule.expr})`),
            expr,
          );
        expect(Object.keys(await highest(inlined, job)).sort()).toEqual(resources);
      },
    );

    it('the daily P99 hold time is the same as with coarse buckets only', async () => {
      const [hourly, daily] = dailyRules(300).rules.filter(({ record }) => record.includes('hold_seconds'));
      const expr = daily?.expr.replace(
        new RegExp(`${hourly?.record}\\[(\\w+)\\]`),
        `(${hourly?.expr})[$1:5m]`,
      );
      const shown = await highest(`round(1000 * ${expr})`, job);
      expect(shown.export).toBe(29_800);
      for (const [resource, ms] of Object.entries(await highest(`round(1000 * ${expr})`, 'old')))
        expect(Math.abs(Number(shown[resource]) - ms)).toBeLessThanOrEqual(1);
    });
  },
);

it('the report ranks hot locks by their mean busy share over the whole period, with leader locks last', async () => {
  expect((await report('hot')).hotLocks).toMatchObject([
    { lock: 'stock', meanBusyRatio: expect.closeTo(0.85, 1), isSaturated: true },
    { lock: 'order', meanBusyRatio: expect.closeTo(0.2, 1) },
    { lock: 'job', busyRatio: 1, isSaturated: false },
    { lock: 'leader', isHeldByDesign: true },
  ]);
});
