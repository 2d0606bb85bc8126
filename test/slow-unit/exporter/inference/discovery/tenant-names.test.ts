import { expect, it } from 'vitest';
import { MINUTE } from '../../../../simulation/clock.js';
import { busyShop } from '../../../../unit/exporter/inference/busy-shop.js';

const TENANTS = ['org_2NNEqL2nrIRdJ194ndJqAHwEfxC', 'org_01J9ZK3V7Q8XW2M4N6P0R5T1YB', 'org_NffrFeUfNV2Hib'];
const KINDS = 'backup export import invoice mail order payout refund report stock'.split(' ');

it.each([2, 10])(
  'discovery gives %d kinds of lock their own resources when each key begins with a tenant id',
  async (count) => {
    const { every, hold, pass, exporter } = await busyShop('--trace', 'auto');
    every(200, (n) => hold(`${TENANTS[n % TENANTS.length]}:${KINDS[n % count]}:lock`, 900));
    await pass(2 * MINUTE);
    const { resources } = exporter.answers().resources();
    expect(resources.map(({ resource }) => resource).sort()).toEqual(KINDS.slice(0, count));
    for (const { holds, paging } of resources)
      expect([Number(holds) > 40, paging?.pages]).toEqual([true, 'yes']);
  },
);
