import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { writeListenAddress } from '../../../../contract/listen-address.js';
import { isLocalOnly, readListenAddress } from '../../../../exporter/config/listen-address.js';
import { readRedisUrl, writeRedisTarget } from '../../../../exporter/config/redis-url.js';
import {
  count,
  cronProblem,
  duration,
  InvalidValue,
  percentage,
} from '../../../../exporter/config/values.js';

const noWarning = expect.fail;

describe('durations', () => {
  const { read, write } = duration(0, 86_400_000);

  it.each([
    ['0s', 0],
    ['250ms', 250],
    ['60s', 60_000],
    ['1.5m', 90_000],
    ['2h', 7_200_000],
  ])('%s is %d ms', (text, value) => expect(read(text, noWarning)).toBe(value));

  it.each(['', '5', '-5s', '+5s', '1e3s', '0x10s', 'NaNs', 'Infinitys', '25h', '٣s'])(
    '%j is refused',
    (text) => expect(() => read(text, noWarning)).toThrow(InvalidValue),
  );

  it('every formatted duration parses back to the same value', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: 86_400_000 }), (ms) => {
        expect(read(write(ms), noWarning)).toBe(ms);
      }),
    );
  });
});

it('a percentage setting must be in range and have a % sign, because a bare 1 is ambiguous', () => {
  const { read } = percentage(0.01, 100);
  expect(read('0.5%', noWarning)).toBe(0.005);
  for (const text of ['1', '0.01', '0%', '101%', '-1%', '1 %', '%'])
    expect(() => read(text, noWarning)).toThrow(InvalidValue);
});

describe('listen addresses', () => {
  it.each([
    '127.0.0.1:9723',
    '[::1]:9723',
    '[::]:0',
    'localhost:80',
    'my-host.example:65535',
    'unix:/run/x.sock',
  ])('%s is parsed, and formatted back unchanged', (text) => {
    expect(writeListenAddress(readListenAddress(text))).toBe(text);
  });

  it.each([
    ...['', ':9723', '9723', '127.0.0.1', '127.0.0.1:', '127.0.0.1:65536', '127.0.0.1:-1', '127.0.0.300:1'],
    ...[
      '::1:9723',
      '[::1]',
      '[127.0.0.1]:1',
      '[::1:1',
      'http://h:1',
      'h:1/x',
      'unix:',
      'unix:x',
      'unix:/run/',
    ],
  ])('%j is refused', (text) => expect(() => readListenAddress(text)).toThrow(InvalidValue));

  it('a host name that begins with 127 is not local', () => {
    expect(isLocalOnly(readListenAddress('127.nodes.example:1'))).toBe(false);
  });

  it('only loopback addresses and unix sockets count as local', () => {
    const local = (text: string) => isLocalOnly(readListenAddress(text));
    expect(['127.0.0.1:1', '127.9.9.9:1', '[::1]:1', 'localhost:1', 'unix:/x'].map(local)).not.toContain(
      false,
    );
    expect(['0.0.0.0:1', '[::]:1', '10.0.0.1:1', 'host:1', '[::ffff:10.0.0.1]:1'].map(local)).not.toContain(
      true,
    );
  });
});

describe('Redis URLs', () => {
  const target = (text: string) => readRedisUrl(text, noWarning);

  it('user, password, host, port and database are taken apart and decoded', () => {
    const { user, password, ...rest } = target(
      'rediss://a%40b:p%40ss%3Aw%2Fo%23r%25d%2C%22%24%7D@[::1]:7000/12',
    );
    expect([user, password?.reveal()]).toEqual(['a@b', 'p@ss:w/o#r%d,"$}']);
    expect(rest).toEqual({ address: { kind: 'tcp', host: '::1', port: 7000, tls: true }, db: 12 });
  });

  it('a unix socket may name a database', () => {
    expect(target('unix:/run/redis.sock?db=3')).toMatchObject({
      address: { path: '/run/redis.sock' },
      db: 3,
    });
    expect(target('unix:///run/redis.sock')).toMatchObject({ address: { path: '/run/redis.sock' }, db: 0 });
  });

  it.each([
    ['redis://h?db=3', 3],
    ['redis://h/3/', 3],
    ['redis://h/3?db=3', 3],
    ['redis+sentinel://h/m?db=3', 3],
    ["'redis://h/3'", 3],
    ['redis+sentinel://:a@b@h/m/3', 3],
    ['redis+cluster://h/?db=0', 0],
  ])('%s names database %i', (text, db) => {
    expect(target(text).db).toBe(db);
  });

  it('an IPv6 address without brackets is rejected with an example that has them', () => {
    for (const text of ['redis://::1:6379', 'redis://:a:b@fe80::1/0'])
      expect(() => target(text)).toThrow('redis://[::1]:6379');
  });

  it.each([
    ...['redis://:secret@h', 'redis://u:secret@[::1]:1/3', 'redis://h:1/0'],
    ...['rediss+sentinel://u:secret@a,[::1]:1/m%20n/2', 'redis+cluster://:secret@a:1,b'],
  ])('%s is formatted without a password, and parses back to the same address, database and user', (text) => {
    const written = writeRedisTarget(target(text));
    expect(written).not.toContain('secret');
    const { address, db, user } = target(text);
    expect(target(written)).toMatchObject({ address, db, user });
  });

  it('a Sentinel URL is parsed into hosts, master name, database and login', () => {
    const { password, ...rest } = target('rediss+sentinel://u:p%40ss@a.example,[::1]:7000/my%2Fmaster/3');
    expect(password?.reveal()).toBe('p@ss');
    const hosts = [
      { host: 'a.example', port: 26_379 },
      { host: '::1', port: 7000 },
    ];
    expect(rest).toEqual({
      address: { kind: 'sentinel', hosts, master: 'my/master', tls: true },
      db: 3,
      user: 'u',
    });
  });

  it('a cluster URL is parsed into seed nodes, and may name only database 0', () => {
    const hosts = [
      { host: 'a', port: 6379 },
      { host: 'b', port: 1 },
    ];
    expect(target('redis+cluster://a,b:1/0')).toMatchObject({
      address: { kind: 'cluster', hosts, tls: false },
      db: 0,
    });
    expect(() => target('redis+cluster://a,b:1/2')).toThrow('database 0 only');
  });

  it('several hosts in a plain redis:// URL are rejected with a hint to use the Sentinel or Cluster scheme', () => {
    expect(() => target('redis://:p@a:1,b:2/0')).toThrow('redis+sentinel:// or redis+cluster://');
  });

  it.each([
    ...['redis+sentinel://h', 'redis+sentinel://h/', 'redis+sentinel://h/m/x', 'redis+sentinel:///m'],
    ...[
      'redis+sentinel://a,,b/m',
      'redis+sentinel://a:0/m',
      'redis+sentinel://a:70000/m',
      'redis+sentinel://h/m/1/2',
    ],
    ...['redis+cluster://', 'redis+cluster://:a/b@h', 'redis+cluster://:%zz@h'],
    ...['redis+cluster://h?db=1', 'redis+cluster://h h', 'sentinel://h', 'redis-cluster://h'],
  ])('%s is refused', (text) => expect(() => target(text)).toThrow(InvalidValue));

  it.each([
    ...['', 'h', 'http://h', 'redis://', 'redis://h/x', 'redis://h/1/2', 'redis://h/-1', 'redis://h:99999'],
    ...[
      'redis://h/1?db=2',
      'redis://h?db=',
      'redis://h?a=b@c',
      'redis://h?a#b',
      'redis://:a#b@h',
      'redis://:a/b@h',
      'redis://:a%zz@h',
      'unix:x',
      'unix:/x?db=x',
    ],
  ])('%j is refused', (text) => expect(() => target(text)).toThrow(InvalidValue));

  it('any percent-encoded password is decoded to the original', async () => {
    await fc.assert(
      fc.property(fc.string({ minLength: 1, unit: 'grapheme' }), (password) => {
        expect(target(`redis://:${encodeURIComponent(password)}@h:1`).password?.reveal()).toBe(password);
      }),
    );
  });
});

describe('an integer setting from 10 to 2000', () => {
  const { read } = count(10, 2000);

  it('takes whole numbers within its range', () => {
    expect(read('10', noWarning)).toBe(10);
    expect(read('2000', noWarning)).toBe(2000);
  });

  it.each(['', '9', '2001', '1e3', '10.0', '-10', '1 000', '1,000'])('refuses %j', (text) => {
    expect(() => read(text, noWarning)).toThrow(InvalidValue);
  });
});

describe('cron expressions', () => {
  it.each([
    ['61 * * * *', '"61" is no minute (0 to 59)'],
    ['* * * foo *', '"foo" is no month (1 to 12)'],
    ['every 5s', 'it has 2 fields, not five, or six that begin with the second'],
  ])('"%s" is rejected with the explanation: %s', (expression, words) => {
    expect(cronProblem(expression)).toContain(words);
  });

  it.each(['*/15 * * * * *', '* * * * *', '0 0 * * 1'])('"%s" is accepted', (expression) =>
    expect(cronProblem(expression)).toBeUndefined(),
  );
  it.each(['', 'x', '61 * * * * *', '* * *', '* * * * * * *', '15s'])(
    '%j is not a cron expression',
    (expression) => expect(cronProblem(expression)).toContain('is not a cron expression'),
  );
});
