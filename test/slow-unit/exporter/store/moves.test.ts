import { describe, expect, it } from 'vitest';
import { HOUR, MINUTE, SECOND } from '../../../simulation/clock.js';
import { busyShop } from '../../../unit/exporter/inference/busy-shop.js';

async function shop(...flags: string[]) {
  const world = await busyShop(...flags);
  const { answers } = world.exporter;
  return {
    ...world,
    direct: world.pod('a', 'heard'),
    figures: (name: string) =>
      answers()
        .resources()
        .resources.find(({ resource }) => resource === name),
    hot: () => answers().hot(10).locks,
    answer: () => answers().verdict().answer,
    missing: async () => (await world.exporter.scrape()).match(/(?<=^redis_lock_missing_events_info)\S+/gm),
  };
}

describe.each(['--watch-connections', '--watch-connections=false'])('a central exporter with %s', (flag) => {
  it.each([
    ['one busy key', 1000, () => 1, 900, {}],
    ['short holds of new keys', 500, (n: number) => n, 20, {}],
    ['a minimum hold', 5000, () => 1, 100, { holdAtLeastMs: 2000 }],
  ])('follows a move to sidecars and back, with %s', async (_, everyMs, idOf, holdMs, options) => {
    const { direct, pod, sidecar, every, pass, figures, answer, missing } = await shop(flag);
    const work = async (take: typeof direct) => {
      const stop = every(everyMs, (n) => take(`lock:stock:${idOf(n)}`, holdMs, options));
      for (let step = 0; step < 18; step += 1) {
        await pass(10 * SECOND);
        expect(answer()).toBe('safe');
      }
      stop();
    };
    await work(direct);
    const own = await sidecar('sidecar b');
    await work(pod('b', 'heard', own));
    expect(figures('stock')).toMatchObject({ reportsElsewhere: true, isUnheard: true, calls: null });
    expect(figures('stock')?.sources).not.toContain('client');
    await own.stop();
    await work(direct);
    expect(figures('stock')).toMatchObject({ reportsElsewhere: false, calls: expect.any(Number) });
    expect(await missing()).toBeNull();
  });

  it('names the hot key of a service that has moved, while another service stays', async () => {
    const { direct, pod, sidecar, every, pass, figures, hot } = await shop(flag);
    every(1000, () => direct('lock:cart:1', 100));
    direct('lock:stock:1', 100);
    const moved = pod('b', 'heard', await sidecar('sidecar b'));
    every(1000, () => moved('lock:stock:1', 900));
    await pass(3 * MINUTE);
    expect(hot()).toMatchObject([
      { key: 'lock:stock:1', busyRatio: expect.closeTo(0.9, 1) },
      { key: 'lock:cart:1', attempts: 60 },
    ]);
    expect([figures('stock')?.reportsElsewhere, figures('cart')?.reportsElsewhere]).toEqual([true, false]);
  });

  it('shows the hot keys of all pods while only some of them have moved', async () => {
    const { direct, pod, sidecar, every, pass, figures, hot } = await shop(flag);
    every(1000, () => direct('lock:stock:2', 300));
    await pass(MINUTE);
    const moved = pod('b', 'heard', await sidecar('sidecar b'));
    every(1010, () => moved('lock:stock:1', 900));
    await pass(3 * MINUTE);
    expect(hot()).toMatchObject([
      { key: 'lock:stock:1', busyRatio: expect.closeTo(0.9, 1) },
      { key: 'lock:stock:2', attempts: 60 },
    ]);
    expect(figures('stock')).toMatchObject({ reportsElsewhere: false, calls: expect.any(Number) });
  });
});

it.each([
  ['too short to read', 1, {}],
  ['long', 4000, {}],
  ['renewed', MINUTE, { watchdog: true }],
  ['kept for a minimum time', 100, { holdAtLeastMs: 10 * MINUTE, leaseMs: 10 * MINUTE }],
])('a job whose holds are %s is not taken for moved between its runs', async (_, holdMs, options) => {
  const { direct, sidecar, pass, figures } = await shop('--watch-connections');
  await sidecar('sidecar b');
  for (const run of [1, 2]) {
    for (const id of [1, 2, 3]) direct(`lock:report:${run}${id}`, holdMs, options);
    await pass(HOUR / 4);
    expect(figures('report')?.sources).toContain('client');
  }
});

it('a client that stops reporting is not taken for moved if there is no other exporter', async () => {
  const { direct, pod, every, pass, figures, missing } = await shop();
  direct('lock:stock:1', 100);
  const broken = pod('b', 'unheard');
  every(1000, () => broken('lock:stock:1', 900));
  await pass(3 * MINUTE);
  expect(figures('stock')?.sources).toContain('client');
  expect(await missing()).toEqual([expect.stringContaining('not_arriving')]);
});
