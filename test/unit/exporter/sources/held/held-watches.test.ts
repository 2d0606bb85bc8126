import { expect, it, vi } from 'vitest';
import type { SampledNode } from '../../../../../exporter/redis/deployment.js';
import { DutyBudget } from '../../../../../exporter/redis/duty-budget.js';
import { StepFailure } from '../../../../../exporter/redis/errors.js';
import { Ledger } from '../../../../../exporter/sources/client/ledger.js';
import { watchLeaseEnds } from '../../../../../exporter/sources/held/held-watches.js';
import { holdKey } from '../../../../redis/exporter/sources/sweep/held.js';
import { FakeClock } from '../../../../support/clocks.js';

/** A watch of one lock whose lease is about to end, on a server that answers `query`. */
function watchOneLock(query: () => Promise<unknown>) {
  const clock = new FakeClock();
  const ledger = new Ledger({}, 'test');
  const { heldKeys } = ledger;
  holdKey(ledger, 'lock:a', 'token');
  const locks = heldKeys.list();
  const redis = {
    errorReason: () => undefined,
    explain: () => 'other' as const,
    untilReady: async () => {},
    connections: () => 1,
    reconnect: () => {},
  };
  const node = { name: 'swept', redis, query } as unknown as SampledNode;
  const set = { sweep: [node], masters: [node], missing: async () => undefined, masterOf: () => node };
  const asked: string[] = [];
  const deployment = {
    nodes: async () => {
      asked.push('asked');
      return set;
    },
    knownNodes: async () => {
      asked.push('known');
      return set;
    },
  };
  const read: string[] = [];
  const faults: unknown[] = [];
  const watch = watchLeaseEnds({
    deployment,
    heldKeys,
    clock,
    duty: new DutyBudget(0.01),
    schedule: () => ({ msToNext: () => undefined, stop: () => {} }),
    leaseEnds: {
      endingLocks: () => locks,
      leaseEndsRead: (readings) => void read.push(...readings.map(({ lock }) => lock)),
    },
    onInternalError: (fault) => void faults.push(fault),
  });
  return { watch, clock, locks, read, faults, asked };
}

it('polling of a lock whose lease is about to end delays its next read until its budget of Redis time allows it', async () => {
  const { watch, clock, locks, read, faults } = watchOneLock(async () => ({
    serverUs: 1,
    serverId: 'run1',
    costUs: 10_000,
    readings: [{ state: 'gone' as const }],
  }));
  await watch.tick();
  await watch.tick();
  expect(read).toEqual(locks);
  await clock.advance(1000);
  await watch.tick();
  expect(read).toEqual([...locks, ...locks]);
  expect(faults).toEqual([]);
});

it('polling of a lock whose lease is about to end backs off for five seconds after a command times out', async () => {
  const query = vi.fn(async () => {
    throw new StepFailure('command_timeout');
  });
  const { watch, clock, faults } = watchOneLock(query);
  await watch.tick();
  await clock.advance(4900);
  await watch.tick();
  expect(query).toHaveBeenCalledTimes(1);
  await clock.advance(200);
  await watch.tick();
  expect(query).toHaveBeenCalledTimes(2);
  expect(faults).toEqual([]);
});

it('polling of a lock whose lease is about to end refreshes the cluster topology only after the key has moved to another node', async () => {
  const states = ['gone', 'elsewhere', 'gone', 'gone'] as const;
  let samples = 0;
  const { watch, clock, asked } = watchOneLock(async () => {
    samples += 1;
    return { serverUs: 1, serverId: 'run1', costUs: 1, readings: [{ state: states[samples - 1] }] };
  });
  for (const _ of states) {
    await watch.tick();
    await clock.advance(100);
  }
  expect(asked).toEqual(['known', 'known', 'asked', 'known']);
});
