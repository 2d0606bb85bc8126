import { expect, it } from 'vitest';
import { EVENTS_PATH } from '../../../../contract/wire/constants.js';
import type { RefusedBatch } from '../../../../exporter/model/missing-events.js';
import { httpGet, httpPost } from '../../../support/http.js';
import { waitFor } from '../../../support/wait-for.js';
import { closeAfterEach, serveLocal } from './http-bench.js';

closeAfterEach();

async function guarded() {
  const refused: RefusedBatch[] = [];
  const { url } = await serveLocal({ tokens: () => ['secret'], onBatchRefused: (one) => refused.push(one) });
  const first = async () => {
    await waitFor(() => refused.length > 0, { what: 'a refused batch' });
    return refused;
  };
  return { url, first };
}

it.each([
  ['a plain name', { store: 'orders', app: 'checkout' }, { store: 'orders', app: 'checkout' }],
  ['markup', { app: '<b>x</b>' }, {}],
  ['a long name', { app: 'a'.repeat(65) }, {}],
  ['a name far into the body', { more: 'a'.repeat(2000), app: 'checkout' }, {}],
  ['no body', '', {}],
])('takes only short, plain names from a batch without a token: %s', async (_, body, names) => {
  const { url, first } = await guarded();
  expect((await httpPost(`${url}${EVENTS_PATH}`, body)).status).toBe(401);
  expect(await first()).toEqual([{ id: 'unauthorized', address: '127.0.0.1', ...names }]);
});

it('takes neither a wrong login nor a web page’s post for a service', async () => {
  const { url, first } = await guarded();
  await httpGet(`${url}/api/v1/verdict`);
  await httpGet(`${url}${EVENTS_PATH}`);
  await httpPost(`${url}${EVENTS_PATH}`, { app: 'page' }, { headers: { origin: 'http://example.com' } });
  await httpPost(`${url}${EVENTS_PATH}`, { app: 'last' });
  expect(await first()).toMatchObject([{ app: 'last' }]);
});
