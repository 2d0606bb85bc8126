import { describe, expect, it } from 'vitest';
import { KeyspaceView } from '../../../../../exporter/sources/keys/keyspace.js';
import { KeyspacePart } from '../../../../../exporter/sources/keys/known-key.js';
import { ChangeReader } from '../../../../../exporter/sources/watch/change-reader.js';
import { FakeClock } from '../../../../support/clocks.js';
import { ObservedEvents } from '../../../../support/observed-events.js';
import { SimulatedRedis, Wire } from './simulated-redis.js';

const KEY = 'lock:stock:1';

/** Redis is watched from 10 ms on. A scan finds a lock before its notification is read, and that read is slow to arrive. */
async function grantsSeen({ scanSentMs }: { scanSentMs: number }) {
  const clock = new FakeClock();
  const startMs = clock.monoMs();
  const redis = new SimulatedRedis(clock);
  const events = new ObservedEvents();
  const view = new KeyspaceView(() => 'stock', events.emit);
  const [messages, commands] = [new Wire(clock), new Wire(clock)];
  commands.delayMs = 40;
  await clock.advance(10);
  const reader = new ChangeReader({
    view,
    clock,
    isNotified: false,
    node: {
      query: async (keys) => {
        await commands.answer(keys);
        const readings = keys.map((key) => redis.read(String(key)));
        return { serverUs: redis.serverUs, serverId: 's', costUs: 0, readings };
      },
    },
    ping: () => messages.answer(true),
    onRead: () => {},
    onBroken: () => expect.unreachable(),
    onInternalError: (error) => expect.unreachable(String(error)),
  });
  redis.onChange = (name) => messages.send(() => reader.changed(name, 'end'));
  await clock.advance(5);
  redis.take(KEY, 'token', 60_000);
  await clock.advance(2);
  const [scanned, reading] = [new KeyspacePart(), redis.read(KEY)];
  if (reading.state !== 'there') throw new Error('the lock is not held');
  scanned.beginRound();
  const time = { monoMs: clock.monoMs(), serverUs: redis.serverUs, sentMs: startMs + scanSentMs };
  view.see(scanned, KEY, reading, time);
  await clock.advance(100);
  reader.close();
  return events.of('acquire').filter(({ source }) => source === 'watch').length;
}

describe('a lock that a scan finds just after the watch has subscribed', () => {
  it('has its grant recorded if the scan was sent after the subscription', async () => {
    expect(await grantsSeen({ scanSentMs: 16 })).toBe(1);
  });

  it('has no grant recorded if the scan was sent before, because the lock may be older', async () => {
    expect(await grantsSeen({ scanSentMs: 9 })).toBe(0);
  });
});
