import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { get, type RequestOptions } from 'node:https';
import { connect } from 'node:net';
import { join } from 'node:path';
import { hashSync } from 'bcryptjs';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { createHttpEmitter, type HttpEmitterOptions } from '../../../client/emitter/http/http-emitter.js';
import { askExporter, type ExporterAccess } from '../../../exporter/cli/ask.js';
import { readRegularFile } from '../../../exporter/model/read-file.js';
import { type Authority, makeAuthority } from '../../support/certificates.js';
import { startExporterProcess } from '../../support/exporter-process.js';
import { freePort } from '../../support/free-port.js';
import { startPrometheus } from '../../support/prometheus-server.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { pending, TestSource } from '../../unit/client/emitter/test-events.js';
import { runCli } from '../../unit/exporter/cli/run-cli.js';

const dir = makeTempDir('web');
afterAll(() => dir.remove());
const authority = makeAuthority(dir.path);
const server = authority.issue('server', 'IP:127.0.0.1', 'rsa');
const client = authority.issue('client', 'DNS:client');
const read = (path: string) => readFileSync(path, 'utf8');
const ca = read(authority.ca);
const ANN = { ca, login: 'ann:secret' };
const TLS = 'tls_server_config:\n  cert_file: server.pem\n  key_file: server.key\n';
const USERS = `basic_auth_users:\n  ann: ${hashSync('secret', 4)}\n`;
const BY_PROXY = 'login_by_proxy: true\n';

function write(name: string, text: string): string {
  writeFileSync(join(dir.path, name), text);
  return join(dir.path, name);
}

async function start(web: string, ...flags: string[]) {
  const noRedis = ['--sample-mode', 'off', '--redis-url', `redis://127.0.0.1:${await freePort()}`];
  const exporter = await startExporterProcess([
    ...noRedis,
    '--web.config.file',
    write('web.yml', web),
    ...flags,
  ]);
  onTestFinished(async () => void (await exporter.process.kill('SIGKILL')));
  return exporter;
}

const statusOf = (address: string, path: string, access: ExporterAccess, body?: object) =>
  askExporter({ address, path, ...access, ...(body && { body }), timeoutMs: 120_000 }).then(
    ({ status }) => status,
    (error: Error) => error.message,
  );

const command = (...argv: string[]) =>
  runCli(argv, {
    ask: (request) => askExporter({ ...request, timeoutMs: 120_000 }),
    readFile: readRegularFile,
    env: { REDIS_LOCK_WEB_PASSWORD: 'secret' },
  });

/** Emits one event, and returns the emitter's warnings as they come. */
function emit(options: Omit<HttpEmitterOptions, 'app'>): string[] {
  const warnings: string[] = [];
  const onWarning = (text: string) => void warnings.push(text);
  const channel = createHttpEmitter({
    app: 'a',
    exitFlushMs: 0,
    requestTimeoutMs: 120_000,
    onWarning,
    ...options,
  }).open(new TestSource());
  onTestFinished(async () => void (await channel.close(0)));
  channel.emit(pending(1, true));
  return warnings;
}

it.each([
  [`${TLS}  cipher_suites: [x]\n`, 'unknown cipher_suites: "x"'],
  [`${TLS}  client_allowed_sans: [a]\n`, 'has client_allowed_sans, which needs client_auth_type'],
  [`${TLS}  client_auth_type: RequireAndVerifyClientCert\n`, 'needs client_ca_file'],
  [`basic_auth_users:\n  bob: $2y$18$${'a'.repeat(53)}\n`, 'only hashes of too high a cost'],
  [`login_by_proxy: true\n${USERS}`, 'has both login_by_proxy and basic_auth_users'],
  ['login_by_proxy: maybe\n', 'supported: true, false'],
  [`basic_auth_users:\n  ':proxy': ${hashSync('secret', 4)}\n`, 'a user name with a colon'],
  ['basic_auth_user:\n  a: b\n', 'did you mean basic_auth_users?'],
  ['basic_auth_users:\n  ann: hunter2\n', 'no bcrypt hash for the user "ann"'],
  [TLS.replace('server.key', 'client.key'), 'does not belong to'],
  [TLS.replace('server.pem', 'gone.pem'), '"gone.pem", which cannot be read (ENOENT)'],
  [`${TLS}  client_ca_file: ca.pem\n`, 'needs client_auth_type'],
  [
    `${TLS}  client_auth_type: RequireAndVerifyClientCert\n  client_ca_file: ${write('empty.pem', '')}\n`,
    'no complete certificate',
  ],
  [`${TLS}  max_version: TLS10\n`, 'supported: TLS12, TLS13'],
  ['tls_server_config:\n\tcert_file: a\n', 'line 2 is indented with a tab'],
])('an invalid --web.config.file is rejected with a one-line reason that contains $1', async (web, words) => {
  const { status, error } = await command('--web.config.file', write('bad.yml', web));
  expect([status, error.trim().split('\n').slice(1)]).toEqual([2, [expect.stringContaining(words)]]);
  expect(error).not.toContain('hunter2');
});

it('an invalid --web.config.file is rejected with all of its faulty fields named at once', async () => {
  const web = `${TLS}  ocsp: true\n  curve_preferences: [x]\nhttp_server_config:\n  headers:\n    Server: a\nrate_limit:\n  interval: soon\nproxy: a\n`;
  const { error } = await command('--web.config.file', write('bad.yml', web));
  for (const field of ['ocsp', 'curve_preferences', 'Server', 'interval', 'proxy'])
    expect(error).toContain(field);
});

it('the exporter applies the ciphers, curves, headers and rate limit of --web.config.file', async () => {
  const {
    metricsUrl,
    localUrl,
    process: child,
  } = await start(
    [
      `${TLS}  min_version: TLS10\n  prefer_server_cipher_suites: true\n  curve_preferences: [CurveP384]`,
      '  cipher_suites: [TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256, TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA]',
      'http_server_config:\n  http2: true\n  headers:\n    X-Frame-Options: deny',
      'rate_limit:\n  interval: 1h30m\n  burst: 2',
      `${USERS}  bob: $2y$18$${'a'.repeat(53)}\n`,
    ].join('\n'),
  );
  const ask = (url: string, options: RequestOptions = {}) =>
    new Promise((resolve) =>
      get(url, { ca, auth: 'ann:secret', agent: false, ...options }, (answer) =>
        resolve(`${answer.resume().statusCode} ${answer.headers['x-frame-options']}`),
      ).on('error', () => resolve('no handshake')),
    );
  const answers = [];
  for (const url of [metricsUrl, metricsUrl, metricsUrl]) answers.push(await ask(`${url}/metrics`));
  for (const ciphers of ['ECDHE-RSA-CHACHA20-POLY1305', 'ECDHE-RSA-AES128-GCM-SHA256'])
    answers.push(await ask(localUrl, { ciphers, maxVersion: 'TLSv1.2' }));
  answers.push(await ask(localUrl), await ask(localUrl, { ecdhCurve: 'X25519' }));
  expect(answers).toEqual([
    '200 deny',
    '200 deny',
    '429 deny',
    '200 deny',
    'no handshake',
    '200 deny',
    'no handshake',
  ]);
  expect(child.stdout.text()).toMatch(/cannot log in.*bob/);
});

it('mutual TLS admits only clients of the configured intermediate CA with an allowed SAN, and logs the others', async () => {
  const [own, sibling] = [
    makeAuthority(dir.path, 'own', authority),
    makeAuthority(dir.path, 'sibling', authority),
  ];
  const { metricsUrl, process: child } = await start(
    `${TLS}  client_ca_file: own.pem\n  client_auth_type: RequireAndVerifyClientCert\n  client_allowed_sans: [prometheus, '::1']\n`,
  );
  const as = (issuer: Authority, names: string) => {
    const { cert, key } = issuer.issue('visitor', names);
    return statusOf(metricsUrl, '/metrics', { ca, cert: read(cert) + read(issuer.ca), key: read(key) });
  };
  expect([await as(own, 'DNS:a,DNS:prometheus'), await as(own, 'IP:::1')]).toEqual([200, 200]);
  expect(await as(own, 'DNS:grafana')).toBeTypeOf('string');
  expect(await as(sibling, 'DNS:prometheus')).toBeTypeOf('string');
  expect(await statusOf(metricsUrl, '/metrics', { ca })).toBeTypeOf('string');
  await expect
    .poll(() => child.stdout.text())
    .toMatch(/none of client_allowed_sans.*UNABLE_TO.*none was given/s);
});

it('with basic auth, users can read and post, bearer tokens can only post events, and the health probe needs no login', async () => {
  const { metricsUrl, localUrl } = await start(TLS + USERS, '--token-file', write('tokens', 'tok\n'));
  const statuses = (access: ExporterAccess) =>
    Promise.all([
      statusOf(metricsUrl, '/-/healthy', access),
      statusOf(metricsUrl, '/metrics', access),
      statusOf(localUrl, '/api/v1/status', access),
      statusOf(localUrl, '/v1/events', access, {}),
    ]);
  expect(await statuses(ANN)).toEqual([200, 200, 200, 400]);
  expect(await statuses({ ca, token: 'tok' })).toEqual([200, 401, 401, 400]);
  expect(await statuses({ ca, login: 'ann:wrong' })).toEqual([200, 401, 401, 401]);

  const prometheus = await startPrometheus({
    config: {
      scrape_configs: [
        {
          job_name: 'locks',
          scrape_interval: '2s',
          scheme: 'https',
          tls_config: { ca_file: authority.ca },
          basic_auth: { username: 'ann', password: 'secret' },
          static_configs: [{ targets: [new URL(metricsUrl).host] }],
        },
      ],
    },
  });
  onTestFinished(() => prometheus.stop());
  const silent = connect(Number(new URL(localUrl).port), '127.0.0.1').resume();
  silent.write(Buffer.from([0x16, 3, 1]));
  await expect.poll(() => prometheus.query('up')).toMatchObject([{ value: 1 }]);
  await expect.poll(() => silent.destroyed).toBe(true);
});

it('the lock client and the commands reach an exporter over mutual TLS, and name the cause when they cannot', async () => {
  const mutual = `${TLS}  client_ca_file: ca.pem\n  client_auth_type: RequireAndVerifyClientCert\n`;
  const { localUrl } = await start(mutual + USERS);
  const tls = { ca, cert: read(client.cert), key: read(client.key) };
  const plain = localUrl.replace('https', 'http');
  const as = ['--web-user', 'ann', '--client-cert-file', client.cert, '--client-key-file', client.key];
  const own = [
    '--web.config.file',
    join(dir.path, 'web.yml'),
    '--local-listen',
    `localhost:${new URL(localUrl).port}`,
  ];
  expect(await command('findings', ...as, ...own)).toMatchObject({ status: 0, error: '' });
  expect(await command('report', ...as, '--exporter', localUrl, '--ca-file', authority.ca)).toMatchObject({
    status: 0,
    error: '',
  });
  expect((await command('findings', '--exporter', plain)).error).toContain('use https://');
  expect((await command('findings', ...as, '--exporter', localUrl)).error).toContain('give its CA');
  expect(await statusOf(localUrl, '/', ANN)).toBeTypeOf('string');
  const stranger = makeAuthority(dir.path, 'other').issue('stranger');
  expect(
    await statusOf(localUrl, '/', { ...ANN, cert: read(stranger.cert), key: read(stranger.key) }),
  ).toBeTypeOf('string');

  const warnings = emit({ url: plain });
  emit({ url: localUrl, tls, login: { user: 'ann', password: () => 'secret\n' } });
  const status = async () =>
    (await askExporter({ address: localUrl, path: '/api/v1/status', ...ANN, ...tls })).text;
  await expect.poll(status).toMatch(/"batches":\{"(accepted|wrong_store)"/);
  await expect.poll(() => warnings.join()).toContain('use https://');
});

it('a web config reload keeps the old certificate while the new pair is half written, and refuses to remove the last user', async () => {
  const fresh = makeAuthority(dir.path, 'next');
  const pair = fresh.issue('fresh');
  const live = { cert: write('live.pem', read(server.cert)), key: write('live.key', read(server.key)) };
  const tls = TLS.replaceAll('server.', 'live.');
  const { metricsUrl, process: child } = await start(tls + USERS);
  const logAfter = async (access: ExporterAccess, status: number) => {
    expect(await statusOf(metricsUrl, '/metrics', access)).toBe(status);
    return child.stdout.text();
  };
  copyFileSync(pair.cert, live.cert);
  await expect.poll(() => logAfter(ANN, 200)).toContain('the earlier one stays in force');
  copyFileSync(pair.key, live.key);
  await expect.poll(() => statusOf(metricsUrl, '/metrics', { ...ANN, ca: read(fresh.ca) })).toBe(200);
  write('web.yml', tls);
  await expect.poll(() => logAfter({ ca: read(fresh.ca) }, 401)).toContain('removes the last user');
});

it('with login_by_proxy, anybody can read, but posting events needs a token or the unix socket', async () => {
  const open = await start(BY_PROXY);
  expect(await statusOf(open.metricsUrl, '/metrics', {})).toBe(200);
  expect(await statusOf(open.localUrl, '/api/v1/status', {})).toBe(200);
  expect(await statusOf(open.localUrl, '/v1/events', {}, {})).toBe(403);
  expect(await statusOf(open.localUrl, '/v1/events?a=b', { login: 'anybody:secret' }, {})).toBe(403);

  const { localUrl } = await start(BY_PROXY, '--token-file', write('tokens', 'tok\n'));
  expect(await statusOf(localUrl, '/api/v1/status', {})).toBe(200);
  expect(await statusOf(localUrl, '/v1/events', {}, {})).toBe(401);
  expect(await statusOf(localUrl, '/v1/events', { token: 'tok' }, {})).toBe(400);

  const socket = `unix:${join(dir.path, 'proxy.sock')}`;
  await start(BY_PROXY, '--metrics-listen', '127.0.0.1:0', '--local-listen', socket);
  expect(await statusOf(socket, '/v1/events', {}, {})).toBe(400);
});

it('a running exporter keeps requiring basic auth when its web config switches to login_by_proxy', async () => {
  const { localUrl, process: child } = await start(USERS);
  write('web.yml', BY_PROXY);
  const logAfterRefusal = async () => {
    expect(await statusOf(localUrl, '/api/v1/status', {})).toBe(401);
    return child.stdout.text();
  };
  await expect.poll(logAfterRefusal).toContain('turns login_by_proxy on or off');
});

it.each([
  [BY_PROXY, ''],
  ['login_by_proxy: false\n', expect.stringContaining('can be reached from other machines')],
])(
  '--check-config accepts a --local-listen address beyond loopback only if the web config has a login: %j',
  async (web, error) => {
    const flags = ['--web.config.file', write('open.yml', web), '--local-listen', '0.0.0.0:9723'];
    expect(await command('--check-config', ...flags)).toMatchObject({ error });
  },
);

it('with TLS and basic auth configured, a unix socket stays without TLS, and needs a login only for reading', async () => {
  const socket = `unix:${join(dir.path, 'local.sock')}`;
  await start(TLS + USERS, '--metrics-listen', '127.0.0.1:0', '--local-listen', socket);
  expect(await statusOf(socket, '/v1/events', {}, {})).toBe(400);
  expect(await statusOf(socket, '/api/v1/status', {})).toBe(401);
  expect(await statusOf(socket, '/api/v1/status', ANN)).toBe(200);
});
