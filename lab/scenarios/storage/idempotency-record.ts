import type { Lease } from '../../../client/index.js';
import { openDatabase } from '../../fixtures/database.js';
import { PATIENT, SHORT_LEASE_MS } from '../../fixtures/leases.js';
import type { Scenario } from '../../harness/scenario.js';
import { startSite } from '../../harness/site.js';

const SCHEMA =
  'CREATE TABLE requests (id INTEGER PRIMARY KEY, state TEXT); CREATE TABLE charges (request INTEGER)';
/** The unique key admits one worker, and the conditional update admits one more after a failure. */
const CLAIM = `INSERT INTO requests VALUES (?, 'in progress')
  ON CONFLICT (id) DO UPDATE SET state = 'in progress' WHERE state = 'failed'`;

export const scenario: Scenario = {
  title: 'An idempotency record absorbs the second run',
  story: `A claims order 1 in a table of requests, and its lease ends before it charges. B gets the lock for the same
    order, but finds it in progress, and later done. Order 2 fails once, and only one of two retries may claim it. The
    overlap is reported, and the alert for duplicates stays silent.`,

  async run(lab) {
    const { workers, monitor } = await startSite(lab);
    const database = await openDatabase(lab, SCHEMA);
    const [a, b] = [await workers.client('A'), await workers.client('B')];
    const charges = (order: number) =>
      database.value('SELECT count(*) FROM charges WHERE request = $order', { order });
    const setState = (order: number, state: string) =>
      database.change('UPDATE requests SET state = ? WHERE id = ?', state, order);

    /** Returns the state of a request that another worker has claimed, or the result of this worker's attempt. */
    async function pay(order: number, lease: Lease, askBank = async () => 'approved'): Promise<unknown> {
      if (database.change(CLAIM, order) === 0) {
        lease.reportDuplicate('absorbed');
        return database.value('SELECT state FROM requests WHERE id = $order', { order });
      }
      if ((await askBank()) !== 'approved') {
        setState(order, 'failed');
        return 'failed';
      }
      database.transaction(() => {
        database.change('INSERT INTO charges VALUES (?)', order);
        setState(order, 'done');
      });
      lease.committed();
      return 'charged';
    }
    const repeatOrder = () => b.withLock('lock:order:1', PATIENT, (lease) => pay(1, lease));

    const first = await a.acquire('lock:order:1', { leaseMs: SHORT_LEASE_MS });
    await pay(1, first, async () => {
      lab.expect('order 1 again, while A waits for the bank', await repeatOrder(), 'in progress');
      await monitor.reaches('release_total', 1);
      return 'approved';
    });
    await first.release();
    await monitor.evaluated(); // while A's hold is the last one
    lab.expect('order 1 again, afterwards', await repeatOrder(), 'done');
    lab.expect('charges for order 1', charges(1), 1);

    await a.withLock('lock:order:2', PATIENT, async (lease) => {
      lab.expect('order 2', await pay(2, lease, async () => 'unavailable'), 'failed');
      lab.expect('two retries at once', await Promise.all([pay(2, lease), pay(2, lease)]), [
        'charged',
        'in progress',
      ]);
    });
    lab.expect('charges for order 2', charges(2), 1);

    await monitor.shows({
      metrics: {
        overlaps_total: 1,
        'duplicate_executions_total{absorbed="true"}': 3,
        'duplicate_executions_total{absorbed="false"}': 0,
      },
      findings: { 'overlap order slow_work': 1 },
      firing: ['RedisLockOverlap order'],
      mayFire: ['RedisLockLost order'],
    });
    await monitor.recordTimeline('lock:order:1');
  },
};
