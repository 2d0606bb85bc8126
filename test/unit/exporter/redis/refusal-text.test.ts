import { expect, it } from 'vitest';
import { refusalText } from '../../../../exporter/redis/errors.js';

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
