import { describe, expect, it } from 'vitest';
import { loadConfig } from '../../../../exporter/config/load.js';
import { printConfig } from '../../../../exporter/config/print-config.js';
import { storesOf } from '../../../../exporter/config/settings.js';
import { redisLogin } from '../../../../exporter/redis/login.js';

const FILES: Record<string, string> = { top: 'top-file', own: 'own-file', ca: '-----BEGIN CERTIFICATE-----' };

function load(text: string, argv: string[] = [], env: Record<string, string> = {}) {
  return loadConfig({ argv: ['--config', 'x.yml', ...argv], env, readFile: (path) => FILES[path] ?? text });
}

function configOf(...given: Parameters<typeof load>) {
  const reading = load(...given);
  if (!reading.ok) throw new Error(reading.problems.join('\n'));
  return reading.config;
}

const stores = (...given: Parameters<typeof load>) => storesOf(configOf(...given).settings);

it('a settings file without "stores" defines one store from its top-level settings', () => {
  expect(stores('store: orders')).toMatchObject([{ store: 'orders', stores: [] }]);
});

it('each store inherits top-level settings, flags and variables, and its own values override them', () => {
  const [a, b, c] = stores(
    `reveal-keys: true
resources: { stock: { kind: cron }, mail: { page: false } }
stores:
  - store: a
  - { store: b, database: 2, key-prefix: [mutex-], reveal-keys: false, resources: { stock: { kind: leader } } }
  - { store: c, redis-url: "redis://other/3", sample-mode: held }`,
    ['--key-prefix', 'flag:', '--sample-mode', 'sweep'],
    { REDIS_URL: 'redis://main:7000/1' },
  );
  expect(a).toMatchObject({
    redisUrl: { address: { host: 'main' }, db: 1 },
    keyPrefixes: ['flag:'],
    revealKeys: true,
  });
  expect(b).toMatchObject({
    redisUrl: { address: { port: 7000 }, db: 2 },
    keyPrefixes: ['mutex-'],
    revealKeys: false,
  });
  expect(c).toMatchObject({ redisUrl: { address: { host: 'other' }, db: 3 }, sampleMode: 'held' });
  expect([a, b].map((one) => one?.policies.get('stock')?.kind)).toEqual(['cron', 'leader']);
  expect(b?.policies.get('mail')?.page).toBe(false);
});

it.each([
  ['redis-url: redis://u:p@a', 'database: 1', 'u', 'p'],
  ['redis-url: redis://u:p@a', 'redis-url: "redis://A:6379/2"', 'u', 'p'],
  ['redis-url: redis://u:p@a', 'redis-url: "rediss://a/2"', 'u', 'p'],
  ['redis-url: rediss://u:p@a', 'redis-url: "redis://a/2"', undefined, undefined],
  ['redis-url: redis://u:p@a', 'redis-url: "redis://b"', undefined, undefined],
  ['redis-url: redis://u:p@a', 'redis-url: "redis://a:6380"', undefined, undefined],
  ['redis-url: redis://u:p@a', 'redis-url: "unix:/a"', undefined, undefined],
  ['redis-url: redis+sentinel://u:p@a,b/m', 'redis-url: "redis+sentinel://b,a/m/2"', 'u', 'p'],
  ['redis-url: redis+sentinel://u:p@a,b/m', 'redis-url: "redis+sentinel://a,b/n"', undefined, undefined],
  ['redis-url: redis+cluster://u:p@a,b', 'redis-url: "redis+cluster://a,c"', undefined, undefined],
  ['redis-user: u\nredis-password-file: top', 'redis-url: "redis://b"', 'u', 'top-file'],
  ['redis-url: redis://u:p@a', 'redis-url: "redis://:own@b"', undefined, 'own'],
  ['redis-url: redis://u:p@a', 'redis-url: "redis://default@b"', 'default', undefined],
  ['redis-user: u\nredis-password-file: top', 'database: 1', 'u', 'top-file'],
  ['redis-user: u\nredis-password-file: top', 'redis-url: "redis://v:own@b"', 'v', 'own'],
  ['redis-user: u\nredis-password-file: top', 'redis-password-file: own', 'u', 'own-file'],
])(
  'a store inherits the top-level Redis login unless it sets its own, or the login is another server’s (top level: %j, store: %j)',
  (top, own, user, password) => {
    const logins = stores(`${top}\nstores:\n  - { store: a, ${own} }`).map((one) =>
      redisLogin(one, (path) => FILES[path] ?? ''),
    );
    expect(logins.map((one) => [one.user, one.readPassword()])).toEqual([[user, password]]);
  },
);

const LOGIN = 'redis-user: u\nredis-password-file: top';

it.each([
  ['rediss://a', ['rediss://a/1', 'rediss://b', 'redis://a/2', 'unix:/a'], [true, false, false, false]],
  ['redis://a', ['rediss://a/1', 'redis://a:6380'], [true, false]],
  [undefined, ['redis://a', 'redis://b'], [true, true]],
  [undefined, ['rediss://a', 'redis://b'], [true, false]],
  [undefined, [undefined, 'redis://b'], [true, false]],
])(
  'with the top-level address %s, the stores %j get a login from a file or variable: %j',
  (top, urls, gets) => {
    const list = urls.map((url, at) => ({ store: `s${at}`, 'redis-url': url }));
    const text = `stores: ${JSON.stringify(list)}`;
    const env: Record<string, string> = top ? { REDIS_URL: top } : {};
    const variables = { ...env, REDIS_LOCK_REDIS_USER: 'u', REDIS_LOCK_REDIS_PASSWORD: 'top-file' };
    for (const all of [stores(`${LOGIN}\n${text}`, [], env), stores(text, [], variables)]) {
      const logins = all.map((one) => redisLogin(one, (path) => FILES[path] ?? ''));
      expect(logins.map((one) => [one.user, one.readPassword()])).toEqual(
        gets.map((isGiven) => (isGiven ? ['u', 'top-file'] : [undefined, undefined])),
      );
    }
  },
);

it.each([
  ['rediss+sentinel://b,a/other', 'top'],
  ['rediss+sentinel://c/m', undefined],
  ['redis+sentinel://a,b/m/1', undefined],
])(
  'the Sentinels’ password goes only to the same Sentinels, and not from TLS to clear text (%s)',
  (url, file) => {
    const top = 'redis-url: rediss+sentinel://a,b/m\nredis-sentinel-password-file: top';
    const [store] = stores(`${top}\nstores: [{ store: a, redis-url: "${url}" }]`);
    expect(store?.redisSentinelPasswordFile).toBe(file);
  },
);

it('top-level redis-ca and sample-from apply only to stores whose URL supports TLS or replicas', () => {
  const text = `redis-ca: ca
sample-from: replica
stores:
  - { store: a, redis-url: "rediss+cluster://a" }
  - { store: b, redis-url: "redis://b" }`;
  expect(stores(text)).toMatchObject([
    { redisCa: 'ca', sampleFrom: 'replica' },
    { redisCa: undefined, sampleFrom: 'master' },
  ]);
});

it('stores need no Redis address of their own with sample-mode off', () => {
  expect(stores('sample-mode: off\nstores: [{ store: a }, { store: b }]')).toHaveLength(2);
});

describe('an invalid "stores" list in the settings file', () => {
  it.each([
    ['[{ store: a }, { store: a, database: 1 }]', 'has the same name "a"'],
    [
      '[{ store: a }, { store: b, redis-url: "redis://LOCALHOST:6379/0" }]',
      'same server and database as store "a"',
    ],
    [
      '[{ store: a, redis-url: "redis+cluster://x,y" }, { store: b, redis-url: "redis+cluster://y,x" }]',
      'same server',
    ],
    ['[{ database: 1 }]', 'needs a name'],
    ['[{ store: a, database: one }]', 'database must be'],
    ['[{ store: a, db: 1 }]', 'give "database" in an entry'],
    ['[{ store: a, database: 1, redis-url: "redis://a/2" }]', 'names two databases'],
    ['[{ store: a, database: 1, redis-url: "redis+cluster://a" }]', 'a cluster has database 0 only'],
    ['[{ store: a, log-level: debug }]', 'concerns the whole process'],
    ['[{ store: a, redis-ca: ca }]', 'needs a --redis-url with rediss://'],
    ['[{ store: a, stores: [] }]', 'belongs at the top level'],
    ['{ a: { database: 1 } }', 'must be a list'],
    ['[]', 'at least one entry'],
  ])('%s is rejected with one error that names the line', (list, problem) => {
    expect(load(`stores: ${list}`)).toMatchObject({
      problems: [expect.stringMatching(new RegExp(`^x.yml:1 .*${problem}`))],
    });
  });
});

it('--print-config shows each store, and no password', () => {
  const text = printConfig(
    configOf('stores: [{ store: a, redis-url: "redis://u:secret@a/2", sample-mode: held }]'),
  );
  expect(text).toContain(
    'stores:\n  - store: "a" # x.yml:1\n    redis-url: "redis://u:***@a:6379/2" # x.yml:1\n',
  );
  expect(text).toContain('    sample-mode: "held"');
  expect(text).not.toContain('secret');
});
