import { once } from 'node:events';
import { type AddressInfo, connect as connectTcp, createServer } from 'node:net';
import type { Redis } from 'ioredis';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Info } from '../../../exporter/redis/info.js';
import { findingFacts } from '../../../exporter/text/finding.js';
import {
  type Client,
  connect,
  KEY,
  LEASE_MS,
  PAGES,
  redisson,
  TAKE_AS_REDISSON,
  untilPinged,
  watch,
  withSentinel,
} from '../../support/failover.js';
import { seededUuid } from '../../support/ids.js';
import { startCluster } from '../../support/redis-cluster.js';
import { inSync } from '../../support/redis-sentinel.js';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { waitFor } from '../../support/wait-for.js';

const UNLOCK_AS_REDISSON = `
  if redis.call('hexists', KEYS[1], ARGV[1]) == 0 then return 0 end
  redis.call('hincrby', KEYS[1], ARGV[1], -1)
  return redis.call('del', KEYS[1])`;

describe('a Sentinel failover after the master is killed', () => {
  it('counts a lock that never reached the replica as lost, but not one that was replicated', async () => {
    const {
      setup,
      old,
      next,
      stopReplication,
      replicated,
      take,
      total,
      found,
      findings,
      get,
      outlastHealthy,
    } = await withSentinel();
    await take(old, 'lock:stock:released');
    await replicated();
    await stopReplication();
    await take(old);
    await outlastHealthy(old);
    // As if its holder reached the new master before the exporter.
    await next.config('SET', 'replica-read-only', 'no');
    await next.del('lock:stock:released');
    await setup.failover('kill');
    await found('lost');
    await waitFor(async () => (await total('observed_released')) === 4, { what: 'the release' });
    expect(await findings()).toMatchObject([
      { key: KEY, cause: 'failover', failover: 'not_replicated', paging: PAGES },
    ]);
    expect([
      await total('lost', { detected_by: 'failover' }),
      await total('lost'),
      await total('likely_lost'),
    ]).toEqual([1, 1, 0]);
    expect((await get('verdict')).answer).toBe('unsafe');
  });

  it('counts an unreplicated lock only as likely lost if its holds usually end before the failover completes', async () => {
    const { setup, old, stopReplication, take, counted, total, found, findings } = await withSentinel();
    const releaseLonger = await take(old, 'lock:stock:longer');
    await untilPinged(old, 50);
    await stopReplication();
    await take(old);
    await counted('observed_released', releaseLonger);
    await setup.failover('kill');
    await found('likely_lost');
    expect((await findings()).filter(({ key }) => key === KEY)).toMatchObject([
      { kind: 'likely_lost', failover: 'not_replicated', paging: { pages: false } },
    ]);
    expect([await total('lost'), await total('likely_lost')]).toEqual([0, 1]);
  });

  it.each(['auto', 'after-expiry'])(
    'with --trace %s, counts an unreplicated lock as lost only if its holder tries to release it on the new master',
    async (mode) => {
      const { setup, old, next, stopReplication, take, total, found, findings } = await withSentinel(
        '--trace',
        mode,
      );
      await stopReplication();
      await take(old, 'lock:stock:finished');
      const release = await take(old);
      await setup.failover('kill');
      await waitFor(async () => (await findings()).length === 2, { what: 'both findings' });
      expect([await total('lost'), await total('likely_lost')]).toEqual([0, 2]);
      const isTraced = async () => /flags=\w*O.* cmd=wait/.test(String(await next.client('LIST')));
      // A holder that retries, because the probe of the trace looks like its stream.
      await waitFor(
        async () => (await isTraced()) && (await release(next)) === 0 && (await total('lost')) > 0,
        { what: 'the token' },
      );
      expect(await found('lost')).toMatchObject({
        key: KEY,
        cause: 'failover',
        provenBy: 'release',
        paging: PAGES,
      });
      await next.acl('SETUSER', 'default', '-monitor');
      await next.call('CLIENT', 'KILL', 'TYPE', 'normal');
      const isWaitOver = ({ trace }: { trace: { holder: string } }) => trace.holder === 'unfollowed';
      await waitFor(async () => (await findings()).some(isWaitOver), { what: 'the end of the wait' });
      expect(await found('likely_lost')).toMatchObject({
        key: 'lock:stock:finished',
        paging: { pages: false },
      });
      expect([await total('lost', { detected_by: 'failover' }), await total('lost')]).toEqual([1, 1]);
    },
  );

  it('counts an unreplicated lock as lost, without waiting for its holder’s release, if the new master refuses MONITOR', async () => {
    const { setup, old, next, stopReplication, take, total, found, outlastHealthy } = await withSentinel(
      '--trace',
      'auto',
    );
    await next.acl('SETUSER', 'default', '-monitor');
    await stopReplication();
    await take(old);
    await outlastHealthy(old);
    await setup.failover('kill');
    expect(await found('lost')).toMatchObject({
      key: KEY,
      failover: 'not_replicated',
      provenBy: null,
      paging: PAGES,
    });
    expect(await total('lost')).toBe(1);
  });
});

describe('a Sentinel failover in which the old master keeps accepting writes', () => {
  it('counts a lock on the old master only as likely lost if its library (Redisson) waits for a replica', async () => {
    const watched = await withSentinel();
    const { old, depose, demote, total, findings } = watched;
    await depose();
    await redisson(watched)(old, KEY);
    await demote();
    expect(await findings()).toMatchObject([
      { kind: 'likely_lost', failover: 'old_master', paging: { pages: false } },
    ]);
    expect(await total('lost')).toBe(0);
  });

  it('counts a lock still held on the old master at its demotion as lost, but not locks that were released', async () => {
    const { old, next, stopReplication, replicated, depose, demote, take, counted, total, findings } =
      await withSentinel();
    const releaseOnNew = await take(old, 'lock:stock:moves');
    await replicated();
    await stopReplication();
    const releaseOnOld = await take(old, 'lock:stock:stays');
    await depose();
    await counted('observed_released', releaseOnOld);
    await counted('observed_released', () => releaseOnNew(next));
    await counted('observed_released', await take(old, 'lock:stock:brief'));
    await take(old);
    expect(await findings()).toEqual([]);
    await demote();
    expect(await findings()).toMatchObject([
      { kind: 'lost', key: KEY, failover: 'old_master', paging: PAGES },
    ]);
    expect([await total('lost'), await total('likely_lost'), await total('observed_unknown_ends')]).toEqual([
      1, 0, 0,
    ]);
  });

  it('keeps one finding, which does not page, when a Redisson thread takes the same lock again on the new master', async () => {
    const watched = await withSentinel();
    const { old, next, depose, demote, total, found, findings } = watched;
    const take = redisson(watched);
    await depose();
    await take(old, KEY);
    await take(next, KEY);
    await found('likely_lost');
    await demote();
    expect(await findings()).toMatchObject([{ key: KEY, failover: 'old_master', paging: { pages: false } }]);
    expect([await total('lost'), await total('likely_lost')]).toEqual([0, 0]);
  });

  it.each(['auto', 'after-expiry'])(
    'with --trace %s, counts a Redisson lock as lost when its release reaches the new master before the demotion',
    async (mode) => {
      const { old, next, depose, demote, total, found, findings } = await withSentinel('--trace', mode);
      const owner = `${seededUuid()}:1`;
      const take = (client: Client, key: string, by = owner) =>
        client.eval(TAKE_AS_REDISSON, 1, key, by, LEASE_MS);
      const release = (client: Client, key: string) => client.eval(UNLOCK_AS_REDISSON, 1, key, owner);
      const [repeats, retries] = ['lock:stock:repeats', 'lock:stock:retries'];
      await depose();
      await take(next, retries, `${seededUuid()}:2`);
      for (const key of [repeats, retries, KEY]) await take(old, key);
      await untilPinged(old, 20);
      expect(await release(old, repeats)).toBe(1);
      await untilPinged(old, 20);
      // Neither a release that the old master got, nor a new request for the lock, is a late command.
      await waitFor(
        async () => {
          await Promise.all([release(next, repeats), take(next, retries), release(next, KEY)]);
          return (await total('lost')) > 0;
        },
        { what: 'the token' },
      );
      const lost = { key: KEY, failover: 'old_master', provenBy: 'release', paging: PAGES };
      expect(await findings()).toMatchObject([lost]);
      expect(findingFacts(await found('lost'), Date.now())).toContainEqual([
        'Had the lock',
        expect.stringMatching(/^only on the old master, since/),
      ]);
      await demote();
      expect(await found('likely_lost')).toMatchObject({ key: retries });
      expect(await findings()).toMatchObject([{ key: retries }, lost]);
      expect([await total('lost', { detected_by: 'failover' }), await total('lost')]).toEqual([1, 1]);
    },
  );

  it('counts a lock as likely lost if the old master stops responding right after granting it', async () => {
    const { old, depose, total, found, findings } = await withSentinel();
    await depose();
    await old.multi().set(KEY, seededUuid(), 'PX', LEASE_MS, 'NX').call('CLIENT', 'PAUSE', LEASE_MS).exec();
    await found('likely_lost');
    expect(await findings()).toMatchObject([{ key: KEY, failover: 'old_master', paging: { pages: false } }]);
    expect(await total('lost')).toBe(0);
  });

  it.each(['old', 'next'] as const)(
    'counts one loss when both masters grant the same key, the %s master first',
    async (first) => {
      const watched = await withSentinel();
      const { depose, take, counted, total, found, exporter } = watched;
      await depose();
      const release = await take(watched[first]);
      const releaseOther = await take(watched[first === 'old' ? 'next' : 'old']);
      // The release must be known to be later than the other grant.
      await untilPinged(watched[first], 10);
      await counted('observed_released', release);
      await counted('observed_released', releaseOther);
      const finding = await found('lost');
      expect(finding).toMatchObject({
        key: KEY,
        failover: 'granted_twice',
        other: { owner: expect.any(String) },
        paging: PAGES,
      });
      expect(finding.other.serverId).not.toBe(finding.holder.serverId);
      expect(await total('lost')).toBe(1);
      expect(await (await fetch(exporter.localUrl)).text()).toContain(
        'Two Redis masters granted the same lock',
      );
    },
  );
});

it('with the trace on, the counter of failover losses is exported as 0 before any failover, so that its page is not delayed', async () => {
  const { old, exporter, take, counted } = await withSentinel('--trace', 'auto');
  const counter = () => exporter.value('redis_lock_lost_total', { detected_by: 'failover' });
  await waitFor(
    async () => {
      await counted('observed_released', await take(old));
      return (await counter()) !== undefined;
    },
    { what: 'the counter' },
  );
  expect(await counter()).toBe(0);
});

it('a planned cluster failover while locks are held counts no loss and gives no finding', async () => {
  const cluster = await startCluster({ masters: 1, replicasPerMaster: 1 });
  onTestFinished(() => cluster.stop());
  const [[master], [replica]] = [cluster.masters as [RedisServer], cluster.replicas as [RedisServer]];
  await inSync(replica);
  const application = cluster.client();
  const { take, counted, total, findings } = await watch(
    `redis+cluster://${master.host}:${master.port}`,
    application,
  );
  const releases = [];
  for (let n = 0; n < 10; n += 1) releases.push(await take(application, `lock:stock:${n}`));
  const admin = connect(replica);
  await admin.cluster('FAILOVER');
  await waitFor(async () => (await admin.role())[0] === 'master', { what: 'the new master' });
  for (const release of releases) expect(await release()).toBe(1);
  await waitFor(
    async () => (await total('observed_released')) + (await total('observed_unknown_ends')) >= 13,
    { what: 'all ends' },
  );
  await counted('observed_released', await take(application));
  expect([await findings(), await total('likely_lost'), await total('lost')]).toEqual([[], 0, 0]);
});

/** Like a DNS name: new connections go to the server that it names now, and open ones stay where they are. */
async function behindAddress(nextArgs: (old: RedisServer) => string[], ...flags: string[]) {
  const old = await startRedis();
  onTestFinished(() => old.stop());
  const next = await startRedis({ args: nextArgs(old) });
  onTestFinished(() => next.stop());
  if (nextArgs(old).length > 0) await inSync(next);
  let master = old;
  const address = createServer((near) => {
    const far = connectTcp(master.port, master.host);
    near.pipe(far).pipe(near);
    for (const socket of [near, far])
      socket.on('error', () => {}).on('close', () => near.destroy() && far.destroy());
  }).listen(0, '127.0.0.1');
  await once(address, 'listening');
  onTestFinished(() => void address.close());
  const admin = connect(old);
  const watched = await watch(
    `redis://127.0.0.1:${(address.address() as AddressInfo).port}`,
    admin,
    ...flags,
  );
  const move = () => {
    master = next;
  };
  return { ...watched, old, next, admin, move };
}

const asReplica = ({ host, port }: RedisServer) => ['--replicaof', host, String(port)];

it('when a DNS-like address moves to a new master, a lock that was never replicated counts as lost', async () => {
  const { next, admin, move, take, found, outlastHealthy } = await behindAddress(asReplica);
  const promoted = connect(next);
  await promoted.replicaof('NO', 'ONE');
  // The sync is held back, because its flush would drop the lock first.
  await promoted.acl('SETUSER', 'default', '-psync', '-sync');
  await take(admin);
  await outlastHealthy(admin);
  move();
  await admin.replicaof(next.host, next.port);
  expect(await found('lost')).toMatchObject({ key: KEY, failover: 'not_replicated', paging: PAGES });
});

it('the exporter follows a DNS-like address that moves to the new master only after the demotion, and reports no loss', async () => {
  const { next, admin, move, take, counted, findings } = await behindAddress(asReplica);
  const promoted = connect(next);
  const connections = async () =>
    new Info(await admin.info('stats')).number('total_connections_received') ?? 0;
  const watches = async (server: Redis) => String(await server.client('LIST')).includes('exporter-watch');
  await promoted.replicaof('NO', 'ONE');
  const before = await connections();
  await admin.replicaof(next.host, next.port);
  await waitFor(async () => (await connections()) >= before + 2 && (await watches(admin)), {
    what: 'the exporter on the replica',
  });
  move();
  await waitFor(() => watches(promoted), { what: 'the exporter on the new master' });
  await untilPinged(promoted, 3);
  await counted('observed_released', await take(promoted));
  expect(await findings()).toEqual([]);
});

it('a lock missing on a new master without replication history is likely lost, then lost once its holder’s release fails', async () => {
  const { old, next, admin, move, take, found, exporter } = await behindAddress(
    () => [],
    '--trace',
    'always',
  );
  const successor = connect(next);
  const uptime = async () => new Info(await successor.info('server')).number('uptime_in_seconds') ?? 0;
  await waitFor(async () => (await uptime()) >= 4, { what: 'a server that is older than the failover' });
  const release = await take(admin);
  move();
  await old.kill('SIGKILL');
  expect(await found('likely_lost')).toMatchObject({ key: KEY, failover: 'missing' });
  await waitFor(async () => String(await successor.client('LIST')).includes('exporter-trace'), {
    what: 'the trace',
  });
  await waitFor(async () => (await exporter.value('redis_lock_tracing', { reason: 'ok' })) === 1, {
    what: 'its start',
  });
  expect(await release(successor)).toBe(0);
  expect(await found('lost')).toMatchObject({ key: KEY, paging: PAGES });
});

it('attaching the first replica to Redis does not interrupt the exporter’s watch of a held lock', async () => {
  const server = await startRedis();
  onTestFinished(() => server.stop());
  const redis = connect(server);
  const { take, counted, total } = await watch(server.url, redis);
  const listener = async () =>
    /^id=(\d+).*name=redis-lock-exporter-watch/m.exec(String(await redis.client('LIST')))?.[1];
  const [before, release] = [await listener(), await take(redis)];
  const replica = await startRedis({ args: ['--replicaof', server.host, String(server.port)] });
  onTestFinished(() => replica.stop());
  await inSync(replica);
  await untilPinged(redis, 30);
  await counted('observed_released', release);
  expect([before, await total('observed_unknown_ends')]).toEqual([expect.any(String), 0]);
  expect(await listener()).toBe(before);
});
