// One fleet of sidecars and a central exporter, first healthy and then in trouble. Prometheus and VictoriaMetrics get the
// same samples and evaluate the default rules, VictoriaMetrics by the instant queries that vmalert sends. Their alerts,
// status and panels must agree. `vmalert.test.ts` runs vmalert itself, in real time.
import { afterAll, beforeAll, expect, it } from 'vitest';
import { LEVELS, STATUS_RULE } from '../../../exporter/model/reasons.js';
import { type Alert, replayRules, rulesFor } from '../../proofs/company/rules.js';
import { play } from '../../proofs/layouts/play.js';
import type { Workload } from '../../proofs/layouts/workload.js';
import { MINUTE, SECOND, START_MS } from '../../simulation/clock.js';
import { askLines, type Steps, startHistory, writeHistory } from '../../support/history.js';
import { listQueries, substitute } from '../../support/panel-queries.js';
import { startVictoriaMetrics } from '../../support/victoria-metrics.js';
import { recordingsOf } from '../../unit/alerts/shipped.js';

const [HEALTHY_MINUTE, LAST_MINUTE] = [18, 38];
const CALM = ['order', 'stock', 'mail', 'invoice', 'cart', 'payment'];
const TROUBLE = { fromMs: 19.2 * MINUTE, untilMs: Infinity };
const QUICK = { everyMs: 5000, workMs: 100, leaseMs: 2000, waitMs: 8000 };
const FLEET: Workload = {
  lengthMs: LAST_MINUTE * MINUTE,
  pods: ['a', 'b'].map((name) => ({ name, fromMs: 0, untilMs: Infinity })),
  routines: [
    ...CALM.map((resource) => ({ ...QUICK, key: `${resource}:1` })),
    { ...QUICK, key: 'cart:2', workMs: 1850, during: TROUBLE },
    { key: 'stock:1', everyMs: 700, workMs: 1400, leaseMs: 3000, waitMs: 200, during: TROUBLE },
  ],
  incidents: [
    { ...QUICK, key: 'mail:2', atMs: 25.2 * MINUTE, pods: 'a', workMs: 2300 },
    { ...QUICK, key: 'payment:1', atMs: 27.2 * MINUTE, pods: 'b', workMs: 20_000 },
  ],
  outage: { fromMs: 60 * MINUTE, untilMs: 60 * MINUTE },
};

const secondsOf = (minute: number) => (START_MS + minute * MINUTE) / SECOND;
const STEPS = { start: secondsOf(1), end: secondsOf(LAST_MINUTE), step: 60 };
const TIMES = { rateInterval: '4m', range: '15m', intervalMs: MINUTE };
const QUERIES = listQueries().map((query) => ({ ...query, expr: substitute(query.expr, TIMES) }));

interface Engine {
  readonly url: string;
  readonly rulerUrl: string;
  readonly alerts: readonly Alert[];
}

let prometheus: Engine;
let victoria: Engine;
const servers: { stop(): Promise<void> }[] = [];

beforeAll(async () => {
  const { series } = await play(FLEET, { reportsTo: 'sidecar', central: [] });
  // The daily rules need a day of samples.
  const daily = recordingsOf('recording-rules-daily.yml').map(({ record }) => record);
  const rules = rulesFor(QUERIES.map(({ expr }) => expr)).filter(
    (rule) => !('record' in rule && daily.includes(rule.record)),
  );
  const evaluate = async (server: { url: string; rulerUrl?: string; stop(): Promise<void> }) => {
    servers.push(server);
    const { url, rulerUrl = url } = server;
    await writeHistory(rulerUrl, series);
    return { url, rulerUrl, alerts: await replayRules(rulerUrl, rules, () => STEPS) };
  };
  [prometheus, victoria] = await Promise.all([
    startHistory().then(evaluate),
    startVictoriaMetrics().then(evaluate),
  ]);
}, 10 * MINUTE);
afterAll(() => Promise.all(servers.map((server) => server.stop())));

const textOf = (labels: object) => JSON.stringify(Object.entries(labels).sort());
const minuteOf = (atS: number) => (atS - secondsOf(0)) / 60;

function firings({ alerts }: Engine): Record<string, number[]> {
  return Object.fromEntries(alerts.map(({ labels, firing }) => [textOf(labels), [...firing].map(minuteOf)]));
}

/** The values of a query, by their minute and labels. */
async function valuesOf(url: string, expr: string, steps: Steps): Promise<Map<string, number>> {
  const lines = await askLines(url, expr, steps);
  return new Map(
    lines.flatMap(({ labels, byTime }) =>
      [...byTime].map(([atS, value]) => [`${minuteOf(atS)} ${textOf(labels)}`, value] as const),
    ),
  );
}

it('the same alerts fire in the same minutes, and none while the fleet is healthy', () => {
  expect(firings(victoria)).toEqual(firings(prometheus));
  expect(Math.min(...Object.values(firings(victoria)).flat())).toBeGreaterThan(HEALTHY_MINUTE);
  expect(victoria.alerts.map(({ labels }) => `${labels.alertname} ${labels.resource}`).sort()).toEqual([
    'RedisLockAcquireFailing stock',
    'RedisLockHoldNearLease cart',
    'RedisLockLost mail',
    'RedisLockOverlap payment',
  ]);
});

it('each resource has the same status in every minute', async () => {
  const status = await valuesOf(victoria.rulerUrl, STATUS_RULE, STEPS);
  expect(status).toEqual(await valuesOf(prometheus.url, STATUS_RULE, STEPS));
  const healthy = [...status].filter(([at]) => at.startsWith(`${HEALTHY_MINUTE} `)).map(([, rank]) => rank);
  expect(healthy).toEqual(CALM.map(() => LEVELS.safe));
});

/**
 * VictoriaMetrics does not extrapolate, and reads the sample before a window too. So figures agree only roughly, and
 * those that rest on a few events not even that.
 */
const TOLERANCE = { share: 0.2, amount: 0.05 };

it.each([HEALTHY_MINUTE, LAST_MINUTE])(
  'in minute %d, every panel shows the same series with about the same values',
  async (minute) => {
    // Between two evaluations, because only Prometheus 2 counts a sample at the very start of a window.
    const end = secondsOf(minute) + 10;
    const differences: string[] = [];
    let compared = 0;
    for (const { where, expr, instant } of QUERIES) {
      const steps = { start: instant ? end : end - 5 * 60, end, step: 60 };
      const ask = ({ url, rulerUrl }: Engine) => valuesOf(instant ? rulerUrl : url, expr, steps);
      const [expected, shown] = await Promise.all([ask(prometheus), ask(victoria)]);
      for (const at of new Set([...expected.keys(), ...shown.keys()])) {
        // VictoriaMetrics leaves out NaN, which a panel does not show either.
        const [a = Number.NaN, b = Number.NaN] = [expected.get(at), shown.get(at)];
        const isAlike =
          Object.is(a, b) || Math.abs(a - b) <= TOLERANCE.share * Math.abs(a) + TOLERANCE.amount;
        if (!isAlike) differences.push(`${where}: ${a} against ${b} in minute ${at}`);
        compared += 1;
      }
    }
    expect(differences).toEqual([]);
    expect(compared).toBeGreaterThan(QUERIES.length);
  },
);
