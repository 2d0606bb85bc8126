import { expect, it } from 'vitest';
import { ownerDigest } from '../../../../contract/lock-id.js';
import { lockKeys, prefixPattern } from '../../../../exporter/libraries/patterns.js';
import type { BatchCommand } from '../../../../exporter/redis/connection.js';
import { createCommandQueries } from '../../../../exporter/redis/plain-queries.js';
import { FakeClock } from '../../../support/clocks.js';

/** A server with one lock, 50 ms away, whose clock moves by 7 µs with each command. */
function startServer(
  timeOf = (us: number): unknown => [Buffer.from('1796000000'), Buffer.from(String(us))],
  type = 'string',
) {
  const clock = new FakeClock();
  let serverUs = 0;
  const answers = new Map<unknown, unknown>([
    ['SCAN', [Buffer.from('0'), [Buffer.from('lock:a')]]],
    ['PTTL', 1000],
    ['TYPE', Buffer.from(type)],
    ['GETRANGE', Buffer.from('token')],
  ]);
  const answer = ([name]: BatchCommand) => {
    serverUs += 7;
    return name === 'TIME' ? timeOf(serverUs) : answers.get(name);
  };
  const batch = async (commands: readonly BatchCommand[]) => {
    await clock.advance(50);
    return commands.map(answer);
  };
  return {
    clock,
    queries: createCommandQueries({ batch, connections: () => 1 }, clock, async () => ({
      id: 'run1',
      isCluster: false,
    })),
  };
}

it('the cost of a scan step by plain commands is its server time, without network latency', async () => {
  const { queries } = startServer();
  const reply = await queries.step({ cursor: '0', lockKeys: lockKeys([prefixPattern('lock:')]), count: 10 });
  // Three writes of one, one and two commands, each up to the TIME behind them.
  expect(reply.costUs).toBe(14 + 14 + 21);
});

it('a key query by plain commands returns the server’s time and run id', async () => {
  const { queries } = startServer(() => [Buffer.from('1796000000'), Buffer.from('5')]);
  const reply = await queries.query([Buffer.from('lock:a')]);
  expect(reply).toMatchObject({ serverUs: 1_796_000_000_000_005, serverId: 'run1' });
});

it('when TIME is denied, a key query returns the local time and no server id', async () => {
  const { queries, clock } = startServer(() => new Error('NOPERM this user has no permissions to run TIME'));
  const reply = await queries.query([Buffer.from('lock:a')]);
  expect(reply).toMatchObject({ serverUs: clock.wallMs() * 1000, serverId: null });
});

it('a lock acquired between the TYPE and PTTL commands of a key query is reported as held, with its owner', async () => {
  // Free when its type is read, and held when its expiry is.
  const { queries } = startServer(undefined, 'none');
  const { readings } = await queries.query([Buffer.from('lock:a')]);
  const owner = ownerDigest(Buffer.from('token'));
  expect(readings).toMatchObject([{ state: 'there', leftMs: 1000, type: 'string', owner }]);
});
