import { fileURLToPath } from 'node:url';
import { expect, it, type TestContext } from 'vitest';
import { lockId } from '../../../contract/lock-id.js';
import { HOT_BUSY_RULE, RECORDED } from '../../../exporter/model/across-exporters.js';
import { alertLabels } from '../../support/alert-desk.js';
import { startStillExporter } from '../../support/alert-exporter.js';
import { AlertScript, series, withTimestamps } from '../../support/alert-script.js';
import { sumOf } from '../../support/exporter-process.js';
import { spawnNode } from '../../support/holder-process.js';
import { httpGet } from '../../support/http.js';
import { listQueries, queryPanels, shippedDashboards, substitute } from '../../support/panel-queries.js';
import { runQuery, SHORT_RUN } from '../../support/panel-runner.js';
import { startRedis } from '../../support/redis-server.js';
import { waitFor } from '../../support/wait-for.js';

const HOLDER = fileURLToPath(new URL('../../support/holder-main.mjs', import.meta.url));
const CONFIG = 'store: hot\nfirst-increment-hold: 0s\nresources:\n  throne: { kind: leader }';
/** The exporter's window of hot locks. */
const WINDOW_MS = 60_000;
/** Panels that the live test of the dashboards is too short for. */
const SLOW = ['minutes', 'daily', 'weeks'];
/** Graphs reach back to the start of the test, however slow the machine is. */
const WHOLE_RUN_S = 600;

const FULLEST = 'Which keys are fullest, and how much more traffic can they take?';

/** One lock as `/api/v1/hot` and the panel show it. */
interface HotLock {
  readonly lock: string;
  readonly resource: string;
  readonly attempts: number;
  readonly contendedRatio: number;
  readonly busyRatio: number;
  readonly headroomRatio: number;
  readonly meanHoldMs: number | null;
}

/** Use of each hot lock: attempts, share of them that met a holder, and whether a hold ended. */
const HOT = [
  ['lock:till:1', 4, 0.75, false],
  ['lock:throne:1', 1, 0, false],
  ['lock:shop:0', 150, 0, true],
  ...Array.from({ length: 5 }, (_, n) => [`lock:shop:x${n}`, 6, 0, true] as const),
  ['lock:pair:0', 150, 0, true],
  ['lock:pair:x0', 6, 0, true],
] as const;

/** An exporter whose first window of hot locks has just ended. A real client has done in it what `HOT` says. */
async function startHeatedExporter(context: TestContext) {
  const redis = await startRedis();
  context.onTestFinished(() => redis.stop());
  const exporter = await startStillExporter(context, CONFIG);
  const env = { HOLDER_REDIS_URL: redis.url, HOLDER_STORE: 'hot', HOLDER_INGEST_URL: exporter.localUrl };
  const user = await spawnNode(HOLDER, { env });
  context.onTestFinished(async () => void (await user.process.stop()));
  await user.next('ready');
  const lease = { leaseMs: 600_000 };
  await user.ask({ op: 'acquire', key: 'lock:till:1', ...lease });
  await user.ask({ op: 'acquire', key: 'lock:throne:1', ...lease });
  for (let tries = 0; tries < 3; tries += 1)
    expect(await user.ask({ op: 'acquire', key: 'lock:till:1', ...lease })).toMatchObject({ ok: false });
  // Most attempts go to one of six locks, and to one of two.
  await user.ask({ op: 'rush', key: 'lock:shop:', lanes: 1, count: 150, ...lease });
  await user.ask({ op: 'rush', key: 'lock:pair:', lanes: 1, count: 150, ...lease });
  // With fewer holds, these would be passing keys.
  for (let round = 0; round < 6; round += 1) {
    await user.ask({ op: 'cycles', key: 'lock:shop:x', count: 5, pauseMs: 100, ...lease });
    await user.ask({ op: 'cycles', key: 'lock:pair:x', count: 1, pauseMs: 100, ...lease });
  }
  await waitFor(async () => sumOf(await exporter.metrics(), 'redis_lock_release_total') === 336, {
    what: 'every release to be counted',
    everyMs: 200,
  });
  await exporter.clock.advance(WINDOW_MS);
  const text = await exporter.metrics();
  return { localUrl: exporter.localUrl, page: async () => withTimestamps(text) };
}

it.concurrent('the busiest locks appear in the dashboard; a lock that draws most acquire attempts raises an info alert, and one for which nobody waits raises none', async (context) => {
  const exporter = await startHeatedExporter(context);
  const { body } = await httpGet(`${exporter.localUrl}/api/v1/hot`);
  const { locks, attempts, windowComplete } = JSON.parse(body) as {
    attempts: number;
    windowComplete: boolean;
    locks: HotLock[];
  };
  expect([windowComplete, attempts]).toEqual([true, HOT.reduce((sum, [, count]) => sum + count, 0)]);
  const script = await AlertScript.start(context, { page: exporter.page });
  const { desk, monitoring } = script;
  for (const rule of [HOT_BUSY_RULE, RECORDED.hotHolds, RECORDED.hotContended])
    await script.until(`count(${rule}) == ${HOT.length}`);

  const ask = (expr: string) => monitoring.prometheus.query(expr);
  const askHot = (expr: string) => ask(substitute(expr, { ...SHORT_RUN, intervalMs: 10 }, { store: 'hot' }));
  const recorded = async (rule: string, key: string) =>
    Number((await ask(`${rule}{lock="${lockId('hot', key)}"}`))[0]?.value);
  for (const [key, count, contended, hasEnded] of HOT.filter(([key]) => !key.includes('throne'))) {
    const report = locks.find((one) => one.lock === lockId('hot', key));
    expect(await recorded(RECORDED.hotHolds, key), key).toBe(hasEnded ? count : 0);
    expect(await recorded(RECORDED.hotContended, key), key).toBe(contended);
    expect(await recorded(HOT_BUSY_RULE, key), key).toBeCloseTo(report?.busyRatio ?? -1, 3);
  }
  const till = await recorded(HOT_BUSY_RULE, 'lock:till:1');
  expect(till).toBeGreaterThan(0.5);
  const fullest = await readTable(FULLEST, 'resource', askHot);
  expect(fullest['Busy at its peak']?.get('till')).toBeCloseTo(till, 6);

  const [busy] = await ask('redis_lock_hot_busy_ratio{resource="throne"} > 0.8');
  expect(busy).toBeDefined();
  const note = await desk.notified('/ticket firing RedisLockHotLockSkew hot shop');
  expect(note.labels).toEqual({
    ...alertLabels('HotLockSkew', 'hot', 'shop'),
    severity: 'info',
    page: 'false',
    signal: 'state',
    subject: 'hot',
  });
  expect(note.annotations.description).toContain(': one lock draws 83.33% of the attempts at the hot locks');
  // The leader, the till whose callers do not wait, and the resource with only two locks have no alert.
  await desk.expectNothingElse();
});

it.concurrent('dashboard queries that need long history or a fault return data, and every rule evaluates without error', async (context) => {
  const exporter = await startHeatedExporter(context);
  // An hour of the daily rules takes 4 s, and a week 5 s.
  const script = await AlertScript.start(context, { page: exporter.page, hour: 4 });
  const { prometheus, unhealthyRules } = script.monitoring;
  let waiting = listQueries()
    .filter(({ due, kind }) => SLOW.includes(due) || (kind === 'annotation' && due === 'trouble'))
    .map((query) => ({
      ...query,
      expr: query.expr.replaceAll('7d:30s', '5s:1s').replaceAll('7d', '5s').replaceAll('14d', '10s'),
    }));
  for (const when of SLOW) expect(waiting.map(({ due }) => due)).toContain(when);
  const pay = (family: string, labels = {}) => series(family, { store: 'hot', resource: 'pay', ...labels });
  const traffic = {
    [pay('resource_info', { kind: 'mutex' })]: 1,
    [pay('acquire_total', { mode: 'wait' })]: 1,
    [pay('acquire_failures_total', { mode: 'wait', reason: 'master_down' })]: 1,
    [pay('lost_total', { detected_by: 'release' })]: 1,
    [pay('overlaps_total')]: 1,
    // On the exporter's still clock, only locks that are never released are busy, and those count as leaders.
    [pay('hot_busy_ratio', { lock: 'a' })]: 0.001,
    [pay('hot_holds', { lock: 'a' })]: 1,
    [pay('hold_seconds_bucket', { le: '1' })]: 1,
    [pay('hold_seconds_bucket', { le: '+Inf' })]: 1,
  };
  await waitFor(
    async () => {
      await script.add(traffic);
      const answers = await Promise.all(waiting.map((query) => runQuery(prometheus, query, WHOLE_RUN_S)));
      expect(answers.filter(({ error }) => error !== '')).toEqual([]);
      waiting = waiting.filter((_, n) => !answers[n]?.values.some((value) => value >= 0));
      if (waiting.length > 0) return false;
      return (
        (await prometheus.query('resource:redis_lock_acquire:increase1d{resource="pay"} > 0')).length === 1
      );
    },
    { what: 'every query to give data' },
  ).finally(() =>
    expect(
      waiting.map(({ where }) => where),
      'queries without data',
    ).toEqual([]),
  );
  await waitFor(async () => !(await unhealthyRules()).some((rule) => rule.includes(': unknown')), {
    what: 'every rule to run',
    everyMs: 500,
  });
  expect(await unhealthyRules()).toEqual([]);
});

function capacityPanel(title: string) {
  const panel = shippedDashboards()
    .filter(({ uid }) => uid === 'redis-lock-capacity')
    .flatMap(queryPanels)
    .find((one) => one.title === title);
  if (panel === undefined) throw new Error(`no panel "${title}"`);
  return panel;
}

/** A table of the capacity review: by column, the value of each row. */
async function readTable(
  title: string,
  rowLabel: string,
  ask: (expr: string) => Promise<{ labels: Record<string, string>; value: number }[]>,
): Promise<Record<string, Map<string, number>>> {
  const { targets, transformations = [] } = capacityPanel(title);
  const titles = Object.assign(
    {},
    ...transformations.map(({ options }) => (options as { renameByName?: object }).renameByName),
  ) as Record<string, string>;
  const columns = await Promise.all(
    targets.map(async ({ refId, expr }) => {
      const cells = (await ask(expr)).map(({ labels, value }) => [labels[rowLabel] ?? '', value] as const);
      return [titles[`Value #${refId}`] ?? refId, new Map(cells)] as const;
    }),
  );
  return Object.fromEntries(columns);
}
