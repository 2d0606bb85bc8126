import { expect, it, vi } from 'vitest';
import { lockId } from '../../../../contract/lock-id.js';
import type { SweptKey } from '../../../../exporter/sources/client/held-keys.js';
import type { BatchFacts } from '../../../../exporter/sources/client/read-batch.js';
import { freedByPerson } from '../../../../exporter/store/losses/freed-by-person.js';
import type { FakeClock } from '../../../support/clocks.js';
import { readSeries } from '../metrics/page-reader.js';
import { acquired, HOLD, lost } from '../sources/client/events.js';
import { makeStore } from './make-store.js';

const WINDOW_MS = 60_000;
const SERIES = 'redis_lock_hot_attempts{store="orders",resource="stock",lock="0123456789abcdef"}';

function rethrow(error: unknown): void {
  throw error;
}

/** A store whose ticks come when the test says so. */
function makeBench(sampledKeys: () => SweptKey[] = () => [], onInternalError = rethrow, argv: string[] = []) {
  const { clock, metrics, store, answers, lines, sampled } = makeStore({
    sampledKeys,
    onInternalError,
    argv,
  });
  const warnings = () => lines.filter(({ level }) => level === 'warn').map(({ msg }) => msg);
  const batchOf = (closing: boolean): BatchFacts => {
    const about = {
      app: 'shop',
      instance: 'i',
      startedAtMs: 1,
      sentAtMs: 1,
      serverId: 's1',
      commandTimeoutMs: 1000,
      eventsLost: false,
      closing,
    };
    return { ...about, producer: 'p', seq: 1, receivedMonoMs: clock.monoMs() };
  };
  const acquire = (attempts: number, change = {}, closing = false) => {
    const batch = batchOf(closing);
    store.clientEvents.applyEvents([acquired({ attempts, ...change })], batch);
    store.clientEvents.heartbeat(batch);
  };
  /** Holds that are lost in one batch. */
  const loseMany = (count: number) => {
    const batch = batchOf(false);
    for (let n = 0; n < count; n += 1) {
      const hold = { owner: String(n).padStart(16, '0'), fence: n + 1 };
      store.clientEvents.applyEvents([acquired(hold)], batch);
      store.clientEvents.applyEvents([lost(hold)], batch);
    }
  };
  const shown = async () => (await readSeries(metrics)).get(SERIES);
  const lose = () => store.clientEvents.applyEvents([lost({})], batchOf(false));
  return { clock, batchOf, store, acquire, lose, loseMany, shown, warnings, metrics, answers, sampled };
}

it('publishes a hot-lock window at the next tick when an incoming event has already closed it', async () => {
  const { clock, store, acquire, shown } = makeBench();
  acquire(7);
  await clock.advance(WINDOW_MS + 500);
  acquire(1);
  expect(await shown()).toBeUndefined();
  store.tick();
  expect(await shown()).toBe(7);
});

it('publishes a hot-lock window at once when an API query closes it before the next tick', async () => {
  const { answers, clock, acquire, shown } = makeBench();
  acquire(7);
  await clock.advance(WINDOW_MS + 500);
  expect(answers.hot(10)).toMatchObject({ windowComplete: true, attempts: 7 });
  expect(await shown()).toBe(7);
});

it('/metrics and the API list the same hot locks as soon as the load moves to other locks', async () => {
  const { answers, clock, acquire, metrics } = makeBench();
  const lockOf = (n: number) => String(n).padStart(16, '0');
  for (const first of [0, 20]) {
    for (let n = first; n < first + 12; n += 1) acquire(50 + n, { lock: lockOf(n), owner: lockOf(n) });
    await clock.advance(WINDOW_MS);
    const answer = answers.hot(10).locks.map(({ lock, attempts }) => [lock, attempts]);
    const series = [...(await readSeries(metrics))].flatMap(([name, value]) => {
      const lock = /^redis_lock_hot_attempts{.*lock="(\w+)"}/.exec(name)?.[1];
      return lock === undefined ? [] : [[lock, value]];
    });
    expect(answer).toHaveLength(10);
    expect(series).toEqual(expect.arrayContaining(answer));
    expect(series).toHaveLength(10);
  }
});

it('the tick publishes a finished hot-lock window, and keeps it until the next window ends', async () => {
  const { clock, store, acquire, shown } = makeBench();
  acquire(7);
  await clock.advance(WINDOW_MS);
  store.tick();
  expect(await shown()).toBe(7);
  acquire(3);
  store.tick();
  expect(await shown()).toBe(7);
  await clock.advance(WINDOW_MS);
  store.tick();
  expect(await shown()).toBe(3);
});

const GRANT_US = 1_796_000_000_000_000;
const LEASE_MS = 60_000;
const SAMPLE_MS = 10_000;

/**
 * What is found in five samples of a key whose client said goodbye without a release. @param riseMs of its expiry, from one
 * sample to the next, by Redis's clock
 */
async function findOfLeftKey(riseMs: number, betweenSamples: (clock: FakeClock) => void): Promise<string[]> {
  let sample = 0;
  const { answers, sampled, clock, store, acquire } = makeBench(() => {
    const aheadMs = LEASE_MS + sample * riseMs;
    const seen = { lastSeenUs: GRANT_US + sample * SAMPLE_MS * 1000, expiresUs: GRANT_US + aheadMs * 1000 };
    return [
      {
        resource: 'stock',
        reports: 'unknown' as const,
        owner: HOLD.owner,
        leftMs: aheadMs - sample * SAMPLE_MS,
        ...seen,
      },
    ];
  });
  acquire(1, { serverUs: GRANT_US, leaseMs: LEASE_MS }, true);
  for (sample = 0; sample < 5; sample += 1) {
    sampled();
    for (let second = 0; second < SAMPLE_MS / 1000; second += 1) {
      await clock.advance(1000);
      store.tick();
    }
    betweenSamples(clock);
  }
  return answers.findings().findings.map(({ kind }) => kind);
}

it('reports no zombie renewal for a key left by a closed client when only the exporter’s wall clock jumps', async () => {
  expect(await findOfLeftKey(0, (clock) => clock.jumpWall(60_000))).toEqual([]);
});

it('reports a zombie renewal when a closed client’s key keeps being extended, even if the wall clock is set back', async () => {
  const found = await findOfLeftKey(20_000, (clock) => clock.jumpWall(-20_000));
  expect(found).toEqual(['zombie_renewal']);
});

it('logs only 20 findings in a minute, and warns about the omitted ones at the first tick after that minute', async () => {
  const { clock, store, loseMany, warnings } = makeBench();
  loseMany(21);
  await clock.advance(59_000);
  store.tick();
  expect(warnings()).toHaveLength(20);
  await clock.advance(1000);
  store.tick();
  expect(warnings().slice(20)).toEqual(['further findings were not logged; /api/v1/findings has them']);
});

it('on shutdown, warns that some findings were omitted from the log by its rate limit', () => {
  const { store, loseMany, warnings } = makeBench();
  loseMany(21);
  store.freeze();
  expect(warnings().slice(20)).toEqual(['further findings were not logged, and are forgotten']);
});

it('shows the loss of a manually released lock in its timeline and as a finding, but does not count it', async () => {
  const { answers, store, acquire, lose, loseMany, metrics, warnings } = makeBench();
  acquire(1);
  expect([freedByPerson(store.state, HOLD.owner), freedByPerson(store.state, 'ffffffffffffffff')]).toEqual([
    expect.objectContaining({ lock: HOLD.lock }),
    undefined,
  ]);
  lose();
  const losses = async () =>
    [...(await readSeries(metrics))].filter(([name, value]) => name.includes('lost_total') && value > 0);
  expect([await losses(), answers.findings().findings.length, warnings().length]).toEqual([[], 1, 1]);
  expect(answers.timeline(HOLD.lock).entries).toMatchObject([
    { kind: 'acquire' },
    { kind: 'release', app: 'a person' },
    { kind: 'lost' },
  ]);
  loseMany(1);
  expect(await losses()).not.toEqual([]);
});

it('places a finding in the timeline right after the event that caused it, before the rest of the batch', () => {
  const { answers, store, batchOf } = makeBench();
  const grant = (n: number, fence: number) =>
    acquired({ owner: String(n).repeat(16), serverUs: n * 1000, fence });
  store.clientEvents.applyEvents([grant(1, 5), grant(2, 4), grant(3, 6)], batchOf(false));
  const kinds = answers.timeline(HOLD.lock).entries.map(({ kind }) => kind);
  expect(kinds).toEqual(['acquire', 'acquire', 'fence_regression', 'acquire']);
});

it('still applies the rest of a batch when one event throws an internal error', () => {
  const faults: unknown[] = [];
  const { store, batchOf, metrics } = makeBench(
    () => [],
    (error) => void faults.push(error),
  );
  const bug = new Error('bug');
  const record = vi.spyOn(metrics, 'recordEvent').mockImplementationOnce(() => rethrow(bug));
  store.clientEvents.applyEvents([acquired({}), acquired({ owner: '2'.repeat(16) })], batchOf(false));
  expect(faults).toEqual([bug]);
  expect(record).toHaveBeenCalledTimes(2);
  expect(store.state.ledger.size().holds).toBe(2);
});

it('applies a --resource-rule for an exact key to client events that carry the resource default', async () => {
  const { acquire, metrics } = makeBench(undefined, rethrow, ['--resource-rule', 'lock:payroll=salaries']);
  acquire(1, { resource: 'default', lock: lockId('orders', 'lock:payroll') });
  const calls = [...(await readSeries(metrics))].filter(
    ([name, count]) => name.includes('acquire_total') && count > 0,
  );
  expect(calls).toEqual([[expect.stringContaining('resource="salaries"'), 1]]);
});
