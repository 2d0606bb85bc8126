import { expect, it } from 'vitest';
import { Producer } from '../../../../../exporter/sources/client/producers.js';

const BATCH = {
  producer: 'producer-a',
  startedAtMs: 1_796_000_000_000,
  sentAtMs: 1_796_000_001_000,
  seq: 1,
  app: 'shop',
  instance: 'pod-1',
  serverId: 's1',
  commandTimeoutMs: 1000,
  eventsLost: false,
  closing: false,
  receivedMonoMs: 0,
};

it('while a client sends its list of holds in parts, the exporter tracks only entries for holds that it knew when the list began', () => {
  const producer = new Producer(BATCH);
  producer.beginSet(3);
  for (let order = 1; order <= 10_000; order += 1) producer.nameInSet({ order });
  expect([...(producer.pendingSet ?? [])]).toEqual([1, 2, 3]);
});
