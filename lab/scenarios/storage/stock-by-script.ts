import { type Checkout, SALE_MONITORING, Shop } from '../../fixtures/sale.js';
import type { Scenario } from '../../harness/scenario.js';

const DEDUCT = `
local stock = redis.call('GET', KEYS[1])
if not stock then return 'not initialized' end
if tonumber(stock) < tonumber(ARGV[1]) then return 'not enough' end
return redis.call('DECRBY', KEYS[1], ARGV[1])`;

export const scenario: Scenario = {
  title: 'Stock of 100, 400 buyers: a script in Redis can undersell',
  story: `The sales of stock-by-lock, but a script deducts the stock in Redis before the order is written to the
    database. A lost lock does no harm. A buyer who gives up between the two steps leaves one item unsold.`,

  async run(lab) {
    const shop = await Shop.open(lab);
    const deduct = () => shop.redis.eval(DEDUCT, 1, 'stock:1', 1);
    const order = () => shop.database.change('INSERT INTO orders DEFAULT VALUES');
    const checkout: Checkout = {
      restock: (count) => shop.redis.set('stock:1', count),
      begin: async () => (typeof (await deduct()) === 'number' ? order : undefined),
    };

    lab.expect('answer before the stock is loaded', await deduct(), 'not initialized');
    await checkout.restock(1);
    lab.expect('reply for the last item, the number left', await deduct(), 0);
    lab.expect('reply after the last item', await deduct(), 'not enough');

    lab.expect('healthy', await shop.sell(checkout, 'healthy'), { oversold: 0, undersold: 0 });
    lab.expect('lock lost', await shop.sell(checkout, 'lock lost'), { oversold: 0, undersold: 0 });
    lab.expect('buyer gives up', await shop.sell(checkout, 'buyer gives up'), { oversold: 0, undersold: 1 });
    lab.expect('no lock', await shop.sell(checkout, 'no lock'), { oversold: 0, undersold: 0 });
    await shop.monitor.shows(SALE_MONITORING);
  },
};
