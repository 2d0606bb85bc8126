import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createHttpEmitter, LockClient } from '../../../client/index.js';
import { startExporterProcess } from '../../support/exporter-process.js';
import { startRedis } from '../../support/redis-server.js';
import { signalProcess } from '../../support/signal-process.js';
import { waitFor } from '../../support/wait-for.js';

const asModule = (code: string) => `data:text/javascript;base64,${btoa(code)}`;

/** Starts the built modules, not their bundle, with a hook that lists each one that Node loads. */
async function start(flagsOf: (redisUrl: string, dir: string) => string[]) {
  const dir = mkdtempSync(join(tmpdir(), 'loaded-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const server = await startRedis();
  onTestFinished(() => server.stop());
  const list = join(dir, 'modules');
  const hook = asModule(`import { appendFileSync } from 'node:fs';
    import { registerHooks } from 'node:module';
    registerHooks({ load: (url, context, next) => (appendFileSync(${JSON.stringify(list)}, url + '\\n'), next(url, context)) });`);
  const exporter = await startExporterProcess(['--first-increment-hold=0s'], {
    program: process.execPath,
    args: [
      '--import',
      hook,
      resolve('dist/exporter/cli/bin.js'),
      ...flagsOf(`redis://127.0.0.1:${server.port}`, dir),
    ],
  });
  onTestFinished(async () => void (await exporter.process.kill('SIGKILL')));
  const loaded = (pattern: RegExp) =>
    readFileSync(list, 'utf8')
      .split('\n')
      .filter((url) => pattern.test(url));
  return { server, exporter, dir, loaded };
}

it.each<[string, (url: string) => string[]]>([
  ['a sidecar', (url) => [url, '--sample-mode=held']],
  ['an exporter that sweeps', (url) => [`--redis-url=${url}`, '--sample-mode=sweep']],
  ['an exporter that does not sample', () => ['--sample-mode=off']],
])(
  '%s counts a loss without loading the watch, inference, CLI command or YAML modules',
  async (_, flagsOf) => {
    const { server, exporter, loaded } = await start(flagsOf);
    const redis = server.client();
    await redis.ping();
    const locks = new LockClient({
      redis,
      emitter: createHttpEmitter({ app: 'shop', url: exporter.localUrl }),
      onWarning() {},
    });
    await expect(
      locks.withLock('lock:stock:1', { leaseMs: 60_000 }, () => redis.del('lock:stock:1')),
    ).rejects.toThrow();
    await locks.close();
    await waitFor(() => exporter.value('redis_lock_lost_total'), { what: 'the loss' });
    expect(await (await fetch(exporter.localUrl)).text()).toContain('stock');

    expect(loaded(/exporter\/store\/store\.js/)).toHaveLength(1);
    expect(
      loaded(
        /exporter\/(inference\/|\w+\/(watch|failover)\/|cli\/commands)|node_modules\/(yaml|csv-stringify)\//,
      ),
    ).toEqual([]);
  },
);

it('the exporter loads the watch, and then the inference, only when a reload asks for each', async () => {
  const { server, exporter, dir, loaded } = await start((url, dir) => {
    writeFileSync(join(dir, 'locks.yml'), 'sample-mode: sweep');
    return [`--redis-url=${url}`, '--config', join(dir, 'locks.yml')];
  });

  writeFileSync(join(dir, 'locks.yml'), 'sample-mode: watch');
  signalProcess(exporter.process.pid, 'SIGHUP');
  await waitFor(() => exporter.value('redis_lock_watching'), { what: 'the watch' });
  await server.client().set('lock:stock:1', 'a'.repeat(32), 'PX', 600_000);
  await waitFor(() => exporter.value('redis_lock_resource_source_info', { source: 'watch' }), {
    what: 'a watched lock',
  });
  expect(loaded(/exporter\/inference\//)).toEqual([]);

  writeFileSync(join(dir, 'locks.yml'), 'trace: after-expiry');
  signalProcess(exporter.process.pid, 'SIGHUP');
  await waitFor(() => exporter.value('redis_lock_resource_source_info', { source: 'trace' }), {
    what: 'the trace of the lock that was watched before',
  });
  expect(loaded(/exporter\/inference\/plugin/)).toHaveLength(1);
});
