// Work that hangs under our lock client, with the real client and exporters in virtual time.
import { describe, expect, it } from 'vitest';
import type { AcquireOptions } from '../../../../client/index.js';
import { Pod } from '../../../proofs/pod.js';
import { ourClient } from '../../../simulation/apps/our-client.js';
import { Chance } from '../../../simulation/chance.js';
import { MINUTE, SECOND, VirtualClock } from '../../../simulation/clock.js';
import { SimulatedExporter } from '../../../simulation/exporter.js';
import { Network } from '../../../simulation/redis/network.js';
import { ModelRedis } from '../../../simulation/redis/server.js';

const DAY = 24 * 60 * MINUTE;
const SIDECAR = ['--sample-mode', 'held'];
const LEADER = { leaseMs: 10_000, watchdog: true, maxHoldMs: 1e10 };

function startWorld(policy = '', { discovers = false } = {}) {
  const clock = new VirtualClock();
  const server = new ModelRedis(clock, ourClient('heard').scripts);
  const network = new Network(server);
  const errors = network.modelErrors;
  let count = 0;
  const pass = async (ms: number) => {
    await clock.runUntil(clock.monoMs() + ms);
    expect(errors).toEqual([]);
  };
  const startExporter = async (flags: readonly string[] = []) => {
    const exporter = new SimulatedExporter({
      clock,
      network,
      flags: [...flags, '--config', 'settings.yml'],
      settingsFile: `reveal-keys: true\ndiscover: ${discovers}\n${policy && `resources: { report: { ${policy} } }`}`,
      chance: new Chance(`exporter ${count++}`),
      onLog() {},
      onInternalError: (error) => errors.push(error),
    });
    await exporter.start();
    await pass(5 * SECOND);
    return exporter;
  };
  const startPod = (exporterOf: () => SimulatedExporter) => {
    const name = `10.1.0.${count++}`;
    const pod = new Pod({
      name,
      server,
      chance: new Chance(name),
      report: (body) => exporterOf().receive(body),
    });
    const begin = (key: string, workMs: number, options: AcquireOptions = {}) =>
      void pod.client.withLock(key, options, () => pod.process.sleep(workMs));
    const run = async (times: number, keyOf: (run: number) => string, options: AcquireOptions = {}) => {
      for (let run = 0; run < times; run += 1) {
        begin(keyOf(run), SECOND, options);
        await pass(3 * SECOND + (options.holdAtLeastMs ?? 0));
      }
    };
    return { client: pod.client, begin, run };
  };
  return { pass, startExporter, startPod };
}

async function oneService(policy = '', flags: readonly string[] = []) {
  const world = startWorld(policy);
  const exporter = await world.startExporter(flags);
  return { ...world, exporter, ...world.startPod(() => exporter) };
}

/** The hung locks in an exporter's status, and their number in the gauge that opens the ticket. */
async function hangsAt(exporter: SimulatedExporter) {
  const gauges = (await exporter.scrape()).matchAll(/^redis_lock_troubled_keys\{.*\} (\d+)$/gm);
  return {
    status: exporter
      .answers()
      .verdict()
      .troubles.map(({ held }) => held?.key),
    ticket: [...gauges].reduce((sum, [, value]) => sum + Number(value), 0),
  };
}

const NONE = { status: [], ticket: 0 };
const KEYS = {
  'a key with an id': (run: number) => `lock:report:${run}`,
  'a fixed name': () => 'lock:report:all',
  'a key with an id outside lock:': (run: number) => `report:${run}`,
  'a fixed name outside lock:': () => 'report:all',
};
const CALLS = [
  { policy: '', options: {} },
  { policy: 'kind: cron', options: { holdAtLeastMs: 30_000 } },
  { policy: 'kind: try', options: { maxHoldMs: DAY / 2 } },
];

describe.each([
  { layout: 'one exporter', flags: [] },
  { layout: 'a sidecar', flags: SIDECAR },
])('work that hangs, with $layout', ({ flags }) => {
  describe.each(Object.entries(KEYS))('on %s', (_, keyOf) => {
    it.each(CALLS)('gets its ticket after a minute, from 18 runs on ($policy, $options)', async (call) => {
      const { exporter, run, begin, pass } = await oneService(call.policy, flags);
      await run(18, keyOf, call.options);
      begin(keyOf(99), DAY, call.options);
      await pass(55 * SECOND);
      expect(await hangsAt(exporter)).toEqual(NONE);
      await pass(40 * SECOND);
      expect(await hangsAt(exporter)).toEqual({ status: [keyOf(99)], ticket: 1 });
    });

    it('shows after a minute from three runs on, and gets its ticket after half an hour', async () => {
      const { exporter, run, begin, pass } = await oneService('', flags);
      await run(3, keyOf);
      begin(keyOf(99), DAY);
      await pass(65 * SECOND);
      expect(await hangsAt(exporter)).toEqual({ status: [keyOf(99)], ticket: 0 });
      await pass(28 * MINUTE);
      expect(await hangsAt(exporter)).toEqual({ status: [keyOf(99)], ticket: 0 });
      await pass(2 * MINUTE);
      expect(await hangsAt(exporter)).toEqual({ status: [keyOf(99)], ticket: 1 });
    });
  });

  it('includes a lease that is never released, and names its key and holder', async () => {
    const { exporter, run, client, pass } = await oneService('', flags);
    await run(18, (at) => `report:${at}`);
    void client.acquire('report:99', {});
    await pass(95 * SECOND);
    const { troubles, answer } = exporter.answers().verdict();
    expect(answer).toBe('trouble');
    expect(troubles).toMatchObject([{ kind: 'stuck', held: { key: 'report:99', app: expect.any(String) } }]);
    expect(exporter.answers().resources().resources[0]?.oldestHoldMs).toBeGreaterThan(MINUTE);
    for (const query of [{ limit: 5 }, { keys: [Buffer.from('report:99')] }])
      expect(exporter.answers().locks(query)).toMatchObject({
        matching: 1,
        locks: [{ key: 'report:99', troubles: ['stuck'] }],
      });
  });

  it('includes a long fixed lease', async () => {
    const { exporter, run, begin, pass } = await oneService('', flags);
    await run(18, (at) => `report:${at}`);
    begin('report:99', DAY, { leaseMs: 60 * MINUTE });
    await pass(95 * SECOND);
    expect(await hangsAt(exporter)).toEqual({ status: ['report:99'], ticket: 1 });
  });

  it('gets its ticket after 30 leases without any run, unless its name is fixed or its limit was chosen', async () => {
    const { exporter, begin, pass } = await oneService('', flags);
    begin('report:1', DAY);
    begin('backup:all', DAY);
    begin('export:1', DAY, { maxHoldMs: DAY / 2 });
    await pass(14 * MINUTE);
    expect(await hangsAt(exporter)).toEqual(NONE);
    await pass(2 * MINUTE);
    expect(await hangsAt(exporter)).toEqual({ status: ['report:1'], ticket: 1 });
  });

  it('is judged by its hold-limit alone', async () => {
    const { exporter, run, begin, pass } = await oneService('hold-limit: 3m', flags);
    await run(18, () => 'report:all');
    begin('report:all', DAY);
    await pass(170 * SECOND);
    expect(await hangsAt(exporter)).toEqual(NONE);
    await pass(45 * SECOND);
    expect(await hangsAt(exporter)).toEqual({ status: ['report:all'], ticket: 1 });
  });

  it('gets no early ticket in a job with few runs, beside a frequent job of its resource', async () => {
    const { exporter, run, begin, pass } = await oneService('kind: cron', flags);
    await run(20, () => 'report:often');
    await run(9, () => 'report:rare');
    begin('report:rare', 10 * MINUTE, { leaseMs: 10_000, watchdog: true });
    await pass(9.5 * MINUTE);
    expect(await hangsAt(exporter)).toEqual({ status: ['report:rare'], ticket: 0 });
    await pass(MINUTE);
    expect(await hangsAt(exporter)).toEqual(NONE);
  });

  it.each([
    { key: 'report:all', policy: 'kind: leader', options: {} },
    { key: 'report:all', policy: '', options: LEADER },
    { key: 'lock:report:all', policy: '', options: LEADER },
    { key: 'report:leader', policy: '', options: { leaseMs: 10_000, watchdog: true } },
  ])('is never a leader, even after a deploy gave it short terms ($key, $policy)', async (leader) => {
    const { exporter, begin, pass } = await oneService(leader.policy, flags);
    for (const termMs of [12_000, 12_000, 12_000, 12_000]) {
      begin(leader.key, termMs, leader.options);
      await pass(termMs + SECOND);
    }
    begin(leader.key, DAY, leader.options);
    await pass(32 * MINUTE);
    expect(await hangsAt(exporter)).toEqual(NONE);
  });
});

describe('work that hangs in a pod whose sidecar is new', () => {
  it.each(CALLS.slice(0, 2))(
    'is judged by the runs that the central exporter saw ($policy)',
    async (call) => {
      const { startExporter, startPod, pass } = startWorld(call.policy);
      const [central, old] = [await startExporter(), await startExporter(SIDECAR)];
      const earlier = startPod(() => old);
      await earlier.run(18, () => 'lock:report:often', call.options);
      await earlier.run(3, () => 'lock:report:rare', call.options);
      const sidecar = await startExporter(SIDECAR);
      const { begin } = startPod(() => sidecar);
      for (const key of ['lock:report:often', 'lock:report:rare']) begin(key, DAY, call.options);
      await pass(95 * SECOND);
      expect(await hangsAt(sidecar)).toEqual(NONE);
      expect(await hangsAt(central)).toEqual({
        status: [expect.stringContaining('lock:report:')],
        ticket: 1,
      });
      await pass(30 * MINUTE);
      expect(await hangsAt(central)).toMatchObject({ ticket: 2 });
    },
  );
});

describe('work with a minimum hold, whose key the exporter discovers after a release', () => {
  it('is judged by the length of its runs, and not by how long its key stayed', async () => {
    const { startExporter, startPod, pass } = startWorld('kind: cron', { discovers: true });
    const exporter = await startExporter();
    const { run, begin } = startPod(() => exporter);
    const options = { holdAtLeastMs: 30_000 };
    await run(18, () => 'report:all', options);
    begin('report:all', DAY, options);
    await pass(95 * SECOND);
    expect(await hangsAt(exporter)).toEqual({ status: ['report:all'], ticket: 1 });
  });
});

describe('work that hangs while its exporter restarts', () => {
  it.each([
    ['one exporter', false],
    ['the central exporter beside a sidecar', true],
  ])('is marked on each of eight equal locks after two restarts of %s', async (_, hasSidecar) => {
    const { startExporter, startPod, pass } = startWorld();
    const sidecar = hasSidecar ? await startExporter(SIDECAR) : undefined;
    let exporter = await startExporter();
    const { begin, run } = startPod(() => sidecar ?? exporter);
    const options = { leaseMs: 5000, watchdog: true };
    await run(25, (n) => `lock:report:${100 + n}`, options);
    for (let n = 0; n < 8; n += 1) {
      begin(`lock:report:${n}`, DAY, options);
      await pass(700);
    }
    for (const _ of [1, 2]) {
      await pass(2 * MINUTE);
      await exporter.stop();
      exporter = await startExporter();
    }
    await pass(20 * MINUTE);
    const { locks } = exporter.answers().locks({ limit: 10 });
    expect(locks.map(({ troubles }) => troubles)).toEqual(Array(8).fill(['stuck']));
  });

  it('keeps its age', async () => {
    const { startExporter, startPod, pass } = startWorld('hold-limit: 5m');
    let exporter = await startExporter();
    startPod(() => exporter).begin('report:all', DAY);
    await pass(6 * MINUTE);
    await exporter.stop();
    exporter = await startExporter();
    await pass(MINUTE);
    expect(await hangsAt(exporter)).toEqual({ status: ['report:all'], ticket: 1 });
  });
});
