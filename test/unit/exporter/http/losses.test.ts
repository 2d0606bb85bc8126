import { expect, it } from 'vitest';
import { httpGet, httpPost } from '../../../support/http.js';
import { closeAfterEach, serveLocal } from './http-bench.js';

closeAfterEach();

const LOSS = { key: 'lock:stock:1' };

it.each([
  [401, { tokens: () => ['secret'] }, {}],
  [403, { isLoginByProxy: true }, {}],
  [403, {}, { origin: 'http://example.org' }],
  [413, { limits: { maxBodyBytes: 8 } }, {}],
  [415, {}, { 'content-type': 'text/plain' }],
  [503, { isClosing: () => true }, {}],
])('a loss is refused with %d as a batch of events is (%#)', async (status, rules, headers) => {
  const { url, bodies, refusals } = await serveLocal(rules);
  for (const path of ['/v1/losses', '/v1/events'])
    expect((await httpPost(url + path, LOSS, { headers })).status).toBe(status);
  expect(bodies).toEqual([]);
  expect(refusals).toHaveLength(1);
});

it('a loss is accepted with a token, and only by POST', async () => {
  const { url, bodies } = await serveLocal({ tokens: () => ['secret'] });
  const headers = { authorization: 'Bearer secret' };
  expect((await httpPost(`${url}/v1/losses`, LOSS, { headers })).status).toBe(202);
  expect((await httpGet(`${url}/v1/losses`, { headers })).status).toBe(405);
  expect(bodies).toEqual([LOSS]);
});
