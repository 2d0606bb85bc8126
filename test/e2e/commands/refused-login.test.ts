import { afterEach, describe, expect, it } from 'vitest';
import { EXPORTER_BIN, startExporterProcess } from '../../support/exporter-process.js';
import { freePort } from '../../support/free-port.js';
import { spawnChild } from '../../support/processes.js';
import { type RedisServerOptions, startRedis } from '../../support/redis-server.js';
import { waitFor } from '../../support/wait-for.js';

const undo: (() => unknown)[] = [];

afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step();
});

const APP = 'app on >SECRET ~* &* +@all';
const MISSING_RIGHT = /no_permission|redis-rights|SETUSER|\+info|"refused"|does not offer/;

async function urlOf(options: RedisServerOptions, form: string): Promise<string> {
  const server = await startRedis(options);
  undo.push(() => server.stop());
  return form.replace('HOST', `127.0.0.1:${server.port}`);
}

async function logOf(url: string) {
  const exporter = await startExporterProcess([url, '--key-prefix', 'lock:', '--trace', 'always']);
  undo.push(() => exporter.process.kill('SIGKILL'));
  return exporter.process.stdout;
}

async function expectRefusedLogin(words: readonly string[], url: string) {
  const noExporter = ['--local-listen', `127.0.0.1:${await freePort()}`];
  const args = [EXPORTER_BIN, ...words, '--redis-url', url, ...noExporter];
  const child = await spawnChild(process.execPath, { args });
  await child.exited;
  const text = child.stdout.text() + child.stderr.text();
  expect(text).toMatch(/no_auth.*--redis-password-file.*--redis-user/);
  expect(text).not.toMatch(MISSING_RIGHT);
  expect(text).not.toContain('SECRET');
}

describe.each<[string, RedisServerOptions, string]>([
  ['no password', { password: 'other' }, 'redis://HOST'],
  ['a wrong password', { password: 'other' }, 'redis://:SECRET@HOST/2'],
  ['a user that is turned off', { acl: [APP.replace(' on ', ' off ')] }, 'redis://app:SECRET@HOST'],
  ['a password without its user', { acl: [APP, 'default on nopass -@all'] }, 'redis://:SECRET@HOST'],
  [
    'a password without its user, to database 2',
    { acl: [APP, 'default on nopass -@all'] },
    'redis://:SECRET@HOST/2',
  ],
  [
    'a password, to a server without AUTH',
    { args: ['--rename-command', 'AUTH', ''] },
    'redis://:SECRET@HOST',
  ],
])('connecting to Redis with %s', (_, options, form) => {
  it('is logged as a failed login (no_auth), not as a missing ACL permission', async () => {
    const log = await logOf(await urlOf(options, form));
    await waitFor(() => log.text().includes('sampling does not work'), { what: 'the failed sample' });
    expect(log.text()).toMatch(/"reason":"no_auth".*--redis-password-file.*--redis-user/);
    expect(log.text()).not.toMatch(MISSING_RIGHT);
    expect(log.text()).not.toContain('SECRET');
  });

  it('is reported by the locks command as a failed login (no_auth), not as a missing ACL permission', async () => {
    await expectRefusedLogin(['locks'], await urlOf(options, form));
  });
});

it.each([['who', 'k'], ['release', 'k', '--owner', 'ab12cd34', '--yes'], ['discover'], ['trace']])(
  'the %s command reports a wrong Redis password as a failed login (no_auth)',
  async (...words) => expectRefusedLogin(words, await urlOf({ password: 'other' }, 'redis://:SECRET@HOST')),
);

it('a logged-in Redis user without ACL permissions is logged as no_permission, not as a failed login', async () => {
  const log = await logOf(await urlOf({ acl: ['app on >SECRET -@all'] }, 'redis://app:SECRET@HOST'));
  expect(JSON.parse(await log.next(/sampling does not work/))).toMatchObject({
    reason: 'no_permission',
    hint: expect.stringMatching(/^give the user the commands/),
  });
});

it('the log advises --redis-user when the default Redis user has no ACL permissions', async () => {
  const log = await logOf(await urlOf({ acl: ['default on nopass -@all'] }, 'redis://HOST'));
  expect(JSON.parse(await log.next(/sampling does not work/)).hint).toMatch(/^log in with --redis-user/);
});
