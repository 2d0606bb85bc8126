import { Cluster, Redis } from 'ioredis';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createLockConnection, judgeConnection } from '../../../../client/index.js';

/** What is said of a connection that never connects. */
function codesOf(connection: Redis | Cluster): string[] {
  const codes = judgeConnection(connection).map(({ code }) => code);
  connection.disconnect();
  return codes;
}

test.each([
  createLockConnection({ lazyConnect: true }),
  createLockConnection({ lazyConnect: true, url: 'redis://user:pass@127.0.0.1:1/3' }),
  createLockConnection({ lazyConnect: true, sentinels: [{ host: '127.0.0.1', port: 1 }] }),
  createLockConnection({ lazyConnect: true, cluster: [{ host: '127.0.0.1', port: 1 }] }),
])(
  'a standalone, Sentinel or Cluster connection from createLockConnection causes no configuration warning (case %$)',
  (connection) => {
    expect(codesOf(connection)).toEqual([]);
  },
);

test('a default ioredis connection causes a warning only for its offline queue, with a reason and a fix', () => {
  const redis = new Redis({ lazyConnect: true });
  const warnings = judgeConnection(redis);
  redis.disconnect();
  expect(warnings.map(({ code }) => code)).toEqual(['offline_queue']);
  for (const { message } of warnings) expect(message).toMatch(/: .* Set \w+/);
});

test.each<[object, string]>([
  [{ autoResendUnfulfilledCommands: false }, 'no_auto_resend'],
  [{ retryStrategy: null }, 'no_reconnect'],
  [{ sentinels: [{ host: 'a', port: 1 }], name: 'm', role: 'slave' }, 'replica_role'],
])('the ioredis options %o cause the warning %s', (options, code) => {
  expect(codesOf(new Redis({ lazyConnect: true, ...options }))).toContain(code);
});

test('configuration warnings for a Cluster take the redisOptions of its nodes into account', () => {
  const nodes = [{ host: '127.0.0.1', port: 1 }];
  expect(codesOf(new Cluster(nodes, { lazyConnect: true }))).toEqual(['offline_queue']);
  const fit = { lazyConnect: true, enableOfflineQueue: false };
  expect(codesOf(new Cluster(nodes, fit))).toEqual([]);
  const redisOptions = { autoResendUnfulfilledCommands: false };
  expect(codesOf(new Cluster(nodes, { ...fit, redisOptions }))).toEqual(['no_auto_resend']);
});

test.each([
  ["READONLY You can't write against a read only replica.", true],
  [
    "ERR Error running script (call to f_1): @user_script:3: -READONLY You can't write against a read only replica.",
    true,
  ],
  ['WRONGTYPE Operation against a key holding the wrong kind of value', false],
])(
  'a lock connection reconnects only on READONLY errors, including the Redis 6 wording: %s',
  (message, leaves) => {
    const connection = createLockConnection({ lazyConnect: true });
    expect(connection.options.reconnectOnError?.(new Error(message))).toBe(leaves);
    connection.disconnect();
  },
);

test.each<[object, boolean]>([
  [{ redisOptions: { db: 2 } }, true],
  [{ redisOptions: { db: 0 } }, false],
  // ioredis ignores this one.
  [{ db: 2 }, false],
])('whether a Cluster with the options %o causes a warning about its database: %s', (options, warns) => {
  const codes = codesOf(new Cluster([], { lazyConnect: true, ...options }));
  expect(codes.includes('cluster_database')).toBe(warns);
});

test('createLockConnection warns that it ignores the db of a Cluster, and does not move the locks', () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const options = { lazyConnect: true, cluster: [{ host: '127.0.0.1', port: 1 }], db: 2 };
  expect(codesOf(createLockConnection(options))).toEqual([]);
  expect(warn.mock.calls).toMatchObject([
    [expect.stringContaining('ignores db'), { code: 'cluster_database' }],
  ]);
});
