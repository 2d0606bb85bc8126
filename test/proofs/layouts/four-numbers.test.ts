// Every view must give the same four numbers. The real client and exporters play steady workloads in virtual time, so
// the true figures are the same in every view's period, and a real Prometheus answers the shipped queries.
import { beforeAll, describe, expect, it } from 'vitest';
import { MINUTE, SECOND, START_MS } from '../../simulation/clock.js';
import { startHistory } from '../../support/history.js';
import { queryPanels, shippedDashboards, substitute } from '../../support/panel-queries.js';
import { queryOf } from '../dashboards/shown.js';
import { defaultAlerts } from './default-alerts.js';
import { type Layout, play } from './play.js';
import {
  guideQuery,
  record,
  reportTable,
  runReport,
  startOwnMetrics,
  type Table,
  textOf,
  valuesOf,
  webPage,
  webTable,
} from './views.js';
import { LENGTH_MS, type Routine, type Workload } from './workload.js';

/** Unlocks and renewals are counted by the minute. */
type Figure = 'failed' | 'refused' | 'aborted' | 'leaseUsed' | 'returnedZero' | 'renewals';

interface Case {
  readonly kind?: string;
  /** One pod makes these calls at the same time, in this order, and repeats them. The first gets the lock. */
  readonly calls: readonly Partial<Routine>[];
  /** A figure that is left out is 0. */
  readonly truth: Partial<Record<Figure, number>>;
  /** The failure rate of the calls that wait. Default 0. */
  readonly failedWaits?: number;
  readonly alert?: RegExp;
}

const HOLDS = { workMs: 1500, waitMs: 500 };
const REFUSED = {};
const TIMES_OUT = { waitMs: 500 };
const ABORTED = { waitMs: 5000, abortMs: 500 };
const LEASE_TICKET = /^(HoldNearLease|LeaseNearlyUsedUp)$/;

const CASES: Readonly<Record<string, Case>> = {
  fixed: { calls: [{ workMs: 8500 }], truth: { leaseUsed: 0.85 }, alert: LEASE_TICKET },
  // It holds the lock for over twice its lease, and renews it every second.
  watchdog: {
    calls: [{ leaseMs: 3000, watchdog: true, workMs: 7500 }],
    truth: { leaseUsed: 0.34, renewals: 42 },
  },
  renewed: {
    calls: [{ workMs: 8500, renewsLate: true }],
    truth: { leaseUsed: 0.85, renewals: 6 },
    alert: LEASE_TICKET,
  },
  overrun: {
    calls: [{ leaseMs: 1000, workMs: 1050 }],
    truth: { leaseUsed: 1.05, returnedZero: 6 },
    alert: /Lost/,
  },
  refused: { calls: [HOLDS, REFUSED, REFUSED, REFUSED], truth: { refused: 0.75, leaseUsed: 0.15 } },
  aborted: { calls: [HOLDS, ABORTED, ABORTED, ABORTED], truth: { aborted: 0.75, leaseUsed: 0.15 } },
  mixed: {
    calls: [HOLDS, TIMES_OUT, ABORTED, REFUSED, REFUSED],
    truth: { failed: 0.2, refused: 0.4, aborted: 0.2, leaseUsed: 0.15 },
    failedWaits: 1 / 3,
    alert: /^AcquireFailureRateHigh$/,
  },
  leader: { kind: 'leader', calls: [HOLDS, TIMES_OUT, TIMES_OUT, REFUSED], truth: { leaseUsed: 0.15 } },
  cron: { kind: 'cron', calls: [HOLDS, TIMES_OUT, TIMES_OUT, REFUSED], truth: { leaseUsed: 0.15 } },
  skipping: {
    kind: 'try',
    calls: [HOLDS, TIMES_OUT, TIMES_OUT, REFUSED],
    truth: { refused: 0.25, leaseUsed: 0.15 },
  },
};
const ALL = Object.entries(CASES).map(([name, one]) => ({ name, ...one }));

const WORKLOAD: Workload = {
  lengthMs: LENGTH_MS,
  settingsFile: JSON.stringify({
    resources: Object.fromEntries(ALL.flatMap(({ name, kind }) => (kind ? [[name, { kind }]] : []))),
  }),
  pods: [{ name: 'a', fromMs: 0, untilMs: Infinity }],
  routines: ALL.flatMap(({ name, calls }) =>
    calls.map((call) => ({
      ...({ key: `${name}:1`, everyMs: 10 * SECOND, isScheduled: true, leaseMs: 10_000, workMs: 0 } as const),
      ...call,
    })),
  ),
  incidents: [],
  outage: { fromMs: Infinity, untilMs: Infinity },
};

const END_S = (START_MS + LENGTH_MS) / SECOND - 5;
const TIMES = { range: '15m', rateInterval: '4m', intervalMs: MINUTE };

/** How far a view may be from the truth. A P99 is known only to its bucket, and a period may begin inside a round of calls. */
function toleranceOf(figure: Figure, truth: number): number {
  if (figure === 'leaseUsed') return truth > 1 ? 1 : 0.1;
  return figure === 'renewals' || figure === 'returnedZero' ? 0.05 * truth : 0.01;
}

/** The figures that a view shows, each by resource. */
type View = Partial<Record<Figure, Readonly<Record<string, number | undefined>>>>;

function mapValues<T, U>(values: Readonly<Record<string, T>>, change: (value: T) => U): Record<string, U> {
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, change(value)]));
}

/** The number in each cell of a column: by default its first. */
function column(table: Table, title: string, { pattern = /([\d.,]+)(%?)/, minutes = 1 } = {}) {
  return mapValues(table, (row) => {
    const [, number, percent] = pattern.exec(row[title] ?? '') ?? [];
    return number ? Number(number.replace(',', '')) / (percent ? 100 : minutes) : undefined;
  });
}

/** The queries of all lines that a graph draws. */
function linesOf(dashboard: string, title: string): string[] {
  const panels = shippedDashboards().filter(({ uid }) => uid === `redis-lock-${dashboard}`);
  const { targets = [] } = panels.flatMap(queryPanels).find((panel) => panel.title === title) ?? {};
  return targets.map(({ expr }) => substitute(expr, TIMES));
}

async function readQueries(url: string): Promise<Record<string, View>> {
  const ask = (expr: string) => valuesOf(url, expr, END_S);
  const guide = async (page: string): Promise<View> => ({
    failed: await ask(guideQuery(page, 'Failure rate')),
    leaseUsed: await ask(guideQuery(page, 'Lease used')),
    returnedZero: await ask(`(${guideQuery(page, 'Unlock returned 0') || 'vector(0)'}) / 15`),
    renewals: await ask(guideQuery(page, 'Renewals a minute')),
  });
  // The highest line of a resource is the one that a reader sees, and that leads the legend.
  const graph = (dashboard: string, title: string) => {
    const lines = linesOf(dashboard, title).map(
      (expr, at) => `label_replace(${expr}, "line", "${at}", "", "")`,
    );
    return ask(`max by (resource) (${lines.join(' or ') || 'vector(0)'})`);
  };
  const cell = (title: string, minutes = 1) =>
    ask(`(${queryOf(`Resources / ${title}`, {}, TIMES).expr}) / ${minutes}`);
  const ofPod = async (title: string) => {
    const values: Record<string, number | undefined> = {};
    for (const { name } of ALL) {
      const { expr } = queryOf(
        `In which pod? Losses and failed calls of the time shown / ${title}`,
        { resource: [name] },
        TIMES,
      );
      [values[name]] = Object.values(await ask(`max(${expr})`));
    }
    return values;
  };
  return {
    'the queries of docs/dashboards.md': {
      ...(await guide('dashboards.md')),
      refused: await ask(guideQuery('dashboards.md', 'Refused') || 'vector(0)'),
    },
    'the queries of examples/own-metrics.md': await guide('../examples/own-metrics.md'),
    'the overview’s graphs': {
      failed: await graph('overview', 'Failure rate'),
      leaseUsed: await graph('overview', 'Lease used, P99'),
      returnedZero: await graph('overview', 'Unlock returned 0'),
      renewals: await graph('overview', 'Renewals a minute'),
    },
    'the overview’s table': {
      failed: await cell('Failed'),
      refused: await cell('Refused'),
      leaseUsed: await cell('Lease used'),
      returnedZero: await cell('Unlock returned 0', 15),
      renewals: await cell('Renewals a minute'),
    },
    'the table of pods': { failed: await ofPod('Failed'), leaseUsed: await ofPod('Lease used') },
    'the capacity review': {
      failed: await graph('capacity', 'Failure rate'),
      refused: await graph('capacity', 'Refused calls'),
    },
  };
}

function readWeb(table: Table): View {
  const part = (word: string) =>
    column(table, 'Failure rate', { pattern: new RegExp(`([\\d.]+)(%) ${word}`) });
  return {
    failed: column(table, 'Failure rate'),
    refused: part('refused'),
    aborted: part('aborted'),
    leaseUsed: column(table, 'Lease used, P99'),
    returnedZero: column(table, 'Unlock returned 0', { minutes: 15 }),
    renewals: column(table, 'Renewals a minute'),
  };
}

function readReport(table: Table): View {
  return {
    failed: column(table, 'FAILURE RATE'),
    refused: column(table, 'REFUSED'),
    aborted: column(table, 'ABORTED'),
    leaseUsed: column(table, 'LEASE USED P99'),
    returnedZero: column(table, 'UNLOCK RETURNED 0', { minutes: LENGTH_MS / MINUTE }),
    renewals: column(table, 'RENEWALS A MINUTE'),
  };
}

async function playAndRead(layout: Layout) {
  const own = startOwnMetrics();
  let page = '';
  const { series } = await play(WORKLOAD, layout, async (exporters, wallMs) => {
    await own.scrape(wallMs);
    const exporter = exporters.get('shop-a') ?? exporters.get('central');
    if (exporter && wallMs > START_MS + LENGTH_MS - MINUTE) page = webPage(exporter, wallMs);
  }).finally(own.stop);
  const { url, stop } = await startHistory();
  try {
    let fired: Awaited<ReturnType<typeof defaultAlerts>> = [];
    await record(url, [...series, ...own.series()], END_S, async () => {
      fired = await defaultAlerts(url, START_MS / SECOND, END_S);
    });
    const views: Record<string, View> = {
      ...(await readQueries(url)),
      'the web UI': readWeb(webTable(page)),
      report: readReport(reportTable(await runReport(url, END_S))),
    };
    const ticket = await valuesOf(url, 'resource:redis_lock_acquire_failures:max_ratio15m', END_S);
    const { expr, words } = queryOf('Resources / Status', {}, TIMES);
    const status = mapValues(
      await valuesOf(url, expr, END_S),
      (rank) => new Map(words).get(String(rank))?.text,
    );
    return { views, fired, ticket, page, status };
  } finally {
    await stop();
  }
}

describe.each(['central', 'sidecar'] as const)(
  'The four numbers, when a pod reports to a %s exporter',
  (reportsTo) => {
    let seen: Awaited<ReturnType<typeof playAndRead>>;
    beforeAll(async () => {
      seen = await playAndRead({ reportsTo, central: [] });
    }, 900_000);

    it.each(ALL)('every view shows the true figures of the workload $name', ({ name, truth, kind }) => {
      const wrong = Object.entries(seen.views).flatMap(([title, view]) =>
        (Object.keys(view) as Figure[]).flatMap((figure) => {
          // Without an exporter, no setting says that a call is a standby. The guide warns of that.
          if (kind && figure === 'failed' && title.endsWith('own-metrics.md')) return [];
          const right = truth[figure] ?? 0;
          // The failure rate must say 0. The other figures may be left out while nothing has happened.
          const shown = view[figure]?.[name] ?? (figure === 'failed' ? Number.NaN : 0);
          const fits = Math.abs(shown - right) <= toleranceOf(figure, right) && shown >= 1 === right >= 1;
          return fits ? [] : `${title}: ${figure} is ${shown}, not ${right}`;
        }),
      );
      expect(wrong).toEqual([]);
    });

    it.each(ALL)(
      'the default alerts follow the true figures of the workload $name',
      ({ name, alert, failedWaits = 0 }) => {
        const names = seen.fired.filter(({ resource }) => resource === name).map((one) => one.name);
        expect(names).toEqual(alert ? expect.arrayContaining([expect.stringMatching(alert)]) : []);
        expect(seen.ticket[name] ?? 0).toBeCloseTo(failedWaits, 2);
      },
    );

    it.each(ALL.filter(({ alert }) => !alert))(
      'no status asks for attention to the healthy workload $name',
      ({ name }) => {
        expect(webTable(seen.page)[name]?.Resource).not.toMatch(/attention|failed/i);
        expect(seen.status[name]).toMatch(/^(No loss seen|Not judged)/);
      },
    );

    it('the web UI counts as failed only the calls of the failure rate, and says "gave up" only of hot locks', () => {
      const [top = ''] = textOf(seen.page).split('Hot locks');
      const [, all, ofMixed] = /(\d+) failed (\d+) in mixed/.exec(top) ?? [];
      expect([all, Math.round(Number(all) / 15)]).toEqual([ofMixed, 6]);
      expect(top).not.toMatch(/gave up/i);
    });
  },
);
