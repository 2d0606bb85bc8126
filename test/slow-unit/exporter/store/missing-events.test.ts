import { describe, expect, it } from 'vitest';
import { MINUTE, SECOND } from '../../../simulation/clock.js';
import { busyShop } from '../../../unit/exporter/inference/busy-shop.js';
import { batch } from '../../../unit/exporter/sources/client/ingest-bench.js';

async function shop(...flags: string[]) {
  const world = await busyShop(...flags);
  const verdict = (resource?: string) => world.exporter.answers().verdict(resource);
  const missing = async () =>
    (await world.exporter.scrape()).match(/(?<=^redis_lock_missing_events_info)\S+/gm) ?? [];
  const heard = world.pod('z', 'heard');
  world.every(5 * SECOND, () => heard('lock:cart:1', 200));
  return { ...world, verdict, missing };
}

const ofStock = (reason: string) => [
  `{store="default",resource="stock",reason="${reason}",holder_service="shop"}`,
];

describe('a service whose events do not arrive', () => {
  it.each([
    ['short holds', 1000, 200, {}],
    ['one renewed hold', 10 * MINUTE, 9 * MINUTE, { watchdog: true }],
    ['a minimum hold', 10 * SECOND, 200, { holdAtLeastMs: 2000 }],
  ])('makes only its own resource not known, with %s', async (_, everyMs, holdMs, options) => {
    const { pod, every, pass, verdict, missing } = await shop();
    const take = pod('a', 'unheard');
    take('lock:stock:1', holdMs, options);
    every(everyMs, () => take('lock:stock:1', holdMs, options));
    await pass(2 * MINUTE);
    expect(verdict().reasons[0]).toMatchObject({
      answer: 'unknown',
      code: 'missing_events',
      resource: 'stock',
      statement: expect.stringContaining('the reports of shop on 10.2.0.97 do not arrive'),
    });
    expect(verdict('cart').answer).toBe('safe');
    expect(await missing()).toEqual(ofStock('not_arriving'));
  });

  it('is noticed beside a pod that reports the same resource, and is forgotten after its fix', async () => {
    const { pod, every, pass, verdict, missing } = await shop();
    const [good, bad] = [pod('a', 'heard'), pod('b', 'unheard')];
    every(1000, () => good('lock:stock:1', 200));
    const fix = every(3100, () => bad('lock:stock:2', 1500));
    await pass(5 * MINUTE);
    expect(await missing()).toEqual(ofStock('not_arriving'));
    fix();
    await pass(6 * MINUTE);
    expect([verdict().answer, await missing()]).toEqual(['safe', []]);
  });

  it('stays missing between the runs of a job, until the job is gone', async () => {
    const { pod, every, pass, missing } = await shop();
    const take = pod('a', 'unheard');
    const retire = every(10 * MINUTE, () => take('lock:stock:1', 2000));
    await pass(29 * MINUTE);
    expect(await missing()).toEqual(ofStock('not_arriving'));
    retire();
    await pass(12 * MINUTE);
    expect(await missing()).toEqual([]);
  });

  it('is not suspected for one unreported hold', async () => {
    const { pod, pass, verdict, missing } = await shop();
    pod('a', 'unheard')('lock:stock:1', 2000);
    await pass(2 * MINUTE);
    expect([verdict().answer, await missing()]).toEqual(['safe', []]);
  });

  it('is left to Prometheus if a sidecar may get the events', async () => {
    const { pod, sidecar, every, pass, verdict, missing } = await shop();
    const take = pod('a', 'heard', await sidecar('sidecar a'));
    every(1000, () => take('lock:stock:1', 600));
    await pass(2 * MINUTE);
    expect([verdict().answer, await missing()]).toEqual(['safe', ofStock('not_here')]);
  });
});

it('after a stall of Redis, the status is not known, and then safe again', async () => {
  const { network, pass, verdict } = await shop();
  await pass(MINUTE);
  network.stall(3 * SECOND);
  for (let second = 3; second < 15; second += 3) {
    await pass(3 * SECOND);
    expect(verdict().reasons).toMatchObject([{ answer: 'unknown', code: 'not_read' }]);
  }
  await pass(30 * SECOND);
  expect(verdict().answer).toBe('safe');
});

describe('refused batches', () => {
  const ofOtherStore = () => batch({ store: 'other', app: 'checkout' });

  it('name the service while they go on, and for 15 minutes afterwards', async () => {
    const { exporter, every, pass, verdict, missing } = await shop();
    const fix = every(20 * SECOND, () => exporter.receive(ofOtherStore()));
    await pass(2 * MINUTE);
    expect(verdict().reasons).toMatchObject([
      { statement: 'the events of service checkout are refused (wrong_store)' },
    ]);
    expect(await missing()).toEqual([expect.stringContaining('reason="wrong_store"')]);
    fix();
    await pass(6 * MINUTE);
    expect([verdict().answer, await missing()]).toEqual(['unknown', []]);
    await pass(10 * MINUTE);
    expect(verdict().answer).toBe('safe');
  });

  it.each([1, 50])('change nothing if %i arrive at one moment', async (count) => {
    const { exporter, pass, verdict, missing } = await shop();
    for (let n = 0; n < count; n += 1) exporter.receive(ofOtherStore());
    await pass(MINUTE);
    expect([verdict().answer, await missing()]).toEqual(['safe', []]);
  });
});
