// Runs the programs of the image without a container engine, on only the files that the Dockerfile copies.
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { createServer, type ServerOptions } from 'node:https';
import type { AddressInfo } from 'node:net';
import { delimiter, dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { makeAuthority } from '../../support/certificates.js';
import { startExporterProcess } from '../../support/exporter-process.js';
import { spawnChild } from '../../support/processes.js';
import { startRedis } from '../../support/redis-server.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { waitFor } from '../../support/wait-for.js';
import { readYaml } from '../../unit/compose/yaml-files.js';
import { copyImage } from './image-files.js';

interface Service {
  command: string[];
  build: { target: string };
  environment: Record<string, string>;
}

const { services } = readYaml('docker-compose.yml')[0] as unknown as {
  services: Record<'redis' | 'exporter-demo' | 'demo' | 'demo-2', Service>;
};

const MANIFEST = JSON.parse(readFileSync(new URL('../../../package.json', import.meta.url), 'utf8'));

function image(target?: string) {
  const { path, remove } = makeTempDir('image');
  onTestFinished(remove);
  return { path, ...copyImage(path, target) };
}

async function checkHealth(args: string[], address: string) {
  const child = await spawnChild(process.execPath, { args, env: { REDIS_LOCK_METRICS_LISTEN: address } });
  return (await child.exited).code;
}

it('the dashboards command of the container image writes the dashboard files', async () => {
  const { path, entrypoint } = image();
  const out = join(path, 'out');
  const child = await spawnChild(process.execPath, { args: [...entrypoint, 'dashboards', '--out', out] });
  expect((await child.exited).code, child.stderr.text()).toBe(0);
  expect(existsSync(join(out, 'redis-lock-overview.json'))).toBe(true);
});

it('in the Compose demo, the exporter is healthy, receives the workers’ events and traces other libraries’ locks', async () => {
  const redis = await startRedis({ args: services.redis.command.slice(1) });
  onTestFinished(() => redis.stop());
  const { entrypoint, healthcheck } = image();
  const exporter = await startExporterProcess(
    [
      '--redis-url',
      redis.url,
      ...services['exporter-demo'].command.filter((flag) => !flag.includes('-hold=')),
      '--first-increment-hold=0s',
    ],
    { program: process.execPath, args: entrypoint },
  );
  onTestFinished(async () => void (await exporter.process.kill('SIGKILL')));
  await waitFor(() => exporter.value('redis_lock_tracing', { reason: 'ok' }), { what: 'the trace' });
  const workers = await Promise.all(
    [services.demo, services['demo-2']].map(({ build, environment }) =>
      spawnChild(process.execPath, {
        args: image(build.target).entrypoint,
        env: { ...environment, DEMO_REDIS_URL: redis.url, DEMO_INGEST_URL: exporter.localUrl },
      }),
    ),
  );
  for (const worker of workers) onTestFinished(async () => void (await worker.kill('SIGKILL')));

  const hasSource = (labels: Record<string, string>) =>
    exporter.value('redis_lock_resource_source_info', labels);
  const crash = Promise.race(workers.map((worker) => worker.exited.then(() => worker.stderr.text())));
  for (const labels of [
    { source: 'client' },
    { source: 'trace_always', resource: 'invoice' },
    { source: 'trace_always', resource: 'price' },
  ]) {
    const seen = waitFor(() => hasSource(labels), { what: JSON.stringify(labels), everyMs: 100 });
    expect(await Promise.race([crash, seen.then(() => 'running')])).toBe('running');
  }

  const address = new URL(exporter.metricsUrl).host;
  expect(await checkHealth(healthcheck, address)).toBe(0);
  await exporter.process.kill('SIGKILL');
  expect(await checkHealth(healthcheck, address)).toBe(1);
});

it('the default image has neither the demo nor node_modules', () => {
  const { path } = image();
  const paths = ['dist/bundle/exporter', 'dist/bundle/demo', 'node_modules'];
  expect(paths.filter((name) => existsSync(join(path, name)))).toEqual(['dist/bundle/exporter']);
});

it('the image has the command redis-lock-exporter on its PATH', async () => {
  const { binFolder } = image();
  const child = await spawnChild('/usr/bin/env', {
    args: ['redis-lock-exporter', '--version'],
    env: { PATH: [binFolder, dirname(process.execPath)].join(delimiter) },
  });
  expect((await child.exited).code, child.stderr.text()).toBe(0);
  expect(child.stdout.text()).toContain(MANIFEST.version);
});

it('each image lists its packages with their versions and licences', () => {
  const { path } = image('demo');
  const [exporter, demo] = ['exporter', 'demo'].map((name) =>
    readFileSync(join(path, 'dist/bundle', name, 'LICENSES.txt'), 'utf8'),
  );
  for (const name of Object.keys(MANIFEST.dependencies))
    expect(exporter).toMatch(new RegExp(`^===== ${name} \\d+\\.\\d+\\.\\d+ =====\n\n\\S`, 'm'));
  expect(exporter).not.toContain('===== redlock ');
  expect(demo).toContain('===== redlock ');
});

it('a stack trace of the image names the function that failed', async () => {
  const { entrypoint } = image();
  const breaks = 'data:text/javascript,process.stdout.on=()=>{throw new TypeError("broken")}';
  const child = await spawnChild(process.execPath, {
    args: ['--import', breaks, ...entrypoint, '--version'],
  });
  await child.exited;
  const [, file = '', line] = /at runProgram \(file:\/\/(.+):(\d+):\d+\)/.exec(child.stderr.text()) ?? [];
  const before = readFileSync(decodeURI(file), 'utf8').split('\n').slice(0, Number(line));
  expect(before.findLast((text) => text.startsWith('// '))).toBe('// exporter/program.js');
});

it('the container image’s health check works over TLS, also when client certificates are required', async () => {
  const { path, healthcheck } = image();
  const { cert, key } = makeAuthority(path).issue('server', 'DNS:exporter');
  const check = async (status: number, options: ServerOptions = {}) => {
    const settings = { cert: readFileSync(cert), key: readFileSync(key), ...options };
    const server = createServer(settings, (_, response) => response.writeHead(status).end());
    onTestFinished(() => void server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return checkHealth(healthcheck, `0.0.0.0:${(server.address() as AddressInfo).port}`);
  };
  expect(await check(200)).toBe(0);
  expect(await check(503)).toBe(1);
  expect(await check(200, { requestCert: true })).toBe(0);
  expect(await check(200, { requestCert: true, maxVersion: 'TLSv1.2' })).toBe(0);
});

it('the image also has the program and its health check at their paths in the npm package', async () => {
  const cli = join(image().path, 'dist/exporter/cli');
  const child = await spawnChild(process.execPath, { args: [join(cli, 'bin.js'), '--version'] });
  expect((await child.exited).code, child.stderr.text()).toBe(0);
  expect(existsSync(join(cli, 'healthcheck.js'))).toBe(true);
});
