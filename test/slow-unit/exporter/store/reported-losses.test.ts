import { Ajv2020 } from 'ajv/dist/2020.js';
import { describe, expect, it } from 'vitest';
import { lossSchema } from '../../../../docs/generator/loss-schema.js';
import { receiveLoss } from '../../../../exporter/http/losses.js';
import { withoutNames } from '../../../../exporter/model/revealed.js';
import { asJavaString } from '../../../../exporter/model/serialized.js';
import type { Store } from '../../../../exporter/store/store.js';
import { labelOf, movedBy, readPage, readSeries } from '../../../unit/exporter/metrics/page-reader.js';
import { applySeen, makeStore } from '../../../unit/exporter/store/make-store.js';
import { simulatedStore } from '../../../unit/exporter/store/simulated-store.js';

const KEY = 'lock:stock:1';
const FULL = { holder: 'ann', holdMs: 3000, leaseMs: 2000 };

function post(body: unknown, ...stores: Store[]) {
  const byName = new Map(stores.map((store) => [store.settings.store, store]));
  return receiveLoss(body, { byName, isAdded: ({ settings }) => settings.store === 'db1' });
}

async function start(...options: Parameters<typeof simulatedStore>) {
  const world = simulatedStore(...options);
  const { clock, server, store, metrics } = world;
  await clock.advance(1000);
  await world.healthy();
  let holds = 0;
  return {
    ...world,
    report: (fields: object = {}) => post({ key: KEY, ...fields }, store),
    /** Takes the lock with a lease of 2 s, and never releases it. */
    hold: (forMs = 3000, key = KEY) => {
      server.take(key, `f${++holds}`.repeat(16), 2000);
      return clock.advance(forMs);
    },
    /** The counted losses, and the findings in the order of their grants. */
    result: async () => {
      await clock.advance(5000);
      expect(world.faults).toEqual([]);
      const findings = store.state.findings
        .shown()
        .sort((a, b) => (a.hold?.sinceUs ?? 0) - (b.hold?.sinceUs ?? 0));
      return { lost: metrics.readTotals().get('stock')?.lost ?? 0, findings };
    },
  };
}

const JOINED = { kind: 'lost', source: 'watch', provenBy: 'report', key: KEY };
const lostBy = (name: string) => ({ ...JOINED, holder: { ownerInfo: { name } } });

describe.each([
  ['only a key', {}],
  ['all fields', FULL],
])('a loss report posted with %s', (_, fields) => {
  it.each([1500, 2000, 3000, 40_000])(
    'is merged with the lock’s expiry into one loss when it arrives %d ms after the grant',
    async (ms) => {
      const { hold, report, result } = await start();
      await hold(ms);
      report(fields);
      expect(await result()).toMatchObject({ lost: 1, findings: [JOINED] });
    },
  );

  it('counts once however often it is repeated, and again after the next expiry', async () => {
    const { hold, report, result } = await start();
    for (const lost of [1, 2]) {
      await hold();
      for (const _repeat of [1, 2]) {
        report(fields);
        report(fields);
        expect(await result()).toMatchObject({ lost, findings: Array(lost).fill(JOINED) });
      }
    }
  });

  it('counts without an observed expiry, and counts again only when repeated after 15 minutes', async () => {
    const { store, clock } = makeStore();
    store.reportedLosses.stopWaiting();
    for (const total of [1, 1, 2]) {
      post({ key: KEY, ...fields }, store);
      expect(store.state.findings.total).toBe(total);
      await clock.advance(8 * 60_000);
    }
  });

  it('is merged with an expiry from before a restart, and is not counted again after another restart', async () => {
    const restart = ({ end }: Awaited<ReturnType<typeof start>>) => {
      const earlier = end();
      return start('{}', { ...earlier, findings: withoutNames(earlier.findings) });
    };
    const first = await start();
    await first.hold();
    const findings = [{ kind: 'lost', id: first.store.state.findings.shown()[0]?.id }];
    const second = await restart(first);
    second.report(fields);
    expect(await second.result()).toMatchObject({ lost: 1, findings });
    const third = await restart(second);
    third.report(fields);
    expect(await third.result()).toMatchObject({ lost: 0, findings });
  });

  it('does not count a flushed lock again', async () => {
    const { hold, server, report, result } = await start();
    await hold(500);
    server.flush('own');
    report(fields);
    expect(await result()).toMatchObject({
      lost: 1,
      findings: [{ kind: 'lost', cause: 'flush', report: {} }],
    });
  });
});

it('matches two loss reports to their own holds by hold time, and leaves a killed holder’s expiry unchanged', async () => {
  const { hold, report, result } = await start();
  for (const _holder of ['ann', 'killed', 'bob']) await hold();
  report({ holder: 'ann', holdMs: 9000 });
  report({ holder: 'bob', holdMs: 3000 });
  const expected = { lost: 2, findings: [lostBy('ann'), { kind: 'expired' }, lostBy('bob')] };
  expect(await result()).toMatchObject(expected);
  report({ holder: 'ann', holdMs: 9000 });
  expect(await result()).toMatchObject(expected);
});

it('counts one loss when a holder reports both its failed renewal and its failed unlock', async () => {
  const { hold, report, result } = await start();
  for (const holdMs of [3000, 6000]) {
    await hold();
    report({ holder: 'ann', holdMs });
  }
  expect(await result()).toMatchObject({ lost: 1, findings: [lostBy('ann'), { kind: 'expired' }] });
});

it('counts two loss reports without an observed expiry separately when their hold times differ', async () => {
  const { report, result } = await start();
  for (const lost of [1, 2]) {
    report({ holder: 'ann', holdMs: 3000 + lost / 10 });
    expect(await result()).toMatchObject({ lost });
  }
});

it.each([
  ['Java has serialized the key', asJavaString(KEY), 0],
  ['Redis’s clock is ahead', KEY, 3_600_000],
  ['Redis’s clock is behind', KEY, -3_600_000],
])('merges a loss report with an expiry that is read later, even when %s', async (_, key, aheadMs) => {
  const { store, clock } = makeStore();
  const sinceUs = (clock.wallMs() + aheadMs) * 1000;
  const hold = {
    source: 'watch',
    reports: 'no',
    resource: 'stock',
    key,
    owner: 'a',
    ownerInfo: undefined,
    library: undefined,
    serverId: 's1',
    leaseMs: 2000,
  } as const;
  applySeen(store, {
    ...hold,
    kind: 'acquire',
    outcome: 'acquired',
    isHandover: false,
    serverUs: sinceUs,
  });
  await clock.advance(3000);
  post({ key: KEY, ...FULL }, store);
  store.reportedLosses.stopWaiting();
  const end = { sinceUs, serverUs: sinceUs + 2e6, holdMs: 2000, renewals: 0, peakUse: 1 };
  applySeen(store, { ...hold, ...end, kind: 'expired', mayBeRelease: false });
  expect(store.state.findings.shown()).toMatchObject([{ kind: 'lost', source: 'watch', hold: { sinceUs } }]);
});

it('the verdict for a resource known only from a loss report is unsafe, with the loss as its only reason', async () => {
  const { report, result, answers } = await start();
  report({ key: 'lock:pay:1' });
  await result();
  expect(answers().verdict('pay').reasons).toMatchObject([{ answer: 'unsafe', code: 'lost' }]);
});

it('gives a reported loss the cause deleted when its hold time is shorter than the lease', async () => {
  const { report, result } = await start();
  report({ holdMs: 500, leaseMs: 2000 });
  expect(await result()).toMatchObject({ lost: 1, findings: [{ source: 'report', cause: 'deleted' }] });
});

it('counts an expiry that follows a stall as a loss with unknown cause once its holder reports it', async () => {
  const { hold, server, clock, report, result } = await start();
  await hold(300);
  server.stall(1500);
  await clock.advance(2700);
  report(FULL);
  expect(await result()).toMatchObject({ lost: 1, findings: [{ ...JOINED, cause: 'unknown' }] });
});

it('counts a loss reported after a failover with detected_by="failover"', async () => {
  const { hold, server, clock, report, result, metrics } = await start();
  await hold(300);
  server.replace('replica', 200);
  await clock.advance(2700);
  report(FULL);
  expect(await result()).toMatchObject({ lost: 1, findings: [{ kind: 'lost', cause: 'failover' }] });
  expect(await readPage(metrics)).toContain('resource="stock",detected_by="failover"} 1');
});

it('a loss report changes only lost_total and the series for its page, and makes the verdict unsafe', async () => {
  const { hold, report, store, metrics, answers } = await start();
  await hold();
  report(FULL);
  const moved = await movedBy(metrics, () => store.reportedLosses.stopWaiting());
  expect(Object.entries(moved)).toEqual([
    [expect.stringMatching(/lost_total.*detected_by="report"/), 1],
    ['last_event_timestamp_seconds{kind="lost"}', expect.any(Number)],
    [expect.stringMatching(/^recent_loss_rank/), expect.any(Number)],
  ]);
  expect(answers().verdict().answer).toBe('unsafe');
  expect(answers().resources().resources).toMatchObject([
    { lost: 1, calls: null, notOwned: null, paging: { pages: 'at_times' } },
  ]);
});

it('starts the series of a reported loss at 0, so that Prometheus sees the increase', async () => {
  const { store, clock, metrics } = makeStore({ firstIncrementHoldMs: 30_000 });
  post({ key: KEY }, store);
  store.freeze();
  const series = 'redis_lock_lost_total{store="orders",resource="stock",detected_by="report"}';
  expect((await readSeries(metrics)).get(series)).toBe(0);
  await clock.advance(30_000);
  expect((await readSeries(metrics)).get(series)).toBe(1);
});

it('counts a flood of loss reports for unknown resources mostly as __other__, and still names known resources', async () => {
  const { report, result, metrics } = await start();
  for (let id = 0; id < 1200; id += 1) report({ key: `lock:name${id}:1` });
  report();
  expect(await result()).toMatchObject({ lost: 1 });
  expect(metrics.readTotals().get('__other__')?.lost).toBe(1180);
  const names = [...(await readSeries(metrics)).keys()].flatMap((one) => labelOf(one, 'resource') ?? []);
  expect(new Set(names).size).toBe(22);
});

it('keeps the ids in a loss report’s key and holder out of metrics, logs and API responses', async () => {
  const { store, metrics, lines, answers } = makeStore({ argv: ['--discover'] });
  const secret = '9f86d081884c7d659a2feaa0c55ad015';
  const keys = [secret, `lock:${secret}:1`, `PHPREDIS_SESSION:${secret}_LOCK`, 'mail:ann@example.org'];
  const accepted = keys.map((key) => post({ key, holder: secret }, store));
  store.freeze();
  const findings = answers.findings().findings.map(({ id }) => answers.finding(id));
  expect(findings).toHaveLength(keys.length);
  expect(JSON.stringify([accepted, lines, findings, await readPage(metrics)])).not.toMatch(/9f86d081|ann@/);
});

it('routes a loss report to the store that knows its key, and refuses it when the store is ambiguous', async () => {
  const [home, added, other] = [await start(), await start('store: db1'), await start('store: other')];
  expect(post({ key: KEY }, home.store, added.store).store).toBe('default');
  expect(() => post({ key: KEY }, home.store, other.store)).toThrow('one of default, other');
  await other.hold();
  expect(post({ key: KEY }, home.store, other.store).store).toBe('other');
  expect(post({ key: KEY, store: 'default' }, home.store, other.store).store).toBe('default');
});

const fitsSchema = new Ajv2020({ strict: false }).compile(lossSchema());

it.each([
  [null, 'one object'],
  [[{ key: KEY }], 'one object'],
  [{}, 'field key'],
  [{ lock: KEY }, 'field key'],
  [{ key: [KEY] }, 'field key'],
  [{ key: 2 ** 60 }, 'field key'],
  ['lock:stock:1', 'one object'],
  [{ key: 'é'.repeat(2049) }, '4096 bytes'],
  [{ key: KEY, hold_ms: 'long' }, 'field holdMs'],
  [{ key: KEY, holdMs: '0x10' }, 'field holdMs'],
  [{ key: KEY, holdMs: true }, 'field holdMs'],
  [{ key: KEY, holdMs: '6s' }, 'field holdMs'],
  [{ key: KEY, holdMs: 1e300 }, 'field holdMs'],
  [{ key: KEY, leaseMs: '1e300' }, 'field leaseMs'],
  [{ key: KEY, Store: 3 }, 'it has orders'],
  [{ key: KEY, store: 'order' }, 'it has orders'],
  [{ key: 'lock:test:1' }, '--ignore'],
])('refuses an invalid loss report with an error that contains $1 (case %#)', (body, message) => {
  const { store } = makeStore({ argv: ['--ignore', 'lock:test:*'] });
  expect(() => post(body, store)).toThrow(message);
});

it('accepts a loss report with empty optional fields or a pid as holder, and truncates a long holder name', async () => {
  const { report, result } = await start();
  report({ store: '', holder: 4711, holdMs: null, leaseMs: 0 });
  report({ store: null, holder: 'x'.repeat(5000) });
  const names = (await result()).findings.map(({ holder }) => holder.ownerInfo?.name);
  expect(names.sort()).toEqual(['4711', 'x'.repeat(200)]);
});

function findingOf(body: unknown) {
  const { store } = makeStore();
  store.reportedLosses.stopWaiting();
  post(body, store);
  const [{ key, holder, report } = expect.fail('no finding')] = store.state.findings.shown();
  return { key, holder: holder.ownerInfo?.name, holdMs: report?.holdMs, leaseMs: report?.leaseMs };
}

it.each([
  { Key: KEY, Holder: 'ann', HoldMs: 3000, LeaseMS: 2000 },
  { key: KEY, holder: 'ann', hold_ms: 3000, 'lease-ms': 2000 },
  { '@lock_key': KEY, '@holder': 'ann', '@held_ms': 3000, '@lease_ms': 2000 },
  { REDIS_KEY: KEY, HOLDER: 'ann', holdTimeMillis: 3000, leaseTimeMs: 2000 },
  { lockKey: 'other', key: KEY, ...FULL, hold_ms: 'long' },
  { key: null, Key: KEY, ...FULL },
  JSON.stringify({ key: KEY, ...FULL }),
])('reads every field of a loss report despite its spelling or encoding: %j', (body) => {
  expect(findingOf(body)).toEqual({ key: KEY, ...FULL });
});

it.each([
  [{ holdMs: 41_000, leaseMs: -1 }, { holdMs: 41_000 }],
  [{ holdMs: -3, leaseMs: '-1' }, {}],
  [
    { holdMs: '6000.5', leaseMs: ' 3.0E3\n' },
    { holdMs: 6000.5, leaseMs: 3000 },
  ],
  [{ holdMs: '.5', leaseMs: ' ' }, { holdMs: 0.5 }],
  [{ holdMs: '', store: false, holder: false }, {}],
  [{ holder: { pid: 7 }, service: 'shop', tags: [1], leaseSeconds: 30 }, {}],
  [{ key: 4711 }, { key: '4711' }],
])('both the parser and the JSON schema accept a loss report with %j', (fields, read) => {
  const body = { key: KEY, ...fields };
  expect(findingOf(body)).toEqual({ key: KEY, ...read });
  expect(fitsSchema(body)).toBe(true);
});

it.each([{ key: '' }, { key: null }, { holdMs: '6s' }, { holdMs: true }, { leaseMs: 1e300 }, { store: [] }])(
  'both the parser and the JSON schema refuse a loss report with %j',
  (fields) => {
    const body = { key: KEY, ...fields };
    expect(() => findingOf(body)).toThrow(`field ${Object.keys(fields)}`);
    expect(fitsSchema(body)).toBe(false);
  },
);
