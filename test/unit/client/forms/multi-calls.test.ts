import { expect, test } from 'vitest';
import { type EventLog, makeBench } from '../lock-bench.js';

/** The events that the exporter counts as calls. */
function callsOf({ events }: EventLog): string[] {
  return events.flatMap((event) =>
    event.kind === 'acquire' && !('isPartial' in event) ? `${event.mode} ${event.outcome}` : [],
  );
}

const ITEMS = ['lock:item:a', 'lock:item:b', 'lock:item:c'];

test.each(ITEMS)(
  'a multi lock that times out waiting for %s is reported as one failed call',
  async (held) => {
    const { client, server, clock, log } = makeBench();
    server.steal(held);
    // The first answers use up the wait.
    server.fate = { kind: 'answer', replyMs: 60 };
    const call = client.multi.acquire(ITEMS, { leaseMs: 5000, waitMs: 100 }).catch(({ name }) => name);
    await clock.advance(1000);
    expect([await call, callsOf(log)]).toEqual(['AcquireTimeoutError', ['wait timeout']]);
  },
);

test('a multi lock that loses one key while waiting for another is reported as one failed call', async () => {
  const { client, server, clock, log } = makeBench();
  server.steal('lock:item:b', 500);
  const call = client.multi.acquire(ITEMS, { leaseMs: 300, waitMs: 5000 }).catch(({ reason }) => reason);
  await clock.advance(10);
  server.delete('lock:item:a');
  await clock.advance(2000);
  expect([await call, callsOf(log)]).toEqual(['slow_reply', ['wait timeout']]);
});

test.each([
  [ITEMS, 1],
  [['lock:account:1', 'lock:account:2', 'lock:order:1'], 2],
  [['cart_01J9ZK3M', 'cart_01J9ZQ7X'], 1],
  [['seat:abcd-41f0', 'seat:e123-4aaa'], 1],
  [['account:1', 'order:1'], 2],
  [['account1', 'account2', 'order1'], 2],
])('a granted multi lock is reported as one call per resource: %j', async (keys, calls) => {
  const { client, log } = makeBench();
  await client.multi.acquire(keys, { leaseMs: 5000 });
  expect(callsOf(log)).toEqual(Array(calls).fill('try acquired'));
});
