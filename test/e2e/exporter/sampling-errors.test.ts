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

it('a database that Redis does not have is named', async () => {
  const line = await logged(/sampling does not work/, ({ url }) => ['--redis-url', `${url}/99`]);
  expect(line).toMatchObject({
    error: expect.stringContaining('DB index'),
    hint: expect.stringContaining('99'),
  });
});

it('a password for a Redis that wants none is one line of the log, which names the option', async () => {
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

it('TLS to a port without it is named', async () => {
  const line = await logged(/sampling does not work/, ({ port }) => [
    '--redis-url',
    `rediss://127.0.0.1:${port}`,
  ]);
  expect(line.hint).toContain('instead of rediss://');
});

it('a port with TLS and a private authority: the log says what to set, without TLS and without the authority', async () => {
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

it('a prefix that no key has is named, and no other', async () => {
  const line = await logged(/no key begins with/, ({ url }) => [
    '--redis-url',
    url,
    '--key-prefix=lock:,lokc:',
  ]);
  expect(line).toMatchObject({ level: 'warn', prefix: 'lokc:' });
});
