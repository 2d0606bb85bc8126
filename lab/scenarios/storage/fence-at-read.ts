import type { Lease } from '../../../client/index.js';
import { type Database, openDatabase } from '../../fixtures/database.js';
import { PATIENT } from '../../fixtures/leases.js';
import type { Scenario } from '../../harness/scenario.js';
import { startSite } from '../../harness/site.js';

/** Both statements return the count, or no row if they are refused. $1 is the item, $2 the fence, $3 the new count. */
type Statements = Readonly<Record<'read' | 'write', string>>;

const CHECKED_AT_WRITE: Statements = {
  read: 'SELECT count FROM stock WHERE item = $1',
  write:
    'UPDATE stock SET count = $3, fence = $2 WHERE item = $1 AND (fence IS NULL OR fence < $2) RETURNING count',
};

/** The statements of docs/client.md. */
export const CLAIMED_AT_READ: Statements = {
  read: 'UPDATE stock SET fence = $2 WHERE item = $1 AND (fence IS NULL OR fence <= $2) RETURNING count',
  write: 'UPDATE stock SET count = $3 WHERE item = $1 AND fence = $2 RETURNING count',
};

const STOCK = 100;
/** Every order of the four steps. A buyer's first letter is its read, and the second its write. */
const ORDERS = ['AABB', 'ABAB', 'ABBA', 'BAAB', 'BABA', 'BBAA'];

export const scenario: Scenario = {
  title: 'A fencing token that is checked only at the write loses an update',
  story: `A's lock is deleted, and B gets it. Each reads a stock of 100 from SQLite and writes it back less one, in all six
    orders: ABAB means that A reads, B reads, A writes and B writes. If only the write compares fencing tokens, A's late write
    passes between B's read and write, so two items are sold and the stock is 99. If the read
    [claims the row](../docs/client.md#fencing), no order loses an update.`,

  async run(lab) {
    const { server, workers, monitor } = await startSite(lab);
    const database = await openDatabase(lab, 'CREATE TABLE stock (item TEXT, count INTEGER, fence BIGINT)');
    const a = await (await workers.client('A')).acquire('lock:stock:1', PATIENT);
    await server.client().del('lock:stock:1');
    const b = await (await workers.client('B')).acquire('lock:stock:1', PATIENT);

    const sell = (statements: Statements, order: string) => {
      database.change('DELETE FROM stock');
      database.change("INSERT INTO stock VALUES ('1', ?, NULL)", STOCK);
      const [late, next] = [buy(database, statements, a), buy(database, statements, b)];
      const sold = [...order].filter((buyer) => (buyer === 'A' ? late : next).next().value === 'sold').length;
      return { order, sold, deducted: STOCK - Number(database.value('SELECT count FROM stock')) };
    };
    const losing = (sales: ReturnType<typeof sell>[]) =>
      sales.filter(({ sold, deducted }) => sold !== deducted).map(({ order }) => order);
    const checked = ORDERS.map((order) => sell(CHECKED_AT_WRITE, order));
    const claimed = ORDERS.map((order) => sell(CLAIMED_AT_READ, order));
    lab.expect('checked at the write: orders that lose an update', losing(checked), ['ABAB', 'BAAB']);
    lab.expect('claimed at the read: orders that lose an update', losing(claimed).length, 0);
    lab.expect(
      'claimed at the read: items sold in each order',
      claimed.map(({ sold }) => sold),
      [2, 1, 1, 1, 1, 1],
    );

    await a.check();
    await a.release();
    await b.release();
    await monitor.shows({
      metrics: { fence_rejections_total: 8, overlaps_total: 1, lost_total: 1 },
      findings: { 'overlap stock deleted': 1 },
      firing: ['RedisLockOverlap stock', 'RedisLockFenceRejections stock'],
      mayFire: ['RedisLockLost stock'],
    });
  },
};

/** Buys one item, and stops after each statement. A refused statement ends the purchase. */
function* buy(database: Database, { read, write }: Statements, lease: Lease): Generator<'read' | 'sold'> {
  const values = { 1: '1', 2: lease.fence };
  const count = database.value(read, values);
  yield 'read';
  const isSold =
    count !== undefined && database.value(write, { ...values, 3: Number(count) - 1 }) !== undefined;
  lease.reportFence(isSold ? 'accepted' : 'rejected', Number(database.value('SELECT fence FROM stock')));
  if (isSold) yield 'sold';
}
