import { expect, it } from 'vitest';
import { MeteredCommands } from '../../../../exporter/redis/metered-commands.js';
import { FakeClock } from '../../../support/clocks.js';

const COMMAND_US = 400;
const ROUND_TRIP_MS = 2;

/** Commands to a server that is 2 ms away and takes 400 µs for each. */
function startServer(time: (nowUs: number) => unknown) {
  const clock = new FakeClock();
  let nowUs = 1_796_000_000_000_000;
  return new MeteredCommands(
    {
      batch: async (commands) => {
        await clock.advance(ROUND_TRIP_MS);
        return commands.map(([name]) => {
          if (name === 'TIME') return time(nowUs);
          nowUs += COMMAND_US;
          return name;
        });
      },
    },
    clock,
  );
}

it('the measured cost of Redis commands adds up their server time, and excludes network latency', async () => {
  const commands = startServer((nowUs) => [String(Math.floor(nowUs / 1e6)), String(nowUs % 1e6)]);
  expect(await commands.send([['EVALSHA']])).toMatchObject({ replies: ['EVALSHA'], isServerTime: true });
  expect(commands.costUs).toBe(COMMAND_US);
  await commands.send([['SCAN']]);
  expect(commands.costUs).toBe(2 * COMMAND_US);
});

it('the measured cost of Redis commands falls back to the round-trip time when TIME is denied', async () => {
  const commands = startServer(
    () => new Error('NOPERM this user has no permissions to run the time command'),
  );
  expect(await commands.send([['PTTL']])).toMatchObject({ replies: ['PTTL'], isServerTime: false });
  expect(commands.costUs).toBe(ROUND_TRIP_MS * 1000);
});
