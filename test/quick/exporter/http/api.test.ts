import { describe, expect, it } from 'vitest';
import { httpGet, httpPost, httpSend } from '../../../support/http.js';
import { closeAfterEach, serveLocal } from './http-bench.js';

closeAfterEach();

const get = async (path: string) => {
  const { url } = await serveLocal();
  const { status, body } = await httpGet(`${url}${path}`);
  return { status, body: JSON.parse(body) };
};

it.each(['%ff', '%', 'a%e2%82'])(
  'answers the badly encoded path /api/v1/findings/%s with 404',
  async (id) => {
    const { status, body } = await get(`/api/v1/findings/${id}`);
    expect([status, body.error.message]).toEqual([404, expect.stringContaining('encoded')]);
  },
);

describe('the JSON API routes for findings, hot locks, timelines and releases', () => {
  it('return the findings, and pass on the limit for hot locks (20 by default)', async () => {
    expect(await get('/api/v1/findings')).toEqual({ status: 200, body: { findings: [] } });
    expect(await get('/api/v1/hot')).toEqual({ status: 200, body: { limit: 20 } });
    expect(await get('/api/v1/hot?limit=1024')).toEqual({ status: 200, body: { limit: 1024 } });
  });

  it('return the timeline of a lock by its id', async () => {
    const path = '/api/v1/timeline?lock=0123456789abcdef';
    expect(await get(path)).toEqual({ status: 200, body: { lock: '0123456789abcdef' } });
  });

  it.each([{ key: 'lock:ström:1' }, { keyBase64: Buffer.from('lock:ström:1').toString('base64') }])(
    'return the timeline of a lock whose key is posted as %o',
    async (body) => {
      const { url } = await serveLocal();
      const answer = await httpPost(`${url}/api/v1/timeline`, body);
      const key = Buffer.from('lock:ström:1').toString('latin1');
      expect({ status: answer.status, body: JSON.parse(answer.body) }).toEqual({
        status: 200,
        body: { key },
      });
    },
  );

  it.each([
    '/api/v1/timeline',
    '/api/v1/timeline?lock=lock:stock:1',
    '/api/v1/timeline?lock=0123456789abcdef&key=a',
    '/api/v1/hot?limit=0',
    '/api/v1/hot?limit=1025',
    '/api/v1/hot?top=3',
  ])('reject GET %s with 400 bad_query', async (path) => {
    expect(await get(path)).toMatchObject({ status: 400, body: { error: { id: 'bad_query' } } });
  });

  it.each([[[]], [{}], [{ key: '' }], [{ key: 7 }]])(
    'reject a timeline request with the body %o as 400 bad_query',
    async (body) => {
      const { url } = await serveLocal();
      const answer = await httpPost(`${url}/api/v1/timeline`, body);
      expect([answer.status, JSON.parse(answer.body).error.id]).toEqual([400, 'bad_query']);
    },
  );

  it('accept a notice of a manual release, reply whether a client reported that owner, and reject a malformed owner', async () => {
    const { url } = await serveLocal();
    const post = async (body: object) => {
      const answer = await httpPost(`${url}/api/v1/releases`, body);
      return [answer.status, JSON.parse(answer.body)];
    };
    expect(await post({ owner: 'aaaaaaaaaaaaaaaa' })).toEqual([200, { isReported: true }]);
    expect(await post({ owner: 'bbbbbbbbbbbbbbbb' })).toEqual([200, { isReported: false }]);
    expect(await post({ owner: 'a token' })).toMatchObject([400, { error: { id: 'bad_query' } }]);
  });

  it('reject DELETE with 405', async () => {
    const { url } = await serveLocal();
    for (const path of ['findings', 'hot', 'timeline', 'releases'])
      expect((await httpSend('DELETE', `${url}/api/v1/${path}`, undefined)).status).toBe(405);
  });
});
