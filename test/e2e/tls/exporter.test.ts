// Runs again with other versions of Redis.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import nodeTls from 'node:tls';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { openMonitor } from '../../../exporter/inference/trace/monitor.js';
import { QUEUED_STEPS } from '../../../exporter/inference/trace/monitor-timeout.js';
import {
  callsOf,
  monitorOptions,
  startMonitor,
  testNode,
} from '../../redis/exporter/inference/trace/start-monitor.js';
import { makeSampler } from '../../redis/exporter/sources/sweep/start-sampler.js';
import { freePort } from '../../support/free-port.js';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { requireBinary } from '../../support/require-binary.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { waitFor } from '../../support/wait-for.js';

const dir = makeTempDir('tls');
const certificate = join(dir.path, 'cert.pem');
let server: RedisServer;
let tlsPort: number;

beforeAll(async () => {
  const key = join(dir.path, 'key.pem');
  const subject = ['-subj', '/CN=redis', '-addext', 'subjectAltName=IP:127.0.0.1'];
  const request = ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-keyout', key, '-out', certificate];
  execFileSync(requireBinary('openssl', 'openssl'), [...request, '-days', '2', ...subject], {
    stdio: 'ignore',
  });
  tlsPort = await freePort();
  const tls = ['--tls-port', String(tlsPort), '--tls-cert-file', certificate, '--tls-key-file', key];
  server = await startRedis({ args: [...tls, '--tls-auth-clients', 'no'] });
});

afterAll(async () => {
  await server?.stop();
  dir.remove();
});

it('the sampler reads locks over TLS when it has the server’s CA', async () => {
  await server.client().set('lock:a', 'v');
  const ca = readFileSync(certificate, 'utf8');
  const { sampler, records, keys, stop } = makeSampler(tlsPort, { connection: { readTls: () => ({ ca }) } });
  await waitFor(() => sampler.tick().then(() => records.up === 'ok'), { what: 'a good sample' });
  expect(keys()).toEqual(['lock:a']);
  await stop();
});

it('the sampler reports a connection failure and takes no sample when the TLS certificate is untrusted', async () => {
  const { sampler, records, stop } = makeSampler(tlsPort, { connection: { readTls: () => ({}) } });
  await sampler.tick();
  expect([records.up, records.samples.length]).toEqual(['connection', 0]);
  await stop();
});

it('a MONITOR connection over TLS uses the current CA setting, and rejects an untrusted server', async () => {
  let tls: { ca?: string } = { ca: readFileSync(certificate, 'utf8') };
  const node = await testNode(tlsPort, { readTls: () => tls });
  const { units, untilUnits } = await startMonitor(node, { needsServerLimit: true });
  const value = 'x'.repeat(100_000);
  await server.client().set('lock:a', value);
  await untilUnits(1);
  expect(units[0]?.args).toEqual(['lock:a', value]);
  const admin = server.client();
  const steps = (await callsOf(admin, 'monitor')) + QUEUED_STEPS + 1;
  await waitFor(async () => (await callsOf(admin, 'monitor')) >= steps, { what: 'a renewal of the lease' });
  await admin.del('lock:a');
  await untilUnits(2);
  tls = {};
  expect(await openMonitor(monitorOptions(node))).toEqual({
    reason: 'connection',
    message: expect.stringContaining('SELF_SIGNED_CERT'),
  });
});

it('a second error event on a rejected TLS socket does not crash the process', async () => {
  const sockets: Socket[] = [];
  const connect = nodeTls.connect;
  const spy = vi.spyOn(nodeTls, 'connect').mockImplementation((...args) => {
    const socket = connect(...args);
    sockets.push(socket);
    return socket;
  });
  const { sampler, stop } = makeSampler(tlsPort, { connection: { readTls: () => ({}) } });
  await sampler.tick();
  await waitFor(() => sockets[0]?.closed, { what: 'the refusal of the certificate' });
  await stop();
  spy.mockRestore();
  // Redis sends a real one if the connection is closed during the handshake, but only a race delivers both.
  expect(sockets[0]?.emit('error', new Error('tlsv1 alert decode error'))).toBe(true);
});
