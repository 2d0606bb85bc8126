import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Redis } from 'ioredis';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { openBrowser } from '../../support/browser.js';
import { EXPORTER_BIN, type ExporterProcess, startExporterProcess } from '../../support/exporter-process.js';
import { httpGet } from '../../support/http.js';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { requireBinary } from '../../support/require-binary.js';
import { makeTempDir, type TempDir } from '../../support/temp-dir.js';
import { PATIENCE_MS, waitFor } from '../../support/wait-for.js';

const OFTEN = ['--sample-schedule', '* * * * * *', '--sample-duty', '100%'];
let server: RedisServer;
let redis: Redis;
let exporter: ExporterProcess;
let dir: TempDir;
beforeAll(async () => {
  dir = makeTempDir('pages');
  server = await startRedis();
  redis = server.client();
  await redis.set('lock:<script>document.title="run"</script>', 'v', 'PX', 600_000);
  const token = join(dir.path, 'token');
  writeFileSync(token, 's3cret\n');
  const flags = ['--reveal-keys', '--token-file', token, ...OFTEN];
  exporter = await startExporterProcess(['--redis-url', server.url, ...flags]);
});
afterAll(async () => {
  await exporter?.process.stop();
  await server?.stop();
  dir?.remove();
});

/** The page as Chromium understands it, after its scripts ran if there were any. */
async function openPage(path: string): Promise<string> {
  const url = new URL(path, exporter.localUrl);
  url.password = 's3cret';
  url.username = 'me';
  const flags = [
    '--headless',
    '--no-sandbox',
    '--disable-gpu',
    `--user-data-dir=${join(dir.path, 'profile')}`,
  ];
  const chromium = requireBinary('chromium', 'chromium');
  return (await promisify(execFile)(chromium, [...flags, '--dump-dom', url.href], { timeout: PATIENCE_MS }))
    .stdout;
}

it('the web UI accepts the token as a browser password, lists locks, and escapes a script in a lock key', async () => {
  await waitFor(async () => (await openPage('/?still')).includes('1 lock held now'), {
    what: 'the lock on the page',
  });
  const page = await openPage('/?still');
  expect(page).toContain('lock:&lt;script&gt;document.title="run"&lt;/script&gt;');
  expect(page).toMatch(/<title>[\w ]+ · Redis locks<\/title>/);
  const [, link = ''] = /href="\.(\/lock\/[^"]+)"/.exec(page) ?? [];
  expect(await openPage(link.replaceAll('&amp;', '&'))).toContain('Held now');
});

it('in the web UI, a search for a key leads by clicks to its finding, with the holder and the setting to change', async () => {
  const worker = '3dbe5863-2d92-4687-bcf6-8bce93ca9eba';
  const own = await startExporterProcess([
    '--redis-url',
    server.url,
    '--locks-of',
    'bullmq',
    '--reveal-keys',
    ...OFTEN,
  ]);
  onTestFinished(async () => void (await own.process.stop()));
  const browser = await openBrowser(join(dir.path, 'clicking'));
  onTestFinished(() => browser.close());
  const shows = (path: string, text: string) =>
    waitFor(async () => (await httpGet(own.localUrl + path)).body.includes(text), { what: text });
  const takeJob = (id: number, leaseMs: number) =>
    redis
      .multi()
      .set(`bull:mail:${id}:lock`, `${worker}:${id}`, 'PX', leaseMs)
      .hset(`bull:mail:${id}`, 'pb', 'mailer-1')
      .exec();
  await shows('/api/v1/status', '"watchesAll":true');
  await takeJob(1, 600_000);
  await shows('/', 'mailer-1');
  await takeJob(4711, 3000);
  await shows('/api/v1/findings', '"expired"');
  let id = 1;
  await waitFor(
    async () => {
      await takeJob(++id, 600_000);
      return (await httpGet(`${own.localUrl}/api/v1/findings`)).body.includes('holderSeenAlive');
    },
    { what: 'a sign of the worker' },
  );

  await browser.open(`${own.localUrl}/?still`);
  await browser.type('input[type=search]', 'MAIL:4711');
  await browser.follow('form button');
  expect(await browser.read('main')).toMatch(/bull:mail:4711:lock\s+mailer-1/);
  expect(await browser.read('main')).not.toContain('bull:mail:1:lock');
  expect(await browser.url()).toMatch(/\/search\?id=[0-9a-f-]{36}$/);

  // Going back requests the address again, without the form.
  await browser.open(await browser.url());
  expect(await browser.read('h1')).toBe('Results for MAIL:4711');

  await browser.follow('.group li span a');
  await browser.follow('a.mark.unsafe circle');
  expect(await browser.url()).toMatch(/\/finding\/[0-9a-f]{12}$/);
  expect(await browser.read('.verdict')).toMatch(
    /bull:mail:4711:lock.*held by mailer-1.*lockDuration.*Missing lock for job/s,
  );
  await redis.del(await redis.keys('bull:*'));
});

it('the web UI and `findings` name an outage of Redis after it has ended', async () => {
  const flaky = await startRedis();
  onTestFinished(() => flaky.stop());
  const own = await startExporterProcess(['--redis-url', flaky.url, ...OFTEN]);
  onTestFinished(async () => void (await own.process.stop()));
  const shows = (text: RegExp) =>
    waitFor(async () => text.test((await httpGet(own.localUrl)).body), { what: String(text) });
  await shows(/No lock has been seen/);
  await flaky.kill();
  await shows(/Redis cannot be read/);
  await flaky.restart();
  await shows(/Outage:<.b> Redis could not be read.* ago/);
  const command = [EXPORTER_BIN, 'findings', '--exporter', own.localUrl];
  const { stdout } = await promisify(execFile)(process.execPath, command);
  expect(stdout).toMatch(/^Outage: Redis could not be read.* ago. Store: default/);
});

it('the web UI’s search escapes its query, and matches no hidden key or holder without --reveal-keys', async () => {
  await redis.set('lock:payroll:secret-7', 'billing-pod-3:4711', 'PX', 600_000);
  const search = async ({ localUrl }: ExporterProcess, q: string) => {
    const headers = { authorization: 'Bearer s3cret' };
    return (
      await fetch(`${localUrl}/search`, { method: 'POST', headers, body: new URLSearchParams({ q }) })
    ).text();
  };
  const hiding = await startExporterProcess(['--redis-url', server.url, ...OFTEN]);
  onTestFinished(async () => void (await hiding.process.stop()));
  for (const one of [exporter, hiding])
    await waitFor(async () => (await search(one, 'payroll')).includes('1 lock held now'), {
      what: 'the lock',
    });
  expect(await search(hiding, 'payroll')).not.toMatch(/secret-7|billing/);
  for (const text of ['secret', 'billing-pod']) {
    expect(await search(exporter, text)).toContain('lock:payroll:secret-7');
    expect(await search(hiding, text)).toContain('remembers nothing of');
  }
  expect(await search(hiding, '"><img src=x>')).not.toContain('<img');
  const forgotten = await httpGet(`${hiding.localUrl}/search?id=gone`);
  expect([forgotten.status, forgotten.body]).toEqual([404, expect.stringContaining('Search again')]);
  await redis.del('lock:payroll:secret-7');
});

it('the web UI’s overview stays under 100 kB with 100,000 locks', async () => {
  for (let batch = 0; batch < 100; batch += 1) {
    const pipeline = redis.pipeline();
    for (let at = 0; at < 1000; at += 1) pipeline.set(`lock:n:${batch * 1000 + at}`, 'v', 'PX', 600_000);
    await pipeline.exec();
  }
  await exporter.process.stop();
  exporter = await startExporterProcess(['--redis-url', server.url, ...OFTEN]);
  const read = () => httpGet(`${exporter.localUrl}/?all`);
  await waitFor(async () => (await read()).body.includes('100,001 locks'), {
    what: 'all locks',
  });
  const { body } = await read();
  expect(body.length).toBeLessThan(100_000);
  expect(body.split('held now')[1]?.split('</table>')[0]?.match(/<tr>/g)?.length).toBe(101);
});
