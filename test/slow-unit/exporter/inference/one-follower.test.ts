import { describe, expect, it } from 'vitest';
import { SECOND } from '../../../simulation/clock.js';
import { busyShop, LEASE_MS } from '../../../unit/exporter/inference/busy-shop.js';

const SETTLE_MS = 6 * SECOND;

describe('the exporter with both change notifications and MONITOR', () => {
  const traced = () => busyShop('--trace', 'auto');

  it('sends less than one command per short hold, and counts each hold once', async () => {
    const { orders, pass, commandsPerHold, total, truth } = await traced();
    const stop = orders();
    await pass(15 * SECOND);
    expect(await commandsPerHold(10 * SECOND)).toBeLessThan(1);
    stop();
    await pass(SETTLE_MS);
    expect([
      await total('observed_released_total'),
      await total('hold_seconds_count'),
      await total('observed_renewals_total'),
      await total('observed_unknown_ends_total'),
    ]).toEqual([truth.released, truth.released, truth.renewed, 0]);
  });

  it('sends less than one command per hold for a lock that is retaken at once, and counts each hold once', async () => {
    const { every, hold, pass, commandsPerHold, total, truth } = await traced();
    const stop = every(11, () => hold('lock:sale:1', 10));
    await pass(15 * SECOND);
    expect(await commandsPerHold(10 * SECOND)).toBeLessThan(1);
    stop();
    await pass(SETTLE_MS);
    expect(await total('hold_seconds_count')).toBe(truth.released);
    expect(await total('observed_released_total')).toBe(truth.released);
    expect(await total('observed_handovers_total')).toBeGreaterThan(0.95 * truth.released);
  });

  it('counts a hold once when its holder rewrites the lock’s value', async () => {
    const { server, clock, every, pass, total } = await traced();
    const [connection, key] = [server.connect('10.1.0.2'), 'lock:worker'];
    const send = (line: string) => server.execute(connection, line.split(' '));
    const swap = (line: string) => [`WATCH ${key}`, `GET ${key}`, 'MULTI', line, 'EXEC'].map(send);
    let holds = 0;
    const work = async () => {
      const stop = every(300, (n) => {
        send(`SET ${key} none NX`);
        clock.setTimer(() => swap(`SET ${key} pid-${holds}-${n} PX ${LEASE_MS}`), 2);
        clock.setTimer(() => swap(`DEL ${key}`), 150);
        clock.setTimer(() => send(`GET ${key}`), 200);
        holds += 1;
      });
      await pass(15 * SECOND);
      stop();
      await pass(SETTLE_MS);
      const counts = [await total('release_total'), await total('observed_released_total')];
      return counts.map((count = 0) => holds - count);
    };
    const missedBeforeDiscovery = await work();
    expect(await work()).toEqual(missedBeforeDiscovery);
    expect(await total('likely_lost_total')).toBeUndefined();
  });

  it('counts every grant, renewal and release when long holds follow a run of short ones', async () => {
    const { orders, hold, pass, total, truth } = await traced();
    const stop = orders();
    await pass(15 * SECOND);
    stop();
    for (let n = 0; n < 30; n += 1) hold(`lock:order:${1e6 + n}`, 4000, { isRenewed: n < 5 });
    await pass(15 * SECOND);
    expect(await total('observed_released_total')).toBe(truth.released);
    expect(await total('observed_renewals_total')).toBe(truth.renewed);
    expect(await total('acquire_total')).toBe(truth.granted);
  });

  it('counts a late holder as one expiry and one lost lock', async () => {
    const { orders, hold, pass, total, exporter } = await traced();
    orders();
    await pass(15 * SECOND);
    hold('lock:order:1000000', LEASE_MS + 2000);
    await pass(15 * SECOND);
    expect([await total('observed_expired_total'), await total('lost_total')]).toEqual([1, 1]);
    expect(exporter.answers().findings().findings).toMatchObject([
      { kind: 'lost', hold: { isGrantSeen: true, leaseMs: LEASE_MS } },
    ]);
  });

  it('counts no expiry if one notification covered both grant and deletion, and the key is read late', async () => {
    const { orders, hold, server, delayReadings, pass, total } = await traced();
    const stop = orders();
    await pass(15 * SECOND);
    stop();
    await pass(300);
    hold('lock:order:1000000', 60_000, { leaseMs: 2100 });
    await pass(400);
    server.trackers.clear();
    server.keys.remove('lock:order:1000000', 'deleted');
    delayReadings(1500);
    await pass(4 * SECOND);
    expect(await total('observed_expired_total')).toBe(0);
  });

  it('neither misses nor double-counts a hold when MONITOR disconnects and reconnects', async () => {
    const { orders, server, pass, total, truth } = await traced();
    const stop = orders();
    await pass(15 * SECOND + 37);
    for (const monitor of [...server.monitors]) {
      server.disconnect(monitor);
      monitor.pushes.closed?.();
    }
    await pass(15 * SECOND);
    expect(server.monitors.size).toBe(1);
    stop();
    await pass(SETTLE_MS);
    expect([await total('observed_released_total'), await total('observed_unknown_ends_total')]).toEqual([
      truth.released,
      0,
    ]);
  });

  it.each(['restart', 'flush'])(
    'reports just-granted locks as lost when a Redis %s drops them',
    async (cause) => {
      const { orders, hold, server, restartRedis, pass, exporter } = await traced();
      const stop = orders();
      await pass(15 * SECOND);
      stop();
      await pass(400);
      for (const n of [1, 2, 3]) hold(`lock:order:${1e6 + n}`, 60_000);
      await pass(300);
      if (cause === 'restart') restartRedis();
      else server.execute(server.connect('10.1.0.9'), ['FLUSHDB']);
      await pass(SETTLE_MS);
      expect(exporter.answers().findings().findings).toMatchObject(Array(3).fill({ kind: 'lost', cause }));
    },
  );
});

describe('the exporter with both change notifications and a lock client’s events', () => {
  async function shop() {
    const world = await busyShop('--watch-connections');
    const take = world.pod('a', 'heard');
    const stop = world.every(10, (n) => take(`lock:order:${n}`, 100));
    await world.pass(15 * SECOND);
    return { ...world, stop };
  }

  it('sends less than one command per short hold, and counts each hold once', async () => {
    const { stop, pass, commandsPerHold, total, truth } = await shop();
    expect(await commandsPerHold(10 * SECOND)).toBeLessThan(1);
    stop();
    await pass(SETTLE_MS);
    expect([await total('observed_released_total'), await total('hold_seconds_count')]).toEqual([
      truth.released,
      truth.released,
    ]);
  });

  it('still counts an overrun, with the full lease, for another client whose events do not arrive', async () => {
    const { pod, pass, total, exporter } = await shop();
    const take = pod('b', 'unheard', exporter, { lossNotes: false });
    await pass(3 * SECOND + 123);
    take('lock:order:1000000', LEASE_MS + 4000);
    await pass(15 * SECOND);
    expect(await total('overruns_total')).toBe(1);
    const [finding] = exporter.answers().findings().findings;
    expect(finding?.hold?.leaseMs).toBeCloseTo(LEASE_MS, -2);
  });

  it('counts the loss of a client whose events do not arrive by its loss note, and not also as an overrun', async () => {
    const { pod, pass, total } = await shop();
    const take = pod('b', 'unheard');
    await pass(3 * SECOND + 123);
    take('lock:order:1000000', LEASE_MS + 4000);
    await pass(15 * SECOND);
    expect([await total('lost_total', { detected_by: 'note' }), await total('overruns_total')]).toEqual([
      1, 0,
    ]);
  });
});

it('with only change notifications as a source, the exporter reads every hold from Redis', async () => {
  const { orders, pass, commandsPerHold } = await busyShop();
  orders();
  await pass(15 * SECOND);
  expect(await commandsPerHold(5 * SECOND)).toBeGreaterThan(2);
});
