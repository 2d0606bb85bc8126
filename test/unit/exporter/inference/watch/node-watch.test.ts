import { expect, it } from 'vitest';
import { NodeWatch } from '../../../../../exporter/inference/watch/node-watch.js';
import { ALL_KEYS } from '../../../../../exporter/libraries/patterns.js';
import type { SampledNode } from '../../../../../exporter/redis/deployment.js';
import { StepFailure } from '../../../../../exporter/redis/errors.js';
import { KeyspaceView } from '../../../../../exporter/sources/keys/keyspace.js';
import { FakeClock } from '../../../../support/clocks.js';
import { loneStream } from '../../../../support/lone-stream.js';

it('the watch of a server restarts when the server stops replying, and reports no internal error', async () => {
  let isFrozen = false;
  const node = {
    redis: { connections: () => 1, errorReason: () => undefined, keepOpen: () => () => {} },
    readServerInfo: async () => ({ id: 'run1' }),
    readDataSet: async () => ({ name: 'run1' }),
    info: { read: async () => ({ error: isFrozen ? new Error('Command timed out') : undefined }) },
    ask: async () => {
      if (isFrozen) throw new StepFailure('command_timeout');
      return { replies: [] };
    },
    listen: () => ({
      connect: async () => 'run1',
      awaitRedirected: async () => 1,
      isDeposed: async () => false,
      isAlive: async () => !isFrozen,
      close: () => {},
    }),
  } as unknown as SampledNode;
  const clock = new FakeClock();
  const faults: unknown[] = [];
  const watch = new NodeWatch(node, {
    view: new KeyspaceView(
      () => 'r',
      () => {},
    ),
    lockKeys: ALL_KEYS,
    prefixes: ['lock:'],
    limit: undefined,
    areNotificationsOn: false,
    streamOf: () => loneStream(clock),
    onSetAside: () => {},
    clock,
    hasKey: () => true,
    onBlind: () => {},
    onInterrupted: () => {},
    onChange: () => {},
    sweepSoon: () => {},
    onInternalError: (fault) => void faults.push(fault),
  });
  await clock.advance(1000);
  expect(watch.state).toBe('ok');
  isFrozen = true;
  await clock.advance(6000);
  expect([watch.state, faults]).toEqual(['starting', []]);
  watch.close();
});
