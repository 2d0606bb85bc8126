import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { fetchAnswer } from '../../../exporter/cli/ask.js';
import { runCli } from '../../unit/exporter/cli/run-cli.js';

const TOKEN = 'eyJs3cret.t0ken==';
const LOGIN = ['--prometheus-token-file', 'token', '--prometheus-tenant-file', 'tenant'];

async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => {
    server.close().closeAllConnections();
  });
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function report(url: string, flags: string[] = [], token = TOKEN, tenant = 'shop') {
  const readFile = (path: string) => (path === 'token' ? token : tenant);
  return runCli(['report', '--prometheus', url, ...flags], { fetchAnswer, readFile });
}

const calls: RequestListener = ({ url = '' }, response) => {
  const result = (url.includes('increase%28redis_lock_acquire_total') ? ['prod', 'staging'] : []).map(
    (namespace) => ({
      metric: { namespace, store: 's', resource: 'order' },
      value: [0, '5'],
    }),
  );
  response.end(JSON.stringify({ data: { result }, warnings: ['a store is down'], infos: ['a note'] }));
};

it.each([
  [401, {}, `bad token ${TOKEN}`, 'status 401: bad token ***. It needs a valid login'],
  [403, {}, '<html><title>Forbidden</title>', 'status 403: Forbidden. This login may not'],
  [404, {}, 'not found', 'path prefix'],
  [
    422,
    {},
    '{"status":"error","error":"too many samples","warnings":["slow"]}',
    'too many samples (status 422)\nPrometheus warns: slow',
  ],
  [503, {}, 'no healthy upstream\n', 'status 503: no healthy upstream'],
  [302, { location: `/login?state=${TOKEN}` }, '', '/login, probably a login page'],
  [307, { location: '/api/v1/query' }, '', 'redirects more than 5 times'],
  [200, {}, 'null', 'is not Prometheus'],
])(
  'report --prometheus explains an unusable response with HTTP status %s, without printing the token',
  async (code, headers, body, words) => {
    const url = await serve((_, response) => response.writeHead(code, headers).end(body));
    const { status, error } = await report(url, ['--json', ...LOGIN]);
    expect([status, error]).toEqual([1, expect.stringContaining(words)]);
    expect(error).not.toContain(TOKEN);
  },
);

it('report --prometheus shows Prometheus’s warnings once in text, CSV and JSON, and lists namespaces separately', async () => {
  const url = await serve(calls);
  const remarks = 'Prometheus warns: a store is down\nPrometheus notes: a note\n';
  const { out } = await report(url);
  expect(out).toContain(remarks);
  expect(out).toContain('order (namespace prod), order (namespace staging): not known');
  expect((await report(url, ['--csv'])).error).toBe(remarks);
  expect(JSON.parse((await report(url, ['--json'])).out)).toMatchObject({
    warnings: ['a store is down'],
    infos: ['a note'],
    resources: [
      { namespace: 'prod', calls: 5 },
      { namespace: 'staging', calls: 5 },
    ],
  });
});

it.each([
  [`${TOKEN}\r\n`, 'shop\n', 'x-scope-orgid'],
  [`# for reports\n${TOKEN}\n\n`, 'X-Scope-OrgID: shop', 'x-scope-orgid'],
  [TOKEN, 'THANOS-TENANT: shop', 'thanos-tenant'],
])(
  'report --prometheus sends the right headers for the token file %j and the tenant file %j',
  async (token, tenant, header) => {
    const seen = new Set<string>();
    const url = await serve(({ headers }, response) => {
      seen.add(`${headers.authorization} ${headers[header]}`);
      response.end();
    });
    await report(url, LOGIN, token, tenant);
    expect([...seen]).toEqual([`Bearer ${TOKEN} shop`]);
  },
);

it.each(['', 's3cret\ns3cret', 's3cretü', 'Bearer s3cret', 'TOKEN="s3cret"'])(
  'report --prometheus rejects the token file %j without printing it',
  async (token) => {
    const { status, error } = await report(await serve(calls), LOGIN, token);
    expect([status, error]).toEqual([2, expect.stringContaining('--prometheus-token-file')]);
    expect(error).not.toContain('s3cret');
  },
);

it('report --prometheus follows a redirect to another server only when it has no credentials to send', async () => {
  let requests = 0;
  const other = await serve((request, response) => {
    requests += 1;
    calls(request, response);
  });
  const url = await serve((request, response) =>
    response.writeHead(307, { location: `${other}${request.url}` }).end(),
  );
  expect((await report(url, LOGIN)).error).toContain('not sent on');
  expect(requests).toBe(0);
  expect((await report(url)).status).toBe(0);
});
