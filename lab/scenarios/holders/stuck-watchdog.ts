import { grantGapMs, PATIENT } from '../../fixtures/leases.js';
import { LONG_MS } from '../../harness/lab.js';
import type { Scenario } from '../../harness/scenario.js';
import { startSite } from '../../harness/site.js';

const UNLIMITED = 'lock:unlimited:1';
const LIMITED = 'lock:limited:1';
const WATCHED = { leaseMs: 2000, watchdog: true };
/** The alert's limit is 30 leases. */
const RUNAWAY_SECONDS = (30 * WATCHED.leaseMs) / 1000;

export const scenario: Scenario = {
  title: "A watchdog keeps a stuck holder's lock",
  story: `A's work hangs under two locks with a lease of 2 s, and its watchdog goes on renewing. The client gives
    one lock up at its maxHoldMs of 20 s. The other has the default limit of a day, so it blocks B and gets a ticket.`,
  isLong: true,

  async run(lab) {
    const { workers, monitor } = await startSite(lab);
    const [a, b] = [await workers.process('A'), await workers.client('B')];

    await a.ask('acquire', { key: UNLIMITED, ...WATCHED });
    const stuck = await a.ask('acquire', { key: LIMITED, ...WATCHED, maxHoldMs: 20_000 });
    const next = await b.acquire(LIMITED, PATIENT);
    await next.release();
    lab.measure('with the limit, B enters after', grantGapMs(stuck.fence, next.fence), 'ms');

    await monitor.reaches('oldest_renewed_hold_seconds{resource="unlimited"}', RUNAWAY_SECONDS);
    const attempt = await b.tryAcquire(UNLIMITED, { leaseMs: LONG_MS });
    lab.expect("without the limit, B's attempt after 30 leases", attempt.outcome, 'contended');
    lab.measure('renewals until then', await monitor.metric('renewals_total{resource="unlimited"}'));

    await monitor.shows({
      metrics: {
        'lost_total{resource="limited",detected_by="max_hold"}': 1,
        'lost_total{resource="unlimited"}': 0,
        keys: 1,
      },
      findings: { 'lost limited slow_work': 1 },
      firing: ['RedisLockWatchdogRunaway limited'],
      pending: ['RedisLockWatchdogRunaway unlimited'],
    });
  },
};
