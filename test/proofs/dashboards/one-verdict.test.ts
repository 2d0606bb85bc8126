import { expect, it } from 'vitest';
import type { LockEvent } from '../../../contract/wire/event.js';
import type { Answer } from '../../../exporter/model/verdict.js';
import { publishVerdicts } from '../../../exporter/store/queries/verdict-gauge.js';
import { overviewPage } from '../../../exporter/web/overview.js';
import { readSeries } from '../../unit/exporter/metrics/page-reader.js';
import { acquired, BATCH, HOLD, lost, release } from '../../unit/exporter/sources/client/events.js';
import { simulatedStore } from '../../unit/exporter/store/simulated-store.js';
import { expectOfRules, type Shown, shows } from './shown.js';

const TARGET = 'job="redis-lock",instance="a:9722"';
const SCRAPE_MS = 30_000;
const SCRAPES = 20;
const TOKEN = 'd'.repeat(32);

type Bench = ReturnType<typeof simulatedStore>;

interface Situation {
  /** The policy of the resource `stock`. */
  readonly policy?: string;
  /** Further settings. */
  readonly config?: string;
  /** Happens at the start. */
  readonly before?: (bench: Bench) => void;
  /** Happens once, after healthy holds. */
  readonly once?: (bench: Bench) => unknown;
  /** Happens before each scrape. */
  readonly always?: (bench: Bench) => unknown;
  readonly answer: Answer;
  /** Words of the dashboard's tile. */
  readonly tile: string;
  /** What other panels show, and words of the web UI that say the same. */
  readonly panels?: Shown;
  readonly webUi?: string;
  readonly pages?: readonly string[];
  readonly tickets?: readonly string[];
}

const take = ({ server }: Bench, leaseMs = 20_000, key = 'lock:stock:1') => server.take(key, TOKEN, leaseMs);

function whileHeld(act: (bench: Bench) => void) {
  return async (bench: Bench) => {
    take(bench);
    await bench.clock.advance(1500);
    act(bench);
  };
}

function reports(...events: object[]) {
  return ({ store, producers, metrics, clock }: Bench) => {
    producers.set('default', 1);
    metrics.setProducers(1);
    store.clientEvents.applyEvents(events as LockEvent[], { ...BATCH, receivedMonoMs: clock.monoMs() });
  };
}

const IN_TIME = release({ outcome: 'released', holdMs: 100, peakUse: 0.1, lost: false });
const HEALTHY_CLIENT = reports(acquired(), IN_TIME);
const failedCalls = (failure: object) =>
  reports(...Array.from({ length: 10 }, () => ({ ...acquired(), mode: 'wait', ...failure })));
const expiries = (bench: Bench) => [1, 2, 3].map((id) => take(bench, 2000, `lock:stock:${id}`));
const SAFE = 'No loss seen in the last few minutes';
const LOST = {
  answer: 'unsafe',
  tile: 'Unsafe: locks were lost',
  pages: ['Lost'],
  panels: { Lost: { stock: 1 } },
  webUi: '<span class="bad">1</span>',
} as const;
const MISSED = { answer: 'unknown', tile: 'Not known: some ends were missed' } as const;
const EXPIRED = { once: expiries, answer: 'unknown', tile: 'Not known: locks expired' } as const;

const SITUATIONS: Readonly<Record<string, Situation>> = {
  'healthy holds': {
    answer: 'safe',
    tile: SAFE,
    panels: { 'Where, and why?': {}, Lost: {} },
  },
  'a saturated lock': {
    always: (bench) => {
      const hold = { owner: `${bench.clock.monoMs()}`.padStart(HOLD.owner.length, '0'), leaseMs: 90_000 };
      reports({ ...acquired(), ...hold }, { ...acquired(), mode: 'try', outcome: 'contended' })(bench);
      for (let atMs = 3000; atMs < 27_000; atMs += 3000)
        bench.clock.setTimer(
          () => bench.store.clientEvents.heartbeat({ ...BATCH, receivedMonoMs: bench.clock.monoMs() }),
          atMs,
        );
      bench.clock.setTimer(() => reports({ ...IN_TIME, ...hold, holdMs: 27_000 })(bench), 27_000);
    },
    answer: 'trouble',
    tickets: [],
    tile: 'Saturated: a lock is nearly always held',
    panels: { 'Resources / Busy': { stock: 0.9 } },
    webUi: 'was held 90% of the last minute',
  },
  'a flush of another database': {
    once: whileHeld(({ server }) => {
      server.flush('other');
    }),
    always: ({ server }) => server.release('lock:stock:1', TOKEN),
    answer: 'safe',
    tile: SAFE,
  },
  'a reload': {
    once: whileHeld(({ reload }) => reload('key-pattern: ["other:*"]')),
    always: ({ server }) => server.release('lock:stock:1', TOKEN),
    answer: 'safe',
    tile: SAFE,
  },
  'a flush': { once: whileHeld(({ server }) => server.flush('own')), ...LOST },
  'a restart without data': { once: whileHeld(({ server }) => server.replace('empty', 2000)), ...LOST },
  'a flush of a lock that is no mutex': {
    policy: 'kind: leader',
    once: whileHeld(({ server }) => server.flush('own')),
    answer: 'unknown',
    tile: 'Not known: a loss is likely',
    webUi: 'Redis probably dropped a lock',
  },
  'a flush that pages nobody': {
    policy: 'page: false',
    once: whileHeld(({ server }) => server.flush('own')),
    ...LOST,
    pages: [],
    tickets: ['Lost'],
  },
  'an eviction that is not named': {
    once: async (bench) => {
      bench.server.policy = 'allkeys-lru';
      await whileHeld(({ server }) => server.evict())(bench);
    },
    ...MISSED,
  },
  'a failover': {
    once: whileHeld(({ server }) => server.replace('replica', 2000)),
    answer: 'unknown',
    tile: 'Not known: a loss is likely',
    tickets: ['LikelyLost'],
  },
  'a gap in the watch': {
    once: ({ server }) => server.cut(5000),
    answer: 'unknown',
    tile: 'Not known: not monitored for a while',
  },
  'Redis stays down': {
    once: ({ server }) => server.cut(3_600_000),
    answer: 'unknown',
    tile: 'Not known: a Redis is not read',
    pages: ['RedisDown'],
  },
  'three expiries': { ...EXPIRED, policy: 'hold-limit: 2h' },
  'three expiries with page-on: expiries': {
    ...EXPIRED,
    policy: 'page-on: expiries',
    pages: ['LocksExpired'],
  },
  'an expiry with only open connections as evidence': {
    config: 'watch-connections: ticket',
    // Among fewer than 100 holds, the tile would show the nearly used lease first.
    once: async (bench) => {
      for (let round = 0; round < 40; round += 1) await bench.healthy();
      take(bench, 4000);
    },
    answer: 'unknown',
    tile: 'Not known: a loss is likely',
    webUi: 'probably lost its lock',
    tickets: ['LikelyLost'],
  },
  'expiries of a leader': { policy: 'kind: leader', ...EXPIRED },
  'expiries of a lock that was never seen released': { policy: 'kind: unknown', ...EXPIRED },
  'expiries of a cron job': {
    policy: 'kind: cron',
    once: expiries,
    answer: 'unjudged',
    tile: 'Not judged: expires by your setting',
  },
  'a lock without expiry': {
    once: (bench) => take(bench, Infinity),
    answer: 'trouble',
    tile: 'Needs attention: a lock has no expiry',
    tickets: ['WithoutExpiry'],
  },
  'a lock that needs no expiry': {
    policy: 'expiry: none',
    once: (bench) => take(bench, Infinity),
    answer: 'safe',
    tile: SAFE,
  },
  'a lock that must have an expiry': {
    policy: 'expiry: required',
    once: (bench) => take(bench, Infinity),
    answer: 'trouble',
    tile: 'Needs attention: a lock has no expiry',
    pages: ['WithoutExpiry'],
  },
  'a leader': {
    policy: 'kind: leader',
    once: (bench) => take(bench, 60_000),
    always: ({ server }) => server.renew('lock:stock:1', TOKEN, 60_000),
    answer: 'safe',
    tile: SAFE,
    panels: { 'Resources / Busy': {} },
  },
  'a stuck holder': {
    once: (bench) => {
      take(bench, 9000);
      for (let atMs = 3000; atMs < SCRAPES * SCRAPE_MS; atMs += 3000)
        bench.clock.setTimer(() => bench.server.renew('lock:stock:1', TOKEN, 9000), atMs);
    },
    answer: 'trouble',
    tile: 'Needs attention: a holder may have hung',
    panels: {
      'Where, and why?': { stock: 'a holder may have hung' },
    },
    webUi: 'a holder may have hung',
    tickets: ['WatchdogRunaway'],
  },
  'a lock beyond its hold limit': {
    policy: 'hold-limit: 1m',
    once: (bench) => take(bench, 3_600_000),
    answer: 'trouble',
    tile: 'Needs attention: a lock is held far too long',
    tickets: ['WatchdogRunaway'],
  },
  'a lease that is nearly used up': {
    once: reports(acquired(), { ...IN_TIME, holdMs: 2800, peakUse: 0.93 }),
    answer: 'trouble',
    tile: 'Needs attention: leases nearly ran out',
    tickets: ['LastHoldNearLease'],
  },
  'a healthy client': { always: HEALTHY_CLIENT, answer: 'safe', tile: SAFE },
  'a loss of a client': { once: reports(acquired(), lost(), { ...IN_TIME, lost: true }), ...LOST },
  'a hold given up on purpose': {
    once: reports(acquired(), lost({ by: 'max_hold' }), IN_TIME),
    answer: 'trouble',
    tile: 'Needs attention: a holder may have hung',
    tickets: ['WatchdogRunaway'],
  },
  'a split brain': {
    once: ({ metrics }) => metrics.recordFinding({ kind: 'split_brain', certain: true, resource: 'stock' }),
    answer: 'unsafe',
    tile: 'Unsafe: two masters granted it',
    pages: ['SplitBrain'],
  },
  'an action that ran twice': {
    once: reports({ ...HOLD, kind: 'duplicate', outcome: 'unabsorbed' }),
    answer: 'unsafe',
    tile: 'Unsafe: an action ran twice',
    pages: ['DuplicateExecution'],
  },
  'failing calls': {
    always: failedCalls({ outcome: 'timeout', reason: 'wait_limit' }),
    answer: 'trouble',
    tile: 'Needs attention: most calls failed',
    pages: ['AcquireFailing'],
  },
  'calls that their callers abort': {
    always: failedCalls({ outcome: 'aborted', reason: 'signal' }),
    answer: 'safe',
    tile: SAFE,
  },
  'dropped events': {
    once: ({ metrics }) => metrics.count('exporter_seq_gaps_total', 1),
    answer: 'unknown',
    tile: 'Not known: events are missing',
  },
};

/** Plays ten minutes, and returns what Prometheus has scraped and what the web UI shows at the end. */
async function play({ policy = '', config = '', before, once, always }: Partial<Situation>) {
  const bench = simulatedStore(`resources: { stock: { ${policy} } }\n${config}`);
  const { clock, metrics } = bench;
  const values = new Map<string, string[]>();
  before?.(bench);
  await clock.advance(500);
  await bench.healthy();
  let promised: { row: string | undefined; gauge: boolean } | undefined;
  // Counters that appear late show 0 first, as --first-increment-hold makes them.
  for (let scrape = 0; scrape <= SCRAPES; scrape += 1) {
    publishVerdicts(
      { byName: new Map([['default', bench.store]]), isAdded: () => false },
      bench.producers,
      clock,
    );
    const series = await readSeries(metrics);
    for (const name of series.keys())
      if (!values.has(name))
        values.set(
          name,
          Array.from({ length: scrape }, (_, at) =>
            at === scrape - 1 && /_(total|bucket|count)\{/.test(name) ? '0' : '_',
          ),
        );
    for (const [name, all] of values) all.push(String(series.get(name) ?? 'stale'));
    if (scrape === SCRAPES) break;
    if (scrape === 1) {
      const gauge = [...series].some(([name, value]) => name.includes('loss_would_page') && value === 1);
      promised = { row: bench.answers().resources().resources[0]?.paging.pages, gauge };
      await once?.(bench);
    }
    await clock.advance(2000);
    always?.(bench);
    await clock.advance(SCRAPE_MS - 2000);
  }
  const answers = bench.answers();
  const page = overviewPage(answers, {}, clock.wallMs());
  const { answer } = answers.verdict();
  const paged = answers.findings().findings.map(({ id }) => answers.finding(id)?.paging);
  // A sample may still be waiting for its connection.
  await Promise.all([bench.store.close(), clock.advance(2000)]);
  expect(bench.faults).toEqual([]);
  const scraped = [...values].map(([name, all]) => ({
    series: name.includes('{') ? name.replace('{', `{${TARGET},`) : `${name}{${TARGET}}`,
    values: all.join(' '),
  }));
  return {
    page,
    answer,
    promised,
    paged,
    input_series: [...scraped, { series: `up{${TARGET}}`, values: `1x${SCRAPES}` }],
  };
}

function alertsQuery(matcher: string, names: readonly string[]) {
  return {
    expr: `group by (alertname) (ALERTS{alertstate="firing",${matcher}})`,
    exp_samples: names.map((name) => ({ labels: `{alertname="RedisLock${name}"}`, value: 1 })),
  };
}

const OPENINGS: Readonly<Record<Answer, string>> = {
  unsafe: 'Unsafe',
  unknown: 'Not known',
  trouble: 'Needs attention',
  safe: 'No loss seen',
  unjudged: 'Not judged',
};

it.each(Object.entries(SITUATIONS))(
  'alerts, dashboard, web UI and API give the same verdict for: %s',
  async (_, situation) => {
    const { answer, tile, pages = [], tickets } = situation;
    const shown = await play(situation);
    expect([shown.answer, /class="verdict (\w+)"/.exec(shown.page)?.[1]]).toEqual([answer, answer]);
    if (situation.webUi) expect(shown.page).toContain(situation.webUi);
    const opening = shown.page.includes('<b>Saturated:</b>') ? 'Saturated' : OPENINGS[answer];
    expect(tile.startsWith(opening) && !(answer === 'safe' && pages.length > 0)).toBe(true);
    if (answer === 'safe') expect(shown.page).not.toContain('Next step:');

    const queries = [
      ...shows({ Status: tile, 'Resources / Status': { stock: tile }, ...situation.panels }),
      alertsQuery('page="true"', pages),
      ...(tickets ? [alertsQuery('page="false"', tickets)] : []),
    ];
    await expectOfRules(shown.input_series, queries);
  },
);

const CONNECTIONS = 'watch-connections: true';
const withClients =
  (clients: Bench['server']['clients']) =>
  ({ server }: Bench) => {
    server.clients = clients;
  };

it.each<[string, Partial<Situation>, string | undefined]>([
  ['stable client connections', { config: CONNECTIONS }, 'Overrun'],
  ['--watch-connections=ticket', { config: 'watch-connections: ticket' }, undefined],
  ['no --watch-connections', {}, undefined],
  ['page: false', { config: CONNECTIONS, policy: 'page: false' }, undefined],
  ['a leader', { config: CONNECTIONS, policy: 'kind: leader' }, undefined],
  ['a cron job', { config: CONNECTIONS, policy: 'kind: cron' }, undefined],
  ['no ACL permission to list clients', { config: CONNECTIONS, before: withClients('refused') }, undefined],
  ['churn', { config: CONNECTIONS, before: withClients('churn') }, undefined],
  ['a lock client', { before: HEALTHY_CLIENT, once: reports(acquired(), lost()) }, 'Lost'],
  [
    'a lock client with page: false',
    { policy: 'page: false', before: HEALTHY_CLIENT, once: reports(acquired(), lost()) },
    undefined,
  ],
])(
  'the web UI, the loss_would_page gauge and the finding correctly predict whether a loss pages, with %s',
  async (_, own, alert) => {
    const shown = await play({ once: (bench) => take(bench, 4000), ...own });
    const pages = alert !== undefined;
    expect(shown.promised).toEqual({
      row: pages ? 'yes' : expect.stringMatching(/no|at_times/),
      gauge: pages,
    });
    expect(shown.paged.flatMap((one) => (one?.pages ? [one.text] : []))).toEqual(
      pages ? [`RedisLock${alert}`] : [],
    );
    expect(shown.answer === 'safe').toBe(false);
    await expectOfRules(shown.input_series, [alertsQuery('page="true"', pages ? [alert] : [])]);
  },
);
