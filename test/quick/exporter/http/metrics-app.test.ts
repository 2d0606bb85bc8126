import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { refusalSchema } from '../../../../contract/wire/batch.js';
import { FakeClock } from '../../../support/clocks.js';
import { httpGet, httpSend } from '../../../support/http.js';
import { waitFor } from '../../../support/wait-for.js';
import { closeAfterEach, openRaw, pieces, serveMetrics } from './http-bench.js';

closeAfterEach();

const TYPE = 'text/plain; version=0.0.4; charset=utf-8';
const boom = new Error('boom at /srv/secret.ts');

describe('/metrics', () => {
  it('responds with all rendered chunks in order, and no X-Powered-By header', async () => {
    const served = await serveMetrics();
    const answer = await httpGet(`${served.url}/metrics`);
    expect(answer.body).toBe('# TYPE a gauge\na 1\n');
    expect(answer.headers['x-powered-by']).toBeUndefined();
  });

  it.each([
    'text/plain;version=0.0.4',
    'application/openmetrics-text;version=1.0.0,text/plain;version=0.0.4;q=0.5',
    '*/*',
    'text/html',
    'application/json',
  ])('responds to GET and HEAD with the Prometheus text content type for Accept: %s', async (accept) => {
    const served = await serveMetrics();
    const headers = { accept };
    for (const method of ['GET', 'HEAD']) {
      const answer = await httpSend(method, `${served.url}/metrics`, undefined, { headers });
      expect([answer.status, answer.headers['content-type']]).toEqual([200, TYPE]);
      expect(answer.headers['content-encoding']).toBeUndefined();
    }
  });

  it.each([
    { 'if-none-match': '*' },
    { 'if-none-match': '"x"' },
    { 'if-modified-since': 'Fri, 01 Jan 2100 00:00:00 GMT' },
  ])('responds with 200, never 304, to a conditional request with %o', async (headers) => {
    const served = await serveMetrics();
    const answer = await httpGet(`${served.url}/metrics`, { headers });
    expect(answer.status).toBe(200);
    expect(answer.headers.etag).toBeUndefined();
    expect(answer.headers['last-modified']).toBeUndefined();
  });

  it('ignores query parameters, even malformed ones', async () => {
    const served = await serveMetrics();
    expect((await httpGet(`${served.url}/metrics?a=1&a[b]=2&%ff`)).status).toBe(200);
  });

  it('delivers the complete response when it is larger than the socket buffer', async () => {
    const big = Array.from({ length: 50 }, (_, n) => `${n}${'x'.repeat(200_000)}\n`);
    const served = await serveMetrics({ renderMetrics: () => pieces(...big) });
    expect((await httpGet(`${served.url}/metrics`)).body).toBe(big.join(''));
  });

  it.each([
    ['at the call', () => thrower()],
    ['before the first chunk', () => failing()],
  ])('responds with 500 and no error details when rendering fails %s', async (_, renderMetrics) => {
    const served = await serveMetrics({ renderMetrics });
    const answer = await httpGet(`${served.url}/metrics`);
    expect(answer.status).toBe(500);
    expect(refusalSchema.parse(JSON.parse(answer.body)).error.id).toBe('internal');
    expect(answer.body).not.toMatch(/boom|secret/);
    expect(served.faults).toEqual([boom]);
  });

  it('aborts the connection when rendering fails midway, so that a partial response cannot pass as complete', async () => {
    const served = await serveMetrics({ renderMetrics: () => failing('a 1\n') });
    await expect(httpGet(`${served.url}/metrics`)).rejects.toThrow(/aborted|hang up|ECONNRESET/);
    expect(served.faults).toEqual([boom]);
    expect((await httpGet(`${served.url}/-/healthy`)).status).toBe(200);
  });

  it('responds with 503 while 16 scrapes are in flight, and frees their slots when their clients disconnect', async () => {
    let begun = 0;
    let hang = true;
    async function* render(): AsyncGenerator<string> {
      begun += 1;
      yield 'a 1\n';
      if (hang) await new Promise<void>(() => {});
    }
    const served = await serveMetrics({ renderMetrics: render });
    const hanging = Array.from({ length: 16 }, () => openRaw(served.port));
    for (const { socket } of hanging) socket.write('GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n');
    await waitFor(() => begun === 16, { what: 'sixteen scrapes' });
    const refused = await httpGet(`${served.url}/metrics`);
    expect([refused.status, refused.headers['retry-after']]).toEqual([503, '1']);
    expect(served.refusals).toEqual(['overloaded']);
    for (const { socket } of hanging) socket.destroy();
    hang = false;
    await waitFor(async () => (await httpGet(`${served.url}/metrics`)).status === 200, {
      what: 'a free place',
    });
    expect(served.faults).toEqual([]);
  });
});

describe('compression of /metrics', () => {
  const GZIP = { headers: { 'accept-encoding': 'gzip' } };

  it.each([
    ['gzip', 'gzip'],
    ['br, GZIP;q=0.5', 'gzip'],
    ['*', 'gzip'],
    ['gzip;q=0', undefined],
    ['*, gzip;q=0', undefined],
    ['gzip;q=0.5, identity', undefined],
    ['identity', undefined],
    ['identity;q=0', undefined],
    ['br', undefined],
    ['', undefined],
  ])(
    'is used for GET and HEAD only if the client accepts gzip and does not prefer identity (Accept-Encoding: "%s")',
    async (accepted, encoding) => {
      const url = `${(await serveMetrics()).url}/metrics`;
      const options = { headers: { 'accept-encoding': accepted } };
      const get = await httpGet(url, options);
      const head = await httpSend('HEAD', url, undefined, options);
      for (const { headers } of [get, head])
        expect([headers['content-encoding'], headers.vary]).toEqual([encoding, 'Accept-Encoding']);
      expect(String(encoding ? gunzipSync(get.bytes) : get.bytes)).toBe('# TYPE a gauge\na 1\n');
    },
  );

  it('delivers a large gzipped response intact, and records a completed scrape', async () => {
    const big = Array.from({ length: 20 }, () => randomBytes(100_000).toString('hex'));
    let scraped = 0;
    const served = await serveMetrics({ renderMetrics: () => pieces(...big), scraped: () => (scraped += 1) });
    const { bytes } = await httpGet(`${served.url}/metrics`, GZIP);
    expect(String(gunzipSync(bytes))).toBe(big.join(''));
    await waitFor(() => scraped === 1, { what: 'the report of the scrape' });
  });

  it('does not apply to a 500 error response', async () => {
    const served = await serveMetrics({ renderMetrics: () => failing() });
    const { status, headers } = await httpGet(`${served.url}/metrics`, GZIP);
    expect([status, headers['content-encoding']]).toEqual([500, undefined]);
  });

  it('aborts a gzipped response when rendering fails midway', async () => {
    const served = await serveMetrics({ renderMetrics: () => failing('a 1\n') });
    await expect(httpGet(`${served.url}/metrics`, GZIP)).rejects.toThrow(/aborted|hang up|ECONNRESET/);
    expect(served.faults).toEqual([boom]);
  });

  it('stops rendering when the client disconnects, and records no completed scrape', async () => {
    let isEnded = false;
    let scraped = 0;
    async function* render(): AsyncGenerator<string> {
      try {
        for (;;) yield randomBytes(50_000).toString('hex');
      } finally {
        isEnded = true;
      }
    }
    const served = await serveMetrics({ renderMetrics: render, scraped: () => (scraped += 1) });
    const { socket } = openRaw(served.port);
    socket.write('GET /metrics HTTP/1.1\r\nHost: x\r\nAccept-Encoding: gzip\r\n\r\n');
    await once(socket, 'data');
    socket.destroy();
    await waitFor(() => isEnded, { what: 'the end of the page' });
    expect([scraped, served.faults]).toEqual([0, []]);
  });
});

it('when all scrape slots are taken, a scrape stalled for 10 s is dropped to admit a new one', async () => {
  const clock = new FakeClock();
  let begun = 0;
  const served = await serveMetrics({
    clock,
    renderMetrics: () => {
      begun += 1;
      return begun <= 16 ? endless() : pieces('a 1\n');
    },
  });
  const stuck = Array.from({ length: 16 }, () => openRaw(served.port));
  for (const { socket } of stuck) socket.write('GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n');
  await waitFor(() => begun === 16, { what: 'sixteen scrapes' });
  clock.jumpMono(10_000);
  expect((await httpGet(`${served.url}/metrics`)).body).toBe('a 1\n');
  await Promise.race(stuck.map(({ closed }) => closed));
  expect(served.refusals).toEqual(['overloaded']);
});

/** A page that never comes to its end. */
async function* endless(): AsyncGenerator<string> {
  yield 'a 1\n';
  await new Promise(() => {});
}

describe('the health routes', () => {
  it('/-/healthy responds with 200 whatever the Host header, because a kubelet probes by IP address', async () => {
    const served = await serveMetrics();
    const answer = await httpGet(`${served.url}/-/healthy`, { headers: { host: '10.1.2.3:9722' } });
    expect([answer.status, answer.body]).toEqual([200, 'healthy\n']);
  });

  it('/-/ready responds with 503 until the exporter is ready, and then with 200', async () => {
    let ready = false;
    const served = await serveMetrics({ isReady: () => ready });
    expect((await httpGet(`${served.url}/-/ready`)).status).toBe(503);
    ready = true;
    expect((await httpGet(`${served.url}/-/ready`)).status).toBe(200);
    expect((await httpSend('HEAD', `${served.url}/-/ready`, undefined)).status).toBe(200);
  });
});

describe('other routes of the metrics listener', () => {
  it.each([
    ['GET', '/metric', 404],
    ['GET', '/metrics/', 404],
    ['POST', '/v1/events', 404],
    ['GET', '/api/v1/status', 404],
    ['POST', '/metrics', 405],
    ['DELETE', '/-/healthy', 405],
  ])('%s %s is rejected with %i and a JSON error, and counted', async (method, path, status) => {
    const served = await serveMetrics();
    const answer = await httpSend(method, served.url + path, undefined);
    expect(answer.status).toBe(status);
    expect(answer.headers['content-type']).toBe('application/json; charset=utf-8');
    const { id } = refusalSchema.parse(JSON.parse(answer.body)).error;
    expect(served.refusals).toEqual([id]);
  });

  it('the error for an unknown path lists the valid paths', async () => {
    const answer = await httpGet(`${(await serveMetrics()).url}/metric`);
    expect(refusalSchema.parse(JSON.parse(answer.body)).error.message).toBe(
      'There is nothing at this path; this listener has /metrics, /-/healthy, /-/ready, /',
    );
  });

  it('/ links to the metrics', async () => {
    expect((await httpGet(`${(await serveMetrics()).url}/`)).body).toContain('<a href="metrics">');
  });
});

function thrower(): AsyncIterable<string> {
  throw boom;
}

async function* failing(...texts: string[]): AsyncGenerator<string> {
  yield* texts;
  throw boom;
}
