import { createLockConnection, Redlock } from '../../../client/index.js';
import { startRedis } from '../../../test/support/redis-server.js';
import { PATIENT } from '../../fixtures/leases.js';
import { COMMAND_TIMEOUT_MS } from '../../harness/lab.js';
import type { Scenario } from '../../harness/scenario.js';
import { startSite } from '../../harness/site.js';

const KEY = 'lock:billing:1';
const commandTimeoutMs = COMMAND_TIMEOUT_MS;

export const scenario: Scenario = {
  title: 'Redlock: a lock survives the loss of one master, but not of two',
  story: `A holds a Redlock on three masters. One of them restarts empty, and B is still refused. A second one restarts
    empty within the lease, which Redlock assumes will not happen. Now B gets the lock too, and the overlap pages.`,

  async run(lab) {
    const { server, workers, monitor } = await startSite(lab);
    const [second, third] = [await lab.use(startRedis()), await lab.use(startRedis())];
    const masters = [server, second, third].map(({ url }) =>
      createLockConnection({ url, commandTimeoutMs, onError: () => {} }),
    );
    for (const master of masters) await lab.use({ stop: () => master.disconnect() });
    const open = (name: string) => new Redlock({ masters, commandTimeoutMs, emitter: workers.emitter(name) });
    const [a, b] = [open('A'), open('B')];
    for (const client of [a, b]) await lab.use({ stop: () => client.close({ workMs: 0 }) });
    const keysOnMasters = async () => (await Promise.all(masters.map((master) => master.exists(KEY)))).join();
    const untilKeys = (keys: string) =>
      lab.until(`the keys ${keys}`, async () => (await keysOnMasters()) === keys);

    await untilKeys('0,0,0');
    const first = await a.acquire(KEY, PATIENT);
    await untilKeys('1,1,1');
    await third.restart();
    await untilKeys('1,1,0');
    lab.expect('one master lost: B', (await b.tryAcquire(KEY, PATIENT)).outcome, 'contended');
    lab.expect("one master lost: A's check", (await first.check()).outcome, 'held');

    await second.restart();
    await untilKeys('1,0,0');
    await b.withLock(KEY, PATIENT, async () => {
      lab.expect("two masters lost: A's check", (await first.check()).outcome, 'stolen');
    });
    await first.release();

    await monitor.shows({
      metrics: { lost_total: 1, overlaps_total: 1 },
      findings: { 'overlap billing deleted': 1 },
      firing: ['RedisLockOverlap billing'],
      mayFire: ['RedisLockLost billing'],
    });
  },
};
