import { expect, it } from 'vitest';
import { MINUTE, SECOND } from '../../../simulation/clock.js';
import { busyShop, LEASE_MS } from '../../../unit/exporter/inference/busy-shop.js';

/** A shop whose exporter has lagged for this time, and still has no CPU to spare. */
async function overloaded(lagMs: number) {
  const world = await busyShop('--trace', 'auto');
  const stop = world.orders();
  const stopRare = world.every(4 * SECOND, (n) => world.hold(`lock:report:${n}`, 100));
  await world.pass(15 * SECOND);
  world.cpu.isFull = true;
  world.network.stall(lagMs);
  await world.pass(lagMs + 5 * SECOND);
  const said = (verb: string) =>
    world.log.flatMap((line) => new RegExp(`CPU.*, and ${verb} (\\w+ \\w+)`).exec(line)?.[1] ?? []);
  return { ...world, said, stop, stopRare };
}

it('a CPU-starved exporter stops discovery, tracing and hold counting in that order, and reports its CPU as the cause', async () => {
  const { said, total, exporter } = await overloaded(4 * SECOND);
  expect(said('gives up')).toEqual(['the search', 'the trace', 'counting the']);
  expect(await total('tracing', { mode: 'after-expiry', reason: 'overloaded' })).toBe(0);
  expect(await total('watching', { reason: 'overloaded' })).toBe(0);
  const { answer, reasons } = exporter.answers().verdict();
  expect(answer).toBe('unknown');
  expect(reasons.find(({ code }) => code === 'overloaded')?.statement).toMatch(
    /short of CPU, and has given up the search.*the trace.*counting the healthy holds/,
  );
});

it('a CPU-starved exporter omits the traffic metrics of the busiest resource, and keeps counting the others', async () => {
  const { pass, total, exporter } = await overloaded(4 * SECOND);
  const reports = (await total('hold_seconds_count', { resource: 'report' })) ?? 0;
  await pass(20 * SECOND);
  expect(await total('hold_seconds_count', { resource: 'report' })).toBe(reports + 5);
  for (const name of ['hold_seconds_count', 'renewals_total', 'last_acquired_timestamp_seconds'])
    expect(await total(name, { resource: 'order' }), name).toBeUndefined();
  expect(await total('lost_total', { resource: 'order' })).toBe(0);
  expect(exporter.answers().resources().resources).toMatchObject([
    { resource: 'order', isUncounted: true, renewals: null },
    { resource: 'report', renewals: 0 },
  ]);
});

it('after a CPU overload, hold counts resume from their earlier values, without any hold from the overload', async () => {
  const { hold, pass, total, stop, cpu, exporter } = await overloaded(4 * SECOND);
  const holds = exporter.answers().resources().resources[0]?.holds;
  hold('lock:order:1000000', 4000);
  await pass(10 * SECOND);
  stop();
  await pass(5 * SECOND);
  cpu.isFull = false;
  await pass(MINUTE);
  expect(holds).toBeGreaterThan(1000);
  expect(await total('hold_seconds_count', { resource: 'order' })).toBe(holds);
});

it('a CPU-starved exporter still reports a late holder of the busiest resource as a lost lock', async () => {
  const { hold, pass, total, exporter } = await overloaded(4 * SECOND);
  hold('lock:order:1000000', LEASE_MS + 2000);
  await pass(15 * SECOND);
  expect([await total('observed_expired_total'), await total('lost_total')]).toEqual([1, 1]);
  expect(exporter.answers().findings().findings).toMatchObject([{ kind: 'lost', provenBy: 'release' }]);
});

it('after a long CPU overload, the exporter stops watching the busiest resource, and keeps watching the others', async () => {
  const { said, total } = await overloaded(12 * SECOND);
  expect(said('gives up').at(-1)).toBe('following those');
  expect(await total('resource_source_info', { resource: 'order', source: 'watch' })).toBeUndefined();
  expect(await total('resource_source_info', { resource: 'report', source: 'watch' })).toBe(1);
});

it('after a CPU overload, all work resumes, and the verdict is safe only once the overload has left its time range', async () => {
  const { said, stop, stopRare, cpu, every, hold, pass, total, exporter } = await overloaded(12 * SECOND);
  stop();
  stopRare();
  cpu.isFull = false;
  every(5 * SECOND, (n) => hold(`lock:order:${n}`, 100));
  await pass(3 * MINUTE);
  expect(said('resumes')).toEqual(['following those', 'counting the', 'the trace', 'the search']);
  expect([await total('watching'), await total('tracing', { mode: 'always' })]).toEqual([1, 1]);
  expect(
    exporter
      .answers()
      .verdict()
      .reasons.map(({ code }) => code),
  ).toContain('overloaded');
  await pass(16 * MINUTE);
  expect(exporter.answers().verdict().answer).toBe('safe');
});

it('the exporter does not mistake a slow Redis for its own CPU overload', async () => {
  const { orders, network, pass, log } = await busyShop('--trace', 'auto');
  orders();
  await pass(5 * SECOND);
  network.stall(4 * SECOND);
  await pass(10 * SECOND);
  expect(log.filter((line) => line.includes('short of CPU'))).toEqual([]);
});
