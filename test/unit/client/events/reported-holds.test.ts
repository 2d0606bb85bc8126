import { expect, test, vi } from 'vitest';
import { makeBench } from '../lock-bench.js';

const [OLD, NEW] = ['a'.repeat(40), 'b'.repeat(40)];

test.each([
  ['the old master, if the new one finds the key', 2, OLD],
  ['the new master, if the first send was lost', 1, undefined],
])('the grant of an acquire that is resent after a failover belongs to %s', async (_, sends, serverId) => {
  const { clock, log, redis, grant } = makeBench({
    wrapScripts: (scripts) => ({
      ...scripts,
      acquire: async (connection, args) => {
        if (sends === 2) await scripts.acquire(connection, args);
        Object.assign(redis, { info: async () => `run_id:${NEW}\r\n` });
        redis.emit('close');
        redis.emit('ready');
        return scripts.acquire(connection, args);
      },
    }),
  });
  await clock.advance(1);
  await grant();
  expect(log.source?.server().id).toBe(NEW);
  expect(log.last('acquire').serverId).toBe(serverId);
  expect([...(log.source?.holds() ?? [])].map((hold) => hold.serverId)).toEqual([serverId]);
});

test.each([
  ['stays listed until its time limit', 0, 1],
  ['is taken off the exporter’s list when a stall stretches its time limit', 4000, 0],
])('a hold whose release has no reply %s', async (_, stallMs, listed) => {
  const { clock, server, log, grant } = makeBench();
  const lease = await grant();
  server.fate = { kind: 'silence' };
  const releasing = lease.release();
  clock.stall(stallMs);
  await clock.advance(500);
  expect([...(log.source?.holds() ?? [])]).toHaveLength(listed);
  await clock.advance(500);
  expect(await releasing).toMatchObject({ outcome: 'unknown' });
  expect(log.resentHolds).toBe(1 - listed);
});

test.each([
  ['asks again after a timeout', ['Command timed out'], NEW, 2],
  ['gives up after four timeouts', Array(9).fill('Command timed out'), undefined, 4],
  ['does not ask again after a refusal', ['NOPERM'], undefined, 1],
])('a client that needs the id of its server %s', async (_, errors, id, calls) => {
  const { clock, log, redis } = makeBench();
  const info = vi.fn(async () => `run_id:${NEW}\r\n`);
  for (const error of errors) info.mockRejectedValueOnce(new Error(error));
  Object.assign(redis, { info }).emit('close');
  redis.emit('ready');
  await clock.advance(1);
  expect(log.source?.server().id).toBe(id);
  expect(info).toHaveBeenCalledTimes(calls);
});
