import { expect, it } from 'vitest';
import { StepSize } from '../../../../../exporter/redis/scan.js';
import { KeyspaceView } from '../../../../../exporter/sources/keys/keyspace.js';
import { KeyspacePart } from '../../../../../exporter/sources/keys/known-key.js';
import { runSweep } from '../../../../../exporter/sources/sweep/sweep.js';
import { FakeClock } from '../../../../support/clocks.js';
import { SimulatedRedis, Wire } from '../watch/simulated-redis.js';

it('a scan records for each lock when the command that read it was sent, not when the next one was', async () => {
  const clock = new FakeClock(0, 0);
  const [redis, wire] = [new SimulatedRedis(clock), new Wire(clock)];
  wire.delayMs = 40;
  const view = new KeyspaceView(
    () => 'stock',
    () => {},
  );
  const swept = runSweep('0', {
    step: ({ cursor }) => {
      const name = `lock:stock:${cursor}`;
      redis.take(name, 'token', 60_000);
      const keys = [{ name, reading: redis.read(name) }];
      return wire.answer({
        cursor: cursor === '0' ? '1' : '0',
        serverUs: redis.serverUs,
        costUs: 1,
        found: 1,
        keys,
      });
    },
    view,
    clock,
    part: new KeyspacePart(),
    size: new StepSize(),
    lockKeys: {} as never,
    limits: { deadlineMs: 10_000, maxKeys: 100 },
    signal: new AbortController().signal,
  });
  await clock.advance(100);
  expect(await swept).toMatchObject({ kind: 'done' });
  expect(['lock:stock:0', 'lock:stock:1'].map((name) => view.get(name)?.lastSeen)).toMatchObject([
    { sentMs: 0, monoMs: 40 },
    { sentMs: 40, monoMs: 80 },
  ]);
});
