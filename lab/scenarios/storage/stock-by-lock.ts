import { type Checkout, SALE_MONITORING, Shop } from '../../fixtures/sale.js';
import type { Scenario } from '../../harness/scenario.js';

export const scenario: Scenario = {
  title: 'Stock of 100, 400 buyers: a lock alone oversells',
  story: `Eight workers serve 400 buyers. Each buyer takes the lock, reads the stock and writes it back less one. In two
    of the sales the 50th buyer stalls after the read, and its lock is deleted, as by an eviction. When ten others have
    bought, it resumes ("lock lost") or gives up. Its late write puts the ten sold items back.`,

  async run(lab) {
    const shop = await Shop.open(lab);
    const { database } = shop;
    const checkout: Checkout = {
      restock: (count) => database.change('UPDATE stock SET count = ?', count),
      async begin() {
        const count = Number(database.value('SELECT count FROM stock'));
        if (count === 0) return undefined;
        return () =>
          database.transaction(() => {
            database.change('UPDATE stock SET count = ?', count - 1);
            database.change('INSERT INTO orders DEFAULT VALUES');
          });
      },
    };

    lab.expect('healthy', await shop.sell(checkout, 'healthy'), { oversold: 0, undersold: 0 });
    lab.expect('lock lost', await shop.sell(checkout, 'lock lost'), { oversold: 10, undersold: 0 });
    lab.expect('buyer gives up', await shop.sell(checkout, 'buyer gives up'), { oversold: 0, undersold: 0 });
    // All eight workers read before one writes, so the stock falls by one for every eight orders.
    lab.expect('no lock', await shop.sell(checkout, 'no lock'), { oversold: 300, undersold: 0 });
    await shop.monitor.shows(SALE_MONITORING);
  },
};
