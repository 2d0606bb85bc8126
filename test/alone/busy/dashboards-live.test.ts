import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { quantile, saturatedQuantile } from '../../../dashboards/source/expressions.js';
import { family } from '../../../dashboards/source/metrics.js';
import { drawDashboards } from '../../support/dashboard-pictures.js';
import { startDemoProcess } from '../../support/demo-process.js';
import { startExporterProcess } from '../../support/exporter-process.js';
import { startLockSite } from '../../support/lock-site.js';
import {
  type DashboardQuery,
  listQueries,
  listVariableQueries,
  queryPanels,
  shippedDashboards,
  substitute,
} from '../../support/panel-queries.js';
import { runQuery, runVariable, SHORT_RUN } from '../../support/panel-runner.js';
import { type PrometheusServer, startPrometheus } from '../../support/prometheus-server.js';
import { startRedis } from '../../support/redis-server.js';
import { RUN_MARK } from '../../support/run-mark.js';
import { waitFor } from '../../support/wait-for.js';

const RULES = ['recording-rules.yml', 'recording-rules-daily.yml'];
/** Labels of the demo's Prometheus: what a variable must offer. */
const LABELS = { cluster: 'lab', namespace: 'shop' };

const readRules = (name: string) =>
  readFileSync(fileURLToPath(new URL(`../../../alerts/${name}`, import.meta.url)), 'utf8');

/** A Prometheus that scrapes each second and has the shipped recording rules. */
function scrape(target: string, labels: Record<string, string> = {}): Promise<PrometheusServer> {
  return startPrometheus({
    files: Object.fromEntries(RULES.map((name) => [name, readRules(name)])),
    config: {
      global: { scrape_interval: '1s', evaluation_interval: '1s' },
      rule_files: RULES,
      scrape_configs: [{ job_name: 'redis-lock', static_configs: [{ targets: [target], labels }] }],
    },
  });
}

/** Asks each query again until it gives data. */
async function untilAllGive(
  prometheus: PrometheusServer,
  queries: readonly DashboardQuery[],
  timeoutMs: number,
) {
  let waiting = [...queries];
  await waitFor(
    async () => {
      const answers = await Promise.all(waiting.map((query) => runQuery(prometheus, query)));
      waiting = waiting.filter((_, index) => (answers[index]?.values.length ?? 0) === 0);
      return (
        waiting.length === 0 || Promise.reject(new Error(`no data: ${waiting.map(({ where }) => where)}`))
      );
    },
    { what: 'every query to give data', timeoutMs, everyMs: 2000 },
  );
}

const queries = listQueries();
const due = (...kinds: DashboardQuery['due'][]) => queries.filter((query) => kinds.includes(query.due));

describe('every dashboard under load', () => {
  const ends: (() => Promise<unknown>)[] = [];
  let prometheus: PrometheusServer;

  beforeAll(async () => {
    const demo = await startDemoProcess(`${process.env[RUN_MARK] ?? 'run'}.dashboards-${process.pid}`);
    ends.push(() => demo.child.stop());
    prometheus = await scrape(demo.target, LABELS);
    ends.push(() => prometheus.stop());
    await untilAllGive(prometheus, due('alive', 'load'), 150_000);
  });

  afterAll(async () => {
    for (const end of ends.reverse()) await end();
  });

  it('has queries that return data without errors or NaN, and variables that offer the scraped label values', async () => {
    const answers = await Promise.all(queries.map((query) => runQuery(prometheus, query)));
    expect(answers.filter(({ error }) => error !== '')).toEqual([]);
    expect(answers.filter(({ values }) => values.some(Number.isNaN)).map(({ where }) => where)).toEqual([]);
    const [target] = await prometheus.targets();
    const instance = new URL(target?.url ?? '').host;
    // The demo has no teams.
    for (const query of listVariableQueries().filter(({ where }) => !where.includes('/ team'))) {
      const values = await runVariable(prometheus, query);
      expect(values, query.where).toContain({ ...LABELS, ...OFFERED, instance }[query.label]);
    }
    expect(prometheus.complaints()).toEqual([]);
  });

  it('renders at 1280 pixels with the expected data, no panel error and no hidden table column', async () => {
    const mustHaveData = new Set(due('alive', 'load').map(({ where }) => where.replace(/ \/ \w+$/, '')));
    // The panels of recorded figures have a point only at each full minute.
    const nextPointS = 60 * Math.ceil(Date.now() / 60_000);
    await waitFor(async () => (await prometheus.query(`timestamp(up) > ${nextPointS}`)).length > 0, {
      what: 'a scrape after the next full minute',
      everyMs: 500,
    });
    const pictures = await drawDashboards(prometheus.url);
    expect(pictures.map(({ dashboard }) => dashboard)).toEqual(shippedDashboards().map(({ uid }) => uid));
    const faults = pictures.flatMap(({ dashboard, panels }) =>
      panels.flatMap(({ title, series, error, hiddenColumns }) => {
        const where = `${dashboard} / ${title}`;
        // The other panels are empty here, for the reasons that panel-source.ts gives for their queries.
        const isEmpty = series === 0 && mustHaveData.has(where);
        const all = [
          error,
          isEmpty && 'no data',
          ...hiddenColumns.map((name) => `"${name}" is out of sight`),
        ];
        return all.filter(Boolean).map((fault) => `${where}: ${fault}`);
      }),
    );
    expect(faults).toEqual([]);
  });
});

describe('the dashboard queries', () => {
  const ends: (() => Promise<unknown>)[] = [];

  afterEach(async () => {
    for (const end of ends.splice(0).reverse()) await end();
  });

  it('show no activity while nobody takes locks, and distinguish that from a Redis outage and an exporter outage', async () => {
    const redis = await startRedis();
    ends.push(() => redis.stop());
    const exporter = await startExporterProcess([
      '--redis-url',
      redis.url,
      '--sample-schedule',
      '* * * * * *',
    ]);
    ends.push(() => exporter.process.stop());
    const prometheus = await scrape(exporter.metricsUrl.replace('http://', ''));
    ends.push(() => prometheus.stop());
    // A subquery has its first value only when the clock reaches one of its steps.
    await untilAllGive(prometheus, due('alive'), 120_000);

    const idle = due('load', 'trouble', 'minutes', 'daily', 'weeks');
    const answers = await Promise.all(queries.map((query) => runQuery(prometheus, query)));
    expect(answers.filter(({ error }) => error !== '')).toEqual([]);
    expect(answers.filter(({ values }) => values.some(Number.isNaN)).map(({ where }) => where)).toEqual([]);
    const quiet = new Set(idle.map(({ where }) => where));
    const busy = answers.filter(
      ({ where, values }) => quiet.has(where) && values.some((value) => value !== 0),
    );
    expect(busy).toEqual([]);

    const last = async (place: string) => {
      const query = queries.find(({ where }) => where === place);
      return query && (await runQuery(prometheus, query)).values.at(-1);
    };
    const until = (place: string, value: number) =>
      waitFor(async () => (await last(place)) === value, { what: place, everyMs: 250 });

    expect(await last('redis-lock-exporter / Blind spots / C')).toBe(0);
    expect(await last('redis-lock-overview / Failovers')).toBeUndefined();
    await redis.kill();
    await until('redis-lock-exporter / Blind spots / C', 1);
    await until('redis-lock-overview / Failovers', 1);
    expect(await last('redis-lock-exporter / Blind spots / A')).toBe(0);
    await exporter.process.kill('SIGKILL');
    await until('redis-lock-exporter / Blind spots / A', 1);
  });
});

/** One value that each variable must offer in the demo. */
const OFFERED: Record<string, string> = { job: 'redis-lock', store: 'default', resource: 'stock' };

/** Names that broke dashboards of others; "All" is what Grafana calls every value. */
const NAMES = ['{a}/b', "c'd", 'e\\f', 'g.h|i', 'All', 'plain'];

/** A target whose holds all lie beyond the largest bucket, for resources with these names. */
async function startTarget(names: readonly string[]) {
  let scrapes = 0;
  const server = createServer((_, response) => {
    scrapes += 1;
    const lines = names.flatMap((name) => {
      const labels = `store="s",resource="${name.replaceAll('\\', '\\\\').replaceAll('"', '\\"')}"`;
      return [
        `redis_lock_hold_seconds_bucket{${labels},le="60"} 0`,
        `redis_lock_hold_seconds_bucket{${labels},le="1800"} 0`,
        `redis_lock_hold_seconds_bucket{${labels},le="+Inf"} ${scrapes}`,
        `redis_lock_keys{${labels}} 1`,
      ];
    });
    response.setHeader('content-type', 'text/plain; version=0.0.4');
    response.end(`${lines.join('\n')}\n`);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  return {
    target: `127.0.0.1:${port}`,
    close: () => new Promise((resolve) => server.close(resolve).closeAllConnections()),
  };
}

// prometheus/prometheus#13020, #12740; scylladb/scylladb#20255: a quantile saturates at the top finite bucket.
// grafana/grafana#59251, #48138, #8639: variables with special characters break queries or show no data.
describe('dashboard queries on resources with special characters in their names and very long holds', () => {
  it('select resources singly, together or as All, and flag a quantile beyond the largest bucket', async () => {
    const target = await startTarget(NAMES);
    const prometheus = await scrape(target.target);
    try {
      const ask = (expr: string, resource?: string | string[]) =>
        prometheus.query(substitute(expr, SHORT_RUN, resource === undefined ? {} : { resource }));
      const found = async (resource?: string | string[]) =>
        (await ask(family('keys'), resource)).map(({ labels }) => labels.resource ?? '').sort();
      await waitFor(async () => (await ask(quantile(0.99, 'hold_seconds'))).length > 0, {
        what: 'two scrapes',
        everyMs: 200,
      });

      for (const name of NAMES) expect(await found(name)).toEqual([name]);
      expect(await found([NAMES[0] ?? '', NAMES[3] ?? ''])).toEqual(['g.h|i', '{a}/b']);
      expect(await found()).toEqual([...NAMES].sort());
      expect(await ask(quantile(0.99, 'hold_seconds'))).toMatchObject([{ value: 1800 }]);
      expect(await ask(saturatedQuantile(0.99, 'hold_seconds'))).toMatchObject([{ value: 1800 }]);
    } finally {
      await prometheus.stop();
      await target.close();
    }
  });
});

// fluxcd/flagger#1161; grafana/loki#22155, #13260; rustyrazorblade/easy-db-lab#908
describe('units in the dashboard panels', () => {
  const ends: (() => Promise<unknown>)[] = [];
  afterEach(async () => {
    for (const end of ends.splice(0).reverse()) await end();
  });

  it('a hold of 1.5 s on a 15 s lease shows as about 1.5 s, or about a tenth of the lease, in every panel', async () => {
    const redis = await startRedis();
    ends.push(() => redis.stop());
    const site = await startLockSite(redis, 'default', ['--first-increment-hold', '2s']);
    ends.push(() => site.stop());
    const prometheus = await scrape(site.target);
    ends.push(() => prometheus.stop());
    const until = (what: string, holds: () => Promise<boolean>) => waitFor(holds, { what, everyMs: 200 });
    await until('a scrape', async () => (await prometheus.query('up == 1')).length > 0);
    const holder = await site.holder();
    const work = { key: 'lock:stock:', count: 1, leaseMs: 15_000, pauseMs: 1500 };
    expect(await holder.ask({ op: 'cycles', ...work })).toMatchObject({ ok: true });
    await until('panels to show the hold', async () => (await heldFor(prometheus)).length > 3);

    const [sum] = await prometheus.query('redis_lock_hold_seconds_sum');
    expect(sum?.value).toBeGreaterThanOrEqual(1.5);
    expect(sum?.value).toBeLessThan(3);
    for (const { where, unit, value } of await heldFor(prometheus)) {
      const [low, high] = unit === 's' ? [1, 3] : [0.05, 0.25];
      expect(value, where).toBeGreaterThanOrEqual(low);
      expect(value, where).toBeLessThanOrEqual(high);
    }
  });
});

/** The last value of every curve of a quantile or last value of holds, with the unit of its panel. */
async function heldFor(prometheus: PrometheusServer) {
  const panels = shippedDashboards().flatMap((dashboard) =>
    queryPanels(dashboard)
      .filter(({ type }) => type === 'timeseries')
      .map((panel) => ({ uid: dashboard.uid, panel })),
  );
  const asked = panels.flatMap(({ uid, panel }) =>
    panel.targets
      .filter(({ expr }) =>
        /redis_lock_(last_hold_lease_ratio|hold_seconds_bucket|lease_peak_use_ratio(_bucket|:p99))/.test(
          expr,
        ),
      )
      .filter(({ expr }) => /last_hold|histogram_quantile|:p99/.test(expr))
      .map(({ expr, refId }) => ({
        where: `${uid} / ${panel.title} / ${refId}`,
        unit: panel.fieldConfig.defaults.unit,
        expr,
      })),
  );
  const answers = await Promise.all(
    asked.map(async ({ where, unit, expr }) => {
      const values = await prometheus.query(substitute(expr, SHORT_RUN));
      return values.map(({ value }) => ({ where, unit, value }));
    }),
  );
  return answers.flat().filter(({ value }) => !Number.isNaN(value));
}
