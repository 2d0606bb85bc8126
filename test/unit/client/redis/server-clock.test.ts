import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { RedisRun } from '../../../../client/redis/redis-run.js';
import { ServerClock } from '../../../../client/redis/server-clock.js';

test('the estimate of Redis’s clock is never ahead of it, and lags by at most the shortest round trip', async () => {
  const answer = fc.record({
    sentMs: fc.nat(10_000),
    tripMs: fc.nat(500),
    share: fc.double({ min: 0, max: 1, noNaN: true }),
  });
  await fc.assert(
    fc.property(fc.array(answer, { minLength: 1, maxLength: 6 }), fc.nat(20_000), (answers, askedMs) => {
      const trueUs = (atMs: number) => 5_000_000_000 + Math.floor(atMs * 1000);
      const clock = new ServerClock();
      const redisRun = new RedisRun({ isCluster: false });
      for (const { sentMs, tripMs, share } of answers) {
        clock.add({ serverUs: trueUs(sentMs + tripMs * share), receivedMs: sentMs + tripMs, redisRun });
      }
      const boundUs = clock.lowerBoundUs(askedMs) ?? 0;
      const shortestTripMs = Math.min(...answers.map(({ tripMs }) => tripMs));
      expect(boundUs).toBeLessThanOrEqual(trueUs(askedMs) + 1);
      expect(trueUs(askedMs) - boundUs).toBeLessThanOrEqual(shortestTripMs * 1000 + 2);
    }),
  );
});

test('the estimate of Redis’s clock is reset by a reply from a different server', () => {
  const clock = new ServerClock();
  clock.add({ serverUs: 9_000_000, receivedMs: 10, redisRun: new RedisRun({ isCluster: false }) });
  const next = new RedisRun({ isCluster: false });
  clock.add({ serverUs: 1_000_000, receivedMs: 20, redisRun: next });
  expect(clock.lowerBoundUs(20)).toBe(1_000_000);
  expect(clock.redisRun).toBe(next);
});

test('the estimate of Redis’s clock survives a reconnect to the same server process', () => {
  const clock = new ServerClock();
  const [first, second] = [new RedisRun({ isCluster: false }), new RedisRun({ isCluster: false })];
  first.id = 'abc';
  second.id = 'abc';
  clock.add({ serverUs: 1_010_000, receivedMs: 10, redisRun: first });
  clock.add({ serverUs: 1_015_000, receivedMs: 20, redisRun: second });
  expect(clock.lowerBoundUs(20)).toBe(1_020_000);
});

test('the estimate of Redis’s clock uses only the latest reply on a Cluster', () => {
  const clock = new ServerClock();
  const redisRun = new RedisRun({ isCluster: true });
  clock.add({ serverUs: 9_000_000, receivedMs: 10, redisRun });
  clock.add({ serverUs: 1_000_000, receivedMs: 20, redisRun });
  expect(clock.lowerBoundUs(20)).toBe(1_000_000);
});

test('the estimate of Redis’s clock is undefined before the first reply', () => {
  expect(new ServerClock().lowerBoundUs(1)).toBeUndefined();
});
