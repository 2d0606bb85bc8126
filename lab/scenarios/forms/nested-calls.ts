import { PATIENT } from '../../fixtures/leases.js';
import type { Scenario } from '../../harness/scenario.js';
import { startSite } from '../../harness/site.js';

export const scenario: Scenario = {
  title: 'Reentrant: locked code takes its own lock again',
  story: `Work under a lock calls a function that takes the same lock. The plain lock refuses its own holder. The reentrant
    lock lets in a call that passes the outer lease, with the same fencing token, and keeps others out until the outer
    work has ended.`,

  async run(lab) {
    const { workers, monitor } = await startSite(lab);
    const [a, b] = [await workers.client('A'), await workers.client('B')];

    const plain = await a.withLock('lock:plain:1', PATIENT, () => a.tryAcquire('lock:plain:1', PATIENT));
    lab.expect('plain: the inner call', plain.outcome, 'contended');

    const key = 'lock:reentrant:1';
    await a.reentrant.withLock(key, PATIENT, async (outer) => {
      await a.reentrant.withLock(key, { leaseMs: 1, owner: outer }, (inner) => {
        lab.expect('reentrant: entries', inner.holders, 2);
        lab.expect('reentrant: both have the same fencing token', inner.fence === outer.fence, true);
      });
      const other = await b.reentrant.tryAcquire(key, { ...PATIENT, owner: 'another task' });
      lab.expect('reentrant: another owner, after the inner release', other.outcome, 'contended');
    });

    await monitor.shows({
      metrics: { 'release_total{resource="reentrant"}': 2, lost_total: 0, overlaps_total: 0 },
    });
  },
};
