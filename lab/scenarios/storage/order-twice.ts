import type { Lease } from '../../../client/index.js';
import { openDatabase } from '../../fixtures/database.js';
import { PATIENT, SHORT_LEASE_MS } from '../../fixtures/leases.js';
import type { Scenario } from '../../harness/scenario.js';
import { startSite } from '../../harness/site.js';

const KEY = 'lock:order:1';

export const scenario: Scenario = {
  title: 'Under a lost lock an order is charged twice',
  story: `A finds the order unpaid, and its lease ends before it charges. The request is repeated, so B gets the lock
    and finds the order unpaid too. Both charge. idempotency-record has the same fault with the remedy.`,

  async run(lab) {
    const { workers, monitor } = await startSite(lab);
    const database = await openDatabase(lab, 'CREATE TABLE charges (id INTEGER PRIMARY KEY)');
    const [a, b] = [await workers.client('A'), await workers.client('B')];
    const charges = () => Number(database.value('SELECT count(*) FROM charges'));
    const charge = (lease: Lease) => {
      database.change('INSERT INTO charges DEFAULT VALUES');
      lease.committed();
      if (charges() > 1) lease.reportDuplicate('unabsorbed');
    };

    const first = await a.acquire(KEY, { leaseMs: SHORT_LEASE_MS });
    const wasUnpaid = charges() === 0;
    const second = await b.acquire(KEY, PATIENT);
    if (charges() === 0) charge(second);
    await monitor.reaches('acquire_total', 2); // A still works
    if (wasUnpaid) charge(first);
    await first.release();
    await monitor.evaluated(); // while A's hold is the last one
    await second.release();
    lab.expect('charges', charges(), 2);

    await monitor.shows({
      metrics: { overlaps_total: 1, 'duplicate_executions_total{absorbed="false"}': 1 },
      findings: { 'overlap order slow_work': 1 },
      firing: ['RedisLockOverlap order'],
      mayFire: ['RedisLockDuplicateExecution order', 'RedisLockLost order'],
    });
    await monitor.recordTimeline(KEY);
  },
};
