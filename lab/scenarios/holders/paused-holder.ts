import { openDatabase } from '../../fixtures/database.js';
import { EAGER, grantGapMs } from '../../fixtures/leases.js';
import type { Scenario } from '../../harness/scenario.js';
import { startSite } from '../../harness/site.js';

const KEY = 'lock:account:1';

export const scenario: Scenario = {
  title: 'The fence refuses the late write of a paused process',
  story: `A checks its lock, and is then stopped by SIGSTOP, together with its watchdog. Its lease of 15 s ends, and B
    gets the lock and writes to SQLite. A resumes and writes too. The update demands a higher fence than the last one, so it
    refuses A: 41 after 42, except that real fences have 16 digits. That is enough only because B's write depends on no
    read: see [fence-at-read](#fence-at-read).`,

  async run(lab) {
    const { workers, monitor } = await startSite(lab);
    const database = await openDatabase(lab, "CREATE TABLE fenced AS SELECT '' AS value, 0 AS fence");
    const { file } = database;
    const [a, b] = [await workers.process('A'), await workers.process('B')];

    const first = await a.ask('acquire', { key: KEY, leaseMs: 15_000, watchdog: true });
    await a.ask('check', { hold: first.hold });
    await monitor.reaches('holders', 1);
    await a.process.pause();

    const second = await b.ask('acquire', { key: KEY, ...EAGER });
    const write = await b.ask('writeSql', { hold: second.hold, file, value: 'B' });
    lab.expect("B's write", write.outcome, 'accepted');
    await b.ask('release', { hold: second.hold });
    await monitor.reaches('release_total', 1);
    await monitor.reaches('abandoned_total{taken_over="true"}', 1);

    await a.process.resume();
    lab.expect(
      "A's lease is valid after the pause",
      (await a.ask('state', { hold: first.hold })).valid,
      false,
    );
    const lateWrite = await a.ask('writeSql', { hold: first.hold, file, value: 'A' });
    lab.expect("A's late write", lateWrite.outcome, 'rejected');
    lab.expect('value in the database', database.value('SELECT value FROM fenced'), 'B');
    await a.ask('release', { hold: first.hold });

    await monitor.shows({
      metrics: {
        'checks_total{outcome="held"}': 1,
        fence_rejections_total: 1,
        overlaps_total: 1,
        lost_total: 1,
      },
      findings: { 'abandoned account': 1, 'overlap account pause': 1 },
      firing: ['RedisLockOverlap account', 'RedisLockFenceRejections account'],
      mayFire: ['RedisLockLost account', 'RedisLockAbandonedTakenOver account'],
      pending: ['RedisLockOrphanKeys account'],
    });
    lab.measure('B enters after', grantGapMs(first.fence, second.fence), 'ms');
    lab.measure('overlap, as the exporter reports it', await monitor.overlapMs(), 'ms');
    await monitor.recordTimeline(KEY);
  },
};
