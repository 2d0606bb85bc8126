import type { Redis } from 'ioredis';
import { describe, expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../../../../contract/clock.js';
import {
  DiscoveryLoop,
  type ScanReport,
} from '../../../../../exporter/inference/discovery/discovery-loop.js';
import { planSettings } from '../../../../../exporter/inference/discovery/plan.js';
import { createLog } from '../../../../../exporter/model/log.js';
import { seededHex, seededRandom } from '../../../../support/ids.js';
import { startRedis } from '../../../../support/redis-server.js';
import { waitFor } from '../../../../support/wait-for.js';
import { settingsOf, UUID } from '../../../../unit/exporter/inference/discovery/story.js';

/** A search whose time the test moves on. */
async function loop(prepare: (redis: Redis) => Promise<unknown> = async () => {}) {
  const server = await startRedis();
  const redis = server.client();
  await prepare(redis);
  const real = systemClock();
  let last: ScanReport | undefined;
  const selected = new Set<string>();
  const errors: unknown[] = [];
  let skippedMs = 0;
  const clock = { ...real, monoMs: () => real.monoMs() + skippedMs };
  const log = createLog('error', () => {}, clock);
  const context = {
    clock,
    log,
    random: seededRandom,
    readFile: () => '',
    onInternalError: errors.push.bind(errors),
  };
  const running = new DiscoveryLoop(settingsOf('', `--redis-url=${server.url}`), context, {
    traceBudget: () => undefined,
    traceOf: () => undefined,
    onReport: (report) => {
      last = report;
      for (const pattern of planSettings(families()).selection.keyPatterns) selected.add(pattern);
    },
  });
  onTestFinished(async () => {
    await running.stop();
    await server.stop();
    expect(errors).toEqual([]);
  });
  const skipUntil = (what: string, isDone: () => boolean | Promise<boolean>) =>
    waitFor(
      () => {
        skippedMs += 1000;
        return isDone();
      },
      { what },
    );
  const families = () => last?.databases[0]?.[1] ?? [];
  const isScanned = () => last?.gaps.includes('cut') === false;
  const isTracking = async () => /tracking_clients:[1-9]/.test(await redis.info('clients'));
  return { redis, skipUntil, families, isTracking, selected, isScanned, gaps: () => last?.gaps };
}

it('discovery enables CLIENT TRACKING of all keys only in bursts, and still finds a lock taken between them', async () => {
  const { redis, skipUntil, selected, isTracking } = await loop();
  await waitFor(isTracking, { what: 'the first burst' });
  await skipUntil('a rest', async () => !(await isTracking()));
  await redis.hset('settle:1', `${UUID}:52`, 1);
  await skipUntil('the lock', () => selected.has('settle:*'));
  await skipUntil('the next burst', isTracking);
  await skipUntil('the next rest', async () => !(await isTracking()));
});

it('discovery does not mistake random-valued keys removed by FLUSHALL for released locks', async () => {
  const { redis, skipUntil, families, selected } = await loop();
  for (let at = 0; at < 20; at += 1) await redis.set(`reset:${at}`, seededHex(16), 'EX', 900);
  await skipUntil('the tokens', () => families()[0]?.keys.length === 20);
  await redis.flushall();
  await skipUntil('a new sample', () => families().length === 0);
  expect([...selected]).toEqual([]);
});

describe('discovery on keys that have been idle for a day', () => {
  const DAY_S = 86_400;
  const named = (count: number, nameOf: (at: number) => string) =>
    Array.from({ length: count }, (_, at) => nameOf(at));
  const word = (at: number) => at.toString(26).replace(/\d/g, (digit) => 'qrstuvwxyz'[Number(digit)] ?? '');
  const OLD = {
    pages: named(500, (at) => `page:${at}`),
    tokens: named(500, (at) => `login:${at}`),
    articles: named(500, (at) => `article:about-${word(at)}`),
  };

  async function fill(redis: Redis) {
    const age = async (name: string, value: string) => {
      await redis.set(name, value);
      await redis.restore(name, 0, await redis.dumpBuffer(name), 'REPLACE', 'IDLETIME', DAY_S);
    };
    for (const name of [...OLD.pages, ...OLD.articles]) await age(name, '<p>Some text</p>');
    for (const name of OLD.tokens) await age(name, seededHex(16));
    await age('article:import-lock', seededHex(16));
  }

  /** Searches through several full scans, and returns how many keys of each kind now look used. */
  async function usedBy({
    redis,
    skipUntil,
    families,
    isTracking,
    isScanned,
  }: Awaited<ReturnType<typeof loop>>) {
    const knows = (shape: string) => families().some((family) => family.shape === shape);
    await skipUntil('a full scan', isScanned);
    expect(knows('article:import-lock')).toBe(true);
    await skipUntil('a rest', async () => !(await isTracking()));
    await redis.set('article:nightly', seededHex(16));
    await skipUntil('a new key among too many shapes', () => knows('article:nightly'));
    expect(families().find(({ shape }) => shape === 'login:*')).toMatchObject({
      category: 'token',
      hasMore: true,
    });
    const used = async (names: string[]) =>
      (await Promise.all(names.map((name) => redis.object('IDLETIME', name)))).filter(
        (idle) => Number(idle) < DAY_S,
      ).length;
    return {
      pages: await used(OLD.pages),
      tokens: await used(OLD.tokens),
      articles: await used(OLD.articles),
    };
  }

  it('reports its search as incomplete if too many key patterns look like locks', async () => {
    const { skipUntil, gaps, isScanned } = await loop((redis) =>
      redis.mset(OLD.articles.flatMap((name) => [name, seededHex(16)])),
    );
    await skipUntil('a full scan', isScanned);
    expect(gaps()).toEqual(['too_many_shapes']);
  });

  const hasNoTouch = (redis: Redis) => redis.call('CLIENT', 'NO-TOUCH', 'OFF').then(Boolean, () => false);
  const FEW = { pages: 3, tokens: 101, articles: 301 };

  it('resets no key’s idle time, or only a few per key pattern if Redis lacks CLIENT NO-TOUCH', async () => {
    const running = await loop(fill);
    const none = { pages: 0, tokens: 0, articles: 0 };
    expect(await usedBy(running)).toEqual((await hasNoTouch(running.redis)) ? none : FEW);
  });

  it('resets the idle time of only a few keys per pattern if the ACL denies CLIENT NO-TOUCH, and does not retry it', async () => {
    const running = await loop(async (redis) => {
      await fill(redis);
      if (await hasNoTouch(redis)) await redis.acl('SETUSER', 'default', '-client|no-touch');
    });
    expect(await usedBy(running)).toEqual(FEW);
    expect(((await running.redis.acl('LOG')) as unknown[][]).map((entry) => entry[1])).toSatisfy(
      (counts: unknown[]) => counts.every((count) => count === 1),
    );
  });
});
