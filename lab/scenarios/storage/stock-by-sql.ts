import { type Checkout, SALE_MONITORING, Shop } from '../../fixtures/sale.js';
import type { Scenario } from '../../harness/scenario.js';

export const scenario: Scenario = {
  title: 'Stock of 100, 400 buyers: a conditional update needs no lock',
  story: `The sales of stock-by-lock, but the database deducts the stock only if some is left, in one transaction with
    the order. Exactly 100 are sold, whatever happens to the lock.`,

  async run(lab) {
    const shop = await Shop.open(lab);
    const { database } = shop;
    const order = () =>
      database.transaction(() => {
        const deducted = database.change('UPDATE stock SET count = count - 1 WHERE count >= 1');
        if (deducted === 1) database.change('INSERT INTO orders DEFAULT VALUES');
      });
    const checkout: Checkout = {
      restock: (count) => database.change('UPDATE stock SET count = ?', count),
      begin: async () => (database.value('SELECT count FROM stock') === 0 ? undefined : order),
    };

    for (const condition of ['healthy', 'lock lost', 'buyer gives up', 'no lock'] as const) {
      lab.expect(condition, await shop.sell(checkout, condition), { oversold: 0, undersold: 0 });
    }
    await shop.monitor.shows(SALE_MONITORING);
  },
};
