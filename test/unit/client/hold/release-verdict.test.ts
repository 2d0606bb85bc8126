import { expect, test } from 'vitest';
import { judgeReleaseReply, type SettledHold } from '../../../../client/hold/release-verdict.js';
import type { Answer } from '../../../../client/redis/command.js';
import { RedisRun } from '../../../../client/redis/redis-run.js';
import type { ReleaseReply } from '../../../../lua/replies.js';

const hold: SettledHold = { fence: 41, leaseEndMs: 1000, settledUs: 500_000, wasLost: false };

function answer(reply: ReleaseReply, receivedMs = 600, mayBeResent = false): Answer<ReleaseReply> {
  return {
    ok: true,
    reply,
    sentMs: 500,
    offsetMs: 0,
    receivedMs,
    redisRun: new RedisRun({ isCluster: false }),
    mayBeResent,
  };
}

function gone(
  latestFence: number | null,
  latestGrantUs: number | null,
  word: 'expired' | 'stolen' = 'expired',
) {
  return { word, serverUs: 600_000, latestFence, latestGrantUs } as const;
}

test('a release that finds the key gone before the lease’s end reports a loss', () => {
  expect(judgeReleaseReply(answer(gone(41, 1)), hold)).toMatchObject({
    result: { outcome: 'expired' },
    foundLost: true,
  });
});

test('a release that finds the key gone reports no loss if it was sent in time and its reply came after the lease’s end', () => {
  expect(judgeReleaseReply(answer(gone(41, 1), 1000), hold)).toMatchObject({
    result: { outcome: 'expired' },
    foundLost: false,
  });
});

test('a release with a late reply reports a loss only if another holder got the lock before the work ended', () => {
  expect(judgeReleaseReply(answer(gone(42, 499_999, 'stolen'), 2000), hold)).toMatchObject({
    foundLost: true,
  });
  expect(judgeReleaseReply(answer(gone(42, 500_001, 'stolen'), 2000), hold)).toMatchObject({
    foundLost: false,
  });
});

test('a possibly resent release that finds the key gone returns unknown, because its first send may have deleted it', () => {
  expect(judgeReleaseReply(answer(gone(41, 1), 600, true), hold)).toEqual({
    result: { outcome: 'unknown', reason: 'connection' },
    foundLost: false,
    gone: undefined,
    needsCleanUp: false,
  });
});

test('a possibly resent release still reports a loss if another holder got the lock before the work ended', () => {
  expect(judgeReleaseReply(answer(gone(42, 400_000, 'stolen'), 600, true), hold)).toMatchObject({
    result: { outcome: 'stolen', latestFence: 42 },
    foundLost: true,
  });
});

test('a release does not report a loss that was already reported', () => {
  expect(judgeReleaseReply(answer(gone(42, 1)), { ...hold, wasLost: true })).toMatchObject({
    foundLost: false,
  });
});

test('without a fencing token, a release whose late reply finds the key gone reports no loss', () => {
  expect(judgeReleaseReply(answer(gone(null, null), 2000), { ...hold, fence: undefined })).toMatchObject({
    foundLost: false,
  });
});

test.each([
  ['loading', true],
  ['readonly', true],
  ['no_permission', false],
] as const)(
  'a failed release is marked for a background retry only if its error is transient (error: %s)',
  (reason, needsCleanUp) => {
    const failure = { reason, notDone: true, cause: undefined };
    const failed = { ok: false, failure, sentMs: 500, offsetMs: 0, receivedMs: 600 } as const;
    expect(judgeReleaseReply(failed, hold)).toMatchObject({
      result: { outcome: 'error', reason },
      needsCleanUp,
    });
  },
);
