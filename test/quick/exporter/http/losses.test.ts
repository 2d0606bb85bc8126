import { expect, it } from 'vitest';
import { RefusedReports } from '../../../../exporter/http/refused-reports.js';
import { createLog } from '../../../../exporter/model/log.js';
import { FakeClock } from '../../../support/clocks.js';
import { httpGet, httpPost } from '../../../support/http.js';
import { closeAfterEach, openRaw, serveLocal } from './http-bench.js';

closeAfterEach();

const LOSS = { key: 'lock:stock:1' };

async function serveLogged(rules: Parameters<typeof serveLocal>[0] = {}) {
  const clock = new FakeClock();
  const lines: object[] = [];
  const log = createLog('warn', (line) => lines.push(JSON.parse(line)), clock);
  const refused = new RefusedReports({ clock, log });
  const served = await serveLocal({ ...rules, onRefused: (request, note) => refused.add(request, note) });
  return { ...served, clock, lines, refused };
}

it.each([
  [401, { tokens: () => ['secret'] }, {}],
  [403, { isLoginByProxy: true }, {}],
  [403, {}, { origin: 'http://example.org' }],
  [413, { limits: { maxBodyBytes: 8 } }, {}],
  [415, {}, { 'content-type': 'text/plain' }],
  [503, { isClosing: () => true }, {}],
])(
  'POST /v1/losses is rejected with %d like POST /v1/events, and logged, given the listener options $1 and the headers $2',
  async (status, rules, headers) => {
    const { url, bodies, refusals, lines } = await serveLogged(rules);
    for (const path of ['/v1/losses', '/v1/events'])
      expect((await httpPost(url + path, LOSS, { headers })).status).toBe(status);
    expect(bodies).toEqual([]);
    expect(refusals).toHaveLength(1);
    expect(lines).toMatchObject([{ level: 'warn', reason: refusals[0], reports: 1, from: '127.0.0.1' }]);
  },
);

it('/v1/losses accepts a POST with a valid bearer token, and rejects GET with 405', async () => {
  const { url, bodies } = await serveLocal({ tokens: () => ['secret'] });
  const headers = { authorization: 'Bearer secret' };
  expect((await httpPost(`${url}/v1/losses`, LOSS, { headers })).status).toBe(202);
  expect((await httpGet(`${url}/v1/losses`, { headers })).status).toBe(405);
  expect(bodies).toEqual([LOSS]);
});

const NAMED = { key: 'lock:größe:1' };
const TEXT = JSON.stringify(NAMED);

it.each([
  ['a byte order mark', '', Buffer.from(`\ufeff${TEXT}\r\n`)],
  ['UTF-16', '; charset=utf-16', Buffer.from(`\ufeff${TEXT}`, 'utf16le')],
  ['big-endian UTF-16', ';charset=UTF-16BE', Buffer.from(TEXT, 'utf16le').swap16()],
  ['Latin-1', '; charset=ISO-8859-1', Buffer.from(TEXT, 'latin1')],
  ['undeclared UTF-16 after a byte order mark', '', Buffer.from(`\ufeff${TEXT}`, 'utf16le')],
  [
    'GB18030',
    '; charset="GB18030"',
    Buffer.from('{"key":"lock:gr\x81\x30\x8b\x32\x81\x30\x89\x38e:1"}', 'latin1'),
  ],
  ['a misspelled charset', '; charset=utf_8', Buffer.from(TEXT)],
])('POST /v1/losses decodes a body with %s correctly', async (_, charset, body) => {
  const { url, bodies, lines } = await serveLogged();
  const headers = { 'content-type': `application/json${charset}` };
  expect((await httpPost(`${url}/v1/losses`, body, { headers })).status).toBe(202);
  expect([bodies, lines]).toEqual([[NAMED], []]);
});

it('POST /v1/losses takes a body without a charset as UTF-8, and names the cause if it cannot be read', async () => {
  const { url, bodies } = await serveLogged();
  const post = (encoding: BufferEncoding, charset = '') =>
    httpPost(`${url}/v1/losses`, Buffer.from(TEXT, encoding), {
      headers: { 'content-type': `application/json${charset}` },
    });
  expect((await post('latin1')).status).toBe(202);
  expect(await post('utf16le')).toMatchObject({
    status: 400,
    body: expect.stringContaining('declare its charset'),
  });
  expect((await post('utf8', '; charset=iso-2022-kr')).status).toBe(415);
  expect(bodies).toEqual([{ key: 'lock:gr\ufffd\ufffde:1' }]);
});

it('a loss report with a wrong path or method is logged without its query, and unrelated 404s are not logged', async () => {
  const { url, lines } = await serveLogged();
  for (const path of ['/favicon.ico', '/other?from=/v1/losses']) await httpGet(url + path);
  expect(lines).toEqual([]);
  await httpPost(`${url}/api/v1/losses/`, LOSS);
  await httpGet(`${url}/v1/losses?key=secret`);
  expect(lines).toMatchObject([{ reason: 'not_found' }, { reason: 'method_not_allowed' }]);
  expect(JSON.stringify(lines)).not.toContain('secret');
});

it('a loss report counts if the sender disconnects after the body, and is logged as bad_request if it does so mid-body', async () => {
  const { port, bodies, lines } = await serveLogged();
  const body = JSON.stringify(LOSS);
  const head = `POST /v1/losses HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: ${body.length}`;
  for (const sent of [body, body.slice(0, 5)]) {
    const { socket } = openRaw(port);
    socket.write(`${head}\r\n\r\n${sent}`, () => socket.destroy());
  }
  await expect.poll(() => [bodies, lines]).toMatchObject([[LOSS], [{ reason: 'bad_request' }]]);
});

it('repeated rejections of loss reports are logged once a minute with a count, separately for each reason', async () => {
  const { url, clock, lines, refused } = await serveLogged();
  const refuse = async (times: number) => {
    for (let sent = 0; sent < times; sent += 1) await httpPost(`${url}/v1/losses`, '{"key": secret');
  };
  const badJson = (reports: number) => ({ reason: 'bad_json', hint: 'The body is not JSON', reports });
  await refuse(20);
  await httpGet(`${url}/v1/losses`);
  await clock.advance(59_000);
  expect(lines.splice(0)).toMatchObject([badJson(1), { reason: 'method_not_allowed' }]);
  await clock.advance(1000);
  expect(lines.splice(0)).toMatchObject([badJson(19)]);
  await clock.advance(60_000);
  await refuse(3);
  refused.flush();
  expect(lines).toMatchObject([badJson(1), badJson(2)]);
});
