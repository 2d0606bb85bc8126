import { expect, it } from 'vitest';
import { systemClock } from '../../../../contract/clock.js';
import { RequestRefused } from '../../../../exporter/http/refusals.js';
import { addPages, sendRefusalPage } from '../../../../exporter/web/pages.js';
import { httpGet } from '../../../support/http.js';
import { closeAfterEach, serveLocal } from './http-bench.js';

closeAfterEach();

async function get(path: string, accept: string, change: Parameters<typeof serveLocal>[0] = {}) {
  const noStore = () => {
    throw new RequestRefused('not_found', 'This exporter has no such store');
  };
  const { url, faults } = await serveLocal({
    addPages: (app) => addPages(app, noStore, systemClock()),
    sendRefusalPage,
    ...change,
  });
  const answer = await httpGet(url + path, { headers: { accept } });
  expect(faults).toEqual([]);
  return answer;
}
const BROWSER = 'text/html,*/*;q=0.8';

it.each([
  ['/?store=x', BROWSER, 404, /<p>This exporter has no such store/],
  ['/found?store=a&store=b', BROWSER, 400, /<p>The parameter store/],
  ['/lock/lock:%3Cb%3E', BROWSER, 404, /value="lock:&lt;b&gt;".*No such lock/s],
  ['/finding/%ff', BROWSER, 404, /<p>The path is not correctly/],
  ['/a/b/c', BROWSER, 404, /<a href="..\/..\/">Open the overview/],
  ['/?store=x', '*/*', 404, /^{"error"/],
  ['/api/v1/findings/%ff', BROWSER, 404, /^{"error"/],
])(
  'answers %s for %s with %i, and a page only for a browser outside the API',
  async (path, accept, status, body) => {
    expect(await get(path, accept)).toMatchObject({ status, body: expect.stringMatching(body) });
  },
);

it.each(['finding/ab12/', 'lock/ab12/?owner=c'])(
  'redirects /%s to the page without the slash',
  async (path) => {
    expect((await get(`/${path}`, BROWSER)).headers.location).toBe(`../../${path.replace('12/', '12')}`);
  },
);

it('asks a browser for its login, and says what to type', async () => {
  const { status, headers, body } = await get('/', BROWSER, { tokens: () => ['t'] });
  expect([status, headers['www-authenticate']]).toEqual([401, expect.stringContaining('Basic')]);
  expect(body).toContain('Type any user name, and the token as the password.');
  expect((await get('/', '*/*', { tokens: () => ['t'] })).body).toContain('Authorization: Bearer TOKEN');
});
