import { setTimeout as sleep } from 'node:timers/promises';
import { EAGER, grantGapMs } from '../../fixtures/leases.js';
import type { Scenario } from '../../harness/scenario.js';
import { startSite } from '../../harness/site.js';

const KEY = 'lock:report:1';
const LEASE_MS = 5000;
const WORK_MS = 8000;

export const scenario: Scenario = {
  title: 'Lease 5 s, work 8 s: the second worker enters',
  story: `A works for 8 s under a fixed lease of 5 s, and ignores the lease's signal. B asks for the lock at least
    every 10 ms. It enters as soon as the lease ends, and both work for the remaining 3 s.`,

  async run(lab) {
    const { workers, monitor } = await startSite(lab);
    const [a, b] = [await workers.client('A'), await workers.client('B')];

    const first = await a.acquire(KEY, { leaseMs: LEASE_MS });
    const { signal } = first;
    const [second] = await Promise.all([b.acquire(KEY, EAGER), sleep(WORK_MS)]);
    lab.expect("A's signal has aborted, without a command to Redis", signal.aborted, true);
    first.committed();
    lab.expect("reply to A's release", (await first.release()).outcome, 'stolen');
    await monitor.evaluated(); // while A's hold is the last one
    second.committed();
    lab.expect("reply to B's release", (await second.release()).outcome, 'released');

    await monitor.shows({
      metrics: {
        acquire_total: 2,
        overlaps_total: 1,
        'lost_total{detected_by="deadline"}': 1,
        release_not_owned_total: 1,
      },
      findings: { 'overlap report slow_work': 1 },
      firing: ['RedisLockOverlap report'],
      mayFire: ['RedisLockLost report'],
    });
    lab.measure('A is notified of the loss after', Number(first.loss?.sinceGrantMs), 'ms');
    lab.measure('B enters after', grantGapMs(first.fence, second.fence), 'ms');
    lab.measure('overlap, as the exporter reports it', await monitor.overlapMs(), 'ms');
    await monitor.recordTimeline(KEY);
  },
};
