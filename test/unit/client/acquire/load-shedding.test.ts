import { expect, test } from 'vitest';
import { LoadShedding } from '../../../../client/acquire/load-shedding.js';
import { makeBench } from '../lock-bench.js';

const admits = (shedding: LoadShedding, resource: string, nowMs: number) =>
  !shedding.refuse([{ resource }], nowMs);

function overloaded(): LoadShedding {
  const shedding = new LoadShedding({ startAt: 0.8, stopAt: 0.5, minHolds: 3, probeEveryMs: 1000 });
  for (let hold = 0; hold < 3; hold += 1) shedding.observe('stock', 0.9, 0);
  return shedding;
}

test('load shedding rejects only the resource whose recent holds used nearly all of their lease', () => {
  const shedding = overloaded();
  expect(admits(shedding, 'stock', 10)).toBe(false);
  expect(admits(shedding, 'order', 10)).toBe(true);
});

test('load shedding does not start after a single slow hold', () => {
  const shedding = new LoadShedding({ minHolds: 3 });
  shedding.observe('stock', 5, 0);
  expect(admits(shedding, 'stock', 10)).toBe(true);
});

test('load shedding admits one probe acquire per probeEveryMs', () => {
  const shedding = overloaded();
  expect([999, 1000, 1001, 1999, 2000].map((nowMs) => admits(shedding, 'stock', nowMs))).toEqual([
    false,
    true,
    false,
    false,
    true,
  ]);
});

test('load shedding stops only when lease usage falls below stopAt, not just below startAt', () => {
  const shedding = overloaded();
  shedding.observe('stock', 0.6, 10);
  expect(admits(shedding, 'stock', 20)).toBe(false);
  for (let hold = 0; hold < 20; hold += 1) shedding.observe('stock', 0.1, 10);
  expect(admits(shedding, 'stock', 20)).toBe(true);
});

test('load shedding tracks a bounded number of resources, and admits calls for the rest', () => {
  const shedding = new LoadShedding({ minHolds: 1 });
  for (let index = 0; index < 2000; index += 1) shedding.observe(`r${index}`, 2, 0);
  expect(admits(shedding, 'r0', 1)).toBe(false);
  expect(admits(shedding, 'r1999', 1)).toBe(true);
});

test.each([
  { startAt: 0 },
  { startAt: Number.NaN },
  { startAt: 0.5, stopAt: 0.6 },
  { minHolds: 0 },
  { probeEveryMs: 0 },
])('the invalid load shedding options %o are rejected', (options) => {
  expect(() => makeBench({ shedding: options })).toThrow(/shedding/);
});

test('an acquire rejected by load shedding fails at once with reason shed, and sends no command', async () => {
  const { client, grant, clock, server, log } = makeBench({
    shedding: { minHolds: 2, resources: ['stock'] },
  });
  for (let hold = 0; hold < 2; hold += 1) {
    const lease = await grant('lock:stock:1', { leaseMs: 1000 });
    await clock.advance(950);
    await lease.release();
  }
  const sent = server.commands.length;
  expect(await client.tryAcquire('lock:stock:2', { leaseMs: 1000 })).toEqual({
    outcome: 'aborted',
    reason: 'shed',
  });
  await expect(client.acquire('lock:stock:2', { leaseMs: 1000, waitMs: 9000 })).rejects.toMatchObject({
    reason: 'shed',
  });
  expect(server.commands).toHaveLength(sent);
  expect(log.last('acquire')).toMatchObject({ outcome: 'aborted', reason: 'shed', attempts: 0 });
  await clock.advance(1000);
  expect((await grant('lock:stock:2')).isValid()).toBe(true);
});

test('when load shedding rejects a call for two overloaded resources, the call does not use up the periodic probe acquire of either', () => {
  const shedding = overloaded();
  for (let hold = 0; hold < 3; hold += 1) shedding.observe('order', 0.9, 500);
  const both = [{ resource: 'stock' }, { resource: 'order' }];
  expect([1000, 1500, 1501].map((nowMs) => shedding.refuse(both, nowMs))).toEqual([
    both[1],
    undefined,
    both[0],
  ]);
});

test('load shedding rejects a multi lock before it takes any key, and later admits it as one probe', async () => {
  const { client, grant, clock, server, log } = makeBench({ shedding: { minHolds: 1 } });
  const lease = await grant('lock:stock:1', { leaseMs: 1000 });
  await clock.advance(950);
  await lease.release();
  const sent = server.commands.length;
  const call = () =>
    client.multi.tryAcquire(['lock:order:1', 'lock:stock:1', 'lock:stock:2'], { leaseMs: 1000 });
  expect(await call()).toMatchObject({ reason: 'shed' });
  expect(server.commands).toHaveLength(sent);
  expect(log.last('acquire')).toMatchObject({ reason: 'shed', resource: 'stock' });
  await clock.advance(1000);
  expect(await call()).toMatchObject({ outcome: 'acquired' });
});
