import { describe, expect, it } from 'vitest';
import { overviewPage } from '../../../../exporter/web/overview.js';
import { webTable } from '../../../proofs/layouts/views.js';
import { MINUTE, SECOND } from '../../../simulation/clock.js';
import { busyShop } from '../../../unit/exporter/inference/busy-shop.js';

/** Two pods with a sidecar each, and the exporter beside Redis. */
async function fleet(...flags: string[]) {
  const world = await busyShop(...flags);
  const pods = [];
  for (const name of ['a', 'b']) pods.push(world.pod(name, 'heard', await world.sidecar(`sidecar ${name}`)));
  const page = () => overviewPage(world.exporter.answers(), {}, world.clock.wallMs());
  return { ...world, pods, page, answers: world.exporter.answers };
}

describe.each([[[]], [['--trace', 'auto']]])(
  'the central exporter alongside sidecars, with flags %j',
  (flags) => {
    it('shows the holds of the sidecars’ clients in its API, but not on /metrics', async () => {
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
        stock: { holds: truth.released - 1, renewals: null, leaseUseP99: { atMost: 0.125 }, calls: null },
        export: { holds: 1, renewals: expect.toSatisfy((count) => count >= 11 && count <= 12) },
      });
      expect(answers().counts().counts).toContainEqual({
        name: 'hold_seconds_bucket',
        labels: { store: 'default', resource: 'stock', le: '+Inf' },
        value: truth.released - 1,
      });
      expect(await exporter.scrape()).not.toMatch(/^redis_lock_(hot_|hold_|renewals_|lease_|release_total)/m);
    });

    it('counts released holds in the web UI, even those too short to measure', async () => {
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
  },
);

it.each(['--watch-connections', '--watch-connections=false'])(
  'with %s, the web UI shows missing client reports only if no other exporter is connected',
  async (flag) => {
    const beside = await fleet(flag);
    const alone = await busyShop(flag);
    const take = alone.pod('a', 'unheard');
    beside.every(1000, () => beside.pods[0]?.('lock:stock:1', 100));
    alone.every(1000, () => take('lock:stock:1', 100));
    for (const { pass } of [beside, alone]) await pass(MINUTE);
    expect(beside.answers().verdict()).toMatchObject({ answer: 'safe', warnings: [] });
    expect(beside.answers().resources().resources).toMatchObject([{ isUnheard: true }]);
    expect(beside.page()).not.toContain('do not arrive at this exporter');
    const page = overviewPage(alone.exporter.answers(), {}, alone.clock.wallMs());
    expect(page).toContain('do not arrive at this exporter');
  },
);

it('does not count a hold twice when its client reports it to this exporter under another resource name', async () => {
  const { pod, every, pass, exporter } = await busyShop();
  const take = pod('a', 'heard');
  every(1000, () => take('lock:stock:1', 100, { resource: 'warehouse' }));
  await pass(2 * MINUTE);
  const timed = exporter
    .answers()
    .counts()
    .counts.filter(({ name, value }) => name === 'hold_seconds_sum' && value > 0);
  expect(timed).toMatchObject([{ labels: { resource: 'warehouse' } }]);
  expect(exporter.answers().hot(10).locks).toMatchObject([{ resource: 'warehouse', holds: 60 }]);
});

describe('a central exporter beside sidecars, with a new key for each call', () => {
  /** Fifty holds a second of 100 ms, after the time in which the exporter learns that the clients report elsewhere. */
  async function busyFleet(...flags: string[]) {
    const world = await fleet(...flags);
    const stop = world.every(20, (n) => world.pods[n % 2]?.(`lock:order:${n}`, 100));
    await world.pass(20 * SECOND);
    const order = () =>
      world
        .answers()
        .resources()
        .resources.find(({ resource }) => resource === 'order');
    return { ...world, stop, order };
  }

  it('sends under half as many commands per healthy hold as a lone exporter, and still counts every release', async () => {
    const { commandsPerHold, stop, pass, total, truth } = await busyFleet();
    const alone = await busyShop();
    const take = alone.pod('a', 'unheard');
    alone.every(20, (n) => take(`lock:order:${n}`, 100));
    await alone.pass(20 * SECOND);
    expect(await commandsPerHold(10 * SECOND)).toBeLessThan((await alone.commandsPerHold(10 * SECOND)) / 2);
    stop();
    await pass(5 * SECOND);
    expect(await total('observed_released_total')).toBe(truth.released);
  });

  it('shows no hold times, because it has timed only the long holds', async () => {
    const { pods, every, pass, order, answers, page } = await busyFleet();
    every(2000, (n) => pods[0]?.(`lock:order:${1_000_000 + n}`, 1500));
    await pass(2 * MINUTE);
    expect(order()).toMatchObject({ holds: null, leaseUseP99: null, renewals: null });
    expect(order()?.longestHold ?? { isRunning: true }).toMatchObject({ isRunning: true });
    expect(
      answers()
        .counts()
        .counts.filter(({ name }) => /^(hold|lease|release|renewals)_(?!not_owned)/.test(name)),
    ).toEqual([]);
    expect(
      answers()
        .hot(10)
        .locks.map(({ meanHoldMs }) => meanHoldMs),
    ).toEqual(Array(10).fill(null));
    expect(webTable(page()).order?.['Lease used, P99']).toMatch(/^–\s*not counted here$/);
    expect(page()).toContain('without short holds');
    expect(page()).not.toMatch(/<h2>\d+ locks? held now/);
  });

  it('shows hold times again 15 minutes after the last hold that it did not time', async () => {
    const { pods, every, stop, pass, order } = await busyFleet();
    stop();
    every(10_000, (n) => pods[0]?.(`lock:order:${1_000_000 + n}`, 600));
    await pass(17 * MINUTE);
    expect(order()).toMatchObject({ leaseUseP99: { atMost: 0.125 } });
  });

  it('still measures the busy ratio of a hot key', async () => {
    const { pods, every, pass, answers } = await busyFleet();
    every(1000, (n) => pods[n % 2]?.('lock:order:7', 600));
    await pass(2 * MINUTE);
    const [hottest] = answers().hot(10).locks;
    expect(hottest).toMatchObject({ key: 'lock:order:7', busyRatio: expect.closeTo(0.6, 1), holds: 60 });
  });

  it('counts both releases of a key that is taken twice in a second', async () => {
    const { pods, every, clock, stop, pass, total, truth } = await busyFleet();
    const stopPairs = every(100, (n) => {
      pods[0]?.(`lock:order:${1_000_000 + n}`, 100);
      clock.setTimer(() => pods[1]?.(`lock:order:${1_000_000 + n}`, 100), 400);
    });
    await pass(10 * SECOND);
    for (const end of [stop, stopPairs]) end();
    await pass(5 * SECOND);
    expect(await total('observed_released_total')).toBe(truth.released);
  });

  it('counts the lost lock of a client whose reports reach no exporter', async () => {
    const { pod, pass, total } = await busyFleet();
    pod('c', 'unheard')('lock:order:1000000', 8 * SECOND);
    await pass(15 * SECOND);
    expect(await total('observed_expired_total')).toBe(1);
    expect(await total('lost_total')).toBe(1);
  });

  it('times every hold of another library that starts using the same resource', async () => {
    const { hold, every, pass, total } = await busyFleet();
    hold('lock:order:1000000', 2000);
    await pass(5 * SECOND);
    const stop = every(100, (n) => hold(`lock:order:${1_000_000 + n}`, 100));
    await pass(10 * SECOND);
    stop();
    await pass(5 * SECOND);
    expect(await total('hold_seconds_count')).toBe(101);
  });

  it('times every hold if no other exporter is connected', async () => {
    const { pod, every, pass, exporter, truth } = await busyShop();
    const take = pod('a', 'unheard');
    const stop = every(20, (n) => take(`lock:order:${n}`, 100));
    await pass(30 * SECOND);
    stop();
    await pass(5 * SECOND);
    expect(exporter.answers().resources().resources).toMatchObject([{ holds: truth.released }]);
  });
});

it.each([SECOND, MINUTE])(
  'sees a second holder without a fencing token, %d ms after the first grant',
  async (ms) => {
    const { pods, pass, answers } = await fleet();
    pods[0]?.('lock:stock:2', 100);
    await pass(ms);
    pods[0]?.('lock:stock:1', 4000, { leaseMs: 1000 });
    await pass(1200);
    pods[1]?.('lock:stock:1', 1200, { fence: false });
    await pass(10 * SECOND);
    expect(answers().findings().findings).toMatchObject([{ kind: 'lost', damage: { otherHolder: 'seen' } }]);
  },
);
