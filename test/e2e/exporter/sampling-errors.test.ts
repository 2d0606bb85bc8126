// Runs again with other versions of Redis.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { makeAuthority, tlsServerArgs } from '../../support/certificates.js';
import { startExporterProcess } from '../../support/exporter-process.js';
import { freePort } from '../../support/free-port.js';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { makeTempDir } from '../../support/temp-dir.js';

const undo: (() => unknown)[] = [];

afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step();
});

/** An exporter with these flags, on a Redis of its own with one lock. */
async function start(flagsFor: (server: RedisServer) => readonly string[]) {
  const server = await startRedis();
  undo.push(() => server.stop());
  await server.client().set('lock:stock:1', 'x');
  const exporter = await startExporterProcess(flagsFor(server));
  undo.push(() => exporter.process.stop());
  return exporter.process;
}

/** The first line that an exporter with these flags logs and that fits. */
async function logged(pattern: RegExp, flagsFor: (server: RedisServer) => readonly string[]) {
  const { stdout } = await start(flagsFor);
  return JSON.parse(await stdout.next(pattern, { what: String(pattern) }));
}

it('the exporter logs the database number when Redis has no such database', async () => {
  const line = await logged(/sampling does not work/, ({ url }) => ['--redis-url', `${url}/99`]);
  expect(line).toMatchObject({
    error: expect.stringContaining('DB index'),
    hint: expect.stringContaining('99'),
  });
});

it('the exporter logs one warning that names the option when it has a password but Redis needs none', async () => {
  const dir = makeTempDir('no-password');
  undo.push(() => dir.remove());
  const file = join(dir.path, 'password');
  writeFileSync(file, 'SECRET');
  const { stdout, stderr } = await start(({ url }) => ['--redis-url', url, '--redis-password-file', file]);
  await stdout.next(/sampling works/);
  const lines = stdout.lines.filter((line) => line.includes('wants no password'));
  expect(lines.map((line) => JSON.parse(line))).toMatchObject([
    { level: 'warn', option: '--redis-password-file' },
  ]);
  expect(stdout.text()).not.toContain('SECRET');
  expect(stderr.text()).toBe('');
});

it('the exporter’s log hints at the URL scheme when rediss:// points at a port without TLS', async () => {
  const line = await logged(/sampling does not work/, ({ port }) => [
    '--redis-url',
    `rediss://127.0.0.1:${port}`,
  ]);
  expect(line.hint).toContain('instead of rediss://');
});

it('for a TLS port with a private CA, the log suggests rediss:// if TLS is off and --redis-ca if the CA is missing', async () => {
  const dir = makeTempDir('private-ca');
  undo.push(() => dir.remove());
  const authority = makeAuthority(dir.path);
  const port = await freePort();
  const tls = [...tlsServerArgs(port, authority.ca, authority.issue('redis')), '--tls-auth-clients', 'no'];
  const server = await startRedis({ args: tls });
  undo.push(() => server.stop());
  const hintFor = async (scheme: string) => {
    const exporter = await startExporterProcess(['--redis-url', `${scheme}://127.0.0.1:${port}`]);
    undo.push(() => exporter.process.stop());
    return JSON.parse(await exporter.process.stdout.next(/sampling does not work/)).hint;
  };
  expect(await hintFor('rediss')).toContain('--redis-ca');
  expect(await hintFor('redis')).toContain('rediss://');
});

it('the exporter warns about a --key-prefix that matches no key, and not about one that does', async () => {
  const line = await logged(/no key begins with/, ({ url }) => [
    '--redis-url',
    url,
    '--key-prefix=lock:,lokc:',
  ]);
  expect(line).toMatchObject({ level: 'warn', prefix: 'lokc:' });
});
