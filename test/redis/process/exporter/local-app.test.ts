import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { refusalSchema } from '../../../../contract/wire/batch.js';
import { EVENTS_PATH, MAX_BODY_BYTES } from '../../../../contract/wire/constants.js';
import {
  ANSWER,
  closeAfterEach,
  openRaw,
  type Served,
  serveLocal,
} from '../../../quick/exporter/http/http-bench.js';
import { type HttpAnswer, type HttpOptions, httpGet, httpPost, httpSend } from '../../../support/http.js';
import { makeTempDir } from '../../../support/temp-dir.js';
import { waitFor } from '../../../support/wait-for.js';

closeAfterEach();

const post = (served: Served, body: object | string | Buffer, options?: HttpOptions) =>
  httpPost(served.url + EVENTS_PATH, body, options);

/** The refusal in an answer, which must be JSON in the shape of the contract. */
function refusalOf(answer: HttpAnswer) {
  expect(answer.headers['content-type']).toBe('application/json; charset=utf-8');
  return { status: answer.status, ...refusalSchema.parse(JSON.parse(answer.body)).error };
}

describe('an event batch posted to /v1/events', () => {
  it('reaches the ingest handler unchanged, and the handler’s result is the response', async () => {
    const served = await serveLocal();
    const answer = await post(served, { v: 1, text: 'é𝄞' });
    expect([answer.status, JSON.parse(answer.body)]).toEqual([200, ANSWER]);
    expect(served.bodies).toEqual([{ v: 1, text: 'é𝄞' }]);
    expect(served.results).toEqual([]);
  });

  it('may be gzipped', async () => {
    const served = await serveLocal();
    const answer = await post(served, gzipSync('{"v":1}'), { headers: { 'content-encoding': 'gzip' } });
    expect(answer.status).toBe(200);
    expect(served.bodies).toEqual([{ v: 1 }]);
  });

  it('is rejected with the status and error that the ingest handler returns', async () => {
    const refusal = { error: { id: 'wrong_store', message: 'not here' } } as const;
    const served = await serveLocal({ receiveBatch: () => ({ status: 400, refusal }) });
    expect(refusalOf(await post(served, {}))).toEqual({
      status: 400,
      id: 'wrong_store',
      message: 'not here',
    });
  });

  it('is accepted, rejected and counted as usual when the URL has a query string', async () => {
    let isClosing = false;
    const served = await serveLocal({ isClosing: () => isClosing });
    const send = (body: string) => httpPost(`${served.url}${EVENTS_PATH}?from=test`, body);
    expect((await send('{"v":1}')).status).toBe(200);
    expect(served.bodies).toEqual([{ v: 1 }]);
    expect(refusalOf(await send('{')).id).toBe('bad_json');
    isClosing = true;
    expect(refusalOf(await send('{"v":1}')).id).toBe('shutting_down');
    expect(served.results).toEqual(['bad_json', 'shutting_down']);
    expect(served.refusals).toEqual([]);
  });

  it('leaves the connection open for the next one', async () => {
    const served = await serveLocal();
    const answer = await post(served, {}, { headers: { connection: 'keep-alive' } });
    expect(answer.headers.connection).toBe('keep-alive');
  });

  it('does not pollute Object.prototype through __proto__ or constructor keys', async () => {
    const served = await serveLocal();
    await post(served, '{"__proto__":{"polluted":1},"constructor":{"prototype":{"polluted":1}}}');
    expect(Reflect.get({}, 'polluted')).toBeUndefined();
  });
});

describe('parsing the body of an event batch', () => {
  it.each([
    ['broken JSON', '{"v":1', 'bad_json', 400],
    ['an empty body', '', 'bad_json', 400],
    ['bytes that are not UTF-8', Buffer.from([0x22, 0xff, 0x22]), 'bad_json', 400],
    ['broken JSON that contains a secret', '{"token":tok-3f9c}', 'bad_json', 400],
  ])('rejects %s with 400 bad_json, without echoing the body', async (_, body, id, status) => {
    const served = await serveLocal();
    const answer = await post(served, body);
    expect(refusalOf(answer)).toMatchObject({ status, id });
    expect(answer.body).not.toContain('tok-3f9c');
    expect(served.results).toEqual([id]);
    expect(served.bodies).toEqual([]);
  });

  it('rejects truncated gzip with 400 bad_json', async () => {
    const served = await serveLocal();
    const body = gzipSync('{"v":1}').subarray(0, 15);
    const answer = await post(served, body, { headers: { 'content-encoding': 'gzip' } });
    expect(refusalOf(answer)).toMatchObject({ status: 400, id: 'bad_json' });
  });

  it.each([
    [{ 'content-type': 'text/plain' }],
    [{ 'content-type': 'application/x-www-form-urlencoded' }],
    [{ 'content-type': 'multipart/form-data; boundary=x' }],
    [{ 'content-type': 'application/json; charset=latin1' }],
    [{ 'content-type': 'text/plain; application/json' }],
    [{ 'content-type': '' }],
    [{ 'content-encoding': 'br' }],
    [{ 'content-encoding': 'gzip, gzip' }],
  ])('rejects the headers %o with 415', async (headers) => {
    const served = await serveLocal();
    expect(refusalOf(await post(served, '{}', { headers }))).toMatchObject({ status: 415 });
    expect(served.results).toEqual(['unsupported_media_type']);
  });

  it.each(['application/json', 'Application/JSON; charset=UTF-8', 'application/json;charset="utf-8"'])(
    'accepts the content type %s',
    async (type) => {
      const served = await serveLocal();
      expect((await post(served, '{}', { headers: { 'content-type': type } })).status).toBe(200);
    },
  );
});

describe('the size limit of an event batch', () => {
  const spaces = (bytes: number) => Buffer.alloc(bytes, ' ');

  it.each([
    ['five times the limit', spaces(5 * MAX_BODY_BYTES), {}],
    ['one byte too large', spaces(MAX_BODY_BYTES + 1), {}],
    [
      'too large only after decompression',
      gzipSync(spaces(50 * MAX_BODY_BYTES)),
      { 'content-encoding': 'gzip' },
    ],
  ])('rejects a body that is %s with 413', async (_, body, headers) => {
    const served = await serveLocal();
    const answer = await post(served, body, { headers });
    expect(refusalOf(answer)).toMatchObject({ status: 413, id: 'too_large' });
    expect(served.results).toEqual(['too_large']);
    expect(served.bodies).toEqual([]);
  });

  it('accepts a body of exactly the limit', async () => {
    const served = await serveLocal();
    const body = Buffer.concat([Buffer.from('{}'), spaces(MAX_BODY_BYTES - 2)]);
    expect((await post(served, body)).status).toBe(200);
  });

  it('rejects an endless chunked body with 413, and closes the connection', async () => {
    const served = await serveLocal();
    const { socket, closed } = openRaw(served.port);
    socket.write(chunkedHead(served.port));
    const chunk = `10000\r\n${' '.repeat(0x10000)}\r\n`;
    const pour = () => {
      while (!socket.destroyed && socket.write(chunk));
    };
    socket.on('drain', pour);
    pour();
    expect(await closed).toMatch(/^HTTP\/1.1 413 [\s\S]*connection: close[\s\S]*"id":"too_large"/i);
  });

  it('delivers the 413 to a client that reads the response only after sending its whole body', async () => {
    const served = await serveLocal();
    const { socket, closed } = openRaw(served.port);
    socket.pause();
    const size = 5 * MAX_BODY_BYTES;
    const head = chunkedHead(served.port).replace('Transfer-Encoding: chunked', `Content-Length: ${size}`);
    await new Promise((resolve) => socket.write(Buffer.concat([Buffer.from(head), spaces(size)]), resolve));
    socket.resume();
    expect(await closed).toMatch(/^HTTP\/1.1 413 /);
  });

  it('keeps memory bounded under 100 concurrent gzip bombs, and accepts a valid batch afterwards', async () => {
    const served = await serveLocal();
    const bomb = gzipSync(spaces(50 * MAX_BODY_BYTES));
    const before = process.memoryUsage.rss();
    const bombs = Array.from({ length: 100 }, () =>
      post(served, bomb, { headers: { 'content-encoding': 'gzip' } }),
    );
    const statuses = new Set((await Promise.all(bombs)).map((answer) => answer.status));
    expect([...statuses].sort()).toEqual(expect.arrayContaining([413]));
    expect([...statuses].every((status) => status === 413 || status === 503)).toBe(true);
    expect((await post(served, {})).status).toBe(200);
    expect(process.memoryUsage.rss() - before).toBeLessThan(300 * MAX_BODY_BYTES);
  });
});

describe('the Host and Origin checks of the local listener', () => {
  it.each(['localhost', '127.0.0.1', '[::1]', 'LOCALHOST:80', '127.0.0.1:1'])(
    'accept the loopback Host %s',
    async (host) => {
      const served = await serveLocal();
      expect((await post(served, {}, { headers: { host } })).status).toBe(200);
    },
  );

  it.each([
    'evil.example',
    'localhost.evil.example',
    '127.0.0.1.evil.example',
    '10.0.0.1',
    'evil.example:9723',
  ])('reject the Host "%s" with 403, to prevent DNS rebinding', async (host) => {
    const served = await serveLocal();
    expect(refusalOf(await post(served, {}, { headers: { host } }))).toMatchObject({
      status: 403,
      id: 'forbidden',
    });
    expect(served.results).toEqual(['forbidden']);
  });

  it('reject a request without a Host header with 403', async () => {
    const served = await serveLocal();
    const { socket, closed } = openRaw(served.port);
    socket.write('GET /api/v1/status HTTP/1.1\r\nConnection: close\r\n\r\n');
    expect(await closed).toMatch(/^HTTP\/1.1 403 /);
  });

  it.each(['http://evil.example', 'null', 'http://localhost:3000', 'http://127.0.0.1'])(
    'reject a request from the foreign Origin %s with 403',
    async (origin) => {
      const served = await serveLocal();
      expect(refusalOf(await post(served, {}, { headers: { origin } }))).toMatchObject({ status: 403 });
      expect(refusalOf(await httpGet(`${served.url}/api/v1/status`, { headers: { origin } })).status).toBe(
        403,
      );
    },
  );

  it('accept a request from the listener’s own Origin', async () => {
    const served = await serveLocal();
    expect((await post(served, {}, { headers: { origin: served.url } })).status).toBe(200);
  });

  it('accept any Host on a unix socket', async () => {
    const folder = makeTempDir('http');
    const unixSocket = `${folder.path}/s`;
    await serveLocal({}, { kind: 'unix', path: unixSocket });
    const answer = await httpPost(`http://any.example${EVENTS_PATH}`, {}, { unixSocket });
    folder.remove();
    expect(answer.status).toBe(200);
  });

  it('reject a CORS preflight with 403 and no Access-Control-Allow-Origin header', async () => {
    const served = await serveLocal();
    const headers = { origin: 'http://evil.example', 'access-control-request-method': 'POST' };
    const answer = await httpSend('OPTIONS', served.url + EVENTS_PATH, undefined, { headers });
    expect(answer.status).toBe(403);
    expect(answer.headers['access-control-allow-origin']).toBeUndefined();
  });
});

describe('the local listener with bearer tokens configured', () => {
  const tokens = () => ['first-token', 'second-token'];
  const bearer = (token: string) => ({ headers: { authorization: `Bearer ${token}` } });

  it.each(['first-token', 'second-token'])('accepts the configured token %s', async (token) => {
    const served = await serveLocal({ tokens });
    expect((await post(served, {}, bearer(token))).status).toBe(200);
  });

  it.each([
    ['no token', {}],
    ['a wrong token', bearer('third-token')],
    ['a prefix of a valid token', bearer('first-toke')],
    ['an empty token', bearer('')],
    ['a valid token under the Basic scheme', { headers: { authorization: 'Basic first-token' } }],
  ])('responds with 401 to a request with %s', async (_, options) => {
    const served = await serveLocal({ tokens });
    const answer = await post(served, {}, options);
    expect(refusalOf(answer)).toMatchObject({ status: 401, id: 'unauthorized' });
    expect(answer.headers['www-authenticate']).toBe('Bearer');
    expect(answer.body).not.toContain('token"');
    expect(served.results).toEqual(['unauthorized']);
    expect((await httpGet(`${served.url}/api/v1/locks`, options)).status).toBe(401);
  });

  it('says whether the token is missing or wrong', async () => {
    const served = await serveLocal({ tokens });
    expect((await post(served, {})).body).toContain('A token is needed');
    expect((await post(served, {}, bearer('third-token'))).body).toContain('The token is wrong');
  });

  it('responds with 401 when the token list is empty', async () => {
    const served = await serveLocal({ tokens: () => [] });
    expect((await post(served, {}, bearer(''))).status).toBe(401);
  });

  it('does not accept an empty or missing token when the list contains an empty string', async () => {
    const served = await serveLocal({ tokens: () => [''] });
    for (const options of [bearer(''), {}]) expect((await post(served, {}, options)).status).toBe(401);
  });

  it('reads the token list again for each request', async () => {
    let valid = ['old'];
    const served = await serveLocal({ tokens: () => valid });
    valid = ['new'];
    expect((await post(served, {}, bearer('old'))).status).toBe(401);
    expect((await post(served, {}, bearer('new'))).status).toBe(200);
  });
});

describe('the limit of concurrent event batches', () => {
  it('rejects a further batch with 503 at once, and frees a slot when its client disconnects', async () => {
    const served = await serveLocal({ limits: { maxBatches: 1 } });
    const slow = openRaw(served.port);
    slow.socket.write(`${chunkedHead(served.port)}1\r\n{\r\n`);
    const refused = await waitFor(
      async () => {
        const answer = await post(served, {});
        return answer.status === 503 ? answer : undefined;
      },
      { what: 'a refusal' },
    );
    expect(refusalOf(refused).id).toBe('overloaded');
    expect(refused.headers['retry-after']).toBe('1');
    slow.socket.destroy();
    await waitFor(async () => (await post(served, {})).status === 200, { what: 'a free place' });
    expect(served.results).toContain('overloaded');
    expect(served.results).toContain('aborted');
  });
});

describe('the local listener during shutdown', () => {
  it('rejects event batches and API requests with 503', async () => {
    const served = await serveLocal({ isClosing: () => true });
    const answer = await post(served, {});
    expect(refusalOf(answer)).toMatchObject({ status: 503, id: 'shutting_down' });
    expect(answer.headers['retry-after']).toBe('1');
    expect((await httpGet(`${served.url}/api/v1/status`)).status).toBe(503);
    expect(served.results).toEqual(['shutting_down']);
    expect(served.refusals).toEqual(['shutting_down']);
  });
});

describe('the JSON API of the local listener', () => {
  it('serves /api/v1/status uncached, without ETag or X-Powered-By headers', async () => {
    const served = await serveLocal({ status: () => Promise.resolve({ store: 'orders' }) });
    const answer = await httpGet(`${served.url}/api/v1/status`, { headers: { 'if-none-match': '*' } });
    expect([answer.status, JSON.parse(answer.body)]).toEqual([200, { store: 'orders' }]);
    expect(answer.headers.etag).toBeUndefined();
    expect(answer.headers['x-powered-by']).toBeUndefined();
    expect(answer.headers['cache-control']).toBe('no-store');
  });

  it.each([
    ['', { limit: 100 }],
    ['?limit=5', { limit: 5 }],
    ['?resource=__proto__&limit=1000', { resource: '__proto__', limit: 1000 }],
    ['?resource=a%22b%0A', { resource: 'a"b\n', limit: 100 }],
  ])('parses the /api/v1/locks query "%s" into a resource filter and a limit', async (query, expected) => {
    const served = await serveLocal();
    const answer = await httpGet(`${served.url}/api/v1/locks${query}`);
    expect(JSON.parse(answer.body)).toEqual({ query: expected });
  });

  it.each([
    '?limit=0',
    '?limit=1001',
    '?limit=-1',
    '?limit=x',
    '?limit=1&limit=2',
    '?resource=a&resource=b',
    '?x=1',
    '?limit=',
  ])('rejects the /api/v1/locks query %s with 400 bad_query', async (query) => {
    const served = await serveLocal();
    expect(refusalOf(await httpGet(`${served.url}/api/v1/locks${query}`))).toMatchObject({
      status: 400,
      id: 'bad_query',
    });
    expect(served.refusals).toEqual(['bad_query']);
  });

  it.each([
    ['GET', EVENTS_PATH, 405],
    ['PUT', EVENTS_PATH, 405],
    ['POST', '/api/v1/status', 405],
    ['DELETE', '/api/v1/locks', 405],
    ['GET', '/', 404],
    ['POST', '/v1/events/', 404],
    ['GET', '/V1/EVENTS', 404],
    ['GET', '/metrics', 404],
    ['GET', '/api/v1/%ff', 404],
    ['GET', '/../etc/passwd', 404],
  ])('rejects %s %s with %i and a JSON error', async (method, path, status) => {
    const served = await serveLocal();
    expect(refusalOf(await httpSend(method, served.url + path, undefined)).status).toBe(status);
  });
});

describe('the local listener, when one of its callbacks fails,', () => {
  const boom = new Error('boom at /srv/secret.ts');
  const fail = () => {
    throw boom;
  };

  it.each([
    ['receiveBatch', { receiveBatch: fail }, 'POST', EVENTS_PATH],
    ['status', { status: fail }, 'GET', '/api/v1/status'],
    ['status, asynchronously', { status: () => Promise.reject(boom) }, 'GET', '/api/v1/status'],
    ['locks', { locks: fail }, 'GET', '/api/v1/locks'],
    ['tokens', { tokens: fail }, 'GET', '/api/v1/locks'],
    ['tokens, for a batch', { tokens: fail }, 'POST', EVENTS_PATH],
    ['isClosing', { isClosing: fail }, 'GET', '/api/v1/locks'],
  ])(
    'responds with 500 and no error details, reports the error, and keeps serving (%s)',
    async (_, change, method, path) => {
      const served = await serveLocal(change);
      const headers = { 'content-type': 'application/json' };
      const answer = await httpSend(method, served.url + path, method === 'POST' ? '{}' : undefined, {
        headers,
      });
      expect(refusalOf(answer)).toMatchObject({ status: 500, id: 'internal' });
      expect(answer.body).not.toMatch(/boom|secret|\.ts/);
      expect(served.faults).toEqual([boom]);
      expect((await httpGet(`${served.url}/nothing`)).status).toBeGreaterThanOrEqual(404);
    },
  );

  it('closes the connection and reports the error if counting a rejected batch throws', async () => {
    const served = await serveLocal({ countBatch: fail });
    await expect(post(served, '{')).rejects.toThrow('socket hang up');
    expect(served.faults).toEqual([boom]);
  });

  it('responds with 500 if the status cannot be serialised as JSON', async () => {
    const loop: Record<string, unknown> = {};
    loop.self = loop;
    const served = await serveLocal({ status: () => loop });
    expect(refusalOf(await httpGet(`${served.url}/api/v1/status`)).status).toBe(500);
  });
});

function chunkedHead(port: number): string {
  const headers = [
    `POST ${EVENTS_PATH} HTTP/1.1`,
    `Host: 127.0.0.1:${port}`,
    'Content-Type: application/json',
    'Transfer-Encoding: chunked',
  ];
  return `${headers.join('\r\n')}\r\n\r\n`;
}
