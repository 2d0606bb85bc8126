import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { createLockConnection } from '../../../client/index.js';
import { systemClock } from '../../../contract/clock.js';
import { loadConfig } from '../../../exporter/config/load.js';
import type { Log } from '../../../exporter/model/log.js';
import { readRegularFile } from '../../../exporter/model/read-file.js';
import { connectRedis } from '../../../exporter/redis/connect.js';
import { closeClients, realClient } from '../../redis/client/real-client.js';
import { sampleDeployment, type TestSampler } from '../../redis/exporter/sources/sweep/start-sampler.js';
import { type Authority, type CertificateFiles, makeAuthority, openssl } from '../../support/certificates.js';
import { seededRandom } from '../../support/ids.js';
import type { RedisServer } from '../../support/redis-server.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { tlsServers } from '../../support/tls-servers.js';
import { waitFor } from '../../support/wait-for.js';

const dir = makeTempDir('client-certificate');
const pathOf = (name: string) => join(dir.path, name);
const cleanUps: (() => unknown)[] = [];
let authority: Authority;
let own: CertificateFiles;
let single: RedisServer;
let singlePort: number;
let clusterPort: number;
let namedPort: number;
let sentinelPort: number;
let made: TestSampler | undefined;

beforeAll(async () => {
  const servers = tlsServers(dir.path, (stop) => cleanUps.push(stop));
  ({ authority, own } = servers);
  ({ server: single, port: singlePort } = await servers.startSingle());
  clusterPort = (await servers.startCluster(own)).port;
  const named = authority.issue('named', 'DNS:localhost');
  const byName = [
    '--cluster-announce-hostname',
    'localhost',
    '--cluster-preferred-endpoint-type',
    'hostname',
  ];
  namedPort = (await servers.startCluster(named, byName)).port;
  sentinelPort = await servers.startSentinel(singlePort);
});

afterEach(async () => {
  await made?.stop();
  await closeClients();
});

afterAll(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
  dir.remove();
});

const SILENT: Log = { debug() {}, info() {}, warn() {}, error() {} };

function configure(argv: readonly string[]) {
  return loadConfig({ argv, env: {}, readFile: readRegularFile });
}

/** A sampler as the exporter makes it of these options, without its schedule. */
function sample(argv: readonly string[]): TestSampler {
  const reading = configure(argv);
  if (!reading.ok) throw new Error(reading.problems.join('\n'));
  const { settings } = reading.config;
  const around = { clock: systemClock(), random: seededRandom, log: SILENT, readFile: readRegularFile };
  made = sampleDeployment(connectRedis(settings, around).deployment);
  return made;
}

const tlsFlags = ({ cert, key }: CertificateFiles) => [
  ...['--redis-ca', authority.ca],
  ...['--redis-cert', cert],
  ...['--redis-key', key],
];

it.each([
  ['a server', () => `rediss://127.0.0.1:${singlePort}`],
  ['a cluster', () => `rediss+cluster://127.0.0.1:${clusterPort}`],
  ['a cluster whose certificate names a host', () => `rediss+cluster://localhost:${namedPort}`],
  ['Sentinels and their master', () => `rediss+sentinel://127.0.0.1:${sentinelPort}/main`],
])('the exporter samples %s over mutual TLS with --redis-cert and --redis-key', async (_, url) => {
  const { sampler, records } = sample(['--redis-url', url(), ...tlsFlags(own)]);
  await waitFor(() => sampler.tick().then(() => records.up === 'ok'), { what: 'a good sample' });
});

it('a lock client reaches a cluster whose certificate names a host', async () => {
  const [ca, cert, key] = [authority.ca, own.cert, own.key].map(readRegularFile);
  const cluster = [{ host: 'localhost', port: namedPort }];
  const redis = createLockConnection({ cluster, tls: { ca, cert, key }, onError: () => {} });
  cleanUps.push(() => redis.disconnect());
  const { client } = realClient({ redis });
  const lease = await client.acquire('lock:a', { leaseMs: 5000, waitMs: 5000 });
  expect(await lease.release()).toEqual({ outcome: 'released' });
});

it('a renewed client certificate is used at the next reconnect, even if its key file is replaced later', async () => {
  const strange = makeAuthority(dir.path, 'strange').issue('old');
  const used = { cert: pathOf('used.pem'), key: pathOf('used.key') };
  copyFileSync(strange.cert, used.cert);
  copyFileSync(strange.key, used.key);
  const { sampler, records } = sample(['--redis-url', `rediss://127.0.0.1:${singlePort}`, ...tlsFlags(used)]);
  await sampler.tick();
  expect(records.up).toBe('connection');
  copyFileSync(own.cert, used.cert);
  const tries = single.log().length;
  await waitFor(() => single.log().length > tries + 2, { what: 'tries with half of the new pair' });
  copyFileSync(own.key, used.key);
  await waitFor(() => sampler.tick().then(() => records.up === 'ok'), { what: 'a good sample' });
});

it('unusable --redis-cert, --redis-key and --redis-ca files are configuration errors that name the problem', () => {
  const other = authority.issue('other');
  const [encrypted, der] = [pathOf('encrypted.key'), pathOf('own.der')];
  openssl(['pkcs8', '-topk8', '-in', own.key, '-passout', 'pass:x', '-out', encrypted]);
  openssl(['x509', '-in', own.cert, '-outform', 'der', '-out', der]);
  const faultsOf = (...flags: string[]) => {
    const reading = configure(['--redis-url', 'rediss://h', ...flags]);
    return reading.ok ? [] : reading.problems;
  };
  expect(faultsOf('--redis-cert', own.cert)).toEqual([
    expect.stringMatching(/^--redis-cert needs --redis-key/),
  ]);
  expect(faultsOf('--redis-key', own.key)).toEqual([
    expect.stringMatching(/^--redis-key needs --redis-cert/),
  ]);
  const pair = (cert: string, key: string) => faultsOf('--redis-cert', cert, '--redis-key', key);
  expect(pair(own.cert, own.key)).toEqual([]);
  expect(pair(own.cert, other.key)).toEqual(['--redis-key is not the private key of --redis-cert']);
  expect(pair(own.cert, encrypted)).toEqual([expect.stringMatching(/^--redis-key is encrypted/)]);
  expect(pair(own.key, own.cert)).toEqual([
    expect.stringMatching(/^--redis-cert holds no certificate/),
    expect.stringMatching(/^--redis-key holds no private key/),
  ]);
  expect(pair(own.cert, own.cert)).toEqual([expect.stringMatching(/^--redis-key holds no private key/)]);
  expect(pair(own.cert, pathOf('none'))).toEqual([expect.stringMatching(/^--redis-key names no file/)]);
  expect(pair(own.cert, dir.path)).toEqual([expect.stringMatching(/^--redis-key ".*" cannot be read/)]);
  expect(faultsOf('--redis-ca', der)).toEqual([expect.stringMatching(/^--redis-ca .* is binary: .* as PEM/)]);
});
