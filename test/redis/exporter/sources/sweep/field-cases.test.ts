import type { Redis } from 'ioredis';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { ownerDigest } from '../../../../../contract/lock-id.js';
import { singleServer } from '../../../../../exporter/redis/deployment.js';
import type { Queries } from '../../../../../exporter/redis/queries.js';
import { type RedisServer, startRedis } from '../../../../support/redis-server.js';
import { redisErrors } from '../../../../support/resp-reply.js';
import { startRespStub } from '../../../../support/resp-stub.js';
import { stepReply } from '../../../../support/sampled-keys.js';
import { waitFor } from '../../../../support/wait-for.js';
import { connectNode, makeSampler, sampleDeployment, type TestSampler } from './start-sampler.js';

let server: RedisServer;
let redis: Redis;
const undo: (() => unknown)[] = [];

beforeAll(async () => {
  server = await startRedis({ args: ['--enable-debug-command', 'yes'] });
  redis = server.client();
});
beforeEach(() => redis.flushall());
afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step();
});
afterAll(() => server.stop());

const MODES = ['script', 'commands'] as const;

/** A sampler whose steps go through ten slots each; `before` is called before each step with its number. */
function withSmallSteps(by: (typeof MODES)[number], before: (step: number) => Promise<void>): TestSampler {
  const node = connectNode(server.port, { by });
  let steps = 0;
  const step: Queries['step'] = async (request) => {
    steps += 1;
    await before(steps);
    return node.step({ ...request, count: 10 });
  };
  const sampler = sampleDeployment(singleServer({ ...node, step }));
  undo.push(() => sampler.stop());
  return sampler;
}

describe.each(MODES)('a sweep that reads keys by %s', (by) => {
  // volcano-sh/kthena#1431, redis/redis#12302: SCAN returns keys again when its table shrinks.
  it('counts no lock twice when 59,000 of 60,000 are deleted mid-scan and Redis’s hash table shrinks', async () => {
    const names = Array.from({ length: 60_000 }, (_, at) => `lock:n:${at}`);
    await redis.mset(names.flatMap((name) => [name, 'v']));
    const { sampler, records, keys } = withSmallSteps(by, async (step) => {
      if (step !== 4) return;
      await redis.del(...names.slice(1000));
      const table = async () => String(await redis.call('DEBUG', 'HTSTATS', '0')).split('[Expires')[0] ?? '';
      const hasShrunk = async () => {
        const text = await table();
        // Redis's tables have a power of two of places, Valkey's seven times that.
        return !text.includes('rehashing target') && Number(/table size: (\d+)/.exec(text)?.[1]) <= 7168;
      };
      await waitFor(hasShrunk, { what: 'the table to shrink', everyMs: 50 });
    });
    await sampler.tick();
    const seen = keys();
    expect(new Set(seen).size).toBe(seen.length);
    expect(seen).toEqual(expect.arrayContaining(names.slice(0, 1000)));
    expect(sampler.state().last).toMatchObject({ keys: seen.length, known: seen.length });
    expect(records.last.resources.get('n')?.keys).toBe(seen.length);
  });

  it('counts keys once when SCAN returns them repeatedly', async () => {
    const page = ['lock:n:1', 'lock:n:2', 'lock:n:1'];
    const stub = await startRespStub({
      handler: (args, { command }) => {
        const isLast = String(args[command === 'EVALSHA' ? 3 : 1]) !== '0';
        if (command === 'TIME') return ['1700000000', '0'];
        if (command === 'SCAN') return [isLast ? '0' : '7', page];
        if (command === 'PTTL') return 5000;
        if (command === 'TYPE') return 'string';
        if (command === 'GETRANGE') return 'token';
        if (command !== 'EVALSHA') return undefined;
        const keys = page.map((name) => [name, 5000, 'string', ownerDigest('token')] as const);
        return stepReply(isLast ? '0' : '7', keys);
      },
    });
    undo.push(() => stub.stop());
    const made = makeSampler(stub.port, { by });
    undo.push(() => made.stop());
    await made.sampler.tick();
    expect([made.records.up, made.keys()]).toEqual(['ok', ['lock:n:1', 'lock:n:2']]);
    expect(made.sampler.state().last).toMatchObject({ keys: 2, known: 2, steps: 2 });
    expect(made.records.last.resources.get('n')?.keys).toBe(2);
  });

  // redis/redis#2673, #11991: an empty page with a cursor is no end.
  it('finds one lock among 5,000 other keys, although most SCAN replies are empty', async () => {
    const others = Array.from({ length: 5000 }, (_, at) => `other:${at}`);
    await redis.mset(['lock:n:1', 'v', ...others.flatMap((name) => [name, 'v'])]);
    const { sampler, keys } = withSmallSteps(by, async () => {});
    await sampler.tick();
    expect(keys()).toEqual(['lock:n:1']);
    expect(sampler.state().last?.steps).toBeGreaterThan(300);
  });

  it('passes a SCAN cursor beyond 2^53 back without losing precision', async () => {
    const cursor = '18446744073709551557';
    const stub = await startRespStub({
      handler: (args, { command }) => {
        const next = String(args[command === 'EVALSHA' ? 3 : 1]) === '0' ? cursor : '0';
        if (command === 'TIME') return ['1700000000', '0'];
        if (command === 'SCAN') return [next, []];
        return command === 'EVALSHA' ? stepReply(next, []) : undefined;
      },
    });
    undo.push(() => stub.stop());
    const made = makeSampler(stub.port, { by });
    undo.push(() => made.stop());
    await made.sampler.tick();
    const asked = stub.requests.flatMap(([command, ...args]) =>
      command === 'EVALSHA' ? [args[2]] : command === 'SCAN' ? [args[0]] : [],
    );
    expect([made.records.up, asked]).toEqual(['ok', ['0', cursor]]);
  });

  // mvisonneau/gitlab-ci-pipelines-exporter#1087: -2 published as a lifetime.
  it('reports no negative TTL and no error for locks that expire within 20 to 200 ms', async () => {
    const { sampler, records } = withSmallSteps(by, async () => {});
    for (let round = 0; round < 15; round += 1) {
      const batch = redis.pipeline();
      for (let at = 0; at < 200; at += 1) {
        batch.set(`lock:n:${round}:${at}`, 'v', 'PX', 20 + ((at * 37) % 181));
      }
      const [, tick] = [await batch.exec(), sampler.tick()];
      await tick;
      for (const { leftMs } of sampler.find(undefined, 10_000).locks)
        expect(leftMs).toBeGreaterThanOrEqual(0);
    }
    expect([records.up, records.errors, records.samples.length]).toEqual(['ok', [], 15]);
    for (const { takenAtMs, durationMs, resources } of records.samples) {
      const earliestMs = resources.get('n')?.earliestExpiryMs ?? Number.POSITIVE_INFINITY;
      // A life of 0 to 200 ms counted from the look, which was within the sweep. Both clocks are read in turn.
      expect(earliestMs).toBeGreaterThan(takenAtMs - durationMs - 5);
    }
  });

  it('shows no lock, and counts all as vanished, when every scanned key is gone before it is read', async () => {
    const names = ['lock:n:1', 'lock:n:2', 'lock:n:3'];
    const stub = await startRespStub({
      handler: (_args, { command }) => {
        if (command === 'TIME') return ['1700000000', '0'];
        if (command === 'SCAN') return ['0', names];
        if (command === 'PTTL') return -2;
        if (command === 'TYPE') return 'none';
        if (command !== 'EVALSHA') return redisErrors.noPerm(command.toLowerCase());
        return stepReply(
          '0',
          names.map((name) => [name, -2]),
        );
      },
    });
    undo.push(() => stub.stop());
    const made = makeSampler(stub.port, { by });
    undo.push(() => made.stop());
    await made.sampler.tick();
    expect([made.records.up, made.records.errors, made.keys()]).toEqual(['ok', [], []]);
    expect(made.records.last.resources.size).toBe(0);
    expect(made.sampler.state().last).toMatchObject({ keys: 0, vanished: 3 });
  });
});

// valkey-io/valkey#2651, redis/redis#416: the server's clock is set back, and locks would live for a day.
// Each key jumps once, because SCAN's order varies.
it.each(['lock:n:1', 'lock:n:2'])(
  'a lock whose TTL jumps from minutes to a day shows in its resource’s latest expiry, but not in the earliest (%s)',
  async (key) => {
    await redis.set('lock:n:1', 'v', 'PX', 300_000);
    await redis.set('lock:n:2', 'v', 'PX', 300_000);
    const made = makeSampler(server.port);
    undo.push(() => made.stop());
    await made.sampler.tick();
    await redis.pexpire(key, 86_400_000);
    await made.sampler.tick();
    const { takenAtMs, resources } = made.records.last;
    expect((resources.get('n')?.latestExpiryMs ?? 0) - takenAtMs).toBeGreaterThan(86_000_000);
    expect((resources.get('n')?.earliestExpiryMs ?? Infinity) - takenAtMs).toBeLessThan(400_000);
  },
);
