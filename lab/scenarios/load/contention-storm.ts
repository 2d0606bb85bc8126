import { setTimeout as sleep } from 'node:timers/promises';
import { AcquireTimeoutError, AcquireUnknownError, type LockClient, lockId } from '../../../client/index.js';
import { PATIENT } from '../../fixtures/leases.js';
import { inParallel } from '../../fixtures/load.js';
import { LONG_MS } from '../../harness/lab.js';
import type { Scenario } from '../../harness/scenario.js';
import { startSite } from '../../harness/site.js';

const CALLERS_PER_WORKER = 10;
const WORK_MS = 200;
/** Holds of each quiet key. With fewer, it would be a passing key, which has no series. */
const QUIET_HOLDS = 6;

export const scenario: Scenario = {
  title: 'A storm on one key',
  story: `40 callers in four workers want one lock for 200 ms each, again and again, and wait for at most 1 s. The storm
    lasts until the exporter has its first full minute of hot locks. Most calls time out, and never are two callers inside.`,
  isLong: true,

  async run(lab) {
    const { workers, monitor } = await startSite(lab);
    const clients = await workers.clients('shop', 4);
    for (let hold = 0; hold < QUIET_HOLDS; hold += 1)
      await Promise.all(
        clients.map((client, index) => client.withLock(`lock:sale:quiet-${index}`, PATIENT, () => {})),
      );
    const count = { calls: 0, served: 0, inside: 0, mostInside: 0 };
    let storming = true;

    async function work(): Promise<void> {
      count.mostInside = Math.max(count.mostInside, ++count.inside);
      await sleep(WORK_MS);
      count.inside -= 1;
      count.served += 1;
    }
    async function storm(client: LockClient): Promise<void> {
      while (storming) {
        count.calls += 1;
        await client.withLock('lock:sale:hot', { leaseMs: LONG_MS, waitMs: 1000 }, work).catch((error) => {
          // A last attempt that is answered late has an unknown outcome.
          if (!(error instanceof AcquireTimeoutError || error instanceof AcquireUnknownError)) throw error;
        });
      }
    }
    await Promise.all([
      ...clients.map((client) => inParallel(CALLERS_PER_WORKER, () => storm(client))),
      monitor.reaches('hot_attempts', 1).finally(() => {
        storming = false;
      }),
    ]);

    const busy = await monitor.metric(`hot_busy_ratio{lock="${lockId('default', 'lock:sale:hot')}"}`);
    lab.expect('most callers inside at once', count.mostInside, 1);
    lab.measure('calls that got the lock', (100 * count.served) / count.calls, '%');
    lab.measure(
      'attempts for each grant',
      (count.calls + (await monitor.metric('acquire_retries_total'))) / count.served,
    );
    lab.measure('share of that minute in which the lock was held', 100 * busy, '%');
    await monitor.shows({
      metrics: {
        acquire_total: count.calls + QUIET_HOLDS * clients.length,
        acquire_failures_total: count.calls - count.served,
        overlaps_total: 0,
      },
      pending: [
        'RedisLockAcquireFailing sale',
        'RedisLockAcquireFailureRateHigh sale',
        'RedisLockContentionHigh sale',
        'RedisLockHotLockSkew sale',
      ],
    });
  },
};
