import { describe, expect, it } from 'vitest';
import { planSettings } from '../../../../../exporter/inference/discovery/plan.js';
import { shapeOf } from '../../../../../exporter/libraries/key-shape.js';
import { bytes, range, Story, settingsOf, UUID } from './story.js';

it.each([
  ['order:17', 'order:*'],
  [':1:report:5', ':1:report:*'],
  [`user:${UUID}:lock`, 'user:*:lock'],
  ['invoice-pdf-2026-12-24', 'invoice-pdf-*'],
  ['api:v2:s3:user17', 'api:v2:s3:user*'],
  ['login:ann@example.com', 'login:*'],
  ['sess:q-VZb0Fk1WJm4C_Jq0hF5L3w', 'sess:*'],
  ['job:SendWelcomeMailToUser', 'job:SendWelcomeMailToUser'],
  ['订单:17', '订单:*'],
])('discovery generalises the key %s to the pattern %s', (key, shape) => {
  expect(shapeOf(bytes(key))).toBe(shape);
});

describe('discovery of keys that are not locks', () => {
  const NEIGHBOURS: Record<string, (story: Story) => void> = {
    'one-time tokens of which a few are consumed': (story) => {
      for (const at of range(20)) story.set(`invite:${at}`, story.token(), 60_000);
      for (const at of range(4)) story.gone(`invite:${at}`);
    },
    'one-time tokens that are all consumed': (story) => {
      for (const key of range(20).map(() => `state:${story.token()}`)) {
        story.set(key, story.token(), 600_000);
        story.gone(key);
      }
    },
    'sessions that are renewed': (story) => {
      const keys = range(5).map(() => `login:${story.token()}`);
      for (const key of [...keys, ...keys, ...keys]) story.set(key, UUID, 1_800_000);
    },
    'cache entries that are deleted and rewritten': (story) => {
      const keys = range(20).map((at) => `thumb:${at}`);
      story.use(keys, undefined, 300_000);
      for (const key of keys) story.set(key, story.token(), 300_000);
    },
    'keys with "cache" in their name': (story) => story.use(['cache:etag:1', 'cache:etag:2']),
    'serialized values': (story) => story.use(['cart:1'], () => `{"id":"${story.token()}"}`),
    'rate limiters': (story) => {
      for (const count of ['1', '2', '1', '2', '3']) story.set('hits:7', count, 1000);
      story.gone('hits:7', 1000);
    },
    'blocked users': (story) => story.use(['block:1', 'block:2'], () => '1', 3_600_000),
  };

  it.each(Object.entries(NEIGHBOURS))('does not select %s', (_, write) => {
    const story = new Story();
    write(story);
    story.use(['upload:1', 'upload:2']);
    expect(story.file().keyPatterns).toEqual(['upload:*']);
  });

  it('writes an uncertain candidate as a comment that becomes a valid key pattern when uncommented', () => {
    const story = new Story();
    story.use(['upload:1']);
    story.set('invite:1', story.token(), 60_000);
    expect(settingsOf(story.file().text.replace('# - ', '- ')).keyPatterns).toEqual(['upload:*', 'invite:*']);
  });

  it('lists a key without a TTL that has "mutex" in its name, however many other candidates there are', () => {
    const story = new Story();
    for (const letter of 'abcdefghijklmnopqrstuvwxyz') story.set(`${letter}x:1`, story.token(), 60_000);
    story.set('importMutex', 'x'.repeat(500), null);
    expect(story.file().text).toMatch(/# - importMutex .*no expiry/);
  });
});

describe('the settings file that discovery generates', () => {
  it.each([
    [[':1:report:1'], ':1:product:1', ':1:report:*', 'report'],
    [
      ['app_database_app_cache:podcast:1'],
      'app_database_app_cache:episode:1',
      'app_database_app_cache:podcast:*',
      'podcast',
    ],
    [['user:7:lock'], 'user:7', 'user:*:lock', 'user'],
    [['user:ann:sync', 'user:bob:sync'], 'user:ann:cart', 'user:*:sync', 'user:sync'],
    [['jobs:ann', 'jobs:bob'], 'page:1', 'jobs:*', 'jobs'],
    [['17:import'], '17:cart', '*:import', 'import'],
  ])(
    'covers the lock keys %s with one pattern and one resource, without matching the data key %s',
    (locks, other, pattern, resource) => {
      const story = new Story();
      story.set(other, '{}', 60_000);
      story.use(locks);
      const { keyPatterns, resourceOf, policies } = story.file();
      expect(keyPatterns).toEqual([pattern]);
      expect(locks.map(resourceOf)).toEqual(locks.map(() => resource));
      expect([...policies.keys()]).toEqual([resource]);
    },
  );

  it('does not use an id after "lock:" as the resource name', () => {
    const story = new Story();
    story.use(['lock:17:stock', 'lock:18:stock']);
    expect(story.file().resourceOf('lock:19:stock')).toBe('stock');
  });

  it('selects numbered locks by their first digit when named data keys share their prefix', () => {
    const story = new Story();
    story.set('order:list', '[]', null);
    story.use(['order:17']);
    const { keyPatterns, resourceOf } = story.file();
    expect(keyPatterns).toEqual(range(10).map((digit) => `order:${digit}*`));
    expect(resourceOf('order:5')).toBe('order');
  });

  it('only suggests, and does not enable, a lock pattern that also matches data keys', () => {
    const story = new Story();
    story.set('order:18', '[]', null);
    story.use(['order:17']);
    const { keyPatterns, text } = story.file();
    expect(keyPatterns).toEqual([]);
    expect(text).toContain('also selects other keys: "order:*"');
  });

  it('ignores data keys that are nested under a lock’s key', () => {
    const story = new Story();
    story.set('order:17:items', '[]', null);
    story.use(['order:17']);
    expect(story.file()).toMatchObject({ keyPatterns: ['order:*'], ignore: ['order:*:*'] });
  });

  it('selects all queues of a BullMQ with a custom prefix', () => {
    const story = new Story();
    story.set('{jobs}:mail:1:lock', `${UUID}:1`, 30_000);
    const { keyPatterns, resourceOf } = story.file();
    expect(keyPatterns).toEqual(['{jobs}:*:lock']);
    expect(resourceOf('{jobs}:video:2:lock')).toBe('video');
  });

  it('warns of the patterns that exceed the limit of watched prefixes', () => {
    const story = new Story();
    story.use([...'abcdefghijklmnopq'].flatMap((letter) => [`${letter}stock:1`, `${letter}report:1`]));
    expect(story.file().text).toMatch(/most expiries are missed: "qreport:\*" "qstock:\*"/);
  });

  it.each(["it's: #1", 'a"b:\n- x: 1', 'ä|ö:1', 'a,b<c>:1', ' x=$y:\u2028reveal-keys: true', '- [a]:1'])(
    'escapes the key %j so that it cannot change the YAML structure',
    (key) => {
      const story = new Story();
      story.use([key]);
      story.set(`guess${key}.old`, story.token(), 60_000);
      const { keyPatterns, watchAllKeys, policies, resourceOf } = story.file();
      expect(keyPatterns).toEqual([shapeOf(bytes(key))]);
      expect([...policies.keys()]).toEqual([resourceOf(key)]);
      expect(watchAllKeys).toBe(false);
    },
  );

  it('includes a lock found after the limit of remembered key patterns was exceeded', () => {
    const story = new Story();
    const word = (at: number) => String(at).replace(/\d/g, (digit) => 'ghijklmnop'.charAt(Number(digit)));
    for (const at of range(3100)) story.set(`${word(at)}:invite`, UUID, 60_000, 'scan');
    story.use(['upload:1']);
    expect(story.seen.families().length).toBeLessThan(3010);
    expect(story.file().keyPatterns).toEqual(['upload:*']);
  });
});

it('discovery selects locks whose keys are each taken only once', () => {
  const story = new Story();
  for (const at of range(6)) {
    story.set(`order:${at}`, story.token(), 300_000);
    story.gone(`order:${at}`);
  }
  expect(story.file().keyPatterns).toEqual(['order:*']);
});

it('discovery writes the lock libraries that it guessed from token formats into the settings file', () => {
  const story = new Story();
  story.use(['upload:1'], () => story.token('base64url'));
  story.use(['shop:order-1', 'shop:order-2'], () => UUID, 60_000);
  expect(story.file().locksOf.toSorted()).toEqual(['bsm-redislock', 'spring-integration']);
});

it('discovery’s settings file gives each resource the kind that matches its observed use: mutex, leader or unknown', () => {
  const story = new Story();
  story.use(['order:1']);
  for (const _ of range(3)) {
    story.set('mail:1', story.token(), 1000);
    story.gone('mail:1', 1000);
    story.set('scheduler', UUID, 15_000);
  }
  expect(Object.fromEntries(story.file().policies)).toMatchObject({
    order: { kind: 'mutex', pageOn: undefined },
    mail: { kind: 'unknown', pageOn: undefined },
    scheduler: { kind: 'leader' },
  });
});

it.each([
  [
    'a task that Laravel runs on one server',
    `cache:framework/schedule-${'0a'.repeat(20)}1305`,
    { kind: 'cron' },
  ],
  [
    'any other lock of a library',
    'cache:laravel_unique_job:Invoice',
    { kind: 'unknown', pageOn: 'overruns' },
  ],
])(
  'when a lock is always left to expire, discovery uses its key name to choose the policy for %s',
  (_, key, policy) => {
    const story = new Story();
    for (const token of ['aB3dE5gH7jK9mN1p', 'qR3tU5wX7zA9cD1f']) {
      story.set(key, token, 1000);
      story.gone(key, 1000);
    }
    expect([...story.file().policies.values()]).toMatchObject([policy]);
  },
);

it.each([
  [6, []],
  [7, ['ticket:*']],
])(
  'discovery selects keys with a data-like name only after twenty clean releases: %i keys, each released three times',
  (keys, patterns) => {
    const story = new Story();
    story.use(
      range(keys).map((at) => `ticket:${at}`),
      () => UUID,
    );
    expect(story.file().keyPatterns).toEqual(patterns);
  },
);

describe('discovery of hashes', () => {
  const [HOLDER, PORT] = [{ 'web-1:4711:3': '1' }, { [`${UUID}:${UUID}`]: '1' }];
  const DAY_MS = 86_400_000;

  it.each<[string, string, string, Record<string, string>, number | null, 'deleted' | 'expired']>([
    ['only lists', 'a lock of node-redisson that is not named like one', 'deploy', PORT, 30_000, 'deleted'],
    ['selects', 'a named lock of node-redisson that was never released', 'a-lock', PORT, 30_000, 'expired'],
    ['skips', 'a visitor with a field of two UUIDs, who expires', 'viewers', PORT, 15_000, 'expired'],
    [
      'selects',
      'a long lock of node-redisson that is named like one',
      'deploy-lock',
      PORT,
      DAY_MS,
      'deleted',
    ],
    ['only lists', 'a long lock of node-redisson', 'deploy', PORT, DAY_MS, 'deleted'],
    ['only lists', 'a hand-written reentrant lock', 'deploy', HOLDER, 30_000, 'deleted'],
    ['skips', 'an abandoned cart with a field of two UUIDs', 'cart', PORT, DAY_MS, 'expired'],
    ['skips', 'a cart with one product', 'cart', { 'SKU-123456': '1' }, DAY_MS, 'deleted'],
    ['skips', 'a token bucket', 'api', { tokens: '9', at: '1796000000000' }, 30_000, 'deleted'],
    ['skips', 'a counter for each client that expires', 'api', HOLDER, 30_000, 'expired'],
    ['skips', 'a counter that is named like a rate limiter', 'ratelimit', HOLDER, 30_000, 'deleted'],
    ['skips', 'a session', 'login', { user: '17', csrf: UUID }, 60_000, 'deleted'],
    ['skips', 'a job', 'job', HOLDER, null, 'deleted'],
  ])('%s %s', (expected, _, name, fields, leftMs, end) => {
    const story = new Story();
    for (const key of range(30).map((at) => `${name}:${at % 3}`)) {
      story.setHash(key, fields, leftMs);
      story.gone(key, end === 'deleted' ? 100 : (leftMs ?? 0) + 100);
    }
    const { locks, guesses } = planSettings(story.seen.families());
    expect([locks.length, guesses.length]).toEqual(
      [expected === 'selects', expected === 'only lists'].map(Number),
    );
  });
});
