import { expect, it } from 'vitest';
import { Ghosts } from '../../../../../../exporter/sources/client/detectors/ghosts.js';
import { HoldTable } from '../../../../../../exporter/sources/client/hold-table.js';
import { Producer } from '../../../../../../exporter/sources/client/producers.js';
import { LedgerBench } from '../batches.js';
import { acquired, HOLD, release } from '../events.js';

it('an evicted hold whose key was found gone stops being a suspected ghost holder when its client is forgotten', () => {
  const producer = new Producer(new LedgerBench().batch('producer-a'));
  const limits = { maxHolds: 1, maxEnded: 1, maxProducers: 1 };
  const table = new HoldTable(limits, { holds: 0, ended: 0, producers: 0 });
  const ghosts = new Ghosts(table);
  const hold = table.add(HOLD, producer, 1);
  hold.state = 'live';
  hold.grant(1_000_000, 's1', 7);
  ghosts.heldKeysRead([{ ...HOLD, serverUs: 2_000_000, serverId: 's1', state: 'gone' }], 2);
  table.add({ ...HOLD, lock: 'fedcba9876543210', owner: 'bbbbbbbbbbbbbbbb' }, producer, 3);
  expect(hold.is('forgotten')).toBe(true);
  expect(hold.suspicion).toMatchObject({ seenUs: 2_000_000 });
  ghosts.forget(producer);
  expect(hold.suspicion).toBeUndefined();
});

it('reports no ghost holder for a hold whose key was found gone, if the ledger evicts the hold and its release then arrives', () => {
  const bench = new LedgerBench({ maxHolds: 1 });
  bench.send('producer-a', { events: [acquired({ serverUs: 1_000_000 })] });
  bench.sample({ ...HOLD, serverUs: 2_000_000, serverId: 's1', state: 'gone' });
  const another = { lock: 'fedcba9876543210', owner: 'bbbbbbbbbbbbbbbb', serverUs: 2_000_000 };
  bench.send('producer-a', { events: [acquired(another)] });
  expect(bench.ledger.holderOf(HOLD.owner)).toBeUndefined();
  const end = { outcome: 'released', lost: false, serverUs: 2_500_000, settledUs: 2_500_000 };
  bench.send('producer-a', { events: [release(end)] });
  for (let batches = 0; batches < 5; batches += 1) {
    bench.nowMs += 1000;
    expect(bench.send('producer-a')).toEqual([]);
  }
});
