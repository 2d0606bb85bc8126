import { expect, it } from 'vitest';
import { MINUTE, SECOND } from '../../../../simulation/clock.js';
import { busyShop, LEASE_MS } from '../../../../unit/exporter/inference/busy-shop.js';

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

it('gives up work in order, and says that the cause is its own CPU', async () => {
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

it('shows no traffic of the busiest resource meanwhile, and all of the others', async () => {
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

it('goes on from the earlier counts afterwards, without even a long hold of that time', async () => {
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

it('still pages for a late holder of the busiest resource', async () => {
  const { hold, pass, total, exporter } = await overloaded(4 * SECOND);
  hold('lock:order:1000000', LEASE_MS + 2000);
  await pass(15 * SECOND);
  expect([await total('observed_expired_total'), await total('lost_total')]).toEqual([1, 1]);
  expect(exporter.answers().findings().findings).toMatchObject([{ kind: 'lost', provenBy: 'release' }]);
});

it('stops following the busiest resource only after a long overload', async () => {
  const { said, total } = await overloaded(12 * SECOND);
  expect(said('gives up').at(-1)).toBe('following those');
  expect(await total('resource_source_info', { resource: 'order', source: 'watch' })).toBeUndefined();
  expect(await total('resource_source_info', { resource: 'report', source: 'watch' })).toBe(1);
});

it('resumes everything after the peak, and calls the locks safe only when that time is over', async () => {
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

it('gives up nothing for a Redis that is slow', async () => {
  const { orders, network, pass, log } = await busyShop('--trace', 'auto');
  orders();
  await pass(5 * SECOND);
  network.stall(4 * SECOND);
  await pass(10 * SECOND);
  expect(log.filter((line) => line.includes('short of CPU'))).toEqual([]);
});
