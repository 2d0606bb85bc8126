import { expect, it } from 'vitest';
import { createLockConnection } from '../../../../client/index.js';

it.each([
  'redis://:secret@cache:6380/2',
  ' redis://:secret@cache:6380/2\n',
  '"redis://:secret@cache:6380/2"',
  "'redis://:secret@cache:6380/2'\r\n",
])('createLockConnection ignores quotes and whitespace around the URL %j', (url) => {
  const redis = createLockConnection({ url, lazyConnect: true });
  expect(redis.options).toMatchObject({ host: 'cache', port: 6380, db: 2, password: 'secret' });
  redis.disconnect();
});

it.each([
  ['valkey://:secret@cache:6380/2', { host: 'cache', port: 6380, db: 2, password: 'secret' }],
  ['valkeys://cache', { host: 'cache', tls: true }],
  ['REDISS://cache', { host: 'cache', tls: true }],
  ['redis://:a,b@[::1]:6380', { host: '::1', password: 'a,b' }],
  ['//cache:6380/2', { host: 'cache', db: 2 }],
  ['cache:6380', { host: 'cache', port: 6380 }],
  ['unix:///run/redis.sock?db=2', { path: '/run/redis.sock', db: 2 }],
  ['/run/redis.sock', { path: '/run/redis.sock' }],
])('createLockConnection parses the address %s', (url, options) => {
  const redis = createLockConnection({ url, lazyConnect: true });
  expect(redis.options).toMatchObject(options);
  redis.disconnect();
});

it('createLockConnection accepts a URL string instead of an options object', () => {
  const redis = createLockConnection('redis://cache:6380?lazyConnect=true');
  expect(redis.options).toMatchObject({ host: 'cache', port: 6380 });
  redis.disconnect();
});

it.each([
  [{ url: 'redis+sentinel://:SECRET@cache:26379/mymaster' }, /sentinels/],
  [{ url: 'redis://:SECRET@one:6379,two:6379' }, /cluster/],
  [{ url: 'cache:6380,password=SECRET' }, /comma/],
  [{ url: 'https://:SECRET@cache' }, /must begin/],
  [{ url: 'unix://:SECRET@/run/redis.sock' }, /must begin/],
  [{ url: ':SECRET@cache:6380/2' }, /database/],
  [{ url: 'valkey://:a@SECRET/b@cache' }, /percent-encoded/],
  [{ url: 'redis://:SECRET%@cache' }, /percent-encoded/],
  [{ url: 6379 }, /string/],
  [{ host: 'redis://:SECRET@cache' }, /as url/],
  [['redis://:SECRET@cache'], /cluster/],
  [6379, /needs a URL/],
  [null, /needs a URL/],
])('createLockConnection rejects %j, and the error shows no password', (given, cause) => {
  expect(() => createLockConnection(given as never)).toThrow(
    expect.objectContaining({
      id: 'invalid_option',
      message: expect.stringMatching(cause),
      stack: expect.not.stringContaining('SECRET'),
    }),
  );
});

it('options after a URL apply, and a second address there is refused', () => {
  const url = 'redis://127.0.0.1:7000';
  const { options } = createLockConnection(url, { keyPrefix: 'shop:', db: 2, lazyConnect: true });
  expect(options).toMatchObject({ port: 7000, keyPrefix: 'shop:', db: 2 });
  expect(() => createLockConnection(url, { cluster: [] } as object)).toThrow(/first argument/);
});
