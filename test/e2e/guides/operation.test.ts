// Runs again with other versions of Redis.
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { lockId, ownerDigest } from '../../../contract/lock-id.js';
import { Info } from '../../../exporter/redis/info.js';
import { fenceKey } from '../../../lua/fence-key.js';
import { type ExporterProcess, startExporterProcess } from '../../support/exporter-process.js';
import { httpGet, httpPost } from '../../support/http.js';
import { seededUuid } from '../../support/ids.js';
import { spawnChild } from '../../support/processes.js';
import { type RedisCluster, startCluster } from '../../support/redis-cluster.js';
import { startSentinel } from '../../support/redis-sentinel.js';
import { startRedis } from '../../support/redis-server.js';
import { requireBinary } from '../../support/require-binary.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { waitFor } from '../../support/wait-for.js';
import { codeBlocks } from '../../unit/docs/examples.js';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const read = (page: string) => readFileSync(join(ROOT, 'docs', page), 'utf8');

const undo: (() => unknown)[] = [];
afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step();
});

async function start(...flags: string[]) {
  const exporter = await startExporterProcess(['--first-increment-hold=0s', ...flags]);
  undo.push(() => exporter.process.kill('SIGKILL'));
  return exporter;
}

const RIGHTS = read('reference/redis-rights.md');
const ACL_LINES = codeBlocks(RIGHTS, 'acl').map((text) =>
  text
    .trim()
    .replace(/^ACL SETUSER /, '')
    .replace('>PASSWORD', '>secret'),
);
const [WATCH = '', HELD = '', ...UNTESTED_LINES] = ACL_LINES;

/** The ACL rules that a text has in its sentences and tables. */
function rulesIn(markdown: string): string[] {
  const spans = [...markdown.replaceAll(/^ *```[\s\S]*?```/gm, '').matchAll(/`([^`\n]+)`/g)];
  return spans.flatMap(([, text = '']) =>
    /^(\+[a-z@]|&__|~[a-z*])/.test(text) ? text.replaceAll('\\|', '|') : [],
  );
}

function rulesUnder(title: string): string[] {
  return rulesIn(RIGHTS.split('\n## ').find((section) => section.startsWith(`${title}\n`)) ?? '');
}

const [DISCOVER_RIGHTS = ''] = rulesUnder('Finding locks');
const [EVICTIONS = '', FOUND_EVICTIONS = ''] = rulesUnder('Evictions');
const [SCAN_RIGHT] = rulesUnder('Held keys only (`--sample-mode held`)');
const [CLUSTER_RIGHT, REPLICA_RIGHT] = rulesUnder('Cluster');
const TRACE = `${WATCH} ${rulesUnder('Trace')[0]}`;
const BY_SCRIPT = `${HELD} ${SCAN_RIGHT}`;
const BY_COMMANDS = BY_SCRIPT.replace(' +evalsha +eval', '');
const inCluster = (line: string) => `${line.replace(' +select', '')} ${CLUSTER_RIGHT}`;
const CLUSTER = inCluster(BY_SCRIPT);
const CLUSTER_HELD = inCluster(HELD);
const CLUSTER_WATCH = inCluster(WATCH);
const CLUSTER_REPLICA = `${CLUSTER} ${REPLICA_RIGHT}`;
const KEY = 'lock:stock:1';

it('Redis accepts every ACL line and rule of the manual', async () => {
  const redis = await startRedis();
  undo.push(() => redis.stop());
  const admin = redis.client();
  const pages = ['docs', 'alerts'].flatMap((folder) =>
    readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name)),
  );
  const texts = ['README.md', ...pages]
    .filter((page) => page.endsWith('.md'))
    .map((page) => readFileSync(join(ROOT, page), 'utf8'));
  const lines = texts.flatMap((text) =>
    [...text.matchAll(/^(?:redis-cli )?ACL SETUSER \w+ ([^#\n]+)/gm)].map(([, rules = '']) => rules),
  );
  const rules = new Set([...lines, ...codeBlocks(RIGHTS, 'text'), ...texts.flatMap(rulesIn)]);
  expect([...rules]).toEqual(expect.arrayContaining([EVICTIONS, DISCOVER_RIGHTS, '+hpttl']));
  expect(lines.length).toBeGreaterThan(ACL_LINES.length);
  // The manual says that Redis 7.0 lacks these commands.
  if (new Info(await admin.info('server')).version('redis_version') === 7)
    for (const newer of ['+client|no-touch', '+hpttl']) rules.delete(newer);
  for (const rule of rules) {
    const words = rule.trim().replaceAll("'", '').split(' ');
    expect(await admin.call('ACL', 'SETUSER', 'user', 'reset', ...words).catch(String), rule).toBe('OK');
  }
});

describe('the ACL permissions in docs/reference/redis-rights.md', () => {
  it('have exactly the ACL lines that these tests use', () => {
    expect(UNTESTED_LINES).toEqual([]);
    expect(TRACE).toContain('+monitor');
  });

  it.each([
    ['Ke', `${WATCH} ${EVICTIONS}`, []],
    ['Ee', `${WATCH} ${EVICTIONS}`, []],
    ['KEA', `${WATCH} -client|tracking ${EVICTIONS}`, []],
    ['Ke', `${WATCH} ${DISCOVER_RIGHTS} ${FOUND_EVICTIONS}`, ['--discover', '--key-prefix=lock:']],
  ])(
    'are enough to count an evicted lock as lost with notify-keyspace-events %s (extra flags: $2)',
    async (events, line, flags) => {
      const { url, admin } = await startCache(line, events);
      const exporter = await start('--redis-url', url, ...flags);
      await expectWatched(exporter);
      await waitFor(async () => Number(await admin.pubsub('NUMPAT')) > 0, { what: 'the subscription' });
      const take = async () => {
        const token = seededUuid();
        await admin.set(KEY, token, 'PX', 600_000, 'NX');
        const locks = async () => (await httpGet(`${exporter.localUrl}/api/v1/locks`)).body;
        await waitFor(async () => (await locks()).includes(ownerDigest(token)), { what: 'the grant' });
      };
      // Healthy holds show that the key is a lock.
      for (let holds = 1; holds <= 3; holds += 1) {
        await take();
        await admin.del(KEY);
        await expect.poll(() => exporter.value('redis_lock_observed_released_total')).toBe(holds);
      }
      await take();
      await admin.config('SET', 'maxmemory', '1');
      await waitFor(async () => (await admin.exists(KEY)) === 0, { what: 'the eviction' });
      await admin.config('SET', 'maxmemory', '100mb');
      await waitFor(() => exporter.value('redis_lock_lost_total'), { what: 'the loss' });
      expect(refusedChannels(exporter)).toEqual([]);
    },
  );

  it.each([
    ['__keyspace@0__:lock:*', 'Ke', `${WATCH} +config|get +psubscribe &__keyspace@*`],
    ['__keyevent@0__:evicted', 'Ee', `${WATCH} +config|get`],
    ['__keyspace@0__:lock:*', 'KA', `${BY_SCRIPT} +config|get +psubscribe`],
    ['__redis__:invalidate', '', `${WATCH} resetchannels`],
  ])(
    'if the channel %s is not granted, the exporter logs it once across reconnects (keyspace events "%s")',
    async (channel, events, line) => {
      const { url, admin } = await startCache(line, events);
      const exporter = await start('--redis-url', url, ...EACH_SECOND);
      await exporter.process.stdout.next(/refused a subscription/);
      const refusals = async () => {
        const info = new Info(await admin.info('commandstats'));
        return info.rejectedCalls('subscribe') + info.rejectedCalls('psubscribe');
      };
      // The last reconnect shows that the exporter has handled the refusal of the one before.
      for (let reconnects = 0; reconnects < 2; reconnects += 1) {
        const before = await refusals();
        await admin.call('CLIENT', 'KILL', 'USER', 'exporter');
        await waitFor(async () => (await refusals()) > before, { what: 'the next refusal' });
      }
      expect(refusedChannels(exporter)).toEqual([channel]);
    },
  );

  describe.each([
    ['a standalone server', startAlone],
    ['a master behind Sentinels', startBehindSentinels],
  ] as const)('on %s', (_, startSite) => {
    it.each([
      ['watch', 'watch', WATCH],
      ['sweep by script', 'sweep', BY_SCRIPT],
      ['sweep by commands', 'sweep', BY_COMMANDS],
      ['held keys', 'held', HELD],
    ] as const)('are enough to see a held lock without errors (sampling: %s)', async (_what, mode, line) => {
      const site = await startSite(line);
      const exporter = await watchLock(site.url, '--sample-mode', mode);
      await expectWhole(exporter);
      if (mode === 'watch') await expectWatched(exporter);
    });
  });

  it('are enough to trace and discover locks on a server with default settings, without warnings', async () => {
    const { url } = await startAlone(`${TRACE} ${DISCOVER_RIGHTS}`);
    const exporter = await start(url, '--trace', 'auto');
    const state = { mode: 'always', reason: 'ok' };
    await waitFor(() => exporter.value('redis_lock_tracing', state), { what: 'the trace' });
    await expect.poll(() => exporter.process.stdout.text()).toContain('connections are watched');
    expect(exporter.process.stdout.lines.filter((line) => line.includes('"level":"warn"'))).toEqual([]);
  });

  it('are enough for --watch-connections on a standalone server', async () => {
    await expectConnections((await startAlone(WATCH)).url);
  });

  describe('on a cluster', () => {
    let cluster: RedisCluster;
    let url: string;
    beforeAll(async () => {
      cluster = await startCluster({ masters: 3, replicasPerMaster: 1 });
      const ranges = async () => (await cluster.masters[2]?.client().cluster('SLOTS')) as unknown[][];
      const all = async () => (await ranges()).every((range) => range.length === 4);
      await waitFor(all, { what: 'the seed to know all replicas' });
      url = `redis+cluster://exporter:secret@127.0.0.1:${cluster.masters[2]?.port}`;
      await cluster.client().set(KEY, 'token', 'PX', 600_000);
    });
    afterAll(() => cluster?.stop());

    async function allow(line: string): Promise<void> {
      for (const node of [...cluster.masters, ...cluster.replicas]) {
        await node.client().call('ACL', 'DELUSER', 'exporter');
        await node.client().call('ACL', 'SETUSER', ...line.split(' '));
      }
    }

    it.each([
      ['sweep by script', CLUSTER, ['--sample-mode=sweep']],
      ['held keys', CLUSTER_HELD, ['--sample-mode=held']],
      ['sweep of replicas', CLUSTER_REPLICA, ['--sample-mode=sweep', '--sample-from=replica']],
    ])('are enough to see a held lock without errors (sampling: %s)', async (_, line, flags) => {
      await allow(line);
      await expectWhole(await watchLock(url, ...flags));
    });

    it('are enough for --watch-connections', async () => {
      await allow(CLUSTER_WATCH);
      await expectConnections(url);
    });

    it.each([
      ['cluster|slots', CLUSTER, '--sample-from=master', 'no_permission'],
      ['readonly', CLUSTER_REPLICA, '--sample-from=replica', 'moved'],
    ])(
      'without the permission %s, sampling fails and the error metric has the reason',
      async (right, line, flag, reason) => {
        await allow(line.replace(` +${right}`, ''));
        const exporter = await start('--redis-url', url, '--sample-mode=sweep', flag, ...EACH_SECOND);
        const errors = () => exporter.value('redis_lock_sample_errors_total', { reason });
        await waitFor(async () => ((await errors()) ?? 0) > 0, { what: `an error: ${reason}` });
      },
    );
  });
});

const EACH_SECOND = ['--sample-schedule', '* * * * * *'];

async function startAlone(line: string): Promise<{ url: string }> {
  const redis = await startRedis({ acl: [line] });
  undo.push(() => redis.stop());
  await redis.client().set(KEY, 'token', 'PX', 60_000);
  await redis.client().set('private', 'x');
  return { url: `redis://exporter:secret@127.0.0.1:${redis.port}` };
}

/** A server that may evict, and publishes these keyspace events. */
async function startCache(line: string, events: string) {
  const args = ['--maxmemory', '100mb', '--maxmemory-policy', 'volatile-ttl'];
  const redis = await startRedis({ acl: [line], args });
  undo.push(() => redis.stop());
  const admin = redis.client();
  await admin.config('SET', 'notify-keyspace-events', events);
  return { url: `redis://exporter:secret@127.0.0.1:${redis.port}`, admin };
}

function refusedChannels({ process }: ExporterProcess): string[] {
  const lines = process.stdout.lines.filter((line) => line.includes('refused a subscription'));
  return lines.map((line) => JSON.parse(line).channels);
}

async function startBehindSentinels(line: string): Promise<{ url: string }> {
  const site = await startSentinel();
  undo.push(() => site.stop());
  for (const server of site.servers) await server.client().call('ACL', 'SETUSER', ...line.split(' '));
  const master = (await site.master()).client();
  await master.set(KEY, 'token', 'PX', 60_000);
  const [sentinel] = site.sentinels;
  return { url: `redis+sentinel://exporter:secret@127.0.0.1:${sentinel?.port}/${site.masterName}` };
}

/** An exporter that is told of the lock by an event, and is to see it in Redis. */
async function watchLock(url: string, ...flags: string[]): Promise<ExporterProcess> {
  const exporter = await start('--redis-url', url, ...flags, ...EACH_SECOND);
  await httpPost(`${exporter.localUrl}/v1/events`, grantOf(KEY));
  return exporter;
}

async function expectWatched(exporter: ExporterProcess): Promise<void> {
  await waitFor(async () => (await exporter.value('redis_lock_watching', { reason: 'ok' })) === 1, {
    what: 'the locks to be watched',
  });
}

async function expectConnections(url: string): Promise<void> {
  const exporter = await start('--redis-url', url, '--watch-connections');
  await expectWatched(exporter);
  await expect.poll(() => exporter.process.stdout.text()).toContain('connections are watched');
}

async function expectWhole(exporter: ExporterProcess): Promise<void> {
  await waitFor(async () => (await exporter.value('redis_lock_keys', { resource: 'stock' })) === 1, {
    what: 'the lock to be seen',
  });
  expect(await exporter.value('redis_lock_up')).toBe(1);
  expect(await exporter.value('redis_lock_sample_errors_total')).toBe(0);
  expect(await exporter.value('redis_lock_sample_truncated')).toBe(0);
}

it('the exporter accepts and counts the curl example of docs/reference/events.md', async () => {
  const exporter = await start('--sample-mode=off');
  const [script = ''] = codeBlocks(read('reference/events.md'), 'sh').filter((text) =>
    text.startsWith('curl'),
  );
  const here = script.replace('http://127.0.0.1:9723', exporter.localUrl);
  expect(here).not.toBe(script);
  const child = await spawnChild(requireBinary('sh', 'dash'), { args: ['-c', here] });
  await child.exited;
  expect(JSON.parse(child.stdout.text())).toMatchObject({ accepted: 1, rejected: [], duplicate: false });
  const lost = { resource: 'stock', cause: 'expired' };
  expect(await exporter.value('redis_lock_release_not_owned_total', lost)).toBe(1);
});

const PROCEDURES = readFileSync(join(ROOT, 'alerts', 'procedures.md'), 'utf8');

it.each(['held', 'given back'])(
  'the documented shell script finds the key for a lock id, whether the lock is held or released (%s)',
  async (state) => {
    const redis = await startRedis();
    undo.push(() => redis.stop());
    await redis.client().set(fenceKey(KEY), '1');
    await redis.client().set(fenceKey('lock:stock:2'), '1');
    if (state === 'held') await redis.client().set(KEY, 'token');
    const [recipe = ''] = indentedBlocks(PROCEDURES, 'sh').filter(
      (text) => text.includes('LOCK=0123456789abcdef') && text.includes('--scan'),
    );
    const mine = recipe.replace('0123456789abcdef', lockId('default', KEY));
    expect(mine).not.toBe(recipe);
    const redisCli = `${requireBinary('redis-cli', 'redis-tools')} -p ${redis.port}`;
    expect(await shell(`alias redis-cli='${redisCli}'\n${mine}`, {})).toBe(KEY);
  },
);

it('the documented shell scripts create a token file with mode 600 and add a token, and the exporter accepts both tokens', async () => {
  const folder = makeTempDir('tokens');
  undo.push(() => folder.remove());
  const file = join(folder.path, 'tokens');
  const [first = '', next = '', ...others] = codeBlocks(read('deploy.md'), 'sh').filter((text) =>
    text.includes('/dev/urandom'),
  );
  expect(others).toEqual([]);
  const tokens = () => readFileSync(file, 'utf8').trimEnd().split('\n');
  const statusWith = async (exporter: ExporterProcess, token = '') => {
    const headers = { authorization: `Bearer ${token}` };
    return (await fetch(`${exporter.localUrl}/api/v1/status`, { headers })).status;
  };

  await shell(first, {}, folder.path);
  const [old] = tokens();
  expect(modeOf(file)).toBe('600');
  const exporter = await start('--sample-mode=off', '--token-file', file);
  expect(await statusWith(exporter, old)).toBe(200);
  await shell(next, {}, folder.path);

  expect(tokens()).toEqual([expect.stringMatching(/^\S{44}$/), old]);
  expect(modeOf(file)).toBe('600');
  expect(readdirSync(folder.path)).toEqual(['tokens']);
  const [added] = tokens();
  await waitFor(async () => (await statusWith(exporter, added)) === 200, { what: 'the new token to count' });
  expect(await statusWith(exporter, old)).toBe(200);
  expect(await statusWith(exporter, 'x')).toBe(401);
});

const modeOf = (path: string) => (statSync(path).mode & 0o777).toString(8);

/** Fenced blocks within a list. */
function indentedBlocks(markdown: string, language: string): string[] {
  return codeBlocks(markdown.replaceAll(/^ {3}/gm, ''), language);
}

/**
 * What a script writes, run at the root of the package, in a shell with the usual file mode. It must succeed without a
 * word of complaint.
 */
async function shell(
  script: string,
  env: Readonly<Record<string, string>>,
  cwd: string = ROOT,
): Promise<string> {
  const child = await spawnChild(requireBinary('sh', 'dash'), {
    args: ['-c', `umask 022\n${script}`],
    env,
    cwd,
  });
  const { code } = await child.exited;
  expect({ code, complaint: child.stderr.text() }).toEqual({ code: 0, complaint: '' });
  return child.stdout.text();
}

function grantOf(key: string): object {
  const now = Date.now();
  const envelope = {
    v: 1,
    producer: 'producer-1',
    startedAtMs: now,
    seq: 1,
    sentAtMs: now,
    store: 'default',
  };
  const what = { kind: 'acquire', outcome: 'acquired', atMs: now, mode: 'try', waitMs: 1, attempts: 1 };
  const lock = { lock: lockId('default', key), owner: ownerDigest('token'), resource: 'stock' };
  const lease = { leaseMs: 60_000, watchdog: false, serverUs: now * 1000, serverId: 'a' };
  const event = { ...what, ...lock, ...lease, keyBase64: Buffer.from(key).toString('base64') };
  return { ...envelope, app: 'a', instance: 'i', dropped: {}, events: [event] };
}
