// Takes and loses locks whose keys hold personal data and secrets, and searches everything that leaves an exporter.
//
// - A session id or a token appears nowhere, whatever its key calls it.
// - Personal data never appears in metrics or logs.
// - The README's commands reveal other keys on loopback on purpose, so their API, pages and state folder may have
//   personal data. Those of the deploy guide may not.
// - Commands that read Redis with the user's own login may show personal data.

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { LockClient, ownerDigest } from '../../../client/index.js';
import { lockId } from '../../../contract/lock-id.js';
import { endingEmitter } from '../../support/ending-emitter.js';
import { EXPORTER_BIN, startExporterProcess } from '../../support/exporter-process.js';
import { seededHex, seededRandom, seededUuid } from '../../support/ids.js';
import { spawnChild } from '../../support/processes.js';
import { startRedis } from '../../support/redis-server.js';
import { keyTexts } from '../../support/secret-keys.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { waitFor } from '../../support/wait-for.js';

const LEASE_MS = 600_000;
const digits = (count: number) => String(Math.floor((1 + 9 * seededRandom()) * 10 ** (count - 1)));
const PERSONAL = [
  () => `anna.${seededHex(2)}@example.com`,
  () => `+49${digits(10)}`,
  () => `198.51.${100 + Number(digits(2))}.${digits(2)}`,
  () => `2001:db8::${seededHex(2)}:${seededHex(2)}`,
  () => digits(9),
];
const PERSONAL_FORMS = ['lock:#', 'lock:#:cart', 'lock:user:#', 'lock:user:#:cart', '#:lock', 'user:#:lock'];
const SESSION_IDS = [() => Buffer.from(seededHex(24), 'hex').toString('base64url'), seededUuid];
const SESSION_FORMS = [
  'lock:session:#',
  'lock:#:session',
  'lock:sess:#:cart',
  '#:session:lock',
  'SESSION:#_LOCK',
];
const { secrets } = keyTexts(seededRandom);
const TOKENS = [secrets.hex, secrets.base64, secrets.base64url, secrets.JWT, secrets['Stripe key']];
const INNOCENT_FORMS = ['lock:cart:#', 'lock:#:refresh', 'lock:{#}:cart', 'refresh-#.lock'];
const PATHS = [
  ...['verdict', 'findings', 'resources', 'hot', 'locks', 'finds', 'unpublished', 'status'].map(
    (name) => `/api/v1/${name}`,
  ),
  ...['/?all', '/repair', '/repair.csv', '/found', '/locks.yml'],
];

function keysOf(forms: readonly string[], kinds: readonly (() => string)[]) {
  return forms.flatMap((form) =>
    kinds.map((draw) => draw()).map((secret) => ({ secret, key: form.replace('#', secret) })),
  );
}

/** Lists each secret that an output has, in plain text, URL-encoded or in Base64. */
function leaks(outputs: Record<string, string>, keys: ReturnType<typeof keysOf>): string[] {
  return Object.entries(outputs).flatMap(([name, text]) => {
    const decoded = (text.match(/[\w+/-]{12,}/g) ?? []).map((run) => Buffer.from(run, 'base64').toString());
    const all = [text, ...decoded].join('\n');
    // A name may have other punctuation than its key, as in `anna_example_com`.
    const find = (secret: string) => {
      const at = all.search(secret.replace(/^\W+/, '').replace(/\W/g, '(?:.|%\\w\\w)'));
      return at < 0 ? [] : [all.slice(Math.max(0, at - 30), at + secret.length)];
    };
    return keys.flatMap(({ secret }) => find(secret)).map((context) => `${name}: ${context}`);
  });
}

it.concurrent.for(
  [
    { title: 'README’s sidecar', isShortcut: true, flags: ['--sample-mode', 'held'] },
    { title: 'README’s exporter with the trace', isShortcut: true, flags: ['--trace', 'auto'] },
    { title: 'deploy guide’s sidecar', isShortcut: false, flags: ['--sample-mode', 'held'] },
    { title: 'deploy guide’s central exporter', isShortcut: false, flags: [] },
  ].map((one) => ({
    ...one,
    personal: keysOf(PERSONAL_FORMS, PERSONAL),
    sessions: [...keysOf(SESSION_FORMS, SESSION_IDS), ...keysOf(INNOCENT_FORMS, TOKENS)],
  })),
)(
  'the $title shows no session id or token, and personal data only where keys are revealed',
  async ({ isShortcut, flags, personal, sessions }, { onTestFinished }) => {
    const [server, dir] = [await startRedis(), makeTempDir('private-keys')];
    const address = [...(isShortcut ? [] : ['--redis-url']), server.url];
    const start = () => startExporterProcess([...address, ...flags, '--state-dir', dir.path]);
    let exporter = await start();
    const redis = server.client();
    const emitter = endingEmitter({ app: 'shop', url: exporter.localUrl, onWarning() {} });
    const locks = new LockClient({ redis, emitter, defaults: { leaseMs: LEASE_MS }, onWarning() {} });
    onTestFinished(async () => {
      await locks.close({ workMs: 0 });
      await exporter.process.stop();
      await server.stop().then(dir.remove);
    });
    const get = async (path: string, init?: RequestInit) =>
      (await fetch(exporter.localUrl + path, init)).text();
    const findings = async (): Promise<{ id: string; lock: string; key?: string; maskedKey?: string }[]> =>
      JSON.parse(await get('/api/v1/findings')).findings;
    const run = async (line: string, ...words: string[]) => {
      const args = [EXPORTER_BIN, ...line.split(' '), ...words, '--redis-url', server.url];
      const child = await spawnChild(process.execPath, { args });
      const { code } = await child.exited;
      const text = child.stdout.text() + child.stderr.text();
      expect(code, `${line}: ${text}`).toBe(0);
      return text;
    };
    const ask = (line: string, ...words: string[]) => run(line, ...words, '--exporter', exporter.localUrl);
    const each = async (names: readonly string[], read: (name: string) => Promise<string>) => {
      const outputs: Record<string, string> = {};
      for (const name of names) outputs[name] = await read(name);
      return outputs;
    };

    // Each lock is lost once, and then stays held.
    const keys = [...personal, ...sessions].map(({ key }) => key);
    const capture = await redis.monitor();
    const lines: string[] = [];
    capture.on('monitor', (time: string, args: string[], source: string) =>
      lines.push(`${time} [0 ${source}] ${args.map((arg) => JSON.stringify(arg)).join(' ')}\n`),
    );
    const leases = await Promise.all(keys.map((key) => locks.acquire(key)));
    for (const key of keys) await redis.pexpire(key, 1);
    await waitFor(async () => (await redis.exists(keys)) === 0, { what: 'the expiries' });
    await Promise.all(keys.map((key) => locks.acquire(key)));
    await Promise.allSettled(leases.map((lease) => lease.release()));
    await waitFor(async () => new Set((await findings()).map(({ lock }) => lock)).size === keys.length, {
      what: 'a finding for each lock',
    });
    await waitFor(async () => JSON.parse(await get('/api/v1/locks')).matching > 0, { what: 'a sample' });
    await waitFor(async () => !(await get('/found')).includes('just begun'), {
      what: 'the search for locks',
    });
    capture.disconnect();
    const captures = makeTempDir('capture');
    onTestFinished(captures.remove);
    const file = join(captures.path, 'monitor.txt');
    writeFileSync(file, lines.join(''));

    const found = await findings();
    const details = found.flatMap(({ id, lock }) => [
      `/api/v1/findings/${id}`,
      `/api/v1/timeline?lock=${lock}`,
      `/finding/${id}`,
      `/lock/${lock}`,
    ]);
    const ofExporter = {
      ...(await each([...PATHS, ...details], get)),
      search: await get('/search', { method: 'POST', body: new URLSearchParams({ q: 'shop' }) }),
      ...(await each(['findings', 'findings --json', 'findings --csv', 'hot --json', 'report --json'], ask)),
    };
    // These commands do not depend on the exporter's mode, so they run only once.
    const ofRedis = flags.includes('--trace')
      ? {
          ...(await each(['locks', 'locks --json', 'locks --csv'], ask)),
          ...(await each(['discover --for 1s'], run)),
          ...(await each(['trace --file', 'trace --json --file'], (line) => run(line, file))),
        }
      : {};
    const metrics = await exporter.metrics();
    await exporter.process.stop();
    const log = exporter.process.stdout.text() + exporter.process.stderr.text();
    const saved = await each(readdirSync(dir.path), async (name) =>
      readFileSync(join(dir.path, name), 'utf8'),
    );

    expect([
      ...leaks({ metrics, log, ...ofExporter, ...ofRedis, ...saved }, sessions),
      ...leaks({ metrics, log, ...(!isShortcut && { ...ofExporter, ...saved }) }, personal),
    ]).toEqual([]);
    // The outputs do name the locks.
    for (const [name, text] of Object.entries(ofRedis))
      if (name.includes('--json')) expect(text, name).toContain('[masked-');
    if (!isShortcut) return;
    expect(leaks(saved, personal)).not.toEqual([]);

    // A masked key from a saved finding still leads to its lock.
    exporter = await start();
    const { key = '', lock } = (await findings()).find((one) => one.key?.startsWith('lock:session:')) ?? {};
    const whole = sessions.find((one) => lockId('default', one.key) === lock)?.key ?? '';
    const followed = {
      search: await get('/search', { method: 'POST', body: new URLSearchParams({ q: key }) }),
      timeline: await get('/api/v1/timeline', {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ key }),
      }),
      who: await ask('who', key),
      release: await ask(
        'release --yes --force',
        key,
        '--owner',
        ownerDigest((await redis.get(whole)) ?? ''),
      ),
    };
    expect(leaks(followed, sessions)).toEqual([]);
    for (const text of [followed.search, followed.timeline]) expect(text).toContain(lock);
    expect(await redis.exists(whole)).toBe(0);
  },
);
