import { expect, test } from 'vitest';
import { makeBench } from '../lock-bench.js';

const WATCHED = { leaseMs: 900, watchdog: true } as const;
const LOST_ANSWER = new Error('Connection is closed.');

function reply(text: string): Error {
  const error = new Error(text);
  error.name = 'ReplyError';
  return error;
}

test('the watchdog renews every third of the lease, and keeps the lock until it is released', async () => {
  const { grant, clock, server, log } = makeBench();
  const lease = await grant('lock:a', WATCHED);
  await clock.advance(2950);
  expect(lease.isValid()).toBe(true);
  expect(server.commands.filter((command) => command.startsWith('renew'))).toHaveLength(9);
  expect(log.last('renew')).toMatchObject({ outcome: 'renewed', leaseMs: 900, leftMs: 600, lateMs: 0 });
  await lease.release();
  expect(log.last('release')).toMatchObject({ renewals: 9, lost: false });
  expect(log.last('release').peakUse).toBeCloseTo(1 / 3, 2);
});

test('a watchdog renewal event reports how late the renewal was and how much lease was left', async () => {
  const { grant, clock, log } = makeBench();
  await grant('lock:a', WATCHED);
  await clock.advance(100);
  clock.stall(500);
  await clock.settle();
  await clock.settle();
  expect(log.last('renew')).toMatchObject({ outcome: 'renewed', lateMs: 300, leftMs: 300 });
});

test('the watchdog retries after transient errors, and keeps the lease valid', async () => {
  const { grant, clock, server, log } = makeBench();
  const lease = await grant('lock:a', WATCHED);
  server.fates.push({ kind: 'fail', error: reply('LOADING') }, { kind: 'fail', error: LOST_ANSWER });
  await clock.advance(600);
  expect(log.story).toEqual([
    'acquire acquired',
    'renew error (loading)',
    'renew unknown (connection)',
    'renew renewed',
  ]);
  expect(lease.isValid()).toBe(true);
});

test('the watchdog sends no second renewal while Redis does not reply, and the loss is reported at the deadline', async () => {
  const { grant, clock, server, log } = makeBench();
  const lease = await grant('lock:a', WATCHED);
  const { signal } = lease;
  server.fate = { kind: 'silence' };
  await clock.advance(900);
  expect(server.commands.filter((command) => command.startsWith('renew'))).toHaveLength(1);
  expect(signal.aborted).toBe(true);
  expect(log.story).toEqual(['acquire acquired', 'renew unknown (command_timeout)', 'lost by deadline']);
});

test('a renewal that an outage blocked until the lease ended is reported as an error before the loss, and never sent', async () => {
  const { grant, clock, server, redis, log } = makeBench();
  await grant('lock:a', WATCHED);
  redis.status = 'reconnecting';
  await clock.advance(900);
  expect(log.story).toEqual(['acquire acquired', 'renew error (connection)', 'lost by deadline']);
  expect(log.last('renew')).toMatchObject({ leftMs: 0, lateMs: 600 });
  redis.status = 'ready';
  redis.emit('ready');
  await clock.advance(1000);
  expect(server.commands).toEqual(['acquire lock:a']);
});

test('a renewal that waited for a reconnect reports its times as of the send, not as of its schedule', async () => {
  const { grant, clock, redis, log } = makeBench();
  await grant('lock:a', WATCHED);
  redis.status = 'reconnecting';
  await clock.advance(700);
  redis.status = 'ready';
  redis.emit('ready');
  await clock.settle();
  expect(log.last('renew')).toMatchObject({ outcome: 'renewed', leftMs: 200, lateMs: 400 });
});

test('a renewal still waiting for a reconnect at release is reported as an error, and never sent', async () => {
  const { grant, clock, server, redis, log } = makeBench();
  const lease = await grant('lock:a', WATCHED);
  redis.status = 'reconnecting';
  await clock.advance(400);
  const released = lease.release();
  redis.status = 'ready';
  redis.emit('ready');
  expect(await released).toEqual({ outcome: 'released' });
  expect(log.story).toEqual(['acquire acquired', 'renew error (connection)', 'release released']);
  expect(server.commands).toEqual(['acquire lock:a', 'release lock:a']);
});

test('the watchdog abandons a renewal when its connection closes, and retries on the new connection', async () => {
  const { grant, clock, server, redis, log } = makeBench();
  await grant('lock:a', WATCHED);
  server.fates.push({ kind: 'silence' });
  await clock.advance(310);
  redis.emit('close');
  await clock.advance(200);
  expect(log.story).toEqual(['acquire acquired', 'renew unknown (connection)', 'renew renewed']);
});

test('the watchdog reports a deleted lock as lost, and does not recreate it', async () => {
  const { grant, clock, server, log } = makeBench();
  await grant('lock:a', WATCHED);
  server.delete('lock:a');
  await clock.advance(5000);
  expect(server.leftMs('lock:a')).toBeUndefined();
  expect(log.story).toEqual(['acquire acquired', 'renew expired', 'lost by renew']);
});

test('the watchdog sends nothing and leaves no timer after the release', async () => {
  const { grant, clock, server } = makeBench();
  const lease = await grant('lock:a', WATCHED);
  await clock.advance(400);
  await lease.release();
  const sent = server.commands.length;
  await clock.advance(10_000);
  expect(server.commands).toHaveLength(sent);
  expect(clock.pendingTimers).toBe(0);
});

test('a renewal reply that arrives after the release emits no event, and does not restore the lock', async () => {
  const { grant, clock, server, log } = makeBench();
  const lease = await grant('lock:a', WATCHED);
  server.fates.push({ kind: 'answer', replyMs: 200 });
  await clock.advance(350);
  await lease.release();
  await clock.advance(5000);
  expect(log.story).toEqual(['acquire acquired', 'release released']);
  expect(server.leftMs('lock:a')).toBeUndefined();
});

test.each(['NOPERM this user has no permissions', 'NOAUTH Authentication required'])(
  'the watchdog keeps the lock if the error "%s" ends within the lease',
  async (text) => {
    const { grant, clock, server } = makeBench();
    const lease = await grant('lock:a', WATCHED);
    server.fates.push(...Array(3).fill({ kind: 'fail', error: reply(text) }));
    await clock.advance(2000);
    expect([server.fates, lease.isValid()]).toEqual([[], true]);
  },
);

test('after a lasting NOPERM, the watchdog retries every tenth of the lease, and stops when the lease ends', async () => {
  const { grant, clock, server, log } = makeBench();
  await grant('lock:a', WATCHED);
  server.fate = { kind: 'fail', error: reply('NOPERM this user has no permissions') };
  await clock.advance(5000);
  expect(log.story).toEqual([
    'acquire acquired',
    ...Array(7).fill('renew error (no_permission)'),
    'lost by deadline',
  ]);
});

test('the watchdog waits for an in-flight manual renewal, and schedules its next renewal from it', async () => {
  const { grant, clock, server, log } = makeBench();
  const lease = await grant('lock:a', WATCHED);
  await clock.advance(250);
  server.fates.push({ kind: 'answer', replyMs: 100 });
  const renewed = lease.renew();
  await clock.advance(110);
  expect(await renewed).toEqual({ outcome: 'renewed', remainingMs: 800 });
  await clock.advance(180);
  expect(log.story).toEqual(['acquire acquired', 'renew renewed']);
  await clock.advance(20);
  expect(log.story).toEqual(['acquire acquired', 'renew renewed', 'renew renewed']);
});

test('concurrent renew() calls are sent one after the other', async () => {
  const { grant, clock, server } = makeBench();
  const lease = await grant('lock:a', { leaseMs: 1000 });
  server.fate = { kind: 'answer', replyMs: 100 };
  const both = Promise.all([lease.renew(2000), lease.renew(3000)]);
  await clock.advance(50);
  expect(server.commands).toHaveLength(2);
  await clock.advance(200);
  expect(await both).toMatchObject([{ outcome: 'renewed' }, { outcome: 'renewed' }]);
  expect(server.commands).toHaveLength(3);
});

test('after an event loop stall past the lease, the watchdog reports one loss and sends no renewal', async () => {
  const { grant, clock, log, server } = makeBench();
  await grant('lock:a', WATCHED);
  clock.stall(1500);
  await clock.settle();
  await clock.advance(3000);
  expect(log.story).toEqual(['acquire acquired', 'lost by deadline']);
  expect(server.commands).toEqual(['acquire lock:a']);
});

test('the watchdog renews a 24-hour lease once after 8 hours, without a timer overflow', async () => {
  const { grant, clock, server } = makeBench();
  await grant('lock:a', { leaseMs: 86_400_000, watchdog: true });
  expect(clock.nextTimerInMs).toBeLessThan(86_400_000);
  clock.jumpMono(28_800_000);
  await clock.settle();
  await clock.settle();
  expect(server.commands.filter((command) => command.startsWith('renew'))).toHaveLength(1);
});
