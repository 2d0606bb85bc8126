import { moveSlot, startClusterSite } from '../../fixtures/cluster.js';
import { PATIENT } from '../../fixtures/leases.js';
import { inParallel } from '../../fixtures/load.js';
import { LONG_MS } from '../../harness/lab.js';
import type { Scenario } from '../../harness/scenario.js';

const LOCKS = 3000;
const SWEEPS = 10;
/** The slots of these tags begin on the first master. */
const TAGS = ['{b}', '{f}', '{j}'];

export const scenario: Scenario = {
  title: 'Cluster: slots move during scans',
  story: `Three slots have 3,000 locks, and one more that A holds. They move back and forth between two masters without a
    break while the exporter sweeps ten times. A keeps its lock, and no moved lock may count as lost, released or expired.`,

  async run(lab) {
    const { addresses, redis, nodes, workers, monitor } = await startClusterSite(lab);
    const keyOf = (index: number) => `lock:item:${TAGS[index % TAGS.length]}${index}`;
    await inParallel(LOCKS, (index) => redis.set(keyOf(index), `owner-${index}`, 'PX', LONG_MS));
    const a = await workers.client('A', { cluster: addresses });
    const lease = await a.acquire(keyOf(LOCKS), PATIENT);
    await monitor.reaches('keys', LOCKS + 1);

    const locksBySweep = new Map<number, number>();
    const renewals = new Set<string>();
    let moved = 0;
    for (let [from, to] = nodes; locksBySweep.size <= SWEEPS; [from, to] = [to, from]) {
      for (const tag of TAGS) {
        moved += await moveSlot(await from.cluster('KEYSLOT', tag), from, to);
        locksBySweep.set(await monitor.metric('sample_timestamp_seconds'), await monitor.metric('keys'));
      }
      renewals.add((await lease.renew()).outcome);
    }
    lab.expect("A's renewals after each move", [...renewals], ['renewed']);
    lab.measure('keys moved', moved);
    lab.measure('fewest locks in a scan', Math.min(...locksBySweep.values()));
    lab.measure('most locks in a scan', Math.max(...locksBySweep.values()));

    await monitor.shows({
      metrics: {
        keys: LOCKS + 1,
        lost_total: 0,
        ghost_holders_total: 0,
        observed_expired_total: 0,
        observed_released_total: 0,
      },
      // A sweep that meets a moving key calls itself incomplete.
      mayBePending: ['RedisLockSampleTruncated'],
    });
  },
};
