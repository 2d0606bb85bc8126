import { expect, it } from 'vitest';
import { MINUTE, SECOND } from '../../../simulation/clock.js';
import { seededRandom } from '../../../support/clocks.js';
import { sumOf } from '../../../support/exporter-process.js';
import { busyShop } from '../../../unit/exporter/inference/busy-shop.js';

async function start(...flags: string[]) {
  const shop = await busyShop('--trace', 'auto', ...flags);
  const pool = Array.from({ length: 16 }, () => shop.server.connect('10.1.0.2'));
  return {
    ...shop,
    on:
      (n: number) =>
      (...words: string[]) =>
        shop.server.execute(pool[n % pool.length] ?? expect.fail(), words),
    count: async (name: string) => sumOf(await shop.exporter.scrape(), `redis_lock_${name}_total`) ?? 0,
  };
}

it('counts late plain DELs as losses for a key that does not look like a lock, once --key-pattern selects it', async () => {
  const { every, on, clock, pass, count } = await start('--key-pattern', 'buffer:flush', '--discover');
  let workMs = 5;
  every(SECOND, (n) => {
    const send = on(n);
    if (!send('SET', 'buffer:flush', '1', 'NX', 'EX', '6')) return;
    clock.setTimer(() => send('DEL', 'buffer:flush'), workMs);
  });
  await pass(MINUTE);
  workMs = 8500;
  await pass(2 * MINUTE);
  expect((await count('likely_lost')) + (await count('lost'))).toBeGreaterThanOrEqual(3);
});

it.each([
  ['a cached value that is invalidated', 'price', (n: number) => `${n}`, true],
  ['a flag that is cleared', 'typing', () => '1', false],
])(
  'counts no loss for %s, even if the DEL sometimes comes after the expiry',
  async (_, prefix, value, isRead) => {
    const { every, on, clock, pass, count } = await start();
    const random = seededRandom(1);
    const send = on(0);
    every(SECOND, (n) => {
      const key = `${prefix}:${n % 40}`;
      if (isRead) send('GET', key);
      send('SET', key, value(n), 'NX', 'EX', '10');
      clock.setTimer(() => send('DEL', key), -4000 * Math.log(random()));
    });
    await pass(10 * MINUTE);
    expect([await count('likely_lost'), await count('lost')]).toEqual([0, 0]);
  },
);
