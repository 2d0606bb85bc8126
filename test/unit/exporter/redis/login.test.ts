import { expect, it } from 'vitest';
import { loadConfig } from '../../../../exporter/config/load.js';
import type { Settings } from '../../../../exporter/config/settings.js';
import { redisLogin } from '../../../../exporter/redis/login.js';

function settings(argv: string[], env: Record<string, string> = {}): Settings {
  const reading = loadConfig({
    argv,
    env,
    readFile: () => '-----BEGIN CERTIFICATE-----',
  });
  if (!reading.ok) throw new Error(reading.problems.join('\n'));
  return reading.config.settings;
}

const URL = '--redis-url=rediss://u:inurl@h:1/2';
const noFiles = () => '';

it('the Redis login takes user, password and database from the URL', () => {
  const { db, user, readPassword, readTls } = redisLogin(settings([URL]), noFiles);
  expect({ db, user, tls: readTls() }).toEqual({ db: 2, user: 'u', tls: {} });
  expect(readPassword()).toBe('inurl');
});

it('the password file overrides the password variable, which overrides the URL, and --redis-user overrides the URL’s user', () => {
  const env = { REDIS_LOCK_REDIS_PASSWORD: 'invar' };
  expect(redisLogin(settings([URL], env), noFiles).readPassword()).toBe('invar');
  const argv = [URL, '--redis-password-file=f', '--redis-user=other'];
  const { user, readPassword } = redisLogin(settings(argv, env), () => 'infile');
  expect([user, readPassword()]).toEqual(['other', 'infile']);
});

it('the password file is read on each connect, only one trailing newline is stripped, and a failed read keeps the last value', () => {
  const contents = [' one \r\n', 'two\n\n', undefined];
  const read = () => {
    const next = contents.shift();
    if (next === undefined) throw new Error('gone');
    return next;
  };
  const { readPassword } = redisLogin(settings([URL, '--redis-password-file=f']), read);
  expect([readPassword(), readPassword(), readPassword()]).toEqual([' one ', 'two\n', 'two\n']);
});

it('the Redis login uses TLS only for rediss://, with the CA from --redis-ca', () => {
  expect(redisLogin(settings(['--redis-url=redis://h']), noFiles).readTls()).toBeUndefined();
  expect(redisLogin(settings([URL, '--redis-ca=ca']), () => 'PEM').readTls()).toEqual({ ca: 'PEM' });
});
