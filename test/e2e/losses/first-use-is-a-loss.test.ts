import { execFile } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ownerDigest } from '../../../contract/lock-id.js';
import { EXPORTER_BIN, startExporterProcess } from '../../support/exporter-process.js';
import { samplesOf, startHistory, writeHistory } from '../../support/history.js';
import { seededUuid } from '../../support/ids.js';
import { startRedis } from '../../support/redis-server.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { waitFor } from '../../support/wait-for.js';

const UNLOCK = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";
const LONG_MS = 600_000;
const HOLDER = `${seededUuid()}:52`;
const RUNBOOKS = new URL('../../../alerts/runbooks/', import.meta.url);

async function start(...flags: string[]) {
  const server = await startRedis();
  const dir = makeTempDir('known-by-use');
  onTestFinished(async () => {
    await server.stop();
    dir.remove();
  });
  const startExporter = async () => {
    const all = [server.url, '--first-increment-hold=0s', '--state-dir', join(dir.path, 'state'), ...flags];
    const exporter = await startExporterProcess(all);
    onTestFinished(async () => void (await exporter.process.kill('SIGKILL')));
    const get = async (path: string) =>
      JSON.parse(await (await fetch(`${exporter.localUrl}/api/v1/${path}`)).text());
    const isWatched = (labels: Record<string, string>) =>
      waitFor(() => exporter.value('redis_lock_resource_source_info', { ...labels, source: 'watch' }), {
        what: `the watch of ${JSON.stringify(labels)}`,
      });
    return { exporter, get, isWatched };
  };
  const asRedisson = (key: string, db = 0) =>
    server.client({ db }).multi().hset(key, HOLDER, 1).pexpire(key, LONG_MS).exec();
  return { server, dir, redis: server.client(), startExporter, asRedisson, ...(await startExporter()) };
}

/** A lock that nobody has seen before is lost at its first use. */
async function withLoss(key: string) {
  const started = await start('--trace', 'always');
  const { redis, exporter, get } = started;
  await waitFor(() => exporter.value('redis_lock_tracing', { mode: 'always' }), { what: 'the trace' });
  const token = seededUuid().replaceAll('-', '');
  await redis.set(key, token, 'PX', 200, 'NX');
  await waitFor(async () => (await redis.exists(key)) === 0, { what: 'the expiry' });
  await redis.eval(UNLOCK, 1, key, token);
  const { id } = await waitFor(
    async () => (await get('findings')).findings.find(({ kind }: { kind: string }) => kind === 'lost'),
    {
      what: 'the loss',
    },
  );
  return { ...started, finding: await get(`findings/${id}`) };
}

it('a traced lock that is lost at its first use pages, and its library is marked as guessed', async () => {
  const { finding, exporter, get } = await withLoss('digest:1');
  expect(finding).toMatchObject({
    key: 'digest:1',
    resource: 'digest',
    isLibraryGuessed: true,
    paging: { pages: true },
  });
  expect(await exporter.value('redis_lock_lost_total', { resource: 'digest' })).toBe(1);
  await expect
    .poll(() => exporter.value('redis_lock_resource_library_info', { resource: 'digest', guessed: 'true' }), {
      timeout: 10_000,
    })
    .toBe(1);
  expect((await get('verdict')).reasons[0].advice).toMatch(
    /^The lease was 200 ?ms, and the hold took .* If this is redis-py/,
  );
});

it('a key that always expires, such as a throttle, gives one finding that suggests kind: cron, and no ticket', async () => {
  const { redis, exporter, get } = await start();
  const expired = async () => (await exporter.value('redis_lock_observed_expired_total')) ?? 0;
  await waitFor(
    async () => {
      await redis.set('tick:lock', seededUuid(), 'PX', 300, 'NX');
      return (await expired()) >= 4;
    },
    { what: 'four expiries' },
  );
  expect((await get('findings')).findings).toHaveLength(1);
  expect(await exporter.value('redis_lock_resource_overruns_only')).toBeUndefined();
  expect((await get('verdict')).reasons[0].advice).toContain('kind: cron');
});

it('once many keys differ only in a name segment, they merge into one resource and the per-name series disappear', async () => {
  const { exporter, asRedisson, isWatched } = await start();
  const names = ['amber', 'birch', 'cedar', 'delta', 'ember', 'fjord', 'grove', 'heath'];
  for (const name of names.slice(1)) await asRedisson(`lock:${name}:cart`);
  await isWatched({ resource: 'heath' });
  await asRedisson('lock:amber:cart');
  await waitFor(
    async () => (await exporter.value('redis_lock_keys', { resource: 'cart' })) === names.length,
    {
      what: 'one resource',
      timeoutMs: 60_000,
    },
  );
  const hasNames = async () => new RegExp(names.join('|')).test(await exporter.metrics());
  await waitFor(async () => !(await hasNames()), { what: 'a page without the names' });
});

/** Runs a command line as a user would paste it into a shell. */
function paste(command: string, cwd: string, env: Record<string, string> = {}) {
  const alias = `alias redis-lock-exporter="'${process.execPath}' '${EXPORTER_BIN}'"`;
  return new Promise<{ ok: boolean; text: string }>((resolve) => {
    const options = { cwd, env: { PATH: process.env.PATH, ...env } };
    execFile('sh', ['-c', `${alias}\n${command}`], options, (error, out, errors) =>
      resolve({ ok: error === null, text: out + errors }),
    );
  });
}

const printedIn = (text: string) =>
  text.match(/redis-lock-exporter (?:findings|locks|who|release|timeline) [^`\n]*/g) ?? [];

describe('locks in a database other than the one in the Redis URL', () => {
  it('get their own store, which the who and release commands find and which survives a restart', async () => {
    const { server, dir, exporter, get, asRedisson, isWatched, startExporter } = await start();
    await asRedisson('seat:1', 2);
    await isWatched({ store: 'db2', resource: 'seat' });
    await waitFor(async () => (await get('verdict')).answer === 'safe', { what: 'the verdict of both' });
    expect(await (await fetch(`${exporter.localUrl}/locks.yml`)).text()).toMatch(/store: db2\n +database: 2/);
    const who = await paste(
      `redis-lock-exporter who seat:1 --redis-url ${server.url} --exporter ${exporter.localUrl}`,
      dir.path,
    );
    const [release] = printedIn(who.text);
    expect(await paste(`${release} --owner ${ownerDigest(HOLDER)} --yes`, dir.path)).toMatchObject({
      ok: true,
    });
    expect(await server.client({ db: 2 }).exists('seat:1')).toBe(0);
    await exporter.process.stop();
    await (await startExporter()).isWatched({ store: 'db2', resource: 'seat' });
  });
});

it('the search of the web UI says why a key is not watched', async () => {
  const { exporter, redis, asRedisson, isWatched } = await start('--ignore', 'tmp:*');
  await redis.set('seat:1:row', '{"row": 4}');
  await redis.set('reset:1', seededUuid(), 'PX', LONG_MS);
  await asRedisson('seat:1');
  await isWatched({ resource: 'seat' });
  const search = async (q: string) =>
    (await fetch(`${exporter.localUrl}/search`, { method: 'POST', body: new URLSearchParams({ q }) })).text();
  const reasons = {
    'seat:2': 'A lock with this key is monitored',
    'seat:2:row': 'taken for data beside a lock',
    'tmp:1': 'leaves it out',
    'reset:2': 'never released or renewed',
    'other:1': 'no key like it has been seen',
  };
  for (const [key, reason] of Object.entries(reasons)) expect(await search(key)).toContain(reason);
});

/** Starts a Prometheus that has ten minutes of calls of the resource `stock`, and returns its address. */
async function startPrometheusOfStock(): Promise<string> {
  const { url, stop } = await startHistory();
  onTestFinished(stop);
  const end = Math.floor(Date.now() / 1000);
  const steps = { start: end - 600, end, step: 15 };
  const stock = { job: 'locks', instance: 'a', store: 'default', resource: 'stock' };
  await writeHistory(url, [
    {
      labels: { __name__: 'redis_lock_acquire_total', ...stock, mode: 'wait' },
      samples: samplesOf(steps, (atS) => atS - steps.start),
    },
    {
      labels: { __name__: 'redis_lock_resource_source_info', ...stock, source: 'client' },
      samples: samplesOf(steps, () => 1),
    },
  ]);
  return url;
}

describe('commands pasted into a shell exactly as printed', () => {
  it('each command of the runbooks works on a lock that the exporter discovered without configuration', async () => {
    const { server, dir, redis, exporter, finding } = await withLoss('stock:1');
    const prometheusUrl = await startPrometheusOfStock();
    const token = seededUuid();
    await redis.set('stock:1', token, 'PX', LONG_MS, 'NX');
    const pages = [...readdirSync(RUNBOOKS), '../procedures.md'].map((name) =>
      readFileSync(new URL(name, RUNBOOKS), 'utf8'),
    );
    const lines = pages.flatMap(
      (page) => page.match(/^redis-lock-exporter \w.*|(?<=`)redis-lock-exporter \w+ [^`]+/gm) ?? [],
    );
    const commands = [...new Set(lines.map((line) => line.replace(/\s+#.*/, '')))].map((line) =>
      line
        .replace(/lock:stock:1|KEY/, 'stock:1')
        .replace('--owner 0123456789abcdef', `--owner ${ownerDigest(token)}`)
        .replace('0123456789abcdef', finding.lock)
        .replace('0123456789ab', finding.id)
        .replace('http://127.0.0.1:9090', prometheusUrl)
        .replace('127.0.0.1:9723', exporter.localUrl),
    );
    const env = { REDIS_URL: server.url, REDIS_LOCK_LOCAL_LISTEN: new URL(exporter.localUrl).host };
    expect(commands.length).toBeGreaterThan(10);
    const isLast = (command: string) => Number(command.includes(' release '));
    for (const command of commands.sort((a, b) => isLast(a) - isLast(b))) {
      const expected = / (locks|who) /.test(`${command} `) ? 'stock:1' : '';
      expect({ command, ...(await paste(command, dir.path, env)) }).toMatchObject({
        ok: true,
        text: expect.stringContaining(expected),
      });
    }
    expect(await redis.exists('stock:1')).toBe(0);
  });

  it('each command that `findings` prints reaches the same exporter and its Redis', async () => {
    const { dir, redis, exporter, get, finding } = await withLoss('stock:1');
    const token = seededUuid();
    await redis.set('stock:2', token, 'NX');
    await waitFor(async () => (await get('verdict')).troubles.length > 0, {
      what: 'the lock without expiry',
      timeoutMs: 100_000,
    });
    const { text } = await paste(`redis-lock-exporter findings --exporter ${exporter.localUrl}`, dir.path);
    const commands = printedIn(text).map((one) => one.replace(' ID', ` ${finding.id}`));
    const release = commands.pop();
    const outputs = await Promise.all(commands.map((one) => paste(one, dir.path)));
    expect(outputs).toEqual([
      { ok: true, text: expect.stringContaining('stock:1') },
      { ok: true, text: expect.stringContaining('stock:2') },
    ]);
    // There is no terminal here in which to confirm.
    await paste(`${release} --owner ${ownerDigest(token)} --yes`, dir.path);
    expect(await redis.exists('stock:2')).toBe(0);
  }, 150_000);
});
