import { expect, it } from 'vitest';
import { PushReader, type PushValue } from '../../../../exporter/redis/push-reader.js';

const ODD = '\xff\r\n>1\r\n';
const STREAM = Buffer.from(
  [
    '+OK\r\n',
    `>2\r\n$10\r\ninvalidate\r\n*3\r\n$6\r\nlock:a\r\n$0\r\n\r\n$${ODD.length}\r\n${ODD}\r\n`,
    '-ERR no\r\n:12\r\n_\r\n$-1\r\n*-1\r\n*0\r\n,1.5\r\n#t\r\n',
    '=11\r\ntxt:>1\r\n_\r\n\r\n!4\r\n>1\r\n\r\n',
    '%1\r\n+key\r\n~2\r\n:1\r\n$2\r\n>1\r\n',
    '>3\r\n$9\r\nsubscribe\r\n$1\r\nc\r\n:1\r\n',
    '>2\r\n$10\r\ninvalidate\r\n_\r\n',
    '>2\r\n$10\r\ninvalidate\r\n*0\r\n',
  ].join(''),
  'latin1',
);

const asText = (value: PushValue): unknown =>
  Array.isArray(value) ? value.map(asText) : (value?.toString('latin1') ?? null);

it('the RESP3 push reader emits every push message and skips ordinary replies, for any chunk size', () => {
  for (let size = 1; size <= STREAM.length; size += 1) {
    const pushes: unknown[] = [];
    const reader = new PushReader((push) => pushes.push(asText(push)));
    for (let at = 0; at < STREAM.length; at += size) reader.write(STREAM.subarray(at, at + size));
    expect(pushes, `chunks of ${size}`).toEqual([
      ['invalidate', ['lock:a', '', ODD]],
      ['subscribe', 'c', null],
      ['invalidate', null],
      ['invalidate', []],
    ]);
  }
});
