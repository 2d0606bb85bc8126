import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { hashSync } from 'bcryptjs';
import { expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { createHttpEmitter, createLockConnection, LockClient } from '../../../client/index.js';
import { EXPORTER_BIN, startExporterProcess } from '../../support/exporter-process.js';
import { httpGet } from '../../support/http.js';
import { seededUuid } from '../../support/ids.js';
import { spawnChild } from '../../support/processes.js';
import { startRedis } from '../../support/redis-server.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { helm, type KubernetesObject, render } from './helm.js';
import { inputsOf, type PodTemplate, podOf, podOfCronJob, readSettings } from './pods.js';
import { schemaFaults } from './schema-faults.js';
import { examplesOf, guideValues } from './values.js';

const SECRETS = {
  'redis-lock-exporter': { 'redis-password': 'of-redis', tokens: `${'a1'.repeat(16)}\n` },
  'redis-lock-web': {
    user: 'oncall',
    password: 'of-web',
    'web.yml': `basic_auth_users:\n  oncall: ${hashSync('of-web', 4)}\n`,
  },
};
const LOGIN = { headers: { authorization: `Basic ${btoa('oncall:of-web')}` } };

/** Starts the exporter with the variables and files of its pod, moved below `root`. Flags replace only the addresses. */
async function startPod(objects: readonly KubernetesObject[], root: string, redisUrl: string) {
  const { env, files } = inputsOf(podOf(objects), objects, SECRETS);
  const moved = (text: string) => text.replaceAll(/\/(etc|var\/lib)\/redis-lock/g, (path) => root + path);
  for (const [path, text] of files) {
    mkdirSync(dirname(moved(path)), { recursive: true });
    writeFileSync(moved(path), moved(text));
  }
  mkdirSync(moved('/var/lib/redis-lock'), { recursive: true });
  const variables = Object.fromEntries(Object.entries(env).map(([name, text]) => [name, moved(text)]));
  const program = { program: process.execPath, args: [EXPORTER_BIN], env: variables };
  const exporter = await startExporterProcess(['--redis-url', redisUrl, '--shutdown-grace=0s'], program);
  onTestFinished(async () => void (await exporter.process.kill('SIGKILL')));
  const command = async (...argv: string[]) => {
    const args = [EXPORTER_BIN, ...argv.map(moved), '--exporter', exporter.localUrl];
    const child = await spawnChild(process.execPath, { args, env: variables });
    await child.exited;
    return child.stdout.text() + child.stderr.text();
  };
  return { ...exporter, command };
}

it('the Kubernetes guide’s values render valid objects, and exporter settings without a warning', async () => {
  const objects = await render(guideValues());
  expect(objects.flatMap(schemaFaults)).toEqual([]);
  expect(readSettings(podOf(objects), objects, SECRETS)).toMatchObject({
    warnings: [],
    config: {
      settings: { trace: 'auto', stateDir: '/var/lib/redis-lock/state', localListen: { host: '0.0.0.0' } },
    },
  });
});

async function sidecarPatches(values: object = {}) {
  const objects = await render({ ...guideValues(), sidecar: { enabled: true }, ...values });
  const data = objects.find((one) => one.data?.['patch.yaml'])?.data ?? {};
  return { pod: parse(data['patch.yaml'] ?? '').spec.template as PodTemplate };
}

it('the sidecar patch gives the web login to the sidecar, and only the socket mount to the application', async () => {
  const { pod } = await sidecarPatches();
  expect(inputsOf(pod, [], SECRETS).env).toMatchObject({
    REDIS_LOCK_WEB_USER: 'oncall',
    REDIS_LOCK_WEB_PASSWORD: 'of-web',
  });
  expect(pod.spec.containers).toEqual([
    { name: 'app', volumeMounts: [{ name: 'redis-lock-socket', mountPath: '/run/redis-lock' }] },
  ]);
});

it('a sidecar accepts its settings even if the web user or password in the Secret is missing, empty or ends in a newline', async () => {
  const { pod } = await sidecarPatches();
  const { user, password, ...file } = SECRETS['redis-lock-web'];
  for (const keys of [
    {},
    { user },
    { password },
    { user, password: '' },
    { user: `${user}\n`, password: `${password}\n` },
  ])
    expect(readSettings(pod, [], { ...SECRETS, 'redis-lock-web': { ...file, ...keys } })).not.toHaveProperty(
      'problems',
    );
});

it('the chart adds no web login to a sidecar from a Secret that it does not mount, or if the env values already set one', async () => {
  const from = { name: 'only-for-prometheus', key: 'login' };
  const other = await sidecarPatches({ podMonitor: { basicAuth: { username: from, password: from } } });
  expect(JSON.stringify(other.pod)).not.toContain(from.name);
  const own = await sidecarPatches({ env: [{ name: 'REDIS_LOCK_WEB_USER', value: 'ann' }] });
  expect(JSON.stringify(own.pod).match(/REDIS_LOCK_WEB_(USER|PASSWORD)/g)).toHaveLength(1);
});

it('the guide’s job, with the variables of cronjob.yaml, reports its run to the central exporter', async () => {
  const clients = examplesOf('kubernetes').find((values) => 'clients' in values);
  const objects = await render({ ...guideValues(), ...clients });
  const { env } = inputsOf(podOfCronJob(), [], SECRETS);
  const { hostname, port } = new URL(env.LOCK_URL ?? '');
  expect(
    objects.find(({ kind, metadata }) => kind === 'Service' && metadata.name === hostname),
  ).toMatchObject({
    spec: {
      ports: expect.arrayContaining([{ name: 'lock-events', port: Number(port), targetPort: 'lock-events' }]),
    },
  });
  const redis = await startRedis({ password: 'other', acl: ['exporter on >of-redis ~* &* +@all'] });
  const dir = makeTempDir('pod');
  onTestFinished(() => redis.stop().then(() => dir.remove()));
  const exporter = await startPod(objects, dir.path, `redis://127.0.0.1:${redis.port}`);
  const guide = readFileSync(new URL('../../../docs/kubernetes.md', import.meta.url), 'utf8');
  const [, code] = /## Jobs and CronJobs.*?```js\n(.*?)```/s.exec(guide) ?? [];
  const connection = createLockConnection(`redis://:other@127.0.0.1:${redis.port}`);
  onTestFinished(() => connection.disconnect());
  const names = {
    LockClient,
    createHttpEmitter,
    redis: connection,
    process: { env: { ...env, LOCK_URL: exporter.localUrl } },
    sendInvoices: () => {},
  };
  await new Function(...Object.keys(names), `return (async () => {${code}})()`)(...Object.values(names));
  const metrics = async () => (await httpGet(`${exporter.metricsUrl}/metrics`, LOGIN)).body;
  await expect.poll(metrics).toMatch(/^redis_lock_acquire_total\{.*resource="billing.*mode="(?!unknown)/m);
});

it('with the Kubernetes guide’s values, an alert’s link shows the lost lock after a login, also after a restart', async () => {
  const objects = await render(guideValues());
  const redis = await startRedis({ password: 'other', acl: ['exporter on >of-redis ~* &* +@all'] });
  const dir = makeTempDir('pod');
  onTestFinished(() => redis.stop().then(() => dir.remove()));
  const start = () => startPod(objects, dir.path, `redis://127.0.0.1:${redis.port}`);
  const rules = JSON.stringify(objects.filter(({ kind }) => kind === 'PrometheusRule'));
  expect(rules).toContain('"findings_url":"https://locks.example.com/?store={{');
  const page = (exporter: { localUrl: string }, login = {}) =>
    httpGet(`${exporter.localUrl}/?store=default&resource=order`, login);

  const first = await start();
  expect(await page(first)).toMatchObject({ status: 401 });
  const client = redis.client();
  const loseLock = async () => {
    await client.set('lock:order:4711', seededUuid(), 'PX', 500, 'NX');
    return (await httpGet(`${first.localUrl}/api/v1/findings`, LOGIN)).body;
  };
  await expect.poll(loseLock, { interval: 1000 }).toContain('lock:order:4711');
  expect((await httpGet(`${first.metricsUrl}/metrics`, LOGIN)).body).toMatch(
    /^redis_lock_resource_info\{.*resource="order".*team="shop"/m,
  );
  const login = ['--web-user', 'oncall', '--web-password-file', '/etc/redis-lock-web/password'];
  expect(await first.command('findings', ...login)).toContain('lock:order:4711');
  expect(await first.command('findings', '--store=default', '--resource=order')).toContain('lock:order:4711');
  await first.process.kill('SIGTERM');

  const { status, body } = await page(await start(), LOGIN);
  expect([status, body]).toEqual([200, expect.stringContaining('lock:order:4711')]);
});

const { version: VERSION } = JSON.parse(
  readFileSync(new URL('../../../package.json', import.meta.url), 'utf8'),
);

it('with the Kubernetes guide’s values, the Deployment and the sidecar patch name the image of this version', async () => {
  const { pod } = await sidecarPatches();
  for (const one of [podOf(await render(guideValues())), pod])
    expect(JSON.stringify(one).match(/(?<="image":")[^"]+/g)).toEqual([
      `registry.example.com/redis-lock-exporter:${VERSION}`,
    ]);
});

it.each([
  ['warn when image.tag is left at its default', {}, true],
  ['warn when image.tag is older than the chart’s version', { image: { tag: '0.0.1' } }, true],
  ['do not warn when image.tag is the chart’s version', { image: { tag: VERSION } }, false],
  [
    'do not warn when image.tag is the chart’s version plus a digest',
    { image: { tag: `${VERSION}@sha256:${'0'.repeat(64)}` } },
    false,
  ],
  [
    'do not warn about image.tag when the exporter’s Deployment is disabled',
    { deployment: { enabled: false } },
    false,
  ],
])('the chart’s install notes %s', async (_, values, warns) => {
  const { ok, output, errors } = await helm(['install', 'locks', '--dry-run=client'], values);
  expect(ok, errors).toBe(true);
  expect(output.includes('WARNING: image.tag is')).toBe(warns);
});
