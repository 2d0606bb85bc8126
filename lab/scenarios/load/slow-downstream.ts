import { startRedis } from '../../../test/support/redis-server.js';
import { startTcpProxy } from '../../../test/support/tcp-proxy.js';
import { endOf } from '../../fixtures/leases.js';
import { inParallel } from '../../fixtures/load.js';
import type { Scenario } from '../../harness/scenario.js';
import { startSite } from '../../harness/site.js';

const LEASE_MS = 10_000;
/** The rules about quantiles need at least 20 holds. */
const PAYMENTS = 25;

export const scenario: Scenario = {
  title: 'A slow downstream call creeps up to the lease',
  story: `25 payments at a time call another service under a lease of 10 s. A proxy delays its replies by 1 s, then by 8.1 s,
    then by 11 s. The warning's condition is true before any lock is lost.`,
  isLong: true,

  async run(lab) {
    const { workers, monitor } = await startSite(lab);
    const client = await workers.client('shop');
    const service = await lab.use(startRedis());
    const proxy = await lab.use(startTcpProxy({ target: service }));
    const downstream = service.client({ port: proxy.port });
    await downstream.ping();

    async function payWithDelay(delayMs: number): Promise<string[]> {
      proxy.delayReplies(delayMs);
      const pay = (index: number) =>
        client.withLock(`lock:payment:${delayMs}-${index}`, { leaseMs: LEASE_MS }, () => downstream.ping());
      return [...new Set(await inParallel(PAYMENTS, (index) => endOf(pay(index))))];
    }

    lab.expect('1 s: payments', await payWithDelay(1000), ['done']);
    await monitor.shows({ metrics: { release_total: PAYMENTS, lost_total: 0 } }, '1 s');

    lab.expect('8.1 s: payments', await payWithDelay(8100), ['done']);
    await monitor.shows(
      {
        metrics: { release_total: 2 * PAYMENTS, lost_total: 0 },
        pending: ['RedisLockHoldNearLease payment'],
      },
      '8.1 s',
    );
    lab.measure('8.1 s: hold ÷ lease', await monitor.metric('last_hold_lease_ratio'));

    lab.expect('11 s: payments', await payWithDelay(11_000), ['lost by deadline']);
    await monitor.shows(
      {
        metrics: {
          lost_total: PAYMENTS,
          'release_not_owned_total{cause="expired"}': PAYMENTS,
          overlaps_total: 0,
        },
        findings: { 'lost payment slow_work': PAYMENTS },
        firing: ['RedisLockLost payment'],
        pending: ['RedisLockHoldNearLease payment'],
      },
      '11 s',
    );
    lab.measure('11 s: hold ÷ lease', await monitor.metric('last_hold_lease_ratio'));
  },
};
