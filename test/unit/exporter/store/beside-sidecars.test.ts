import { describe, expect, it } from 'vitest';
import { overviewPage } from '../../../../exporter/web/overview.js';
import { MINUTE, SECOND } from '../../../simulation/clock.js';
import { busyShop } from '../inference/busy-shop.js';

/** Two pods with a sidecar each, and the exporter beside Redis. */
async function fleet(...flags: string[]) {
  const world = await busyShop(...flags);
  const pods = [];
  for (const name of ['a', 'b']) pods.push(world.pod(name, 'heard', await world.sidecar(`sidecar ${name}`)));
  const page = () => overviewPage(world.exporter.answers(), {}, world.clock.wallMs());
  return { ...world, pods, page, answers: world.exporter.answers };
}

describe.each([[[]], [['--trace', 'auto']]])('the exporter beside Redis with %j', (flags) => {
  it('shows the holds of sidecars’ clients, and has none of them on /metrics', async () => {
    const { pods, every, pass, truth, answers, exporter } = await fleet(
      ...flags,
      '--publish-hot-keys',
      'all',
    );
    const stop = every(1000, (n) => pods[n % 2]?.('lock:stock:1', 600));
    pods[0]?.('lock:export:1', 20 * SECOND, { watchdog: true });
    await pass(4 * MINUTE);
    const { locks } = answers().hot(10);
    stop();
    await pass(5 * SECOND);
    expect(locks).toMatchObject([{ key: 'lock:stock:1', busyRatio: expect.closeTo(0.6, 1), holds: 60 }]);
    const figures = Object.fromEntries(
      answers()
        .resources()
        .resources.map((one) => [one.resource, one]),
    );
    expect(figures).toMatchObject({
      stock: { holds: truth.released - 1, renewals: 0, leaseUseP99: { atMost: 0.125 }, calls: null },
      export: { holds: 1, renewals: expect.toSatisfy((count) => count >= 11 && count <= 12) },
    });
    expect(answers().unpublished().samples).toContainEqual({
      name: 'redis_lock_hold_seconds_count',
      labels: { store: 'default', resource: 'stock' },
      value: truth.released - 1,
    });
    expect(await exporter.scrape()).not.toMatch(/^redis_lock_(hot_|hold_|renewals_|lease_|release_total)/m);
  });

  it('counts the released holds, even those too short to measure', async () => {
    const { pods, every, pass, answers, page } = await fleet(...flags);
    pods[0]?.('lock:stock:1', 3500);
    await pass(3 * SECOND);
    expect(page()).toContain('>0</b> <span>released in time');
    await pass(2 * SECOND);
    const stop = every(1000, () => pods[1]?.('lock:stock:2', 1));
    await pass(30 * SECOND);
    stop();
    await pass(5 * SECOND);
    expect(answers().verdict().answer).toBe('safe');
    expect(page()).toContain('>31</b> <span>released in time');
  });
});

it.each(['--watch-connections', '--watch-connections=false'])(
  'with %s has a note about the reports beside other exporters, and a warning without any',
  async (flag) => {
    const beside = await fleet(flag);
    const alone = await busyShop(flag);
    const take = alone.pod('a', 'unheard');
    beside.every(1000, () => beside.pods[0]?.('lock:stock:1', 100));
    alone.every(1000, () => take('lock:stock:1', 100));
    for (const { pass } of [beside, alone]) await pass(MINUTE);
    expect(beside.answers().verdict().warnings).toEqual([]);
    expect(beside.page()).toContain('probably report to sidecars');
    const page = overviewPage(alone.exporter.answers(), {}, alone.clock.wallMs());
    expect(page).toContain('do not arrive at this exporter');
    expect(page).not.toContain('probably report to sidecars');
  },
);

it('counts no hold twice whose client reports here under another name', async () => {
  const { pod, every, pass, exporter } = await busyShop();
  const take = pod('a', 'heard');
  every(1000, () => take('lock:stock:1', 100, { resource: 'warehouse' }));
  await pass(2 * MINUTE);
  expect(exporter.answers().unpublished().samples).toEqual([]);
  expect(exporter.answers().hot(10).locks).toMatchObject([{ resource: 'warehouse', holds: 60 }]);
});
