// Stages ordinary causes of a loss on real servers, for a lock with a watchdog and one without, and reads what the
// client's error, its sidecar and the central exporter say.
import { rm } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Redis } from 'ioredis';
import { it, type TestContext } from 'vitest';
import type { ShownFinding } from '../../../exporter/findings/shown-finding.js';
import { type ExporterProcess, startExporterProcess } from '../../support/exporter-process.js';
import { freePort } from '../../support/free-port.js';
import { httpGet } from '../../support/http.js';
import { spawnChild } from '../../support/processes.js';
import { startSentinel } from '../../support/redis-sentinel.js';
import { startRedis } from '../../support/redis-server.js';
import { startTcpProxy } from '../../support/tcp-proxy.js';
import { untilWatching } from '../../support/until-watching.js';
import { waitFor } from '../../support/wait-for.js';

const HOLDER = fileURLToPath(new URL('causes-holder.mjs', import.meta.url));
const LEASE_MS = 4000;
const LONG = { leaseMs: 300_000 };

/** A cause, and words of its explanation or remedy. */
type Answer = readonly [cause: string, text: RegExp];

/** The sidecar may give either answer, because it sees only some incidents. */
interface Answers {
  readonly client: Answer;
  readonly central?: Answer;
}

interface Setup {
  readonly options?: object;
  readonly isForgotten?: true;
  readonly hasSentinel?: true;
  readonly args?: readonly string[];
}

interface Case extends Setup {
  readonly name: string;
  readonly stage: (site: Awaited<ReturnType<typeof start>>) => Promise<unknown>;
  readonly plain: Answers;
  /** Default: as without a watchdog. */
  readonly renewed?: Answers | 'kept';
}

const SLOW: Answers = { client: ['slow_work', /longer than the lease.*CPU.*watchdog: true/s] };
const PAUSE: Answers = { client: ['pause', /stood still.*twice the pause/s] };
const NO_REPLY: Answer = ['renewal_failed', /no reply.*BLPOP/s];
const GONE: Answer = ['deleted', /not known by whom/];
const STALL: Answer = ['stall', /Redis did not answer.*SLOWLOG/s];
const refused = (text: RegExp) => ({ plain: SLOW, renewed: { client: ['renewal_failed', text] } }) as const;

async function outlast(begin?: unknown, end?: () => unknown): Promise<void> {
  await begin;
  await sleep(LEASE_MS + 1500);
  await end?.();
}

const CASES: readonly Case[] = [
  { name: 'slow work', stage: () => outlast(), plain: SLOW, renewed: 'kept' },
  { name: 'a blocked event loop', stage: ({ holder }) => outlast(holder.write('block\n')), plain: PAUSE },
  {
    name: 'a frozen process',
    stage: ({ holder }) => outlast(holder.pause(), () => holder.resume()),
    plain: PAUSE,
  },
  {
    name: 'an overloaded process',
    stage: ({ holder }) => outlast(holder.write('overload\n')),
    plain: SLOW,
    renewed: 'kept',
  },
  {
    name: 'a cut network',
    stage: ({ proxy }) => outlast(proxy.holdRequests(), () => proxy.releaseRequests()),
    plain: SLOW,
    renewed: { client: NO_REPLY },
  },
  {
    name: 'a blocked Redis',
    args: ['--enable-debug-command', 'yes'],
    stage: ({ admin }) => admin.call('DEBUG', 'SLEEP', 6),
    plain: { ...SLOW, central: STALL },
    renewed: { client: NO_REPLY, central: STALL },
  },
  {
    name: 'a pause of writes',
    async stage({ admin }) {
      await admin.call('CLIENT', 'PAUSE', LEASE_MS + 4000, 'WRITE');
      // Work that ends with the pause may have waited for Redis, if a read of the exporter met the pause in time.
      await outlast(admin.set('after-the-pause', 1));
    },
    plain: SLOW,
    renewed: { client: NO_REPLY, central: STALL },
  },
  {
    name: 'BLPOP on the lock connection',
    stage: ({ holder, admin }) => outlast(holder.write('blpop\n'), () => admin.lpush('queue', 1, 2, 3)),
    plain: SLOW,
    renewed: { client: NO_REPLY },
  },
  {
    name: 'a restart',
    options: LONG,
    stage: ({ redis }) => redis.restart(),
    plain: {
      client: ['server_changed', /restarted or failed over/],
      central: ['restart', /CONFIG SET appendonly/],
    },
  },
  {
    name: 'a slow failover',
    hasSentinel: true,
    async stage({ sentinel }) {
      const monitor = new Redis({ ...sentinel?.sentinels[0] });
      await monitor.call('SENTINEL', 'SET', 'mymaster', 'down-after-milliseconds', LEASE_MS + 1000);
      monitor.disconnect();
      await sentinel?.failover('kill');
    },
    plain: SLOW,
    renewed: { client: NO_REPLY, central: ['failover', /twice the time that a failover takes/] },
  },
  {
    name: 'an eviction that Redis does not announce',
    options: LONG,
    args: ['--maxmemory', '6mb', '--maxmemory-policy', 'volatile-ttl'],
    async stage({ admin }) {
      for (let at = 0; (await admin.keys('lock:*')).length > 0; at += 1)
        await admin.set(`picture:${at}`, 'x'.repeat(100_000), 'EX', 9000);
    },
    plain: { client: ['deleted', /evicted_keys.*move the locks/s] },
  },
  {
    name: 'DEL',
    options: LONG,
    stage: ({ admin }) => admin.del('lock:plain:42', 'lock:renewed:42'),
    plain: { client: GONE },
  },
  {
    name: 'FLUSHDB',
    options: LONG,
    stage: ({ admin }) => admin.flushdb(),
    plain: { client: GONE, central: ['flush', /who flushed/] },
  },
  {
    name: 'a missing replica',
    stage: ({ admin }) =>
      outlast(admin.config('SET', 'min-replicas-to-write', 1), () =>
        admin.config('SET', 'min-replicas-to-write', 0),
      ),
    ...refused(/NOREPLICAS.*Bring back/s),
  },
  {
    name: 'a failed snapshot',
    args: ['--save', '3600 1'],
    stage: async ({ admin }) => {
      await rm(((await admin.config('GET', 'dir')) as string[])[1] ?? '', { recursive: true });
      await outlast(admin.bgsave(), () => admin.config('SET', 'save', ''));
    },
    ...refused(/MISCONF.*INFO persistence/s),
  },
  {
    name: 'a demoted master',
    stage: async ({ admin }) =>
      outlast(admin.replicaof('127.0.0.1', await freePort()), () => admin.replicaof('NO', 'ONE')),
    ...refused(/READONLY/),
    // The central exporter has seen the demotion, which begins a failover.
    renewed: { client: ['renewal_failed', /READONLY/], central: ['failover', /A failover of Redis/] },
  },
  {
    name: 'an ACL change',
    stage: ({ admin }) =>
      outlast(admin.acl('SETUSER', 'app', '-eval', '-evalsha'), () => admin.acl('SETUSER', 'app', '+@all')),
    ...refused(/NOPERM.*ACL LOG/s),
  },
  {
    name: 'maxHoldMs',
    options: { maxHoldMs: LEASE_MS + 100 },
    stage: () => outlast(sleep(LEASE_MS)),
    plain: SLOW,
    renewed: { client: ['slow_work', /Raise maxHoldMs/] },
  },
  {
    name: 'a forgotten release',
    isForgotten: true,
    options: { maxHoldMs: LEASE_MS + 100 },
    stage: () => outlast(sleep(LEASE_MS)),
    plain: { client: ['slow_work', /every path calls release\(\)/] },
  },
];

async function start(
  { options, isForgotten, hasSentinel, args = [] }: Setup,
  atEnd: TestContext['onTestFinished'],
) {
  const sentinel = hasSentinel && (await startSentinel());
  const redis = sentinel?.servers[0] ?? (await startRedis({ args, acl: ['app on >secret ~* +@all'] }));
  const proxy = await startTcpProxy({ target: redis });
  atEnd(() => proxy.stop().then(() => (sentinel ?? redis).stop()));
  const monitor = sentinel && { host: '127.0.0.1', port: sentinel.sentinels[0]?.port };
  const url = monitor ? `redis+sentinel://127.0.0.1:${monitor.port}/mymaster` : redis.url;
  const central = await startExporterProcess(['--redis-url', url, '--reveal-keys']);
  const sidecar = await startExporterProcess(['--redis-url', url, '--sample-mode=held']);
  for (const { process: child } of [central, sidecar]) atEnd(async () => void (await child.kill()));
  await untilWatching(central);
  const connection = monitor
    ? { sentinels: [monitor] }
    : { url: `redis://app:secret@127.0.0.1:${proxy.port}` };
  const settings = {
    connection,
    url: sidecar.localUrl,
    options: { leaseMs: LEASE_MS, ...options },
    isForgotten,
  };
  const holder = await spawnChild(process.execPath, { args: [HOLDER, JSON.stringify(settings)] });
  atEnd(async () => void (await holder.kill()));
  for (const name of ['plain', 'renewed']) await holder.stdout.next(new RegExp(`held ${name}`));
  await waitFor(async () => JSON.parse(await get(central, '/api/v1/locks')).matching === 2, {
    what: 'both grants',
  });
  return { sentinel, redis, proxy, central, sidecar, holder, admin: redis.client() };
}

async function get({ localUrl }: ExporterProcess, path: string): Promise<string> {
  return (await httpGet(localUrl + path)).body;
}

async function answerOf(exporter: ExporterProcess, name: string) {
  const findings: ShownFinding[] = JSON.parse(await get(exporter, '/api/v1/findings')).findings;
  const finding = findings.find(({ resource, loss }) => resource === name && loss);
  const page = finding ? await get(exporter, `/finding/${finding.id}`) : '';
  return {
    name,
    cause: finding?.cause,
    text: /<b>Why:.*?<\/section>/s.exec(page)?.[0].replace(/<[^>]+>/g, ''),
  };
}

it.concurrent.for(CASES)(
  'the error and both exporters explain a loss by $name',
  async (one, { expect, onTestFinished }) => {
    const site = await start(one, onTestFinished);
    await one.stage(site);
    site.holder.endInput();
    for (const [name, answers] of Object.entries({ plain: one.plain, renewed: one.renewed ?? one.plain })) {
      const error = JSON.parse(await site.holder.stdout.next(new RegExp(`"name":"${name}"`)));
      const like = ([cause, text]: Answer) => ({ name, cause, text: expect.stringMatching(text) });
      expect(error).toEqual(answers === 'kept' ? { name } : like(answers.client));
      if (answers === 'kept') continue;
      const { client, central = client } = answers;
      await expect.poll(() => answerOf(site.central, name)).toEqual(like(central));
      const outage = one.hasSentinel && name === 'renewed' ? [STALL] : [];
      await expect.poll(() => answerOf(site.sidecar, name)).toBeOneOf([client, central, ...outage].map(like));
      const damage = one.isForgotten
        ? /end of the work is not known/
        : /without the lock.*\. It reported its last commit/;
      for (const exporter of [site.central, site.sidecar])
        await expect.poll(async () => (await answerOf(exporter, name)).text).toMatch(damage);
    }
  },
);
