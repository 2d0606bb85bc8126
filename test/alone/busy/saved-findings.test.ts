import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import {
  EXPORTER_BIN,
  type ExporterProcess,
  type ExporterProgram,
  startExporterProcess,
} from '../../support/exporter-process.js';
import { httpGet } from '../../support/http.js';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { requireBinary } from '../../support/require-binary.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { untilWatching } from '../../support/until-watching.js';
import { waitFor } from '../../support/wait-for.js';

const PROCESS = '285475da-9152-4c83-822a-67ee2f116a79';
let server: RedisServer;
beforeAll(async () => {
  server = await startRedis();
});
afterAll(() => server.stop());

async function start(dir: string, program?: ExporterProgram, more: string[] = []): Promise<ExporterProcess> {
  const flags = [
    '--redis-url',
    server.url,
    '--key-pattern',
    'order:*',
    '--reveal-keys',
    '--shutdown-grace=0s',
  ];
  const exporter = await startExporterProcess([...flags, ...more, '--state-dir', dir], program);
  onTestFinished(async () => void (await exporter.process.kill('SIGKILL')));
  await untilWatching(exporter);
  return exporter;
}

function folder(): string {
  const dir = makeTempDir('saved');
  onTestFinished(() => dir.remove());
  return dir.path;
}

/** Lets a Redisson lock expire once the exporter has seen it, and returns the id of its finding. */
async function expire(exporter: ExporterProcess, key: string): Promise<string> {
  const redis = server.client();
  const { stdout } = exporter.process;
  const from = stdout.lines.length;
  const list = async () => (await httpGet(`${exporter.localUrl}/api/v1/locks`)).body;
  await redis.multi().hset(key, `${PROCESS}:52`, 1).pexpire(key, 600_000).exec();
  await waitFor(async () => (await list()).includes(JSON.stringify(key)), { what: 'the grant' });
  await redis.pexpire(key, 5000);
  return JSON.parse(await stdout.next(/"msg":"expired/, {}, from)).id;
}

async function ask(exporter: ExporterProcess, ...args: string[]): Promise<string> {
  const address = ['--exporter', new URL(exporter.localUrl).host];
  return (await promisify(execFile)(process.execPath, [EXPORTER_BIN, ...args, ...address])).stdout;
}

it('after a restart, the findings command and the web UI still show the key, process and thread of an expired lock', async () => {
  const dir = folder();
  const first = await start(dir);
  const id = await expire(first, 'order:<b>4711');
  await first.process.stop();
  expect(first.process.stdout.text()).not.toMatch(/4711"|285475da/);
  const second = await start(dir);
  const holder = `process ${PROCESS} thread 52`;
  expect(await ask(second, 'findings')).toMatch(
    new RegExp(`^${id} .* expired +order +order:<b>4711 +${holder}$`, 'm'),
  );
  expect(await ask(second, 'findings', id, '--timeline')).toMatch(
    new RegExp(`^Key +order:<b>4711$[^]*^Holder +${holder}[^]* expired +lease `, 'm'),
  );
  const page = async (path: string) => httpGet(second.localUrl + path);
  expect((await page('/')).body).toContain(`href="./finding/${id}"`);
  expect((await page(`/finding/${id}`)).body).toMatch(new RegExp(`order:&lt;b&gt;4711[^]*${holder}`));
  expect([(await page('/finding/000000000000')).status, (await page('/api/v1/findings/x')).status]).toEqual([
    404, 404,
  ]);
  expect(await second.value('redis_lock_observed_expired_total')).toBeUndefined();
});

it('with a full disk, the exporter still lists findings, and reports that they are not being saved', async () => {
  // Files may grow to 512 bytes: enough for the first line, but not for a finding.
  const args = ['-c', 'ulimit -f 1; exec "$0" "$@"', process.execPath, EXPORTER_BIN];
  const exporter = await start(folder(), { program: requireBinary('sh', 'dash'), args });
  const id = await expire(exporter, 'order:1');
  await exporter.process.stdout.next(/"findings are not saved","reason":"disk_full"/);
  expect(await exporter.value('redis_lock_state_file_up', { reason: 'disk_full' })).toBe(0);
  expect(await ask(exporter, 'findings')).toMatch(new RegExp(`${id}[^]*not being saved \\(disk_full\\)`));
});

it.each(['before', 'during'])(
  'a lock that expires %s an exporter restart is reported as lost when its holder later tries to release it',
  async (when) => {
    const [dir, redis, key, token] = [folder(), server.client(), `order:${when}`, 'f'.repeat(32)];
    const first = await start(dir, undefined, ['--trace=always']);
    const listed = async ({ localUrl }: ExporterProcess, path: string) =>
      (await httpGet(`${localUrl}/api/v1/${path}`)).body;
    await redis.set(key, token, 'PX', 6000, 'NX');
    const saved = () => readFileSync(join(dir, 'watch-default.jsonl'), 'utf8');
    await waitFor(() => saved().includes(key), { what: 'the hold to be saved' });
    if (when === 'before') await first.process.stdout.next(/"msg":"expired/);
    await first.process.kill('SIGINT');
    expect(saved()).not.toContain(token);
    await waitFor(async () => (await redis.exists(key)) === 0, { what: 'the expiry' });

    const second = await start(dir, undefined, ['--trace=always']);
    const unlock = "if redis.call('get',KEYS[1])==ARGV[1] then return redis.call('del',KEYS[1]) end return 0";
    await waitFor(async () => (await listed(second, 'findings')).includes(key), { what: 'the finding' });
    await waitFor(
      async () => {
        await redis.eval(unlock, 1, key, token);
        return (await listed(second, 'verdict')).includes('"answer":"unsafe"');
      },
      { what: 'the loss', everyMs: 300 },
    );
    expect(JSON.parse(await listed(second, 'findings')).findings).toMatchObject([
      { kind: 'lost', key, certain: true },
    ]);
  },
);
