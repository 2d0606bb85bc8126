import { expect, it } from 'vitest';
import type { RedisReason } from '../../../../../contract/wire/outcomes.js';
import { lockKeys, prefixPattern } from '../../../../../exporter/libraries/patterns.js';
import type { SampleRedis } from '../../../../../exporter/redis/connection.js';
import { singleServer } from '../../../../../exporter/redis/deployment.js';
import { DutyBudget } from '../../../../../exporter/redis/duty-budget.js';
import { StepFailure } from '../../../../../exporter/redis/errors.js';
import type { Queries, StepReply } from '../../../../../exporter/redis/queries.js';
import { KeyspaceView } from '../../../../../exporter/sources/keys/keyspace.js';
import type { Schedule } from '../../../../../exporter/sources/schedule.js';
import { KeyspaceSource } from '../../../../../exporter/sources/sweep/keyspace-source.js';
import { Sampler, type SamplerOptions } from '../../../../../exporter/sources/sweep/sampler.js';
import { RecordedSamples } from '../../../../redis/exporter/sources/sweep/recorded-samples.js';
import { FakeClock } from '../../../../support/clocks.js';
import { live, UNWATCHED } from '../../../../support/sampled-keys.js';

const EMPTY: StepReply = {
  cursor: '0',
  serverUs: 1,
  costUs: 10,
  found: 0,
  keys: [],
};
const ONE_LOCK: StepReply = { ...EMPTY, found: 1, keys: [{ name: 'lock:a', reading: live(5) }] };

function make(step: Queries['step'], options: Partial<SamplerOptions> & { classify?: () => string } = {}) {
  const clock = new FakeClock();
  const records = new RecordedSamples();
  const faults: unknown[] = [];
  const redis = {
    errorReason: () => undefined,
    keepOpen: () => () => {},
    explain: (reason: RedisReason) => reason,
    untilReady: async () => {},
    onReady() {},
    connections: () => 1,
    batch: async () => [],
    close() {},
    reconnects: 0,
    reconnect() {
      this.reconnects += 1;
    },
  };
  const query = async () => ({ serverUs: 1, serverId: null, readings: [], costUs: 0 });
  const ask = async () => ({ replies: [], costUs: 0 });
  const readDataSet = async () => ({
    name: 'data',
    countsFlushes: true,
    fullFlushes: 0,
    flushes: 0,
    keys: 0,
    evicted: 0,
    connection: 1,
  });
  const { classify = () => 'r', ...rest } = options;
  const source = new KeyspaceSource({
    deployment: singleServer({
      name: 'only',
      redis: redis as unknown as SampleRedis,
      step,
      query,
      ask,
      readDataSet,
      ...UNWATCHED,
    }),
    view: new KeyspaceView(classify, () => {}),
    lockKeys: lockKeys([prefixPattern('lock:')]),
    duty: new DutyBudget(0.01),
    limits: { deadlineMs: 10_000, maxKeys: 1000 },
    clock,
  });
  const schedule = (): Schedule => ({ msToNext: () => 15_000, stop() {} });
  const sampler = new Sampler({
    store: 's',
    source,
    onReady() {},
    schedule,
    deadlineMs: 10_000,
    clock,
    port: records,
    onInternalError: (error) => faults.push(error),
    ...rest,
  });
  return { sampler, records, clock, redis, faults };
}

it('the sampler reports the status starting until its first sample', async () => {
  const { sampler, records } = make(async () => EMPTY);
  sampler.start();
  expect([records.up, sampler.state().status]).toEqual(['starting', 'starting']);
  await sampler.tick();
  expect([records.up, sampler.state().status]).toEqual(['ok', 'ok']);
});

it('the sampler withdraws a sample as stale when no newer one replaces it', async () => {
  const { sampler, records, clock } = make(async () => EMPTY);
  sampler.start();
  await sampler.tick();
  await clock.advance(40_000);
  expect(records.up).toBe('ok');
  await clock.advance(40_000);
  expect([records.up, sampler.state()]).toMatchObject(['stale', { status: 'stale', reason: 'stale' }]);
  await sampler.tick();
  expect(sampler.state().status).toBe('ok');
});

it('the sampler keeps its last sample valid while the budget of Redis time delays the next one', async () => {
  const { sampler, records, clock } = make(async () => ({ ...EMPTY, costUs: 1_000_000 }));
  sampler.start();
  await sampler.tick();
  await clock.advance(99_000);
  await sampler.tick();
  expect([records.up, records.samples.length, records.skipped]).toEqual(['ok', 1, ['busy', 'duty']]);
  await clock.advance(2000);
  await sampler.tick();
  expect(records.samples.length).toBe(2);
});

it('the sampler publishes no partial result when a sweep fails midway', async () => {
  const { sampler, records } = make(async ({ cursor }) => {
    if (cursor === '7') throw new StepFailure('loading');
    return { ...ONE_LOCK, cursor: '7' };
  });
  await sampler.tick();
  expect([records.samples.length, records.up, sampler.find(undefined, 10_000).locks]).toEqual([
    0,
    'loading',
    [],
  ]);
});

it('the sampler reconnects after a command timeout', async () => {
  const { sampler, redis } = make(() => Promise.reject(new StepFailure('command_timeout')));
  await sampler.tick();
  expect(redis.reconnects).toBe(1);
});

it('a sweep continues after an empty SCAN reply until the cursor is 0', async () => {
  const cursors = ['5', '9', '0'];
  const { sampler } = make(async () => ({ ...EMPTY, cursor: cursors.shift() ?? '0' }));
  await sampler.tick();
  expect(sampler.state().last?.steps).toBe(3);
});

it('a sweep stops at its deadline, and the next sweep resumes from the same cursor', async () => {
  const asked: string[] = [];
  const { sampler, records, clock } = make(async ({ cursor }) => {
    asked.push(cursor);
    clock.jumpMono(6000);
    return { ...EMPTY, cursor: cursor === '22' ? '0' : cursor === '11' ? '22' : '11' };
  });
  await sampler.tick();
  await sampler.tick();
  expect(asked).toEqual(['0', '11', '22']);
  expect(records.samples.map(({ truncated }) => truncated)).toEqual([true, true]);
  await sampler.tick();
  expect(asked.at(3)).toBe('0');
});

it('stopping the sampler aborts the running sweep between two steps, and publishes nothing', async () => {
  let steps = 0;
  const { sampler, records } = make(async () => {
    steps += 1;
    await new Promise((resolve) => setImmediate(resolve));
    return { ...EMPTY, cursor: '1' };
  });
  const sweep = sampler.tick();
  await sampler.stop();
  await sweep;
  expect([steps <= 2, records.samples.length, sampler.state().status]).toEqual([true, 0, 'stopped']);
  await sampler.tick();
  expect(steps).toBeLessThanOrEqual(2);
});

it('the sampler calls onChange only when its status changes, not after every sweep', async () => {
  const seen: string[] = [];
  let failing = false;
  const step: Queries['step'] = async () => {
    if (failing) throw new StepFailure('loading');
    return EMPTY;
  };
  const { sampler, clock } = make(step, { onChange: ({ status }) => seen.push(status) });
  for (const next of [false, false, true, true, false]) {
    failing = next;
    await sampler.tick();
    await clock.advance(10);
  }
  expect(seen).toEqual(['ok', 'failed', 'ok']);
});

it('an internal error is reported and fails one sample with reason other, and the next sample succeeds', async () => {
  let fault: Error | undefined = new Error('classifier');
  const classify = () => {
    if (fault !== undefined) throw fault;
    return 'r';
  };
  const { sampler, records, faults, clock } = make(async () => ONE_LOCK, { classify });
  sampler.start();
  await sampler.tick();
  expect([records.up, records.errors, faults]).toEqual(['other', ['other'], [fault]]);
  fault = undefined;
  await clock.advance(1000);
  await sampler.tick();
  expect([records.up, sampler.state().failedLooks]).toEqual(['ok', 1]);
});

it('the sampler leaves no scan step in flight after an internal error', async () => {
  let under = 0;
  const { sampler, faults } = make(
    async ({ cursor }) => {
      if (cursor === '0') return { ...ONE_LOCK, cursor: '7' };
      under += 1;
      await new Promise((resolve) => setImmediate(resolve));
      under -= 1;
      throw new StepFailure('connection');
    },
    {
      classify: () => {
        throw new Error('classifier');
      },
    },
  );
  await sampler.tick();
  await sampler.stop();
  expect([under, faults.length]).toEqual([0, 1]);
});

it.each(['publishSample', 'withdrawSample', 'sampleError'] as const)(
  'the sampler reports an exception from its consumer’s %s, and recovers on the next sample',
  async (method) => {
    const port = new RecordedSamples();
    const broken = new Error('port');
    let reason: 'loading' | undefined = method === 'publishSample' ? undefined : 'loading';
    const { sampler, faults, clock } = make(
      async () => {
        if (reason !== undefined) throw new StepFailure(reason);
        return EMPTY;
      },
      { port },
    );
    Object.defineProperty(port, method, {
      configurable: true,
      value: () => {
        throw broken;
      },
    });
    await sampler.tick();
    expect(faults[0]).toBe(broken);
    expect(sampler.state().status).toBe('failed');
    Reflect.deleteProperty(port, method);
    reason = undefined;
    await clock.advance(1000);
    await sampler.tick();
    expect(sampler.state().status).toBe('ok');
  },
);
