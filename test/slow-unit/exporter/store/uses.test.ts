import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { listFixedNames } from '../../../../exporter/text/fixed-names.js';
import { overviewPage } from '../../../../exporter/web/overview.js';
import { runs } from '../../../support/properties.js';
import { readPage, readSeries } from '../../../unit/exporter/metrics/page-reader.js';
import { simulatedStore } from '../../../unit/exporter/store/simulated-store.js';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const KEY = 'lock:stock:1';
const LEADER = 'lock:scheduler';
const MARKER = 'laravel_unique_job:App\\Jobs\\Sync1';

async function start(config = '', earlier?: Parameters<typeof simulatedStore>[1]) {
  const world = simulatedStore(`reveal-keys: true\n${config}`, earlier);
  const { clock, server, answers } = world;
  await clock.advance(2000);
  /** Takes a lock and keeps it. Returns the function that releases it. */
  const keep = async (key: string, forMs: number, { leaseMs = HOUR_MS, renewMs = Infinity } = {}) => {
    const token = clock.wallMs().toString(16).padStart(16, 'a');
    server.take(key, token, leaseMs);
    for (let leftMs = forMs; leftMs > 0; leftMs -= renewMs) {
      await clock.advance(Math.min(leftMs, renewMs));
      if (leftMs >= renewMs) server.renew(key, token, leaseMs);
    }
    return async () => {
      server.release(key, token);
      await clock.advance(100);
    };
  };
  const hold = async (...how: Parameters<typeof keep>) => (await keep(...how))();
  return {
    ...world,
    keep,
    hold,
    usual: async (key = KEY, { times = 20, pauseMs = 0, leaseMs = HOUR_MS } = {}) => {
      for (let n = 0; n < times; n += 1) {
        await hold(key, 200, { leaseMs });
        await clock.advance(pauseMs);
      }
    },
    troubles: () =>
      answers()
        .verdict()
        .troubles.map(({ kind }) => kind),
    warnings: () =>
      answers()
        .verdict()
        .warnings.map(({ statement }) => statement),
    uses: () =>
      answers()
        .resources()
        .resources.flatMap(({ uses }) => uses),
  };
}

describe('lock keys with fixed names (no id part)', () => {
  const KEYS = ['lock:payroll', 'lock:stock', 'lock:default', 'lock:a="$b&', 'mutex:payroll'];
  const CONFIG = 'key-prefix: ["lock:"]\nlocks-of: [redis-semaphore]\n';

  it('are listed with a suggested setting that gives each its own resource', async () => {
    const { hold, answers, clock, reload } = await start(CONFIG);
    const useAll = async () => {
      for (const key of [...KEYS, KEY, 'lock:4711']) await hold(key, 1000);
      const { resources } = answers().resources();
      return { resources, ...listFixedNames(resources, resources) };
    };
    const before = await useAll();
    expect(before.locks.map(({ key }) => key).sort()).toEqual(KEYS.toSorted());
    expect(overviewPage(answers(), {}, clock.wallMs())).toContain('&quot;lock:payroll=payroll&quot;');
    reload(`reveal-keys: true\n${CONFIG}${before.setting.join('\n')}`);
    await clock.advance(10_000);
    const after = await useAll();
    expect(after.locks).toEqual([]);
    expect(after.resources.length - before.resources.length).toBe(KEYS.length);
  });

  it('stay out of the state file, and out of the API and web UI unless keys are revealed', async () => {
    const { hold, answers, clock, reload, end } = await start();
    for (const key of ['lock:payroll', 'lock:backup']) await hold(key, 1000);
    reload('{}');
    await clock.advance(1000);
    const page = overviewPage(answers(), {}, clock.wallMs());
    expect(page).toContain('Locks with fixed names');
    expect(page + JSON.stringify(answers().resources())).not.toContain('backup');
    expect(end().watch).not.toContain('payroll');
  });
});

describe('a leader lock that is renewed continuously', () => {
  const RENEWING = { leaseMs: 6000, renewMs: 2000 };

  it.each(['', 'resources: { default: { kind: mutex } }'])(
    'is not reported as stuck after its holder is killed and a deploy causes several short holds (settings: "%s")',
    async (config) => {
      const { keep, hold, clock, troubles, answers } = await start(config);
      await keep(LEADER, MINUTE_MS, RENEWING);
      await clock.advance(7000);
      for (let n = 0; n < 4; n += 1) await hold(LEADER, 10_000, RENEWING);
      await keep(LEADER, 10 * MINUTE_MS, RENEWING);
      expect(troubles()).toEqual([]);
      expect(overviewPage(answers(), {}, clock.wallMs())).toMatch(
        /seems to be held permanently by a leader.*hold-limit/s,
      );
    },
  );

  it('ranks below a mutex of the same resource among hot locks, and is left off /metrics', async () => {
    const { usual, keep, answers, metrics } = await start();
    await usual('lock:payroll');
    await keep(LEADER, MINUTE_MS, RENEWING);
    const { locks } = answers().hot(10);
    expect(locks).toMatchObject([{ key: 'lock:payroll' }, { key: LEADER, isHeldByDesign: true }]);
    const page = await readPage(metrics);
    expect(locks.map(({ lock }) => page.includes(lock))).toEqual([true, false]);
  });

  it('is evaluated separately from a mutex in the same resource, so only the mutex is reported as stuck', async () => {
    const { usual, keep, troubles, uses, metrics } = await start();
    const oldestS = async () =>
      (await readSeries(metrics)).get(
        'redis_lock_oldest_mutex_hold_seconds{store="default",resource="default"}',
      );
    await usual('lock:report');
    await keep(LEADER, 10 * MINUTE_MS, RENEWING);
    expect([troubles(), uses()]).toEqual([[], ['leader', 'mutex']]);
    expect(await oldestS()).toBeUndefined();
    await keep('lock:report', 2 * MINUTE_MS, RENEWING);
    expect(Math.round(((await oldestS()) ?? 0) / 60)).toBe(2);
    expect(troubles()).toEqual(['stuck']);
  });

  it('is reported as stuck when it exceeds a configured hold-limit', async () => {
    const { keep, troubles } = await start('resources: { default: { hold-limit: 1m } }');
    await keep(LEADER, 70_000, RENEWING);
    expect(troubles()).toEqual(['stuck']);
  });

  it.each([
    { leaseMs: 25 * MINUTE_MS, renewMs: 5000, expected: ['left_over'] },
    { leaseMs: 25 * MINUTE_MS, renewMs: 5 * MINUTE_MS, expected: [] },
    { leaseMs: 3 * MINUTE_MS, renewMs: 5000, expected: [] },
  ])(
    'is reported as left_over after 2 idle minutes only if its lease is long and a renewal is overdue (lease $leaseMs ms, renewed every $renewMs ms)',
    async ({ expected, ...how }) => {
      const { keep, clock, troubles } = await start();
      await keep(LEADER, 10 * how.renewMs, how);
      await clock.advance(2 * MINUTE_MS);
      expect(troubles()).toEqual(expected);
    },
  );
});

describe('a lock without expiry', () => {
  const ENDLESS = { leaseMs: Infinity };

  it('causes only a warning about the missing expiry while its holds are short, and is reported as overdue once a hold runs long', async () => {
    const { usual, keep, clock, troubles, warnings } = await start();
    await usual(KEY, { ...ENDLESS, times: 5 });
    const steady = [[], [expect.stringContaining('without an expiry')]];
    expect([troubles(), warnings()]).toEqual(steady);
    await keep(KEY, 20_000, ENDLESS);
    expect([troubles(), warnings()]).toEqual(steady);
    await clock.advance(MINUTE_MS);
    expect(troubles()).toEqual(['overdue']);
  });

  it('causes a warning, but is not reported as overdue, when it marks a queued Laravel job and is far older than usual', async () => {
    const { usual, keep, troubles, warnings, uses } = await start('locks-of: [laravel]');
    await usual(MARKER, ENDLESS);
    await keep(MARKER, 10 * MINUTE_MS, ENDLESS);
    expect([troubles(), uses()]).toEqual([[], ['marker']]);
    expect(warnings()).toContainEqual(expect.stringContaining('far older than usual'));
  });
});

it('reports a lock with a long lease that was taken before the exporter started as blocking', async () => {
  const first = await start();
  const blank = first.end();
  await first.keep(KEY, MINUTE_MS);
  const { clock, answers } = await start('', blank);
  await clock.advance(2 * MINUTE_MS);
  expect(answers().verdict().answer).not.toBe('safe');
  expect(answers().verdict().troubles).toMatchObject([{ kind: 'blocking', held: { key: KEY } }]);
});

it('lists a second overdue lock of a resource alongside the oldest', async () => {
  const { usual, keep, answers } = await start();
  await usual();
  for (const key of [KEY, 'lock:stock:2']) await keep(key, 70_000);
  expect(answers().verdict().troubles).toMatchObject([
    { held: { key: KEY }, others: [{ key: 'lock:stock:2' }] },
  ]);
});

describe('the learned usage pattern of a resource', () => {
  it.each([
    ['stops', 55, ''],
    ['goes on', 0, 'overdue'],
  ])(
    '%s reporting a long hold as overdue after three such holds with pauses of %i minutes',
    async (_, minutes, last) => {
      const { usual, keep, troubles, clock } = await start();
      const seen = [];
      for (let n = 0; n < 4; n += 1) {
        await usual();
        const release = await keep(KEY, 5 * MINUTE_MS);
        seen.push(troubles().join());
        await release();
        await clock.advance(minutes * MINUTE_MS);
      }
      expect(seen).toEqual(['overdue', 'overdue', 'overdue', last]);
    },
  );

  const oddHold = fc.record({
    afterHolds: fc.constantFrom(0, 1, 5, 30),
    forMs: fc.constantFrom(500, 50_000, 10 * MINUTE_MS),
    leaseMs: fc.constantFrom(1000, 30_000, HOUR_MS, Infinity),
    isRenewed: fc.boolean(),
    isReleased: fc.boolean(),
  });
  type OddHold = typeof oddHold extends fc.Arbitrary<infer Value> ? Value : never;

  /** Plays healthy hours, a restart, and then one fault of each kind. Returns how each was judged. */
  async function judgementsAfter(odd?: OddHold) {
    const first = await start();
    if (odd) {
      const { forMs, leaseMs, isRenewed, isReleased } = odd;
      await first.usual(KEY, { times: odd.afterHolds });
      const release = await first.keep('lock:stock:2', forMs, {
        leaseMs,
        renewMs: isRenewed ? leaseMs / 3 : Infinity,
      });
      if (isReleased || leaseMs === Infinity) await release();
    }
    await first.usual(KEY, { times: 65, pauseMs: 2 * MINUTE_MS });
    const { keep, answers, troubles, warnings, uses } = await start('', first.end());
    for (const [n, leaseMs] of [HOUR_MS, Infinity, 1000].entries())
      await keep(`lock:stock:1${n}`, 0, { leaseMs });
    await keep(KEY, 70_000, { leaseMs: 30_000, renewMs: 10_000 });
    return {
      troubles: troubles(),
      warnings: warnings(),
      uses: uses(),
      locks: answers()
        .locks({ limit: 5 })
        .locks.map((lock) => `${lock.key} ${lock.troubles}`)
        .sort(),
      resources: answers()
        .resources()
        .resources.map(({ paging, expired }) => [paging.pages, expired]),
    };
  }

  it('is not skewed by one hold of random length, lease and ending: after two healthy hours, the same problems are flagged as without it', async () => {
    const expected = await judgementsAfter();
    expect(expected.troubles).toEqual(['stuck', 'overdue', 'no_expiry']);
    await fc.assert(
      fc.property(oddHold, async (odd) => {
        expect(await judgementsAfter(odd)).toEqual(expected);
      }),
      { numRuns: runs(8), endOnFailure: true },
    );
  }, 300_000);
});
