import { describe, expect, it, onTestFinished } from 'vitest';
import { connect, KEY, PAGES, redisson, untilPinged, watch, withSentinel } from '../../support/failover.js';
import { startRedis } from '../../support/redis-server.js';
import { waitFor } from '../../support/wait-for.js';

// These tests run alone, because an exporter that is held up at the end of a lease reports an unknown end.

/** Outlasts a failover. */
const SHORT_LEASE_MS = 12_000;

describe('a master that dies before it replicates a release', () => {
  it('leaves the lock to expire on the new master, which is attributed to the failover and not counted as an overrun', async () => {
    // Only a sweep finds the key on the new master, and at the default duty one slow sweep delays the next for seconds.
    const watched = await withSentinel('--sample-duty', '100%');
    const { setup, old, next, stopReplication, replicated, counted, total, found, findings } = watched;
    const take = redisson(watched);
    await take(old, KEY, SHORT_LEASE_MS);
    await replicated();
    await stopReplication();
    await counted('observed_released', () => old.del(KEY));
    await setup.failover('kill');
    await found('expired');
    await take(next, 'lock:stock:later');
    expect(await findings()).toMatchObject([
      { key: KEY, cause: 'failover', failover: 'expired', paging: { pages: false } },
    ]);
    expect([await total('overruns'), await total('observed_unreported_expired')]).toEqual([0, 0]);
  });
});

describe('after a failover, while the old master is not yet demoted', () => {
  it('a lock that expires on the new master is attributed to the failover, and is no overrun although its holder is alive', async () => {
    const watched = await withSentinel();
    const { next, depose, total, found, findings } = watched;
    const take = redisson(watched);
    await depose();
    await untilPinged(next, 40);
    await take(next, KEY, SHORT_LEASE_MS);
    await found('expired');
    await take(next, 'lock:stock:later');
    expect(await findings()).toMatchObject([{ key: KEY, cause: 'failover', paging: { pages: false } }]);
    expect([
      await total('overruns'),
      await total('observed_expired'),
      await total('observed_unknown_ends'),
    ]).toEqual([0, 0, 1]);
  });

  it('a lock that expires on the old master is reported as lost, and so is one that both masters granted', async () => {
    const { old, next, depose, take, total, found, findings } = await withSentinel();
    await depose();
    await take(old, 'lock:stock:twice', SHORT_LEASE_MS);
    await take(old, KEY, SHORT_LEASE_MS);
    await take(next, 'lock:stock:twice');
    await found('lost');
    await waitFor(async () => (await findings()).length === 2, { what: 'both findings' });
    expect((await findings()).sort((a, b) => a.key.localeCompare(b.key))).toMatchObject([
      { kind: 'lost', key: KEY, failover: 'old_master', paging: PAGES },
      { kind: 'lost', key: 'lock:stock:twice', failover: 'granted_twice', paging: PAGES },
    ]);
    expect(await total('lost')).toBe(2);
  });
});

it.each([
  ['that MONITOR survives', '1.5'],
  ['that ends MONITOR', '4'],
])(
  'a lock granted right after a Redis stall %s is not counted as an overrun when it expires',
  async (_, seconds) => {
    const server = await startRedis({ args: ['--enable-debug-command', 'yes'] });
    onTestFinished(() => server.stop());
    const redis = connect(server);
    const watched = await watch(server.url, redis);
    const { total, found, findings } = watched;
    const take = redisson(watched);
    await redis.call('DEBUG', 'SLEEP', seconds);
    await take(redis, KEY, SHORT_LEASE_MS);
    await found('expired');
    await take(redis, 'lock:stock:later');
    expect(await findings()).toMatchObject([{ key: KEY, cause: 'stall', paging: { pages: false } }]);
    expect([await total('overruns'), await total('observed_unreported_expired')]).toEqual([0, 0]);
  },
);
