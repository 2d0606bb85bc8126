import { describe, expect, it } from 'vitest';
import { judgeAnswer, quote } from '../../../../../client/emitter/http/response.js';

const answer = { epoch: 'e', accepted: 1, rejected: [], duplicate: false };

describe('judgeAnswer, which classifies the exporter’s HTTP response', () => {
  it('treats 200 with a valid body as delivered', () => {
    expect(judgeAnswer(200, JSON.stringify(answer))).toEqual({ kind: 'done', answer });
  });

  it.each([400, 402, 405, 409, 411, 413, 415, 422, 431])(
    'treats status %i as a refusal that is not retried',
    (status) => {
      expect(judgeAnswer(status, '').kind).toBe('refused');
    },
  );

  it.each([401, 403, 404])('treats status %i as a configuration error that is retried', (status) => {
    expect(judgeAnswer(status, '')).toMatchObject({ kind: 'retry', cause: 'configuration' });
  });

  it.each([0, 202, 204, 301, 302, 408, 429, 500, 502, 503, 504])(
    'treats status %i as a transient error that is retried',
    (status) => {
      expect(judgeAnswer(status, '')).toMatchObject({ kind: 'retry', cause: 'transient' });
    },
  );

  it.each(['', 'OK', '<html>', '{}', '[]', 'null', '{"epoch":"e"}'])(
    'retries after status 200 with the invalid body %j',
    (text) => {
      expect(judgeAnswer(200, text)).toMatchObject({ kind: 'retry', cause: 'transient' });
    },
  );

  it('honours Retry-After only as a whole number of seconds', () => {
    expect(judgeAnswer(503, '', '7')).toMatchObject({ retryAfterMs: 7000 });
    for (const header of ['-1', '1.5', 'Wed, 21 Oct 2037 07:28:00 GMT', '99999999999', 'soon']) {
      expect(judgeAnswer(503, '', header)).toMatchObject({ retryAfterMs: 0 });
    }
  });

  it('quotes the exporter’s JSON error, but not an HTML body from another server', () => {
    const refusal = { error: { id: 'unreadable', message: 'the body is not JSON' } };
    expect(judgeAnswer(400, JSON.stringify(refusal))).toMatchObject({
      text: 'answered 400 (unreadable: the body is not JSON)',
    });
    expect(judgeAnswer(400, '<h1>Bad request</h1>')).toMatchObject({ text: 'answered 400' });
  });

  it('strips control characters from quoted text, and truncates it to 200 characters', () => {
    expect(quote('a\n\u001b[31mb')).toBe('a [31mb');
    expect(quote('x'.repeat(1000))).toHaveLength(200);
  });
});
