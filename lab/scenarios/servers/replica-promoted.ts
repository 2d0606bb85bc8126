import { startSentinel } from '../../../test/support/redis-sentinel.js';
import { grantGapMs, PATIENT } from '../../fixtures/leases.js';
import { LONG_MS } from '../../harness/lab.js';
import type { Scenario } from '../../harness/scenario.js';
import { startSiteFor } from '../../harness/site.js';

const TAKEN = 'lock:stock:1';
const UNTOUCHED = 'lock:stock:2';

export const scenario: Scenario = {
  title: 'Failover: a replica without the key is promoted',
  story: `The master grants A two locks and dies before its replica receives them. Sentinel promotes the replica, which
    grants B the first lock. A learns of both losses when it renews. A renewal does not bring a lost key back.`,

  async run(lab) {
    const group = await lab.use(startSentinel());
    await group.setDownAfter(LONG_MS);
    const {
      sentinels,
      masterName,
      servers: [master, replica],
    } = group;
    if (!master || !replica) throw new Error('a master and a replica are needed');
    const { workers, monitor } = await startSiteFor(
      lab,
      `redis+sentinel://127.0.0.1:${sentinels[0]?.port}/${masterName}`,
    );
    const a = await workers.client('A', { sentinels });

    // The replica loses its link, and cannot ask for a new one.
    const admin = master.client();
    await admin.acl('SETUSER', 'default', '-psync', '-sync');
    await admin.client('KILL', 'TYPE', 'REPLICA');
    const [taken, untouched] = [await a.acquire(TAKEN, PATIENT), await a.acquire(UNTOUCHED, PATIENT)];
    await workers.flush();
    await group.setDownAfter(2000);
    await group.failover('kill');

    const b = await workers.client('B', { sentinels });
    const second = await b.acquire(TAKEN, { leaseMs: LONG_MS });
    lab.expect('A still believes in its lease when B enters', taken.isValid(), true);
    lab.expect("B's fencing token is above A's", Number(second.fence) > Number(taken.fence), true);
    lab.measure('B enters after', grantGapMs(taken.fence, second.fence), 'ms');

    await a.withLock('lock:reconnect:1', PATIENT, () => {}); // waits until A has found the new master
    lab.expect("A's renewal of the lock that B has", (await taken.renew()).outcome, 'stolen');
    lab.expect("A's renewal of the other lock", (await untouched.renew()).outcome, 'expired');
    lab.expect('keys that the renewal created', await replica.client().exists(UNTOUCHED), 0);
    for (const lease of [taken, untouched, second]) await lease.release();

    await monitor.shows({
      metrics: { overlaps_total: 1, 'lost_total{detected_by="renew"}': 2, split_brains_total: 0, up: 1 },
      findings: { 'overlap stock failover': 1, 'lost stock failover': 1 },
      firing: ['RedisLockOverlap stock'],
      mayFire: ['RedisLockLost stock'],
    });
    await monitor.recordTimeline(TAKEN);
  },
};
