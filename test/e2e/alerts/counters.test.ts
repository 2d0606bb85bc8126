import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { fenceKey } from '../../../lua/fence-key.js';
import type { NodeChild } from '../../support/holder-process.js';
import { httpGet } from '../../support/http.js';
import { seededUuid } from '../../support/ids.js';
import { type LockSite, startLockSite } from '../../support/lock-site.js';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { startTcpProxy } from '../../support/tcp-proxy.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { waitFor } from '../../support/wait-for.js';

// The real exporter writes the series that the other alert tests script, and not for what only looks like the fault.
// ../client/reported-holds.test.ts has overlaps, lost leases and killed holders.

/** Longer than any test: such a lease never ends by itself. */
const LONG_MS = 600_000;
const LONG = { leaseMs: LONG_MS };
/** A lease that a test waits out. */
const SHORT_MS = 15_000;
const FLAGS = ['--sample-schedule', '* * * * * *', '--sample-duty', '100%', '--first-increment-hold', '0s'];
/** Series that raise an alert when they are above 0. */
const FAULTS =
  /^redis_lock_((?:overlaps|lost|release_not_owned|ghost_holders|abandoned|fence_regressions|zombie_renewals)_total|orphan_keys|unsure_holders)\{.*resource="(\w+)".*\} [1-9]/gm;

type Site = LockSite & { readonly server: RedisServer };
type Labels = Record<string, string>;

const ends: (() => unknown)[] = [];
afterAll(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});

async function startSite(settings = '{}'): Promise<Site> {
  const server = await startRedis();
  const dir = makeTempDir('settings');
  ends.push(
    () => server.stop(),
    () => dir.remove(),
  );
  const config = join(dir.path, 'locks.yml');
  writeFileSync(config, settings);
  const site = await startLockSite(server, 'shop', [...FLAGS, '--config', config]);
  ends.push(() => site.stop());
  return Object.assign(site, { server });
}

/** A client whose way to the exporter the test can break. */
async function startProxiedHolder(site: Site) {
  const proxy = await startTcpProxy({
    target: { port: Number(new URL(site.exporter.localUrl).port) },
    framing: 'raw',
  });
  ends.push(() => proxy.stop());
  return { proxy, client: await site.holder(`http://127.0.0.1:${proxy.port}`) };
}

const value = async ({ exporter }: Site, family: string, labels: Labels = {}) =>
  (await exporter.value(`redis_lock_${family}`, labels)) ?? 0;
const until = (what: string, isTrue: () => Promise<boolean>) => waitFor(isTrue, { what, everyMs: 500 });
const counted = (site: Site, family: string, labels: Labels, count = 1) =>
  until(
    `${family}${JSON.stringify(labels)} to be ${count}`,
    async () => (await value(site, family, labels)) === count,
  );

/** `lost_total cart`, for each fault that the exporter shows now. */
async function faults({ exporter }: Site): Promise<string[]> {
  const found = [...(await exporter.metrics()).matchAll(FAULTS)].map(
    ([, family, resource]) => `${family} ${resource}`,
  );
  return [...new Set(found)].sort();
}

async function findings({ exporter }: Site): Promise<{ resource: string; holderSeenAlive?: true }[]> {
  return JSON.parse((await httpGet(`${exporter.localUrl}/api/v1/findings`)).body).findings;
}

describe.concurrent('the alert metrics of one real exporter with several concurrent faults', () => {
  let site: Site;
  let clerk: NodeChild;
  beforeAll(async () => {
    site = await startSite('resources:\n  legacy: { events: none }');
    clerk = await site.holder();
  });

  it('count the key of a killed client as an orphan until it is deleted, but not that of a live or closed client', async () => {
    const redis = site.server.client();
    const [victim, leaver] = await Promise.all([site.holder(), site.holder()]);
    await clerk.ask({ op: 'acquire', key: 'lock:shelf:1', ...LONG });
    const { hold } = await leaver.ask({ op: 'acquire', key: 'lock:shift:1', ...LONG });
    await leaver.ask({ op: 'release', hold });
    await leaver.ask({ op: 'close' });
    expect(await clerk.ask({ op: 'acquire', key: 'lock:shift:1', ...LONG })).toMatchObject({ ok: true });

    await victim.ask({ op: 'acquire', key: 'lock:report:1', leaseMs: SHORT_MS, watchdog: true });
    await counted(site, 'acquire_total', { resource: 'report' });
    await victim.process.kill('SIGKILL');
    // The client counts as dead shortly before its lease ends. The key must stay until a sample has seen that.
    expect(await redis.pexpire('lock:report:1', LONG_MS)).toBe(1);
    await counted(site, 'orphan_keys', { resource: 'report' });
    expect(await value(site, 'orphan_keys')).toBe(1);
    await counted(site, 'abandoned_total', { resource: 'report', taken_over: 'false' });
    await redis.del('lock:report:1');
    await counted(site, 'orphan_keys', {}, 0);
  });

  it('count a zombie renewal for a lock that is renewed after its release, but not for a held lock or a leftover key', async () => {
    const redis = site.server.client();
    const letGo = async (resource: string) => {
      const key = `lock:${resource}:1`;
      // A renewal counts when it moves the expiry by a share of the lease.
      const { hold } = await clerk.ask({ op: 'acquire', key, leaseMs: 2 * SHORT_MS });
      const token = (await redis.get(key)) ?? '';
      await clerk.ask({ op: 'release', hold });
      await counted(site, 'release_total', { resource });
      return token;
    };
    await redis.set('lock:left:1', await letGo('left'), 'PX', LONG_MS);
    const { hold } = await clerk.ask({ op: 'acquire', key: 'lock:pulse:1', ...LONG });
    const token = await letGo('lamp');
    await until('renewals of both locks', async () => {
      // As a renewal loop does that creates the key anew, and that no release ends.
      await redis.set('lock:lamp:1', token, 'PX', LONG_MS);
      await clerk.ask({ op: 'renew', hold });
      const zombies = await value(site, 'zombie_renewals_total', { resource: 'lamp' });
      return zombies > 0 && (await value(site, 'observed_renewals_total', { resource: 'pulse' })) > 3;
    });
    await counted(site, 'keys', { resource: 'left' });
  });

  it('count a key deleted under its holder as a ghost holder and a loss at once, and no second loss at the release', async () => {
    const { hold, fence } = await clerk.ask({ op: 'acquire', key: 'lock:cart:1', ...LONG });
    await counted(site, 'acquire_total', { resource: 'cart' });
    await site.server.client().del('lock:cart:1');
    await counted(site, 'ghost_holders_total', { resource: 'cart' });
    await counted(site, 'lost_total', { resource: 'cart' });
    expect(await clerk.ask({ op: 'state', hold })).toMatchObject({ valid: true });
    expect((await findings(site)).filter(({ resource }) => resource === 'cart')).toMatchObject([
      { kind: 'ghost_holder', holder: { fence, app: 'holder' } },
    ]);

    expect(await clerk.ask({ op: 'release', hold })).toMatchObject({ result: { outcome: 'expired' } });
    await counted(site, 'release_not_owned_total', { resource: 'cart' });
    expect(await value(site, 'lost_total', { resource: 'cart' })).toBe(1);
  });

  it('count a fencing token regression when a deleted counter was ahead of the clock, but not when it was behind', async () => {
    const redis = site.server.client();
    const grant = async (key: string) => {
      const { hold, fence } = await clerk.ask({ op: 'acquire', key, ...LONG });
      await clerk.ask({ op: 'release', hold });
      return Number(fence);
    };
    const grantTwice = async (key: string) => {
      const first = await grant(key);
      await redis.del(fenceKey(key));
      return (await grant(key)) - first;
    };
    // As after a failover to a server whose clock is an hour behind.
    const [seconds] = await redis.time();
    const ahead = `${Number(seconds) + 3600}000000`;
    await redis.set(fenceKey('lock:ship:1'), `${ahead} ${ahead}`, 'PX', LONG_MS);
    expect(await grantTwice('lock:dock:1')).toBeGreaterThan(0);
    expect(await grantTwice('lock:ship:1')).toBeLessThan(0);
    await counted(site, 'fence_regressions_total', { resource: 'ship' });
    await counted(site, 'acquire_total', { resource: 'dock' }, 2);
  });

  it('show handovers but no acquires while a client cannot reach the exporter, and acquires once it can', async () => {
    const { proxy, client } = await startProxiedHolder(site);
    proxy.refuse();
    for (const resource of ['blind', 'legacy'])
      client.send({ op: 'traffic', key: `lock:${resource}:`, pauseMs: 700, restMs: 100, ...LONG });
    await until(
      'handovers',
      async () => (await value(site, 'observed_reporting_handovers_total', { resource: 'blind' })) > 0,
    );
    expect(await value(site, 'acquire_total', { resource: 'blind' })).toBe(0);
    await counted(site, 'resource_info', { resource: 'legacy', events: 'none' });
    await proxy.accept();
    await until('acquires', async () => (await value(site, 'acquire_total', { resource: 'blind' })) > 0);
    await client.ask({ op: 'halt' });
  });

  it('count only the faults that the tests staged', { concurrent: false }, async () => {
    expect(await faults(site)).toEqual([
      'abandoned_total report',
      'fence_regressions_total ship',
      'ghost_holders_total cart',
      'lost_total cart',
      'release_not_owned_total cart',
      'zombie_renewals_total lamp',
    ]);
  });
});

it.concurrent('after an exporter restart, a client’s held locks count in the gauge unsure_holders until the new exporter’s reply reaches that client', async () => {
  const site = await startSite();
  const [keeper, { proxy, client }] = await Promise.all([site.holder(), startProxiedHolder(site)]);
  for (let n = 0; n < 6; n += 1) await keeper.ask({ op: 'acquire', key: `lock:shelf:${n}`, ...LONG });
  await client.ask({ op: 'cycles', key: 'lock:seat:', count: 1, ...LONG });
  await counted(site, 'holders', { resource: 'shelf' }, 6);
  await counted(site, 'release_total', { resource: 'seat' });

  // The batches of one client pass, the answers do not.
  proxy.holdReplies();
  await site.exporter.process.stop();
  await site.restart();
  proxy.cutAll();
  client.send({ op: 'traffic', key: 'lock:seat:', lanes: 8, pauseMs: LONG_MS, ...LONG });
  await counted(site, 'unsure_holders', { resource: 'seat' }, 8);
  await counted(site, 'holders', { resource: 'shelf' }, 6);
  await counted(site, 'unsure_holders', { resource: 'shelf' }, 0);

  proxy.releaseReplies();
  await counted(site, 'unsure_holders', {}, 0);
  await counted(site, 'holders', { resource: 'seat' }, 8);
  expect(await faults(site)).toEqual([]);
});

it.concurrent('FLUSHALL counts every held lock as lost; a frozen Redis sets redis_lock_up to 0 and counts failed acquires', async () => {
  const site = await startSite();
  const client = await site.holder();
  const kinds = ['cart', 'mail', 'order', 'price', 'seat', 'slot', 'stock', 'user'];
  for (let n = 0; n < 24; n += 1)
    await client.ask({ op: 'acquire', key: `lock:${kinds[n % 8]}:${n}`, leaseMs: SHORT_MS, watchdog: true });
  await counted(site, 'acquire_total', {}, 24);
  await site.server.client().flushall();
  await counted(site, 'lost_total', {}, 24);
  for (const resource of kinds) expect(await value(site, 'lost_total', { resource })).toBe(3);

  await site.server.pause();
  client.send({ op: 'traffic', key: 'lock:pay:', lanes: 8, waitMs: 200, restMs: 200, ...LONG });
  const shows = (pattern: RegExp) =>
    until(String(pattern), async () => pattern.test(await site.exporter.metrics()));
  await shows(/^redis_lock_up\{store="shop",reason="(?!starting|no_auth|no_permission)\w+"\} 0$/m);
  await shows(
    /^redis_lock_acquire_failures_total\{.*resource="pay".*reason="(?!contended|signal|shed|closed).*\} [1-9]/m,
  );
  await site.server.resume();
  await counted(site, 'up', { reason: 'ok' });
  await client.ask({ op: 'halt' });
});

it.concurrent('an expired Redisson lock counts only as an expiry if its holder was killed, and as an overrun if its holder later takes another lock', async () => {
  const site = await startSite('locks-of: [redisson]\nkey-pattern: ["order:*"]\nresources:\n  order: {}');
  await counted(site, 'watching', { reason: 'ok' });
  const redis = site.server.client();
  /** Writes a lock as Redisson does. To Redis, a killed process is one whose id is never written again. */
  const take = (key: string, process: string, leaseMs: number) =>
    redis.multi().hset(key, `${process}:1`, 1).pexpire(key, leaseMs).exec();
  const order = { resource: 'order' };

  // The watch counts an expiry only if it was keeping up at that moment, so locks expire until it has counted enough.
  let keys = 0;
  const abandon = (process: string) => take(`order:${keys++}`, process, 2000);
  const expiries = () => value(site, 'observed_unreported_expired_total', order);
  await until('ten expiries', async () => {
    for (let n = 0; n < 5; n += 1) await abandon(seededUuid());
    return (await expiries()) >= 10;
  });
  await until('the other locks to expire', async () => (await redis.keys('order:*')).length === 0);
  // Their replacements take the same locks.
  for (let n = 0; n < keys; n += 1) await take(`order:${n}`, seededUuid(), LONG_MS);
  await counted(site, 'keys', order, keys);
  expect(await value(site, 'overruns_total')).toBe(0);
  const killed = await findings(site);
  expect(killed.length).toBeGreaterThanOrEqual(10);
  expect(killed.filter(({ holderSeenAlive }) => holderSeenAlive)).toEqual([]);

  const survivor = seededUuid();
  await until('an overrun', async () => {
    await abandon(survivor);
    return (await value(site, 'overruns_total', order)) > 0;
  });
  const seenAlive = (await findings(site)).map(({ holderSeenAlive }) => holderSeenAlive);
  expect(seenAlive).toContain(true);
  expect(seenAlive.slice(-killed.length)).not.toContain(true);
  for (const family of ['resource_listed', 'resource_overruns_only'])
    expect(await value(site, family, order)).toBe(1);
  expect(await value(site, 'resource_info', { ...order, kind: 'mutex', page: 'true' })).toBe(1);
  expect(await faults(site)).toEqual([]);
});
