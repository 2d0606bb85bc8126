import { setTimeout as sleep } from 'node:timers/promises';
import { EAGER, grantGapMs } from '../../fixtures/leases.js';
import type { Scenario } from '../../harness/scenario.js';
import { startSite } from '../../harness/site.js';

const KEY = 'lock:report:1';
const LEASE_MS = 5000;
const WORK_MS = 8000;
const RELEASES = 2;

export const scenario: Scenario = {
  title: 'Lease 5 s, work 8 s, with a watchdog: the second worker waits',
  story: `A works for 8 s, and a watchdog renews its lease of 5 s at every third. The lock lives as long as the work,
    B enters after the release, and no alert reacts.`,

  async run(lab) {
    const { server, workers, monitor } = await startSite(lab);
    const [a, b] = [await workers.client('A'), await workers.client('B')];

    const first = await a.acquire(KEY, { leaseMs: LEASE_MS, watchdog: true });
    const [second, release] = await Promise.all([
      b.acquire(KEY, EAGER),
      sleep(WORK_MS).then(() => first.release()),
    ]);
    lab.expect("reply to A's release", release.outcome, 'released');
    await second.release();

    const commands = await server.client().info('commandstats');
    const expiries = Number(/cmdstat_pexpire:calls=(\d+)/.exec(commands)?.[1]);
    // A renewal sets the expiries of the lock and its fence key, and a release only that of the fence key.
    const renewalsInRedis = (expiries - RELEASES) / 2;
    await monitor.shows({
      metrics: { release_total: RELEASES, renewals_total: renewalsInRedis, lost_total: 0, overlaps_total: 0 },
    });
    lab.measure('B enters after', grantGapMs(first.fence, second.fence), 'ms');
    await monitor.recordTimeline(KEY);
  },
};
