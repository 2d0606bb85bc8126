import { describe, expect, it } from 'vitest';
import { describeError } from '../../../../../client/emitter/http/http-transport.js';

describe('describeError', () => {
  it('lists every failed address of an AggregateError, whose own message is empty', () => {
    const errors = ['::1', '127.0.0.1'].map((host) => new Error(`connect ECONNREFUSED ${host}:9723`));
    expect(describeError(new AggregateError(errors))).toBe(
      'connect ECONNREFUSED ::1:9723; connect ECONNREFUSED 127.0.0.1:9723',
    );
  });

  it('falls back to the code, the name or "failed" when there is no message', () => {
    expect(describeError(Object.assign(new Error(''), { code: 'EPIPE' }))).toBe('EPIPE');
    expect(describeError(new AggregateError([]))).toBe('AggregateError');
    expect(describeError(undefined)).toBe('failed');
  });
});
