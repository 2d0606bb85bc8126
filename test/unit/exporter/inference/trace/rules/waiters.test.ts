import { expect, it } from 'vitest';
import { A, B, START_US, tracing, unitOf } from './stream.js';

const HOLDER = '285475da-9152-4c83-822a-67ee2f116a79:1';
const WAITER = '7806549f-9e3a-4ff6-9c70-e77142509bab:2';
const CHANNEL = 'redisson_lock__channel:{k}';
const GRANT = `0 1 evalsha t 1 k 30000 ${HOLDER} | exists k | hincrby k ${HOLDER} 1 | pexpire k 30000`;
const ask = (ms: number) => `${ms} 2 evalsha t 1 k 30000 ${WAITER} | exists k | hexists k ${WAITER} | pttl k`;
const LISTENS = [ask(100), `105 3 subscribe ${CHANNEL}`, ask(110)];

/** The waiters at this time, while a watchdog renews the lock every 10 s. */
function waitersAt(ms: number, lines: readonly string[], grant = GRANT) {
  const { tracer } = tracing();
  const renewals = Array.from(
    { length: grant === GRANT ? Math.floor(ms / 10_000) : 0 },
    (_, n) => `${(n + 1) * 10_000} 1 evalsha r 1 k 30000 ${HOLDER} | hexists k ${HOLDER} | pexpire k 30000`,
  );
  for (const unit of [grant, ...lines, ...renewals].map(unitOf).sort((a, b) => a.atUs - b.atUs))
    tracer.apply(unit);
  tracer.tick(START_US + ms * 1000);
  return tracer.partiesOf({ db: 0, key: 'k' })?.waiters;
}

it('the tracer lists a subscribed Redisson waiter with its address as long as it retries at the end of each lease', () => {
  expect(waitersAt(70_000, [...LISTENS, ask(30_005), ask(60_005)])).toMatchObject([
    { address: '10.0.0.1:2', ownerInfo: { thread: '2' }, waitedMs: 69_900, isBlocked: true },
  ]);
});

it('the tracer drops a Redisson waiter that has unsubscribed or stopped retrying', () => {
  expect(waitersAt(6000, [...LISTENS, `5000 3 unsubscribe ${CHANNEL}`])).toEqual([]);
  expect(waitersAt(36_000, LISTENS)).toEqual([]);
});

it('the tracer recognises a Redisson waiter that subscribed before MONITOR started by its retry at the end of the lease', () => {
  expect(waitersAt(45_000, [ask(12_000), ask(40_010)])).toMatchObject([{ isBlocked: true }]);
  expect(waitersAt(45_000, [ask(12_000), ask(43_000)])).toEqual([]);
});

it('the tracer marks a subscribed Redisson waiter as blocked, but not a thread that only retries occasionally', () => {
  const tries = [5000, 10_000, 15_000].map(ask);
  const other = LISTENS.map((line) => line.replaceAll(WAITER, `${WAITER}0`));
  const waiters = waitersAt(16_000, [...other, ...tries]);
  expect(waiters?.map(({ ownerInfo, isBlocked }) => [ownerInfo?.thread, isBlocked])).toEqual([
    ['20', true],
    ['2', false],
  ]);
});

it('the tracer lists a polling caller as a waiter, but not a caller that tried only once', () => {
  const [grant, poll] = [`0 1 set k ${A} NX PX 60000`, (ms: number) => `${ms} 2 set k ${B} NX PX 60000`];
  expect(waitersAt(7200, [7000, 7100].map(poll), grant)).toMatchObject([
    { address: '10.0.0.1:2', isBlocked: false },
  ]);
  expect(waitersAt(7200, [poll(7100)], grant)).toEqual([]);
});
