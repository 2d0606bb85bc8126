import { describe, expect, it } from 'vitest';
import { overviewPage } from '../../../../exporter/web/overview.js';
import { RELEASE } from '../../../simulation/apps/string-recipes.js';
import { MINUTE, SECOND } from '../../../simulation/clock.js';
import { busyShop, LEASE_MS } from '../../../unit/exporter/inference/busy-shop.js';

const TOKEN = '8f14e45f-ceea-467f-a8d5-1f0b0c9d7e21';
const TRACE = ['--trace', 'auto'];
const NO_TRACE = ['--trace', 'off'];

/** A shop whose one connection never closes, and whose orders have a history. */
async function knownShop(...flags: string[]) {
  const shop = await busyShop(...(flags.length > 0 ? flags : TRACE));
  const { server, exporter, every, hold, pass, total } = shop;
  const connection = server.connect('10.1.0.1');
  every(2 * SECOND, (n) => hold(`lock:order:${n}`, 300));
  await pass(MINUTE);
  return {
    ...shop,
    send: (...words: string[]) => server.execute(connection, words),
    pages: async () => ((await total('lost_total')) ?? 0) + ((await total('overruns_total')) ?? 0),
    verdict: () => exporter.answers().verdict(),
    blindSpots: () =>
      exporter
        .answers()
        .verdict()
        .blindSpots?.map(({ statement }) => statement),
  };
}

describe('an expired lock whose holder’s connection stays open', () => {
  it('does not page while MONITOR waits for the holder’s token, and counts as lost once the late release arrives', async () => {
    const { send, pass, pages, total, exporter } = await knownShop();
    send('SET', 'lock:order:0', TOKEN, 'NX', 'PX', `${LEASE_MS}`);
    await pass(3 * MINUTE);
    expect(await pages()).toBe(0);
    expect(exporter.answers().findings().findings).toMatchObject([{ kind: 'expired', connections: 'open' }]);
    send('EVAL', RELEASE.source, '1', 'lock:order:0', TOKEN);
    await pass(5 * SECOND);
    expect(await total('lost_total')).toBe(1);
  });

  it.each([
    ['likely_lost_total', [], 0],
    ['overruns_total', ['--watch-connections'], 1],
  ])('counts in %s with --trace off and the flags %j', async (counter, flags, paging) => {
    const { send, pass, total, pages } = await knownShop(...NO_TRACE, ...flags);
    send('SET', 'lock:order:0', TOKEN, 'NX', 'PX', `${LEASE_MS}`);
    await pass(15 * SECOND);
    expect([await total(counter), await pages()]).toEqual([1, paging]);
  });
});

describe.each(['lock:order:done-for-now', 'lock:order:window:N'])(
  'a key %s that is always left to expire, in a resource whose other locks are released,',
  (name) => {
    it('never pages, and leaves the verdict safe once that usage pattern is learned', async () => {
      const { send, pass, pages, total, verdict, every } = await knownShop(...NO_TRACE);
      every(20 * SECOND, (n) => send('SET', name.replace('N', `${n}`), TOKEN, 'NX', 'PX', `${LEASE_MS}`));
      await pass(90 * SECOND);
      const unknownEnds = await total('observed_unknown_ends_total');
      await pass(15 * MINUTE);
      expect(await pages()).toBe(0);
      expect(await total('observed_unreported_expired_total')).toBe(0);
      expect(await total('observed_unknown_ends_total')).toBe(unknownEnds);
      expect(verdict().answer).toBe('safe');
    });
  },
);

describe('the verdict "No loss seen"', () => {
  it('warns that forced unlocks are not detected, unless MONITOR traces tokens', async () => {
    const [traced, watched] = [await knownShop(), await knownShop(...NO_TRACE)];
    expect([traced.verdict().answer, watched.verdict().answer]).toEqual(['safe', 'safe']);
    expect(traced.blindSpots()).toEqual([]);
    expect(watched.blindSpots()).toEqual([expect.stringContaining('forced unlocks are not seen')]);
    expect(String(overviewPage(watched.exporter.answers(), {}, watched.clock.wallMs()))).toContain(
      'Forced unlocks are not seen',
    );
  });

  it('lists a blind spot for a traced resource that is released by a plain DEL without a token', async () => {
    const { send, every, clock, pass, verdict } = await knownShop();
    every(SECOND, (n) => {
      send('SET', `lock:stock:${n}`, '1', 'NX', 'PX', `${LEASE_MS}`);
      clock.setTimer(() => send('DEL', `lock:stock:${n}`), 300);
    });
    await pass(MINUTE);
    expect(verdict().blindSpots).toMatchObject([{ resource: 'stock' }]);
  });

  it('lists a long hold as a blind spot if its resource has no earlier holds to compare with', async () => {
    const { hold, pass, verdict } = await knownShop(...TRACE, '--key-prefix', 'lock:', '--reveal-keys');
    hold('lock:import:1', 5 * MINUTE, { leaseMs: 20 * MINUTE });
    const longHolds = () => verdict().blindSpots?.flatMap(({ held }) => held?.key ?? []);
    await pass(30 * SECOND);
    expect(longHolds()).toEqual([]);
    await pass(MINUTE);
    expect(longHolds()).toEqual(['lock:import:1']);
  });
});

it('a lock held far longer than usual counts in redis_lock_troubled_keys only while much of its lease is left, but stays listed as overdue', async () => {
  const { hold, pass, total, verdict } = await knownShop();
  hold('lock:order:0', 4 * MINUTE, { leaseMs: 5 * MINUTE });
  await pass(100 * SECOND);
  expect(await total('troubled_keys')).toBe(1);
  await pass(MINUTE);
  expect(await total('troubled_keys')).toBeUndefined();
  expect(verdict().troubles).toMatchObject([{ kind: 'overdue' }]);
});

it.each([
  ['a script that compares its value', 'comes back with its token'],
  ['DEL', 'connection'],
])(
  'the explanation under "Would a loss page?" names the evidence needed when ShedLock releases by %s',
  async (release, condition) => {
    const { send, every, clock, pass, exporter } = await knownShop();
    const key = 'job-lock:default:report';
    every(2 * SECOND, (n) => {
      const value = `ADDED:${new Date(clock.wallMs()).toISOString()}@web-7:${TOKEN.slice(0, -3)}${100 + n}`;
      send('SET', key, value, 'NX', 'PX', `${LEASE_MS}`);
      clock.setTimer(
        () => (release === 'DEL' ? send('DEL', key) : send('EVAL', RELEASE.source, '1', key, value)),
        600,
      );
    });
    await pass(2 * MINUTE);
    const { resources } = exporter.answers().resources();
    expect(resources.find(({ resource }) => resource === 'report')?.paging).toMatchObject({
      pages: 'yes',
      text: expect.stringContaining(condition),
    });
  },
);
