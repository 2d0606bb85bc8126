import { expect, it, onTestFinished } from 'vitest';
import { ALL_KEYS } from '../../../../../exporter/libraries/patterns.js';
import type { SampledNode } from '../../../../../exporter/redis/deployment.js';
import { StepFailure } from '../../../../../exporter/redis/errors.js';
import { KeyspaceView } from '../../../../../exporter/sources/keys/keyspace.js';
import { NodeWatch } from '../../../../../exporter/sources/watch/node-watch.js';
import { FakeClock } from '../../../../support/clocks.js';
import { loneStream } from '../../../../support/lone-stream.js';

const TIMEOUT_MS = 2000;

/** A working watch of a server without locks. While the server is frozen, a command waits until it times out. */
async function watching() {
  const clock = new FakeClock();
  const server = { frozenUntilMs: 0, listeners: 0 };
  const isAnswered = async () => {
    const leftMs = server.frozenUntilMs - clock.monoMs();
    if (leftMs > 0)
      await new Promise<void>((resolve) => clock.setTimer(resolve, Math.min(leftMs, TIMEOUT_MS)));
    return leftMs < TIMEOUT_MS;
  };
  const reply =
    <T>(value: T) =>
    async () => {
      if (await isAnswered()) return value;
      throw new StepFailure('command_timeout');
    };
  const node = {
    redis: {
      connections: () => 1,
      errorReason: () => undefined,
      keepOpen: () => () => {},
      batch: reply([]),
    },
    readServerInfo: async () => ({ id: 'run1' }),
    readDataSet: reply({ name: 'run1' }),
    info: {
      read: async () => ({ error: (await isAnswered()) ? undefined : new Error('Command timed out') }),
    },
    ask: reply({ replies: [] }),
    listen: () => {
      server.listeners += 1;
      return {
        connect: reply('run1'),
        awaitRedirected: reply(1),
        isDeposed: async () => false,
        isAlive: isAnswered,
        close: () => {},
      };
    },
  } as unknown as SampledNode;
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
  const freeze = (forMs: number) => {
    server.frozenUntilMs = clock.monoMs() + forMs;
    return { fromMs: clock.monoMs(), untilMs: server.frozenUntilMs };
  };
  onTestFinished(() => watch.close());
  return { clock, watch, server, faults, freeze };
}

it('the watch of a server restarts when the server stops replying, and reports no internal error', async () => {
  const { clock, watch, faults, freeze } = await watching();
  freeze(Infinity);
  await clock.advance(6000);
  expect([watch.state, faults]).toEqual(['starting', []]);
});

it.each([2600, 3000, 3500, 4600, 5500, 6000, 6500, 9600, 30_000])(
  'after a stall of %i ms, the watch works again at once, on one new connection, and knows when the stall ended',
  async (stallMs) => {
    const { clock, watch, server, faults, freeze } = await watching();
    const { fromMs, untilMs } = freeze(stallMs);
    await clock.advance(stallMs + 200);
    expect([watch.state, server.listeners, faults]).toEqual(['ok', 2, []]);
    expect(watch.lastStall?.fromMs).toBeLessThanOrEqual(fromMs);
    expect(watch.lastStall?.untilMs).toBeGreaterThanOrEqual(untilMs);
  },
);
