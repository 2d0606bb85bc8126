import { describe, expect, it } from 'vitest';
import { overviewPage } from '../../../../exporter/web/overview.js';
import { RELEASE, RENEW } from '../../../simulation/apps/string-recipes.js';
import { MINUTE, SECOND } from '../../../simulation/clock.js';
import { busyShop, LEASE_MS } from '../../../unit/exporter/inference/busy-shop.js';

const TOKEN = '285475da-9152-4c83-822a-67ee2f116a79';
const KEY = 'lock:order:1';
const DAY_MS = 24 * 60 * MINUTE;

async function start(trace: 'auto' | 'off', ...flags: string[]) {
  const shop = await busyShop('--trace', trace, ...flags);
  const { server, exporter, hold, pass, clock } = shop;
  const connection = server.connect('10.1.0.2');
  const send = (...words: string[]) => server.execute(connection, words);
  return {
    ...shop,
    send,
    take: (key: string, leaseMs = LEASE_MS) => send('SET', key, TOKEN, 'NX', 'PX', `${leaseMs}`),
    renew: (key: string) => send('EVAL', RENEW.source, '1', key, TOKEN, `${LEASE_MS}`),
    release: (key: string) => send('EVAL', RELEASE.source, '1', key, TOKEN),
    usual: async (times: number, leaseMs = LEASE_MS) => {
      for (let n = 0; n < times; n += 1) {
        hold(KEY, 200, { leaseMs });
        await pass(SECOND);
      }
    },
    verdict: () => exporter.answers().verdict(),
    page: () => overviewPage(exporter.answers(), {}, clock.wallMs()),
  };
}

describe('a lock key that is written fifty times per lease', () => {
  it('is reported as stuck if MONITOR shows only renewals and no release', async () => {
    const { usual, take, renew, every, pass, verdict } = await start('auto');
    await usual(30);
    take(KEY);
    every(100, () => renew(KEY));
    await pass(70 * SECOND);
    expect(verdict().troubles).toMatchObject([{ kind: 'stuck', held: { key: KEY } }]);
  });

  it.each(['auto', 'off'] as const)(
    'is not reported as a problem if one token releases and retakes it each time, with --trace %s',
    async (trace) => {
      const { usual, take, release, every, pass, verdict } = await start(trace);
      await usual(30);
      every(100, () => [release(KEY), take(KEY)]);
      await pass(3 * MINUTE);
      expect(verdict().troubles).toEqual([]);
    },
  );

  it('is not reported as a problem if it is a leader election lock', async () => {
    const { usual, take, renew, every, pass, verdict } = await start('auto');
    await usual(30);
    take('lock:scheduler');
    every(100, () => renew('lock:scheduler'));
    await pass(5 * MINUTE);
    expect(verdict().troubles).toEqual([]);
  });
});

describe('a lock that is held far longer than its few earlier holds', () => {
  it.each([
    { trace: 'auto', isAskedFor: true, expected: ['blocking'] },
    { trace: 'auto', isAskedFor: false, expected: [] },
    { trace: 'off', isAskedFor: true, expected: ['blocking'] },
  ] as const)(
    'is reported as blocking unless MONITOR shows that nobody else wants it (--trace $trace, other callers try to acquire it: $isAskedFor)',
    async ({ trace, isAskedFor, expected }) => {
      const { usual, take, hold, every, pass, verdict } = await start(trace);
      await usual(10, DAY_MS);
      take(KEY, DAY_MS);
      if (isAskedFor) every(5 * SECOND, () => hold(KEY, 200, { leaseMs: DAY_MS }));
      await pass(50 * SECOND);
      expect(verdict().troubles).toEqual([]);
      await pass(40 * SECOND);
      expect(verdict().troubles.map(({ kind }) => kind)).toEqual(expected);
    },
  );
});

describe('an old key without expiry that is named like a lock', () => {
  const OLD = 'account:17:billing_lock';

  it('is reported as blocking while callers try to acquire it, but raises no alert metric', async () => {
    const { send, hold, every, pass, verdict, page, total } = await start('auto');
    every(SECOND, () => hold(KEY, 200));
    send('SET', OLD, '1');
    const stop = every(SECOND, () => send('SET', OLD, '1', 'NX'));
    await pass(2 * MINUTE);
    expect(verdict()).toMatchObject({
      answer: 'trouble',
      troubles: [{ kind: 'blocking', held: { key: OLD, leftMs: null } }],
      resources: [{ resource: 'order', answer: 'safe' }],
    });
    expect(page()).toContain(`redis-lock-exporter release ${OLD}`);
    expect(await total('troubled_keys')).toBeFalsy();
    stop();
    send('DEL', OLD);
    await pass(3 * MINUTE);
    expect(verdict().troubles).toEqual([]);
  });

  it.each([
    ['is only read', ['GET', OLD]],
    ['is overwritten', ['SET', OLD, '1']],
    [
      'is never requested, although similar keys are',
      ['SET', 'account:18:billing_lock', '1', 'NX', 'PX', '100'],
    ],
  ])('is not reported as a problem if it %s', async (_, words) => {
    const { send, every, pass, verdict } = await start('auto');
    send('SET', OLD, '1');
    every(SECOND, () => send(...words));
    await pass(3 * MINUTE);
    expect(verdict().troubles).toEqual([]);
  });

  it('is not reported as a problem if --ignore matches it', async () => {
    const { send, every, pass, verdict } = await start('auto', '--ignore', 'account:*');
    every(SECOND, () => send('SET', OLD, '1', 'NX'));
    await pass(3 * MINUTE);
    expect(verdict().troubles).toEqual([]);
  });
});
