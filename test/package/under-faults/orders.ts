import { expect } from 'vitest';
import { freePort } from '../../support/free-port.js';
import { waitFor } from '../../support/wait-for.js';
import type { Site } from './site.js';

type Shop = Awaited<ReturnType<typeof startShop>>;
/** Disturbs a shop's running orders. `compete` orders some of the same items at another shop. */
type Fault = (site: Site, shop: Shop, compete: () => Promise<unknown>) => Promise<unknown>;

const FAULTS: Record<string, Fault> = {
  async pause(site, { child }, compete) {
    await child.pause();
    await site.endLeases();
    await compete();
    await child.resume();
  },
  async kill(site, { child }, compete) {
    await child.kill();
    await site.endLeases();
    await compete();
  },
  restart: (site, _, compete) => site.restart().then(compete),
  async cut({ cut, proxy }, _, compete) {
    cut();
    await compete();
    await proxy.accept();
  },
  async 'lost replies'({ proxy }, _, compete) {
    proxy.holdReplies();
    // Two calls that wait in vain outlast the time limit of the writes.
    await compete().then(compete);
    proxy.cutAll();
    proxy.releaseReplies();
  },
  async shutdown(_, { child }) {
    expect(await child.stop()).toEqual({ code: 0, signal: null });
  },
};

async function startShop(site: Site) {
  const port = await freePort();
  const child = await site.start(['examples/web-service.mjs'], { PORT: String(port), WORK_MS: '700' });
  await child.stdout.next(/^Try/);
  /** A broken connection means "not known" to the customer, like the status 500. */
  const post = (item: number, key: string) =>
    fetch(`http://127.0.0.1:${port}/orders/${item}`, { method: 'POST', headers: { 'idempotency-key': key } })
      .then((reply) => reply.text().then(() => reply.status))
      .catch(() => 500);
  return { child, post };
}

/** Customers order during each fault, and repeat only the orders whose result is not known. */
export async function playOrders(site: Site) {
  const other = await startShop(site);
  const results = [];
  for (const [round, [fault, disturb]] of site.shuffled(Object.entries(FAULTS)).entries()) {
    const shop = await startShop(site);
    const items = [1, 50, 50, 50].map((stock, at) => ({
      id: round * 10 + at,
      stock,
      row: `example:stock:${round * 10 + at}`,
    }));
    for (const { row, stock } of items) await site.admin.hset(row, 'count', stock);
    const orders: { id: number; key: string; status: number }[] = [];
    const order = async (at: Shop, id: number) => {
      const key = String(site.random());
      orders.push({ id, key, status: await at.post(id, key) });
    };
    const running = Promise.all(items.map(({ id }) => order(shop, id)));
    for (const { row } of items)
      await waitFor(async () => orders.length > 0 || (await site.admin.hexists(row, 'fence')) === 1, {
        what: 'the claim',
      });
    await disturb(site, shop, () => Promise.all(items.slice(0, 2).map(({ id }) => order(other, id))));
    await running;
    const unknown = orders.filter(({ status }) => status === 500);
    await Promise.all(
      unknown.map(async (one) => {
        while (one.status >= 500) one.status = await other.post(one.id, one.key);
      }),
    );
    await shop.child.kill();
    for (const { id, row, stock } of items) {
      const left = Number(await site.admin.hget(row, 'count'));
      const count = (status: number) => orders.filter((one) => one.id === id && one.status === status).length;
      results.push({
        fault,
        sold: stock - left,
        confirmed: count(200),
        isWronglySoldOut: count(409) > 0 && left > 0,
      });
    }
  }
  return results;
}
