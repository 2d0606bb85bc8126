import { describe, expect, it } from 'vitest';
import { RedisLockError } from '../../../contract/errors.js';
import { decodeAcquire, decodeCheck, decodeRelease, decodeRenew } from '../../../lua/decode.js';

const US = '1700000000123456';

function thrown(run: () => unknown): RedisLockError {
  try {
    run();
  } catch (error) {
    if (error instanceof RedisLockError) return error;
    throw error;
  }
  throw new Error('nothing was thrown');
}

describe('decoding of lock script replies', () => {
  it.each([
    [
      decodeAcquire,
      `granted ${US} 0000000000000017`,
      { word: 'granted', serverUs: 1700000000123456, fence: 17 },
    ],
    [decodeAcquire, `granted ${US} -`, { word: 'granted', serverUs: 1700000000123456, fence: null }],
    [
      decodeAcquire,
      `own ${US} 9007199254740991 ${US} -`,
      {
        word: 'own',
        serverUs: 1700000000123456,
        fence: Number.MAX_SAFE_INTEGER,
        grantUs: 1700000000123456,
        leftMs: null,
      },
    ],
    [decodeAcquire, `held ${US} 0`, { word: 'held', serverUs: 1700000000123456, leftMs: 0 }],
    [decodeAcquire, 'wrong_type fence', { word: 'wrong_type', of: 'fence' }],
    [decodeRenew, `renewed ${US}`, { word: 'renewed', serverUs: 1700000000123456 }],
    [
      decodeRelease,
      `stolen ${US} 3 ${US}`,
      { word: 'stolen', serverUs: 1700000000123456, latestFence: 3, latestGrantUs: 1700000000123456 },
    ],
    [
      decodeCheck,
      `expired ${US} - -`,
      { word: 'expired', serverUs: 1700000000123456, latestFence: null, latestGrantUs: null },
    ],
  ])('parses the reply $1 into its fields', (decode, reply, value) => {
    expect(decode(reply)).toEqual(value);
  });
});

describe('decoding of invalid lock script replies', () => {
  it.each([
    'secret-token',
    'renewed 1',
    '',
    'granted',
    `granted ${US}`,
    `granted ${US} - -`,
    `granted ${US}  -`,
    'granted x -',
    'granted - -',
    'granted -1 -',
    'granted 1e15 -',
    `granted ${US} 9007199254740992`,
    `granted ${US} 12345678901234567`,
    'wrong_type token',
    'bad_argument',
    'bad_argument secret token',
    'bad_argument $ecret',
    'constructor 1',
    null,
    7,
    ['granted', US, '-'],
    Buffer.from(`granted ${US} -`),
  ])('throws bad_reply for %j, and leaks no secret in the message', (reply) => {
    const error = thrown(() => decodeAcquire(reply));
    expect(error.id).toBe('bad_reply');
    expect(error.message).not.toContain('ecret');
  });

  it.each([decodeAcquire, decodeRenew, decodeRelease, decodeCheck])(
    'throws invalid_option with the name of the argument that the script rejected (decoder %#)',
    (decode) => {
      const error = thrown(() => decode('bad_argument leaseMs'));
      expect(error.id).toBe('invalid_option');
      expect(error.message).toContain('leaseMs');
    },
  );
});
