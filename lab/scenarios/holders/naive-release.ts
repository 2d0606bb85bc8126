import { PATIENT, SHORT_LEASE_MS } from '../../fixtures/leases.js';
import type { Scenario } from '../../harness/scenario.js';
import { startSite } from '../../harness/site.js';

const NAIVE = 'lock:naive:1';
const SCRIPTED = 'lock:scripted:1';

export const scenario: Scenario = {
  title: "A release in steps deletes another's lock",
  story: `A releases by GET, compare and DEL. Its lease ends after the GET and B gets the lock, so the DEL removes
    B's lock. The client's release compares and deletes in one script: it leaves B's lock alone, and reports that A was late.`,

  async run(lab) {
    // A's own key is left out, because a scrape or a sweep would see its expiry only by chance.
    const { server, workers, monitor } = await startSite(lab, { 'sample-mode': 'held' });
    const redis = server.client();
    const [a, b] = [await workers.client('A'), await workers.client('B')];

    const [, token] = await Promise.all([
      redis.set(NAIVE, 'A', 'PX', SHORT_LEASE_MS, 'NX'),
      redis.get(NAIVE),
    ]);
    const victim = await b.acquire(NAIVE, PATIENT);
    if (token === 'A') await redis.del(NAIVE);
    lab.expect("B's lock after A's release in steps", (await victim.check()).outcome, 'expired');
    await victim.release();

    const late = await a.acquire(SCRIPTED, { leaseMs: SHORT_LEASE_MS });
    const next = await b.acquire(SCRIPTED, PATIENT);
    await monitor.reaches('acquire_total{resource="scripted"}', 2); // A still works
    lab.expect("reply to A's release by script", (await late.release()).outcome, 'stolen');
    lab.expect("B's lock after A's release by script", (await next.check()).outcome, 'held');
    await monitor.evaluated(); // while A's hold is the last one
    await next.release();

    await monitor.shows({
      metrics: {
        'release_not_owned_total{resource="naive",cause="expired"}': 1,
        'release_not_owned_total{resource="scripted",cause="stolen"}': 1,
        lost_total: 2,
      },
      findings: { 'lost naive deleted': 1, 'overlap scripted slow_work': 1 },
      firing: ['RedisLockLost naive', 'RedisLockOverlap scripted'],
      mayFire: ['RedisLockLost scripted'],
    });
    await monitor.recordTimeline(SCRIPTED);
  },
};
