import { inspect } from 'node:util';
import { expect, it } from 'vitest';
import { hideSecrets, withoutSecrets } from '../../../contract/hide-secrets.js';

const SECRET = 'wr0ng:s/cret';

/** All that a log could show of an error. */
const shown = (error: unknown) => inspect(error, { depth: null, showHidden: true });

it.each([
  [`ERR unknown command 'AUTH', with args beginning with: '${SECRET}' `, "ERR unknown command 'AUTH'"],
  ['connect to redis://app:s3cret@db:6379/0 failed', 'connect to redis://app:***@db:6379/0 failed'],
  ['connect to rediss+sentinel://:s3c@ret@a:1,b:2/m', 'connect to rediss+sentinel://:***@a:1,b:2/m'],
  ['connect ECONNREFUSED 127.0.0.1:6379', 'connect ECONNREFUSED 127.0.0.1:6379'],
])('withoutSecrets turns "%s" into "%s"', (text, expected) => {
  expect(withoutSecrets(text)).toBe(expected);
});

it('hideSecrets removes passwords from nested errors, and keeps their other fields', () => {
  const refused = Object.assign(new Error('WRONGPASS invalid username-password pair'), {
    command: { name: 'auth', args: ['app', SECRET] },
  });
  const unknown = new Error(`ERR unknown command 'HELLO', with args beginning with: '3' 'AUTH' '${SECRET}'`);
  const error = Object.assign(new AggregateError([unknown], 'All failed', { cause: refused }), {
    lastNodeError: refused,
    code: 'EALL',
  });
  Object.assign(refused, { cause: error });
  hideSecrets(error);
  expect(shown(error)).not.toContain('s/cret');
  expect(error).toMatchObject({ message: 'All failed', code: 'EALL' });
  expect(refused).toMatchObject({ message: expect.stringContaining('WRONGPASS'), command: { name: 'auth' } });
});

it.each([undefined, null, 'text', Object.freeze(new Error(`redis://:${SECRET}@h`))])(
  'hideSecrets does not throw on %s',
  (error) => {
    expect(() => hideSecrets(error)).not.toThrow();
  },
);
