import { expect, it } from 'vitest';
import { loadConfig } from '../../../../exporter/config/load.js';
import { readRedisUrl } from '../../../../exporter/config/redis-url.js';
import { failureHint } from '../../../../exporter/redis/failure-hint.js';

const redisUrl = readRedisUrl('redis://h/0', expect.fail);
const settings = { redisUrl, keyPatterns: [], locksOf: [] };

it('the hint for no_permission points to the required commands, and lists an ACL key pattern for each prefix', () => {
  const hint = failureHint('no_permission', { ...settings, keyPrefixes: ['lock:', 'a[b]*:'] });
  expect(hint).toContain('the commands of docs/reference/redis-rights.md');
  expect(hint?.endsWith('~lock:* ~a\\[b\\]\\*:*')).toBe(true);
});

it('the hint for no_permission lists at most 16 key prefixes', () => {
  const keyPrefixes = Array.from({ length: 40 }, (_, n) => `p${n}:`);
  expect(failureHint('no_permission', { ...settings, keyPrefixes })).toMatch(/~p15:\* …$/);
});

it('the hint for no_auth names --redis-password-file, and a plain connection failure has no hint', () => {
  expect(failureHint('no_auth', { ...settings, keyPrefixes: ['lock:'] })).toContain('--redis-password-file');
  expect(failureHint('connection', { ...settings, keyPrefixes: ['lock:'] })).toBeUndefined();
  expect(failureHint(undefined, { ...settings, keyPrefixes: ['lock:'] })).toBeUndefined();
});

it.each(['no_auth', 'no_permission'] as const)(
  'the hint for %s tells an entry of stores to get its own login',
  (reason) => {
    const readFile = () => 'stores: [{ store: b, redis-url: "redis://b" }]';
    const reading = loadConfig({ argv: ['--config=c.yml'], env: {}, readFile });
    if (!reading.ok) expect.fail(reading.problems.join());
    const [hint] = reading.config.settings.stores.map((store) => failureHint(reason, store));
    expect(hint).toContain('give this entry of stores its own');
    expect(hint).not.toContain('--redis-password-file');
  },
);

it.each([
  ['self-signed certificate in certificate chain', undefined, 'with --redis-ca'],
  ['self-signed certificate', undefined, 'with --redis-ca'],
  [
    'unable to verify the first certificate',
    'ca.pem',
    'not signed by an authority in the file of --redis-ca',
  ],
  [
    "Hostname/IP does not match certificate's altnames: IP: ::1 is not in the cert's list",
    'ca.pem',
    '--redis-server-name',
  ],
  ['certificate has expired', 'ca.pem', 'renew it'],
])('the hint for the TLS error "%s" says what to change', (error, redisCa, expected) => {
  expect(failureHint('connection', { ...settings, keyPrefixes: [], redisCa }, { error })).toContain(expected);
});

it('the hint for ECONNRESET suggests rediss:// only if Redis has never replied', () => {
  const hint = (hasWorked: boolean) =>
    failureHint('connection', { ...settings, keyPrefixes: [] }, { error: 'read ECONNRESET', hasWorked });
  expect(hint(false)).toContain('rediss://');
  expect(hint(true)).toBeUndefined();
});

it('the hint for the TLS alert "certificate required" names --redis-cert, and ECONNREFUSED has no hint', () => {
  const error = 'error:0A00045C:SSL routines:ssl3_read_bytes:tlsv13 alert certificate required:ssl3.c:1601';
  expect(failureHint('connection', { ...settings, keyPrefixes: ['lock:'] }, { error })).toContain(
    '--redis-cert',
  );
  expect(
    failureHint('connection', { ...settings, keyPrefixes: ['lock:'] }, { error: 'connect ECONNREFUSED' }),
  ).toBeUndefined();
});
