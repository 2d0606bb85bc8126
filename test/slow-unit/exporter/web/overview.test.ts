import { describe, expect, it } from 'vitest';
import { DEFAULT_RESOURCE_CAP, OTHER_RESOURCE } from '../../../../contract/resource.js';
import { overviewPage } from '../../../../exporter/web/overview.js';
import { MINUTE, SECOND } from '../../../simulation/clock.js';
import { busyShop } from '../../../unit/exporter/inference/busy-shop.js';

describe('the hot locks', () => {
  it('of a sidecar are first shown for a minute that it has seen from its start', async () => {
    const { pod, pass, every, sidecar, clock } = await busyShop();
    await pass(MINUTE - (clock.wallMs() % MINUTE) + 40 * SECOND);
    const exporter = await sidecar('a');
    const fullAtMs = clock.wallMs() + 80 * SECOND;
    const take = pod('a', 'heard', exporter);
    every(300, () => take('lock:sku:1', 270));
    for (const ms of [10 * SECOND, 15 * SECOND, 50 * SECOND]) {
      await pass(ms);
      const hot = exporter.answers().hot(5);
      expect(hot).toMatchObject({ windowComplete: false, endedAtMs: null, locks: [] });
      expect(hot.nextAtMs).toBeCloseTo(fullAtMs, -1);
    }
    await pass(10 * SECOND);
    const { windowComplete, locks } = exporter.answers().hot(5);
    expect([windowComplete, locks[0]?.busyRatio.toFixed(1)]).toEqual([true, '0.9']);
  });

  it('come busiest first, and only the busiest is said to have room, but not by a sidecar', async () => {
    const { pod, pass, every, exporter, sidecar, clock } = await busyShop();
    const beside = await sidecar('b');
    const [a, b] = [pod('a', 'heard'), pod('b', 'heard', beside)];
    every(SECOND, () => {
      for (const tenths of [1, 5, 3]) a(`lock:sku:${tenths}`, 100 * tenths);
      b('lock:seat:1', 200);
    });
    await pass(3 * MINUTE);
    const [own, partial] = [
      overviewPage(exporter.answers(), { resource: 'sku' }, clock.wallMs()),
      overviewPage(beside.answers(), {}, clock.wallMs()),
    ].map((page) => page.split('<h2>Hot locks')[1]?.split('</table>')[0]);
    expect(own?.match(/busiest first|sku:\d|has room/g)).toEqual([
      'busiest first',
      'sku:5',
      'has room',
      'sku:3',
      'sku:1',
    ]);
    expect(partial?.match(/seat:1|has room/g)).toEqual(['seat:1']);
  });
});

it('explains the resources beyond the limit, and lists their findings under the shared name', async () => {
  const { pod, pass, exporter, clock } = await busyShop('--discover=false');
  const take = pod('a', 'heard');
  const nameOf = (n: number) => `team-${[...String(n)].map((digit) => 'abcdefghij'[Number(digit)]).join('')}`;
  for (let n = 0; n < DEFAULT_RESOURCE_CAP; n += 1) take(`lock:${nameOf(n)}:1`, 100);
  await pass(20 * SECOND);
  take('lock:late:1', 2 * SECOND, { leaseMs: SECOND });
  take('lock:quiet:1', 100);
  await pass(20 * SECOND);
  const pageOf = (resource?: string) => overviewPage(exporter.answers(), { resource }, clock.wallMs());
  expect(pageOf()).toContain('<code>__other__</code> adds up the rest');
  expect(pageOf(OTHER_RESOURCE)).toMatch(/to check.*\/finding\/\w+">lock:late:1/s);
  expect(pageOf(OTHER_RESOURCE)).not.toContain('0 locks held now');
  expect(pageOf('quiet')).toContain('This resource is counted under __other__');
  expect(pageOf('misspelt')).toContain('No lock of this resource has been seen');
});

it('says how the lease chart thins out steady holds, and gives the unit of renewals once', async () => {
  const { hold, pass, every, exporter, clock } = await busyShop();
  every(SECOND, (n) => hold(`lock:order:${n}`, 3 * SECOND, { isRenewed: true }));
  await pass(2 * MINUTE);
  const page = overviewPage(exporter.answers(), {}, clock.wallMs());
  expect(page).toContain('one dot for all similar holds of 30s');
  expect(page).toMatch(/data-title="Renewals a minute"><span class="">\d+<.span><.td>/);
});
