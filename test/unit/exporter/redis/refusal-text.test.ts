import { expect, it } from 'vitest';
import { readFailure, refusalText, StepFailure } from '../../../../exporter/redis/errors.js';

const LONG = `lock:${'customer-4711:'.repeat(20)}`;

it.each([
  [
    'ERR Lua scripts without any input keys are not supported',
    'ERR Lua scripts without any input keys are not supported',
  ],
  [
    'ERR script tried accessing undeclared key, key: lock:a:1',
    'ERR script tried accessing undeclared key, key:',
  ],
  [`ERR undeclared key '${LONG.slice(0, 100)}'...`, "ERR undeclared key '"],
  ["ERR unknown command 'evalsha', with args beginning with: 'f00' '0' ", "ERR unknown command 'evalsha'"],
  ['x'.repeat(1000), 'x'.repeat(200)],
])(
  'the Redis error "%s" is logged without lock keys, and with at most 200 characters',
  (message, expected) => {
    expect(refusalText(new Error(message), [Buffer.from('lock:a:1'), Buffer.from(LONG)])).toBe(expected);
  },
);

const SECRET_KEY = Buffer.from('lock:session:secret');

it.each([
  [
    'type',
    "ERR unknown command 'type', with args beginning with: 'lock:session:secret'",
    "ERR unknown command 'type'",
  ],
  ['pttl', 'ERR the proxy has no route for lock:session:secret', 'ERR the proxy has no route for'],
  ['evalsha', 'ERR a script found lock:other:secret', undefined],
])('a refusal of %s is quoted without keys', (name, message, refusal) => {
  const reply = Object.assign(new Error(message), {
    name: 'ReplyError',
    command: { name, args: [SECRET_KEY] },
  });
  expect(readFailure(StepFailure.of(reply)).refusal).toBe(refusal);
});

it('an error that is no reply of the server is not quoted', () => {
  expect(readFailure(StepFailure.of(new Error('Command timed out'))).refusal).toBeUndefined();
});
