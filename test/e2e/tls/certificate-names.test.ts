import { readFileSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { createServer } from 'node:tls';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { MonitorSocket } from '../../../exporter/inference/trace/monitor-socket.js';
import {
  type Authority,
  type CertificateFiles,
  makeAuthority,
  openssl,
  tlsServerArgs,
} from '../../support/certificates.js';
import { EXPORTER_BIN, startExporterProcess } from '../../support/exporter-process.js';
import { freePort } from '../../support/free-port.js';
import { spawnChild } from '../../support/processes.js';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { requireBinary } from '../../support/require-binary.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { waitFor } from '../../support/wait-for.js';

const PASSWORD = 'PASSWORD-OF-REDIS';
const NAME = 'node.example';
const KINDS = ['server', 'sentinel', 'cluster'] as const;

const dir = makeTempDir('redis-certificates');
const pathOf = (name: string) => join(dir.path, name);
const read = (path: string) => readFileSync(path, 'utf8');
const afterTests: (() => unknown)[] = [];
const afterTest: (() => unknown)[] = [];
const urls = { server: '', sentinel: '', cluster: '' };
let authority: Authority;
/** For `NAME`, though all servers are reached as 127.0.0.1. */
let named: CertificateFiles;
/** Of the same authority. */
let sibling: CertificateFiles;
let single: RedisServer;

async function startTls(files: CertificateFiles, args: readonly string[] = []) {
  const port = await freePort();
  const tls = [...tlsServerArgs(port, authority.ca, files), '--tls-auth-clients', 'no'];
  const server = await startRedis({ password: PASSWORD, args: [...tls, ...args] });
  afterTests.push(() => server.stop());
  return { server, port, url: `rediss://:${PASSWORD}@127.0.0.1:${port}` };
}

async function startCluster(): Promise<string> {
  const cluster = ['--cluster-enabled', 'yes', '--tls-cluster', 'yes'];
  const { server, url } = await startTls(named, [...cluster, '--cluster-port', String(await freePort())]);
  const admin = server.client();
  await admin.call('CLUSTER', 'ADDSLOTSRANGE', 0, 16_383);
  const isUp = async () => String(await admin.cluster('INFO')).includes('cluster_state:ok');
  await waitFor(isUp, { what: 'the cluster to be up' });
  return url.replace('rediss', 'rediss+cluster');
}

async function startSentinel(masterPort: number, files: CertificateFiles): Promise<string> {
  const port = await freePort();
  const file = pathOf(`sentinel-${port}.conf`);
  const master = `sentinel monitor main 127.0.0.1 ${masterPort} 1\nsentinel auth-pass main ${PASSWORD}`;
  writeFileSync(file, `port 0\nbind 127.0.0.1\n${master}\n`);
  const tls = [...tlsServerArgs(port, authority.ca, files), '--tls-auth-clients', 'no'];
  const args = [file, '--sentinel', ...tls, '--tls-replication', 'yes'];
  const sentinel = await spawnChild(requireBinary('redis-server', 'redis-server'), { args, cwd: dir.path });
  afterTests.push(() => sentinel.kill('SIGKILL'));
  await sentinel.stdout.next(/Sentinel ID is/, { what: 'the sentinel to be ready' });
  return `rediss+sentinel://:${PASSWORD}@127.0.0.1:${port}/main`;
}

beforeAll(async () => {
  authority = makeAuthority(dir.path);
  named = authority.issue('named', `DNS:${NAME}`);
  sibling = authority.issue('sibling', 'DNS:*.sentinels.example');
  const { server, port, url } = await startTls(named);
  single = server;
  Object.assign(urls, {
    server: url,
    sentinel: await startSentinel(port, named),
    cluster: await startCluster(),
  });
});

afterEach(async () => {
  for (const step of afterTest.splice(0).reverse()) await step();
});

afterAll(async () => {
  for (const step of afterTests.splice(0).reverse()) await step();
  dir.remove();
});

async function start(flags: readonly string[], env: Record<string, string> = {}) {
  const exporter = await startExporterProcess(flags, {
    program: process.execPath,
    args: [EXPORTER_BIN],
    env,
  });
  afterTest.push(() => exporter.process.kill('SIGKILL'));
  return exporter.process.stdout;
}

/** Runs a command that asks no exporter, and checks that it prints no password. */
async function command(words: readonly string[], env: Record<string, string> = {}) {
  const args = [EXPORTER_BIN, ...words, '--local-listen', `unix:${pathOf('none.sock')}`];
  const child = await spawnChild(process.execPath, { args, env });
  const { code } = await child.exited;
  const text = child.stdout.text() + child.stderr.text();
  expect(text).not.toContain(PASSWORD);
  return { code, text };
}

const WAYS = {
  'its name': () => ['--redis-ca', authority.ca, '--redis-server-name', NAME],
  'a pin': () => ['--redis-ca', named.cert],
};

describe.each(KINDS)('a Redis %s whose TLS certificate is for another host name', (kind) => {
  it.each(Object.entries(WAYS))(
    'is sampled, watched and traced when the exporter trusts the certificate by %s',
    async (_, flags) => {
      const log = await start(['--redis-url', urls[kind], '--trace', 'always', ...flags()]);
      for (const line of ['sampling works', 'every change of a lock is seen', 'tracing works'])
        await waitFor(() => log.text().includes(line), { what: line });
    },
  );

  it('is rejected despite ssl_cert_reqs=none, and the log suggests --redis-server-name or pinning the certificate', async () => {
    const flags = ['--redis-url', `${urls[kind]}?ssl_cert_reqs=none`, '--redis-ca', authority.ca];
    const log = await start(flags);
    const { error, hint } = JSON.parse(await log.next(/sampling does not work/));
    expect(error).toContain('altnames');
    expect(error).toContain(NAME);
    expect(hint).toMatch(/--redis-server-name.*pin.*--redis-ca.*cannot be turned off/);
    expect(log.text()).not.toContain(PASSWORD);
  });

  it.each([
    ['a wrong name', () => ['--redis-ca', authority.ca, '--redis-server-name', 'other.example'], NAME],
    ['the right name but no CA', () => ['--redis-server-name', NAME], 'not trusted here'],
    ['the pin of another certificate', () => ['--redis-ca', sibling.cert], 'not pinned there'],
  ])('is rejected by the locks command when it is given %s', async (_, flags, cause) => {
    const env = { NODE_TLS_REJECT_UNAUTHORIZED: '0' };
    expect(await command(['locks', '--redis-url', urls[kind], ...flags()], env)).toEqual({
      code: 1,
      text: expect.stringContaining(cause),
    });
  });
});

it('the locks command connects when Sentinels and servers have different certificates, if both are pinned or named', async () => {
  const url = await startSentinel(Number(new URL(urls.server).port), sibling);
  writeFileSync(pathOf('pins.pem'), (read(sibling.cert) + read(named.cert)).replaceAll('\n', '\r\n'));
  const locks = async (...flags: string[]) => (await command(['locks', '--redis-url', url, ...flags])).code;
  expect(await locks('--redis-ca', pathOf('pins.pem'))).toBe(0);
  expect(await locks('--redis-ca', authority.ca, '--redis-server-name', `*.sentinels.example,${NAME}`)).toBe(
    0,
  );
  expect(await locks('--redis-ca', authority.ca, '--redis-server-name', '*.sentinels.example')).toBe(1);
});

it('a self-signed Redis certificate with only a CN can be pinned, and otherwise the error names its CN', async () => {
  const files = { cert: pathOf('self.pem'), key: pathOf('self.key') };
  const out = ['-keyout', files.key, '-out', files.cert];
  openssl(['req', '-x509', '-newkey', 'rsa:2048', '-nodes', ...out, '-subj', '/CN=self.example']);
  const { url } = await startTls(files);
  expect(await command(['locks', '--redis-url', url, '--redis-ca', files.cert])).toMatchObject({ code: 0 });
  const { text } = await command(['locks', '--redis-url', url], { NODE_EXTRA_CA_CERTS: files.cert });
  expect(text).toContain('its CN is self.example');
});

it.each(Object.entries(WAYS))(
  'every command connects to a TLS Redis when it trusts the certificate by %s',
  async (_, flags) => {
    await single.client().set('lock:stock:1', 'token-of-the-holder', 'PX', 600_000);
    const run = async (...words: string[]) => {
      const { code, text } = await command([...words, '--redis-url', urls.server, ...flags()]);
      expect(code, text).toBe(0);
      return text;
    };
    expect(await run('locks')).toContain('lock:stock:1');
    await run('trace', '--for', '1s');
    const found = await run('discover', '--for', '1s');
    expect(found.includes(`redis-server-name: ${NAME}`)).toBe(flags().includes(NAME));
    const [owner = ''] = /\b[0-9a-f]{16}\b/.exec(await run('who', 'lock:stock:1')) ?? [];
    await run('release', 'lock:stock:1', '--owner', owner, '--yes', '--force');
    expect(await single.client().exists('lock:stock:1')).toBe(0);
  },
);

describe('a TLS server whose certificate does not match its address', () => {
  /** Records what it can decrypt. */
  async function startRecorder() {
    const seen = { text: '', closed: 0, names: [] as unknown[] };
    const server = createServer({ cert: read(named.cert), key: read(named.key) }, (socket) => {
      seen.names.push(socket.servername);
      socket.on('error', () => {});
      socket.on('data', (data) => {
        seen.text += data;
      });
    });
    server.on('connection', (socket) => socket.on('close', () => (seen.closed += 1)));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    afterTest.push(() => server.close());
    return { seen, port: (server.address() as AddressInfo).port };
  }

  const REFUSED = [
    ['another pin', () => sibling.cert],
    ['the right authority but another name', () => authority.ca],
  ] as const;

  it.each(REFUSED)('receives no password from an exporter that is configured with %s', async (_, ca) => {
    const { seen, port } = await startRecorder();
    writeFileSync(pathOf('trusted.pem'), read(ca()));
    await start([
      '--redis-url',
      `rediss://:${PASSWORD}@127.0.0.1:${port}`,
      '--redis-ca',
      pathOf('trusted.pem'),
    ]);
    await waitFor(() => seen.closed >= 3, { what: 'three attempts' });
    expect(seen.text).toBe('');
    writeFileSync(pathOf('trusted.pem'), read(named.cert));
    await waitFor(() => seen.text.includes(PASSWORD), { what: 'the login, once the pin is right' });
  });

  it.each(REFUSED)(
    'receives no password from a MONITOR connection with %s, although AUTH is queued before the handshake',
    async (_, ca) => {
      const { seen, port } = await startRecorder();
      const open = (file: string, servername: string) => {
        const tls = { ca: read(file), servername };
        const socket = new MonitorSocket({ address: { host: '127.0.0.1', port }, tls, budgetBytesPerS: 1e6 });
        socket.send(['AUTH', PASSWORD]);
        return socket;
      };
      expect(await open(ca(), 'other.example').ended).toMatchObject({ reason: 'connection' });
      await waitFor(() => seen.closed === 1, { what: 'the end of the connection' });
      expect(seen.text).toBe('');
      const pinned = open(named.cert, 'other.example');
      await waitFor(() => seen.text.includes(PASSWORD), { what: 'the login with the right pin' });
      pinned.close();
    },
  );

  it('receives the host of the Redis URL as SNI, unless the host is an IP address', async () => {
    const [byName, byNumber] = [await startRecorder(), await startRecorder()];
    await start(['--redis-url', `rediss://localhost:${byName.port}`, '--redis-ca', named.cert]);
    await start(['--redis-url', `rediss://127.0.0.1:${byNumber.port}`, '--redis-ca', named.cert]);
    await waitFor(() => byName.seen.names.length > 0 && byNumber.seen.names.length > 0, { what: 'both' });
    expect([byName.seen.names[0], byNumber.seen.names[0]]).toEqual(['localhost', false]);
  });

  it('receives the name in --redis-server-name as SNI', async () => {
    const { seen, port } = await startRecorder();
    await start(['--redis-url', `rediss://127.0.0.1:${port}`, ...WAYS['its name']()]);
    await waitFor(() => seen.names.includes(NAME), { what: 'the name' });
  });
});
