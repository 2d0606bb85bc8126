import { openDatabase } from '../../fixtures/database.js';
import { PATIENT } from '../../fixtures/leases.js';
import type { Scenario } from '../../harness/scenario.js';
import { startSite } from '../../harness/site.js';

const KEY = 'lock:price:1';

export const scenario: Scenario = {
  title: 'A cache that is filled outside the lock keeps an old value',
  story: `A reader loads a price of 100 from the database. A writer takes the lock, sets the price to 120 and clears
    the cache. Then the reader stores its 100 in the cache. No alert can see the fault. It disappears when the reader takes the lock too.`,

  async run(lab) {
    const { server, workers, monitor } = await startSite(lab);
    const cache = server.client();
    const database = await openDatabase(lab, 'CREATE TABLE item AS SELECT 100 AS price');
    const [reader, writer] = [await workers.client('reader'), await workers.client('writer')];
    const load = () => Number(database.value('SELECT price FROM item'));
    const prices = async () => ({ stored: load(), shown: Number((await cache.get('price')) ?? load()) });
    const setPrice = (price: number) =>
      writer.withLock(KEY, PATIENT, async () => {
        database.change('UPDATE item SET price = ?', price);
        await cache.del('price');
      });

    const loaded = load();
    await setPrice(120);
    await cache.set('price', loaded);
    lab.expect('filled outside the lock', await prices(), { stored: 120, shown: 100 });

    await setPrice(100);
    const lease = await reader.acquire(KEY, PATIENT);
    const loadedUnderLock = load();
    await Promise.all([setPrice(120), cache.set('price', loadedUnderLock).then(() => lease.release())]);
    lab.expect('filled under the lock', await prices(), { stored: 120, shown: 120 });

    await monitor.shows({ metrics: { release_total: 4, lost_total: 0, overlaps_total: 0 } });
  },
};
